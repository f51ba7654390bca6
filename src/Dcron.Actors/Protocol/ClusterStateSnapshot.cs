namespace Dcron.Actors.Protocol;

/// <summary>Snapshot of a <see cref="ClusterStateActor"/>.</summary>
/// <param name="Term">The term in which it was taken. An actor of an earlier term does not recover from it.</param>
/// <param name="State">The state, as one of that actor's journal entries.</param>
public sealed record ClusterStateSnapshot(long Term, object State);
