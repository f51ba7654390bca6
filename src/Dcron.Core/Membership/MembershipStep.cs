namespace Dcron.Core.Membership;

/// <summary>An action that <see cref="MembershipCoordinator"/> asks its node to perform.</summary>
public abstract record MembershipStep
{
    private MembershipStep() { }

    /// <summary>Replace the membership table, if its previous version is still current (compare-and-swap).</summary>
    /// <param name="ExpiredHeartbeats">Names of vanished nodes whose heartbeats can be deleted.</param>
    public sealed record Write(MemberList NextTable, ImmutableArray<string> ExpiredHeartbeats) : MembershipStep;

    /// <summary>Down these nodes in gossip.</summary>
    public sealed record RemoveMembers(ImmutableArray<ListedNode> Nodes, string Reason) : MembershipStep;

    /// <summary>Join the cluster through one of these addresses.</summary>
    public sealed record Join(ImmutableArray<string> Addresses) : MembershipStep;

    /// <summary>Form a new cluster with this node as its first member.</summary>
    public sealed record FoundCluster(string Reason) : MembershipStep;

    /// <summary>Read the revocations from the store, and report them to
    /// <see cref="MembershipCoordinator.RecordRevocations"/>.</summary>
    public sealed record ReadRevocations : MembershipStep;

    /// <summary>Stop the process, because it is no longer a member.</summary>
    public sealed record StopProcess(string Reason) : MembershipStep;
}
