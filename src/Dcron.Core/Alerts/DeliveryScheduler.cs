namespace Dcron.Core.Alerts;

/// <summary>Decides when notifications are sent and retried. New problems go first, so a recovery never overtakes its
/// failure.</summary>
public static class DeliveryScheduler
{
    /// <summary>How long a new alert may wait behind other notifications, so that detection and delivery together take
    /// under a minute.</summary>
    internal static readonly TimeSpan MaxNewAlertQueueDelay = TimeSpan.FromSeconds(40);

    // The rate limit applies after this many messages.
    private const int MaxBurstMessages = 10;

    // While alerts keep arriving, a message waits at most this many times the group wait.
    private const int MaxGroupWaitFactor = 6;

    // Limited because mail servers reject clients that open many connections.
    private const int MaxInFlightPerChannel = 4;

    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(5);

    // Caps the receiver's Retry-After, so that one wrong header cannot silence a pager for a day.
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    /// <summary>The deliveries to attempt now, updated to the sending state.</summary>
    /// <param name="inFlight">The IDs of deliveries that are already being sent.</param>
    public static AlertEntry StartDueDeliveries(
        AlertState state,
        AlertPolicy policy,
        IReadOnlySet<string> inFlight,
        DateTimeOffset now
    ) =>
        new()
        {
            Deliveries =
            [
                .. from turn in GetNextDeliveries(state, policy, now)
                where turn.At <= now && !inFlight.Contains(turn.Delivery.Id)
                group turn.Delivery by turn.Delivery.Channel into channel
                from next in channel.Take(
                    MaxInFlightPerChannel - inFlight.Count(id => state.Deliveries[id].Channel == channel.Key)
                )
                select next with
                {
                    State = DeliveryState.Sending,
                    Tries = next.Tries + 1,
                    FirstTriedAt = next.FirstTriedAt ?? now,
                    ChangedAt = now,
                },
            ],
        };

    /// <summary>Returns the delivery with its result, and a new delivery for each deferred recipient.</summary>
    public static AlertEntry RecordDeliveryResult(
        AlertState state,
        Delivery tried,
        DeliveryResult receipt,
        AlertPolicy policy,
        DateTimeOffset now
    )
    {
        var givenUp =
            receipt.State == DeliveryState.Sending
            && (tried.IsTest || now - tried.FirstTriedAt >= policy.MaxRetryDuration);
        var settled = tried with
        {
            State = givenUp ? DeliveryState.Failed : receipt.State,
            Detail = Excerpt.TakeAndAppendEllipsis(receipt.Detail, 300),
            ChangedAt = now,
            RetryAt = now + (receipt.RetryAfter > MaxRetryAfter ? MaxRetryAfter : receipt.RetryAfter),
        };
        var newId = state.CreateIdGenerator(now);
        var retries = receipt.DeferredRecipients.Select(to => new Delivery(newId(), tried.Channel, to, tried.CreatedAt)
        {
            Alerts = tried.Alerts,
            Omitted = tried.Omitted,
            Title = tried.Title,
            IsTest = tried.IsTest,
            IsReminder = tried.IsReminder,
            ChangedAt = now,
        });
        return new AlertEntry { Deliveries = [settled, .. retries] };
    }

    /// <summary>Each receiver's next message, with its earliest send time and the reason for any delay.</summary>
    internal static IEnumerable<(Delivery Delivery, DateTimeOffset At, string Why)> GetNextDeliveries(
        AlertState state,
        AlertPolicy policy,
        DateTimeOffset now
    )
    {
        foreach (var queue in state.Deliveries.Values.GroupBy(d => (d.Channel, d.IsTest ? d.Id : d.To)))
        {
            var pending = queue.Where(d => !d.IsOver).OrderBy(SendOrder).ToList();
            if (pending.Count == 0)
                continue;
            var blocksProblem = pending.Skip(1).Any(d => ReportsNewProblem(state, d));
            var longest = GetSendDelays(pending[0], queue, blocksProblem, policy, now).MaxBy(hold => hold.Until);
            yield return (pending[0], longest.Until, longest.Why);
        }

        int SendOrder(Delivery delivery)
        {
            if (delivery.State == DeliveryState.Sending)
                return 0;
            return ReportsNewProblem(state, delivery) ? 1 : 2;
        }
    }

    /// <summary>The number of notifications that the rate limit allows within <see cref="MaxNewAlertQueueDelay"/>. At
    /// least one.</summary>
    internal static int GetRateLimitCapacity(IEnumerable<Delivery> queue, AlertChannel channel, DateTimeOffset now)
    {
        var first = Instants.Later(GetNextAllowedSendTime(queue, channel, now), now - GetBurstWindow(channel));
        return 1 + (int)Math.Max(0, (now + MaxNewAlertQueueDelay - first) / GetSendInterval(channel));
    }

    // Reminders get no priority, or they could exhaust the rate limit forever and starve recoveries.
    private static bool ReportsNewProblem(AlertState state, Delivery delivery) =>
        !delivery.IsReminder && state.ReportsProblem(delivery);

    private static IEnumerable<(DateTimeOffset Until, string Why)> GetSendDelays(
        Delivery next,
        IEnumerable<Delivery> queue,
        bool blocksProblem,
        AlertPolicy policy,
        DateTimeOffset now
    )
    {
        yield return (now, "");
        if (next.IsTest || policy.FindChannel(next.Channel) is not { } channel)
            yield break;
        if (channel.QuietHours?.GetCurrentPeriodEnd(now) is { } morning)
            yield return (morning, "held by quiet hours");
        // A timestamp in the future means that the clock was set back, so the remaining delays are not applied.
        if (next.ChangedAt > now)
            yield break;
        if (queue.Where(d => d.ChangedAt <= now).Max(d => d.RetryAt) is { } asked)
            yield return (asked, "held by the receiver's Retry-After");
        if (next.State == DeliveryState.Sending)
        {
            var longest = blocksProblem ? MaxNewAlertQueueDelay : MaxRetryDelay;
            var backoffSeconds = Math.Min(Math.Pow(2, next.Tries), longest.TotalSeconds);
            yield return (next.ChangedAt.AddSeconds(backoffSeconds), "waiting to retry");
            yield break;
        }

        if (channel is { GroupsAlerts: true, DigestSchedule: null })
        {
            var latest = next.CreatedAt + (MaxGroupWaitFactor * policy.GroupWait);
            yield return (Instants.Earlier(next.ChangedAt + policy.GroupWait, latest), "grouping alerts");
        }

        var allowed = GetNextAllowedSendTime(queue, channel, now);
        yield return (allowed, $"held by the rate limit of {channel.MaxMessagesPerHour} per hour");
    }

    private static DateTimeOffset GetNextAllowedSendTime(
        IEnumerable<Delivery> queue,
        AlertChannel channel,
        DateTimeOffset now
    ) =>
        queue
            .Select(d => d.FirstTriedAt)
            .OfType<DateTimeOffset>()
            .Where(tried => tried <= now)
            .Order()
            .Aggregate(DateTimeOffset.UnixEpoch, (drained, tried) =>
                Instants.Later(drained, tried) + GetSendInterval(channel)
            ) - GetBurstWindow(channel);

    private static TimeSpan GetSendInterval(AlertChannel channel) => TimeSpan.FromHours(1) / channel.MaxMessagesPerHour;

    private static TimeSpan GetBurstWindow(AlertChannel channel) =>
        (Math.Min(MaxBurstMessages, channel.MaxMessagesPerHour) - 1) * GetSendInterval(channel);
}
