namespace Dcron.Actors.Telemetry;

/// <summary>Write latency of the journal and of the history store, on the meter <see cref="MeterName"/>.</summary>
internal static class JournalMeters
{
    public const string MeterName = "Dcron.Journal";

    private static readonly InstrumentAdvice<double> DurationBuckets = new()
    {
        HistogramBucketBoundaries = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30],
    };

    private static readonly Meter Meter = new(MeterName);

    private static readonly Histogram<double> JournalWriteDuration = Meter.CreateHistogram(
        "dcron.journal.write.duration",
        "s",
        "Time from a scheduling decision until it is written to the journal.",
        advice: DurationBuckets
    );

    private static readonly Counter<long> EventsWritten = Meter.CreateCounter<long>(
        "dcron.journal.events",
        unit: null,
        "Job events written to the journal."
    );

    private static readonly Histogram<double> HistoryWriteDuration = Meter.CreateHistogram(
        "dcron.history.write.duration",
        "s",
        "Time to write a batch of results to the history.",
        advice: DurationBuckets
    );

    public static void RecordJournalWrite(TimeSpan took, int events)
    {
        JournalWriteDuration.Record(took.TotalSeconds);
        EventsWritten.Add(events);
    }

    public static void RecordHistoryWrite(TimeSpan took) => HistoryWriteDuration.Record(took.TotalSeconds);
}
