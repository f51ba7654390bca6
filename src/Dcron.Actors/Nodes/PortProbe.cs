namespace Dcron.Actors.Nodes;

/// <summary>Checks whether a remote process has released its TCP port.</summary>
public interface IPortProbe
{
    /// <summary>The local time since which the host has refused connections. Null after a timeout or a successful
    /// connection, which prove nothing.</summary>
    Task<DateTimeOffset?> ProbeForRefusalTimeAsync(string host, int port);
}

/// <summary>Connects to the port until it is refused three times in a row, 100 ms apart. A stopped, suspended or
/// partitioned process causes no refusals: its host either accepts the connection or does not respond.</summary>
public sealed class PortProbe(TimeProvider clock) : IPortProbe
{
    private const int RequiredRefusals = 3;
    private const int MaxTries = 20;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(500);

    public async Task<DateTimeOffset?> ProbeForRefusalTimeAsync(string host, int port)
    {
        DateTimeOffset? since = null;
        // A dying process may hold its port briefly after its connections broke, so keep probing after an accepted
        // connection.
        for (int refused = 0, tries = 0; tries < MaxTries; tries++)
        {
            refused = await TryConnectAsync(host, port) == SocketError.ConnectionRefused ? refused + 1 : 0;
            if (refused == 1)
                since = clock.Now();
            if (refused == RequiredRefusals)
                return since;
            await Task.Delay(RetryInterval, clock);
        }

        return null;
    }

    private async Task<SocketError> TryConnectAsync(string host, int port)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var timeout = new CancellationTokenSource(ConnectTimeout, clock);
        try
        {
            await socket.ConnectAsync(host, port, timeout.Token);
            return SocketError.Success;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
        catch (OperationCanceledException)
        {
            return SocketError.TimedOut;
        }
    }
}
