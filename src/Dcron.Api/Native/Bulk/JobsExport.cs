using static Dcron.Core.Primitives.DisplayText;

namespace Dcron.Api.Native.Bulk;

/// <summary>Builds a job export. A plain export has only job documents, so every release and other tools can read it;
/// notes list what it omits. A full export starts with the calendars and includes each job's pause.</summary>
internal static class JobsExport
{
    public static async Task<ExportedJobs> CreateAsync(
        IReadOnlyCollection<JobView> all,
        bool full,
        IDcronClient client,
        CancellationToken cancel
    )
    {
        var nodes = await client.ListNodesAsync(cancel);
        var drained = nodes.Where(n => n.Drain is not null).Select(n => n.Name).ToList();
        var jobs = all.Where(job => job.Definition.Crontab is null).ToList();
        var notes = DescribeOmissions(jobs, full, drained).ToList();
        var omitted = all.Count - jobs.Count;
        if (omitted > 0)
            notes.Add($"This export omits {Pluralize(omitted, "job")} of watched crontabs. Copy the files instead.");
        return new(jobs, full ? (await client.ReadCalendarsAsync(cancel)).All.Values.ToImmutableArray() : null, notes);
    }

    private static IEnumerable<string> DescribeOmissions(List<JobView> jobs, bool full, List<string> drained)
    {
        var paused = jobs.Count(j => j.Pause is not null);
        var calendars = jobs.SelectMany(j => j.Definition.Calendars).Distinct().Count();
        const string useFullExport = "Use a full export (--full, full=true) to include";
        if (!full && paused > 0)
            yield return $"{Pluralize(paused, "job is", "jobs are")} paused, but this export omits pauses, so {(paused == 1 ? "it" : "they")} will run "
                + $"wherever the export is applied. {useFullExport} pauses.";
        if (!full && calendars > 0)
            yield return $"Jobs refer to {Pluralize(calendars, "calendar")} that this export omits. {useFullExport} calendars.";
        if (full && jobs.Any(j => j.Pause is { Rule: not null }))
            yield return "Label and cluster-wide pauses are not exported. Each job that they cover is exported as paused.";
        if (drained.Count > 0)
            yield return $"This export does not record that these nodes are drained: {string.Join(", ", drained)}.";
    }
}
