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

    public StoreState? Store { get; private set; }

    /// <summary>The journal entry that records the current term with this state of the store.</summary>
    public TermBegan WithStore(StoreState? store) => RecentTerms[^1] with { Store = store };

    public Drains Drains { get; private set; } = Drains.None;

    public PersistedDependencies JobParents { get; } = new();

    public SchedulerSnapshot Snapshot =>
        new(PartitionCount, Term, RecentTerms[^1].Node, RecentTerms[^1].At)
        {
            Follows = JobParents.Snapshot,
            Terms = [.. RecentTerms[..^1], WithStore(Store)],
            Drains = Drains,
        };

    public void Recover(SchedulerSnapshot snapshot)
    {
        PartitionCount = snapshot.Partitions;
        Term = snapshot.Term;
        foreach (var term in snapshot.Terms)
            AddTerm(term);
        Drains = snapshot.Drains;
        JobParents.Recover(snapshot.Follows);
    }

    /// <summary>Applies a journal entry, during recovery or live. Returns false for an unknown type.</summary>
    public bool Apply(object entry)
    {
        switch (entry)
        {
            case SchedulerSnapshot e:
                Recover(e);
                return true;
            case ClusterCreated e:
                PartitionCount = e.Partitions;
                return true;
            case TermBegan e:
                Term = e.Term;
                AddTerm(e);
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

    private void AddTerm(TermBegan term)
    {
        Store = term.Store ?? Store;
        var earlier = RecentTerms
            .Where(other => other.Term != term.Term)
            .TakeLast(SchedulerSnapshot.MaxRecentTerms - 1);
        RecentTerms = [.. earlier, term with { Store = null }];
    }
}
