namespace Dcron.Actors.Telemetry;

/// <summary>Usage of the concurrency limits, on the node of the active scheduler.</summary>
internal sealed class SlotMeters : IDisposable
{
    public const string MeterName = "Dcron.Scheduler";

    private readonly Meter meter;
    private ImmutableArray<LimitView> limits = [];

    /// <param name="scope">Distinguishes meters with the same name in one process. Null if there is only one.</param>
    public SlotMeters(object? scope = null)
    {
        meter = new Meter(MeterName, version: null, tags: null, scope);
        meter.CreateObservableGauge(
            "dcron.slots.most",
            () => MeasureEachLimit(l => l.Max),
            unit: null,
            "Maximum concurrent attempts, by limit."
        );
        meter.CreateObservableGauge(
            "dcron.slots.taken",
            () => MeasureEachLimit(l => l.Taken),
            unit: null,
            "Attempts holding a slot, by limit."
        );
        meter.CreateObservableGauge(
            "dcron.slots.waiting",
            () => MeasureEachLimit(l => l.Waiting),
            unit: null,
            "Attempts waiting for a slot, by limit."
        );
    }

    public void UpdateGauges(ImmutableArray<LimitView> now) =>
        ImmutableInterlocked.InterlockedExchange(ref limits, now);

    public void Dispose() => meter.Dispose();

    private IEnumerable<Measurement<int>> MeasureEachLimit(Func<LimitView, int> count) =>
        limits.Select(l => new Measurement<int>(count(l), new KeyValuePair<string, object?>("limit", l.Name)));
}
