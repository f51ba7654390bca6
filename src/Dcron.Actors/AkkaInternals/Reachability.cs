using System.Collections;
using System.Reflection;
using Akka.Cluster;

namespace Dcron.Actors.AkkaInternals;

/// <summary>Reads from gossip which members cannot reach which. Akka publishes this to cluster event subscribers in an internal event type, which only this class reflects on. <c>ReachabilitySpec</c> fails if a newer Akka changes it.</summary>
internal static class Reachability
{
    private static readonly Type Changed =
        typeof(ClusterEvent).GetNestedType("ReachabilityChanged", BindingFlags.NonPublic | BindingFlags.Public) ?? throw Unknown("ClusterEvent.ReachabilityChanged");

    private static readonly PropertyInfo Graph = PropertyOf(Changed, "Reachability");
    private static readonly PropertyInfo Records = PropertyOf(Graph.PropertyType, "Records");
    private static readonly Type Record = Records.PropertyType.GetGenericArguments()[0];
    private static readonly PropertyInfo Observer = PropertyOf(Record, "Observer");
    private static readonly PropertyInfo Subject = PropertyOf(Record, "Subject");
    private static readonly PropertyInfo Status = PropertyOf(Record, "Status");

    /// <summary>Returns the unreachable pairs in an event, or null for other event types.</summary>
    public static IReadOnlyList<Unheard>? ReadFrom(ClusterEvent.IClusterDomainEvent e)
    {
        if (!Changed.IsInstanceOfType(e)) return null;
        return
        [
            .. from record in ((IEnumerable)Records.GetValue(Graph.GetValue(e))!).Cast<object>()
               where Status.GetValue(record)!.ToString() != "Reachable"
               select new Unheard((UniqueAddress)Observer.GetValue(record)!, (UniqueAddress)Subject.GetValue(record)!),
        ];
    }

    private static PropertyInfo PropertyOf(Type type, string name) => type.GetProperty(name) ?? throw Unknown($"{type.Name}.{name}");

    private static NotSupportedException Unknown(string what) =>
        new($"This version of Akka.Cluster has no {what}, which dcrond needs to detect asymmetric network partitions. "
            + "Use the version that dcrond was built with.");
}

/// <summary>An observer that gets no response from a subject.</summary>
internal readonly record struct Unheard(UniqueAddress By, UniqueAddress Of);
