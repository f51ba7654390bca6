using Dcron.Actors.AkkaInternals;

namespace Dcron.Actors.Nodes;

/// <summary>The only code that downs a node. Its callers are the strategies that decide when (see
/// docs/internals/design.md). It is not an actor, so that a decision takes effect at once and in the order in which it
/// was made.</summary>
public static class NodeRemoval
{
    /// <param name="hasCrashed">Quarantines the node first, so that gossip treats it as terminated without waiting for
    /// every member to detect the failure.</param>
    internal static void Remove(Cluster cluster, Member member, bool hasCrashed = false)
    {
        if (hasCrashed)
            RemoteProvider.Quarantine(cluster.System, member.UniqueAddress);
        Down(cluster, member.Address);
    }

    /// <summary>Downs this member. The other members are informed, and Akka then shuts the node down.</summary>
    public static void RemoveSelf(Cluster cluster) => Down(cluster, cluster.SelfAddress);

    /// <summary>Shuts down a node that is not a member, in the same way as a downed member.</summary>
    public static Task ShutDownAsync(ActorSystem system) =>
        CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterDowningReason.Instance);

    /// <summary>Whether this node is shutting down because it was downed, rather than gracefully.</summary>
    internal static bool IsSelfDowned(ActorSystem system) =>
        CoordinatedShutdown.Get(system).ShutdownReason is CoordinatedShutdown.ClusterDowningReason;

    private static void Down(Cluster cluster, Address address) => cluster.Down(address);
}
