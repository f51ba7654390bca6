namespace Dcron.Core.Nodes;

/// <summary>An executor that was stopped gracefully, for example for an upgrade, and is likely to return.</summary>
/// <param name="LeftAt">When it left, or the current time if it is still finishing its attempts.</param>
public sealed record StoppedNode(NodeInfo Node, DateTimeOffset LeftAt);
