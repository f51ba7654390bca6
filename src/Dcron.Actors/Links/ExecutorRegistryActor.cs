using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Links;

/// <summary>Persists the executor registry, as a child of the scheduler. It polls the gateways every second, lets
/// <see cref="ExecutorRegistration"/> decide, and sends persisted changes to the gateways and the scheduler. After a
/// restart, all timeouts and lease periods count from zero.</summary>
internal sealed class ExecutorRegistryActor : ClusterStateActor
{
    private const int EventsPerSnapshot = 50;
    private const int NodesPerSnapshotInterval = 1000;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Dictionary<Incarnation, IActorRef> gateways = [];
    private readonly HashSet<Incarnation> gatewaysSentFullRegistry = [];
    private readonly IActorRef scheduler;
    private readonly ExecutorRegistration registration;
    private readonly long startTimestamp;

    public ExecutorRegistryActor(long term, IActorRef scheduler, TimeSpan lease, TimeProvider clock)
        : base("links", term, clock, schedulerFactsSource: scheduler)
    {
        this.scheduler = scheduler;
        var self = new Incarnation(cluster.SelfUniqueAddress.Uid);
        registration = new ExecutorRegistration(self, term, lease, LinkDefaults.GetTimeouts(Context.System));
        startTimestamp = clock.GetTimestamp();
    }

    public static SchedulerFeature Feature { get; } = new("roll", term => CreateProps(term).WithBackoffSupervisor());

    private static Props CreateProps(SchedulerTerm term) =>
        Props.Create(() =>
            new ExecutorRegistryActor(term.Number, term.Scheduler, term.Settings.LeaseDuration, term.Clock)
        );

    private IEnumerable<Member> SchedulerNodes => cluster.State.Members.Where(m => m.HasRole(NodeRoles.Scheduler));

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not RegistryChange change)
            return false;
        registration.Apply(change);
        return true;
    }

    // Gateways ignore a version below theirs, so after a store rollback the whole registry gets a higher one.
    protected override void OnTermEntered()
    {
        if (registration.Registry.Version >= StoreEpoch)
            Start();
        else
            Persist(registration.Registry.ToSnapshotChange() with { Version = StoreEpoch }, change =>
            {
                registration.Apply(change);
                Start();
            });
    }

    private void Start()
    {
        scheduler.Tell(new RegistryPersisted(registration.Registry, []));
        SaveSnapshotIfDue();
        PollGateways();
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case Wake:
                registration.Tick();
                PollGateways();
                return true;
            case ConnectionsReport m:
                HandleConnectionsReport(m);
                return true;
            default:
                return false;
        }
    }

    private void PollGateways()
    {
        gatewaysSentFullRegistry.Clear();
        SendToGateways(new RegistryChange(registration.Registry.Version, registration.Registry.Version, [], [], []));
        Timer.WakeAtNextTick();
    }

    private void SendToGateways(RegistryChange change)
    {
        foreach (var member in SchedulerNodes.Where(m => NodeRoles.SupportsLinks(m.Roles)))
        {
            var gateway = Context.ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.GatewayName);
            gateway.Tell(new RegistryUpdate(IncarnationOf(member), Term, change));
        }
    }

    private void HandleConnectionsReport(ConnectionsReport report)
    {
        gateways[report.From] = Sender;
        if (report.Version == 0 && registration.Registry.Version > 0 && gatewaysSentFullRegistry.Add(report.From))
            Sender.Tell(new RegistryUpdate(report.From, Term, registration.Registry.ToSnapshotChange()));
        // Include the nodes in the membership table, because a node that gossip has dropped still confirms leases while
        // the table lists it.
        var withoutHub = SchedulerNodes.Where(m => !NodeRoles.SupportsLinks(m.Roles)).Select(IncarnationOf);
        var listed = Facts.Members?.Members.Select(m => m.Process) ?? [];
        var uptime = Clock.GetElapsedTime(startTimestamp);
        registration.SetGateways(SchedulerNodes.Select(IncarnationOf).Concat(listed).Except(withoutHub), uptime);
        registration.RecordReport(report, uptime);
        foreach (var (node, gateway) in registration.TakeChangedRoutes())
            scheduler.Tell(new LinkRouted(node, gateway is { } by ? gateways[by] : null));

        if (registration.DecideNextChange(uptime, Facts.Members?.Number ?? 0) is not { } step)
            return;
        Persist(step.Change, change =>
        {
            var before = registration.Registry;
            registration.Apply(change);
            scheduler.Tell(new RegistryPersisted(registration.Registry, step.Removals));
            SendToGateways(change);
            PublishNodeChanges(before, step);
            SaveSnapshotIfDue();
        });
    }

    private void PublishNodeChanges(ExecutorRegistry before, RegistryStep step)
    {
        List<Update> updates = [];
        var ends = step.Removals.ToDictionary(end => end.Process);
        var bars = step.Change.Barred.ToDictionary(bar => bar.Process, bar => bar.Why);
        foreach (var process in bars.Keys.Union(ends.Keys))
        {
            if (before.BarReasonsByProcess.ContainsKey(process) || !before.Nodes.TryGetValue(process, out var node))
                continue;
            if (ends.GetValueOrDefault(process) is { HasLeft: true })
                Log.Info("Node {0} ({1}) left the cluster.", node.Name, node.Address);
            else
                Log.Warning("Node {0} was downed: {1}.", node.Name, bars.GetValueOrDefault(process, "it has crashed"));
            updates.Add(new Update.NodeGone(Clock.Now(), node.Name, node.Address));
        }

        foreach (var node in step.Change.Added.Where(n => !bars.ContainsKey(n.Process)))
        {
            Log.Info("Node {0} ({1}) is up as a linked executor.", node.Name, node.Address);
            updates.Add(new Update.NodeUp(Clock.Now(), node.Name, node.Address));
        }

        if (updates.Count > 0)
            DistributedPubSub
                .Get(Context.System)
                .Mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([.. updates])));
    }

    private void SaveSnapshotIfDue()
    {
        // The interval grows with the snapshot, so that a change costs the same in a cluster of any size.
        var interval = EventsPerSnapshot * (1 + registration.Registry.Nodes.Count / NodesPerSnapshotInterval);
        if (LastSequenceNr % interval == 0 && registration.Registry.Version > 0)
            SaveStateSnapshot(registration.Registry.ToSnapshotChange());
    }
}
