using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Protocol;

/// <summary>Crash watch to those of all scheduler-role nodes: I found its port closed.</summary>
/// <param name="StoppedBy">By the clock of the node that died: it did nothing any more from then on, and had stopped some time before. Null: a voter of an
/// earlier version does not say.</param>
public sealed record PortRefused(Incarnation Of, Incarnation By, DateTimeOffset? StoppedBy);
