using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Trust;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Links.Gateway;

/// <summary>
/// Accepts connections from linked executors, on every scheduler node at /user/hub. It has a copy of the executor
/// registry, confirms the leases of registered executors, relays their messages, and reports their connectivity to the
/// scheduler. It makes no decisions: after a crash, its connections close and all state is sent again.
/// </summary>
internal sealed partial class GatewayActor : UntypedActor
{
    /// <summary>This many link calls of maximum size fit in one message.</summary>
    private const int MaxCalls = 200;

    /// <summary>Changes are batched for this long, because each report scans the registry.</summary>
    private static readonly TimeSpan ReportDelay = TimeSpan.FromMilliseconds(50);

    private static readonly ImmutableArray<string> Roles = [NodeRoles.Executor];

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly LinkTimeouts timeouts = LinkDefaults.GetTimeouts(Context.System);
    private readonly Dictionary<Incarnation, ExecutorSession> sessions = [];
    private readonly Dictionary<Incarnation, BarredExecutor> downed = [];
    private readonly DcronSettings settings;
    private readonly GatewayDependencies dependencies;
    private readonly TimeProvider clock;
    private readonly IBootClock boot;
    private readonly Incarnation self;
    private readonly RefusalLog refusals;
    private readonly NameClashes clashes;
    private readonly WakeTimer everySecond;
    private readonly ITimer reportTimer;
    private readonly EventHandler onTrust;
    private HashSet<string?> memberNames = [];
    private IActorRef registryActor = ActorRefs.Nobody;
    private ExecutorRegistry registry = ExecutorRegistry.Empty;
    private GatewayView view;
    private long term;
    private bool isBehind;
    private bool isReportScheduled;

