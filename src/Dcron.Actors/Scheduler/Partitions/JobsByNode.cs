namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Finds the jobs on a node during one <see cref="PartitionRound"/>. When many nodes change at once, as in an
/// outage, it builds an index instead of scanning all jobs for each node. A permanent index would slow down every
/// run.</summary>
internal sealed class JobsByNode(JobTable jobs, KnownNodes nodes)
{
    /// <summary>Building the index costs about this many scans.</summary>
    private const int ScansBeforeIndexing = 2;

    private Dictionary<Incarnation, HashSet<JobId>>? jobsByProcess;
    private int lookupCount;

    /// <summary>Returns the jobs with an unfinished attempt on the process. Call it before the orders that are buffered
    /// for that process are dropped.</summary>
    public List<JobState> GetJobsOnProcess(Incarnation on)
    {
        if (++lookupCount <= ScansBeforeIndexing)
            return [.. jobs.GetJobsOnProcess(on)];
        jobsByProcess ??= jobs.IndexByProcess();
        var found = GetOrAddEntry(on);
        found.UnionWith(nodes.GetJobsWithPendingOrders(on));
        return [.. found.Select(jobs.Find).OfType<JobState>().Where(job => JobTable.HasUnfinishedAttemptOn(job, on))];
    }

    private HashSet<JobId> GetOrAddEntry(Incarnation process) =>
        jobsByProcess!.TryGetValue(process, out var known) ? known : jobsByProcess[process] = [];
}
