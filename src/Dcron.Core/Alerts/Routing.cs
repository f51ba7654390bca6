namespace Dcron.Core.Alerts;

/// <summary>Which message an alert goes into: for each receiver, the one that has not left yet.</summary>
public static class Routing
{
    /// <summary>More alerts of one message are counted only.</summary>
    public const int MaxInMessage = 1000;

    // A job that fails and works by turns all night must leave room for the others.
    private const int MaxOfSubject = 10;

    // Beyond so many messages for one receiver, alerts are grouped whatever the channel says.
    private const int MaxInLine = 1000;

    private const string LetterTitle = "Email digest";

    /// <summary>What was found, with ids for its alerts and the deliveries that tell them.</summary>
    public static AlertEntry Route(AlertState book, AlertEntry found, AlertPolicy policy, DateTimeOffset now)
    {
        if (found.Alerts.IsEmpty) return found;
        var newId = book.NewIds(now);
        var raised = found.Alerts.Select(alert => alert with { Id = newId() }).ToList();
        var known = book.Alerts.Values.Concat(raised).ToDictionary(alert => alert.Id);
        var pending = book.Deliveries.Values.Where(d => !d.IsOver && !d.IsTest).ToLookup(d => (d.Channel, d.To));
        var watches = book.Watches.SetItems(found.Watches.Select(watch => KeyValuePair.Create(watch.Key, watch)));
        var routes =
            from channel in policy.Channels
            from alert in raised.Where(channel.Wants)
            where !IsPartialRecovery(alert, channel)
            from to in channel.Recipients(alert.Owner)
            group alert by (Channel: channel, To: to);

        List<Delivery> changed = [];
        foreach (var route in routes)
        {
            var (channel, to) = route.Key;
            var line = pending[(channel.Name, to)].ToList();
            foreach (var alert in route)
            {
                if (!JoinsLast(line, alert, channel, known, now)) line.Add(new Delivery(newId(), channel.Name, to, now));
                line[^1] = With(line[^1], alert, known) with { ChangedAt = now };
            }

            changed.AddRange(line.Except(pending[(channel.Name, to)])
                .Select(d => d with { Title = AlertWords.Title([.. d.Alerts.Select(id => known[id])], d.Omitted) }));
        }

        return found with { Alerts = [.. raised.Select(alert => alert.Shortened())], Deliveries = [.. changed] };

        // A pager would close the job's incident while the job still has another problem.
        bool IsPartialRecovery(Alert alert, AlertChannel channel) =>
            alert is { Kind: AlertKind.Recovered, IsAboutJob: true }
            && watches.GetValueOrDefault(alert.Subject)?.Open.Any(open => channel.Wants(open) && !alert.Was.Contains(open.Kind)) == true;
    }

    /// <summary>A test for one channel or letter, or for all channels; with a job, for those that would hear of it.</summary>
    public static AlertEntry Test(AlertState book, TestAlert test, AlertPolicy policy, DateTimeOffset now)
    {
        var newId = book.NewIds(now);
        var alert = new Alert(AlertKind.Test, test.Job, now, "This is a test of the notification channel. No action is needed.")
        {
            Id = newId(),
            Labels = test.Labels,
            Owner = test.Owner,
        };
        List<Delivery> tests =
        [
            .. from channel in policy.Channels
               where (test.Channel.Length == 0 ? channel.Letter is null : channel.Name == test.Channel) && (test.Job.Length == 0 || channel.Covers(alert))
               from to in channel.Recipients(alert.Owner)
               select new Delivery(newId(), channel.Name, to, now)
               {
                   Alerts = channel.Letter is null ? [alert.Id] : [],
                   Title = channel.Letter is null ? AlertWords.Headline(alert) : LetterTitle,
                   IsTest = true,
               },
        ];
        return new AlertEntry { Alerts = tests.Exists(d => !d.Alerts.IsEmpty) ? [alert.Shortened()] : [], Deliveries = [.. tests] };
    }

    /// <summary>Letters whose time has come; of those that were missed, one is sent late.</summary>
    public static AlertEntry Letters(AlertState book, AlertPolicy policy, DateTimeOffset now)
    {
        var newId = book.NewIds(now);
        return AlertEntry.Of(
        [
            .. from channel in policy.Channels
               where channel.Letter is not null
               let key = "letter/" + channel.Name
               let last = book.Watches.GetValueOrDefault(key)
               where last is null || channel.Letter!.Next(last.Seen) <= now
               select new AlertEntry
               {
                   Watches = [new Watch(key, now, [])],
                   Deliveries = last is null ? [] : [new Delivery(newId(), channel.Name, "", now) { Title = LetterTitle }],
               },
        ]);
    }

    private static bool JoinsLast(List<Delivery> line, Alert alert, AlertChannel channel, Dictionary<string, Alert> known, DateTimeOffset now)
    {
        if (line is not [.., { State: DeliveryState.Waiting } last]) return false;
        if (!channel.Groups) return line.Count >= MaxInLine;
        // A failure and its recovery are two messages, unless they are held up anyway.
        return line.Count > 1 || channel.Quiet?.Until(now) is not null
            || !last.Alerts.Select(id => known[id]).Any(other => other.Subject == alert.Subject && other.Was.IsEmpty != alert.Was.IsEmpty);
    }

    private static Delivery With(Delivery delivery, Alert alert, Dictionary<string, Alert> known)
    {
        var same = delivery.Alerts.Where(id => known[id].Subject == alert.Subject).ToList();
        if (same.Count >= MaxOfSubject) return delivery with { Alerts = delivery.Alerts.Remove(same[1]).Add(alert.Id), Omitted = delivery.Omitted + 1 };
        return delivery.Alerts.Length < MaxInMessage
            ? delivery with { Alerts = delivery.Alerts.Add(alert.Id) }
            : delivery with { Omitted = delivery.Omitted + 1 };
    }
}
