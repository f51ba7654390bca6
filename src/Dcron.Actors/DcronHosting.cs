using Akka;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Client;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Links.Hub;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Settings;
using Dcron.Actors.Watchdog;
using Dcron.Actors.Wire;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Updates;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Connectors;
using Dcron.Runners.Platform;

namespace Dcron.Actors;

/// <summary>Starts Dcron's actors on a node, as its roles demand.</summary>
public static class DcronHosting
{
    private const string SchedulerName = "scheduler";
    private const string ProxyName = "scheduler-proxy";

    private static readonly TimeSpan StrikeOffWithin = TimeSpan.FromSeconds(3);

    /// <summary>Adds the actors to the system, and what <see cref="CreateClient"/> needs to the registry.</summary>
    /// <param name="roles">Which of <see cref="NodeRoles.All"/> this node plays.</param>
    /// <param name="store">Where the history lives; not used without role scheduler.</param>
    /// <param name="members">Where the list of scheduler nodes lives; null: this node keeps none.</param>
    public static AkkaConfigurationBuilder WithDcron(
        this AkkaConfigurationBuilder builder, DcronSettings settings, IReadOnlyCollection<string> roles, IExecutionStore? store, IMemberStore? members, TimeProvider clock)
    {
        builder.AddHocon(DcronSerialization.Config(), HoconAddMode.Prepend);
        builder.AddHocon(Draining.Config(settings), HoconAddMode.Prepend);
        var hub = settings.TakesLinks ? new TaskCompletionSource<IActorRef>(TaskCreationOptions.RunContinuationsAsynchronously) : null;
        if (settings.Trust is not null || hub is not null)
            builder.AddHocon(RemotingSetup.Config, HoconAddMode.Prepend).AddSetup(new RemotingSetup(settings.Trust, clock, hub?.Task));
        return builder.WithActors((system, registry) =>
        {
            // A mediator that is not there from the start misses whatever is published before it is.
            DistributedPubSub.Get(system);
            var peers = new ClusterPeers(system);
            var succession = system.ActorOf(Props.Create(() => new SingletonFailover($"/user/{SchedulerName}", $"/user/{ProxyName}")), "succession");
            system.EventStream.Subscribe(succession, typeof(MembershipMode));
            var membership = members is null ? null : StartMembership(system, settings, members, clock);
            Func<IEnumerable<string>> seeds = () => settings.Seeds;
            if (!roles.Contains(NodeRoles.Scheduler)) system.ActorOf(Props.Create(() => new OutsiderWatch(seeds, clock)), ClusterPeers.MembershipName);
            var directory = system.ActorOf(Props.Create(() => new NodeDirectoryActor(clock, membership)), ClusterPeers.DirectoryName);
            var probe = settings.DeathCertificate ? new PortProbe(clock) : null;
            system.ActorOf(Props.Create(() => new CrashWatch(probe, clock)), ClusterPeers.CrashWatchName);
            if (roles.Contains(NodeRoles.Scheduler))
            {
                var executions = store ?? throw new ArgumentNullException(nameof(store), "A scheduler node needs a store for the history.");
                if (executions is PackedHistory packed) packed.Rule = PackingRule.In(system, settings.HistoryPackAbove, settings.Formats, clock);
                system.ActorOf(Props.Create(() => new HistoryActor(executions, clock, settings.HistoryMaxAge)), ClusterPeers.HistoryName);
                StartWatchdog(system, peers, clock);
                StartScheduler(system, settings, clock);
            }

            if (roles.Contains(NodeRoles.Executor))
            {
                var self = new Incarnation(Cluster.Get(system).SelfUniqueAddress.Uid);
                var executor = StartExecutor(system, settings, self, peers, clock);
                Draining.RegisterFarewell(system, executor, stoppedBy => Draining.ReportStopAsync(system, self, stoppedBy));
            }

            var proxy = system.ActorOf(ClusterSingletonProxy.Props($"/user/{SchedulerName}", ClusterSingletonProxySettings.Create(system).WithRole(NodeRoles.Scheduler)), ProxyName);
            var neighbours = new GatewayDependencies(directory, system.ActorSelection($"/user/{ClusterPeers.HistoryName}"), proxy, membership);
            hub?.SetResult(system.ActorOf(Props.Create(() => new GatewayActor(settings, neighbours, clock, new BootClock())), ClusterPeers.HubName));
            registry.Register<DcronClient>(proxy);
            registry.Register<NodeDirectoryActor>(directory);
        });
    }

