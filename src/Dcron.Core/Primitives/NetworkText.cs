using System.Net;

namespace Dcron.Core.Primitives;

public static class NetworkText
{
    /// <summary>Parses CIDR notation, or a single address as a network of one. Null if the text is neither.</summary>
    public static IPNetwork? Parse(string text)
    {
        if (IPNetwork.TryParse(text, out var network))
            return network;
        return IPAddress.TryParse(text, out var address) ? new(address, 8 * address.GetAddressBytes().Length) : null;
    }
}
