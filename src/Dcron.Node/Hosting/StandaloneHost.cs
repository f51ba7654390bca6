using Dcron.Actors.Alerts;
using Dcron.Api;
using Dcron.Application.Health;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Listeners;
using Dcron.Node.Telemetry;
using Dcron.Node.Trust;
using Serilog;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Hosting;

/// <summary>Serves the HTTP port and sends alerts while the cluster host cannot start. The two hosts never run at the
/// same time. A node without the API or scheduler role does neither, and the cluster reports it as missing.</summary>
internal sealed class StandaloneHost(Reloader reloader, Lazy<OutageState> outageState, ILogger log) : IAsyncDisposable
{
    private StandaloneStatus? status;
    private IHost? alertsHost;
    private IDisposable? reloadSubscription;
    private WebApplication? webApp;

    public bool HoldsHttpPort => webApp is not null;

    /// <summary>How long a node that is going to exit must stay up, so that someone learns why.</summary>
    public TimeSpan GetTimeToReport(NodeConfig config) =>
        alertsHost?.Services.GetRequiredService<AlertDependencies>() is { HasChannels: true } alerting
            ? config.Alerts.OutageGracePeriod + alerting.Policy.GroupWait + TimeSpan.FromSeconds(30)
            : TimeSpan.FromSeconds(HoldsHttpPort ? 10 : 0);

    /// <inheritdoc cref="StandaloneStatus.SetFailure"/>
    public async Task ReportClusterFailureAsync(NodeConfig config, NodeExitCode code, string cause)
    {
        (status ??= new StandaloneStatus(config.Name, config.Crontabs.WatchesAnyCrontab)).SetFailure(code, cause);
        try
        {
            if (config.HasRole(NodeRoles.Api) || config.HasRole(NodeRoles.Scheduler))
                alertsHost ??= await StartAlertsAsync(config, status);
            if (config.HasRole(NodeRoles.Api) && !config.LacksCertificate)
                webApp ??= await TryListenAsync(config, status);
        }
        catch (Exception e)
        {
            // A reporting failure must not stop the crontab lines.
            log.Error(e, "Cannot report that this node runs without its cluster: {Reason:l}", e.Message);
        }
    }

    /// <summary>Stops the host. The next report starts it again.</summary>
    public async ValueTask DisposeAsync()
    {
        reloadSubscription?.Dispose();
        if (webApp is not null)
            await webApp.DisposeAsync();
        if (alertsHost is not null)
            await alertsHost.StopAsync(throwBackgroundFaults: false);
        alertsHost?.Dispose();
        reloadSubscription = null;
        webApp = null;
        alertsHost = null;
    }

    private async Task<IHost> StartAlertsAsync(NodeConfig config, StandaloneStatus probe)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder
            .Services.AddSerilog(log)
            .AddSingleton<IHostLifetime, NoSignals>()
            .AddSingleton(TimeProvider.System)
            .AddSingleton(config.ActorSettings)
            .AddSingleton<IOutageProbe>(probe)
            .AddOutageAlerts(config, outageState);
        var host = builder.Build();
        var settings = host.Services.GetRequiredService<Reloadable<AlertSettings>>();
        reloadSubscription = reloader.ProcessConfig.Subscribe(current => settings.Set(current.Alerts));
        await host.StartAsync();
        return host;
    }

    // Listening may fail, because the port or its certificate may be the cause of the reported failure.
    private async Task<WebApplication?> TryListenAsync(NodeConfig config, StandaloneStatus status)
    {
        var builder = WebApplication.CreateEmptyBuilder(new() { ContentRootPath = AppContext.BaseDirectory });
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel =>
            {
                kestrel.AddServerHeader = false;
                HttpsListener.Listen(kestrel, config);
            });
        builder.Services.AddSingleton<IHostLifetime, NoSignals>().AddConnectionLimit(ConnectionShares.Http, log);
        WebApplication? app = null;
        try
        {
            app = builder.Build();
            var tokens = config.Access.IsAuthenticationRequired
                ? new OfflineTokens(config.DataDir, TimeProvider.System)
                : null;
            app.UseStandaloneApi(NodeHost.CreateApiSettings(config), status, tokens);
            await app.StartAsync();
            return app;
        }
        catch (Exception e) when (e is IOException or SocketException or TrustException)
        {
            if (app is not null)
                await app.DisposeAsync();
            return null;
        }
    }
}
