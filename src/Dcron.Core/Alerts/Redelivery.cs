namespace Dcron.Core.Alerts;

/// <summary>Finds alerts to resend: those that a receiver rejected before it recovered, and those in a summary that a
/// pager has closed. It needs no state, because the new delivery becomes the latest one with that alert.</summary>
internal static class Redelivery
{
    // Keeps an alert that a receiver always rejects from being resent forever.
    private const int MaxRejectionsPerAlert = 3;

    public static IEnumerable<AlertRoute> FindDueRoutes(AlertState state, AlertPolicy policy, DateTimeOffset now) =>
        from line in state.Deliveries.Values.GroupBy(delivery => (delivery.Channel, delivery.To))
        let channel = policy.FindChannel(line.Key.Channel)
        where
            channel is not null
            && line.Any(delivery => IsRejected(delivery) || IsSummaryDeliveredToPager(delivery, channel))
        let ordered = line.OrderBy(delivery => delivery.FirstTriedAt ?? DateTimeOffset.MaxValue).ToList()
        from alert in FindMissedAlerts(state, channel, ordered)
        where channel.AcceptsAlert(alert) && IsStillRelevant(state, alert, policy, now)
        select new AlertRoute(channel, line.Key.To, alert, IsReminder: false);

    private static IEnumerable<Alert> FindMissedAlerts(
        AlertState state,
        AlertChannel channel,
        List<Delivery> deliveries
    )
    {
        var delivered = deliveries.Where(delivery => delivery.State == DeliveryState.Delivered);
        var workedAt = delivered.Max(delivery => (DateTimeOffset?)delivery.ChangedAt);
        var sent = deliveries
            .SelectMany((delivery, turn) => AlertsOf(delivery).Select(alert => (Turn: turn, Alert: alert)))
            .ToLookup(one => one.Alert.SubjectKey);
        var current = sent.SelectMany(same =>
            same.Where(one => !same.Any(other => other.Turn > one.Turn && Supersedes(other.Alert, one.Alert)))
        );
        return from latest in current.GroupBy(one => one.Turn, one => one.Alert)
            let delivery = deliveries[latest.Key]
            where
                IsRejected(delivery)
                    ? workedAt > delivery.ChangedAt
                    : IsSummaryDeliveredToPager(delivery, channel) && IsClosed(latest.Key)
            from alert in latest
            where
                sent[alert.SubjectKey].Count(one => one.Alert.Id == alert.Id && IsRejected(deliveries[one.Turn]))
                < MaxRejectionsPerAlert
            select alert;

        IEnumerable<Alert> AlertsOf(Delivery delivery) =>
            delivery.IsTest ? [] : delivery.Alerts.Select(state.Alerts.GetValueOrDefault).OfType<Alert>();

        // Whether the pager has closed the incident of a summary. It identifies the incident by the summary's first
        // subject, so a later recovery of that subject closes it.
        bool IsClosed(int turn) =>
            AlertFormatter.GroupByReason(AlertsOf(deliveries[turn])) is [[var key, ..], ..]
            && sent[key.SubjectKey].Any(one => one.Turn > turn && one.Alert.Kind == AlertKind.Recovered);
    }

    private static bool Supersedes(Alert later, Alert earlier) =>
        later.Kind == earlier.Kind || later.Kind == AlertKind.Recovered || earlier.Kind == AlertKind.Recovered;

    private static bool IsRejected(Delivery delivery) =>
        delivery is { State: DeliveryState.Failed, IsTest: false, Detail: not NotificationQueue.SupersededDetail };

    private static bool IsSummaryDeliveredToPager(Delivery delivery, AlertChannel channel) =>
        channel.IsPager && delivery is { State: DeliveryState.Delivered, IsReminder: false, Alerts.Length: > 1 };

    private static bool IsStillRelevant(AlertState state, Alert alert, AlertPolicy policy, DateTimeOffset now)
    {
        var open = state.StatesBySubject.GetValueOrDefault(alert.SubjectKey)?.Open ?? [];
        return alert.Kind == AlertKind.Recovered
            ? open.IsEmpty && now - alert.At < policy.MaxRetryDuration
            : open.Any(firing => firing.Kind == alert.Kind && firing is { Acknowledged: null, ClearedAt: null })
                && state.FindSilence(alert, now) is null;
    }
}
