using Dcron.Core.Work;

namespace Dcron.Runners.Http;

/// <summary>Says why no answer came, in words for people.</summary>
internal static class HttpFailures
{
    /// <param name="proxy">As from <see cref="ProxyRules.NameOf"/>.</param>
    public static string Explain(Uri url, string? proxy, HttpRequestException fault)
    {
        // A connection is made to the proxy, which resolves the server's name.
        if (proxy is not null && fault.HttpRequestError is HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError)
            return $"could not connect to the proxy {proxy} for {url.Authority}: {Innermost(fault)}; add the server to no_proxy if it needs none";
        return Explain(url.Authority, fault) + Through(proxy);
    }

    public static string Through(string? proxy) => proxy is null ? "" : $" (through the proxy {proxy})";

    private static string Explain(string server, HttpRequestException fault)
    {
        return fault.HttpRequestError switch
        {
            HttpRequestError.NameResolutionError => $"the host of {server} was not found: {Innermost(fault)}",
            HttpRequestError.ConnectionError => $"could not connect to {server}: {Innermost(fault)}",
            HttpRequestError.SecureConnectionError => $"no secure connection to {server}: {Innermost(fault)}",
            HttpRequestError.ProxyTunnelError => $"the proxy refused a connection to {server}: {Innermost(fault)}",
            HttpRequestError.ResponseEnded => $"{server} closed the connection without a whole answer",
            _ => $"no valid answer from {server}: {Innermost(fault)}",
        };
    }

    /// <summary>The message at the bottom, which is the one that names the cause.</summary>
    public static string Innermost(Exception fault)
    {
        while (fault.InnerException is { } inner) fault = inner;
        return fault.Message;
    }
}
