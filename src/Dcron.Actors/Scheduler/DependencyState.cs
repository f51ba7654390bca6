using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Which jobs run after which, over all partitions. The scheduler alone sees all of them, so it refuses circles and tells the partitions
/// who follows whom.
/// </summary>
internal sealed class DependencyState(NotedParents noted)
{
    private readonly DependencyGraph graph = new();
    private readonly HashSet<int> toldBy = [];
    private object? toldAll;

    /// <summary>Every partition has told of its jobs: what one has not told of yet could be part of a circle. What it has told stays true while it is down.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>For a partition that has come up; null: it has to wait, for not all is known.</summary>
    public DependentsKnown? All => noted.IsKnown ? new DependentsKnown(graph.Followers) : null;

    public IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> Parents => graph.Parents;

    /// <summary>A new term begins with what the journal has.</summary>
    public void TakeOver()
    {
        foreach (var job in noted.All ?? []) graph.Settle(job.Job, 0, job.Parents);
        if (noted.IsKnown) toldAll = graph.Followers;
    }

    /// <summary>True, once: with this partition everything is known.</summary>
    public bool Take(PartitionUp up, int partitions)
    {
        toldBy.Add(up.Index);
        graph.SettleAll(job => job.PartitionOf(partitions) == up.Index, up.Parents);
        if (IsComplete || toldBy.Count < partitions) return false;
        return IsComplete = true;
    }

    public void Take(ParentsSaved saved) => graph.Settle(saved.Job, saved.Reservation, saved.Parents);

    /// <summary>Null: it may run after these.</summary>
    public JobReply.Refused? Refuse(JobId job, ImmutableArray<JobId> parents) => graph.Refuse(job, parents);

    /// <summary>The job is about to be saved as running after these.</summary>
    /// <returns>To be named in the <see cref="ParentsSaved"/> that follows.</returns>
    public long Reserve(JobId job, ImmutableArray<JobId> parents) => graph.Reserve(job, parents);

    /// <summary>What all partitions are to hear, and have not; null: nothing.</summary>
    public DependentsKnown? TakeNews()
    {
        if (!noted.IsKnown || ReferenceEquals(toldAll, graph.Followers)) return null;
        var changed = toldAll is null ? null : graph.TakeChanged();
        toldAll = graph.Followers;
        return new DependentsKnown(graph.Followers, changed);
    }
}
