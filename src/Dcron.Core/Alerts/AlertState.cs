using Dcron.Core.Definitions;

namespace Dcron.Core.Alerts;

/// <summary>
/// Firing alerts, recent alerts and pending notifications. The state is derived only from its journal entries.
/// </summary>
/// <param name="instanceId">Distinguishes this instance's IDs from those of other instances.</param>
public sealed class AlertState(string instanceId)
{
    /// <summary>Pending deliveries and their alerts are kept beyond these limits.</summary>
    public const int MaxRetainedAlerts = 1000,
        MaxRetainedDeliveries = 500;

    private const int IdCounterHexDigits = 14;

    private readonly SortedDictionary<string, Alert> alerts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Delivery> deliveries = new(StringComparer.Ordinal);
    private long highestIdCounter;

    public ImmutableDictionary<string, Watch> StatesBySubject { get; private set; } =
        ImmutableDictionary<string, Watch>.Empty;

    /// <summary>Results before this time have been evaluated, or predate alerting. Null in a new state.</summary>
    public DateTimeOffset? EvaluationWatermark { get; private set; }

    /// <summary>By ID, oldest first.</summary>
    public IReadOnlyDictionary<string, Alert> Alerts => alerts;

    /// <inheritdoc cref="Alerts"/>
    public IReadOnlyDictionary<string, Delivery> Deliveries => deliveries;

    /// <summary>Includes expired silences.</summary>
    internal ImmutableDictionary<string, Silence> Silences { get; private set; } =
        ImmutableDictionary<string, Silence>.Empty;

    public AlertEntry Snapshot =>
        new()
        {
            Watches = [.. StatesBySubject.Values],
            Alerts = [.. alerts.Values],
            Deliveries = [.. deliveries.Values],
            Silences = [.. Silences.Values],
            Floor = EvaluationWatermark,
        };

    public AlertMessage GetMessage(Delivery delivery) => new(delivery, [.. delivery.Alerts.Select(id => alerts[id])]);

    public void Apply(AlertEntry entry)
    {
        StatesBySubject = StatesBySubject
            .RemoveRange(entry.Forgotten)
            .SetItems(entry.Watches.Select(watch => KeyValuePair.Create(watch.Key, watch)));
        Silences = Silences
            .RemoveRange(entry.Forgotten)
            .SetItems(entry.Silences.Select(silence => KeyValuePair.Create(silence.RemovalKey, silence)));
        foreach (var alert in entry.Alerts)
            alerts[AdvanceIdCounter(alert.Id)] = alert;
        foreach (var delivery in entry.Deliveries)
            deliveries[AdvanceIdCounter(delivery.Id)] = delivery;
        foreach (var withdrawn in entry.Deliveries.Where(delivery => delivery.IsWithdrawn))
            deliveries.Remove(withdrawn.Id);
        if (entry.Floor is { } floor)
        {
            EvaluationWatermark = floor;
            var idle = StatesBySubject.Values.Where(w => w.IsOfJob && !w.HasAlerts && w.Seen <= floor);
            StatesBySubject = StatesBySubject.RemoveRange(idle.Select(w => w.Key));
        }

        var finished = deliveries.Values.Where(d => d.IsOver).OrderBy(d => d.ChangedAt);
        foreach (var old in finished.SkipLast(MaxRetainedDeliveries).ToList())
            deliveries.Remove(old.Id);
        var owed = deliveries.Values.Where(d => !d.IsOver).SelectMany(d => d.Alerts);
        foreach (var id in alerts.Keys.SkipLast(MaxRetainedAlerts).Except(owed).ToList())
            alerts.Remove(id);
    }

    /// <summary>The active silences that are limited to these labels, ordered by expiry.</summary>
    internal ImmutableArray<Silence> GetActiveSilences(ImmutableArray<JobLabel> labels, DateTimeOffset now) =>
        [
            .. Silences
                .Values.Where(silence => silence.Until > now && silence.IsLimitedToLabels(labels))
                .OrderBy(silence => silence.Until)
                .ThenBy(s => s.CreatedAt),
        ];

    /// <summary>The longest-lasting silence that covers the alert, or null.</summary>
    internal Silence? FindSilence(Alert alert, DateTimeOffset now) =>
        Silences.IsEmpty
            ? null
            : Silences.Values.Where(silence => silence.MutesAlert(alert, now)).MaxBy(silence => silence.Until);

    /// <summary>Whether a pending delivery reports a problem, and not only recoveries.</summary>
    internal bool ReportsProblem(Delivery delivery) =>
        delivery.Alerts.Any(id => alerts[id].Kind != AlertKind.Recovered);

    /// <summary>Creates an ID generator for one entry. Its IDs sort after all existing ones, even if the clock was set
    /// back.</summary>
    internal Func<string> CreateIdGenerator(DateTimeOffset now)
    {
        var last = Math.Max(highestIdCounter, now.ToUnixTimeMilliseconds() * 1000);
        return () => $"{++last:x14}{(ushort)StableHash.Compute(instanceId):x4}";
    }

    private string AdvanceIdCounter(string id)
    {
        var counter = long.Parse(
            id.AsSpan(0, IdCounterHexDigits),
            NumberStyles.HexNumber,
            CultureInfo.InvariantCulture
        );
        highestIdCounter = Math.Max(highestIdCounter, counter);
        return id;
    }
}
