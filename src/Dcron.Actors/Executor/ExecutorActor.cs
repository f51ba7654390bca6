using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Stores;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Executor;

/// <summary>Runs attempts, at /user/executor on every executor node. It holds armed attempts until they are due, starts
/// them by its own clock while it has an execution lease, and reports results until the scheduler and the history
/// acknowledge them. It accepts orders only from the highest term seen. Instead of a journal it has a start ledger,
/// from which the next process reports what had started before a crash.</summary>
internal sealed class ExecutorActor : UntypedActor
{
    private readonly string nodeName;
    private readonly RunnerSet runners;
    private readonly Incarnation ownIncarnation;
    private readonly IPeers peers;
    private readonly TimeProvider clock;
    private readonly ExecutorLedger ledger = new();
    private readonly StartLedger startLedger;
    private readonly StoreMemory storeMemory = StoreMemory.For(Context.System);
    private readonly RunningWork runningWork;
    private readonly OrphanMonitor orphans;
    private readonly SchedulerConnection connection;
    private readonly ExecutorReports reports;
    private readonly ExecutorCrontabs crontabs;
    private readonly CapacityMonitor capacityMonitor;
    private readonly WorkAdopter adopter;
    private readonly ExecutorDrain drain;
    private readonly AttemptStarter starter;
    private readonly LeaseRenewer leaseRenewer;
    private readonly ExecutorMeters meters;
    private readonly WakeTimer timer;
    private readonly ITimer tickTimer;
    private int isTickQueued;

    public ExecutorActor(
        DcronSettings settings,
        Incarnation self,
        IPeers peers,
        RunnerSet runners,
        TimeProvider clock,
        IBootClock bootClock,
        ExecutionTraces? traces = null,
        NodeCrontabs? crontabs = null
    )
    {
        nodeName = settings.NodeName;
        this.runners = runners;
        ownIncarnation = self;
        this.peers = peers;
        this.clock = clock;
        var log = Context.GetLogger();
        var profile = ReloadedSettings.For(Context.System).Profile;
        meters = crontabs?.Meters ?? new();
        var createdAt = clock.Now();
        var actor = Self;
        var boot = BootId.GetCurrent(clock, bootClock);
        startLedger = StartLedger.Open(
            settings.StartLedgerPath,
            self,
            boot,
            log,
            fallback: settings.DiskFailureFallback
        );
        connection = new SchedulerConnection(ledger, self, settings, profile, log);
        reports = new ExecutorReports(ledger, startLedger, runners.Shims, self, connection, peers, actor, clock, log);
        var copier = new OutputCopier(log, clock, new SystemLog());
        Action<WorkEnded> onEnded = ended => actor.Tell(ended, ActorRefs.NoSender);
        runningWork = new RunningWork(runners, copier, settings, traces, clock, onEnded, startLedger.RecordProcess)
        {
            OutputBuffers = crontabs?.OutputBuffers ?? [],
            RunLogger = crontabs?.RunLogger,
        };
        orphans = new OrphanMonitor(settings.OrphanedCommandPolicy, clock, ended =>
            actor.Tell(ended, ActorRefs.NoSender)
        );
        var lease = new ExecutionLease(settings.LeaseDuration, bootClock, clock);
        timer = WakeTimer.CreateHighPrecision(clock, Self);
        this.crontabs = new ExecutorCrontabs(crontabs, ledger, connection, peers, settings);
        capacityMonitor = new CapacityMonitor(ledger, runners, settings, log);
        adopter = new WorkAdopter(
            ledger,
            startLedger,
            runningWork,
            orphans,
            reports,
            this.crontabs,
            connection,
            runners,
            settings,
            clock,
            log
        );
        drain = new ExecutorDrain(
            ledger,
            startLedger,
            runningWork,
            orphans,
            reports,
            adopter,
            connection,
            runners,
            peers,
            settings,
            clock,
            log
        );
        starter = new AttemptStarter(
            ledger,
            startLedger,
            runningWork,
            orphans,
            reports,
            this.crontabs,
            adopter,
            drain,
            lease,
            timer,
            meters,
            traces,
            settings,
            clock,
            createdAt
        );
        leaseRenewer = new LeaseRenewer(
            lease,
            ledger,
            starter,
            adopter,
            this.crontabs,
            runners,
            peers,
            self,
            settings,
            profile,
            bootClock,
            log
        );
        QueueTick(actor);
        tickTimer = clock.CreateTickTimer(() => QueueTick(actor));
    }

    protected override void PreStart()
    {
        var outputs = runningWork.OutputBuffers;
        var time = clock;
        Context.ActorOf(Props.Create(() => new LiveOutputActor(outputs, time)), LiveOutputActor.Name);
        capacityMonitor.UpdateCapacity();
        adopter.AdoptPreviousWork();
    }

