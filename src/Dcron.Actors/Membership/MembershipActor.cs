using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Membership;

/// <summary>Maintains the membership table of scheduler nodes. Runs at /user/membership on each scheduler node with a
/// shared store. It polls the store, lets <see cref="MembershipCoordinator"/> decide from the table and gossip, and
/// executes the decision: write the next table, down members, join or form a cluster, or shut this node down.</summary>
internal sealed class MembershipActor : UntypedActor
{
    // This is longer than the stores' own timeouts, so that a store notices an unresponsive server itself and avoids it
    // in the next call.
    private static readonly TimeSpan StoreTimeout = MembershipCoordinator.StoreTimeout;
    private static readonly TimeSpan RetryAndLogInterval = TimeSpan.FromSeconds(10);

    // A node counts as crashed only if its heartbeats have also stopped for this long. A refused port is not enough,
    // because a live process behind a rejecting firewall still confirms its own executor's lease.
    private static readonly TimeSpan HeartbeatSilenceThreshold = TimeSpan.FromSeconds(1.5);

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly ListedNode self;
    private readonly MembershipCoordinator coordinator;
    private readonly IMemberStore store;
    private readonly MembershipEffects effects;
    private readonly TimeProvider clock;
    private readonly IBootClock bootClock;
    private readonly WakeTimer timer;
    private readonly GossipReader gossip;
    private readonly Dictionary<Incarnation, (TimeSpan Since, DateTimeOffset? StoppedBy)> portRefusals = [];
    private readonly HashSet<Incarnation> downedProcesses = [];
    private readonly List<(IActorRef Asker, TimeSpan At)> pendingMembershipChecks = [];
    private IActorRef? deregisterReplyTo;
    private long heartbeatCount;
    private bool isPolling;
    private bool shouldPollAgain;
    private bool isStoreUnavailable;
    private bool hasFormedCluster;
    private bool isShuttingDown;
    private bool? publishedTableIsAuthoritative;
    private long publishedTableVersion;
    private TimeSpan pollStartedAt;
    private TimeSpan clusterSearchLoggedAt;

    /// <param name="coordinator">Passed in, so that its state survives a restart of this actor.</param>
    /// <param name="stableAfter">How long a member must be unreachable before it counts as lost.</param>
    public MembershipActor(
        ListedNode self,
        MembershipCoordinator coordinator,
        IMemberStore store,
        MembershipEffects effects,
        TimeSpan stableAfter,
        TimeProvider clock,
        IBootClock boot
    )
    {
        this.self = self;
        this.coordinator = coordinator;
        this.store = store;
        this.effects = effects;
        this.clock = clock;
        bootClock = boot;
        gossip = new GossipReader(cluster, stableAfter);
        timer = new WakeTimer(clock, Self);
        clusterSearchLoggedAt = TimeSinceBoot;
    }

    private TimeSpan TimeSinceBoot => TimeSpan.FromMilliseconds(bootClock.ElapsedMilliseconds);

