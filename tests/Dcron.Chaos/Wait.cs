using System.Net.Sockets;

namespace Dcron.Chaos;

/// <summary>Polling and delays in real time.</summary>
internal static class Wait
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Polls until the condition is true. A network exception counts as false.</summary>
    /// <exception cref="ChaosException">The condition did not become true in time.</exception>
    public static async Task UntilAsync(
        string phase,
        TimeSpan within,
        Func<Task<bool>> condition,
        CancellationToken stop = default
    )
    {
        if (!await TryUntilAsync(within, condition, stop))
            throw new ChaosException($"After {within.TotalSeconds:0} s not yet: {phase}.");
    }

    /// <summary>Returns false if the condition did not become true in time.</summary>
    public static async Task<bool> TryUntilAsync(
        TimeSpan within,
        Func<Task<bool>> condition,
        CancellationToken stop = default
    )
    {
        var since = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                if (await condition())
                    return true;
            }
            catch (Exception e)
                when (e is HttpRequestException or SocketException or IOException
                    || (e is TaskCanceledException && !stop.IsCancellationRequested)
                )
            {
                // Treat a network error as a false condition, and poll again.
            }

            if (TimeProvider.System.GetElapsedTime(since) >= within)
                return false;
            await Task.Delay(PollInterval, TimeProvider.System, stop);
        }
    }

    /// <summary>Waits for the given time. Cancellation ends the wait without throwing.</summary>
    public static async Task ForAsync(TimeSpan time, CancellationToken stop)
    {
        try
        {
            await Task.Delay(time, TimeProvider.System, stop);
        }
        catch (OperationCanceledException)
        {
            // Cancellation only ends the wait. The caller checks the token itself.
        }
    }
}
