using Dcron.Actors.ClusterState;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Stores;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler;

/// <summary>The active scheduler: a cluster singleton on the oldest scheduler node, which its supervisor restarts when
/// its journal fails. It begins a term, supervises the partitions, executor links and features, and routes client
/// requests. It owns the term and the partition count. Its successor begins a higher term and recovers the partitions
/// from the journal.</summary>
internal sealed class SchedulerActor : JournaledActor
{
    private readonly DcronSettings settings;
    private readonly PartitionOptions options;
    private readonly ReturnGraceLog returnGraceLog = new();
    private readonly FeatureRouter featureRouter;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly IActorRef mediator = DistributedPubSub.Get(Context.System).Mediator;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly WakeTimer timer;

    private readonly SchedulerState state = new();
    private readonly PartitionRouter partitions = new();
    private readonly ClusterStartDetector clusterStartDetector = new();
    private readonly LoadPollSchedule nodeLoadPolling = new();
    private readonly DependencyState dependencies;
    private readonly JobCommandRouter commandRouter;
    private readonly ExecutorLinks executors;
    private readonly SlotAllocator slotAllocator;
    private readonly RollbackRecovery rollbackRecovery;
    private readonly SortedDictionary<int, JournalView> journalsByPartition = [];
    private readonly HashSet<int> runningPartitionIndexes = [];
    private readonly StoreMemory storeMemory = StoreMemory.For(Context.System);
    private WitnessWait? witnessWait;
    private ImmutableDictionary<string, NodeRecord>? nodeRecords;
    private TimeSpan? termWriteDuration;
    private int unacknowledgedWrites;

    public SchedulerActor(
        DcronSettings settings,
        PartitionOptions options,
        IReadOnlyList<SchedulerFeature> features,
        TimeProvider clock
    )
        : base(term: null, FindingCode.StateUnavailable, clock)
    {
        this.settings = settings;
        this.options = options;
        this.featureRouter = new FeatureRouter(features, StartFeature);
        dependencies = new DependencyState(state.JobParents);
        commandRouter = new JobCommandRouter(
            Self,
            partitions,
            dependencies,
            new WaitingPuts(settings.ClientTimeout),
            options.FormatGate,
            PersistParentsAndRoute,
            clock
        );
        executors = new ExecutorLinks(Context, settings, state, partitions, SetTimer, clock);
        slotAllocator = new SlotAllocator(settings.ConcurrencyLimits, state, partitions, clock);
        rollbackRecovery = new RollbackRecovery(settings, storeMemory, log);
        timer = new WakeTimer(clock, Self);
    }

    public override string PersistenceId => StoredStreams.Scheduler;

    private DateTimeOffset TermStartedAt => state.RecentTerms[^1].At;

