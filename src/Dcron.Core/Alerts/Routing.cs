namespace Dcron.Core.Alerts;

/// <param name="Recipient">As in <see cref="Delivery.To"/>.</param>
internal readonly record struct AlertRoute(AlertChannel Channel, string Recipient, Alert Alert, bool IsReminder);

/// <summary>Assigns alerts to notifications. Each alert joins the receiver's unsent message where possible.</summary>
public static class Routing
{
    /// <summary>Alerts beyond this limit are not listed in the message, only counted.</summary>
    public const int MaxAlertsPerMessage = 1000;

    // Keeps a flapping job from crowding other jobs out of a message.
    private const int MaxAlertsPerSubject = 10;

    // Beyond this many queued messages for one receiver, alerts are grouped even if the channel disables grouping.
    private const int MaxQueueLength = 1000;

    private const string DigestTitle = "Email digest";

    /// <summary>Assigns IDs to the alerts of an evaluation result, and adds their deliveries.</summary>
    public static AlertEntry RouteAlerts(AlertState state, AlertEntry found, AlertPolicy policy, DateTimeOffset now)
    {
        if (found.IsEmpty)
            return found;
        var newId = state.CreateIdGenerator(now);
        var ledger = new NoticeLedger(state, found, policy, now);
        var raised = found.Alerts.Select(alert => alert with { Id = newId() }).ToList();
        List<AlertRoute> routes =
        [
            .. from channel in policy.Channels
            from alert in raised
            where ledger.RecordNotificationIfDue(alert, channel)
            from route in GetRoutes(channel, alert)
            select route,
        ];
        return found with
        {
            Watches = ledger.StatesToStore,
            Alerts = [.. raised.Select(alert => alert.TruncateForStorage())],
            Deliveries = EnqueueDeliveries(state, routes, newId, now),
        };
    }

    internal static IEnumerable<AlertRoute> GetRoutes(AlertChannel channel, Alert alert, bool isReminder = false) =>
        channel.GetRecipients(alert.Owner).Select(to => new AlertRoute(channel, to, alert, isReminder));

    /// <summary>Adds the alerts to their channels' queues. Returns the new and changed deliveries.</summary>
    internal static ImmutableArray<Delivery> EnqueueDeliveries(
        AlertState state,
        List<AlertRoute> routes,
        Func<string> newId,
        DateTimeOffset now
    )
    {
        if (routes.Count == 0)
            return [];
        var known = state
            .Alerts.Values.UnionBy(routes.Select(route => route.Alert), alert => alert.Id)
            .ToDictionary(alert => alert.Id);
        var pending = state.Deliveries.Values.Where(d => !d.IsOver && !d.IsTest).ToLookup(d => (d.Channel, d.To));
        List<Delivery> changed = [];
        foreach (var receiver in routes.GroupBy(route => (route.Channel, route.Recipient)))
        {
            var (channel, to) = receiver.Key;
            var queue = pending[(channel.Name, to)].ToList();
            foreach (var (_, _, alert, isReminder) in receiver)
            {
                if (!CanAppendToLastMessage(queue, alert, channel, known, now))
                    queue.Add(new Delivery(newId(), channel.Name, to, now) { IsReminder = true });
                queue[^1] = AddAlert(queue[^1], alert, known) with
                {
                    ChangedAt = now,
                    IsReminder = queue[^1].IsReminder && isReminder,
                };
            }

            var edited = queue.Except(pending[(channel.Name, to)]);
            changed.AddRange(edited.Select(d => AlertFormatter.WithTitle(d, [.. d.Alerts.Select(id => known[id])])));
        }

        return [.. changed];
    }

    /// <summary>Creates test deliveries for one channel or email digest, or for all channels. With a job, only for
    /// channels that match it.</summary>
    public static AlertEntry CreateTestDeliveries(
        AlertState state,
        TestAlert test,
        AlertPolicy policy,
        DateTimeOffset now
    )
    {
        var newId = state.CreateIdGenerator(now);
        const string cause = "This is a test of the notification channel. No action is needed.";
        var alert = new Alert(AlertKind.Test, test.Job, now, cause)
        {
            Id = newId(),
            Labels = test.Labels,
            Owner = test.Owner,
            ShortName = test.ShortName,
            LineNode = test.LineNode,
        };
        List<Delivery> tests =
        [
            .. from channel in policy.Channels
            where test.Channel.Length == 0 ? channel.DigestSchedule is null : channel.Name == test.Channel
            where test.Job.Length == 0 || channel.MatchesJobFilters(alert)
            from to in channel.GetRecipients(alert.Owner)
            select new Delivery(newId(), channel.Name, to, now)
            {
                Alerts = channel.DigestSchedule is null ? [alert.Id] : [],
                Title = channel.DigestSchedule is null ? AlertFormatter.FormatHeadline(alert) : DigestTitle,
                IsTest = true,
            },
        ];
        var isUsed = tests.Exists(d => !d.Alerts.IsEmpty);
        return new AlertEntry { Alerts = isUsed ? [alert.TruncateForStorage()] : [], Deliveries = [.. tests] };
    }

    /// <summary>Queues the email digests that are due. If a channel has missed several digests, only one is
    /// sent.</summary>
    public static AlertEntry EnqueueDueDigests(AlertState state, AlertPolicy policy, DateTimeOffset now)
    {
        var newId = state.CreateIdGenerator(now);
        return AlertEntry.Merge([
            .. from channel in policy.Channels
            where channel.DigestSchedule is not null
            let key = "letter/" + channel.Name
            let last = state.StatesBySubject.GetValueOrDefault(key)
            where last is null || channel.DigestSchedule!.GetNextDueTime(last.Seen) <= now
            select new AlertEntry
            {
                Watches = [new Watch(key, now, [])],
                Deliveries = last is null ? [] : [new Delivery(newId(), channel.Name, "", now) { Title = DigestTitle }],
            },
        ]);
    }

    private static bool CanAppendToLastMessage(
        List<Delivery> queue,
        Alert alert,
        AlertChannel channel,
        Dictionary<string, Alert> known,
        DateTimeOffset now
    )
    {
        if (queue is not [.., { State: DeliveryState.Waiting } last])
            return false;
        if (!channel.GroupsAlerts)
            return queue.Count >= MaxQueueLength;
        // A failure and its recovery are separate messages, unless they are delayed anyway.
        return queue.Count > 1
            || channel.QuietHours?.GetCurrentPeriodEnd(now) is not null
            || !last
                .Alerts.Select(id => known[id])
                .Any(other => other.Subject == alert.Subject && other.Was.IsEmpty != alert.Was.IsEmpty);
    }

    private static Delivery AddAlert(Delivery delivery, Alert alert, Dictionary<string, Alert> known)
    {
        var same = delivery.Alerts.Where(id => known[id].Subject == alert.Subject).ToList();
        if (same.Count >= MaxAlertsPerSubject)
            return delivery with
            {
                Alerts = delivery.Alerts.Remove(same[1]).Add(alert.Id),
                Omitted = delivery.Omitted + 1,
            };
        if (delivery.Alerts.Length < MaxAlertsPerMessage)
            return delivery with { Alerts = delivery.Alerts.Add(alert.Id) };
        return delivery with { Omitted = delivery.Omitted + 1 };
    }
}
