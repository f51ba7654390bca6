using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;

namespace Dcron.Actors.Protocol;

/// <summary>Crash detector to those of all scheduler nodes: a vote that a node's port is closed.</summary>
/// <param name="StoppedBy">The dead node did nothing after this time, by its own clock. Null from a voter of an older
/// version.</param>
public sealed record PortRefused(Incarnation Of, Incarnation By, DateTimeOffset? StoppedBy);
