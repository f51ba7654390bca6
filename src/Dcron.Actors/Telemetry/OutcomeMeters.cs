namespace Dcron.Actors.Telemetry;

/// <summary>Counts the outcomes of due times while this process is the active scheduler. Executors cannot count
/// executions that were lost with them or never reached one.</summary>
internal static class OutcomeMeters
{
    private static readonly Outcome[] Outcomes = Enum.GetValues<Outcome>();
    private static readonly long[] ExecutionCountByOutcome = new long[(int)Outcomes.Max() + 1];
    private static long unintendedSkipCount;

    /// <summary>Call at the start of every scheduler node, because Prometheus sees no increase in a counter that first
    /// appears at 1.</summary>
    public static void RegisterOn(Meter meter)
    {
        meter.CreateObservableCounter(
            "dcron.executions.ended",
            () =>
                Outcomes.Select(o => new Measurement<long>(
                    Volatile.Read(ref ExecutionCountByOutcome[(int)o]),
                    new KeyValuePair<string, object?>("outcome", o.ToString())
                )),
            unit: null,
            "Finished executions, including lost ones, by outcome."
        );
        meter.CreateObservableCounter(
            "dcron.skips.unintended",
            () => Volatile.Read(ref unintendedSkipCount),
            unit: null,
            "Ranges of due times skipped because of an outage, no eligible node or an upstream job."
        );
    }

    public static void CountOutcomes(List<JobEvent> durable)
    {
        foreach (var e in durable)
        {
            if (e is JobEvent.ExecutionEnded end)
                Interlocked.Increment(ref ExecutionCountByOutcome[(int)end.Outcome]);
            if (RunFailure.FromEvent(e) is { Result.Outcome: Outcome.Skipped })
                Interlocked.Increment(ref unintendedSkipCount);
        }
    }
}
