using Dcron.Actors.Settings;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.ClusterState;

/// <summary>
/// An actor that the active scheduler starts as its child in each term. The scheduler knows nothing else about it.
/// </summary>
/// <param name="Name">The last part of its actor path.</param>
/// <param name="AcceptsMessage">The messages that the scheduler forwards to it, or null for none.</param>
internal sealed record SchedulerFeature(
    string Name,
    Func<SchedulerTerm, Props> CreateProps,
    Func<object, bool>? AcceptsMessage = null
)
{
    /// <summary>Whether the actor starts on its first message instead of at the start of the term.</summary>
    public bool StartsOnDemand { get; init; }
}

/// <summary>The scheduler state that is constant during a term.</summary>
/// <param name="Partitions">In order of their index.</param>
/// <param name="StoreFormatGate">Decides whether data that an earlier release cannot read may be stored. If null, it always
/// may.</param>
internal sealed record SchedulerTerm(
    long Number,
    DateTimeOffset StartedAt,
    IActorRef Scheduler,
    IReadOnlyList<IActorRef> Partitions,
    DcronSettings Settings,
    ActorSystem System,
    TimeProvider Clock,
    FormatGate? StoreFormatGate
)
{
    /// <summary>The store's open incident when the feature starts.</summary>
    public StoreIncident? Incident { get; init; }
}
