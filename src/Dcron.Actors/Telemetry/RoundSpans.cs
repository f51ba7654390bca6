namespace Dcron.Actors.Telemetry;

/// <summary>Collects the spans for one batch of a partition's events, and emits them once those events are
/// durable.</summary>
internal sealed class RoundSpans(ExecutionTraces traces)
{
    private readonly List<(SampledExecution Of, JobEvent Event, OpenExecution? Before)> pendingEvents = [];

    /// <param name="before">The job before the event.</param>
    public void Add(JobState? before, JobEvent e)
    {
        if (GetExecutionId(e) is { } id && traces.GetTraceIfSampled(id) is { } sampled)
            pendingEvents.Add((sampled, e, before?.FindOpenExecution(id)));
    }

    public void Add(in SteadyEnd end)
    {
        if (traces.GetTraceIfSampled(end.Attempt.Execution) is not { } sampled)
            return;
        var (finished, ended) = end.ToEvents();
        var open = end.ToExecution();
        pendingEvents.Add((sampled, finished, open));
        pendingEvents.Add((sampled, ended, open));
    }

    /// <param name="writing">The duration of the journal write.</param>
    public void Emit(long term, TimeSpan writing, DateTimeOffset durable)
    {
        foreach (var (of, e, before) in pendingEvents)
        foreach (var span in BuildSpans(of, e, before, durable - writing, durable))
            ExecutionTraces.Emit(of, span with { Term = term });
    }

    private static ExecutionId? GetExecutionId(JobEvent e) =>
        e switch
        {
            JobEvent.ExecutionPlanned x => x.Execution,
            JobEvent.AttemptPlanned x => x.Execution,
            JobEvent.AttemptMoved { Replacement: not null } x => x.OriginalAttempt.Execution,
            JobEvent.AttemptDisarmed x => x.Attempt.Execution,
            JobEvent.AttemptFinished x => x.Attempt.Execution,
            JobEvent.ExecutionEnded x => x.Execution,
            _ => null,
        };

    private TraceSpan[] BuildSpans(
        SampledExecution of,
        JobEvent e,
        OpenExecution? before,
        DateTimeOffset decided,
        DateTimeOffset durable
    ) =>
        e switch
        {
            JobEvent.AttemptDisarmed x => [new("disarm", x.At, durable) { Attempt = x.Attempt }],
            JobEvent.AttemptFinished x => [BuildRunSpan(x, before)],
            JobEvent.ExecutionEnded x =>
            [
                new("end", x.At, durable),
                new($"job {x.Job}", before?.Attempts.Min(a => a.PlannedAt) ?? x.At, durable)
                {
                    Id = of.RootSpanId,
                    Trigger = before?.Trigger,
                    Outcome = x.Outcome,
                },
            ],
            _ => [new("plan", e.At, decided), new("persist", decided, durable)],
        };

    // The scheduler emits this span, not the executor, so that it exists even if the node is lost, and only once if the
    // result is reported twice.
    private TraceSpan BuildRunSpan(JobEvent.AttemptFinished e, OpenExecution? before)
    {
        var presumed = e.Result.Outcome == Outcome.Lost ? before?.FindAttempt(e.Attempt)?.StartAt : null;
        return new TraceSpan("run", e.Result.StartedAt ?? presumed ?? e.Result.FinishedAt, e.Result.FinishedAt)
        {
            Id = traces.GetRunSpanId(e.Attempt),
            Attempt = e.Attempt,
            Outcome = e.Result.Outcome,
            ExitCode = e.Result.ExitCode,
        };
    }
}
