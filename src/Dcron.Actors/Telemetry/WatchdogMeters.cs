namespace Dcron.Actors.Telemetry;

/// <summary>The watchdog's metrics about the scheduler, on the meter <see cref="MeterName"/>.</summary>
internal sealed class WatchdogMeters : IDisposable
{
    public const string MeterName = "Dcron.Watchdog";

    private readonly Meter meter;
    private readonly Counter<long> alarms;
    private volatile GaugeValues gauges = new(TimeSpan.Zero, 0);

    private sealed record GaugeValues(TimeSpan TimeWithoutHeartbeat, int UnresponsivePartitionCount);

    /// <param name="scope">Distinguishes meters with the same name in one process. Null if there is only one.</param>
    public WatchdogMeters(object? scope = null)
    {
        meter = new Meter(MeterName, version: null, tags: null, scope);
        OutcomeMeters.RegisterOn(meter);
        alarms = meter.CreateCounter<long>(
            "dcron.watchdog.alarms",
            unit: null,
            "Times that the scheduler or one of its partitions was found unresponsive."
        );
        meter.CreateObservableGauge(
            "dcron.scheduler.silence",
            () => gauges.TimeWithoutHeartbeat.TotalSeconds,
            "s",
            "How long the scheduler's heartbeat is overdue; 0 when healthy."
        );
        meter.CreateObservableGauge(
            "dcron.scheduler.silent_parts",
            () => gauges.UnresponsivePartitionCount,
            unit: null,
            "Scheduler partitions that are unresponsive or waiting for the journal."
        );
    }

    public void CountAlarm() => alarms.Add(1);

    /// <summary>Sets the values that the gauges report. Call it whenever they change.</summary>
    public void UpdateGauges(TimeSpan silence, int silentParts) => gauges = new GaugeValues(silence, silentParts);

    public void Dispose() => meter.Dispose();
}
