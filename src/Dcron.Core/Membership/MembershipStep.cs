using System.Collections.Immutable;

namespace Dcron.Core.Membership;

/// <summary>What a node is to do for the list.</summary>
public abstract record MembershipStep
{
    private MembershipStep()
    {
    }

    /// <summary>Put this list in the place of the one before it, if that is still there.</summary>
    /// <param name="Forgotten">Names of nodes that are not seen any more, and whose beats can go.</param>
    public sealed record Write(MemberList Next, ImmutableArray<string> Forgotten) : MembershipStep;

    /// <summary>Tell gossip that these are out.</summary>
    public sealed record RemoveMembers(ImmutableArray<ListedNode> Nodes, string Why) : MembershipStep;

    /// <summary>Join the cluster through one of these.</summary>
    public sealed record Join(ImmutableArray<string> Addresses) : MembershipStep;

    /// <summary>Be the first member of the cluster.</summary>
    public sealed record Begin(string Why) : MembershipStep;

    /// <summary>Read the revocations from the store, and report them to <see cref="MembershipCoordinator.NoteRevocations"/>.</summary>
    public sealed record ReadRevocations : MembershipStep;

    /// <summary>End the process: it does not belong any more.</summary>
    /// <param name="StoreRolledBack">The store has lost writes, so work that it does not know of may have run.</param>
    public sealed record End(string Why, bool StoreRolledBack = false) : MembershipStep;
}
