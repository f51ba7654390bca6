using Akka.Actor;
using Dcron.Actors.Settings;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.ClusterState;

/// <summary>An actor that the active scheduler starts as its child in each term. The scheduler knows nothing else about it.</summary>
/// <param name="Name">The last part of its actor path.</param>
/// <param name="Accepts">The messages that the scheduler forwards to it. Null: none.</param>
internal sealed record SchedulerFeature(string Name, Func<SchedulerTerm, Props> Create, Func<object, bool>? Accepts = null)
{
    /// <summary>It starts with its first message, and not with the term.</summary>
    public bool StartsOnDemand { get; init; }
}

/// <summary>What stays the same throughout a term.</summary>
/// <param name="Partitions">In order of their index.</param>
/// <param name="Formats">Whether the store may get what an earlier release cannot read. Null: it may.</param>
internal sealed record SchedulerTerm(
    long Number, DateTimeOffset Since, IActorRef Scheduler, IReadOnlyList<IActorRef> Partitions, DcronSettings Settings, ActorSystem System,
        TimeProvider Clock, FormatGate? Formats);
