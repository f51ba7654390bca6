namespace Dcron.Core.Alerts;

/// <summary>Consolidates one receiver's pending notifications. Before every dispatch, it drops superseded alerts, and
/// merges notifications that the rate limit would delay into a summary.</summary>
public sealed class NotificationQueue(AlertState state, AlertChannel channel, string recipient)
{
    internal const string SupersededDetail = "not retried: a later notification supersedes it";

    /// <param name="inFlight">The IDs of in-flight deliveries. Their queues are left unchanged.</param>
    public static AlertEntry ConsolidatePendingDeliveries(
        AlertState state,
        AlertPolicy policy,
        IReadOnlySet<string> inFlight,
        DateTimeOffset now
    )
    {
        var newId = state.CreateIdGenerator(now);
        var changed =
            from line in state.Deliveries.Values.Where(d => !d.IsTest).GroupBy(d => (d.Channel, d.To))
            let channel = policy.FindChannel(line.Key.Channel)
            where
                channel is { DigestSchedule: null }
                && line.Any(d => !d.IsOver)
                && !line.Any(d => inFlight.Contains(d.Id))
            let queue = new NotificationQueue(state, channel, line.Key.To)
            from delivery in queue.ConsolidatePendingDeliveries([.. line], newId, now)
            select delivery;
        return new AlertEntry { Deliveries = [.. changed] };
    }

    private IEnumerable<Delivery> ConsolidatePendingDeliveries(
        List<Delivery> deliveries,
        Func<string> newId,
        DateTimeOffset now
    )
    {
        var pending = deliveries.FindAll(delivery => !delivery.IsOver);
        var overtaken = FindSupersededAlerts(pending);
        var current = GetAlerts(pending)
            .Where(alert => !overtaken.Contains(alert.Id))
            .GroupBy(GetSubjectKey)
            .SelectMany(SelectLatestIncident)
            .Select(a => a.Id)
            .ToHashSet();

        // Receivers deduplicate by ID, so an attempted notification is replaced, not edited.
        var outdated = pending.FindAll(delivery =>
            delivery.State == DeliveryState.Sending
            && GetAlerts([delivery])
                .Any(alert => !current.Contains(alert.Id) && (IsRecovery(alert) || overtaken.Contains(alert.Id)))
        );
        var waiting = pending.FindAll(delivery => delivery.State == DeliveryState.Waiting);
        var queue = waiting.ToList();
        if (outdated.Count > 0)
        {
            if (queue.Count == 0)
                queue.Add(new Delivery(newId(), channel.Name, recipient, now));
            queue[0] = queue[0] with
            {
                Alerts = [.. outdated.SelectMany(delivery => delivery.Alerts), .. queue[0].Alerts],
                IsReminder = false,
            };
        }

        current.ExceptWith(FindRefiredAlerts(deliveries, waiting, current));
        current.ExceptWith(FindBriefMisfires(deliveries, waiting, now));
        var recovered = GetAlerts(waiting).Where(IsRecovery).Select(GetSubjectKey).ToHashSet();
        bool HasRecovered(string id) => recovered.Contains(GetSubjectKey(state.Alerts[id]));
        queue = queue.ConvertAll(delivery =>
            delivery.IsReminder ? delivery with { Alerts = delivery.Alerts.RemoveAll(HasRecovered) } : delivery
        );
        queue = PreserveOldestCreationTime(FilterByAlertIds(queue, current), waiting);
        var isBacklogged = IsReceiverBacklogged(queue, deliveries, now);
        queue = MergeOverflowIntoSummary(
            queue,
            isBacklogged ? 1 : DeliveryScheduler.GetRateLimitCapacity(deliveries, channel, now)
        );
        var before = waiting.ToDictionary(delivery => delivery.Id);
        return
        [
            .. outdated.Select(delivery =>
                delivery with
                {
                    State = DeliveryState.Failed,
                    Detail = SupersededDetail,
                    ChangedAt = now,
                }
            ),
            .. waiting
                .ExceptBy(queue.Select(delivery => delivery.Id), delivery => delivery.Id)
                .Select(delivery => delivery.Withdraw()),
            .. queue
                .Where(delivery =>
                    !before.TryGetValue(delivery.Id, out var old)
                    || old.CreatedAt != delivery.CreatedAt
                    || !old.Alerts.SequenceEqual(delivery.Alerts)
                )
                .Select(delivery => AlertFormatter.WithTitle(delivery, [.. GetAlerts([delivery])])),
        ];
    }

