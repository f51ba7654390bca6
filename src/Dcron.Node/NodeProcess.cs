using Dcron.Core.Schedules;
using Dcron.Node.Configuration;
using Dcron.Node.Hosting;
using Dcron.Node.Logging;
using Dcron.Node.Telemetry;
using Dcron.Node.Windows;
using Dcron.Runners.Shell.Shim;

namespace Dcron.Node;

/// <summary>Sets up what a node needs once per process, such as its log and signals, and runs it.</summary>
internal static class NodeProcess
{
    /// <summary>Starting a process blocks a thread. With the default of one thread per core, launches in the same
    /// second queue up. The slowest of 100 launches is then 50 ms late (100 ms during a failover), compared with 10 ms
    /// at this minimum.</summary>
    private const int MinWorkerThreads = 16;

    /// <param name="load">Reads the configuration again, for a reload.</param>
    /// <param name="start">Reads the configuration as the next process would, to validate it before a restart.</param>
    public static async Task<NodeExitCode> RunAsync(
        NodeConfig config,
        Func<NodeConfig> load,
        Func<NodeConfig> start,
        ReloadSignals? hangUps,
        WindowsServiceHooks? service
    )
    {
        ThreadPool.GetMinThreads(out var threads, out var forInput);
        ThreadPool.SetMinThreads(Math.Max(threads, MinWorkerThreads), forInput);
        using var memoryTrimmer = new IdleMemoryTrimmer(TimeProvider.System);
        using var collectionPacer = new CollectionPacer(TimeProvider.System);
        var ring = new LogRing();
        var levels = new LogLevels(config);
        await using var export = config.Telemetry is { } telemetry ? new OtlpExport(config, telemetry) : null;
        await using var log = NodeLog.Create(config, ring, ofService: service is not null, export?.LogSink, levels);
        export?.Start(log);
        log.Information(
            "Starting dcrond {Version:l}: node {Name:l}, roles {Roles:l}, data in {DataDir:l}",
            Release.Version,
            config.Name,
            string.Join(", ", config.Roles),
            Path.GetFullPath(config.DataDir)
        );
        foreach (var warning in config.Warnings)
            log.Warning("{Warning}", warning);
        await using var zoneUpdates = TimeZones.FollowUpdates(TimeProvider.System, id =>
            log.Information("Loaded new rules for time zone {Zone:l}", id)
        );
        var reloader = new Reloader(config, load, levels, log);
        var systemd = new SystemdNotifier();
        // Under systemd, a restart is never refused, because systemd cannot cancel it. It would wait for its stop
        // timeout, and then kill the node together with its jobs.
        var mayRestart = () => systemd.IsEnabled || reloader.ValidateConfigForRestart(start);
        using var signals = new StopSignals(log, mayRestart, service?.StopToken ?? default);
        // systemd kills a process that lives on after this report. A host that stops must not send it, because the
        // process may then rejoin, retry its start or go on running crontabs.
        await using var stopReport = signals.StoppingToken.Register(() => systemd.Notify(ServiceState.Stopping));
        hangUps?.SetReloadHandler(reloader.Reload, log);
        if (!OperatingSystem.IsWindows())
            config = config with { ShimCommandLine = ShimProgram.CommandLine };
        var node = new NodeLifecycle(
            reloader,
            log,
            ring,
            () => signals.IsRestartRequested,
            service?.OnStarted,
            signals.StoppingToken
        );
        return await node.RunAsync(config);
    }
}