    public GatewayActor(DcronSettings settings, GatewayDependencies dependencies, TimeProvider clock, IBootClock boot)
    {
        this.settings = settings;
        this.dependencies = dependencies;
        this.clock = clock;
        this.boot = boot;
        var actor = Self;
        self = new Incarnation(cluster.SelfUniqueAddress.Uid);
        refusals = new RefusalLog(log, clock);
        clashes = new NameClashes(timeouts);
        everySecond = new WakeTimer(clock, actor);
        reportTimer = clock.CreateTimer(
            _ => actor.Tell(new ReportDue(), ActorRefs.NoSender),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        onTrust = (_, _) => actor.Tell(new TrustChanged(), ActorRefs.NoSender);
        view = GatewayViewBuilder.Build(cluster, term, registry);
    }

    protected override void PreStart()
    {
        cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent)
        );
        dependencies.Trust?.Changed += onTrust;
        everySecond.WakeAt(clock.Now());
    }

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        dependencies.Trust?.Changed -= onTrust;
        everySecond.Dispose();
        reportTimer.Dispose();
        foreach (var line in connections.Keys)
            line.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // From connections.
            case MessageReceived m:
                OnMessageReceived(m);
                break;
            case PeerSocket m:
                AcceptConnection(m);
                break;
            case ConnectionLost m:
                OnConnectionLost(m);
                break;
            case PortVerified m:
                m.Caller.VerifiedPort = m.Port;
                break;
            case PortProbed m:
                OnProbed(m);
                break;

            // From the scheduler and from clients.
            case OrderBatch m:
                ForwardToExecutor(m.To, m.Term, m);
                break;
            case CrontabOrders m:
                ForwardToExecutor(m.To, m.Term, m);
                break;
            case Hello m:
                ForwardToExecutor(m.To, m.Term, m);
                break;
            case RegistryUpdate m:
                HandleRegistryUpdate(m);
                break;
            case AskLinked m:
                ForwardQuery(m);
                break;
            case DownNodes m:
                HandleDownNodes(m);
                break;

            // From this node.
            case Pulse m:
                OnVerdict(m);
                break;
            case Wake:
                Tick();
                break;
            case ReportDue:
                SendReports();
                break;
            case ClusterEvent.IMemberEvent:
                ScheduleReport();
                break;
            case TrustChanged:
                OnTrustChanged();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void HandleRegistryUpdate(RegistryUpdate update)
    {
        if (update.To != self || update.Term < term)
            return;
        var before = (registry, term);
        registryActor = Sender;
        term = update.Term;
        registry = update.Change.Version > registry.Version ? registry.With(update.Change) : registry;
        isBehind = registry.Version < update.Change.Version;
        if (before != (registry, term))
        {
            RefreshView();
            foreach (var caller in sessions.Values)
                AdmitOrRefuse(caller);
            foreach (var process in downed.Keys.Where(p => !registry.Nodes.ContainsKey(p)).ToList())
                downed.Remove(process);
            ScheduleReport();
        }

        SendConnectionsReport();
    }

    private void Tick()
    {
        foreach (var line in connections.Keys)
            line.Tick(timeouts.Broken);
        foreach (var (process, caller) in sessions)
        {
            if (caller.Connection is not null || registry.Nodes.ContainsKey(process))
                continue;
            sessions.Remove(process);
            clocks.Forget(process);
        }

        clashes.Tick();
        if (unanswered.Count > 0)
            RequestVerdict();
        RefreshView();
        UpdateDirectory();
        everySecond.WakeAt(clock.Now().AddSeconds(1));
    }

    // Sends executors the current scheduler nodes from gossip, whose confirmations their leases need.
    private void RefreshView()
    {
        memberNames = [.. cluster.State.Members.Select(m => NodeRoles.NameOf(m.Roles))];
        var seen = GatewayViewBuilder.Build(cluster, term, registry);
        if (GatewayViewBuilder.AreEquivalent(seen, view))
            return;
        view = seen;
        foreach (var line in connections.Keys.ToList())
            Greet(line);
    }

    private void ScheduleReport()
    {
        if (!isReportScheduled)
            reportTimer.Change(ReportDelay, Timeout.InfiniteTimeSpan);
        isReportScheduled = true;
    }

    private void SendReports()
    {
        isReportScheduled = false;
        RefreshView();
        UpdateDirectory();
        SendConnectionsReport();
    }

    private void SendConnectionsReport()
    {
        var calls = sessions
            .Values.Where(caller => caller is { Connection: not null, IsAdmitted: false })
            .Select(caller => caller.Call)
            .Take(MaxCalls);
        var absent = registry.Nodes.Keys.Where(process => FindResponsiveSession(process) is null).Select(GetAbsence);
        registryActor.Tell(
            new ConnectionsReport(self, isBehind ? 0 : registry.Version, [.. calls], [.. absent], [.. downed.Values])
        );
    }

    private void UpdateDirectory()
    {
        // The list must fit a message, and the registry has counted only the tags with which each node registered.
        var room = ExecutorRegistry.MaxBytes - registry.Bytes;
        var views = new List<NodeView>(registry.Admitted.Count);
        foreach (var node in registry.Admitted.Values)
        {
            var tags = sessions.GetValueOrDefault(node.Process)?.LastPulse?.Profile?.Tags;
            var growth = tags is null ? 0 : LinkedNode.EstimateTagsSize(tags) - LinkedNode.EstimateTagsSize(node.Tags);
            if (growth <= room)
                room -= growth;
            else
                tags = null;
            views.Add(CreateNodeView(node, tags ?? node.Tags));
        }

        dependencies.Directory.Tell(
            new LinkedNodes(term, [.. NodeProblems.LimitCauses(views)]) { Clashes = clashes.Problems }
        );
    }

    private NodeView CreateNodeView(LinkedNode node, ImmutableSortedDictionary<string, string> tags)
    {
        var caller = sessions.GetValueOrDefault(node.Process);
        var pulse = caller?.LastPulse;
        var status = FindResponsiveSession(node.Process) is null ? "unreachable" : "up";
        return new NodeView(
            node.Name,
            node.Address,
            Roles,
            tags,
            status,
            pulse?.Armed,
            pulse?.Running,
            pulse?.Queued,
            caller?.ClockOffset
        )
        {
            IsLinked = true,
            Version = node.Version,
            MaxRunning = pulse?.Capacity,
            MaxRequests = pulse?.MaxRequests ?? 0,
            RunningRequests = pulse?.RunningRequests ?? 0,
            InheritsAllVariables = pulse is { InheritsAllVariables: true },
            CouldAdopt = pulse is { CouldAdopt: true },
            Adoptable = pulse?.Adoptable ?? 0,
            Problems = NodeProblems.Create(pulse?.ShimProblem, pulse?.Profile, pulse?.CrontabProblem),
            Disagreement =
                node.Lease == settings.Lease
                    ? null
                    : $"its dcron.executor.warrant is {DurationText.Format(node.Lease)}, "
                        + $"but {DurationText.Format(settings.Lease)} on {settings.NodeName}; use the same value on all nodes",
        };
    }

    private ExecutorSession? FindResponsiveSession(Incarnation process) =>
        sessions.TryGetValue(process, out var caller)
        && caller.IsAdmitted
        && caller.Connection?.SilentSeconds <= timeouts.Silent
            ? caller
            : null;

    private void ForwardToExecutor(Incarnation to, long ofTerm, object order)
    {
        if (ofTerm != term || !sessions.TryGetValue(to, out var caller) || !caller.IsAdmitted)
            return;
        caller.Scheduler = Sender;
        try
        {
            caller.Connection?.Send(order, Lane.Scheduler);
        }
        catch (Exception e)
        {
            // One bad message must not crash the gateway and close all other connections.
            refusals.Warn($"{order.GetType().Name} for node {caller.Call.Node.Name} cannot be serialized: {e.Message}");
        }
    }

    private void ForwardQuery(AskLinked asked)
    {
        var node = registry.Admitted.GetValueOrDefault(asked.Node);
        if (node is not null && FindResponsiveSession(node.Process) is { } caller)
            caller.Ask(asked.Question, Sender);
        else if (asked.IsPassedOn)
            return;
        else if (node is null && asked.Question is AskOutput)
            Sender.Tell(OutputRead.Nothing);
        else
            foreach (var hub in new ClusterPeers(Context.System).Gateways())
                hub.Tell(asked with { IsPassedOn = true }, Sender);
    }

    // Reported repeatedly, even to the next scheduler, until it is in the journal.
    private void HandleDownNodes(DownNodes asked)
    {
        foreach (var name in asked.Nodes)
            if (registry.Admitted.TryGetValue(name, out var node))
                downed[node.Process] = new BarredExecutor(node.Process, asked.Why);
        ScheduleReport();
    }

    private sealed record ReportDue;
}

/// <summary>What a gateway needs from its node.</summary>
/// <param name="Scheduler">The singleton's proxy.</param>
/// <param name="Membership">Null if the node has no membership table.</param>
internal sealed record GatewayDependencies(
    IActorRef Directory,
    ICanTell History,
    IActorRef Scheduler,
    IActorRef? Membership,
    NodeTrust? Trust
);
