namespace Dcron.Actors.History;

/// <summary>The background tasks that keep the history small. Each can fail while the others work.</summary>
internal enum CleanupTask
{
    StoreMaintenance,
    TrimJobs,
    TrimByAge,
    Migration,
}

/// <summary>Remembers each failing cleanup task until that same task succeeds, so that the health check does not
/// flap.</summary>
internal sealed class CleanupFailures
{
    private readonly Dictionary<CleanupTask, (DateTimeOffset Since, string Reason)> failuresByTask = [];
    private readonly HashSet<JobId> untrimmedJobs = [];

    /// <summary>Describes the oldest failure, or is empty.</summary>
    public string Warning =>
        failuresByTask.Count > 0 && failuresByTask.Values.MinBy(failure => failure.Since) is var (since, reason)
            ? $"History cleanup has been failing since {since:u}, so the history may keep growing. {reason}"
            : "";

    /// <param name="jobs">The jobs that were being trimmed. The failure lasts until all of them have been.</param>
    public void RecordFailure(CleanupTask task, string reason, DateTimeOffset now, IEnumerable<JobId> jobs)
    {
        failuresByTask[task] = (failuresByTask.TryGetValue(task, out var earlier) ? earlier.Since : now, reason);
        untrimmedJobs.UnionWith(jobs);
    }

    public void RecordSuccess(CleanupTask task, IEnumerable<JobId> jobs)
    {
        untrimmedJobs.ExceptWith(jobs);
        if (task != CleanupTask.TrimJobs || untrimmedJobs.Count == 0)
            failuresByTask.Remove(task);
    }
}
