using Akka;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Client;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Links.Gateway;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Trust;
using Dcron.Actors.Upgrades;
using Dcron.Actors.Watchdog;
using Dcron.Actors.Wire;
using Dcron.Runners.Attempts;
using Dcron.Runners.Connectors;
using Dcron.Runners.Policy;

namespace Dcron.Actors;

/// <summary>One extension for each part of a cluster member. Actors start in the order of the calls, and later parts
/// find earlier ones in the actor registry. The scheduler and its features are in
/// <see cref="SchedulerHosting"/>.</summary>
public static class DcronHosting
{
    private static readonly TimeSpan DeregisterTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan DetachTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Adds the actors that every member runs. Call it first.</summary>
    /// <param name="members">The store of the membership table, or null if this node uses none.</param>
    public static AkkaConfigurationBuilder WithMembership(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        ClusterContact contact,
        IMemberStore? members,
        TimeProvider clock
    ) =>
        builder
            .AddHocon(DcronSerialization.BuildConfig(), HoconAddMode.Prepend)
            .AddHocon(LinkDispatcher.Hocon, HoconAddMode.Prepend)
            .AddHocon(ShutdownDrain.CreateShutdownConfig(settings), HoconAddMode.Prepend)
            .WithActors(
                (system, registry) =>
                {
                    // Start the mediator first, or it misses messages published before it exists.
                    DistributedPubSub.Get(system);
                    var managerPath = $"/user/{SchedulerHosting.SingletonManagerName}";
                    var proxyPath = $"/user/{SchedulerHosting.ProxyName}";
                    var failover = Props.Create(() => new SingletonFailover(managerPath, proxyPath));
                    system.EventStream.Subscribe(system.ActorOf(failover, "succession"), typeof(MembershipMode));
                    var membership = members is null
                        ? null
                        : StartMembership(system, settings, contact, members, clock);
                    if (membership is not null)
                        registry.Register<MembershipActor>(membership);
                    Func<IEnumerable<string>> seeds = () => contact.RefreshSeeds();
                    if (!Cluster.Get(system).SelfRoles.Contains(NodeRoles.Scheduler))
                        system.ActorOf(
                            Props.Create(() => new EvictionDetector(seeds, clock)),
                            ClusterPeers.MembershipName
                        );
                    else if (membership is null)
                        system.ActorOf(Props.Create<MembershipResponder>(), ClusterPeers.MembershipName);
                    var directory = Props.Create(() => new NodeDirectoryActor(clock, membership));
                    registry.Register<NodeDirectoryActor>(system.ActorOf(directory, ClusterPeers.NodeDirectoryName));
                    system.ActorOf(Props.Create(() => new ProfileAnnouncer(clock)), "profile");
                    var probe = settings.FastCrashDetection ? new PortProbe(clock) : null;
                    system.ActorOf(Props.Create(() => new CrashDetector(probe, clock)), ClusterPeers.CrashDetectorName);
                }
            );

    /// <summary>Starts the history writer, on scheduler nodes.</summary>
    public static AkkaConfigurationBuilder WithHistory(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        PackedHistory store,
        FormatGate formats,
        TimeProvider clock
    ) =>
        builder.WithActors(
            (system, _) =>
            {
                store.PackingRule = PackingRule.ForCluster(
                    system,
                    settings.HistoryCompressionThreshold,
                    formats,
                    clock
                );
                var props = Props.Create(() => new HistoryActor(store, clock, settings.HistoryMaxAge, formats));
                system.ActorOf(props, ClusterPeers.HistoryName);
            }
        );

