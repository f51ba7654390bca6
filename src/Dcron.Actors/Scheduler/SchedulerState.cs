using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>The state in the scheduler's journal, which a new scheduler needs before it plans.</summary>
internal sealed class SchedulerState
{
    /// <summary>0 for a new cluster.</summary>
    public int Partitions { get; private set; }

    /// <summary>Oldest first.</summary>
    public ImmutableArray<TermBegan> Terms { get; private set; } = [];

    /// <summary>The latest term, or 0 if there has been none.</summary>
    public long Term { get; private set; }

    public Drains Drains { get; private set; } = Drains.None;

    public NotedParents Parents { get; } = new();

    public SchedulerSnapshot Snapshot =>
        new(Partitions, Term, Terms[^1].Node, Terms[^1].At)
        {
            Follows = Parents.All,
            Terms = Terms,
            Drains = Drains,
        };

    public void Recover(SchedulerSnapshot snapshot)
    {
        Partitions = snapshot.Partitions;
        Term = snapshot.Term;
        Terms = snapshot.Terms;
        Drains = snapshot.Drains;
        Parents.Recover(snapshot.Follows);
    }

    /// <summary>Applies a journal entry, during recovery or live. Returns false for an unknown type.</summary>
    public bool Apply(object entry)
    {
        switch (entry)
        {
            case ClusterCreated e:
                Partitions = e.Partitions;
                return true;
            case TermBegan e:
                Term = e.Term;
                Terms = [.. Terms.TakeLast(SchedulerSnapshot.MaxTerms - 1), e];
                return true;
            case Drains e:
                Drains = e;
                return true;
            case ParentsNoted e:
                Parents.Add(e);
                return true;
            default:
                return false;
        }
    }
}
