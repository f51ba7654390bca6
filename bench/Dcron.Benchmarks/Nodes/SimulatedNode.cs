using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Dcron.Actors;
using Dcron.Actors.Executor;
using Dcron.Actors.Links.Uplinks;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Trust;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using Dcron.Runners;
using Dcron.Runners.Platform;

namespace Dcron.Benchmarks;

/// <summary>A linked executor with the real actors and its own connections, but no start ledger and no port.</summary>
internal sealed class SimulatedNode
{
    public static readonly TimeProvider Clock = new SimulatorClock(TimeSpan.FromSeconds(1));

    // The housekeeping of a crontab's executor sends nothing to the cluster.
    private static readonly TimeProvider LocalClock = new SimulatorClock(TimeSpan.FromSeconds(10));

    private readonly ActorSystem system;
    private readonly DcronSettings settings;
    private readonly IActorRef executor;
    private readonly IActorRef uplink;
    private readonly TaskCompletionSource downed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource hello = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ITimer? trustReports;
    private long trustVersion;

    public SimulatedNode(
        ActorSystem system,
        DcronSettings settings,
        ImmutableSortedDictionary<string, string> tags,
        ClusterContact contact,
        SimulatedShell shell,
        SimulatedCrontab? crontab
    )
    {
        this.system = system;
        this.settings = settings;
        Crontab = crontab;
        trustVersion = contact.Trust?.Current.Cluster.Version ?? 0;
        var self = LinkHosting.CreateLinkedNodeIdentity(settings, tags);
        var peers = new LinkedPeers();
        executor = StartExecutor(system, settings, self.Process, peers, shell, crontab?.Shared);
        var served = new UplinkDependencies(
            executor,
            peers,
            () => hello.TrySetResult(),
            _ => downed.TrySetResult(),
            trust => trustVersion = Math.Max(trustVersion, trust.Version)
        );
        uplink = system.ActorOf(
            Props.Create<UplinkActor>(contact, new LinkCall(self, 0, 0), served, TimeProvider.System)
        );
    }

    public SimulatedCrontab? Crontab { get; }

    public static string GetName(int number) => $"worker-{number:00000}";

    public static IActorRef StartExecutor(
        ActorSystem system,
        DcronSettings settings,
        Incarnation self,
        IPeers peers,
        SimulatedShell shell,
        NodeCrontabs? crontabs
    )
    {
        // Reading /proc once a second for every executor would take a third of a core.
        var runners = new RunnerSet(new NoopRunner(), shell) { MeasureOpenFiles = _ => null };
        return system.ActorOf(
            Props.Create(() =>
                new ExecutorActor(
                    settings,
                    self,
                    peers,
                    runners,
                    peers.IsLocalPlannerOnly ? LocalClock : Clock,
                    new BootClock(),
                    null,
                    crontabs
                )
            )
        );
    }

    /// <summary>Sends what a real node's trust agent sends.</summary>
    public void StartTrustReports(NodeTrust trust, string address)
    {
        var authority = CertificateChains.GetSubjectName(trust.Current.Roots[^1]);
        var report = new TrustReport(
            settings.NodeName,
            Pem.Export([trust.Certificate]),
            trustVersion,
            authority,
            address,
            ""
        );
        trustReports = Clock.CreateTimer(
            _ => uplink.Tell(report with { Version = trustVersion }, ActorRefs.Nobody),
            null,
            TrustClient.ReportInterval,
            TrustClient.ReportInterval
        );
    }

    public void ForgetHello() => hello = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public async Task WaitForHelloAsync()
    {
        await Task.WhenAny(downed.Task, hello.Task);
        if (downed.Task.IsCompleted)
            throw new BenchException($"{settings.NodeName} was downed");
    }

    /// <summary>Shuts down gracefully.</summary>
    public async Task StopAsync()
    {
        await executor.Ask<WorkStopped>(StopWork.Instance);
        if (Crontab is not null)
            await CrontabDrain.WaitAsync(Crontab.Shared, settings, Clock);
        await uplink.Ask<Done>(new LinkShutdown(await executor.Ask<DateTimeOffset>(AskStopTime.Instance)));
        if (trustReports is not null)
            await trustReports.DisposeAsync();
        system.Stop(uplink);
        system.Stop(executor);
        Crontab?.Dispose();
    }
}
