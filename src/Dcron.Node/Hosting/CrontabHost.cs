using Akka.Actor;
using Dcron.Actors;
using Dcron.Node.Configuration;
using Dcron.Node.Logging;
using Dcron.Node.Spool;
using Dcron.Runners.Crontabs;
using Serilog.Extensions.Logging;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Hosting;

/// <summary>Runs a node's watched crontabs. It starts before the cluster host and outlives it, so per-node lines run
/// without a cluster.</summary>
internal sealed class CrontabHost : IAsyncDisposable
{
    private static readonly TimeSpan MinDrainTimeout = TimeSpan.FromSeconds(5);

    private readonly IHost host;
    private readonly SpoolServer? spoolServer;
    private readonly NodeConfig config;

    private CrontabHost(IHost host, NodeConfig config, NodeCrontabs crontabs, SpoolServer? spool)
    {
        this.host = host;
        this.config = config;
        Crontabs = crontabs;
        spoolServer = spool;
    }

    public NodeCrontabs Crontabs { get; }

    /// <summary>Returns null if the node watches no crontabs.</summary>
    public static async Task<CrontabHost?> StartAsync(NodeConfig config, Reloader reloader, ILogger log)
    {
        var folder = config.CrontabStateFolder;
        if (!config.Crontabs.WatchesAnyCrontab)
        {
            if (CrontabHosting.ReleaseLocalShims(config.ActorSettings, folder))
                log.Warning(
                    "This node has stopped watching crontabs. Lines that were running continue, but their results will not be recorded"
                );
            else if (LastValidSettings.Read(config.DataDir)?.NodeName == config.Name)
                log.Warning(
                    "This node has stopped watching crontabs, because dcron.crontabs names none. Their lines no longer run"
                );
            return null;
        }

        var builder = Host.CreateEmptyApplicationBuilder(null);
        var clock = TimeProvider.System;
        var crontabLog = new SerilogLoggerFactory(log).CreateLogger("Crontab");
        var crontabs = new NodeCrontabs(crontabLog)
        {
            Settings = config.Crontabs,
            IsReturningToCron = () =>
                config.Crontabs.SpoolDirectory is not null && File.Exists(CronHandoverFiles.CronReturns),
        };
        builder
            .Services.Configure<HostOptions>(options =>
                options.ShutdownTimeout = config.DrainTimeout + NodeHost.ShutdownMargin
            )
            .AddSingleton(reloader.ProcessConfig)
            .AddAkka("crontabs", (akka, services) =>
                akka.AddHocon(config.Hocon, HoconAddMode.Prepend)
                    .WithAwaitedTerminationCallbacks()
                    .WithNodeLog(log, services)
                    .WithConfigReloads(config, services)
                    .WithLocalJobs(config.ActorSettings, crontabs, folder, CreateWatcher, clock)
            );
        var host = builder.Build();
        await host.StartAsync();
        var started = new CrontabHost(host, config, crontabs, SpoolServer.Start(config.Crontabs, log, clock));
        var paths = config
            .Crontabs.SystemPaths.Append(config.Crontabs.SpoolDirectory)
            .Append(config.Crontabs.StandaloneCrontabPath)
            .OfType<string>();
        log.Information("Watching crontabs: {Paths:l}", string.Join(", ", paths));
        // Report readiness without waiting for the cluster, which may only become reachable through an @reboot line.
        new SystemdNotifier().Notify(ServiceState.Ready);
        return started;

        CrontabWatcher CreateWatcher() => new(config.Crontabs, config.Name, folder, clock);
    }

    public void BlockStarts() => ExecutorShutdown.BlockStarts(host.Services.GetRequiredService<ActorSystem>());

    /// <summary>Drains after the cluster host has stopped. Both share one drain timeout, so crontabs do not prolong a
    /// shutdown.</summary>
    /// <param name="isRestart">If true, running commands are left to the next process when adoption is enabled.</param>
    public Task DrainAsync(bool isRestart, TimeSpan timeLeft) =>
        ExecutorShutdown.ShutDownWithTimeoutAsync(
            host.Services.GetRequiredService<ActorSystem>(),
            isRestart || Crontabs.IsReturningToCron(),
            timeLeft > MinDrainTimeout ? timeLeft : MinDrainTimeout,
            TimeProvider.System
        );

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        if (spoolServer is not null)
            await spoolServer.DisposeAsync();
        host.Dispose();
        if (Crontabs.IsReturningToCron())
            CrontabHosting.ReleaseLocalShims(config.ActorSettings, config.CrontabStateFolder);
        Crontabs.Dispose();
    }
}
