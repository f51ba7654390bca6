namespace Dcron.Core.Links;

/// <summary>
/// Link timeouts in seconds. They are counted in ticks, so the time during which the local process was suspended does
/// not count.
/// </summary>
/// <param name="UnavailableAfterSeconds">A connection that is silent for longer counts as unavailable.</param>
/// <param name="DownAfterSeconds">An executor without an available connection for longer is downed.</param>
public sealed record LinkTimeouts(int UnavailableAfterSeconds, int DownAfterSeconds)
{
    /// <summary>A connection that is silent for longer is closed, because reconnecting is faster than TCP
    /// retransmission.</summary>
    public int CloseAfterSeconds => UnavailableAfterSeconds + 2;

    /// <summary>The period over which executors spread their connections to a new scheduler node. It gives that node 2
    /// ms per handshake.</summary>
    public static TimeSpan GetReconnectWindow(int executors) => TimeSpan.FromSeconds(executors / 500);
}
