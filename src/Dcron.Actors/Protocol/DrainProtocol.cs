namespace Dcron.Actors.Protocol;

/// <summary>Client to scheduler: place no new attempts on the node, and revoke its pending ones. Answered by
/// <see cref="DrainAnswer"/>.</summary>
public sealed record DrainNode(string Node, string Reason, string By)
{
    /// <summary>Start time of a drain restored from a backup. Null means now.</summary>
    public DateTimeOffset? At { get; init; }
}

/// <summary>Client to scheduler: end the node's drain. Answered by <see cref="DrainAnswer"/>.</summary>
public sealed record UndrainNode(string Node);

/// <summary>Sent once the change is durable.</summary>
/// <param name="Drain">The current drain, or the one that just ended. Null if the node was not drained.</param>
public sealed record DrainAnswer(JobChange Change, Drain? Drain);
