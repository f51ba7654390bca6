namespace Dcron.Core.Alerts;

/// <summary>Notifies channels of alerts that are already firing. This covers reminders, first notifications after a
/// silence ends or a channel is added, and <see cref="Redelivery"/>.</summary>
public static class Reminders
{
    public static AlertEntry EnqueueDueNotifications(AlertState state, AlertPolicy policy, DateTimeOffset now)
    {
        var queued = state
            .Deliveries.Values.Where(delivery => !delivery.IsOver && !delivery.IsTest)
            .SelectMany(delivery => delivery.Alerts, (delivery, id) => (delivery.Channel, state.Alerts[id].SubjectKey))
            .ToHashSet();
        var due = (
            from watch in state.StatesBySubject.Values
            from alert in watch.Open
            where alert is { Acknowledged: null, ClearedAt: null } && state.FindSilence(alert, now) is null
            from channel in policy.Channels
            let notices = NoticeLedger.GetNotices(watch, policy).Where(notice => notice.At != Notice.Outdated)
            let notice = notices.FirstOrDefault(notice => notice.Channel == channel.Name && notice.Kind == alert.Kind)
            let isDue = channel.ReminderInterval > TimeSpan.Zero && now - notice?.At >= channel.ReminderInterval
            where notice is null || (isDue && !queued.Contains((channel.Name, watch.Key)))
            where channel.AcceptsAlert(alert)
            orderby alert.At, watch.Key
            select (Channel: channel, Alert: alert, IsReminder: notice is not null)
        ).ToList();
        var missed = Redelivery.FindDueRoutes(state, policy, now).ToList();
        if (due.Count + missed.Count == 0)
            return new AlertEntry();

        // Reuse the alert from the history, which has its output. If it was trimmed or has changed, add it again.
        var newId = state.CreateIdGenerator(now);
        var history = state.Alerts.Values.ToLookup(GetAlertKey);
        var alerts = due.Select(one => one.Alert)
            .DistinctBy(GetAlertKey)
            .ToDictionary(GetAlertKey, alert =>
                history[GetAlertKey(alert)].LastOrDefault(alert.HasSameOwnerAndLabels) ?? alert with { Id = newId() }
            );
        var ledger = new NoticeLedger(state, new AlertEntry(), policy, now);
        var notified = due.Where(one => ledger.RecordNotificationIfDue(one.Alert, one.Channel))
            .SelectMany(one => Routing.GetRoutes(one.Channel, alerts[GetAlertKey(one.Alert)], one.IsReminder));
        var routes = missed
            .Concat(notified)
            .DistinctBy(route => (route.Channel.Name, route.Recipient, route.Alert.Id))
            .ToList();
        return new AlertEntry
        {
            Alerts = [.. alerts.Values.Where(alert => !state.Alerts.ContainsKey(alert.Id))],
            Deliveries = Routing.EnqueueDeliveries(state, routes, newId, now),
            Watches = ledger.StatesToStore,
        };
    }

    private static (string, AlertKind, DateTimeOffset, string) GetAlertKey(Alert alert) =>
        (alert.Subject, alert.Kind, alert.At, alert.Cause);
}
