using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Accepts connections from linked executors, on every scheduler node at /user/hub. It has a copy of the
/// executor registry, confirms the leases of registered executors, relays their messages, and reports their
/// connectivity to the scheduler. It makes no decisions: after a crash, its connections close and all state is sent
/// again.</summary>
internal sealed class GatewayActor : UntypedActor
{
    /// <summary>This many link requests of maximum size fit in one message.</summary>
    private const int MaxLinkRequestsPerReport = 200;

    private const int MinReportDelayMilliseconds = 50;
    private const int ExecutorsPerDelayMillisecond = 20;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Dictionary<Incarnation, BarredExecutor> downedExecutors = [];
    private readonly GatewayDependencies dependencies;
    private readonly TimeProvider clock;
    private readonly Incarnation ownIncarnation;
    private readonly RegistryReplica replica = new();
    private readonly MessageRelay relay;
    private readonly TrustRelay trustRelay;
    private readonly LeaseResponder leaseResponder;
    private readonly ExecutorConnections connections;
    private readonly LinkedNodesBuilder linkedNodesBuilder;
    private readonly WakeTimer tickTimer;
    private readonly ITimer reportTimer;
    private readonly EventHandler trustChangedHandler;
    private IActorRef registryActor = ActorRefs.Nobody;
    private bool isReportScheduled;

    public GatewayActor(DcronSettings settings, GatewayDependencies dependencies, TimeProvider clock, IBootClock boot)
    {
        this.dependencies = dependencies;
        this.clock = clock;
        var log = Context.GetLogger();
        var actor = Self;
        ownIncarnation = new Incarnation(cluster.SelfUniqueAddress.Uid);
        trustRelay = new TrustRelay(dependencies.Trust, dependencies.Scheduler);
        leaseResponder = new LeaseResponder(
            ownIncarnation,
            replica,
            dependencies.Membership,
            ClockLeads.For(Context.System),
            log,
            clock,
            boot
        );
        var refusalLog = new RefusalLog(log, clock);
        relay = new MessageRelay(Context.System, actor, dependencies.History, replica, refusalLog);
        connections = new ExecutorConnections(
            Context.System,
            actor,
            settings,
            replica,
            relay,
            trustRelay,
            refusalLog,
            ScheduleReport,
            clock,
            boot
        );
        linkedNodesBuilder = new LinkedNodesBuilder(settings, replica, connections);
        tickTimer = new WakeTimer(clock, actor);
        TimerCallback onReportDue = _ => actor.Tell(new ReportDue(), ActorRefs.NoSender);
        reportTimer = clock.CreateTimer(onReportDue, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        trustChangedHandler = (_, _) => actor.Tell(new TrustChanged(), ActorRefs.NoSender);
    }

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        dependencies.Trust?.Changed += trustChangedHandler;
        tickTimer.WakeAt(clock.Now());
    }

    protected override void PostRestart(Exception reason)
    {
        connections.RecordRestart();
        base.PostRestart(reason);
    }

