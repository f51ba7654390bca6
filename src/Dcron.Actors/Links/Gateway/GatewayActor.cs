using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Trust;
using Dcron.Core.Executor;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Accepts connections from linked executors, on every scheduler node at /user/hub. It has a copy of the executor registry, confirms the leases of registered executors, relays their messages, and reports their connectivity to the scheduler. It makes no decisions: after a crash, its connections close and all state is sent again.</summary>
internal sealed partial class GatewayActor : UntypedActor
{
    /// <summary>This many link calls of maximum size fit in one message.</summary>
    private const int MaxCalls = 200;

    /// <summary>Changes are batched for this long, because each report scans the registry.</summary>
    private static readonly TimeSpan Gather = TimeSpan.FromMilliseconds(50);

    private static readonly ImmutableArray<string> Roles = [NodeRoles.Executor];

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly LinkTimeouts patience = LinkDefaults.TimeoutsOf(Context.System);
    private readonly Dictionary<Incarnation, ExecutorSession> callers = [];
    private readonly Dictionary<Incarnation, Bar> downed = [];
    private readonly DcronSettings settings;
    private readonly GatewayDependencies neighbours;
    private readonly TimeProvider clock;
    private readonly IBootClock boot;
    private readonly Incarnation self;
    private readonly RefusalLog refusals;
    private readonly NameClashes clashes;
    private readonly WakeTimer everySecond;
    private readonly ITimer soon;
    private readonly EventHandler onTrust;
    private HashSet<string?> memberNames = [];
    private IActorRef keeper = ActorRefs.Nobody;
    private ExecutorRegistry roll = ExecutorRegistry.Empty;
    private GatewayView view;
    private long term;
    private bool isBehind;
    private bool hasNews;

    public GatewayActor(DcronSettings settings, GatewayDependencies neighbours, TimeProvider clock, IBootClock boot)
    {
        (this.settings, this.neighbours, this.clock, this.boot) = (settings, neighbours, clock, boot);
        var actor = Self;
        self = new Incarnation(cluster.SelfUniqueAddress.Uid);
        refusals = new RefusalLog(log, clock);
        clashes = new NameClashes(patience);
        everySecond = new WakeTimer(clock, actor);
        soon = clock.CreateTimer(_ => actor.Tell(new NewsDue(), ActorRefs.NoSender), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        onTrust = (_, _) => actor.Tell(new TrustChanged(), ActorRefs.NoSender);
        view = GatewayViewBuilder.Of(cluster, term, roll);
    }

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        neighbours.Trust?.Changed += onTrust;
        everySecond.At(clock.Now());
    }

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        neighbours.Trust?.Changed -= onTrust;
        everySecond.Dispose();
        soon.Dispose();
        foreach (var line in lines.Keys) line.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // From connections.
            case Heard m: OnHeard(m); break;
            case PeerSocket m: Open(m); break;
            case Broken m: OnBroken(m); break;
            case PortShown m: m.Caller.Port = m.Port; break;
            case PortProbed m: OnProbed(m); break;

            // From the scheduler and from clients.
            case OrderBatch m: Pass(m.To, m.Term, m); break;
            case CrontabOrders m: Pass(m.To, m.Term, m); break;
            case Hello m: Pass(m.To, m.Term, m); break;
            case RegistryUpdate m: Take(m); break;
            case AskLinked m: Ask(m); break;
            case DownNodes m: Down(m); break;

