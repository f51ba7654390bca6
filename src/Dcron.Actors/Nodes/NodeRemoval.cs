using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;

namespace Dcron.Actors.Nodes;

/// <summary>
/// The only code that downs a node. Its callers are the strategies that decide when (see docs/internals/design.md). It is not an actor, so that
/// a decision takes effect at once and in the order in which it was made.
/// </summary>
public static class NodeRemoval
{
    /// <param name="hasCrashed">It is quarantined first: gossip then counts it as terminated, and need not wait until every member has missed it.</param>
    internal static void Remove(Cluster cluster, Member member, bool hasCrashed = false)
    {
        if (hasCrashed) RemoteProvider.Quarantine(cluster.System, member.UniqueAddress);
        Down(cluster, member.Address);
    }

    /// <summary>For a member. It tells the other members, and Akka then shuts the node down.</summary>
    public static void RemoveSelf(Cluster cluster) => Down(cluster, cluster.SelfAddress);

    /// <summary>For a node that is not a member. It shuts down as a downed member does.</summary>
    public static Task ShutDownAsync(ActorSystem system) => CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterDowningReason.Instance);

    /// <summary>This node is shutting down because it was removed, and not gracefully.</summary>
    internal static bool IsRemoved(ActorSystem system) => CoordinatedShutdown.Get(system).ShutdownReason is CoordinatedShutdown.ClusterDowningReason;

    private static void Down(Cluster cluster, Address address) => cluster.Down(address);
}
