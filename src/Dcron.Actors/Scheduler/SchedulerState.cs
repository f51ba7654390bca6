using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>The state in the scheduler's journal, which a new scheduler needs before it plans.</summary>
internal sealed class SchedulerState
{
    /// <summary>0 for a new cluster.</summary>
    public int PartitionCount { get; private set; }

    /// <summary>Oldest first.</summary>
    public ImmutableArray<TermBegan> RecentTerms { get; private set; } = [];

    /// <summary>The latest term, or 0 if there has been none.</summary>
    public long Term { get; private set; }

    public Drains Drains { get; private set; } = Drains.None;

    public PersistedDependencies JobParents { get; } = new();

    public SchedulerSnapshot Snapshot =>
        new(PartitionCount, Term, RecentTerms[^1].Node, RecentTerms[^1].At)
        {
            Follows = JobParents.Snapshot,
            Terms = RecentTerms,
            Drains = Drains,
        };

    public void Recover(SchedulerSnapshot snapshot)
    {
        PartitionCount = snapshot.Partitions;
        Term = snapshot.Term;
        RecentTerms = snapshot.Terms;
        Drains = snapshot.Drains;
        JobParents.Recover(snapshot.Follows);
    }

    /// <summary>Applies a journal entry, during recovery or live. Returns false for an unknown type.</summary>
    public bool Apply(object entry)
    {
        switch (entry)
        {
            case ClusterCreated e:
                PartitionCount = e.Partitions;
                return true;
            case TermBegan e:
                Term = e.Term;
                RecentTerms = [.. RecentTerms.TakeLast(SchedulerSnapshot.MaxRecentTerms - 1), e];
                return true;
            case Drains e:
                Drains = e;
                return true;
            case ParentsNoted e:
                JobParents.Add(e);
                return true;
            default:
                return false;
        }
    }
}
