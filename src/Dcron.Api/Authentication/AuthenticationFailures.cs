using System.Net.Sockets;

namespace Dcron.Api.Authentication;

/// <summary>Counts failed authentications per IP address. If they were counted per user name, anyone could lock out any
/// user.</summary>
public sealed class AuthenticationFailures(TimeProvider clock)
{
    public const int MaxFailures = 10;

    public static readonly TimeSpan FailureWindow = TimeSpan.FromMinutes(1);

    // Addresses beyond this limit share one counter.
    private const int MaxTrackedAddresses = 10_000;

    private readonly Lock gate = new();
    private readonly Dictionary<IPAddress, int> failuresByAddress = [];
    private readonly Queue<(IPAddress Address, long Since)> expiryQueue = [];

    public void RecordFailure(HttpContext http)
    {
        lock (gate)
        {
            var address = GetCounterKey(http);
            if (failuresByAddress.TryAdd(address, 1))
                expiryQueue.Enqueue((address, clock.GetTimestamp()));
            else
                failuresByAddress[address]++;
        }
    }

    public bool IsBlocked(HttpContext http)
    {
        lock (gate)
            return failuresByAddress.GetValueOrDefault(GetCounterKey(http)) >= MaxFailures;
    }

    private IPAddress GetCounterKey(HttpContext http)
    {
        while (expiryQueue.TryPeek(out var first) && clock.GetElapsedTime(first.Since) >= FailureWindow)
            failuresByAddress.Remove(expiryQueue.Dequeue().Address);
        var address = RequestAuthentication.GetClientAddress(http);
        // Count by /64, because one IPv6 host typically controls a whole prefix.
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            address = new IPAddress([.. address.GetAddressBytes()[..8], .. new byte[8]]);
        return failuresByAddress.Count < MaxTrackedAddresses || failuresByAddress.ContainsKey(address)
            ? address
            : IPAddress.None;
    }
}
