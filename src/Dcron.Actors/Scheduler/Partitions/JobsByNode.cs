using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Finds the jobs on a node during one round. When many nodes change at once, as in a failover, it builds an index instead of scanning all jobs for each node. A permanent index would slow down every run.</summary>
internal sealed class JobsByNode(JobTable jobs, KnownNodes nodes)
{
    /// <summary>Building the index costs about this many scans.</summary>
    private const int Walks = 2;

    private Dictionary<Incarnation, HashSet<JobId>>? index;
    private int asked;

    /// <summary>Jobs with an unfinished attempt on the process. Call it before this round's orders for that process are dropped.</summary>
    public List<JobState> On(Incarnation on)
    {
        if (++asked <= Walks) return [.. jobs.On(on)];
        if (index is null)
        {
            index = [];
            foreach (var (job, process) in jobs.Placements) Of(process).Add(job);
        }

        var found = Of(on);
        found.UnionWith(nodes.OrderedInThisRound(on));
        return [.. found.Select(jobs.Find).OfType<JobState>().Where(job => JobTable.IsOn(job, on))];
    }

    private HashSet<JobId> Of(Incarnation process) => index!.TryGetValue(process, out var known) ? known : index[process] = [];
}
