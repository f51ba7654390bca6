namespace Dcron.Node.Hocon;

/// <summary>Helpers for a node's advertised address. A host is a name or an IP address, without brackets.</summary>
internal static class NodeAddress
{
    public const string RemotingSection = "akka.remote.dot-netty.tcp";
    public const string SeedsKey = "akka.cluster.seed-nodes";
    public const string BindHostnameKey = $"{RemotingSection}.hostname";
    public const string PublicHostnameKey = $"{RemotingSection}.public-hostname";

    public static string GetAdvertisedHost(Settings settings) =>
        settings.Find(PublicHostnameKey)?.Text is { Length: > 0 } advertised
            ? advertised.Trim('[', ']')
            : settings.Find(BindHostnameKey)?.Text?.Trim('[', ']') ?? "";

    public static string Format(string host, int port) => host.Contains(':') ? $"[{host}]:{port}" : $"{host}:{port}";

    /// <summary>Whether the text identifies a single machine in a form that a certificate can contain.</summary>
    public static bool IsValidHost(string? text)
    {
        if (text is not { Length: > 0 and <= 253 })
            return false;
        if (!text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_' or ':'))
            return false;
        if (IPAddress.TryParse(text, out var address))
            return address.ToString() == text && !IsWildcardAddress(address);
        return Uri.CheckHostName(text) == UriHostNameType.Dns
            && text.Split('.').All(label => label is [not '-', ..] and [.., not '-']);
    }

    public static bool IsWildcardAddress(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    /// <summary>Returns null if the text is not host:port.</summary>
    public static DnsEndPoint? Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        if (colon <= 0)
            return null;
        var host = text[..colon].Trim('[', ']');
        if (!IsValidHost(host) || !ushort.TryParse(text[(colon + 1)..], out var port) || port == 0)
            return null;
        return Format(host, port) == text ? new DnsEndPoint(host, port) : null;
    }
}
