using System.Buffers;

namespace Dcron.Application.Dkron;

/// <summary>The fields of a Dkron job that a Dcron definition cannot express, stored in the definition under
/// <see cref="StorageKey"/>. A field is no longer shown once an edit through another interface has made it
/// outdated.</summary>
internal sealed class DkronExtraFields
{
    public const string StorageKey = "dkron";

    public static readonly DkronExtraFields Empty = new(new DkronJob(), []);

    private readonly ImmutableSortedSet<string> storedFields;

    private DkronExtraFields(DkronJob job, ImmutableSortedSet<string> storedFields)
    {
        FieldValues = job;
        this.storedFields = storedFields;
    }

    /// <summary>The stored fields as a Dkron job, whose other properties have no meaning. Its counters count only runs
    /// from outside Dcron.</summary>
    public DkronJob FieldValues { get; }

    public static DkronExtraFields FromDefinition(JobDefinition definition)
    {
        if (!definition.Foreign.TryGetValue(StorageKey, out var text))
            return Empty;
        try
        {
            using var json = GoJson.Parse(Encoding.UTF8.GetBytes(text));
            var root = json.RootElement;
            if (root.ValueKind != JsonValueKind.Object)
                return Empty;
            return new(DkronJobReader.Read(root), [.. root.EnumerateObject().Select(GoJson.GetPropertyName)]);
        }
        catch (GoJsonException)
        {
            // Ignore invalid JSON: the native API lets a client store any text under this key.
            return Empty;
        }
    }

    /// <param name="job">The job as Dkron clients should see it.</param>
    /// <param name="plain">The job as derived from the definition alone.</param>
    public static DkronExtraFields FromDifference(DkronJob job, DkronJob plain)
    {
        var has = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        StoreIf(job.DisplayName.Length > 0, "displayname");
        StoreIf(job.Schedule != plain.Schedule || job.TimeZone != plain.TimeZone, "schedule", "timezone");
        var isSameConfig = DkronJob.MapsEqual(job.ExecutorConfig, plain.ExecutorConfig);
        StoreIf(job.Executor != plain.Executor || !isSameConfig, "executor", "executor_config");
        StoreIf(!DkronJob.MapsEqual(job.Tags, plain.Tags), "tags");
        StoreIf(job.Concurrency != plain.Concurrency, "concurrency");
        StoreIf(!DkronProcessors.AreEqual(job.Processors, plain.Processors), "processors");
        StoreIf(job.DependentJobs is { IsEmpty: false }, "dependent_jobs");
        StoreIf(job.Status.Length > 0, "status");
        StoreIf(job.SuccessCount > 0, "success_count");
        StoreIf(job.ErrorCount > 0, "error_count");
        StoreIf(job.LastSuccessAt is not null, "last_success");
        StoreIf(job.LastErrorAt is not null, "last_error");
        return new DkronExtraFields(job, has.ToImmutable());

        void StoreIf(bool condition, params ReadOnlySpan<string> fields)
        {
            if (!condition)
                return;
            foreach (var field in fields)
                has.Add(field);
        }
    }

    public bool HasField(string field) => storedFields.Contains(field);

    /// <summary>Removes the counters of runs from outside Dcron.</summary>
    public DkronExtraFields WithoutCounters() =>
        new(FieldValues, storedFields.Except(["success_count", "error_count", "last_success", "last_error"]));

    /// <summary>Removes the fields that may contain passwords.</summary>
    public DkronExtraFields WithoutSecrets() =>
        new(FieldValues, storedFields.Except(["executor", "executor_config", "processors"]));

    public DkronExtraFields WithoutDependent(string dependent)
    {
        var left = (FieldValues.DependentJobs ?? []).Remove(dependent);
        var fields = left.IsEmpty ? storedFields.Remove("dependent_jobs") : storedFields;
        return new DkronExtraFields(FieldValues with { DependentJobs = left }, fields);
    }

    public JobDefinition StoreIn(JobDefinition definition) =>
        definition with
        {
            Foreign = storedFields.IsEmpty
                ? definition.Foreign.Remove(StorageKey)
                : definition.Foreign.SetItem(StorageKey, ToJson()),
        };

    private string ToJson()
    {
        using var whole = JsonDocument.Parse(Serialize(json => DkronJobWriter.Write(json, FieldValues)));
        var stored = Serialize(json =>
        {
            json.WriteStartObject();
            foreach (var member in whole.RootElement.EnumerateObject())
                if (storedFields.Contains(member.Name))
                    member.WriteTo(json);
            json.WriteEndObject();
        });
        return Encoding.UTF8.GetString(stored.Span);
    }

    private static ReadOnlyMemory<byte> Serialize(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        using (var json = new Utf8JsonWriter(buffer, JobDocument.WriterOptions))
            write(json);
        return buffer.WrittenMemory;
    }
}
