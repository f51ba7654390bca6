using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>Finds a node's advertised address. Remoting accepts only that address, which may be a host name although
/// only the IP address is known.</summary>
public static class AdvertisedAddressResolver
{
    /// <summary>The advertised address of the scheduler node at host:port, or the given address if the node reports
    /// none.</summary>
    /// <returns>Null if nothing responds at the address.</returns>
    public static async Task<string?> ResolveAsync(
        string address,
        NodeTrust? trust,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        var dial = await GatewayConnectResult.ConnectAsync(address, trust, clock, stop);
        if (dial is not GatewayConnectResult.Answered answer)
            return dial is GatewayConnectResult.Failed { WasClosedByPeer: true } ? address : null;
        answer.Connection.Dispose();
        return answer.GatewayView.Self is { Length: > 0 } own ? own : address;
    }
}
