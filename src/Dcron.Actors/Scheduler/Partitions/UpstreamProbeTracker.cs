namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Tracks the jobs that wait for a parent, and when to ask whether its result will still come. Can be rebuilt
/// from the job states.</summary>
internal sealed class UpstreamProbeTracker
{
    // The other parents usually finish a moment later, which makes a probe unnecessary.
    private static readonly TimeSpan FirstProbeDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(10);

    private readonly HashSet<JobId> jobsWaitingForParents = [];
    private readonly HashSet<(JobId Dependent, JobId Parent, DateTimeOffset Due, string Suffix)> sentProbes = [];
    private DateTimeOffset nextResendAt = DateTimeOffset.MinValue;

    /// <summary>Null if no job is waiting.</summary>
    public DateTimeOffset? NextCheckAt { get; private set; }

    public void Track(JobId id, JobState? job, DateTimeOffset now)
    {
        if (job is null || !Joins.WaitsForParents(job))
            jobsWaitingForParents.Remove(id);
        else if (jobsWaitingForParents.Add(id) || NextCheckAt is null)
            NextCheckAt = NextCheckAt is { } next && next < now + FirstProbeDelay ? next : now + FirstProbeDelay;
    }

    public List<UpstreamProbe> TakeDueProbes(JobTable jobs, DateTimeOffset now)
    {
        var due = new List<UpstreamProbe>();
        if (NextCheckAt is not { } at || !now.HasReachedDeadline(at, RepeatInterval))
            return due;
        if (now.HasReachedDeadline(nextResendAt, RepeatInterval))
        {
            sentProbes.Clear();
            nextResendAt = now + RepeatInterval;
        }

        foreach (var id in jobsWaitingForParents)
        foreach (var (parent, join) in Joins.GetAwaitedParents(jobs.Find(id)!))
            if (sentProbes.Add((id, parent, join.Due, join.Suffix)))
                due.Add(new UpstreamProbe(id, parent, join.Due, join.Suffix));
        NextCheckAt = jobsWaitingForParents.Count > 0 ? now + FirstProbeDelay : null;
        return due;
    }
}
