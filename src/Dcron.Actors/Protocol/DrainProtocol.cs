using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Protocol;

/// <summary>Client to scheduler: give this node nothing new, and take back what has not started there. Answered by <see cref="DrainAnswer"/>.</summary>
public sealed record DrainNode(string Node, string Reason, string By)
{
    /// <summary>When a drain that is restored from a backup began; null: now.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>Client to scheduler: the node may work again. Answered by <see cref="DrainAnswer"/>.</summary>
public sealed record UndrainNode(string Node);

/// <summary>It is durable.</summary>
/// <param name="Drain">As it is now, or was until now; null: the node was not drained.</param>
public sealed record DrainAnswer(JobChange Change, Drain? Drain);
