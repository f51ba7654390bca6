namespace Dcron.Ui.Jobs;

/// <summary>
/// A row of the job list: one job, or a per-node crontab line that several nodes have in files of the same name.
/// </summary>
/// <param name="Key">Unique in the list, and independent of the sort order.</param>
public sealed record JobListRow(string Key, IReadOnlyList<JobView> Jobs)
{
    /// <summary>The row is listed under an expanded group.</summary>
    public bool IsGroupMember { get; private init; }

    public bool IsExpanded { get; private init; }

    public static JobListRow ForJob(JobView job) => new(job.Definition.Name.Value, [job]);

    /// <summary>Each group appears at the position of its first job.</summary>
    public static IEnumerable<JobListRow> BuildGroupedRows(IEnumerable<JobView> jobs, IReadOnlySet<string> expanded)
    {
        foreach (var same in jobs.GroupBy(GetGroupKey))
        {
            var isGroup = same.Skip(1).Any(job => GetCrontabNode(job) != GetCrontabNode(same.First()));
            if (isGroup)
                yield return new JobListRow(same.Key, [.. same]) { IsExpanded = expanded.Contains(same.Key) };
            if (isGroup && !expanded.Contains(same.Key))
                continue;
            foreach (var job in same)
                yield return new JobListRow(job.Definition.Name.Value, [job]) { IsGroupMember = isGroup };
        }
    }

    public static string GetCrontabNode(JobView mirror) => mirror.Definition.Crontab!.Nodes[0];

    // Job names contain no slash, so a group's key cannot collide with one.
    private static string GetGroupKey(JobView job) =>
        job.Definition.Crontab is { IsLocal: true } source
            ? $"{source.Digest}/{Path.GetFileName(source.File)}"
            : job.Definition.Name.Value;
}
