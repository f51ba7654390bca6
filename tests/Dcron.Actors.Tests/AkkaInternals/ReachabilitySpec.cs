using System.Reflection;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;

namespace Dcron.Actors.Tests.AkkaInternals;

/// <summary>Builds Akka.Cluster's internal reachability event by reflection.</summary>
public sealed class ReachabilitySpec
{
    private static readonly UniqueAddress A = new(new Address("akka.tcp", "dcron", "a", 1), 1);
    private static readonly UniqueAddress B = new(new Address("akka.tcp", "dcron", "b", 1), 2);
    private static readonly UniqueAddress C = new(new Address("akka.tcp", "dcron", "c", 1), 3);

    [Fact]
    public void Reads_unreachable_pairs_from_Akkas_internal_event()
    {
        var graph = typeof(Cluster).Assembly.GetType("Akka.Cluster.Reachability", throwOnError: true)!;
        var none = graph.GetField("Empty", BindingFlags.Static | BindingFlags.Public)!.GetValue(null);
        var some = Call(
            Call(Call(Call(none, "Unreachable", A, B), "Unreachable", A, C), "Terminated", B, C),
            "Reachable",
            A,
            B
        );

        Assert.Equal(
            [new UnreachablePair(A, C), new UnreachablePair(B, C)],
            Reachability.ReadUnreachablePairs(CreateReachabilityEvent(some))!.OrderBy(u => u.Observer.Uid)
        );
        Assert.Empty(Reachability.ReadUnreachablePairs(CreateReachabilityEvent(none))!);
        Assert.Null(Reachability.ReadUnreachablePairs(new ClusterEvent.LeaderChanged(A.Address)));

        object Call(object? on, string method, UniqueAddress by, UniqueAddress of) =>
            graph.GetMethod(method, [typeof(UniqueAddress), typeof(UniqueAddress)])!.Invoke(on, [by, of])!;
    }

    private static ClusterEvent.IClusterDomainEvent CreateReachabilityEvent(object? reachability) =>
        (ClusterEvent.IClusterDomainEvent)
            Activator.CreateInstance(
                typeof(ClusterEvent).GetNestedType("ReachabilityChanged", BindingFlags.NonPublic)!,
                BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic,
                null,
                [reachability],
                null
            )!;
}
