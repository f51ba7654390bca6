using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Runners;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor;

/// <summary>
/// Runs attempts, at /user/executor on every executor node. It holds armed attempts until they are due, starts them by
/// its own clock while it has an execution lease, and reports results until the scheduler and the history acknowledge
/// them. It accepts orders only from the highest term seen. Instead of a journal it has a start ledger, from which the
/// next process reports what had started before a crash.
/// </summary>
internal sealed partial class ExecutorActor : UntypedActor
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeaseWarningInterval = TimeSpan.FromSeconds(30);

    private readonly DcronSettings settings;
    private readonly RunnerSet runners;
    private readonly ExecutionTraces? traces;
    private readonly Incarnation self;
    private readonly IPeers peers;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly ExecutorLedger ledger = new();
    private readonly RunningWork running;
    private readonly Orphans orphans;
    private readonly StartLedger starts;
    private readonly ExecutionLease lease;
    private readonly LeaseRenewalPacer pulses;
    private readonly RoundTrips roundTrips;
    private readonly ExecutorReports reports;
    private readonly ExecutorMeters meters;
    private readonly NodeCrontabs? crontabs;
    private readonly WakeTimer timer;
    private readonly ITimer everySecond;
    private IActorRef scheduler = ActorRefs.Nobody;
    private long lastBatchNumber;
    private int isTickQueued;
    private DateTimeOffset warnAgainAt;
    private DateTimeOffset clockCheckedAt;
    private DateTimeOffset? missedSince;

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
        (this.crontabs, meters) = (crontabs, crontabs?.Meters ?? new());
        this.settings = settings;
        this.self = self;
        this.peers = peers;
        this.runners = runners;
        this.clock = clock;
        this.traces = traces;
        clockCheckedAt = lastStart = clock.Now();
        var actor = Self;
        starts = StartLedger.Open(
            settings.StartsFile,
            self,
            BootId.Current(clock, bootClock),
            log,
            fallback: settings.Fallback
        );
        reports = new ExecutorReports(ledger, starts, runners.Shims, self, log);
        running = new RunningWork(
            runners,
            new OutputCopier(log, clock, new SystemLog()),
            settings,
            traces,
            clock,
            ended => actor.Tell(ended, ActorRefs.NoSender),
            starts.RecordProcess
        )
        {
            Outputs = crontabs?.Outputs ?? [],
            Lines = crontabs?.Lines,
        };
        orphans = new Orphans(settings.Orphans, clock, ended => actor.Tell(ended, ActorRefs.NoSender));
        lease = new ExecutionLease(settings.Lease, bootClock);
        pulses = new LeaseRenewalPacer(peers.AreLinked ? LeaseRenewalPacer.GetIntervalSeconds(settings.Lease) : 1);
        roundTrips = new RoundTrips(bootClock);
        timer = WakeTimer.Punctual(clock, Self);
        everySecond = clock.CreateTimer(_ => QueueTick(actor), null, TimeSpan.Zero, TickInterval);
    }

    protected override void PreStart()
    {
        var outputs = running.Outputs;
        var time = clock;
        Context.ActorOf(Props.Create(() => new LiveOutputActor(outputs, time)), LiveOutputActor.Name);
        MeasureCapacity();
        Adopt();
    }

    protected override void PostStop()
    {
        timer.Dispose();
        everySecond.Dispose();
        if (crontabs is null)
            meters.Dispose();
        RelayedCrontabs?.Session = null;
        running.StopAllAsLost(except: IsLeftToSuccessor);
        foreach (var id in crontabs?.Running.Keys.Where(ledger.IsRunning) ?? [])
            ForgetRunningLine(id);
        orphans.Dispose();
        reports.FlushSettled();
        starts.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                StartDue();
                break;
            case OrderBatch m:
                OnOrders(m);
                break;
            case WorkEnded m:
                OnEnded(m);
                break;
            case OrphanEnded m:
                OnOrphanEnded(m);
                break;
            case Flush:
                SendOrDelayReports();
                break;
            case Pulse m:
                OnPulse(m);
                break;
            case Tick:
                OnTick();
                break;
            case AttemptsRecorded m when m.To == self:
                OnRecorded(m.Number);
                break;
            case Hello m:
                OnHello(m);
                break;
            case CrontabReport m:
                scheduler.Tell(m);
                break;
            case CrontabOrders m when m.To == self && m.Term == ledger.Term:
                SendToPlanner(m);
                break;
            case StopWork m:
                OnStop(m);
                break;
            case AskStopTime:
                ReplyWithStopTime();
                break;
            case EndAll:
                EndAllWork();
                break;
            case KillAll:
                KillAllWork();
                break;
            case AskAttempts m:
                Sender.Tell(ShowAttempts(m));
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
        if (hello.To != self)
            return;
        var before = ledger.Term;
        if (!ledger.TryAcceptTerm(hello.Term))
        {
            log.Warning(
                "Rejected a scheduler with stale term {0}: this node has seen term {1}.",
                hello.Term,
                ledger.Term
            );
            return;
        }

        if (hello.Term > before)
            log.Info("Connected to the active scheduler (term {0}).", hello.Term);
        scheduler = Sender;
        lastBatchNumber = 0;
        CheckSchedulerSupportsAdoption(hello);
        TrackSession(hello);
        SendLedger(hello, before);
        ConnectPlanner(hello);
        if (reports.RequeueAll(clock.Now()))
            Self.Tell(Flush.Instance);
        SendDrainNoticeIfNeeded(Sender);
    }

    private void SendLedger(Hello hello, long previousTerm)
    {
        var parts = ledger.Entries().Chunk(MaxEntries).DefaultIfEmpty([]).ToList();
        foreach (var (part, entries) in parts.Index())
        {
            Sender.Tell(
                new LedgerReport(
                    hello.Term,
                    self,
                    previousTerm,
                    [.. entries],
                    hello.Session,
                    part,
                    More: part < parts.Count - 1
                )
                {
                    Predecessors = predecessors,
                    Profile = profile.Value,
                    ReturnGrace = settings.IsAdoptionEnabled ? settings.ReturnGrace : TimeSpan.Zero,
                    WatchesCrontabs = crontabs is not null,
                }
            );
        }
    }

    private void OnOrders(OrderBatch batch)
    {
        if (batch.To != self)
        {
            LogMisaddressed(batch);
            return;
        }

        if (batch.Term < ledger.Term)
        {
            log.Warning("Rejected orders from term {0}: this node is in term {1}.", batch.Term, ledger.Term);
            return;
        }

        // Batches apply in sequence. A duplicate is only acknowledged, and the scheduler resends one that arrived
        // early.
        if (batch.Number == lastBatchNumber + 1)
        {
            lastBatchNumber = batch.Number;
            foreach (var order in batch.Orders)
                ExecuteOrder(order);
            if (batch.Number == 1)
                ConfirmAdoption();
            StartDue();
            CheckDrainProgress();
        }

        Sender.Tell(new OrdersTaken(batch.Term, self, lastBatchNumber));
    }

    private void ExecuteOrder(Order order)
    {
        switch (order)
        {
            case Order.Arm x:
                if (ledger.Arm(x.Attempt))
                    RecordArmed(x.Attempt);
                break;
            case Order.Disarm x:
                QueueReport(ledger.Disarm(x.Attempt, x.Revocation));
                break;
            case Order.Acknowledge x:
                reports.HandleSchedulerAcknowledgement(x.Attempt);
                break;
            case Order.Kill x:
                StopAttempt(x.Attempt, Outcome.Cancelled, x.Reason);
                break;
            case Order.SyncCrontabs:
                SendToPlanner(order);
                break;
            case Order.CutOff x:
                TerminateAfterLateReturn(x.Attempt);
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
        DetectClockGap();
        var now = clock.Now();
        ReviewSlots();
        if (!peers.AreLocal)
            meters.UpdateGauges(ledger.ArmedCount, RunningOnNode, ledger.Term);
        RequestLease(now);
        AskForHelloIfRetagged();
        WarnIfLeaseMissing(now);
        if (reports.RequeueOverdue(now))
            Self.Tell(Flush.Instance);
        reports.FlushSettled();
        if (missedSince is not null)
            StartDue();
        SendDrainNoticeIfNeeded(scheduler);
        SendHistory();
        CheckDrainProgress();
    }

    /// <summary>Ledger entries per message, which must stay well below the remoting frame size.</summary>
    private const int MaxEntries = 5000;

    private sealed class Tick : INotInfluenceReceiveTimeout
    {
        public static readonly Tick Instance = new();
    }

    private sealed class Flush
    {
        public static readonly Flush Instance = new();
    }
}
