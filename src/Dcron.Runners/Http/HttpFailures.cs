namespace Dcron.Runners.Http;

/// <summary>Describes failed HTTP requests for the user.</summary>
internal static class HttpFailures
{
    /// <param name="proxy">The result of <see cref="ProxyRules.GetProxyAddress"/>.</param>
    public static string DescribeFailure(Uri url, string? proxy, HttpRequestException fault)
    {
        // With a proxy, these errors concern the proxy, because it resolves and connects to the server.
        var error = fault.HttpRequestError;
        if (proxy is not null && error is HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError)
            return $"could not connect to the proxy {proxy} for {url.Authority}: {GetInnermostMessage(fault)}; add the server to no_proxy if it needs none";
        return DescribeFailure(url.Authority, fault) + FormatProxySuffix(proxy);
    }

    public static string FormatProxySuffix(string? proxy) => proxy is null ? "" : $" (through the proxy {proxy})";

    private static string DescribeFailure(string server, HttpRequestException fault) =>
        fault.HttpRequestError switch
        {
            HttpRequestError.NameResolutionError => $"the host of {server} was not found: {GetInnermostMessage(fault)}",
            HttpRequestError.ConnectionError => $"could not connect to {server}: {GetInnermostMessage(fault)}",
            HttpRequestError.SecureConnectionError => $"no secure connection to {server}: {GetInnermostMessage(fault)}",
            HttpRequestError.ProxyTunnelError =>
                $"the proxy refused a connection to {server}: {GetInnermostMessage(fault)}",
            HttpRequestError.ResponseEnded => $"{server} closed the connection without a whole answer",
            _ => $"no valid answer from {server}: {GetInnermostMessage(fault)}",
        };

    public static string GetInnermostMessage(Exception fault)
    {
        while (fault.InnerException is { } inner)
            fault = inner;
        return fault.Message;
    }
}