    protected override void PostStop()
    {
        timer.Dispose();
        tickTimer.Dispose();
        if (!crontabs.IsWatchingCrontabs)
            meters.Dispose();
        crontabs.DisconnectPlanner();
        runningWork.StopAllAsLost(except: drain.IsHandedOverToNextProcess);
        crontabs.ForgetRunningLines();
        orphans.Dispose();
        reports.FlushAcknowledgedAttempts();
        startLedger.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                starter.StartDueAttempts();
                break;
            case OrderBatch m:
                OnOrders(m);
                break;
            case WorkEnded m:
                starter.OnWorkEnded(m, Self);
                drain.AdvanceDrain();
                break;
            case OrphanEnded m:
                adopter.OnOrphanEnded(m);
                drain.AdvanceDrain();
                break;
            case ExecutorReports.Flush:
                reports.SendOrDelayReports();
                break;
            case Pulse m:
                leaseRenewer.OnLeaseConfirmation(m, Sender.Path.Address);
                break;
            case Tick:
                OnTick();
                break;
            case AttemptsRecorded m when m.To == ownIncarnation:
                if (reports.HandleHistoryAcknowledgement(m.Number))
                    drain.AdvanceDrain();
                break;
            case Hello m:
                OnHello(m);
                break;
            case CrontabReport m:
                connection.Scheduler.Tell(m);
                break;
            case CrontabOrders m when m.To == ownIncarnation && m.Term == ledger.Term:
                crontabs.SendToPlanner(m);
                break;
            case DrainTimeLeft m:
                drain.LimitTimeout(m.Value);
                break;
            case StopWork m:
                drain.RequestDrain(m, Sender);
                break;
            case StopStarting:
                drain.BlockStarts();
                drain.SendDrainNoticeIfNeeded();
                break;
            case AskStopTime:
                drain.BlockStarts();
                // Reports the last start, not the current time, because attempts that became due during the drain have
                // not started either.
                Sender.Tell(starter.LatestStartTime);
                break;
            case EndAll:
                drain.TerminateAllWork();
                break;
            case KillAll:
                drain.KillAllWork();
                break;
            case AskAttempts m:
                Sender.Tell(ListUnfinishedAttempts(m));
                break;
            case ExecutorMessage:
                break; // Addressed to another incarnation.
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnHello(Hello hello)
    {
        if (!connection.TryConnect(hello, Sender))
            return;
        if (!connection.SchedulerAwaitsNodeRestart)
            adopter.TerminateUnconfirmedAttempts();
        connection.SendLedger(hello, adopter.Predecessors, crontabs.IsWatchingCrontabs, storeMemory.Witness);
        crontabs.ConnectPlanner(hello, Self);
        reports.RequeueAll(clock.Now());
        drain.SendDrainNoticeIfNeeded();
    }

    private void OnOrders(OrderBatch batch)
    {
        if (!connection.ShouldAcceptBatch(batch))
            return;
        if (connection.TryAdvanceBatchSequence(batch))
        {
            if (batch.Witness is { } witness)
                storeMemory.Remember(witness);
            foreach (var order in batch.Orders)
                ExecuteOrder(order);
            if (batch.SequenceNumber == 1)
                adopter.ConfirmAdoption();
            starter.StartDueAttempts();
            drain.AdvanceDrain();
        }

        connection.Acknowledge(batch, Sender);
    }

    private void ExecuteOrder(Order order)
    {
        switch (order)
        {
            case Order.Arm x:
                runners.PrepareFor(x.Attempt.Work);
                starter.Arm(x.Attempt);
                // A local planner has no store to lose, and may repeat a due time after a clock reset.
                if (!peers.IsLocalPlannerOnly && ledger.HasRunRecently(x.Attempt.Id, clock.Now()))
                    starter.StopAttempt(x.Attempt.Id, Outcome.Lost, Rollbacks.MayHaveRunReason);
                break;
            case Order.Disarm x:
                reports.Add(ledger.Disarm(x.Attempt, x.RevocationId));
                break;
            case Order.Acknowledge x:
                reports.HandleSchedulerAcknowledgement(x.Attempt);
                break;
            case Order.Kill x:
                starter.StopAttempt(x.Attempt, Outcome.Cancelled, x.Reason);
                break;
            case Order.SyncCrontabs:
                crontabs.SendToPlanner(order);
                break;
            case Order.CutOff x:
                adopter.TerminateAsLost(x.Attempt);
                break;
            default:
                throw new InvalidOperationException($"Unknown order {order.GetType().Name}.");
        }
    }

    // Coalesces ticks, so that a busy executor gets one instead of one per missed second.
    private void QueueTick(IActorRef actor)
    {
        if (Interlocked.Exchange(ref isTickQueued, 1) == 0)
            actor.Tell(Tick.Instance, ActorRefs.NoSender);
    }

    private void OnTick()
    {
        Volatile.Write(ref isTickQueued, 0);
        starter.DetectClockGap();
        var now = clock.Now();
        capacityMonitor.UpdateCapacity();
        starter.TrimSlotBacklogs();
        if (!peers.IsLocalPlannerOnly)
            meters.UpdateGauges(ledger.ArmedCount, crontabs.RunningAttemptsOnNode, ledger.Term);
        leaseRenewer.RequestLease(now, Self);
        connection.RequestHandshakeIfTagsChanged();
        leaseRenewer.WarnIfLeaseMissing(now);
        reports.RequeueOverdue(now);
        reports.FlushAcknowledgedAttempts();
        if (starter.HasClockGap)
            starter.StartDueAttempts();
        drain.SendDrainNoticeIfNeeded();
        reports.SendHistoryRecords();
        drain.AdvanceDrain();
    }

    private NodeAttempts ListUnfinishedAttempts(AskAttempts asked)
    {
        var all = crontabs.ListLocalAttempts(asked.Job).Concat(ledger.GetUnfinishedAttempts(clock.Now(), asked.Job));
        var attempts = NodeAttempts.FromAttempts(all, asked.Max);
        return attempts with { WaitReason = asked.Job is { } job ? ledger.GetWaitReason(job, nodeName) : null };
    }

    private sealed class Tick : INotInfluenceReceiveTimeout
    {
        public static readonly Tick Instance = new();
    }
}
