using System.Net;

namespace Dcron.Core.Work;

/// <summary>Applies curl's rules for <c>no_proxy</c>, because .NET does not support <c>*</c>, networks, or a domain
/// without a leading dot.</summary>
public sealed class ProxyRules(IWebProxy inner, string noProxy) : IWebProxy
{
    private readonly string[] noProxyEntries = noProxy.Split([',', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    public ICredentials? Credentials
    {
        get => inner.Credentials;
        set => inner.Credentials = value;
    }

    /// <summary>The effective value of <c>no_proxy</c>, or null if it is not set.</summary>
    public static string? ReadNoProxy(Func<string, string?> variable) =>
        new[] { "no_proxy", "NO_PROXY" }.Select(variable).FirstOrDefault(text => text?.Length > 0);

    /// <summary>The host and port of a request's proxy, without credentials. Null if it uses no proxy.</summary>
    public static string? GetProxyAddress(IWebProxy proxy, Uri url) =>
        !proxy.IsBypassed(url) && proxy.GetProxy(url) is { } used && used != url ? used.Authority : null;

    public Uri? GetProxy(Uri destination) => inner.GetProxy(destination);

    public bool IsBypassed(Uri host) =>
        inner.IsBypassed(host) || noProxyEntries.Any(entry => EntryMatches(entry, host.IdnHost.TrimEnd('.')));

    // As in curl, a name is never resolved to compare it with a network.
    private static bool EntryMatches(string entry, string host)
    {
        if (entry == "*")
            return true;
        if (IPAddress.TryParse(host, out var address))
            return NetworkText.Parse(entry) is { } network && network.Contains(address);
        var domain = entry.Trim('.');
        return host.Equals(domain, StringComparison.OrdinalIgnoreCase)
            || host.EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase);
    }
}
