using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection.Extensions;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Listeners;

/// <summary>Applies a <see cref="ConnectionLimit"/> to a web server. Kestrel's own limit lets idle clients lock others
/// out, and is checked on the thread pool, which a burst of connections outruns.</summary>
internal static class HttpConnectionLimit
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    /// <param name="share">One of the <see cref="ConnectionShares"/>.</param>
    public static IServiceCollection AddConnectionLimit(
        this IServiceCollection services,
        Func<int, int> share,
        ILogger log
    ) =>
        services
            .RemoveAll<IConnectionListenerFactory>()
            .AddSingleton<SocketTransportFactory>()
            .AddSingleton<IConnectionListenerFactory>(provider => new ListenerFactory(
                provider.GetRequiredService<SocketTransportFactory>(),
                share,
                log
            ))
            .AddSingleton<IStartupFilter, RequestTracker>();

    private sealed class ListenerFactory(SocketTransportFactory sockets, Func<int, int> share, ILogger log)
        : IConnectionListenerFactory
    {
        private long? lastWarningAt;

        public async ValueTask<IConnectionListener> BindAsync(
            EndPoint endpoint,
            CancellationToken cancellationToken = default
        )
        {
            var limit = new ConnectionLimit(share, count => Warn(endpoint, count));
            return new Listener(await sockets.BindAsync(endpoint, cancellationToken), limit);
        }

        private void Warn(EndPoint endpoint, int count)
        {
            if (lastWarningAt is { } at && TimeProvider.System.GetElapsedTime(at) < WarningInterval)
                return;
            lastWarningAt = TimeProvider.System.GetTimestamp();
            log.Warning(
                "{Endpoint:l} has reached its limit of {Count} connections, and is closing the oldest. "
                    + "Look for a client that leaves connections open, and check the open file limit (LimitNOFILE, ulimit -n)",
                endpoint.ToString(),
                count
            );
        }
    }

    private sealed class Listener(IConnectionListener sockets, ConnectionLimit limit) : IConnectionListener
    {
        public EndPoint EndPoint => sockets.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await sockets.AcceptAsync(cancellationToken) is { } connection)
            {
                var socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
                if (limit.TryAdmit(socket, connection.Abort) is { } slot)
                {
                    connection.Features.Set(slot);
                    _ = connection.ConnectionClosed.Register(slot.Dispose);
                    return connection;
                }

                connection.Abort();
                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) =>
            sockets.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => sockets.DisposeAsync();
    }

    private sealed class RequestTracker : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
            app => next(app.Use(TrackAsync));

        private static async Task TrackAsync(HttpContext http, RequestDelegate next)
        {
            var slot = http.Features.GetRequiredFeature<ConnectionLimit.Slot>();
            slot.MarkBusy();
            try
            {
                await next(http);
            }
            finally
            {
                slot.MarkIdle();
            }
        }
    }
}
