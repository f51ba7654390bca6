namespace Dcron.Actors.Scheduler;

/// <summary>Distinguishes the start of a whole cluster, which triggers <c>@reboot</c> jobs, from a failover, in which
/// some process has seen an earlier term. It decides shortly after the first node and all partitions are up, so that
/// the other nodes have time to join.</summary>
internal sealed class ClusterStartDetector
{
    private static readonly TimeSpan DecisionDelay = TimeSpan.FromSeconds(2);

    private bool isFailover;
    private bool isAnyNodeUp;
    private bool wasDecisionScheduled;

    /// <summary>Null until a node and all partitions are up, and again after the decision.</summary>
    public DateTimeOffset? DecideAt { get; private set; }

    /// <summary>Records an earlier term that a process has seen, or 0 if it has seen none.</summary>
    public void RecordEarlierTerm(long earlier) => isFailover |= earlier > 0;

    public void RecordNodeUp() => isAnyNodeUp = true;

    /// <summary>Schedules the decision once a node and all partitions are up.</summary>
    public void ScheduleDecisionIfReady(bool allPartitions, DateTimeOffset now)
    {
        if (wasDecisionScheduled || !isAnyNodeUp || !allPartitions)
            return;
        wasDecisionScheduled = true;
        DecideAt = now + DecisionDelay;
    }

    /// <summary>Returns true once, if the whole cluster has just started.</summary>
    /// <param name="awaitsJobs">The first-start crontab is still loading, and its <c>@reboot</c> jobs must not miss the
    /// start.</param>
    public bool TryDetectClusterStart(DateTimeOffset now, bool awaitsJobs = false)
    {
        if (DecideAt is not { } at || now < at)
            return false;
        DecideAt = awaitsJobs ? now + DecisionDelay : null;
        return !awaitsJobs && !isFailover;
    }
}
