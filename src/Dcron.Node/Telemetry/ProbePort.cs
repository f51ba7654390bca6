using Dcron.Api.Metrics;
using Dcron.Node.Configuration;
using Dcron.Node.Listeners;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Telemetry;

/// <summary>Whether this host has joined its cluster.</summary>
internal sealed class Readiness
{
    public bool IsReady { get; set; }
}

/// <summary>Serves health and metrics over plain HTTP on <c>dcron.probes.port</c>, for any role. The port is open from
/// before the node joins until it has drained, so that a supervisor does not kill a node that is only
/// waiting.</summary>
internal sealed class ProbePort : IAsyncDisposable
{
    private readonly WebApplication app;
    private volatile Func<bool> isReady = () => false;
    private volatile JobMeters? jobMeters;

    private ProbePort(NodeConfig config, IPEndPoint endpoint, ILogger log)
    {
        var hasMetrics = config.Hocon.GetBoolean("dcron.probes.metrics");
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                kestrel.Listen(endpoint);
            });
        builder.Services.AddSingleton<IHostLifetime, NoSignals>().AddConnectionLimit(ConnectionShares.Probes, log);
        if (hasMetrics)
            builder.Services.AddDcronMetrics(config.Name);
        app = builder.Build();
        if (hasMetrics)
            app.UseDcronMetrics(() => jobMeters);
        app.Run(HandleRequestAsync);
    }

    /// <exception cref="StartException">The port cannot be opened.</exception>
    public static async Task<ProbePort> OpenAsync(NodeConfig config, ILogger log)
    {
        var address = IPAddress.Parse(config.Hocon.GetString(NodePorts.ProbeHostKey));
        var endpoint = new IPEndPoint(address, config.Hocon.GetInt(NodePorts.ProbePortKey));
        PortCheck.EnsureBindable(endpoint, "probe", NodePorts.ProbePortKey, NodePorts.ProbeHostKey);
        var port = new ProbePort(config, endpoint, log);
        await port.app.StartAsync();
        return port;
    }

    /// <summary>Makes the readiness probe and the job metrics report on this host from now on.</summary>
    public void TrackHost(IHost host)
    {
        var readiness = host.Services.GetRequiredService<Readiness>();
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        var crontabs = host.Services.GetService<NodeCrontabs>();
        lifetime.ApplicationStarted.Register(() => jobMeters = host.Services.GetService<JobMeters>());
        lifetime.ApplicationStopped.Register(() => jobMeters = null);
        isReady = () =>
            readiness.IsReady
            && crontabs?.InvalidCrontabError is null
            && !lifetime.ApplicationStopping.IsCancellationRequested;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private Task HandleRequestAsync(HttpContext http)
    {
        (http.Response.StatusCode, var text) = http.Request.Path.Value switch
        {
            "/health/live" => (200, "ok"),
            "/health/ready" => isReady()
                ? (200, "ok")
                : (503, "This node has not joined its cluster yet, has no valid crontab line, or is shutting down."),
            "/metrics" => (
                403,
                "Metrics contain job names and this port is unauthenticated. To serve them here, set dcron.probes.metrics = on."
            ),
            _ => (404, "This port serves /health/live, /health/ready and /metrics."),
        };
        http.Response.ContentType = "text/plain";
        return http.Response.WriteAsync(text + "\n", http.RequestAborted);
    }
}
