using Akka.Actor;
using Dcron.Actors;
using Dcron.Actors.Membership;
using Dcron.Application.Health;
using Dcron.Node.Configuration;
using Dcron.Node.Discovery;
using Dcron.Node.Hosting;
using Dcron.Node.Telemetry;
using Dcron.Node.Trust;
using Dcron.Runners.Crontabs;
using Dcron.Runners.Shell.Shim;
using Dcron.Storage;
using Serilog.Extensions.Logging;
using ILogger = Serilog.ILogger;

namespace Dcron.Node;

/// <summary>
/// Runs a node until shutdown or a fatal error. It builds a new host whenever the node rejoins its cluster.
/// </summary>
/// <param name="isRestartRequested">Whether a new process follows the stop.</param>
/// <param name="onStarted">Called when the ports and the store are open.</param>
internal sealed class NodeLifecycle(
    Reloader reloader,
    ILogger log,
    LogRing logBuffer,
    Func<bool> isRestartRequested,
    Action? onStarted,
    CancellationToken stopToken
)
{
    private const int MaxRetryDelaySeconds = 60;

    private static readonly TimeSpan UptimeToResetBackoff = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RequestDrainTimeoutWhenDowned = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SlowStepThreshold = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StoreProbeTimeout = TimeSpan.FromSeconds(2);

    private Lazy<OutageState> outageState = null!;
    private StandaloneHost standaloneHost = null!;
    private ProbePort? probePort;
    private bool isStoppingHostOnRequest;

    /// <summary>The services of the latest host.</summary>
    public IServiceProvider? Services { get; private set; }

    public async Task<NodeExitCode> RunAsync(NodeConfig config)
    {
        try
        {
            DataFolderFormat.EnsureSupported(config.DataDir);
            CreateDataDir(config.DataDir);
            foreach (var exposure in Exposure.FindSecurityProblems(config, Environment.IsPrivilegedProcess))
                log.Warning("Security: {Warning:l}", exposure);
            outageState = new(() =>
                new(config.ApplicationLayerOptions, new SerilogLoggerFactory(log).CreateLogger<OutageState>())
            );
            await using var local = await CrontabHost.StartAsync(config, reloader, log);
            if (!config.IsFallback)
                reloader.SaveLastValidSettings(config);
            if (config.HostUsedForName is { } host && host.ResolveHostName(config.DataDir) != host.HostName)
                log.Information(
                    "The host is now named {Host:l}. This node keeps its name, unless you set dcron.node.name",
                    host.HostName
                );
            if (local is null)
                return await RunInClusterWithRetriesAsync(config, null);
            await RunWithCrontabsAsync(config, local);
            return ReportStopped(log);
        }
        catch (OperationCanceledException) when (stopToken.IsCancellationRequested)
        {
            return ReportStopped(log);
        }
        catch (Exception e)
        {
            var start = ToStartException(e);
            if (start is null)
                log.Fatal(e, "dcrond is exiting: {Reason}", e.Message);
            else
                log.Fatal("dcrond cannot start: {Reason}", start.Message);
            return start?.ExitCode ?? NodeExitCode.InternalError;
        }
        finally
        {
            await CloseProbePortAsync();
        }
    }

    // The data directory is created explicitly. If it were created implicitly as the parent of another directory, it
    // would not be private.
    private static void CreateDataDir(string path)
    {
        try
        {
            PrivateFile.CreateFolder(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Components that need the directory report the error. Per-node lines run without it.
        }
    }

    private static StartException? ToStartException(Exception e) =>
        e as StartException ?? PortCheck.ToBindFailureException(e) ?? StoreCheck.FindStoreError(e);

    private async Task RunWithCrontabsAsync(NodeConfig config, CrontabHost local)
    {
        var stopBegan = new Lazy<long>(TimeProvider.System.GetTimestamp);
        await using var stopping = stopToken.Register(() =>
        {
            _ = stopBegan.Value;
            if (BlocksStartsAtSignal(config))
                local.BlockStarts();
            _ = Task.Run(local.Crontabs.LogRunningJobsAtShutdown, CancellationToken.None);
        });
        try
        {
            await RunInClusterWithRetriesAsync(config, local.Crontabs);
        }
        finally
        {
            var timeLeft = config.DrainTimeout - TimeProvider.System.GetElapsedTime(stopBegan.Value);
            await local.DrainAsync(isRestartRequested(), timeLeft);
        }
    }

    // A container is killed soon after SIGTERM, and its replacement may already run the same lines. A machine's service
    // keeps starting its lines instead: nothing else runs them, and a long drain would turn them into misfires.
    // A disposable machine could not report a line that it starts now.
    private bool BlocksStartsAtSignal(NodeConfig config) =>
        !isRestartRequested()
        && (
            config.Crontabs.StandaloneCrontabPath is not null
            || ApplicationContainer.IsDetected
            || config.ActorSettings.ForgetAfter > TimeSpan.Zero
        );

    // Per-node lines must survive any cluster failure, so a node with crontabs retries instead of exiting. Any
    // other node retries only until it has reported that its store is down.
    private async Task<NodeExitCode> RunInClusterWithRetriesAsync(NodeConfig config, NodeCrontabs? crontabs)
    {
        await using var reporting = standaloneHost = new StandaloneHost(reloader, outageState, log);
        long? failingSince = null;
        for (var failures = 1; ; failures++)
        {
            var began = TimeProvider.System.GetTimestamp();
            var reloaded = reloader.NextReload;
            const string removed = "It was removed from its cluster, or could not reach it. Its log has the cause.";
            var failure = new StartException(NodeExitCode.Downed, removed);
            try
            {
                if (config.IsFallback)
                    config = await RecoverFromFallbackConfigAsync(config, reporting);
                if (
                    await RunInClusterAsync(config, crontabs) is var code
                    && (code == NodeExitCode.Ok || crontabs is null)
                )
                    return code;
            }
            catch (Exception e) when (IsJoinFailure(e) && (crontabs is not null || IsUnreportedOutage(e)))
            {
                var start = ToStartException(e);
                failure = start ?? new StartException(NodeExitCode.InternalError, e.Message);
                log.Error(start is null ? e : null, "This node cannot join its cluster: {Reason:l}", failure.Message);
                SqliteFolder.ClosePooledConnections(config.Storage);
            }

            stopToken.ThrowIfCancellationRequested();
            // Do not report a revoked node as a failure. The revocation is intended, and the alert would never be
            // resolved.
            if (TrustAgent.GetRevocationMessage(config) is null)
                await reporting.ReportClusterFailureAsync(config, failure.ExitCode, failure.Message);
            if (TimeProvider.System.GetElapsedTime(began) > UptimeToResetBackoff)
                failures = 1;
            var seconds = Math.Min(failures, MaxRetryDelaySeconds);
            failingSince ??= TimeProvider.System.GetTimestamp();
            if (crontabs is not null)
                log.Warning(
                    "Per-node crontab lines keep running, and their history follows later. "
                        + "Trying to join again in {Seconds} s",
                    seconds
                );
            await reloaded
                .WaitAsync(TimeSpan.FromSeconds(seconds), TimeProvider.System, stopToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stopToken.ThrowIfCancellationRequested();
        }

        bool IsUnreportedOutage(Exception e) =>
            ToStartException(e)?.ExitCode == NodeExitCode.StoreUnavailable
            && (
                failingSince is not { } since
                || TimeProvider.System.GetElapsedTime(since) < reporting.GetTimeToReport(config)
            );
    }

    // A join attempt can fail just as a stop is requested. That stop is still clean, unlike one that fails itself.
    private bool IsJoinFailure(Exception e) =>
        !isStoppingHostOnRequest && !(e is OperationCanceledException && stopToken.IsCancellationRequested);

    private async Task<NodeConfig> RecoverFromFallbackConfigAsync(NodeConfig fallback, StandaloneHost reporting)
    {
        NodeConfig valid;
        try
        {
            valid = reloader.RecoverFromFallbackConfig();
        }
        catch (StartException)
        {
            await OpenProbePortAsync(fallback).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        // Close the standalone host and the probe port, because the valid settings may use other addresses and
        // certificates.
        await reporting.DisposeAsync();
        await CloseProbePortAsync();
        return valid with { ShimCommandLine = fallback.ShimCommandLine };
    }

    // The probe port stays open between join attempts. Otherwise a failed liveness probe would kill the crontab lines.
    private async Task OpenProbePortAsync(NodeConfig config)
    {
        if (config.Hocon.GetInt(NodePorts.ProbePortKey) > 0)
            probePort ??= await ProbePort.OpenAsync(config, log);
    }

    private async Task CloseProbePortAsync()
    {
        if (probePort is not null)
            await probePort.DisposeAsync();
        probePort = null;
    }

    // Reports a step that has no timeout, and therefore never fails, once it takes unusually long.
    private async Task ReportIfSlowAsync(Task step, NodeConfig config, NodeExitCode code, string cause)
    {
        await step.WaitAsync(SlowStepThreshold, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!step.IsCompleted)
            await standaloneHost.ReportClusterFailureAsync(config, code, cause);
    }

    private async Task<NodeExitCode> RunInClusterAsync(NodeConfig config, NodeCrontabs? crontabs)
    {
        await OpenProbePortAsync(config);
        using var certificate = config.Trust is { } trust ? new CertificateMeter(trust, TimeProvider.System) : null;
        NodePorts.EnsureBindable(config, standaloneHost.HoldsHttpPort);
        if (TrustAgent.GetRevocationMessage(config) is not null)
            TerminateRunningJobCommands(config);
        var renewal = TrustAgent.EnsureValidCertificateAsync(config, log, stopToken);
        const string noCertificate = "It is waiting for a new certificate. Check that it can reach a scheduler node.";
        await ReportIfSlowAsync(renewal, config, NodeExitCode.ConfigurationError, noCertificate);
        await renewal;
        SqliteFolder.EnsureMigrationStateMatchesConfig(config.Storage);
        SqliteFolder.MarkIfJournalLost(config.Storage);
        var revocations = Revocations.From(config.Storage);
        await using var etcd = await ManagedEtcd.StartAsync(config.Storage, revocations, log, TimeProvider.System);
        config = config.WithStorage(PostgreSqlStartup.WithNamedSessions(config.Storage));
        await using var abandoned = new AbandonedTransactionMonitor(config.Storage, log);
        var check = () => StoreCheck.RunAsync(config.Storage, CancellationToken.None);
        var checking = etcd?.RunWhenAvailableAsync(check, stopToken) ?? check();
        const string noEtcd = "It is waiting for the managed etcd. Run 'dcrond store status'.";
        if (etcd is not null)
            await ReportIfSlowAsync(checking, config, NodeExitCode.StoreUnavailable, noEtcd);
        foreach (var warning in await checking)
            log.Warning("{Warning}", warning);
        config = config.WithStorage(await PostgreSqlStartup.SkipExistingTableCreationAsync(config.Storage, stopToken));
        using var sqlite = SqliteFolder.HoldJournalOpen(config.Storage);
        await using var pods = config.DiscoversSeeds ? KubernetesPods.Open(config.Hocon) : null;
        if (pods is not null)
        {
            var finder = new SeedFinder(
                config.Seeds,
                config.Trust,
                pods.ListSchedulerAddressesAsync,
                log,
                TimeProvider.System
            );
            config = config with { SeedFinder = finder };
        }
        onStarted?.Invoke();
        while (true)
        {
            var (reason, cause, refusal) = await RunHostAsync(config, crontabs);
            var revoked = TrustAgent.GetRevocationMessage(config) ?? refusal;
            if (reason is CoordinatedShutdown.ClusterDowningReason)
                revoked ??= await RevocationChecker.AskIfRevokedAsync(config, RevocationChecker.QueryTimeout);
            if (revoked is not null)
            {
                config.TrustFiles?.SaveRevocation();
                TerminateRunningJobCommands(config);
                log.Error("{End:l}: {Reason:l}", DescribeExit(config), revoked);
                return NodeExitCode.ConfigurationError;
            }

            if (reason is not RejoinShutdownReason || stopToken.IsCancellationRequested)
                return ReportExit(reason, cause, config, log);
            log.Information("Rejoining the cluster");
        }
    }

    private static string DescribeExit(NodeConfig config) =>
        config.Crontabs.WatchesAnyCrontab ? "This node has left its cluster" : "dcrond is exiting";

    // Terminates the running commands of a revoked node, because it will never return to adopt them.
    private void TerminateRunningJobCommands(NodeConfig config)
    {
        try
        {
            if (config.ActorSettings.ShimFolder is { } folder)
                Shims.TerminateAll(folder);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or SocketException or ArgumentException)
        {
            log.Warning(
                "Cannot reach this node's shims: {Reason:l}. To end their commands, send SIGTERM to {Shim:l}.",
                e.Message,
                ShimProgram.ProcessName
            );
        }
    }

    // Runs one host until it stops, and returns why its actor system shut down.
    private async Task<(CoordinatedShutdown.Reason? Reason, string? Cause, string? Revocation)> RunHostAsync(
        NodeConfig config,
        NodeCrontabs? crontabs
    )
    {
        if (config.SeedFinder is { } finder)
            await finder.WaitForFirstSeedAsync(stopToken);
        var isLinked = await LinkedHost.ShouldRunAsLinkedExecutorAsync(config, log, stopToken);
        await standaloneHost.DisposeAsync();
        using var host = reloader.BuildHost(config, current =>
            isLinked
                ? LinkedHost.Build(current, log, crontabs)
                : NodeHost.Build(current, log, logBuffer, crontabs, outageState)
        );
        Services = host.Services;
        probePort?.TrackHost(host);
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var shutdown = CoordinatedShutdown.Get(system);
        var cause = ShutdownCause.For(system);
        try
        {
            // A restart lets the start finish, because only a started host hands its commands over.
            using var abort = stopToken.Register(() =>
            {
                if (!isRestartRequested())
                    lifetime.StopApplication();
            });
            await host.StartAsync();
        }
        catch (OperationCanceledException)
            when (!stopToken.IsCancellationRequested && shutdown.ShutdownReason is { } reason)
        {
            // The cluster can reject a node before its HTTP server has started. That reason decides the exit code.
            await host.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return (reason, cause.Reason, null);
        }
        catch (Exception e)
            when (crontabs is not null || ToStartException(e)?.ExitCode == NodeExitCode.StoreUnavailable)
        {
            // The process lives on, so actors that did start must release their port and files.
            await host.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        var readiness = host.Services.GetRequiredService<Readiness>();
        var revocation = RevocationChecker.WatchForRevocationUntilJoinedAsync(
            config,
            system,
            () => readiness.IsReady,
            lifetime.ApplicationStopping
        );
        using var stopping = stopToken.Register(() =>
        {
            if (config.HasRole(NodeRoles.Executor) && BlocksStartsAtSignal(config))
                ExecutorShutdown.BlockStarts(system);
            _ = StopAfterUninstallWaitAsync();
        });
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lifetime.ApplicationStopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        isStoppingHostOnRequest = stopToken.IsCancellationRequested;
        var schedulesAndExecutes = config.HasRole(NodeRoles.Scheduler) && config.HasRole(NodeRoles.Executor);
        if (shutdown.ShutdownReason is null && schedulesAndExecutes && await IsStoreFailingAsync(host))
            await ExecutorShutdown.SkipDrainIfIdleAsync(system, crontabs, isRestartRequested(), TimeProvider.System);
        if (isRestartRequested())
            _ = shutdown.Run(RestartShutdownReason.Instance);
        // A downed node waits only briefly for open HTTP requests. They would otherwise wait for an unreachable
        // scheduler and delay the restart that the cluster is waiting for.
        var isDowned = shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason;
        var drainTimeout = isDowned ? RequestDrainTimeoutWhenDowned : Timeout.InfiniteTimeSpan;
        using var stopTimeout = new CancellationTokenSource(drainTimeout, TimeProvider.System);
        var hasReason = isStoppingHostOnRequest || shutdown.ShutdownReason is not null;
        await host.StopAsync(throwBackgroundFaults: !hasReason, stopTimeout.Token);
        return (shutdown.ShutdownReason, cause.Reason, await revocation);

        // The API stays up during the wait, so that an operator can kill a job that never ends.
        async Task StopAfterUninstallWaitAsync()
        {
            if (config.Crontabs.SpoolDirectory is not null && File.Exists(CronHandoverFiles.Uninstalling))
                await ExecutorShutdown.WaitForRunningAttemptsAsync(
                    system,
                    config.ActorSettings.IsAdoptionEnabled ? crontabs : null,
                    TimeProvider.System
                );
            lifetime.StopApplication();
        }
    }

    private static async Task<bool> IsStoreFailingAsync(IHost host)
    {
        var reader = host.Services.GetRequiredService<ClusterHealthReader>();
        var report = await reader.ReadAsync(StoreProbeTimeout, CancellationToken.None, queriesHistory: true);
        return report.Problems.Any(one => one.Code is { Alert: AlertKind.StoreTrouble, StopsHeartbeat: true });
    }

    internal static NodeExitCode ReportExit(
        CoordinatedShutdown.Reason? reason,
        string? cause,
        NodeConfig config,
        ILogger log
    )
    {
        switch (reason)
        {
            case CoordinatedShutdown.ClusterDowningReason:
                cause ??=
                    "this node was removed from the cluster (it was unreachable, on the minority side of a network partition, or its only scheduler restarted)";
                var advice = RevocationChecker.GetRejoinAdvice(config);
                log.Error("{End:l}: {Cause:l}. {Advice:l}", DescribeExit(config), cause, advice);
                return NodeExitCode.Downed;
            case CoordinatedShutdown.ClusterJoinUnsuccessfulReason:
                log.Error(
                    "{End:l}: no seed node responded in time (akka.cluster.shutdown-after-unsuccessful-join-seed-nodes).",
                    DescribeExit(config)
                );
                return NodeExitCode.Downed;
            default:
                // The stop is logged later, after the crontab lines have stopped.
                return config.Crontabs.WatchesAnyCrontab ? NodeExitCode.Ok : ReportStopped(log);
        }
    }

    private static NodeExitCode ReportStopped(ILogger log)
    {
        log.Information("dcrond has stopped");
        return NodeExitCode.Ok;
    }
}
