using Dcron.HttpHandlers;

namespace Dcron.Runners.Http;

/// <summary>
/// Connections for all jobs with the same TLS options. A request normally gets a new connection, because a server may
/// close an idle one just as a request is sent, leaving delivery unknown. Requests to a busy server share connections,
/// because each closed connection blocks a local port for a minute.
/// </summary>
/// <param name="createHandler">Called once for the unpooled handler and once for the pooled one.</param>
internal sealed class HttpConnections(Func<SocketsHttpHandler> createHandler)
{
    /// <summary>A server is busy at this many requests in the current and previous second combined.</summary>
    public const int BusyRequestThreshold = 50;

    private static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);

    private readonly HttpMessageInvoker unpooledInvoker = CreateInvoker(createHandler(), lifetime: TimeSpan.Zero);

    // Pooled connections last one minute, so that a DNS change takes effect.
    private readonly HttpMessageInvoker pooledInvoker = CreateInvoker(createHandler(), TimeSpan.FromMinutes(1));

    private readonly Lock gate = new();
    private Dictionary<(string Host, int Port), int> requestsInCurrentSecond = [],
        requestsInPreviousSecond = [];
    private long currentSecondStartedAt;

    /// <param name="request">Must have content. Otherwise the library resends it when its connection closes.</param>
    public Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        HttpWork work,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        var isPooled = !work.NewConnection && CountRequestAndCheckBusy(request.RequestUri!, clock);
        return (isPooled ? pooledInvoker : unpooledInvoker).SendAsync(request, stop);
    }

    private static HttpMessageInvoker CreateInvoker(SocketsHttpHandler handler, TimeSpan lifetime)
    {
        handler.PooledConnectionLifetime = lifetime;

        // The pool checks for idle connections once a second. So no connection stays idle for 2 s, which is the
        // shortest keep-alive timeout of common servers.
        handler.PooledConnectionIdleTimeout = OneSecond;
        return new HttpMessageInvoker(new ConnectionResetHandler(handler));
    }

    private bool CountRequestAndCheckBusy(Uri url, TimeProvider clock)
    {
        var server = (url.IdnHost, url.Port);
        lock (gate)
        {
            if (clock.GetElapsedTime(currentSecondStartedAt) is var elapsed && elapsed >= OneSecond)
            {
                var reused = requestsInPreviousSecond;
                requestsInPreviousSecond = requestsInCurrentSecond;
                requestsInCurrentSecond = reused;
                currentSecondStartedAt = clock.GetTimestamp();
                requestsInCurrentSecond.Clear();
                if (elapsed >= 2 * OneSecond)
                    requestsInPreviousSecond.Clear();
            }

            var current = ++CollectionsMarshal.GetValueRefOrAddDefault(requestsInCurrentSecond, server, out _);
            return current + requestsInPreviousSecond.GetValueOrDefault(server) >= BusyRequestThreshold;
        }
    }
}
