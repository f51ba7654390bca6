using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler;

/// <summary>What the scheduler's journal holds: all that a new scheduler has to know before it plans.</summary>
internal sealed class SchedulerState
{
    /// <summary>0: the cluster is new.</summary>
    public int Partitions { get; private set; }

    /// <summary>The last terms, oldest first.</summary>
    public ImmutableArray<TermBegan> Terms { get; private set; } = [];

    /// <summary>Of the latest term; 0: there has been none.</summary>
    public long Term { get; private set; }

    /// <summary>Nodes that somebody has taken out of work.</summary>
    public Drains Drains { get; private set; } = Drains.None;

    public NotedParents Parents { get; } = new();

    public SchedulerSnapshot Snapshot => new(Partitions, Term, Terms[^1].Node, Terms[^1].At) { Follows = Parents.All, Terms = Terms, Drains = Drains };

    public void Recover(SchedulerSnapshot snapshot)
    {
        (Partitions, Term, Terms, Drains) = (snapshot.Partitions, snapshot.Term, snapshot.Terms, snapshot.Drains);
        Parents.Recover(snapshot.Follows);
    }

    /// <summary>Takes an entry of the journal, in recovery as live. False: there is no such entry.</summary>
    public bool Apply(object entry)
    {
        switch (entry)
        {
            case ClusterCreated e: Partitions = e.Partitions; return true;
            case TermBegan e: (Term, Terms) = (e.Term, [.. Terms.TakeLast(SchedulerSnapshot.MaxTerms - 1), e]); return true;
            case Drains e: Drains = e; return true;
            case ParentsNoted e: Parents.Note(e); return true;
            default: return false;
        }
    }
}
