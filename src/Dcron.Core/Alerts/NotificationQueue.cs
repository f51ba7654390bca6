using System.Collections.Immutable;

namespace Dcron.Core.Alerts;

/// <summary>Keeps one receiver's pending notifications accurate and few. Before every dispatch, it drops superseded alerts and merges notifications that the rate limit would delay into a summary.</summary>
public sealed class NotificationQueue
{
    internal const string Superseded = "not retried: a later notification supersedes it";

    private readonly AlertState state;
    private readonly AlertChannel channel;
    private readonly string to;

    private NotificationQueue(AlertState state, AlertChannel channel, string to) => (this.state, this.channel, this.to) = (state, channel, to);

    /// <param name="underWay">The IDs of in-flight deliveries. Their queues are left unchanged.</param>
    public static AlertEntry Revise(AlertState state, AlertPolicy policy, IReadOnlySet<string> underWay, DateTimeOffset now)
    {
        var newId = state.NewIds(now);
        return new AlertEntry
        {
            Deliveries =
            [
                .. from line in state.Deliveries.Values.Where(delivery => !delivery.IsTest).GroupBy(delivery => (delivery.Channel, delivery.To))
                   let channel = policy.Find(line.Key.Channel)
                   where channel is { Letter: null } && line.Any(delivery => !delivery.IsOver) && !line.Any(delivery => underWay.Contains(delivery.Id))
                   from changed in new NotificationQueue(state, channel, line.Key.To).Revise([.. line], newId, now)
                   select changed,
            ],
        };
    }

    private IEnumerable<Delivery> Revise(List<Delivery> line, Func<string> newId, DateTimeOffset now)
    {
        var pending = line.FindAll(delivery => !delivery.IsOver);
        var overtaken = Overtaken(pending);
        var current = AlertsOf(pending).Where(alert => !overtaken.Contains(alert.Id)).GroupBy(SubjectOf).SelectMany(Current).Select(a => a.Id).ToHashSet();

        // Receivers deduplicate by ID, so a notification that has been attempted is replaced rather than edited.
        var untrue = pending.FindAll(delivery => delivery.State == DeliveryState.Sending
            && AlertsOf([delivery]).Any(alert => !current.Contains(alert.Id) && (IsRecovery(alert) || overtaken.Contains(alert.Id))));
        var waiting = pending.FindAll(delivery => delivery.State == DeliveryState.Waiting);
        var queue = waiting.ToList();
        if (untrue.Count > 0)
        {
            if (queue.Count == 0) queue.Add(new Delivery(newId(), channel.Name, to, now));
            queue[0] = queue[0] with { Alerts = [.. untrue.SelectMany(delivery => delivery.Alerts), .. queue[0].Alerts], IsReminder = false };
        }

        current.ExceptWith(Repeats(line, waiting, current));
        var recovered = AlertsOf(waiting).Where(IsRecovery).Select(SubjectOf).ToHashSet();
        queue = queue.ConvertAll(delivery =>
            delivery.IsReminder ? delivery with { Alerts = delivery.Alerts.RemoveAll(id => recovered.Contains(SubjectOf(state.Alerts[id]))) } : delivery);
        queue = Aged(Keeping(queue, current), waiting);
        queue = Summarize(queue, IsBehind(queue, line, now) ? 1 : Dispatch.Capacity(line, channel, now));
        var before = waiting.ToDictionary(delivery => delivery.Id);
        return
        [
            .. untrue.Select(delivery => delivery with { State = DeliveryState.Failed, Detail = Superseded, ChangedAt = now }),
            .. waiting.ExceptBy(queue.Select(delivery => delivery.Id), delivery => delivery.Id).Select(delivery => delivery.Withdraw()),
            .. queue.Where(delivery => !before.TryGetValue(delivery.Id, out var old) || old.CreatedAt != delivery.CreatedAt
                    || !old.Alerts.SequenceEqual(delivery.Alerts))
                .Select(delivery => AlertWords.WithTitle(delivery, [.. AlertsOf([delivery])])),
        ];
    }

    /// <summary>Selects the latest incident from one subject's alerts, with its recovery if it has one.</summary>
    private static IEnumerable<Alert> Current(IEnumerable<Alert> ofSubject)
    {
        var alerts = ofSubject.ToList();
        var lastTrigger = alerts.FindLastIndex(alert => !IsRecovery(alert));
        var incident = alerts.Skip(lastTrigger < 0 ? 0 : alerts.FindLastIndex(lastTrigger, IsRecovery) + 1);
        return incident.Reverse().DistinctBy(alert => alert.Kind);
    }

