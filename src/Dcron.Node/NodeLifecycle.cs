using System.Net.Sockets;
using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Api.Ops;
using Dcron.Node.Configuration;
using Dcron.Node.Discovery;
using Dcron.Node.Hosting;
using Dcron.Node.Telemetry;
using Dcron.Node.Trust;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;
using Dcron.Storage;
using Dcron.Storage.Managed;
using Dcron.Storage.Sql;
using ILogger = Serilog.ILogger;

namespace Dcron.Node;

/// <summary>Runs a node until shutdown or a fatal error. It builds a new host whenever the node rejoins its cluster.</summary>
/// <param name="isRestart">Whether a new process follows the stop.</param>
/// <param name="started">Called when the ports and the store are open.</param>
internal sealed class NodeLifecycle(Reloader reloader, ILogger log, LogRing ring, Func<bool> isRestart, Action? started, CancellationToken stop)
{
    private const int MaxRetrySeconds = 60;

    private static readonly TimeSpan HealthyAfter = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LastAnswers = TimeSpan.FromMilliseconds(500);

    /// <summary>Of the latest host.</summary>
    public IServiceProvider? Services { get; private set; }

    public async Task<NodeExitCode> RunAsync(NodeConfig config)
    {
        try
        {
            DataFolderFormat.Check(config.DataDir);
            await using var local = await CrontabHost.StartAsync(config, reloader, log);
            var inCluster = () => RunInClusterAsync(config, local?.Crontabs);
            if (local is null) return await inCluster();
            await using var stopping = stop.Register(() => local.BeginStop(isRestart()));
            await RetryAsync(inCluster);
            return NodeExitCode.Ok;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return ExitCodeOf(null, null, config, log);
        }
        catch (Exception e)
        {
            var start = Explain(e);
            if (start is null) log.Fatal(e, "dcrond is exiting: {Reason}", e.Message);
            else log.Fatal("dcrond cannot start: {Reason}", start.Message);
            return start?.Code ?? NodeExitCode.Internal;
        }
    }

    private static StartException? Explain(Exception e) => e as StartException ?? PortCheck.Explain(e) ?? StoreCheck.Explain(e);

