using Dcron.HttpHandlers;

namespace Dcron.Contracts.Client;

/// <summary>Sends requests to the first endpoint that accepts a connection, and keeps using it. It fails over only if
/// nothing was sent, so no command is executed twice.</summary>
internal sealed class EndpointFailover : HttpMessageHandler
{
    /// <summary>A dummy base address. It is replaced in each request with the address of the current
    /// endpoint.</summary>
    public static readonly Uri PlaceholderBaseAddress = new("http://dcron.invalid/");

    // A machine that is down does not refuse connections, so only a timeout detects it.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<ApiEndpoint> endpoints;
    private readonly HttpMessageInvoker[] clients;
    private volatile int currentIndex;
    private string? announcedNodes;

    /// <param name="timeout">The timeout of a whole request, which must cover all connection attempts.</param>
    public EndpointFailover(IReadOnlyList<ApiEndpoint> endpoints, TimeSpan timeout)
    {
        var count = endpoints.DistinctBy(endpoint => endpoint.Address).Count();
        var share = TimeSpan.FromTicks(Math.Min(ConnectTimeout.Ticks, timeout.Ticks / (count + 1)));
        var connect = count == 1 ? Timeout.InfiniteTimeSpan : share;
        this.endpoints = endpoints;
        // A second try of the first address gets more time.
        clients =
        [
            .. endpoints.Select(
                (endpoint, i) =>
                    CreateInvoker(endpoint, count > 1 && i > 0 && endpoint == endpoints[0] ? timeout / 3 : connect)
            ),
        ];
    }

    /// <summary>The endpoint that was tried last.</summary>
    public ApiEndpoint CurrentEndpoint => endpoints[currentIndex];

    public IEnumerable<string> OtherAddresses =>
        endpoints.Select(endpoint => endpoint.DisplayAddress).Except([CurrentEndpoint.DisplayAddress]);

    public static bool FailedBeforeSending(HttpRequestException e) =>
        e.HttpRequestError
            is HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError
                or HttpRequestError.ProxyTunnelError;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        var path = request.RequestUri!.PathAndQuery;
        var first = currentIndex;
        for (var tried = 1; ; tried++)
        {
            var index = currentIndex = (first + tried - 1) % endpoints.Count;
            request.RequestUri = new Uri(endpoints[index].DisplayAddress + path);
            request.Headers.Authorization = endpoints[index].Authorization;
            request.Headers.Host = endpoints[index].ServerName;
            try
            {
                var response = await SendToEndpointAsync(clients[index], request, cancellationToken);
                if (
                    response.Headers.TryGetValues(ApiConnection.ApiNodesHeader, out var values)
                    && values.First() is var nodes
                    && Interlocked.Exchange(ref announcedNodes, nodes) != nodes
                )
                    endpoints[index].OnApiNodesAnnounced?.Invoke(nodes);
                return response;
            }
            catch (HttpRequestException e) when (FailedBeforeSending(e) && tried < endpoints.Count)
            {
                // Try the next endpoint.
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            Array.ForEach(clients, client => client.Dispose());
        base.Dispose(disposing);
    }

    private static async Task<HttpResponseMessage> SendToEndpointAsync(
        HttpMessageInvoker client,
        HttpRequestMessage request,
        CancellationToken cancel
    )
    {
        try
        {
            return await client.SendAsync(request, cancel);
        }
        catch (OperationCanceledException e)
            when (e.InnerException is TimeoutException && !cancel.IsCancellationRequested)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, "the connection timed out");
        }
    }

    private static HttpMessageInvoker CreateInvoker(ApiEndpoint endpoint, TimeSpan timeout)
    {
        var handler = new SocketsHttpHandler
        {
            MaxConnectionsPerServer = ApiConnection.Parallelism,
            AllowAutoRedirect = false,
            UseProxy = !endpoint.Address.IsLoopback,
            UseCookies = false,
            ConnectTimeout = timeout,
        };
        if (endpoint.Trust is { } trust)
            handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, chain, errors) =>
                trust.Accepts(shown, chain, errors);
        return new HttpMessageInvoker(new ConnectionResetHandler(handler));
    }
}
