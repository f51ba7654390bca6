using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Application.Dkron;

/// <summary>The fields of a Dkron job that a Dcron definition cannot express, stored in the definition under <see cref="Key"/>. A field is no longer shown once an edit through another interface has made it outdated.</summary>
internal sealed class DkronExtraFields
{
    public const string Key = "dkron";

    public static readonly DkronExtraFields Nothing = new(new DkronJob(), []);

    private readonly ImmutableSortedSet<string> has;

    private DkronExtraFields(DkronJob job, ImmutableSortedSet<string> has) => (Job, this.has) = (job, has);

    /// <summary>Only the stored fields are meaningful. The counters hold runs from outside Dcron.</summary>
    public DkronJob Job { get; }

    public static DkronExtraFields Of(JobDefinition definition)
    {
        if (!definition.Foreign.TryGetValue(Key, out var text)) return Nothing;
        try
        {
            using var json = GoJson.Parse(Encoding.UTF8.GetBytes(text));
            return json.RootElement.ValueKind == JsonValueKind.Object
                ? new DkronExtraFields(DkronJobReader.Read(json.RootElement), [.. json.RootElement.EnumerateObject().Select(GoJson.NameOf)])
                : Nothing;
        }
        catch (GoJsonException)
        {
            // The native API accepts any text in this field.
            return Nothing;
        }
    }

    /// <param name="job">The job as Dkron clients should see it.</param>
    /// <param name="plain">The job as derived from the definition alone.</param>
    public static DkronExtraFields Between(DkronJob job, DkronJob plain)
    {
        var has = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        Note(job.DisplayName.Length > 0, "displayname");
        Note(job.Schedule != plain.Schedule || job.TimeZone != plain.TimeZone, "schedule", "timezone");
        Note(job.Executor != plain.Executor || !DkronJob.Same(job.ExecutorConfig, plain.ExecutorConfig), "executor", "executor_config");
        Note(!DkronJob.Same(job.Tags, plain.Tags), "tags");
        Note(job.Concurrency != plain.Concurrency, "concurrency");
        Note(!DkronProcessors.Same(job.Processors, plain.Processors), "processors");
        Note(job.DependentJobs is { IsEmpty: false }, "dependent_jobs");
        Note(job.Status.Length > 0, "status");
        Note(job.SuccessCount > 0, "success_count");
        Note(job.ErrorCount > 0, "error_count");
        Note(job.LastSuccess is not null, "last_success");
        Note(job.LastError is not null, "last_error");
        return new DkronExtraFields(job, has.ToImmutable());

        void Note(bool carried, params ReadOnlySpan<string> fields)
        {
            if (!carried) return;
            foreach (var field in fields) has.Add(field);
        }
    }

    public bool Has(string field) => has.Contains(field);

    /// <summary>Removes the counters of runs from outside Dcron.</summary>
    public DkronExtraFields Uncounted() => new(Job, has.Except(["success_count", "error_count", "last_success", "last_error"]));

    /// <summary>Removes the fields that may contain passwords.</summary>
    public DkronExtraFields WithoutValues() => new(Job, has.Except(["executor", "executor_config", "processors"]));

    public DkronExtraFields Without(string dependent)
    {
        var left = (Job.DependentJobs ?? []).Remove(dependent);
        return new DkronExtraFields(Job with { DependentJobs = left }, left.IsEmpty ? has.Remove("dependent_jobs") : has);
    }

    /// <summary>Returns the definition with these fields stored in it.</summary>
    public JobDefinition In(JobDefinition definition) =>
        definition with { Foreign = has.IsEmpty ? definition.Foreign.Remove(Key) : definition.Foreign.SetItem(Key, ToJson()) };

    private string ToJson()
    {
        using var whole = JsonDocument.Parse(Written(json => DkronJobWriter.Write(json, Job)));
        return Encoding.UTF8.GetString(Written(json =>
        {
            json.WriteStartObject();
            foreach (var member in whole.RootElement.EnumerateObject())
                if (has.Contains(member.Name)) member.WriteTo(json);
            json.WriteEndObject();
        }).Span);
    }

    private static ReadOnlyMemory<byte> Written(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        using (var json = new Utf8JsonWriter(buffer, JobDocument.WriterOptions)) write(json);
        return buffer.WrittenMemory;
    }
}
