using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes the <c>after</c> member, which lists a job's upstream jobs.</summary>
internal static class JobDocumentDependencies
{
    private const string Example = """{"jobs": ["extract"], "on": "success"}""";
    private const string JobsExample = """["extract"]""";

    public static JobDefinition Read(JsonObjectReader document, JobDefinition job)
    {
        if (!document.HasMember("after"))
            return job;
        const string hasSchedule =
            "cannot be combined with schedule; a job runs either on a schedule or after upstream jobs";
        const string hasZone = "has no effect with after, because due times come from the upstream jobs; omit it";
        if (document.HasMember("schedule"))
            document.AddProblem("after", hasSchedule);
        if (document.HasMember("timezone"))
            document.AddProblem("timezone", hasZone);
        if (document.ReadObject("after", Example) is not { } after)
            return job;

        after.ReportIfMissing("jobs", JobsExample);
        var nameRule = new TextRule(4 * JobId.MaxLength, "extract");
        var named = after.ReadStrings("jobs", AfterSchedule.MaxParentJobs, nameRule, JobsExample);
        var jobs = named is { } texts ? ReadUpstreamJobs(after, texts, job.Name) : null;
        var on = after.ReadEnum("on", JobDocumentWords.AfterOn) ?? AfterOn.Success;
        var join = after.ReadEnum("join", JobDocumentWords.AfterJoin) ?? AfterJoin.All;
        after.ReportUnknownMembers();
        return jobs is { } upstream ? job with { Schedule = new AfterSchedule(upstream, on, join) } : job;
    }

    public static void Write(Utf8JsonWriter writer, JobDefinition job)
    {
        if (job.Schedule is not AfterSchedule after)
            return;
        writer.WriteStartObject("after");
        writer.WriteStartArray("jobs");
        foreach (var upstream in after.Jobs)
            writer.WriteStringValue(upstream.Value);
        writer.WriteEndArray();
        if (after.On != AfterOn.Success)
            writer.WriteString("on", JobDocumentWords.AfterOn.Format(after.On));
        if (after.Join != AfterJoin.All)
            writer.WriteString("join", JobDocumentWords.AfterJoin.Format(after.Join));
        writer.WriteEndObject();
    }

    private static ImmutableArray<JobId>? ReadUpstreamJobs(
        JsonObjectReader after,
        ImmutableArray<string> names,
        JobId ownName
    )
    {
        var jobs = ImmutableArray.CreateBuilder<JobId>(names.Length);
        foreach (var (i, name) in names.Index())
        {
            var field = $"jobs[{i}]";
            if (!JobId.TryParse(name, out var job))
                after.AddProblem(field, $"is not a valid job name: expected {JobId.WhyInvalid(name)}", "extract");
            else if (job == ownName)
                after.AddProblem(field, "is the job itself; a job cannot depend on itself");
            else if (jobs.Contains(job))
                after.AddProblem(field, $"lists '{job}' twice; remove one");
            else
                jobs.Add(job);
        }

        return jobs.Count == names.Length && jobs.Count > 0 ? jobs.ToImmutable() : null;
    }
}