    /// <summary>Keeps the node's picture of all jobs; for nodes with role api.</summary>
    public static void StartProjection(ActorSystem system, IReadOnlyActorRegistry registry, JobProjection projection, TimeProvider clock)
    {
        var scheduler = registry.Get<DcronClient>();
        system.ActorOf(Props.Create(() => new ProjectionActor(projection, scheduler, clock)), ProjectionActor.Name);
    }

    /// <summary>The client of a running node.</summary>
    /// <param name="projection">Is to show what the client changes; null: the node has none.</param>
    public static IDcronClient CreateClient(ActorSystem system, IReadOnlyActorRegistry registry, DcronSettings settings, TimeProvider clock, JobProjection? projection = null) =>
        new DcronClient(
            registry.Get<DcronClient>(), registry.Get<NodeDirectoryActor>(), new ClusterPeers(system), settings.ClientTimeout, clock, projection);

    private static void StartScheduler(ActorSystem system, DcronSettings settings, TimeProvider clock)
    {
        var props = Props.Create(() => new SchedulerActor(settings, clock));
        // A singleton manager does not replace a singleton that stopped: a failed journal write would end all scheduling without this.
        system.ActorOf(
            ClusterSingletonManager.Props(props.Supervised(), PoisonPill.Instance, ClusterSingletonManagerSettings.Create(system).WithRole(NodeRoles.Scheduler)),
            SchedulerName);
    }

    private static IActorRef StartMembership(ActorSystem system, DcronSettings settings, IMemberStore store, TimeProvider clock)
    {
        var cluster = Cluster.Get(system);
        var self = new ListedNode(new Incarnation(cluster.SelfUniqueAddress.Uid), settings.NodeName, ClusterMembers.AddressOf(cluster.SelfAddress));
        var mayPause = system.Settings.Config.GetTimeSpan("akka.cluster.failure-detector.acceptable-heartbeat-pause");
        var keeper = new MembershipCoordinator(self, settings.ClusterName, settings.Seeds, () => Guid.NewGuid().ToString("n"), mayPause)
        {
            ChecksRevocations = settings.Trust is not null,
        };
        var effects = new MembershipEffects(system, settings, clock);
        var stableAfter = system.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after");
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new JournalWarmUp(clock)), "journal-warm-up"), typeof(MemberList));
        var membership = system.ActorOf(
            Props.Create(() => new MembershipActor(self, keeper, store, effects, stableAfter, clock, new BootClock())), ClusterPeers.MembershipName);

        // After it has left, whoever starts next need not wait to see that it is gone.
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeClusterShutdown, "leave-in-order", () =>
        {
            if (!NodeRemoval.IsRemoved(system)) keeper.Leave();
            return Task.FromResult(Done.Instance);
        });
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "strike-off", async () =>
        {
            if (!NodeRemoval.IsRemoved(system))
                await membership.Ask<Deregistered>(new Deregister(), StrikeOffWithin).ContinueWith(_ => Done.Instance, TaskScheduler.Default);
            await store.DisposeAsync();
            return Done.Instance;
        });
        return membership;
    }

    private static void StartWatchdog(ActorSystem system, ClusterPeers peers, TimeProvider clock)
    {
        var mediator = DistributedPubSub.Get(system).Mediator;
        Func<string, bool> isSpokesman = peers.IsOldestBeside;
        Action<Update> publish = update => mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([update])));
        system.ActorOf(Props.Create(() => new WatchdogActor(clock, isSpokesman, publish)), ClusterPeers.WatchdogName);
    }

    internal static IActorRef StartExecutor(ActorSystem system, DcronSettings settings, Incarnation incarnation, IPeers peers, TimeProvider clock)
    {
        // A node that cannot keep this file, or that runs already, fails at its start and not at its first job.
        StartLedger.Open(settings.StartsFile, incarnation, BootId.Current(clock, new BootClock()), system.Log).Dispose();
        var rules = NodeRules.Of(RunnerSettings.Read(system.Settings.Config), Environment.GetEnvironmentVariable, text => system.Log.Warning("{0}", text));
        var runners = RunnerSet.All(rules, ConnectorFolder.Open(system.Settings.Config.GetString(ConnectorFolder.Key)));
        _ = Task.Run(() => LaunchWarmUp.RunAsync(runners, settings.NodeName, settings.OutputLimit, clock));
        var executor = system.ActorOf(
            Props.Create(() => new ExecutorActor(settings, incarnation, peers, runners, clock, new BootClock())), ClusterPeers.ExecutorName);
        Draining.Register(system, executor, settings, clock);
        return executor;
    }
}
