using System.Diagnostics.Metrics;
using Dcron.Core.Alerts;

namespace Dcron.Actors.Alerts;

/// <summary>Metrics for a node's notifications and, while it runs the alert actor, for the alert state.</summary>
public sealed class AlertMeters : IDisposable
{
    private static readonly Meter Counters = new("Dcron.Alerts");
    private static readonly Counter<long> Alerts = Counters.CreateCounter<long>("dcron.alerts.raised", unit: null, "Alerts raised, by kind.");
    private static readonly Counter<long> Tries = Counters.CreateCounter<long>("dcron.alerts.tries", unit: null,
        "Notification delivery attempts, by channel and result: delivered, retry or failed.");
    private static readonly Counter<long> Beats = Counters.CreateCounter<long>("dcron.alerts.heartbeats", unit: null, "Heartbeat requests, by result.");

    private readonly Meter gauges = new("Dcron.Alerts.Book");
    private volatile int open;
    private volatile int owed;

    internal AlertMeters()
    {
        gauges.CreateObservableGauge("dcron.alerts.open", () => open, unit: null, "Job and node alerts that are firing.");
        gauges.CreateObservableGauge("dcron.alerts.undelivered", () => owed, unit: null, "Notifications that are queued or being retried.");
    }

    public static void Raised(IEnumerable<Alert> alerts)
    {
        foreach (var alert in alerts) Alerts.Add(1, Tag("kind", alert.Kind.Word()));
    }

    public static void Tried(Delivery settled) => Tries.Add(1, Tag("channel", settled.Channel), Tag("result", settled.IsOver ? settled.State.Word() : "retry"));

    /// <summary>Prometheus sees no increase in a series that begins at 1.</summary>
    public static void StartAtZero(AlertPolicy policy)
    {
        foreach (var channel in policy.Channels) Tries.Add(0, Tag("channel", channel.Name), Tag("result", DeliveryState.Failed.Word()));
    }

    public static void Beat(bool arrived) => Beats.Add(1, Tag("result", arrived ? "delivered" : "failed"));

    public void Dispose() => gauges.Dispose();

    internal void Note(AlertState book) => (open, owed) = (book.Watches.Values.Sum(w => w.Open.Length), book.Deliveries.Values.Count(d => !d.IsOver));

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);
}
