using Dcron.Actors.Protocol;

namespace Dcron.Actors.ClusterState;

/// <summary>A <see cref="SchedulerFeature"/> sends this to the scheduler to receive <see cref="SchedulerFacts"/> now
/// and after each change.</summary>
internal sealed record SubscribeToFacts;

/// <summary>The scheduler state that can change during a term.</summary>
/// <param name="Members">The membership table, or null if the cluster has none.</param>
/// <param name="InitialPause">The pause that a store rollback asks for, until every partition has recorded it.</param>
internal sealed record SchedulerFacts(MemberList? Members, ExecutorRegistry Executors, SetPause? InitialPause)
    : IDeadLetterSuppression
{
    /// <summary>
    /// The linked executors that the registry's latest change removed. Null until the registry is read.
    /// </summary>
    public ImmutableArray<Absence>? DepartedExecutors { get; init; }

    /// <summary>Null until the node records are read.</summary>
    public ImmutableDictionary<string, NodeRecord>? Nodes { get; init; }

    /// <summary>The records that have changed since the previous facts.</summary>
    public ImmutableArray<NodeRecord> ChangedNodes { get; init; } = [];
}
