namespace Dcron.Core.Alerts;

/// <summary>When a message leaves, and whether it is tried again. Those for one receiver leave in order: no recovery overtakes its failure.</summary>
public static class Dispatch
{
    // So many messages may follow each other at once before the rate of a channel holds.
    private const int Burst = 10;

    // While alerts keep coming, a message waits at most so many times the group wait.
    private const int LongestGathering = 6;

    // Tries under way, for each channel: mail servers refuse whoever opens many connections.
    private const int AtOnce = 4;

    private static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(5);

    /// <summary>Those that are to be tried now, as they are while that is done.</summary>
    /// <param name="underWay">Ids of those that are being tried.</param>
    public static AlertEntry Due(AlertState book, AlertPolicy policy, IReadOnlySet<string> underWay, DateTimeOffset now) => new()
    {
        Deliveries =
        [
            .. from turn in Turns(book, policy, now)
               where turn.At <= now && !underWay.Contains(turn.Delivery.Id)
               group turn.Delivery by turn.Delivery.Channel into channel
               from next in channel.Take(AtOnce - underWay.Count(id => book.Deliveries[id].Channel == channel.Key))
               select next with { State = DeliveryState.Sending, Tries = next.Tries + 1, FirstTriedAt = next.FirstTriedAt ?? now, ChangedAt = now },
        ],
    };

    public static Delivery Settle(Delivery tried, Receipt receipt, AlertPolicy policy, DateTimeOffset now)
    {
        var givenUp = receipt.State == DeliveryState.Sending && (tried.IsTest || now - tried.FirstTriedAt >= policy.RetryFor);
        return tried with { State = givenUp ? DeliveryState.Failed : receipt.State, Detail = Excerpt.Head(receipt.Detail, 300), ChangedAt = now };
    }

    /// <summary>The first message of each receiver: when it may leave, and why not before.</summary>
    internal static IEnumerable<(Delivery Delivery, DateTimeOffset At, string Why)> Turns(AlertState book, AlertPolicy policy, DateTimeOffset now) =>
        from line in book.Deliveries.Values.GroupBy(d => (d.Channel, d.IsTest ? d.Id : d.To))
        from first in line.Where(d => !d.IsOver).Take(1)
        let hold = Holds(first, line, policy, now).MaxBy(hold => hold.Until)
        select (first, hold.Until, hold.Why);

    private static IEnumerable<(DateTimeOffset Until, string Why)> Holds(Delivery next, IEnumerable<Delivery> line, AlertPolicy policy, DateTimeOffset now)
    {
        yield return (now, "");
        if (next.IsTest || policy.Find(next.Channel) is not { } channel) yield break;
        if (channel.Quiet?.Until(now) is { } morning) yield return (morning, "held by quiet hours");
        // The clock was put back.
        if (next.ChangedAt > now) yield break;
        if (next.State == DeliveryState.Sending)
        {
            yield return (next.ChangedAt.AddSeconds(Math.Min(Math.Pow(2, next.Tries), LongestDelay.TotalSeconds)), "waiting to retry");
            yield break;
        }

        if (channel is { Groups: true, Letter: null })
            yield return (Instants.Earlier(next.ChangedAt + policy.GroupWait, next.CreatedAt + (LongestGathering * policy.GroupWait)), "grouping alerts");
        var apart = TimeSpan.FromHours(1) / channel.PerHour;
        var drained = line.Where(d => d.FirstTriedAt <= now).Aggregate(DateTimeOffset.UnixEpoch, (at, d) => Instants.Later(at, d.FirstTriedAt!.Value) + apart);
        yield return (drained - ((Math.Min(Burst, channel.PerHour) - 1) * apart), $"held by the rate limit of {channel.PerHour} per hour");
    }
}