    // Plain crontab lines must outlast every failure of the cluster, so such a node retries where another exits.
    private async Task RetryAsync(Func<Task<NodeExitCode>> inCluster)
    {
        for (var failures = 1; ; failures++)
        {
            var began = TimeProvider.System.GetTimestamp();
            try
            {
                if (await inCluster() == NodeExitCode.Ok) return;
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                var start = Explain(e);
                log.Error(start is null ? e : null, "This node cannot join its cluster: {Reason:l}", (start ?? e).Message);
            }

            if (TimeProvider.System.GetElapsedTime(began) > HealthyAfter) failures = 1;
            var seconds = Math.Min(failures, MaxRetrySeconds);
            log.Warning("Plain crontab lines keep running, and their history follows later. Trying to join again in {Seconds} s", seconds);
            await Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System, stop);
        }
    }

    private async Task<NodeExitCode> RunInClusterAsync(NodeConfig config, NodeCrontabs? crontabs)
    {
        await using var probes = config.Hocon.GetInt(NodePorts.ProbePortKey) > 0 ? await ProbePort.OpenAsync(config) : null;
        using var certificate = config.Trust is { } trust ? new CertificateMeter(trust, TimeProvider.System) : null;
        NodePorts.Check(config);
        if (TrustAgent.RevocationOf(config) is not null) EndCommands(config);
        await TrustAgent.PrepareAsync(config, log, stop);
        SqliteFolder.CheckStart(config.Storage);
        await using var etcd = await ManagedEtcd.StartAsync(config.Storage, Revocations.Of(config.Storage), log, TimeProvider.System);
        config = config.With(PostgreSqlStart.WithNamedSessions(config.Storage));
        await using var abandoned = new AbandonedTransactions(config.Storage, log);
        var check = () => StoreCheck.RunAsync(config.Storage, CancellationToken.None);
        foreach (var warning in await (etcd?.WhenItServesAsync(check, stop) ?? check())) log.Warning("{Warning}", warning);
        config = config.With(await PostgreSqlStart.WithTablesLeftAloneAsync(config.Storage, stop));
        using var sqlite = SqliteFolder.Hold(config.Storage);
        await using var pods = config.FindsSeeds ? KubernetesPods.Open(config.Hocon) : null;
        if (pods is not null) config = config with { SeedFinder = new SeedFinder(config.Seeds, config.Trust, pods.ListAsync, log, TimeProvider.System) };
        started?.Invoke();
        while (true)
        {
            var (reason, cause, refusal) = await RunHostAsync(config, probes, crontabs);
            var revoked = TrustAgent.RevocationOf(config) ?? refusal;
            if (reason is CoordinatedShutdown.ClusterDowningReason) revoked ??= await RevocationNotice.AskIfRevokedAsync(config, RevocationNotice.AskFor);
            if (revoked is not null)
            {
                config.TrustFiles?.SaveRevocation();
                EndCommands(config);
                log.Error("{End:l}: {Reason:l}", EndOf(config), revoked);
                return NodeExitCode.Configuration;
            }

            if (reason is not Rejoining || stop.IsCancellationRequested) return ExitCodeOf(reason, cause, config, log);
            log.Information("Rejoining the cluster");
        }
    }

    private static string EndOf(NodeConfig config) => config.Crontabs.WatchesAny ? "This node has left its cluster" : "dcrond is exiting";

    // A revoked node does not return to adopt them.
    private void EndCommands(NodeConfig config)
    {
        try
        {
            if (config.ActorSettings.ShimFolder is { } folder) Shims.TerminateAll(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException or ArgumentException)
        {
            log.Warning("Cannot reach this node's shims: {Reason:l}. To end their commands, send SIGTERM to {Shim:l}.", e.Message, ShimProgram.ProcessName);
        }
    }

    // Why its actors were shut down.
    private async Task<(CoordinatedShutdown.Reason? Reason, string? Cause, string? Revocation)> RunHostAsync(
        NodeConfig config, ProbePort? probes, NodeCrontabs? crontabs)
    {
        if (config.SeedFinder is { } finder) await finder.WaitAsync(stop);
        var isLinked = await LinkedHost.IsChosenAsync(config, log, stop);
        using var host = reloader.Build(config, current => isLinked ? LinkedHost.Build(current, log, crontabs) : NodeHost.Build(current, log, ring, crontabs));
        Services = host.Services;
        probes?.Follow(host);
        try
        {
            await host.StartAsync();
        }
        catch when (crontabs is not null)
        {
            // The process lives on, so actors that did start must release their port and files.
            await host.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        var system = host.Services.GetRequiredService<ActorSystem>();
        var shutdown = CoordinatedShutdown.Get(system);
        var cause = ShutdownCause.Of(system);
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        var readiness = host.Services.GetRequiredService<Readiness>();
        var revocation = RevocationNotice.WatchJoinAsync(config, system, () => readiness.IsReady, lifetime.ApplicationStopping);
        using var stopping = stop.Register(() =>
        {
            if (isRestart()) _ = shutdown.Run(Restarting.Instance);
            lifetime.StopApplication();
        });
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lifetime.ApplicationStopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        // Open requests of a downed node wait for a scheduler that it will not hear again, and the cluster waits for its next process.
        var isDowned = shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason;
        using var patience = new CancellationTokenSource(isDowned ? LastAnswers : Timeout.InfiniteTimeSpan, TimeProvider.System);
        await host.StopAsync(patience.Token);
        return (shutdown.ShutdownReason, cause.Reason, await revocation);
    }

    internal static NodeExitCode ExitCodeOf(CoordinatedShutdown.Reason? reason, string? cause, NodeConfig config, ILogger log)
    {
        switch (reason)
        {
            case CoordinatedShutdown.ClusterDowningReason:
                cause ??= "this node was removed from the cluster (it was unreachable, or on the minority side of a network partition)";
                log.Error("{End:l}: {Cause:l}. {Advice:l}", EndOf(config), cause, RevocationNotice.AdviceTo(config));
                return NodeExitCode.Downed;
            case CoordinatedShutdown.ClusterJoinUnsuccessfulReason:
                log.Error("{End:l}: no seed node responded in time (akka.cluster.shutdown-after-unsuccessful-join-seed-nodes).", EndOf(config));
                return NodeExitCode.Downed;
            default:
                log.Information("dcrond has stopped");
                return NodeExitCode.Ok;
        }
    }
}
