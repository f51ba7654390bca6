namespace Dcron.Actors.Alerts;

/// <summary>Metrics for a node's notifications and, while it runs the alert actor, for the alert state.</summary>
public sealed class AlertMeters : IDisposable
{
    private static readonly Meter CounterMeter = new("Dcron.Alerts");
    private static readonly Counter<long> AlertsRaised = CounterMeter.CreateCounter<long>(
        "dcron.alerts.raised",
        unit: null,
        "Alerts raised, by kind."
    );
    private static readonly Counter<long> DeliveryAttempts = CounterMeter.CreateCounter<long>(
        "dcron.alerts.tries",
        unit: null,
        "Notification delivery attempts, by channel and result: delivered, retry or failed."
    );
    private static readonly Counter<long> Heartbeats = CounterMeter.CreateCounter<long>(
        "dcron.alerts.heartbeats",
        unit: null,
        "Heartbeat requests, by result."
    );

    private readonly Meter gaugeMeter = new("Dcron.Alerts.Book");
    private volatile int firingAlertCount;
    private volatile int undeliveredNotificationCount;

    internal AlertMeters()
    {
        gaugeMeter.CreateObservableGauge(
            "dcron.alerts.open",
            () => firingAlertCount,
            unit: null,
            "Job and node alerts that are firing."
        );
        gaugeMeter.CreateObservableGauge(
            "dcron.alerts.undelivered",
            () => undeliveredNotificationCount,
            unit: null,
            "Notifications that are queued or being retried."
        );
    }

    public static void RecordRaisedAlerts(IEnumerable<Alert> alerts)
    {
        foreach (var alert in alerts)
            AlertsRaised.Add(1, CreateTag("kind", alert.Kind.ToName()));
    }

    public static void RecordDeliveryAttempt(Delivery settled) =>
        DeliveryAttempts.Add(
            1,
            CreateTag("channel", settled.Channel),
            CreateTag("result", settled.IsOver ? settled.State.ToName() : "retry")
        );

    /// <summary>Creates the series at 0, because Prometheus sees no increase in one that begins at 1.</summary>
    public static void InitializeFailureCounters(AlertPolicy policy)
    {
        foreach (var channel in policy.Channels)
            DeliveryAttempts.Add(
                0,
                CreateTag("channel", channel.Name),
                CreateTag("result", DeliveryState.Failed.ToName())
            );
    }

    public static void RecordHeartbeat(bool arrived) =>
        Heartbeats.Add(1, CreateTag("result", arrived ? "delivered" : "failed"));

    public void Dispose() => gaugeMeter.Dispose();

    internal void UpdateGauges(AlertState book)
    {
        firingAlertCount = book.StatesBySubject.Values.Sum(w => w.Open.Length);
        undeliveredNotificationCount = book.Deliveries.Values.Count(d => !d.IsOver);
    }

    private static KeyValuePair<string, object?> CreateTag(string name, string value) => new(name, value);
}
