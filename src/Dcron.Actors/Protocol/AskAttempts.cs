namespace Dcron.Actors.Protocol;

/// <summary>Client to an executor: what have you to do? Answered by <see cref="NodeAttempts"/>.</summary>
/// <param name="Most">More are counted, not listed.</param>
public sealed record AskAttempts(int Max)
{
    /// <summary>Only this job's attempts, and why they wait. Null: all. Release 0.2.0 ignores it.</summary>
    public JobId? Job { get; init; }
}
