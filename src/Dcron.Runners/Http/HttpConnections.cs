using System.Runtime.InteropServices;
using Dcron.Core.Work;
using Dcron.HttpHandlers;

namespace Dcron.Runners.Http;

/// <summary>
/// The connections of all jobs with the same TLS options. A request normally gets a new one: a server may close an idle connection just as a
/// request sets out on it, and nobody could tell whether that arrived. But each closed connection blocks a local port for a minute, so the
/// requests to a busy server share connections.
/// </summary>
/// <param name="createHandler">Called twice.</param>
internal sealed class HttpConnections(Func<SocketsHttpHandler> createHandler)
{
    /// <summary>A server is busy from this many requests in the current and the previous second.</summary>
    public const int BusyFrom = 50;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly HttpMessageInvoker fresh = Invoker(createHandler(), lifetime: TimeSpan.Zero);

    // The lifetime lets a change in DNS take effect.
    private readonly HttpMessageInvoker shared = Invoker(createHandler(), lifetime: TimeSpan.FromMinutes(1));

    private readonly Lock gate = new();
    private Dictionary<(string Host, int Port), int> current = [], previous = [];
    private long secondBegan;

    /// <param name="request">It must have content, or the library would send it again when its connection is closed.</param>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, HttpWork work, TimeProvider clock, CancellationToken stop) =>
        (!work.NewConnection && CountsAsBusy(request.RequestUri!, clock) ? shared : fresh).SendAsync(request, stop);

    private static HttpMessageInvoker Invoker(SocketsHttpHandler handler, TimeSpan lifetime)
    {
        handler.PooledConnectionLifetime = lifetime;

        // It is checked once a second, so no connection is idle for 2 s, which is the shortest keep-alive of common servers.
        handler.PooledConnectionIdleTimeout = Second;
        return new HttpMessageInvoker(new ConnectionResetHandler(handler));
    }

    private bool CountsAsBusy(Uri url, TimeProvider clock)
    {
        var server = (url.IdnHost, url.Port);
        lock (gate)
        {
            if (clock.GetElapsedTime(secondBegan) is var elapsed && elapsed >= Second)
            {
                (previous, current, secondBegan) = (current, previous, clock.GetTimestamp());
                current.Clear();
                if (elapsed >= 2 * Second) previous.Clear();
            }

            return ++CollectionsMarshal.GetValueRefOrAddDefault(current, server, out _) + previous.GetValueOrDefault(server) >= BusyFrom;
        }
    }
}