    /// <summary>The IDs of alerts that fired again before their recovery was sent. The receiver still considers them firing.</summary>
    private IEnumerable<string> Repeats(List<Delivery> line, List<Delivery> waiting, HashSet<string> current)
    {
        var flapping = AlertsOf(waiting).Where(alert => IsRecovery(alert) && !current.Contains(alert.Id)).Select(SubjectOf).ToHashSet();
        if (flapping.Count == 0) return [];
        var known = line.Where(delivery => delivery.Tries > 0).OrderBy(delivery => delivery.FirstTriedAt)
            .SelectMany(delivery => AlertsOf([delivery]), (delivery, alert) => (delivery.State, Alert: alert))
            .GroupBy(sent => SubjectOf(sent.Alert), (_, sent) => sent.Last())
            .Where(last => last.State == DeliveryState.Delivered && !IsRecovery(last.Alert) && flapping.Contains(SubjectOf(last.Alert)))
            .Select(last => (SubjectOf(last.Alert), last.Alert.Kind)).ToHashSet();
        return [.. AlertsOf(waiting).Where(alert => known.Contains((SubjectOf(alert), alert.Kind))).Select(alert => alert.Id)];
    }

    /// <summary>The IDs of a deferred recipient's pending alerts that a later email to the whole channel has superseded.</summary>
    private HashSet<string> Overtaken(List<Delivery> pending)
    {
        if (!channel.To.Contains(to)) return [];
        var shared = state.Deliveries.Values.Where(delivery => delivery is { To: "", State: DeliveryState.Delivered } && delivery.Channel == channel.Name);
        var later = AlertsOf(shared).ToLookup(SubjectOf);
        return
        [
            .. from alert in AlertsOf(pending)
               where later[SubjectOf(alert)].Any(other => IsRecovery(other) != IsRecovery(alert) && string.CompareOrdinal(other.Id, alert.Id) > 0)
               select alert.Id,
        ];
    }

    /// <summary>True if the receiver is slow or was down, regardless of the rate limit. A pager is given time to catch up after an outage.</summary>
    private bool IsBehind(List<Delivery> queue, List<Delivery> line, DateTimeOffset now)
    {
        var limit = now - Dispatch.LongestWait;
        var wasDown = line.Exists(delivery => delivery.State == DeliveryState.Sending || (delivery.Tries > 1 && delivery.ChangedAt >= limit)
            || (delivery.Detail == Superseded && delivery.ChangedAt >= limit));
        return !(channel.IsPager && wasDown) && queue.Exists(delivery => Merges(delivery) && delivery.CreatedAt < limit);
    }

    private List<Delivery> Summarize(List<Delivery> queue, int capacity)
    {
        if (queue.Count <= capacity) return queue;
        if (channel.IsPager)
        {
            var resolved = AlertsOf(queue).Where(IsRecovery).Select(SubjectOf).ToHashSet();
            queue = Keeping(queue, [.. AlertsOf(queue).Where(alert => IsRecovery(alert) || !resolved.Contains(SubjectOf(alert))).Select(alert => alert.Id)]);
        }

        if (queue.Where(Merges).Skip(capacity - 1).ToList() is not [var first, _, ..] overflow) return queue;
        ImmutableArray<string> alerts = [.. overflow.SelectMany(delivery => delivery.Alerts)];
        var summary = first with
        {
            Alerts = [.. alerts.TakeLast(Routing.MaxInMessage)],
            IsReminder = overflow.TrueForAll(delivery => delivery.IsReminder),
            Omitted = overflow.Sum(delivery => delivery.Omitted) + Math.Max(0, alerts.Length - Routing.MaxInMessage),
        };
        return [.. queue.Except(overflow), summary];
    }

    private bool Merges(Delivery delivery) => !channel.IsPager || state.HasTrigger(delivery);

    // A job that flaps faster than the group wait keeps superseding its own notification. If that reset its age, it would never be sent.
    private static List<Delivery> Aged(List<Delivery> queue, List<Delivery> waiting) =>
        queue is [var first, .. var rest] && waiting is [var oldest, ..] && oldest.CreatedAt < first.CreatedAt
            ? [first with { CreatedAt = oldest.CreatedAt }, .. rest]
            : queue;

    private static List<Delivery> Keeping(List<Delivery> queue, HashSet<string> alerts) =>
        [.. queue.Select(delivery => delivery with { Alerts = delivery.Alerts.RemoveAll(id => !alerts.Contains(id)) }).Where(kept => !kept.Alerts.IsEmpty)];

    private static bool IsRecovery(Alert alert) => alert.Kind == AlertKind.Recovered;

    // The cluster's name is the subject of two independent alerts, and a job may have the name of a node.
    private static (string, AlertKind?) SubjectOf(Alert alert) => (alert.Subject, alert.IsAboutJob ? null : alert.Troubles[0]);

    // The history may have dropped the alerts of a finished delivery.
    private IEnumerable<Alert> AlertsOf(IEnumerable<Delivery> deliveries) =>
        deliveries.SelectMany(delivery => delivery.Alerts).Select(state.Alerts.GetValueOrDefault).OfType<Alert>();
}