            // From this node.
            case Pulse m: OnWord(m); break;
            case Wake: Tick(); break;
            case NewsDue: TellNews(); break;
            case ClusterEvent.IMemberEvent: NoteNews(); break;
            case TrustChanged: OnTrustChanged(); break;
            default: Unhandled(message); break;
        }
    }

    private void Take(RegistryUpdate told)
    {
        if (told.To != self || told.Term < term) return;
        var before = (roll, term);
        (keeper, term, roll) = (Sender, told.Term, told.Change.Version > roll.Version ? roll.With(told.Change) : roll);
        isBehind = roll.Version < told.Change.Version;
        if (before != (roll, term))
        {
            Look();
            foreach (var caller in callers.Values) Judge(caller);
            foreach (var process in downed.Keys.Where(p => !roll.Nodes.ContainsKey(p)).ToList()) downed.Remove(process);
            NoteNews();
        }

        TellKeeper();
    }

    private void Tick()
    {
        foreach (var line in lines.Keys) line.Tick(patience.Broken);
        foreach (var (process, caller) in callers)
        {
            if (caller.Line is not null || roll.Nodes.ContainsKey(process)) continue;
            callers.Remove(process);
            clocks.Forget(process);
        }

        clashes.Tick();
        if (unanswered.Count > 0) AskWord();
        Look();
        TellDirectory();
        everySecond.At(clock.Now().AddSeconds(1));
    }

    // Sends executors the current scheduler nodes from gossip, whose confirmations their leases need.
    private void Look()
    {
        memberNames = [.. cluster.State.Members.Select(m => NodeRoles.NameOf(m.Roles))];
        var seen = GatewayViewBuilder.Of(cluster, term, roll);
        if (GatewayViewBuilder.AreAlike(seen, view)) return;
        view = seen;
        foreach (var line in lines.Keys.ToList()) Greet(line);
    }

    private void NoteNews()
    {
        if (!hasNews) soon.Change(Gather, Timeout.InfiniteTimeSpan);
        hasNews = true;
    }

    private void TellNews()
    {
        hasNews = false;
        Look();
        TellDirectory();
        TellKeeper();
    }

    private void TellKeeper()
    {
        var calls = callers.Values.Where(caller => caller is { Line: not null, IsAdmitted: false }).Select(caller => caller.Call).Take(MaxCalls);
        var absent = roll.Nodes.Keys.Where(process => HeardOf(process) is null).Select(AbsenceOf);
        keeper.Tell(new ConnectionsReport(self, isBehind ? 0 : roll.Version, [.. calls], [.. absent], [.. downed.Values]));
    }

    private void TellDirectory()
    {
        // The list must fit a message, and the registry has counted only the tags with which each node registered.
        var (room, views) = (ExecutorRegistry.MaxBytes - roll.Bytes, new List<NodeView>(roll.Admitted.Count));
        foreach (var node in roll.Admitted.Values)
        {
            var tags = callers.GetValueOrDefault(node.Process)?.LastPulse?.Profile?.Tags;
            var growth = tags is null ? 0 : LinkedNode.BytesOf(tags) - LinkedNode.BytesOf(node.Tags);
            if (growth <= room) room -= growth;
            else tags = null;
            views.Add(ViewOf(node, tags ?? node.Tags));
        }

        neighbours.Directory.Tell(new LinkedNodes(term, [.. NodeProblems.LimitCauses(views)]) { Clashes = clashes.Problems });
    }

    private NodeView ViewOf(LinkedNode node, ImmutableSortedDictionary<string, string> tags)
    {
        var caller = callers.GetValueOrDefault(node.Process);
        var (pulse, status) = (caller?.LastPulse, HeardOf(node.Process) is null ? "unreachable" : "up");
        return new NodeView(node.Name, node.Address, Roles, tags, status, pulse?.Armed, pulse?.Running, pulse?.Queued, caller?.ClockOffset)
        {
            IsLinked = true,
            Version = node.Version,
            MaxRunning = pulse?.Capacity,
            MaxRequests = pulse?.MaxRequests ?? 0,
            RunningRequests = pulse?.RunningRequests ?? 0,
            InheritsAllVariables = pulse is { InheritsAllVariables: true },
            CouldAdopt = pulse is { CouldAdopt: true },
            Adoptable = pulse?.Adoptable ?? 0,
            Problems = NodeProblems.Of(pulse?.ShimProblem, pulse?.Profile, pulse?.CrontabProblem),
            Disagreement = node.Warrant == settings.Warrant ? null : $"its dcron.executor.warrant is {DurationText.Format(node.Warrant)}, "
                + $"but {DurationText.Format(settings.Warrant)} on {settings.NodeName}; use the same value on all nodes",
        };
    }

    private ExecutorSession? HeardOf(Incarnation process) =>
        callers.TryGetValue(process, out var caller) && caller.IsAdmitted && caller.Line?.Quiet <= patience.Silent ? caller : null;

    private void Pass(Incarnation to, long ofTerm, object order)
    {
        if (ofTerm != term || !callers.TryGetValue(to, out var caller) || !caller.IsAdmitted) return;
        caller.Scheduler = Sender;
        try
        {
            caller.Line?.Send(order, Lane.Scheduler);
        }
        catch (Exception e)
        {
            // One bad message must not crash the gateway and close all other connections.
            refusals.Warn($"{order.GetType().Name} for node {caller.Call.Node.Name} cannot be serialized: {e.Message}");
        }
    }

    private void Ask(AskLinked asked)
    {
        var node = roll.Admitted.GetValueOrDefault(asked.Node);
        if (node is not null && HeardOf(node.Process) is { } caller) caller.Ask(asked.Question, Sender);
        else if (asked.IsPassedOn) return;
        else if (node is null && asked.Question is AskOutput) Sender.Tell(OutputRead.Nothing);
        else foreach (var hub in new ClusterPeers(Context.System).Gateways()) hub.Tell(asked with { IsPassedOn = true }, Sender);
    }

    // Reported repeatedly, even to the next scheduler, until it is in the journal.
    private void Down(DownNodes asked)
    {
        foreach (var name in asked.Nodes)
            if (roll.Admitted.TryGetValue(name, out var node)) downed[node.Process] = new Bar(node.Process, asked.Why);
        NoteNews();
    }

    private sealed record NewsDue;
}

/// <summary>What a gateway needs from its node.</summary>
/// <param name="Scheduler">The singleton's proxy.</param>
/// <param name="Membership">Null if the node has no membership table.</param>
internal sealed record GatewayDependencies(IActorRef Directory, ICanTell History, IActorRef Scheduler, IActorRef? Membership, NodeTrust? Trust);
