namespace Dcron.Actors.Telemetry;

/// <summary>Executor metrics on the meter <see cref="MeterName"/>. Nearly free without a listener.</summary>
internal sealed class ExecutorMeters : IDisposable
{
    public const string MeterName = "Dcron.Executor";

    // The exporter's limit. Further jobs share one series.
    private const int MaxJobSeries = 2_000;

    private static readonly double[] LatenessBucketsSeconds =
    [
        0.001,
        0.002,
        0.005,
        0.01,
        0.025,
        0.05,
        0.1,
        0.25,
        0.5,
        1,
        2.5,
        5,
        10,
        30,
        60,
        300,
    ];
    private static readonly double[] DurationBucketsSeconds =
    [
        0.005,
        0.01,
        0.05,
        0.1,
        0.5,
        1,
        5,
        10,
        30,
        60,
        300,
        900,
        3600,
        14400,
    ];

    private readonly Meter meter;
    private readonly Histogram<double> startLateness;
    private readonly Histogram<double> attemptDuration;
    private readonly Counter<long> endedAttempts;
    private readonly Counter<long> succeededAttempts;
    private readonly Counter<long> failedAttempts;
    private readonly HashSet<JobId> jobsWithSeries = [];
    private volatile GaugeValues gauges = new(0, 0, 0);

    private sealed record GaugeValues(int ArmedCount, int RunningCount, long Term);

    /// <param name="scope">Distinguishes meters with the same name in one process. Null if there is only one.</param>
    public ExecutorMeters(object? scope = null)
    {
        meter = new Meter(MeterName, version: null, tags: null, scope);
        startLateness = meter.CreateHistogram(
            "dcron.attempt.lateness",
            "s",
            "Delay between an attempt's planned and actual start.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = LatenessBucketsSeconds }
        );
        attemptDuration = meter.CreateHistogram(
            "dcron.attempt.duration",
            "s",
            "Duration of attempts, by outcome.",
            advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = DurationBucketsSeconds }
        );
        endedAttempts = meter.CreateCounter<long>(
            "dcron.attempts.ended",
            unit: null,
            "Attempts that ended on this node, by outcome."
        );
        // These names follow Dkron's documentation.
        succeededAttempts = meter.CreateCounter<long>(
            "dkron.job.executions.succeeded",
            unit: null,
            "Attempts that succeeded on this node, by job_name."
        );
        failedAttempts = meter.CreateCounter<long>(
            "dkron.job.executions.failed",
            unit: null,
            "Attempts that failed on this node, by job_name."
        );
        meter.CreateObservableGauge(
            "dcron.attempts.armed",
            () => gauges.ArmedCount,
            unit: null,
            "Armed attempts, which this node will start on its own."
        );
        meter.CreateObservableGauge(
            "dcron.attempts.running",
            () => gauges.RunningCount,
            unit: null,
            "Attempts running on this node."
        );
        meter.CreateObservableGauge(
            "dcron.scheduler.term",
            () => gauges.Term,
            unit: null,
            "Highest scheduler term that this node has seen."
        );
    }

    /// <summary>Starts the job's counters at 0: Prometheus sees no increase in a series that begins at 1.</summary>
    public void RecordArmed(ArmedAttempt attempt)
    {
        if (jobsWithSeries.Count >= MaxJobSeries || !jobsWithSeries.Add(attempt.Id.Execution.Job))
            return;
        var job = new KeyValuePair<string, object?>("job_name", attempt.Id.Execution.Job.Value);
        succeededAttempts.Add(0, job);
        failedAttempts.Add(0, job);
    }

    public void RecordStarted(ArmedAttempt attempt, DateTimeOffset at) =>
        startLateness.Record(Math.Max(0, (at - attempt.ExpectedStartAt).TotalSeconds));

    public void RecordEnded(ArmedAttempt attempt, AttemptResult result)
    {
        endedAttempts.Add(1, new KeyValuePair<string, object?>("outcome", ToLabel(result.Outcome)));
        if (result.StartedAt is { } started)
            attemptDuration.Record(
                Math.Max(0, (result.FinishedAt - started).TotalSeconds),
                new KeyValuePair<string, object?>("outcome", ToLabel(result.Outcome))
            );
        var job = new KeyValuePair<string, object?>("job_name", attempt.Id.Execution.Job.Value);
        if (result.Outcome == Outcome.Succeeded)
            succeededAttempts.Add(1, job);
        else if (result.Outcome is Outcome.Failed or Outcome.TimedOut)
            failedAttempts.Add(1, job);
    }

    /// <summary>Sets the values that the gauges report. Call it periodically.</summary>
    public void UpdateGauges(int armed, int running, long term) => gauges = new GaugeValues(armed, running, term);

    public void Dispose() => meter.Dispose();

    // Enum.ToString would allocate at each call.
    private static string ToLabel(Outcome outcome) =>
        outcome switch
        {
            Outcome.Succeeded => nameof(Outcome.Succeeded),
            Outcome.Failed => nameof(Outcome.Failed),
            Outcome.TimedOut => nameof(Outcome.TimedOut),
            Outcome.Cancelled => nameof(Outcome.Cancelled),
            Outcome.Lost => nameof(Outcome.Lost),
            Outcome.Skipped => nameof(Outcome.Skipped),
            _ => outcome.ToString(),
        };
}
