using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Core.Updates;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Links;

/// <summary>Persists the executor registry, as a child of the scheduler. It polls the gateways every second, lets <see cref="ExecutorRegistration"/> decide, and sends persisted changes to the gateways and the scheduler. After a restart, all timeouts and lease periods count from zero.</summary>
internal sealed class ExecutorRegistryActor : ClusterStateActor
{
    private const int SnapshotEvery = 50;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Dictionary<Incarnation, IActorRef> hubs = [];
    private readonly HashSet<Incarnation> toldWhole = [];
    private readonly IActorRef scheduler;
    private readonly ExecutorRegistration call;
    private readonly long began;

    public ExecutorRegistryActor(long term, IActorRef scheduler, TimeSpan lease, TimeProvider clock)
        : base("links", term, clock, factsFrom: scheduler)
    {
        this.scheduler = scheduler;
        call = new ExecutorRegistration(new Incarnation(cluster.SelfUniqueAddress.Uid), term, lease, LinkDefaults.TimeoutsOf(Context.System));
        began = clock.GetTimestamp();
    }

    public static SchedulerFeature Feature { get; } =
        new("roll", term => Props.Create(() => new ExecutorRegistryActor(term.Number, term.Scheduler, term.Settings.Warrant, term.Clock)).Supervised());

    private IEnumerable<Member> SchedulerNodes => cluster.State.Members.Where(m => m.HasRole(NodeRoles.Scheduler));

    protected override bool Recover(object entry)
    {
        if (entry is not RegistryChange change) return false;
        call.Apply(change);
        return true;
    }

    protected override void Enter()
    {
        scheduler.Tell(new RegistryPersisted(call.Roll, []));
        SaveIfDue();
        Ask();
    }

    protected override bool Take(object message)
    {
        switch (message)
        {
            case Wake: call.Tick(); Ask(); return true;
            case ConnectionsReport m: Note(m); return true;
            default: return false;
        }
    }

    private void Ask()
    {
        toldWhole.Clear();
        TellHubs(new RegistryChange(call.Roll.Version, call.Roll.Version, [], [], []));
        Timer.At(Clock.Now().AddSeconds(1));
    }

    private void TellHubs(RegistryChange change)
    {
        foreach (var member in SchedulerNodes.Where(m => NodeRoles.KnowsLinks(m.Roles)))
        {
            var hub = Context.ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.GatewayName);
            hub.Tell(new RegistryUpdate(ProcessOf(member), Term, change));
        }
    }

    private void Note(ConnectionsReport told)
    {
        hubs[told.From] = Sender;
        if (told.Version == 0 && call.Roll.Version > 0 && toldWhole.Add(told.From)) Sender.Tell(new RegistryUpdate(told.From, Term, call.Roll.Whole()));
        // A node that gossip has dropped still confirms leases while it finds itself in the membership table.
        var withoutHub = SchedulerNodes.Where(m => !NodeRoles.KnowsLinks(m.Roles)).Select(ProcessOf);
        call.Await(SchedulerNodes.Select(ProcessOf).Concat(Facts.Members?.Members.Select(m => m.Process) ?? []).Except(withoutHub));
        call.Note(told);
        foreach (var (node, hub) in call.TakeRoutes()) scheduler.Tell(new LinkRouted(node, hub is { } by ? hubs[by] : null));
        if (call.Decide(Clock.GetElapsedTime(began), Facts.Members?.Number ?? 0) is not { } step) return;
        Persist(step.Change, change =>
        {
            var before = call.Roll;
            call.Apply(change);
            scheduler.Tell(new RegistryPersisted(call.Roll, step.Ends));
            TellHubs(change);
            Publish(before, step);
            SaveIfDue();
        });
    }

    private void Publish(ExecutorRegistry before, RegistryStep step)
    {
        List<Update> updates = [];
        var (ends, bars) = (step.Ends.ToDictionary(end => end.Process), step.Change.Barred.ToDictionary(bar => bar.Process, bar => bar.Why));
        foreach (var process in bars.Keys.Union(ends.Keys))
        {
            if (before.Barred.ContainsKey(process) || !before.Nodes.TryGetValue(process, out var node)) continue;
            if (ends.GetValueOrDefault(process) is { HasLeft: true }) Log.Info("Node {0} ({1}) left the cluster.", node.Name, node.Address);
            else Log.Warning("Node {0} was downed: {1}.", node.Name, bars.GetValueOrDefault(process, "it has crashed"));
            updates.Add(new Update.NodeGone(Clock.Now(), node.Name, node.Address));
        }

        foreach (var node in step.Change.Added.Where(n => !bars.ContainsKey(n.Process)))
        {
            Log.Info("Node {0} ({1}) is up as a linked executor.", node.Name, node.Address);
            updates.Add(new Update.NodeUp(Clock.Now(), node.Name, node.Address));
        }

        if (updates.Count > 0) DistributedPubSub.Get(Context.System).Mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([.. updates])));
    }

    private void SaveIfDue()
    {
        if (LastSequenceNr % SnapshotEvery == 0 && call.Roll.Version > 0) SaveState(call.Roll.Whole());
    }
}
