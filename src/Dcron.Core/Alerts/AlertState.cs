using System.Collections.Immutable;
using System.Globalization;
using Dcron.Core.Definitions;

namespace Dcron.Core.Alerts;

/// <summary>What is in trouble, what was told lately, and what is still to be told. It follows from its entries alone.</summary>
/// <param name="origin">Keeps the ids of this book apart from those of another.</param>
public sealed class AlertState(string origin)
{
    /// <summary>Besides those that are still to be delivered.</summary>
    public const int AlertsKept = 1000, DeliveriesKept = 500;

    private const int CounterDigits = 14;

    private readonly SortedDictionary<string, Alert> alerts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Delivery> deliveries = new(StringComparer.Ordinal);
    private long counter;

    public ImmutableDictionary<string, Watch> Watches { get; private set; } = ImmutableDictionary<string, Watch>.Empty;

    /// <summary>Whatever ended before this has been judged, or was before anybody wanted to be told; null: the book is new.</summary>
    public DateTimeOffset? Floor { get; private set; }

    /// <summary>By id, oldest first.</summary>
    public IReadOnlyDictionary<string, Alert> Alerts => alerts;

    /// <inheritdoc cref="Alerts"/>
    public IReadOnlyDictionary<string, Delivery> Deliveries => deliveries;

    /// <summary>Some may have expired.</summary>
    internal ImmutableDictionary<string, Silence> Silences { get; private set; } = ImmutableDictionary<string, Silence>.Empty;

    public AlertEntry Whole => new()
    {
        Watches = [.. Watches.Values],
        Alerts = [.. alerts.Values],
        Deliveries = [.. deliveries.Values],
        Silences = [.. Silences.Values],
        Floor = Floor,
    };

    public AlertMessage MessageOf(Delivery delivery) => new(delivery, [.. delivery.Alerts.Select(id => alerts[id])]);

    public void Apply(AlertEntry entry)
    {
        Watches = Watches.RemoveRange(entry.Forgotten).SetItems(entry.Watches.Select(watch => KeyValuePair.Create(watch.Key, watch)));
        Silences = Silences.RemoveRange(entry.Forgotten).SetItems(entry.Silences.Select(silence => KeyValuePair.Create(silence.Key, silence)));
        foreach (var alert in entry.Alerts) alerts[Counted(alert.Id)] = alert;
        foreach (var delivery in entry.Deliveries) deliveries[Counted(delivery.Id)] = delivery;
        foreach (var withdrawn in entry.Deliveries.Where(delivery => delivery.IsWithdrawn)) deliveries.Remove(withdrawn.Id);
        if (entry.Floor is { } floor)
        {
            Floor = floor;
            Watches = Watches.RemoveRange(Watches.Values.Where(w => w.IsOfJob && w.Open.IsEmpty && w.Seen <= floor).Select(w => w.Key));
        }

        foreach (var old in deliveries.Values.Where(d => d.IsOver).OrderBy(d => d.ChangedAt).SkipLast(DeliveriesKept).ToList()) deliveries.Remove(old.Id);
        var owed = deliveries.Values.Where(d => !d.IsOver).SelectMany(d => d.Alerts);
        foreach (var id in alerts.Keys.SkipLast(AlertsKept).Except(owed).ToList()) alerts.Remove(id);
    }

    /// <summary>The silences that are limited to these labels, by expiry.</summary>
    internal ImmutableArray<Silence> ActiveSilences(ImmutableArray<JobLabel> labels, DateTimeOffset now) =>
        [.. Silences.Values.Where(silence => silence.Until > now && silence.IsWithin(labels)).OrderBy(silence => silence.Until).ThenBy(s => s.CreatedAt)];

    /// <summary>Of those that cover the alert, the one that expires last.</summary>
    internal Silence? SilenceOf(Alert alert, DateTimeOffset now) =>
        Silences.IsEmpty ? null : Silences.Values.Where(silence => silence.Covers(alert, now)).MaxBy(silence => silence.Until);

    /// <summary>Whether a pending delivery reports a problem, and not only recoveries.</summary>
    internal bool HasTrigger(Delivery delivery) => delivery.Alerts.Any(id => alerts[id].Kind != AlertKind.Recovered);

    /// <summary>Ids for one entry. They sort after all that it has, also when the clock was put back.</summary>
    internal Func<string> NewIds(DateTimeOffset now)
    {
        var last = Math.Max(counter, now.ToUnixTimeMilliseconds() * 1000);
        return () => $"{++last:x14}{(ushort)StableHash.Of(origin):x4}";
    }

    private string Counted(string id)
    {
        counter = Math.Max(counter, long.Parse(id.AsSpan(0, CounterDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        return id;
    }
}
