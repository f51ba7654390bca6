using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the <c>after</c> member, which lists a job's upstream jobs.</summary>
internal static class JobDocumentAfter
{
    private const string Example = """{"jobs": ["extract"], "on": "success"}""";

    /// <summary>Reports a problem and returns null if the member is invalid.</summary>
    public static AfterSchedule? Read(JobDocumentObject document, JobId? own)
    {
        if (document.Has("schedule")) document.Wrong("after", "cannot be combined with schedule; a job runs either on a schedule or after upstream jobs");
        if (document.Has("timezone")) document.Wrong("timezone", "has no effect with after, because due times come from the upstream jobs; omit it");
        if (document.Child("after", Example) is not { } after) return null;

        if (!after.Has("jobs")) after.Wrong("jobs", "is missing", """["extract"]""");
        var named = after.Texts("jobs", AfterSchedule.MaxJobs, new TextRule(4 * JobId.MaxLength, "extract"), """["extract"]""");
        var jobs = named is { } texts ? ReadJobs(after, texts, own) : null;
        var on = after.Word("on", JobDocumentWords.AfterOn) ?? AfterOn.Success;
        var join = after.Word("join", JobDocumentWords.AfterJoin) ?? AfterJoin.All;
        after.Close();
        return jobs is { } parents ? new AfterSchedule(parents, on, join) : null;
    }

    public static void Write(Utf8JsonWriter writer, AfterSchedule after)
    {
        writer.WriteStartObject("after");
        writer.WriteStartArray("jobs");
        foreach (var job in after.Jobs) writer.WriteStringValue(job.Value);
        writer.WriteEndArray();
        if (after.On != AfterOn.Success) writer.WriteString("on", JobDocumentWords.AfterOn.Of(after.On));
        if (after.Join != AfterJoin.All) writer.WriteString("join", JobDocumentWords.AfterJoin.Of(after.Join));
        writer.WriteEndObject();
    }

    private static ImmutableArray<JobId>? ReadJobs(JobDocumentObject after, ImmutableArray<string> names, JobId? own)
    {
        var jobs = ImmutableArray.CreateBuilder<JobId>(names.Length);
        foreach (var (i, name) in names.Index())
        {
            if (!JobId.TryOf(name, out var job)) after.Wrong($"jobs[{i}]", $"is not a valid job name: expected {JobId.WhyNot(name)}", "extract");
            else if (job == own) after.Wrong($"jobs[{i}]", "is the job itself; a job cannot depend on itself");
            else if (jobs.Contains(job)) after.Wrong($"jobs[{i}]", $"lists '{job}' twice; remove one");
            else jobs.Add(job);
        }

        return jobs.Count == names.Length && jobs.Count > 0 ? jobs.ToImmutable() : null;
    }
}
