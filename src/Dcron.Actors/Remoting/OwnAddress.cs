using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>Remoting answers only to the address that a node calls its own, which may be a name where only its IP address is known.</summary>
public static class OwnAddress
{
    /// <summary>What the scheduler node at that host:port calls itself; the same, where it does not say.</summary>
    /// <returns>Null while nothing answers there.</returns>
    public static async Task<string?> OfAsync(string address, NodeTrust? trust, TimeProvider clock, CancellationToken stop)
    {
        var dial = await Dial.ToAsync(address, trust, clock, stop);
        if (dial is not Dial.Answered answer) return dial is Dial.Failed { HungUp: true } ? address : null;
        answer.Line.Dispose();
        return answer.View.Self is { Length: > 0 } own ? own : address;
    }
}
