using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Client;

/// <summary>Sends the requests of <see cref="DcronClient"/> to actors, and handles timeouts and failures.</summary>
internal sealed class ClusterRequests(IActorRef scheduler, IPeers peers, TimeSpan timeout)
{
    public async Task<T> AskSchedulerAsync<T>(object message, CancellationToken cancel)
    {
        try
        {
            var answer = await scheduler.Ask<object>(message, timeout, cancel);
            // A query is refused when its answer is too large for a message.
            return answer is not T && answer is JobReply.Refused refused
                ? throw new SchedulerUnavailableException(refused.Reason)
                : (T)answer;
        }
        catch (AskTimeoutException e)
        {
            throw new SchedulerUnavailableException(
                $"No scheduler responded within {timeout.TotalSeconds:0} s. A failover may be in progress, "
                    + "the journal may be unavailable, or no scheduler node is up. "
                    + "The request may or may not have been applied; it is safe to retry.",
                e
            );
        }
    }

    /// <summary>Tries each scheduler node in turn, because all of them serve the history.</summary>
    public async Task<T> AskHistoryAsync<T>(object message, CancellationToken cancel)
    {
        Exception? lastError = null;
        foreach (var history in peers.GetHistoryActors())
        {
            try
            {
                var answer = await history.Ask<object>(message, timeout / 2, cancel);
                if (answer is T expected)
                    return expected;
                // The range has too many due times. Do not try the other nodes, because they would return the same
                // error.
                if (answer is HistoryFailed { TooMuch: true } tooMuch)
                    throw new TooManyDueTimesException(tooMuch.Reason);
                var reason = answer is HistoryFailed failed
                    ? failed.Reason
                    : $"unexpected response {answer.GetType().Name}";
                lastError = new SchedulerUnavailableException(reason);
            }
            catch (AskTimeoutException e)
            {
                lastError = e;
            }
        }

        var cause = lastError?.Message ?? "no scheduler node is up";
        throw new SchedulerUnavailableException($"The history did not respond: {cause}", lastError);
    }

    /// <summary>Returns null if there is no recipient, or it does not respond in time.</summary>
    public static async Task<T?> TryAskAsync<T>(
        ICanTell? recipient,
        object message,
        TimeSpan replyTimeout,
        CancellationToken cancel
    )
        where T : class
    {
        try
        {
            return recipient is null ? null : await recipient.Ask<T>(message, replyTimeout, cancel);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