    /// <summary>Starts the watchdog, on scheduler nodes.</summary>
    public static AkkaConfigurationBuilder WithWatchdog(this AkkaConfigurationBuilder builder, TimeProvider clock) =>
        builder.WithActors(
            (system, _) =>
            {
                var mediator = DistributedPubSub.Get(system).Mediator;
                Func<string, bool> isSpokesman = new ClusterPeers(system).IsOldestSchedulerExcluding;
                Action<Update> publish = update =>
                    mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([update])));
                var props = Props.Create(() => new WatchdogActor(clock, isSpokesman, publish));
                var watchdog = system.ActorOf(props, ClusterPeers.WatchdogName);
                // A leaving node gets no more heartbeats, which is no reason for an alarm.
                CoordinatedShutdown
                    .Get(system)
                    .AddTask(CoordinatedShutdown.PhaseClusterLeave, "stop-watchdog", () =>
                    {
                        system.Stop(watchdog);
                        return Task.FromResult(Akka.Done.Instance);
                    });
            }
        );

    public static AkkaConfigurationBuilder WithExecutor(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        ExecutionTraces? traces,
        TimeProvider clock,
        NodeCrontabs? crontabs = null
    ) =>
        builder.WithActors(
            (system, _) =>
            {
                var self = new Incarnation(Cluster.Get(system).SelfUniqueAddress.Uid);
                var executor = StartExecutor(system, settings, self, new ClusterPeers(system), traces, clock, crontabs);
                ShutdownDrain.RegisterStopTimeReport(system, executor, stoppedBy =>
                    ShutdownDrain.ReportStopAsync(system, self, stoppedBy)
                );
            }
        );

    /// <summary>Adds Dcron's own transport, and the gateway for linked executors. Requires the scheduler's
    /// proxy.</summary>
    public static AkkaConfigurationBuilder WithTransport(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        NodeTrust? trust,
        TimeProvider clock
    )
    {
        var gateway = settings.AcceptsLinkedExecutors
            ? new TaskCompletionSource<IActorRef>(TaskCreationOptions.RunContinuationsAsynchronously)
            : null;
        builder
            .AddHocon(RemotingSetup.Config, HoconAddMode.Prepend)
            .AddSetup(new RemotingSetup(trust, clock, gateway?.Task));
        if (gateway is null)
            return builder;
        return builder.WithActors(
            (system, registry) =>
            {
                var history = system.ActorSelection($"/user/{ClusterPeers.HistoryName}");
                var membership = registry.TryGet<MembershipActor>(out var own) ? own : null;
                var directory = registry.Get<NodeDirectoryActor>();
                var scheduler = registry.Get<SchedulerProxy>();
                var neighbours = new GatewayDependencies(directory, history, scheduler, membership, trust);
                var props = Props.Create(() => new GatewayActor(settings, neighbours, clock, new BootClock()));
                gateway.SetResult(system.ActorOf(props, ClusterPeers.GatewayName));
            }
        );
    }

    /// <summary>Starts the actor that maintains the read model of all jobs, on API nodes.</summary>
    public static void StartProjection(
        ActorSystem system,
        IReadOnlyActorRegistry registry,
        JobProjection projection,
        TimeProvider clock
    )
    {
        var scheduler = registry.Get<SchedulerProxy>();
        system.ActorOf(Props.Create(() => new ProjectionActor(projection, scheduler, clock)), ProjectionActor.Name);
    }

    /// <summary>Creates the client of a running node.</summary>
    /// <param name="projection">The read model to refresh after changes, or null if the node has none.</param>
    public static IDcronClient CreateClient(
        ActorSystem system,
        IReadOnlyActorRegistry registry,
        DcronSettings settings,
        TimeProvider clock,
        JobProjection? projection = null
    )
    {
        var scheduler = registry.Get<SchedulerProxy>();
        var directory = registry.Get<NodeDirectoryActor>();
        var peers = new ClusterPeers(system);
        return new DcronClient(scheduler, directory, peers, settings.ClientTimeout, clock, projection);
    }

    private static IActorRef StartMembership(
        ActorSystem system,
        DcronSettings settings,
        ClusterContact contact,
        IMemberStore store,
        TimeProvider clock
    )
    {
        var cluster = Cluster.Get(system);
        var incarnation = new Incarnation(cluster.SelfUniqueAddress.Uid);
        var self = new ListedNode(incarnation, settings.NodeName, ClusterMembers.AddressOf(cluster.SelfAddress));
        var mayPause = system.Settings.Config.GetTimeSpan("akka.cluster.failure-detector.acceptable-heartbeat-pause");
        var stableAfter = system.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after");
        var createId = () => Guid.NewGuid().ToString("n");
        var coordinator = new MembershipCoordinator(
            self,
            settings.ClusterName,
            contact.RefreshSeeds(),
            createId,
            mayPause,
            settings.UsesDefaultStableAfter
        )
        {
            ChecksRevocations = contact.Trust is not null,
        };
        var effects = new MembershipEffects(system, contact.Trust);
        var warmUp = system.ActorOf(Props.Create(() => new JournalWarmUp(clock)), "journal-warm-up");
        system.EventStream.Subscribe(warmUp, typeof(MemberList));
        var props = Props.Create(() =>
            new MembershipActor(self, coordinator, store, effects, stableAfter, clock, new BootClock())
        );
        var membership = system.ActorOf(props, ClusterPeers.MembershipName);

        // Deregister on graceful shutdown, so the next node to start need not wait for a timeout.
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeClusterShutdown, "leave-in-order", () =>
        {
            if (!NodeRemoval.IsSelfDowned(system))
                coordinator.BeginLeaving();
            return Task.FromResult(Done.Instance);
        });
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "strike-off", async () =>
        {
            if (!NodeRemoval.IsSelfDowned(system))
                await membership
                    .Ask<Deregistered>(new Deregister(), DeregisterTimeout)
                    .ContinueWith(_ => Done.Instance, TaskScheduler.Default);
            await store.DisposeAsync();
            return Done.Instance;
        });
        return membership;
    }

    internal static IActorRef StartExecutor(
        ActorSystem system,
        DcronSettings settings,
        Incarnation incarnation,
        IPeers peers,
        ExecutionTraces? traces,
        TimeProvider clock,
        NodeCrontabs? crontabs
    )
    {
        // Fail at startup, not at the first job, if the ledger is unusable or the node already runs.
        using var starts = StartLedger.Open(
            settings.StartLedgerPath,
            incarnation,
            BootId.GetCurrent(clock, new BootClock()),
            system.Log,
            fallback: settings.DiskFailureFallback
        );
        var rules = CreateRules(RunnerSettings.Read(system.Settings.Config));
        var connectors = peers.IsLocalPlannerOnly
            ? []
            : ConnectorFolder.GetOrLoadConnectors(system.Settings.Config.GetString(ConnectorFolder.SettingKey));
        // A node that replaces cron may never get a cluster job, so this executor's shim waits for the first one.
        var startsOnDemand = crontabs is not null && !peers.IsLocalPlannerOnly;
        var shims = settings.ShimCommandLine.IsEmpty
            ? null
            : OpenShims(system, settings, incarnation, startsOnDemand, clock);
        var runners = RunnerSet.CreateWithAllRunners(rules, connectors, shims);
        starts.Dispose();
        var reloadedRunners = ReloadedSettings.For(system).RunnerOptions;
        reloadedRunners.Subscribe(reloaded => runners.Rules = reloaded is null ? rules : CreateRules(reloaded));
        if (startsOnDemand)
            runners.DeferredWarmUp = WarmUp;
        else
            WarmUp();
        var props = Props.Create(() =>
            new ExecutorActor(settings, incarnation, peers, runners, clock, new BootClock(), traces, crontabs)
        );
        var executor = system.ActorOf(props, ClusterPeers.ExecutorName);
        if (peers.IsLocalPlannerOnly)
            crontabs?.LocalExecutor = executor;
        ShutdownDrain.RegisterShutdownTask(
            system,
            executor,
            settings,
            clock,
            peers.IsLocalPlannerOnly ? null : crontabs
        );
        return executor;

        void WarmUp() =>
            _ = Task.Run(() => LaunchWarmUp.RunAsync(runners, settings.NodeName, settings.OutputLimitBytes, clock));

        NodeRules CreateRules(RunnerOptions options) =>
            NodeRules.Create(options, Environment.GetEnvironmentVariable, text => system.Log.Warning("{0}", text));
    }

    // Runs before the executor is created, because adoption must be complete when a scheduler requests the ledger.
    private static Shims OpenShims(
        ActorSystem system,
        DcronSettings settings,
        Incarnation self,
        bool startsOnDemand,
        TimeProvider clock
    )
    {
        var options = new ShimOptions(
            settings.ShimCommandLine,
            settings.NodeName,
            self,
            settings.ShimFolder,
            settings.IsAdoptionEnabled
        )
        {
            FallbackSocketFolder = settings.DiskFailureFallback,
            StartsOnDemand = startsOnDemand,
        };
        var shims = new Shims(options, clock, new BootClock(), text => system.Log.Warning("{0}", text));
        shims.OpenAsync().GetAwaiter().GetResult();
        system.RegisterOnTermination(() => shims.DetachAsync().Wait(DetachTimeout));
        return shims;
    }
}
