namespace Dcron.Actors.Protocol;

/// <summary>What a <see cref="ClusterStateActor"/> held.</summary>
/// <param name="Term">Of the scheduler that took it: whoever belongs to an earlier one does not begin from it.</param>
/// <param name="State">An entry of that keeper.</param>
internal sealed record ClusterStateSnapshot(long Term, object State);
