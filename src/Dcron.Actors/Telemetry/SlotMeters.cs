namespace Dcron.Actors.Telemetry;

/// <summary>Usage of the concurrency limits, on the node of the active scheduler.</summary>
internal sealed class SlotMeters : IDisposable
{
    public const string Name = "Dcron.Scheduler";

    private readonly Meter meter;
    private ImmutableArray<LimitView> limits = [];

    /// <param name="scope">Distinguishes meters with the same name in one process. Null if there is only one.</param>
    public SlotMeters(object? scope = null)
    {
        meter = new Meter(Name, version: null, tags: null, scope);
        AddGauge("dcron.slots.most", l => l.Max, "Maximum concurrent attempts, by limit.");
        AddGauge("dcron.slots.taken", l => l.Taken, "Attempts holding a slot, by limit.");
        AddGauge("dcron.slots.waiting", l => l.Waiting, "Attempts waiting for a slot, by limit.");
    }

    public void UpdateGauges(ImmutableArray<LimitView> now) =>
        ImmutableInterlocked.InterlockedExchange(ref limits, now);

    public void Dispose() => meter.Dispose();

    private void AddGauge(string name, Func<LimitView, int> count, string help) =>
        meter.CreateObservableGauge(name, () => MeasureEachLimit(count), unit: null, help);

    private IEnumerable<Measurement<int>> MeasureEachLimit(Func<LimitView, int> count) =>
        limits.Select(l => new Measurement<int>(count(l), new KeyValuePair<string, object?>("limit", l.Name)));
}
