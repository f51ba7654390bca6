using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Finds the jobs on a node, for one round. Where many nodes come or go at once, as at a takeover, it walks through all jobs once instead of for each.
/// An index that was kept up would cost every fire.
/// </summary>
internal sealed class JobsByNode(JobTable jobs, KnownNodes nodes)
{
    /// <summary>About so many walks cost what the index does.</summary>
    private const int Walks = 2;

    private Dictionary<Incarnation, HashSet<JobId>>? index;
    private int asked;

    /// <summary>Those with an attempt on this process that is not over. To be asked before the orders of this round for it are dropped.</summary>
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
