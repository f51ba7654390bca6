using System.Collections;
using System.Reflection;

namespace Dcron.Actors.AkkaInternals;

/// <summary>Reads from gossip which members cannot reach which. Akka publishes this to cluster event subscribers in an
/// internal event type, which only this class reflects on. <c>ReachabilitySpec</c> fails if a newer Akka changes
/// it.</summary>
internal static class Reachability
{
    private static readonly Type ChangedEventType = typeof(ClusterEvent).GetNestedType(
        "ReachabilityChanged",
        BindingFlags.NonPublic | BindingFlags.Public
    ) ?? throw CreateMissingMemberException("ClusterEvent.ReachabilityChanged");

    private static readonly PropertyInfo ReachabilityProperty = GetRequiredProperty(ChangedEventType, "Reachability");
    private static readonly PropertyInfo RecordsProperty = GetRequiredProperty(
        ReachabilityProperty.PropertyType,
        "Records"
    );
    private static readonly Type RecordType = RecordsProperty.PropertyType.GetGenericArguments()[0];
    private static readonly PropertyInfo ObserverProperty = GetRequiredProperty(RecordType, "Observer");
    private static readonly PropertyInfo SubjectProperty = GetRequiredProperty(RecordType, "Subject");
    private static readonly PropertyInfo StatusProperty = GetRequiredProperty(RecordType, "Status");

    /// <summary>Returns the unreachable pairs in an event, or null for other event types.</summary>
    public static IReadOnlyList<UnreachablePair>? ReadUnreachablePairs(ClusterEvent.IClusterDomainEvent e)
    {
        if (!ChangedEventType.IsInstanceOfType(e))
            return null;
        var records = (IEnumerable)RecordsProperty.GetValue(ReachabilityProperty.GetValue(e))!;
        var unreachable = records.Cast<object>().Where(r => StatusProperty.GetValue(r)!.ToString() != "Reachable");
        return [.. unreachable.Select(r => new UnreachablePair(Read(ObserverProperty, r), Read(SubjectProperty, r)))];

        static UniqueAddress Read(PropertyInfo property, object record) => (UniqueAddress)property.GetValue(record)!;
    }

    private static PropertyInfo GetRequiredProperty(Type type, string name) =>
        type.GetProperty(name) ?? throw CreateMissingMemberException($"{type.Name}.{name}");

    private static NotSupportedException CreateMissingMemberException(string what) =>
        new(
            $"This version of Akka.Cluster has no {what}, which dcrond needs to detect asymmetric network partitions. "
                + "Use the version that dcrond was built with."
        );
}

/// <summary>An observer that gets no response from a subject.</summary>
internal readonly record struct UnreachablePair(UniqueAddress Observer, UniqueAddress Subject);
