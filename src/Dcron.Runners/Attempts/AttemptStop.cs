namespace Dcron.Runners.Attempts;

/// <summary>The reason for stopping an attempt, and the resulting outcome.</summary>
public sealed record StopReason(Outcome Outcome, string Text);

/// <summary>The means to stop one running attempt. The first reason counts. Thread-safe.</summary>
public sealed class AttemptStop
{
    private readonly CancellationTokenSource requested = new();
    private readonly CancellationTokenSource killed = new();
    private StopReason? reason;

    public CancellationToken Requested => requested.Token;

    /// <inheritdoc cref="Run.Kill"/>
    public CancellationToken Killed => killed.Token;

    public StopReason? Reason => Volatile.Read(ref reason);

    public void Request(Outcome outcome, string why)
    {
        if (Interlocked.CompareExchange(ref reason, new StopReason(outcome, why), null) is null) requested.Cancel();
    }

    public void TimeOut() => Request(Outcome.TimedOut, "it ran longer than its timeout");

    public void Kill() => killed.Cancel();

    /// <summary>A failure after a stop is due to that stop. What succeeded all the same had ended before.</summary>
    /// <remarks>An end with a time comes from a shim, which has judged it at that time. A stop may have followed while the shim sent its mail.</remarks>
    public RunEnd Explain(RunEnd end) =>
        Reason is { } stopped && end is { Outcome: Outcome.Failed, At: null } ? end with { Outcome = stopped.Outcome, Reason = stopped.Text } : end;
}