    /// <summary>Selects the latest incident from one subject's alerts, with its recovery if it has one.</summary>
    private static IEnumerable<Alert> SelectLatestIncident(IEnumerable<Alert> ofSubject)
    {
        var alerts = ofSubject.ToList();
        var lastTrigger = alerts.FindLastIndex(alert => !IsRecovery(alert));
        var incident = alerts.Skip(lastTrigger < 0 ? 0 : alerts.FindLastIndex(lastTrigger, IsRecovery) + 1);
        return incident.Reverse().DistinctBy(alert => alert.Kind);
    }

    /// <summary>The IDs of misfires that ended before they were sent, as after a suspend, with their recoveries.</summary>
    private IEnumerable<string> FindBriefMisfires(List<Delivery> deliveries, List<Delivery> waiting, DateTimeOffset now)
    {
        var unsent = GetAlerts(waiting.Where(delivery => !delivery.IsReminder)).ToList();
        if (!unsent.Exists(alert => alert.Reason == MissReason.Misfire))
            return [];
        var sent = GetAlerts(deliveries.Where(one => one.Tries > 0).OrderBy(one => one.FirstTriedAt))
            .ToLookup(GetSubjectKey);
        return unsent
            .GroupBy(GetSubjectKey)
            .Where(same => IsBrief([.. same], same.Key))
            .SelectMany(same => same, (_, alert) => alert.Id);

        bool IsBrief(List<Alert> same, string key) =>
            same[0] is { Reason: MissReason.Misfire or MissReason.Upstream, KnownCauses: [_] }
            && (now - same[0].At).TotalMinutes <= 1
            && same switch
            {
                // Another firing alert withholds the recovery.
                [_] => state.StatesBySubject.GetValueOrDefault(key) is { Open: [_, ..] } watch
                    && watch.FindFiringAlert(AlertKind.Skipped) is null,
                // The recovery must still go out if it also ends an alert that the receiver has.
                [_, { Was: [AlertKind.Skipped] }] => sent[key].LastOrDefault() is null or { Kind: AlertKind.Recovered },
                _ => false,
            };
    }

    /// <summary>The IDs of alerts that fired again before their recovery was sent. The receiver still considers them
    /// firing.</summary>
    private IEnumerable<string> FindRefiredAlerts(
        List<Delivery> deliveries,
        List<Delivery> waiting,
        HashSet<string> current
    )
    {
        var flapping = GetAlerts(waiting)
            .Where(alert => IsRecovery(alert) && !current.Contains(alert.Id))
            .Select(GetSubjectKey)
            .ToHashSet();
        if (flapping.Count == 0)
            return [];
        var known = deliveries
            .Where(delivery => delivery.Tries > 0)
            .OrderBy(delivery => delivery.FirstTriedAt)
            .SelectMany(delivery => GetAlerts([delivery]), (delivery, alert) => (delivery.State, Alert: alert))
            .GroupBy(sent => GetSubjectKey(sent.Alert), (_, sent) => sent.Last())
            .Where(last =>
                last.State == DeliveryState.Delivered
                && !IsRecovery(last.Alert)
                && flapping.Contains(GetSubjectKey(last.Alert))
            )
            .Select(last => Identify(last.Alert))
            .ToHashSet();
        var refired = GetAlerts(waiting).Where(alert => known.Contains(Identify(alert)));
        return [.. refired.Select(alert => alert.Id)];

        static (string, AlertKind, long) Identify(Alert one) =>
            (one.SubjectKey, one.Kind, one.KnownCauses.FirstOrDefault());
    }

