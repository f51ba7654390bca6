using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler;

/// <summary>The job dependency graph across all partitions. Only the scheduler sees all of it, so it rejects dependency cycles and informs the partitions of each job's dependents.</summary>
internal sealed class DependencyState(NotedParents noted)
{
    private readonly DependencyGraph graph = new();
    private readonly HashSet<int> toldBy = [];
    private object? toldAll;

    /// <summary>True once every partition has reported its jobs, which cycle detection requires. A report stays valid while its partition is down.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The full graph, for a partition that has started. Null while it is unknown, and the partition must wait.</summary>
    public DependentsKnown? All => noted.IsKnown ? new DependentsKnown(graph.Followers) : null;

    public IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> Parents => graph.Parents;

    /// <summary>Initializes the graph from the journal at the start of a term.</summary>
    public void TakeOver()
    {
        foreach (var job in noted.All ?? []) graph.Settle(job.Job, 0, job.Parents);
        if (noted.IsKnown) toldAll = graph.Followers;
    }

    /// <summary>Returns true once, when this partition completes the graph.</summary>
    public bool Take(PartitionUp up, int partitions)
    {
        toldBy.Add(up.Index);
        graph.SettleAll(job => job.PartitionOf(partitions) == up.Index, up.Parents);
        if (IsComplete || toldBy.Count < partitions) return false;
        return IsComplete = true;
    }

    public void Take(ParentsSaved saved) => graph.Settle(saved.Job, saved.Reservation, saved.Parents);

    /// <summary>Returns a refusal if the job may not depend on these parents, otherwise null.</summary>
    public JobReply.Refused? Refuse(JobId job, ImmutableArray<JobId> parents) => graph.Refuse(job, parents);

    /// <summary>Reserves the dependencies of a job that is about to be saved.</summary>
    /// <returns>The reservation number for the <see cref="ParentsSaved"/> that follows.</returns>
    public long Reserve(JobId job, ImmutableArray<JobId> parents) => graph.Reserve(job, parents);

    /// <summary>The changes that the partitions have not received yet. Null if there are none.</summary>
    public DependentsKnown? TakeNews()
    {
        if (!noted.IsKnown || ReferenceEquals(toldAll, graph.Followers)) return null;
        var changed = toldAll is null ? null : graph.TakeChanged();
        toldAll = graph.Followers;
        return new DependentsKnown(graph.Followers, changed);
    }
}
