using Dcron.Actors.Primitives;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Tracks the jobs that wait for a parent, and when to ask whether its result will still come. Can be rebuilt
/// from the job states.</summary>
internal sealed class UpstreamProbeTracker
{
    // The other parents usually finish a moment later, which makes a probe unnecessary.
    private static readonly TimeSpan FirstProbeDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstResendDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxResendDelay = TimeSpan.FromSeconds(30);

    private readonly HashSet<JobId> jobsWaitingForParents = [];
    private Dictionary<(JobId Dependent, JobId Parent, DateTimeOffset Due, string Suffix), ResendBackoff> sentProbes =
    [];

    // Seeded, so that a simulation is repeatable.
    private readonly Random jitter = new(0);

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
        if (NextCheckAt is not { } at || !now.HasReachedDeadline(at, FirstProbeDelay))
            return due;
        var before = sentProbes;
        sentProbes = [];
        foreach (var id in jobsWaitingForParents)
        foreach (var (parent, join) in Joins.GetAwaitedParents(jobs.Find(id)!))
        {
            var key = (id, parent, join.Due, join.Suffix);
            var backoff = sentProbes[key] = before.GetValueOrDefault(key)
                ?? new(FirstResendDelay, MaxResendDelay, jitter);
            if (!backoff.IsDue(now))
                continue;
            backoff.RecordSend(now);
            due.Add(new UpstreamProbe(id, parent, join.Due, join.Suffix));
        }

        NextCheckAt = jobsWaitingForParents.Count > 0 ? now + FirstProbeDelay : null;
        return due;
    }
}