    /// <summary>The IDs of a deferred recipient's pending alerts that a later email to the whole channel has
    /// superseded.</summary>
    private HashSet<string> FindSupersededAlerts(List<Delivery> pending)
    {
        if (!channel.EmailRecipients.Contains(recipient))
            return [];
        var shared = state.Deliveries.Values.Where(delivery =>
            delivery is { To: "", State: DeliveryState.Delivered } && delivery.Channel == channel.Name
        );
        var later = GetAlerts(shared).ToLookup(GetSubjectKey);
        return [.. GetAlerts(pending).Where(IsSuperseded).Select(alert => alert.Id)];

        bool IsSuperseded(Alert alert) =>
            later[GetSubjectKey(alert)]
                .Any(other => IsRecovery(other) != IsRecovery(alert) && string.CompareOrdinal(other.Id, alert.Id) > 0);
    }

    /// <summary>True if notifications have waited too long because the receiver is slow or was down, regardless of the
    /// rate limit. False for a pager that was just down, which is given time to catch up.</summary>
    private bool IsReceiverBacklogged(List<Delivery> queue, List<Delivery> deliveries, DateTimeOffset now)
    {
        var limit = now - DeliveryScheduler.MaxNewAlertQueueDelay;
        var wasDown = deliveries.Exists(delivery =>
            delivery.State == DeliveryState.Sending
            || (delivery.Tries > 1 && delivery.ChangedAt >= limit)
            || (delivery.Detail == SupersededDetail && delivery.ChangedAt >= limit)
        );
        return !(channel.IsPager && wasDown)
            && queue.Exists(delivery => CanMergeIntoSummary(delivery) && delivery.CreatedAt < limit);
    }

    private List<Delivery> MergeOverflowIntoSummary(List<Delivery> queue, int capacity)
    {
        if (queue.Count <= capacity)
            return queue;
        if (channel.IsPager)
        {
            var resolved = GetAlerts(queue).Where(IsRecovery).Select(GetSubjectKey).ToHashSet();
            var kept = GetAlerts(queue).Where(alert => IsRecovery(alert) || !resolved.Contains(GetSubjectKey(alert)));
            queue = FilterByAlertIds(queue, [.. kept.Select(alert => alert.Id)]);
        }

        if (queue.Where(CanMergeIntoSummary).Skip(capacity - 1).ToList() is not [var first, _, ..] overflow)
            return queue;
        ImmutableArray<string> alerts = [.. overflow.SelectMany(delivery => delivery.Alerts)];
        var summary = first with
        {
            Alerts = [.. alerts.TakeLast(Routing.MaxAlertsPerMessage)],
            IsReminder = overflow.TrueForAll(delivery => delivery.IsReminder),
            Omitted =
                overflow.Sum(delivery => delivery.Omitted) + Math.Max(0, alerts.Length - Routing.MaxAlertsPerMessage),
        };
        return [.. queue.Except(overflow), summary];
    }

    private bool CanMergeIntoSummary(Delivery delivery) => !channel.IsPager || state.ReportsProblem(delivery);

    // A job that flaps faster than the group wait keeps superseding its own notification. If that reset its age, it
    // would never be sent.
    private static List<Delivery> PreserveOldestCreationTime(List<Delivery> queue, List<Delivery> waiting) =>
        queue is [var first, .. var rest] && waiting is [var oldest, ..] && oldest.CreatedAt < first.CreatedAt
            ? [first with { CreatedAt = oldest.CreatedAt }, .. rest]
            : queue;

    private static List<Delivery> FilterByAlertIds(List<Delivery> queue, HashSet<string> alerts) =>
        [
            .. queue
                .Select(delivery => delivery with { Alerts = delivery.Alerts.RemoveAll(id => !alerts.Contains(id)) })
                .Where(kept => !kept.Alerts.IsEmpty),
        ];

    private static bool IsRecovery(Alert alert) => alert.Kind == AlertKind.Recovered;

    private static string GetSubjectKey(Alert alert) => alert.SubjectKey;

    // Skips alerts that were trimmed from the history after their delivery finished.
    private IEnumerable<Alert> GetAlerts(IEnumerable<Delivery> deliveries) =>
        deliveries.SelectMany(delivery => delivery.Alerts).Select(state.Alerts.GetValueOrDefault).OfType<Alert>();
}
