namespace Dcron.Runners.Http;

/// <summary>Describes failed HTTP requests for the user.</summary>
internal static class HttpFailures
{
    /// <param name="proxy">The result of <see cref="ProxyRules.GetProxyAddress"/>.</param>
    public static string Explain(Uri url, string? proxy, HttpRequestException fault)
    {
        // With a proxy, these errors concern the proxy, because it resolves and connects to the server.
        if (
            proxy is not null
            && fault.HttpRequestError is HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError
        )
            return $"could not connect to the proxy {proxy} for {url.Authority}: {InnermostMessage(fault)}; add the server to no_proxy if it needs none";
        return Explain(url.Authority, fault) + ProxySuffix(proxy);
    }

    public static string ProxySuffix(string? proxy) => proxy is null ? "" : $" (through the proxy {proxy})";

    private static string Explain(string server, HttpRequestException fault)
    {
        return fault.HttpRequestError switch
        {
            HttpRequestError.NameResolutionError => $"the host of {server} was not found: {InnermostMessage(fault)}",
            HttpRequestError.ConnectionError => $"could not connect to {server}: {InnermostMessage(fault)}",
            HttpRequestError.SecureConnectionError => $"no secure connection to {server}: {InnermostMessage(fault)}",
            HttpRequestError.ProxyTunnelError =>
                $"the proxy refused a connection to {server}: {InnermostMessage(fault)}",
            HttpRequestError.ResponseEnded => $"{server} closed the connection without a whole answer",
            _ => $"no valid answer from {server}: {InnermostMessage(fault)}",
        };
    }

    public static string InnermostMessage(Exception fault)
    {
        while (fault.InnerException is { } inner)
            fault = inner;
        return fault.Message;
    }
}
