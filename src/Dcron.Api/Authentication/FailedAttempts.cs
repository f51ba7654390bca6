using System.Net;
using System.Net.Sockets;

namespace Dcron.Api.Authentication;

/// <summary>Counts how often an address has shown something that does not count. Not by name: anybody could lock anybody out.</summary>
public sealed class FailedAttempts(TimeProvider clock)
{
    public const int Most = 10;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // Beyond these all further addresses are counted as one.
    private const int MaxAddresses = 10_000;

    private readonly Lock gate = new();
    private readonly Dictionary<IPAddress, int> counts = [];
    private readonly Queue<(IPAddress Address, long Since)> oldest = [];

    public void Note(HttpContext http)
    {
        lock (gate)
        {
            var address = CountedAs(http);
            if (counts.TryAdd(address, 1)) oldest.Enqueue((address, clock.GetTimestamp()));
            else counts[address]++;
        }
    }

    public bool IsBlocked(HttpContext http)
    {
        lock (gate) return counts.GetValueOrDefault(CountedAs(http)) >= Most;
    }

    private IPAddress CountedAs(HttpContext http)
    {
        while (oldest.TryPeek(out var first) && clock.GetElapsedTime(first.Since) >= Window) counts.Remove(oldest.Dequeue().Address);
        var address = RequestAuthentication.AddressOf(http);
        // One machine has a whole /64.
        if (address.AddressFamily == AddressFamily.InterNetworkV6) address = new IPAddress([.. address.GetAddressBytes()[..8], .. new byte[8]]);
        return counts.Count < MaxAddresses || counts.ContainsKey(address) ? address : IPAddress.None;
    }
}