    protected override void PreStart()
    {
        cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IClusterDomainEvent)
        );
        Context.System.EventStream.Subscribe(Self, typeof(SchedulerPortClosed));
        timer.WakeAt(clock.Now());
    }

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        timer.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                Poll();
                break;
            case PollCompleted m:
                OnPollCompleted(m);
                break;
            case WriteCompleted m:
                OnTableWritten(m);
                break;
            case RevocationsRead m:
                coordinator.RecordRevocations(m.RevokedNodes, TimeSinceBoot);
                RunCoordinatorSteps();
                break;
            case ClusterEvent.IMemberEvent:
                RunCoordinatorSteps();
                break;
            case ClusterEvent.IClusterDomainEvent m:
                gossip.HandleEvent(m, TimeSinceBoot);
                break;
            case SchedulerPortClosed m:
                OnSchedulerPortClosed(m);
                break;
            case CompleteLeaseConfirmation m:
                var verdict = coordinator.AnswerLeaseRequest(m.Confirmation.Recipient, TimeSinceBoot, m.ClockOffset);
                Sender.Tell(m.Confirmation with { MembershipStatus = verdict });
                break;
            case AskMembership m:
                AnswerMembershipQuery(m);
                break;
            case VerifyMembership:
                pendingMembershipChecks.Add((Sender, TimeSinceBoot));
                RequestPoll();
                break;
            case RemovalRequested m:
                coordinator.RequestRemoval(m.Nodes, m.Reason);
                RequestPoll();
                break;
            case Deregister:
                OnDeregister();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // ---- The store

    private void RequestPoll()
    {
        shouldPollAgain = true;
        if (!isPolling)
            Poll();
    }

    private void Poll()
    {
        if (isPolling || isShuttingDown)
            return;
        isPolling = true;
        shouldPollAgain = false;
        pollStartedAt = TimeSinceBoot;
        var own = coordinator.CreateHeartbeat(++heartbeatCount, pollStartedAt);
        _ = AskAsync(own, pollStartedAt).PipeTo(Self);

        async Task<PollCompleted> AskAsync(StoreHeartbeat beat, TimeSpan asked)
        {
            try
            {
                using var timeout = new CancellationTokenSource(StoreTimeout, clock);
                var stored = await store.HeartbeatAndReadAsync(beat, timeout.Token).WaitAsync(StoreTimeout, clock);
                var observation = new MembershipObservation(
                    stored.Table,
                    stored.Heartbeats,
                    asked,
                    TimeSinceBoot - asked,
                    stored.IsNewStore
                );
                return new PollCompleted(observation, null);
            }
            catch (Exception e)
            {
                return new PollCompleted(null, e);
            }
        }
    }

    private void OnPollCompleted(PollCompleted looked)
    {
        isPolling = false;
        if (looked.Observation?.Duration > MembershipCoordinator.StoreTimeout)
        {
            shouldPollAgain = true;
        }
        else if (looked.Observation is { } look)
        {
            if (isStoreUnavailable)
                log.Info("The membership table in {0} is readable again.", store.Description);
            isStoreUnavailable = false;
            coordinator.RecordObservation(look);
            RunCoordinatorSteps();
            ConfirmCrashesByHeartbeat();
            foreach (var expired in coordinator.TakeExpiredLeases(TimeSinceBoot, clock.Now()))
                CrashDetector.Tell(new NodeDied(expired.Process, expired.StoppedBy));
            AnswerPendingChecks(look);
        }
        else if (!isStoreUnavailable)
        {
            isStoreUnavailable = true;
            log.Warning(
                "Cannot read the membership table in {0}, so no nodes will be downed: {1}",
                store.Description,
                looked.Error!.Message
            );
        }

        if (shouldPollAgain)
            Poll();
        else
            timer.WakeAt(clock.Now() + (coordinator.GetNextPollTime(pollStartedAt, SuspectsFailure) - TimeSinceBoot));
    }

    private bool SuspectsFailure => portRefusals.Count > 0 || cluster.State.Unreachable.Count > 0;

    private void WriteTable(MembershipStep.Write step)
    {
        _ = AskAsync().PipeTo(Self);

        async Task<WriteCompleted> AskAsync()
        {
            try
            {
                using var timeout = new CancellationTokenSource(StoreTimeout, clock);
                var write = store.TryReplaceAsync(step.NextTable, step.ExpiredHeartbeats, timeout.Token);
                return new WriteCompleted(await write.WaitAsync(StoreTimeout, clock));
            }
            catch (Exception)
            {
                // The write may still have succeeded. The next poll will show.
                return new WriteCompleted(null);
            }
        }
    }

    private void OnTableWritten(WriteCompleted written)
    {
        coordinator.RecordWriteResult(written.IsStored);
        RequestPoll();
    }

    // ---- Executing decisions

    private void RunCoordinatorSteps()
    {
        if (isShuttingDown)
            return;
        coordinator.RecordGossip(
            deregisterReplyTo is null ? gossip.Read(TimeSinceBoot) : GossipView.None,
            TimeSinceBoot
        );
        foreach (var step in coordinator.DecideNextSteps(TimeSinceBoot, clock.Now()))
        {
            switch (step)
            {
                case MembershipStep.Write x:
                    WriteTable(x);
                    break;
                case MembershipStep.RemoveMembers x:
                    RemoveMembers(x);
                    break;
                case MembershipStep.Join x:
                    JoinCluster(x);
                    break;
                case MembershipStep.FoundCluster x:
                    FormCluster(x.Reason);
                    break;
                case MembershipStep.ReadRevocations:
                    _ = effects.ReadRevocationsAsync().PipeTo(Self, success: read => new RevocationsRead(read));
                    break;
                case MembershipStep.StopProcess x:
                    ShutDownNode(x);
                    break;
                default:
                    throw new InvalidOperationException($"Unknown step {step.GetType().Name}.");
            }
        }

        PublishMembershipChanges();
        ReportIfNotMember();
    }

    private void RemoveMembers(MembershipStep.RemoveMembers step)
    {
        foreach (var member in cluster.State.Members)
        {
            if (member.Status == MemberStatus.Down || !step.Nodes.Any(n => n.Process == IncarnationOf(member)))
                continue;
            if (downedProcesses.Add(IncarnationOf(member)))
                log.Warning("Node {0} was downed: {1}.", NameOf(member), step.Reason);
            NodeRemoval.Remove(cluster, member, hasCrashed: portRefusals.ContainsKey(IncarnationOf(member)));
        }
    }

    private void JoinCluster(MembershipStep.Join step)
    {
        log.Info("Joining the existing cluster at {0}.", string.Join(", ", step.Addresses));
        cluster.JoinSeedNodes([.. step.Addresses.Select(ToAkkaAddress)]);
    }

    // Forms the cluster only once, although the coordinator repeats this step until gossip shows the new cluster.
    private void FormCluster(string why)
    {
        if (hasFormedCluster)
            return;
        hasFormedCluster = true;
        log.Info("Forming a new cluster because {0}.", why);
        cluster.Join(cluster.SelfAddress);
    }

    private void ShutDownNode(MembershipStep.StopProcess step)
    {
        isShuttingDown = true;
        log.Error("This node is shutting down: {0}.", step.Reason);
        ShutdownCause.For(Context.System).Reason = step.Reason;
        // A member downs itself through gossip, which informs any reachable members.
        if (coordinator.IsMember)
            NodeRemoval.RemoveSelf(cluster);
        else
            _ = NodeRemoval.ShutDownAsync(Context.System);
    }

    // ---- Other actors on this node

    private void PublishMembershipChanges()
    {
        if (publishedTableIsAuthoritative != coordinator.IsTableAuthoritative)
            Context.System.EventStream.Publish(
                new MembershipMode((publishedTableIsAuthoritative = coordinator.IsTableAuthoritative).Value)
            );
        if (coordinator.Table is not { } list || list.Number == publishedTableVersion)
            return;
        publishedTableVersion = list.Number;
        Context.System.EventStream.Publish(list);
    }

    private void AnswerPendingChecks(MembershipObservation look)
    {
        if (isShuttingDown || (coordinator.Table is { } list && !list.Contains(self.Process)))
            return;
        foreach (var (asker, _) in pendingMembershipChecks.Where(a => a.At <= look.StartedAt))
            asker.Tell(new MembershipVerified(coordinator.Table));
        pendingMembershipChecks.RemoveAll(a => a.At <= look.StartedAt);
    }

    private void OnSchedulerPortClosed(SchedulerPortClosed refusal)
    {
        portRefusals.TryAdd(refusal.Node, (TimeSinceBoot, refusal.StoppedNoLaterThan));
        coordinator.RecordConnectionRefusal(refusal.Node, refusal.IsConfirmedByMajority, TimeSinceBoot);
        RequestPoll();
    }

    private void ConfirmCrashesByHeartbeat()
    {
        foreach (var (process, refusal) in portRefusals)
        {
            if (coordinator.IsHeartbeatStalled(process, refusal.Since, HeartbeatSilenceThreshold))
                CrashDetector.Tell(new NodeDied(process, refusal.StoppedBy));
            else if (TimeSinceBoot - refusal.Since < RetryAndLogInterval)
                continue;
            portRefusals.Remove(process);
        }
    }

    private void AnswerMembershipQuery(AskMembership asked)
    {
        if (!coordinator.IsMember || isShuttingDown || coordinator.Table?.Contains(self.Process) != true)
            return;
        Sender.Tell(new MembershipSaid(cluster.State.Members.Any(m => IncarnationOf(m) == asked.From)));
    }

    private void OnDeregister()
    {
        deregisterReplyTo = Sender;
        coordinator.MarkLeft();
        RequestPoll();
    }

    private void ReportIfNotMember()
    {
        if (deregisterReplyTo is not null && coordinator.Table?.Contains(self.Process) != true)
            deregisterReplyTo.Tell(new Deregistered());
        if (
            coordinator.IsMember
            || deregisterReplyTo is not null
            || TimeSinceBoot - clusterSearchLoggedAt < RetryAndLogInterval
        )
            return;
        clusterSearchLoggedAt = TimeSinceBoot;
        var listed = string.Join(", ", (coordinator.Table?.Members ?? []).Select(m => m.Name));
        log.Info(
            "Looking for the cluster in the membership table in {0}, which lists {1}.",
            store.Description,
            listed.Length == 0 ? "no nodes" : listed
        );
    }

    private static ActorSelection CrashDetector => Context.ActorSelection($"/user/{ClusterPeers.CrashDetectorName}");

    private Address ToAkkaAddress(string hostAndPort) => ClusterPeers.ToAkkaAddress(cluster.SelfAddress, hostAndPort);

    private sealed record PollCompleted(MembershipObservation? Observation, Exception? Error);

    private sealed record WriteCompleted(bool? IsStored);

    private sealed record RevocationsRead(RevokedNodes? RevokedNodes);
}
