namespace Dcron.Actors.Protocol;

/// <summary>A crash detector's vote that a node's port is closed, sent to the crash detectors of all scheduler
/// nodes.</summary>
/// <param name="StoppedBy">The dead node did nothing after this time, by its own clock. Null from a voter of an older
/// version.</param>
public sealed record PortRefused(Incarnation Of, Incarnation By, DateTimeOffset? StoppedBy);