    protected override void PostStop()
    {
        relay.Stop();
        cluster.Unsubscribe(Self);
        dependencies.Trust?.Changed -= trustChangedHandler;
        tickTimer.Dispose();
        reportTimer.Dispose();
        foreach (var line in connections.OpenConnections)
            line.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // Messages from the executors' connections.
            case ExecutorConnections.MessageReceived m:
                OnMessageReceived(m);
                break;
            case PeerSocket m:
                connections.AcceptConnection(m);
                break;
            case ExecutorConnections.ConnectionLost m:
                connections.OnConnectionLost(m);
                break;
            case ExecutorConnections.PortVerified m:
                m.Session.VerifiedLivenessPort = m.LivenessEndpoint;
                break;
            case ExecutorConnections.PortProbed m:
                connections.OnLivenessPortProbed(m);
                break;

            // Messages from the scheduler and from clients.
            case RegistryUpdate m:
                HandleRegistryUpdate(m);
                break;
            case AskLinked m:
                ForwardQuery(m);
                break;
            case DownNodes m:
                HandleDownNodes(m);
                break;

            // Messages from this node's own actors.
            case Pulse m:
                leaseResponder.OnMembershipChecked(m);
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
                trustRelay.OnTrustChanged(connections.OpenConnections, Self);
                break;
            default:
                if (!relay.TryRelayToExecutor(message, Sender))
                    Unhandled(message);
                break;
        }
    }

    private void OnMessageReceived(ExecutorConnections.MessageReceived heard)
    {
        var (line, message, streamId) = heard;
        if (connections.ScreenIncomingMessage(line, message) is not { } caller)
            return;
        switch (streamId, message)
        {
            case (LinkStreamId.Gateway, PulseRequest m):
                leaseResponder.HandleLeaseRequest(caller, m);
                break;
            case (LinkStreamId.Gateway, TrustReport m):
                trustRelay.OnTrustReport(line, m);
                break;
            case (LinkStreamId.Gateway, LinkShutdown m):
                connections.OnExecutorShutdown(line, caller, m);
                break;
            default:
                caller.TakeRequester(streamId)?.Tell(message);
                break;
        }
    }

    private void HandleRegistryUpdate(RegistryUpdate update)
    {
        if (update.To != ownIncarnation || update.Term < replica.Term)
            return;
        registryActor = Sender;
        if (replica.Apply(update))
        {
            connections.RefreshGatewayView();
            connections.AdmitOrRefuseSessions();
            foreach (var process in downedExecutors.Keys.Where(p => !replica.Registry.Nodes.ContainsKey(p)).ToList())
                downedExecutors.Remove(process);
            ScheduleReport();
        }

        SendConnectionsReport();
    }

    private void Tick()
    {
        connections.CheckConnectionsAndPruneSessions(leaseResponder.ForgetClockOffset);
        leaseResponder.RetryMembershipCheck();
        connections.RefreshGatewayView();
        dependencies.NodeDirectory.Tell(linkedNodesBuilder.Build());
        tickTimer.WakeAtNextTick();
    }

    private void ScheduleReport()
    {
        // Each report scans the registry, so a larger one batches more changes.
        var delay = Math.Max(MinReportDelayMilliseconds, replica.Registry.Nodes.Count / ExecutorsPerDelayMillisecond);
        if (!isReportScheduled)
            reportTimer.Change(TimeSpan.FromMilliseconds(delay), Timeout.InfiniteTimeSpan);
        isReportScheduled = true;
    }

    private void SendReports()
    {
        isReportScheduled = false;
        connections.RefreshGatewayView();
        dependencies.NodeDirectory.Tell(linkedNodesBuilder.Build());
        SendConnectionsReport();
    }

    private void SendConnectionsReport()
    {
        var calls = connections.PendingLinkRequests.Take(MaxLinkRequestsPerReport);
        var unresponsive = replica.Registry.Nodes.Keys.Where(p => connections.FindResponsiveSession(p) is null);
        var absent = unresponsive.Select(connections.GetAbsenceReport);
        var version = replica.HasMissedChanges ? 0 : replica.Registry.Version;
        var downed = downedExecutors.Values;
        registryActor.Tell(
            new ConnectionsReport(ownIncarnation, version, [.. calls], [.. absent], [.. downed]),
            relay.GatewayRef
        );
    }

    private void ForwardQuery(AskLinked asked)
    {
        var node = replica.Registry.AdmittedByName.GetValueOrDefault(asked.Node);
        if (node is not null && connections.FindResponsiveSession(node.Process) is { } caller)
            caller.SendRequest(asked.Request, Sender);
        else if (asked.IsForwarded)
            return;
        else if (node is null && asked.Request is AskOutput)
            Sender.Tell(OutputRead.AttemptNotOnNode);
        else
            foreach (var gateway in new ClusterPeers(Context.System).GetGateways())
                gateway.Tell(asked with { IsForwarded = true }, Sender);
    }

    // Records the downed executors. Each is included in every report, even to the next scheduler, until the executor
    // registry has persisted its removal.
    private void HandleDownNodes(DownNodes asked)
    {
        foreach (var name in asked.Nodes)
            if (replica.Registry.AdmittedByName.TryGetValue(name, out var node))
                downedExecutors[node.Process] = new BarredExecutor(node.Process, asked.Why);
        ScheduleReport();
    }

    private sealed record ReportDue;

    private sealed record TrustChanged;
}

/// <summary>What a gateway needs from its node.</summary>
/// <param name="Scheduler">The singleton's proxy.</param>
/// <param name="Membership">Null if the node has no membership table.</param>
internal sealed record GatewayDependencies(
    IActorRef NodeDirectory,
    ICanTell History,
    IActorRef Scheduler,
    IActorRef? Membership,
    NodeTrust? Trust
);
