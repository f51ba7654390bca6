namespace Dcron.Actors.Protocol;

/// <summary>Client to executor: list the pending and running attempts. Answered by
/// <see cref="NodeAttempts"/>.</summary>
/// <param name="Max">Attempts beyond this limit are counted but not listed.</param>
public sealed record AskAttempts(int Max)
{
    /// <summary>If set, lists only this job's attempts, with the reasons that they wait. Release 0.2.0 ignores
    /// it.</summary>
    public JobId? Job { get; init; }
}
