namespace Dcron.Runners.Attempts;

/// <summary>The reason for stopping an attempt, and the resulting outcome.</summary>
public sealed record StopReason(Outcome Outcome, string Text);

/// <summary>Stops one running attempt. The first reason wins. Thread-safe.</summary>
public sealed class AttemptStopController
{
    private readonly CancellationTokenSource stopSource = new();
    private readonly CancellationTokenSource killSource = new();
    private StopReason? reason;

    public CancellationToken StopToken => stopSource.Token;

    /// <inheritdoc cref="Run.KillToken"/>
    public CancellationToken KillToken => killSource.Token;

    public StopReason? Reason => Volatile.Read(ref reason);

    public void RequestStop(Outcome outcome, string why)
    {
        if (Interlocked.CompareExchange(ref reason, new StopReason(outcome, why), null) is null)
            stopSource.Cancel();
    }

    public void StopForTimeout() => RequestStop(Outcome.TimedOut, "it ran longer than its timeout");

    public void Kill() => killSource.Cancel();

    /// <summary>Attributes a failure to a preceding stop request. A success is unchanged, because the work had already
    /// finished.</summary>
    /// <remarks>A result with a timestamp was already classified by a shim. It is kept, because the stop may have
    /// arrived after the command ended, while the shim was mailing the output.</remarks>
    public RunEnd ApplyStopReason(RunEnd end)
    {
        if (Reason is not { } stopped || end is not { Outcome: Outcome.Failed, EndedAt: null })
            return end;
        return end with { Outcome = stopped.Outcome, Reason = stopped.Text };
    }
}
