using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Event;
using Akka.Persistence;
using Dcron.Actors.Alerts;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Trust;
using Dcron.Core.Updates;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// The one scheduler of the cluster: a singleton on the oldest node with role scheduler, behind a supervisor that starts it again when its
/// journal fails. Begins a term, supervises the partitions and one link per executor, and routes what clients ask. Owns the term and the
/// number of partitions; when it dies, the next one begins a higher term and its partitions recover from the journal.
/// </summary>
internal sealed partial class SchedulerActor : UntypedPersistentActor
{
    private readonly DcronSettings settings;
    private readonly TimeProvider clock;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly IActorRef mediator = DistributedPubSub.Get(Context.System).Mediator;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly WakeTimer timer;
    private readonly SlotMeters meters = new();

    private readonly SchedulerState state = new();
    private readonly ExecutorMembers members = new();
    private readonly ClusterStart start = new();
    private readonly LoadWatch loads = new();
    private readonly DependencyState follows;
    private readonly WaitingPuts puts;
    private readonly SortedDictionary<int, JournalView> journals = [];
    private PauseRules pauseRules = PauseRules.None;
    private bool mayBegin;
    private MemberList? list;
    private TimeSpan? beganAfter;
    private bool knownTold;
    private long snapshot;

    public SchedulerActor(DcronSettings settings, TimeProvider clock)
    {
        (this.settings, this.clock) = (settings, clock);
        follows = new DependencyState(state.Parents);
        puts = new WaitingPuts(settings.ClientTimeout);
        timer = new WakeTimer(clock, Self);
    }

    public override string PersistenceId => "scheduler";

    // Made at its first use: then the journal has said how many partitions there are.
    private SlotGrants Slots => field ??= new SlotGrants(settings.Limits, state.Partitions);

    private DateTimeOffset Since => state.Terms[^1].At;

