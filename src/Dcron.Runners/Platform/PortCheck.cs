namespace Dcron.Runners.Platform;

/// <summary>Checks that the ports can be bound before anything starts. A later failure would force the node to leave a
/// cluster that it has already joined.</summary>
public static class PortCheck
{
    /// <summary>Explains a bind that failed after the check had passed. Returns null for any other fault.</summary>
    public static StartException? ToBindFailureException(Exception fault)
    {
        for (
            var cause = fault;
            cause is not null;
            cause = cause is AggregateException { InnerExceptions: [var first, ..] } ? first : cause.InnerException
        )
            if (
                cause is SocketException
                {
                    SocketErrorCode: SocketError.AddressAlreadyInUse
                        or SocketError.AddressNotAvailable
                        or SocketError.AccessDenied
                }
            )
                return new StartException(
                    NodeExitCode.PortUnavailable,
                    $"A port cannot be opened: {fault.Message}. Change dcron.http.port or akka.remote.dot-netty.tcp.port, or stop the process that holds it.",
                    fault
                );
        return null;
    }

    public static void EnsureBindable(IPEndPoint endpoint, string what, string portKey, string hostKey)
    {
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endpoint);
            socket.Listen();
        }
        catch (SocketException e)
        {
            throw new StartException(
                NodeExitCode.PortUnavailable,
                e.SocketErrorCode switch
                {
                    SocketError.AddressAlreadyInUse =>
                        $"The {what} port {endpoint} is in use by another process. Set {portKey} to a free port, or stop that process.",
                    SocketError.AccessDenied =>
                        $"The {what} port {endpoint} requires privileges that this user lacks. Set {portKey} to a port above 1023.",
                    _ =>
                        $"The {what} address {endpoint} cannot be bound: {e.Message}. Set {hostKey} to an address of this machine.",
                },
                e
            );
        }
    }

    public static IPAddress ResolveRemotingAddress(string host)
    {
        if (IPAddress.TryParse(host, out var address))
            return address;
        try
        {
            var found = Dns.GetHostAddresses(host);
            return found.FirstOrDefault(a => a.AddressFamily == AddressFamily.InterNetwork) ?? found[0];
        }
        catch (SocketException e)
        {
            throw new StartException(
                NodeExitCode.PortUnavailable,
                $"The remoting host '{host}' cannot be resolved: {e.Message}. "
                    + "Set akka.remote.dot-netty.tcp.hostname to a name or address of this machine.",
                e
            );
        }
    }
}