    private SchedulerFacts FactsForFeatures =>
        new(executors.MembershipTable, executors.Registry, rollbackRecovery.InitialPause)
        {
            DepartedExecutors = executors.DepartedExecutors,
            Nodes = nodeRecords,
        };

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        timer.Dispose();
        slotAllocator.Dispose();
        base.PostStop();
    }

    protected override bool TryApplyStoredEntry(object entry) => state.Apply(entry);

    // Without its own stream the scheduler has no status, so its node reports the damage.
    protected override void ReportStreamState(SchedulerProblem? problem)
    {
        if (problem is not null && problem.Code != FindingCode.StateUnavailable.Name)
            featureRouter.UpdateStatus(StatusPart.ForProblems(PersistenceId, () => [problem]));
        else if (problem is { Remedy.Length: > 0 })
        {
            // No token can be verified either, so only the log and the alert quote the error.
            log.Error("{0}. {1}", problem.Cause.TrimEnd('.'), problem.Remedy);
            storeMemory.Refusal = new(problem.Cause, IsHealthy: false, IsCritical: true, problem.Remedy)
            {
                PublicText = $"The journal stream '{PersistenceId}' is damaged. {problem.Remedy}",
            };
        }
    }

    // A node that was suspended may not know that another scheduler is active. The journal would still let it begin a
    // term, which would fence that scheduler. The check also writes, so the reads after it come from a primary.
    protected override void OnRecovered()
    {
        // Subscribe before the check, so that no later table is missed.
        Context.System.EventStream.Subscribe(Self, typeof(MemberList));
        if (settings.UsesMembershipTable)
            Context.ActorSelection($"/user/{ClusterPeers.MembershipName}").Tell(new VerifyMembership());
        else
            ReadPositions();
    }

    private void ReadPositions()
    {
        var seen = storeMemory.Witness;
        _ = new JournalReader(Context.System)
            .ReadPositionsAsync(seen?.Positions ?? [])
            .PipeTo(
                Self,
                success: read => new PositionsRead(seen, read),
                failure: e => new StoreInDoubt($"it cannot be read ({e.Message})")
            );
    }

    private void BeginTerm(PositionsRead read)
    {
        var now = Clock.Now();
        if (rollbackRecovery.CreateTerm(state, read, now) is not { Store: { } store } began)
        {
            Context.Stop(Self);
            return;
        }

        // Ask which term this process has seen. An earlier term means that this is a failover and not a cluster start.
        NodeDirectoryActor.Tell(new AskTerm());
        if (state.PartitionCount == 0)
            Persist(new ClusterCreated(settings.PartitionCount, now), e => state.Apply(e));
        Persist(began, e =>
        {
            state.Apply(e);
            termWriteDuration = Clock.Now() - e.At;
            var self = Self;
            storeMemory.Guard = Guard = new(storeMemory, new(store.Id, store.Epoch, e.Term, now), m =>
                self.Tell(m, ActorRefs.NoSender)
            )
            {
                StoreCreatedAt = state.RecentTerms.FirstOrDefault(one => one.Term == 1)?.At,
            };
            Guard.RecordWrite(PersistenceId, LastSequenceNr, [], now);
            witnessWait = new(cluster.State, settings.AcceptsLinkedExecutors, Clock.Now() + settings.WitnessTimeout);
            EndWitnessWaitIfDue();
            OnTermBegan();
            Stash.UnstashAll();
        });
    }

    private void EndWitnessWaitIfDue()
    {
        if (
            witnessWait is not { } wait
            || !(wait.HaveAllReported || Clock.Now().HasReachedDeadline(wait.Deadline, settings.WitnessTimeout))
        )
            return;
        witnessWait = null;
        Guard!.StopWaitingForNodes();
        partitions.TellAll(Wake.Instance);
    }

    private void SaveIncident(StoreIncident? incident, Action? then = null)
    {
        if (incident == state.Store!.Incident)
            then?.Invoke();
        else
            Persist(state.WithStore(state.Store with { Incident = incident }), e =>
            {
                state.Apply(e);
                then?.Invoke();
            });
    }

    private void AcceptIncident(IActorRef asker)
    {
        var accepted = new StoreAccepted(state.Store!.Incident?.ToProblem()?.Cause ?? "");
        SaveIncident(null, () => asker.Tell(accepted));
    }

    // After a split in gossip, the side that stops may have begun the later term, and no remaining node may know of it.
    // The restart is safe only while the membership table decides who may begin a term.
    private void RestartAfterLaterTerm()
    {
        if (executors.MembershipTable is { MayBeRunningLegacyRelease: false })
            RestartToCheckStore("another scheduler has begun a later term");
    }

    private void RestartToCheckStore(string why)
    {
        log.Warning("The scheduler is restarting to check its store: {0}.", why);
        Context.Stop(Self);
    }

    private void OnTermBegan()
    {
        log.Info("Term {0} began on node {1}.", state.Term, settings.NodeName);
        if (state.PartitionCount != settings.PartitionCount)
            log.Warning(
                "This cluster was created with {0} partitions; dcron.scheduler.partitions = {1} is ignored.",
                state.PartitionCount,
                settings.PartitionCount
            );
        dependencies.BeginTerm();
        slotAllocator.SubscribeToLimits(Context.System, Self);
        Context.System.EventStream.Subscribe(Self, typeof(StatusPart));
        partitions.Start(state.PartitionCount, StartPartition);
        featureRouter.Start();
        if (rollbackRecovery.InitialPause is null)
            DeleteRollbackNotice();
        var began = new Update.TermBegan(TermStartedAt, state.Term, settings.NodeName);
        mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([began])));
        Context.System.EventStream.Subscribe(Self, typeof(NodeDied));
        Context.ActorSelection($"/user/{ClusterPeers.CrashDetectorName}").Tell(new AskDead());
        cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent),
            typeof(ClusterEvent.IReachabilityEvent)
        );
        executors.UpdateOldLeaseWait();
    }

    private IActorRef StartPartition(int index)
    {
        var history = Context.System.ActorSelection($"/user/{ClusterPeers.HistoryName}");
        var self = Self;
        var term = state.Term;
        var ofTerm = options with
        {
            Rollback = state.RecentTerms[^1].Rollback,
            StartsPaused = rollbackRecovery.InitialPause is not null,
            ReturnGraceLog = returnGraceLog,
            Incident = state.Store?.Incident,
            ClockLeads = ClockLeads.For(Context.System),
            StartCount = new(),
            AwaitsNodeRecords = featureRouter.AnyFeatureAccepts(new ImportNodes([])),
            ShouldReportFailures = () => featureRouter.AnyFeatureAccepts(new JobsToEvaluate([])),
        };
        var current = settings with { ConcurrencyLimits = slotAllocator.Limits };
        var props = Props.Create(() =>
            new PartitionActor(index, term, current, ofTerm, self, history, mediator, Clock)
        );
        var partition = Context.ActorOf(props.WithBackoffSupervisor(), $"partition-{index}");
        // The partition must know the drains before it learns of any node.
        partition.Tell(state.Drains);
        return partition;
    }

    private IActorRef StartFeature(SchedulerFeature feature)
    {
        var term = new SchedulerTerm(
            state.Term,
            TermStartedAt,
            Self,
            partitions.Partitions,
            settings,
            Context.System,
            Clock,
            options.FormatGate
        )
        {
            Incident = state.Store?.Incident,
        };
        return Context.ActorOf(feature.CreateProps(term), feature.Name);
    }

    protected override void OnMessage(object message)
    {
        switch (message)
        {
            case StoreInDoubt m:
                RestartToCheckStore(m.Why);
                break;
            case var _ when Guard is not null:
                Dispatch(message);
                break;
            case MembershipVerified m:
                executors.MembershipTable = m.MembershipTable;
                ReadPositions();
                break;
            case PositionsRead m:
                BeginTerm(m);
                break;
            default:
                Stash.Stash();
                break;
        }
    }

    private void Dispatch(object message)
    {
        switch (message)
        {
            // From clients, about jobs.
            case JobCommand.Put m:
                commandRouter.HandlePut(m, Sender, mayWait: true);
                break;
            case JobCommand.Delete m:
                commandRouter.SupersedeWaitingPutsAndRoute(m, Sender);
                break;
            case JobCommand m when options.FormatGate is { } gate && FormatGate.FindRequiredFormat(m) is { } format:
                commandRouter.UpgradeFormatAndRoute(new RoutedCommand(m, Sender), format, gate);
                break;
            case JobCommandRouter.UpgradeCompleted m:
                commandRouter.OnUpgradeCompleted(m);
                break;
            case JobCommand m:
                partitions.Route(m.Job, new RoutedCommand(m, Sender));
                break;
            case FindJob m:
                partitions.Route(m.Job, new PartitionQuery(m.Evaluate, Sender));
                break;
            case AskOpen m:
                partitions.Route(m.Id.Job, new PartitionQuery(m.Evaluate, Sender));
                break;
            case RedactJob { InChangeLog: false } m:
                partitions.Route(m.Job, new RoutedRedaction(m.Job, Sender));
                break;
            case AskEarlier m:
                partitions.Route(m.Job, new PartitionQuery(m.Evaluate, Sender));
                break;
            case ListJobs m:
                ListJobsOfAllPartitions(m);
                break;
            case JobListCompleted m:
                m.Asker.Tell(m.Answer);
                break;
            case JobListFailed m:
                log.Warning(m.Cause, "Could not list jobs: a partition did not respond. The request gets no response.");
                break;
            case FollowJobs m:
                SubscribeProjection(m);
                break;
            case ReadBackup { Part: BackupPart.Jobs or BackupPart.Trash } m:
                partitions.Partitions.ElementAtOrDefault(m.Partition)?.Tell(new PartitionQuery(m.BuildPage, Sender));
                break;

            // From clients, about the cluster.
            case DrainNode m:
                ApplyDrainDecision(DrainRules.Decide(state.Drains, m, Clock.Now()));
                break;
            case UndrainNode m:
                ApplyDrainDecision(DrainRules.Decide(state.Drains, m));
                break;
            case DownNodes m:
                partitions.TellAll(m);
                break;
            case ReadBackup { Part: BackupPart.Drains }:
                Sender.Tell(new BackupPage { Drains = state.Drains.Nodes });
                break;
            // Wait until the pauses are recovered, or the status would wrongly show none.
            case ShowScheduler when featureRouter.IsAwaitingStatusFrom(PauseActor.Feature):
                Stash.Stash();
                break;
            case ShowScheduler:
                Sender.Tell(BuildStatus());
                break;
            case AskQueue m:
                Sender.Tell(slotAllocator.BuildQueueView(m));
                break;

            // From its partitions and features.
            case PartitionUp m:
                OnPartitionUp(m);
                break;
            case PartitionDown m:
                OnPartitionDown(m);
                break;
            case SubscribeToFacts:
                featureRouter.Subscribe(Sender, FactsForFeatures);
                break;
            case StatusPart m:
                featureRouter.UpdateStatus(m);
                Stash.UnstashAll();
                break;
            case JournalReported m:
                journalsByPartition[m.PartitionIndex] = m.Statistics;
                break;
            case PauseAnswer:
                DeleteRollbackNotice();
                break;
            case ParentsSaved m:
                dependencies.HandleParentsSaved(m);
                dependencies.PublishChanges(partitions);
                break;
            case ParentResults m:
                partitions.Route(m.Dependent, m);
                break;
            case ParentResultsAcknowledged m:
                partitions.Route(m.Parent, m);
                break;
            case UpstreamProbe m:
                partitions.Route(m.NextJobToCheck ?? m.Dependent, m);
                break;
            case SlotsReported m:
                slotAllocator.OnSlotsReported(m);
                break;
            case LimitsChanged m:
                slotAllocator.OnLimitsChanged(m);
                break;
            case LoadsWanted:
                nodeLoadPolling.Enable(Clock.Now());
                SetTimer();
                break;

            // About the store.
            case AcceptStore:
                AcceptIncident(Sender);
                break;
            // The store may already show pending writes. DeferAsync would send an empty batch, which SQL journals fail.
            case StreamEndRead m when m.SequenceNr <= LastSequenceNr + unacknowledgedWrites:
                break;
            case StreamEndRead or LaterTermFound:
                RestartAfterLaterTerm();
                break;
            case RollbackAffects m:
                SaveIncident(state.Store!.Incident?.WithAffectedJobs(m.Jobs, m.Stream, m.LastEventAt));
                break;
            case EarlierStoreReported:
                log.Error("The store is new, but another node has used an earlier one. Run 'dcron doctor'.");
                SaveIncident(state.Store!.Incident ?? new(StoreIncident.Emptied, TermStartedAt));
                break;

            // About nodes.
            case ClusterEvent.IMemberEvent m:
                executors.HandleMemberEvent(m);
                break;
            case ClusterEvent.UnreachableMember m:
                executors.SetReachable(m.Member, false);
                break;
            case ClusterEvent.ReachableMember m:
                executors.SetReachable(m.Member, true);
                break;
            case RegistryPersisted m:
                executors.HandleRegistryPersisted(m);
                witnessWait?.RecordRegistry(m.Registry);
                EndWitnessWaitIfDue();
                featureRouter.Publish(FactsForFeatures);
                SetTimer();
                break;
            case NodeRecordsChanged m:
                OnNodeRecordsChanged(m);
                break;
            case LinkRouted m:
                executors.HandleLinkRouted(m);
                break;
            case NodeReady m:
                OnNodeReady(m);
                break;
            case NodeDied m:
                executors.RecordDeath(m);
                SetTimer();
                break;
            case MemberList m:
                executors.MembershipTable = m;
                executors.UpdateOldLeaseWait();
                featureRouter.Publish(FactsForFeatures);
                break;
            case NodesShown m:
                partitions.TellAll(new NodeLoads(m.Nodes));
                break;
            case TermKnown m:
                clusterStartDetector.RecordEarlierTerm(m.Term);
                NodeDirectoryActor.Tell(new TermKnown(state.Term));
                break;

            // Timers.
            case Wake:
                OnWake();
                break;
            case JobCommandRouter.FormatDecided:
                commandRouter.RetryWaitingPuts(mayWait: false);
                break;
            case HeartbeatPing m:
                Sender.Tell(new HeartbeatPong(m.TargetIndex, m.PingNumber, null));
                slotAllocator.GrantSlots();
                break;
            default:
                if (!featureRouter.TryForward(message))
                    Unhandled(message);
                break;
        }
    }

    private ActorSelection NodeDirectoryActor => Context.ActorSelection($"/user/{ClusterPeers.NodeDirectoryName}");

    private void ListJobsOfAllPartitions(ListJobs query)
    {
        var timeout = settings.ClientTimeout;
        var asks = partitions.Partitions.Select(p =>
            p.Ask<JobsListed>(reply => new PartitionQuery(query.Evaluate, reply), timeout, CancellationToken.None)
        );
        var asker = Sender;
        _ = MergeAsync()
            .PipeTo(
                Self,
                success: jobs => new JobListCompleted(ResponseSizeLimiter.LimitSizeIfRemote(asker, jobs, log), asker),
                failure: e => new JobListFailed(e)
            );

        async Task<JobsListed> MergeAsync() => JobPageMerger.Merge(await Task.WhenAll(asks), query);
    }

    private void SubscribeProjection(FollowJobs follow)
    {
        foreach (var (i, partition) in partitions.Partitions.Index())
            partition.Tell(new ProjectionSubscribed(Sender, partitions.Count, follow.Anew.Contains(i), follow.Mark));
    }

    private void PersistParentsAndRoute(ParentsNoted noted, RoutedCommand asked)
    {
        if (state.JobParents.ContainsAllParents(noted.Job, noted.Parents))
        {
            partitions.Route(noted.Job, asked);
            return;
        }

        unacknowledgedWrites++;
        PersistAsync(noted, e =>
        {
            unacknowledgedWrites--;
            state.Apply(e);
            partitions.Route(noted.Job, asked);
            if (state.JobParents.IsSnapshotDue)
                SaveStateSnapshot();
        });
    }

    private void DeleteRollbackNotice()
    {
        rollbackRecovery.ClearInitialPause();
        featureRouter.Publish(FactsForFeatures);
        rollbackRecovery.DeleteRollbackNotice();
    }

    private void ApplyDrainDecision(DrainRules.Decision decision)
    {
        var asker = Sender;
        if (decision.NewDrains is not { } next)
        {
            asker.Tell(decision.Answer);
            return;
        }

        SaveDrains(next, () =>
        {
            if (decision.Answer.Change != JobChange.Deleted)
                log.Info(
                    "Node {0} is drained: it gets no new attempts, and its pending attempts move to other nodes.",
                    decision.Answer.Drain!.Node
                );
            asker.Tell(decision.Answer);
        });
    }

    private void SaveDrains(Drains next, Action? then = null) => Persist(next with { Term = state.Term }, drains =>
        {
            foreach (var ended in state.Drains.Nodes.ExceptBy(drains.Nodes.Select(one => one.Node), one => one.Node))
                log.Info("Node {0} is undrained.", ended.Node);
            state.Apply(drains);
            partitions.TellAll(drains);
            foreach (var directory in new ClusterPeers(Context.System).GetNodeDirectories())
                directory.Tell(drains, Self);
            then?.Invoke();
        });

    private void OnNodeRecordsChanged(NodeRecordsChanged news)
    {
        nodeRecords = news.All;
        partitions.TellAll(news);
        featureRouter.Publish(FactsForFeatures with { ChangedNodes = news.Changed });
        if (DrainRules.EndForDecommissioned(state.Drains, news.Changed) is { } drains)
            SaveDrains(drains);
    }

    private void OnPartitionUp(PartitionUp up)
    {
        var partition = partitions.Partitions[up.Index];
        runningPartitionIndexes.Add(up.Index);
        partition.Tell(new LimitsChanged(slotAllocator.Limits));
        partition.Tell(state.Drains);
        if (nodeRecords is not null)
            partition.Tell(new NodeRecordsChanged(nodeRecords, [.. nodeRecords.Values]));
        if (dependencies.HandlePartitionUp(up, partitions.Count))
            SaveStateSnapshot();
        dependencies.PublishChanges(partitions);
        if (dependencies.AllDependents is { } known)
            partition.Tell(known);
        if (dependencies.HaveAllPartitionsReported)
            commandRouter.RetryWaitingPuts(mayWait: true);
        executors.OnPartitionUp(up);
        featureRouter.TryForward(up);
        executors.SendNodesKnownIfDue(partition);
        CheckClusterStart();
    }

    private void OnPartitionDown(PartitionDown down)
    {
        runningPartitionIndexes.Remove(down.Index);
        log.Warning(
            "Partition {0} cannot write to the journal. "
                + "Armed attempts still run, but its jobs are otherwise stalled until the journal is available.",
            down.Index
        );
    }

    private void OnNodeReady(NodeReady ready)
    {
        // When it reconnects, an executor of release 0.4.0 or earlier reports the current term as its previous one.
        if (ready.PreviousTerm < state.Term)
            clusterStartDetector.RecordEarlierTerm(ready.PreviousTerm);
        executors.RecordExecutorReady(ready.Node.Incarnation);
        witnessWait?.RecordReport(ready);
        featureRouter.TryForward(ready);
        EndWitnessWaitIfDue();
        clusterStartDetector.RecordNodeUp();
        CheckClusterStart();
    }

    private void CheckClusterStart()
    {
        var areAllPartitionsUp = runningPartitionIndexes.Count == partitions.Count;
        clusterStartDetector.ScheduleDecisionIfReady(areAllPartitionsUp, Clock.Now());
        SetTimer();
    }

    private void OnWake()
    {
        var now = Clock.Now();
        executors.ReportExpiredLeases(now);
        EndWitnessWaitIfDue();
        if (clusterStartDetector.TryDetectClusterStart(now, awaitsJobs: !settings.FirstStartCrontabLoaded.IsCompleted))
            partitions.TellAll(new ClusterStarted());
        if (nodeLoadPolling.TryBeginPoll(now))
            NodeDirectoryActor.Tell(new AskNodes());
        SetTimer();
    }

    private void SetTimer() =>
        timer.WakeAt(
            Instants.Earliest(
                executors.NextLeaseExpiry,
                clusterStartDetector.DecideAt,
                nodeLoadPolling.NextPollAt,
                witnessWait?.Deadline
            )
        );

    private void SaveStateSnapshot()
    {
        state.JobParents.RemoveObsoleteEdges(dependencies.ParentsByJob);
        SaveSnapshot(state.Snapshot);
    }

    private SchedulerShown BuildStatus()
    {
        var address = ClusterMembers.AddressOf(cluster.SelfAddress);
        var down = partitions.Count - runningPartitionIndexes.Count;
        var journal = new JournalView(PersistenceId, LastSequenceNr, LastSnapshotSequenceNr, termWriteDuration);
        var status = new SchedulerShown(settings.NodeName, address, state.Term, TermStartedAt, partitions.Count, down)
        {
            Terms = state.RecentTerms,
            Problems = state.Store?.Incident?.ToProblem() is { } problem ? [problem] : [],
            Members = executors.MembershipTable,
            // Use an empty list, because null would mean a release without stall detection. Empty is correct until the
            // monitor's first report, because no stall can be old enough before then.
            Stalls = [],
            Journals = [journal, .. journalsByPartition.Values],
        };
        status = featureRouter.AddFeatureStatuses(status);
        return status.OfflineNodes is { } offline ? status with { OfflineNodes = state.Drains.AddTo(offline) } : status;
    }

    private sealed record JobListCompleted(object Answer, IActorRef Asker);

    private sealed record JobListFailed(Exception Cause);
}
