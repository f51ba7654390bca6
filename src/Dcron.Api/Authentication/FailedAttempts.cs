using System.Net;
using System.Net.Sockets;

namespace Dcron.Api.Authentication;

/// <summary>Counts failed authentications per IP address. Per name, anyone could lock out any user.</summary>
public sealed class FailedAttempts(TimeProvider clock)
{
    public const int MaxFailures = 10;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // Addresses beyond this limit share one counter.
    private const int MaxAddresses = 10_000;

    private readonly Lock gate = new();
    private readonly Dictionary<IPAddress, int> counts = [];
    private readonly Queue<(IPAddress Address, long Since)> oldest = [];

    public void RecordFailure(HttpContext http)
    {
        lock (gate)
        {
            var address = GetCounterKey(http);
            if (counts.TryAdd(address, 1))
                oldest.Enqueue((address, clock.GetTimestamp()));
            else
                counts[address]++;
        }
    }

    public bool IsBlocked(HttpContext http)
    {
        lock (gate)
            return counts.GetValueOrDefault(GetCounterKey(http)) >= MaxFailures;
    }

    private IPAddress GetCounterKey(HttpContext http)
    {
        while (oldest.TryPeek(out var first) && clock.GetElapsedTime(first.Since) >= Window)
            counts.Remove(oldest.Dequeue().Address);
        var address = RequestAuthentication.AddressOf(http);
        // Count by /64, because one IPv6 host typically controls a whole prefix.
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            address = new IPAddress([.. address.GetAddressBytes()[..8], .. new byte[8]]);
        return counts.Count < MaxAddresses || counts.ContainsKey(address) ? address : IPAddress.None;
    }
}
