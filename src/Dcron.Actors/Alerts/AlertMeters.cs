using System.Diagnostics.Metrics;

namespace Dcron.Actors.Alerts;

/// <summary>Metrics for a node's notifications and, while it runs the alert actor, for the alert state.</summary>
public sealed class AlertMeters : IDisposable
{
    private static readonly Meter Counters = new("Dcron.Alerts");
    private static readonly Counter<long> Alerts = Counters.CreateCounter<long>(
        "dcron.alerts.raised",
        unit: null,
        "Alerts raised, by kind."
    );
    private static readonly Counter<long> DeliveryAttempts = Counters.CreateCounter<long>(
        "dcron.alerts.tries",
        unit: null,
        "Notification delivery attempts, by channel and result: delivered, retry or failed."
    );
    private static readonly Counter<long> Heartbeats = Counters.CreateCounter<long>(
        "dcron.alerts.heartbeats",
        unit: null,
        "Heartbeat requests, by result."
    );

    private readonly Meter gauges = new("Dcron.Alerts.Book");
    private volatile int open;
    private volatile int undelivered;

    internal AlertMeters()
    {
        gauges.CreateObservableGauge(
            "dcron.alerts.open",
            () => open,
            unit: null,
            "Job and node alerts that are firing."
        );
        gauges.CreateObservableGauge(
            "dcron.alerts.undelivered",
            () => undelivered,
            unit: null,
            "Notifications that are queued or being retried."
        );
    }

    public static void RecordRaised(IEnumerable<Alert> alerts)
    {
        foreach (var alert in alerts)
            Alerts.Add(1, Tag("kind", alert.Kind.ToName()));
    }

    public static void RecordDeliveryAttempt(Delivery settled) =>
        DeliveryAttempts.Add(
            1,
            Tag("channel", settled.Channel),
            Tag("result", settled.IsOver ? settled.State.ToName() : "retry")
        );

    /// <summary>Creates the series at 0, because Prometheus sees no increase in one that begins at 1.</summary>
    public static void StartAtZero(AlertPolicy policy)
    {
        foreach (var channel in policy.Channels)
            DeliveryAttempts.Add(0, Tag("channel", channel.Name), Tag("result", DeliveryState.Failed.ToName()));
    }

    public static void RecordHeartbeat(bool arrived) =>
        Heartbeats.Add(1, Tag("result", arrived ? "delivered" : "failed"));

    public void Dispose() => gauges.Dispose();

    internal void UpdateGauges(AlertState book)
    {
        open = book.Watches.Values.Sum(w => w.Open.Length);
        undelivered = book.Deliveries.Values.Count(d => !d.IsOver);
    }

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