    // One warrant after the term began: whoever is no member by then, and left before it, can start nothing any more.
    private DateTimeOffset KnownAt => Since + settings.Warrant;

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        timer.Dispose();
        meters.Dispose();
        base.PostStop();
    }

    // Without its entry the term has not begun, and nothing would ever begin it.
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        log.Error(cause, "Scheduler: the journal refused entry {0}; it starts again.", sequenceNr);
        Context.Stop(Self);
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer { Snapshot: SchedulerSnapshot saved }: state.Recover(saved); break;
            case RecoveryCompleted: AskWhetherItBelongs(); break;
            default:
                if (!state.Apply(message)) throw new InvalidOperationException($"Scheduler: unknown journal entry {message.GetType().FullName}. Was it written by a newer version?");
                break;
        }
    }

    // A node that slept may not have heard yet that another schedules. The journal would let it begin a term all the same, and so end that one's.
    private void AskWhetherItBelongs()
    {
        if (settings.KeepsList) Context.ActorSelection($"/user/{ClusterPeers.MembershipName}").Tell(new AskBelongs());
        else BeginTerm();
        mayBegin = !settings.KeepsList;
    }

    private void BeginTerm(MemberList? belongsTo)
    {
        (mayBegin, list) = (true, belongsTo);
        Stash.UnstashAll();
        BeginTerm();
    }

    private void BeginTerm()
    {
        // Whether any process of this cluster has lived under an earlier term tells a takeover from a start of the whole cluster.
        Directory.Tell(new AskTerm());
        var now = clock.Now();
        if (state.Partitions == 0) Persist(new ClusterCreated(settings.Partitions, now), e => state.Apply(e));
        Persist(new TermBegan(state.Term + 1, settings.NodeName, now) { Rollback = ReadRollback(now) }, e =>
        {
            state.Apply(e);
            beganAfter = clock.Now() - e.At;
            Begun();
        });
    }

    private void Begun()
    {
        log.Info("Term {0} began on node {1}.", state.Term, settings.NodeName);
        if (state.Partitions != settings.Partitions)
            log.Warning("This cluster was created with {0} partitions; dcron.scheduler.partitions = {1} is ignored.", state.Partitions, settings.Partitions);
        follows.TakeOver();
        StartParts();
        if (initialPause is null) DeleteRollbackNotice();
        mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([new Update.TermBegan(Since, state.Term, settings.NodeName)])));
        Context.System.EventStream.Subscribe(Self, typeof(NodeDied));
        Context.System.EventStream.Subscribe(Self, typeof(MemberList));
        Context.ActorSelection($"/user/{ClusterPeers.CrashWatchName}").Tell(new AskDead());
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        SetTimer();
    }

    protected override void OnCommand(object message)
    {
        if (mayBegin) Obey(message);
        else if (message is Belongs m) BeginTerm(m.List);
        else Stash.Stash();
    }

    private void Obey(object message)
    {
        switch (message)
        {
            // From clients, about jobs.
            case JobCommand.Put m: Put(m, Sender, mayWait: true); break;
            case JobCommand.Delete m: Overtake(m, Sender); break;
            case JobCommand m: Route(m.Job, new Asked(m, Sender)); break;
            case FindJob m: Route(m.Job, new PartitionQuery(m.AnswerIn, Sender)); break;
            case AskOpen m: Route(m.Id.Job, new PartitionQuery(m.AnswerIn, Sender)); break;
            case AskEarlier m: Route(m.Job, new PartitionQuery(m.AnswerIn, Sender)); break;
            case ListJobs m: List(m); break;
            case Listed m: m.Asker.Tell(m.Answer); break;
            case ListFailed m: log.Warning(m.Cause, "A list of jobs could not be made: a partition did not answer. Whoever asked gets none."); break;
            case FollowJobs m: Follow(m); break;

            // From clients, about the cluster.
            case CalendarCommand or FindCalendar or ListCalendars: calendars.Forward(message); break;
            case TokenCommand or FollowTokens or OnBehalf: Tokens.Forward(message); break;
            case TrustCommand or TrustReport: trust.Forward(message); break;
            case SetPause or LiftPause: pauses.Forward(message); break;
            case AlertQuestion when alerts is null: Sender.Tell(new AlertsShown()); break;
            case AlertQuestion or JobsToEvaluate: alerts?.Forward(message); break;
            case DrainNode m: Change(DrainRules.Decide(state.Drains, m, clock.Now())); break;
            case UndrainNode m: Change(DrainRules.Decide(state.Drains, m)); break;
            case ReadBackup m: Read(m); break;
            case ShowScheduler: Sender.Tell(Show()); break;
            case AskQueue m: Sender.Tell(Slots.Show(m, clock.Now())); break;

            // From its partitions and keepers.
            case PartitionUp m: OnPartitionUp(m); break;
            case PartitionDown m: OnPartitionDown(m); break;
            case StallsEvaluated m: OnStalls(m); break;
            case JournalNoted m: journals[m.Index] = m.Journal; break;
            case PauseRules m: pauseRules = m; break;
            case PauseAnswer: DeleteRollbackNotice(); break;
            case ParentsSaved m: follows.Take(m); TellFollowers(); break;
            case ParentEnds m: Route(m.Follower, m); break;
            case EndsHeard m: Route(m.Parent, m); break;
            case Inquiry m: Route(m.Next ?? m.Follower, m); break;
            case SlotsNoted m: Slots.Note(m); GrantSlots(); meters.Note(Slots.Limits); break;
            case LoadsWanted: loads.Want(clock.Now()); SetTimer(); break;

            // About nodes.
            case ClusterEvent.IMemberEvent m: OnMember(m); break;
            case ClusterEvent.UnreachableMember m: members.LinkOf(m.Member)?.Tell(new LinkReachable(false)); break;
            case ClusterEvent.ReachableMember m: members.LinkOf(m.Member)?.Tell(new LinkReachable(true)); break;
            case RegistryPersisted m: OnRoll(m); break;
            case LinkRouted m: OnRoute(m); break;
            case NodeReady m: OnNodeReady(m); break;
            case NodeDied m: members.Died(m); SetTimer(); break;
            case MemberList m: list = m; break;
            case NodesShown m: TellPartitions(new NodeLoads(m.Nodes)); break;
            case TermKnown m: start.NoteTerm(m.Term); Directory.Tell(new TermKnown(state.Term)); break;

            // By the clock, and from the journal.
            case Wake: OnWake(); break;
            case FormatDecided: RetryPuts(mayWait: false); break;
            case AskBeat m: Sender.Tell(new BeatTaken(m.Index, m.Number, null)); GrantSlots(); break;
            case SaveSnapshotSuccess m: snapshot = m.Metadata.SequenceNr; DeleteBefore(snapshot); break;
            case SaveSnapshotFailure m: log.Warning(m.Cause, "The scheduler's snapshot could not be saved."); break;
            case DeleteMessagesSuccess or DeleteMessagesFailure or DeleteSnapshotsSuccess or DeleteSnapshotsFailure: break;
            default: Unhandled(message); break;
        }
    }

    private ActorSelection Directory => Context.ActorSelection($"/user/{ClusterPeers.DirectoryName}");

    private void Route(JobId job, object message) => partitions[job.PartitionOf(partitions.Count)].Tell(message);

    private void TellPartitions(object message)
    {
        foreach (var partition in partitions) partition.Tell(message);
    }

    private void List(ListJobs query)
    {
        var asks = partitions.Select(p => p.Ask<JobsListed>(reply => new PartitionQuery(query.AnswerIn, reply), settings.ClientTimeout, CancellationToken.None));
        var asker = Sender;
        _ = MergeAsync().PipeTo(Self, success: jobs => new Listed(AnswerLimit.For(asker, jobs, log), asker), failure: e => new ListFailed(e));

        async Task<JobsListed> MergeAsync() => ListedJobs.Merge(await Task.WhenAll(asks), query);
    }

    private void Follow(FollowJobs follow)
    {
        foreach (var (i, partition) in partitions.Index())
            partition.Tell(new ProjectionFollows(Sender, partitions.Count, follow.Anew.Contains(i), follow.Mark));
    }

    private void Put(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (HoldForFormat(put, asker, mayWait)) return;
        if (put is { Definition.Schedule: AfterSchedule after, Saved: not { Deleted: true } }) PutAfter(put, after, asker);
        else Overtake(put, asker);
    }

    private void RetryPuts(bool mayWait)
    {
        foreach (var (put, asker) in puts.TakeAll(clock.Now())) Put(put, asker, mayWait);
    }

    private void PutAfter(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        if (!follows.IsComplete) puts.Add(put, asker, clock.Now());
        else if (follows.Refuse(put.Job, after.Jobs) is { } refusal) asker.Tell(refusal);
        else Reserve(put, after, asker);
    }

    // The partitions of its parents, and the journal, know of it before it is saved.
    private void Reserve(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        RefuseOvertaken(put.Job);
        var asked = new Asked(put, asker, follows.Reserve(put.Job, after.Jobs));
        TellFollowers();
        if (state.Parents.Has(put.Job, after.Jobs))
        {
            Route(put.Job, asked);
            return;
        }

        PersistAsync(new ParentsNoted(put.Job, after.Jobs), e =>
        {
            state.Apply(e);
            Route(put.Job, asked);
            if (state.Parents.IsSaveDue) Save();
        });
    }

    private void Overtake(JobCommand command, IActorRef asker)
    {
        RefuseOvertaken(command.Job);
        Route(command.Job, new Asked(command, asker));
    }

    // A definition that still waits is older than this command, and must not undo it later.
    private void RefuseOvertaken(JobId job)
    {
        foreach (var (asker, reply) in puts.TakeOvertaken(job)) asker.Tell(reply);
    }

    private void TellFollowers()
    {
        if (follows.TakeNews() is { } known) TellPartitions(known);
    }

    private void Change(DrainRules.Decision decision)
    {
        var asker = Sender;
        if (decision.Next is not { } next)
        {
            asker.Tell(decision.Answer);
            return;
        }

        Persist(next with { Term = state.Term }, drains =>
        {
            state.Apply(drains);
            var node = decision.Answer.Drain!.Node;
            if (drains.Find(node) is null) log.Info("Node {0} may work again.", node);
            else log.Info("Node {0} is drained: it gets nothing new, and what has not started there moves.", node);
            TellPartitions(drains);
            foreach (var directory in new ClusterPeers(Context.System).Directories()) directory.Tell(drains, Self);
            asker.Tell(decision.Answer);
        });
    }

    private void GrantSlots()
    {
        foreach (var (partition, grants) in Slots.Take(clock.Now())) partitions[partition].Tell(grants);
    }

    private void OnPartitionUp(PartitionUp up)
    {
        var partition = partitions[up.Index];
        partitionsUp.Add(up.Index);
        partition.Tell(state.Drains);
        if (follows.Take(up, partitions.Count)) Save();
        TellFollowers();
        if (follows.All is { } known) partition.Tell(known);
        if (follows.IsComplete) RetryPuts(mayWait: true);
        // A partition that is started again has missed what was said meanwhile.
        if (settings.TakesLinks && roll is { } linkedOnes) partition.Tell(Awaited(linkedOnes));
        foreach (var link in members.Links.Concat(linked.Values)) link.Tell(up);
        calendars.Tell(up);
        pauses.Tell(up);
        alerts?.Tell(up);
        if (KnownAt <= clock.Now() && roll is { } read) partition.Tell(Known(read));
        SettleStart();
    }

    private void OnPartitionDown(PartitionDown down)
    {
        partitionsUp.Remove(down.Index);
        log.Warning("Partition {0} cannot write to the journal. What is armed runs; nothing else of its jobs happens until the journal is back.", down.Index);
    }

    private void OnNodeReady(NodeReady ready)
    {
        // An executor that is asked again within this term has heard of it, and that says nothing of what was before.
        if (ready.PreviousTerm < state.Term) start.NoteTerm(ready.PreviousTerm);
        if (linked.ContainsKey(ready.Node.Incarnation)) linkedThatAnswered.Add(ready.Node.Incarnation);
        start.NoteNode();
        SettleStart();
    }

    private void SettleStart()
    {
        start.Settle(allPartitions: partitionsUp.Count == partitions.Count, clock.Now());
        SetTimer();
    }

    // Each member with role executor has a link, from when it is up until it is removed.
    private void OnMember(ClusterEvent.IMemberEvent e)
    {
        var member = e.Member;
        // Who asks for the list of nodes asks the directory of a scheduler node.
        if (e is ClusterEvent.MemberUp && member.HasRole(NodeRoles.Scheduler))
            Context.ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.DirectoryName).Tell(state.Drains);
        if (!member.HasRole(NodeRoles.Executor)) return;
        switch (e)
        {
            case ClusterEvent.MemberUp or ClusterEvent.MemberWeaklyUp:
                LinkTo(member);
                break;
            case ClusterEvent.MemberLeft or ClusterEvent.MemberExited:
                // A scheduler that takes over finds it leaving already, and still has to hear how its work ended.
                LinkTo(member).Tell(new NodeLeaving(ClusterMembers.ProcessOf(member)));
                break;
            case ClusterEvent.MemberRemoved:
                if (members.LinkOf(member) is { } link) Context.Stop(link);
                TellPartitions(new NodeUnavailable(ClusterMembers.ProcessOf(member), Removed: true));
                members.Remove(member, clock.Now() + settings.Warrant);
                SetTimer();
                break;
        }
    }

    private void OnWake()
    {
        var now = clock.Now();
        foreach (var gone in members.TakeGone(now, list)) TellPartitions(gone);
        if (!knownTold && now >= KnownAt && roll is { } read)
        {
            knownTold = true;
            TellPartitions(Known(read));
        }

        if (start.TakeDue(now)) TellPartitions(new ClusterStarted());
        if (loads.TakeDue(now)) Directory.Tell(new AskNodes());
        SetTimer();
    }

    private void SetTimer() => timer.At(Instants.Earliest(members.NextGone, knownTold || roll is null ? null : KnownAt, start.Next, loads.Next));

    private void Save()
    {
        state.Parents.KeepOnly(follows.Parents);
        SaveSnapshot(state.Snapshot);
    }

    private void DeleteBefore(long saved)
    {
        DeleteMessages(saved - 1);
        DeleteSnapshots(new SnapshotSelectionCriteria(saved - 1));
    }

    private SchedulerShown Show()
    {
        var address = ClusterMembers.AddressOf(cluster.SelfAddress);
        return new SchedulerShown(settings.NodeName, address, state.Term, Since, partitions.Count, partitions.Count - partitionsUp.Count)
        {
            Pauses = pauseRules.Rules,
            Stalls = stalls,
            Terms = state.Terms,
            Members = list,
            Journals = [new JournalView(PersistenceId, LastSequenceNr, snapshot, beganAfter), .. journals.Values],
        };
    }

    private sealed record Listed(object Answer, IActorRef Asker);

    private sealed record ListFailed(Exception Cause);
}
