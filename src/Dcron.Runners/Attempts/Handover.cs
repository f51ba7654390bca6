namespace Dcron.Runners.Attempts;

/// <summary>What a shim needs so that the node's next process can adopt a command.</summary>
/// <param name="Context">The attempt as the executor encodes it. The shim only keeps it.</param>
/// <param name="Fence">The command must be gone once its node has been away this long; null: it may run on.</param>
public sealed record Handover(byte[] Context, DateTimeOffset StartedAt, TimeSpan? Fence);
