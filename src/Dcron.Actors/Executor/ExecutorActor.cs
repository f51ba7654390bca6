using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Runners;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor;

/// <summary>Runs attempts, at /user/executor on every executor node. It holds armed attempts until they are due, starts them by its own clock while it has an execution lease, and reports results until the scheduler and the history acknowledge them. It accepts orders only from the highest term seen. Instead of a journal it has a start ledger, from which the next process reports what had started before a crash.</summary>
internal sealed partial class ExecutorActor : UntypedActor
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarnAgainAfter = TimeSpan.FromSeconds(30);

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
    private readonly PulsePace pulses;
    private readonly RoundTrips roundTrips;
    private readonly ExecutorReports reports;
    private readonly ExecutorMeters meters;
    private readonly NodeCrontabs? crontabs;
    private readonly WakeTimer timer;
    private readonly ITimer everySecond;
    private IActorRef scheduler = ActorRefs.Nobody;
    private long lastOrders;
    private int beatWaits;
    private DateTimeOffset warnAgainAt;
    private DateTimeOffset lookedAt;
    private DateTimeOffset? missedSince;

    public ExecutorActor(
        DcronSettings settings, Incarnation self, IPeers peers, RunnerSet runners, TimeProvider clock, IBootClock bootClock, ExecutionTraces? traces = null,
        NodeCrontabs? crontabs = null)
    {
        (this.crontabs, meters) = (crontabs, crontabs?.Meters ?? new());
        (this.settings, this.self, this.peers, this.runners, this.clock, this.traces) = (settings, self, peers, runners, clock, traces);
        lookedAt = lastStart = clock.Now();
        var actor = Self;
        starts = StartLedger.Open(settings.StartsFile, self, BootId.Current(clock, bootClock), log, fallback: settings.Fallback);
        reports = new ExecutorReports(ledger, starts, runners.Shims, self, log);
        running = new RunningWork(
            runners, new OutputCopier(log, clock, new SystemLog()), settings, traces, clock, ended => actor.Tell(ended, ActorRefs.NoSender), starts.Began)
        {
            Outputs = crontabs?.Outputs ?? [],
            Lines = crontabs?.Lines,
        };
        orphans = new Orphans(settings.Orphans, clock, ended => actor.Tell(ended, ActorRefs.NoSender));
        lease = new ExecutionLease(settings.Warrant, bootClock);
        pulses = new PulsePace(peers.AreLinked ? PulsePace.SecondsFor(settings.Warrant) : 1);
        roundTrips = new RoundTrips(bootClock);
        timer = WakeTimer.Punctual(clock, Self);
        everySecond = clock.CreateTimer(_ => TellBeat(actor), null, TimeSpan.Zero, Second);
    }

    protected override void PreStart()
    {
        var (outputs, time) = (running.Outputs, clock);
        Context.ActorOf(Props.Create(() => new LiveOutputActor(outputs, time)), LiveOutputActor.Name);
        MeasureCapacity();
        Adopt();
    }

    protected override void PostStop()
    {
        timer.Dispose();
        everySecond.Dispose();
        if (crontabs is null) meters.Dispose();
        Relayed?.Session = null;
        running.CutOffAll(except: IsLeftToSuccessor);
        foreach (var id in crontabs?.Running.Keys.Where(ledger.IsRunning) ?? []) ForgetRunningLine(id);
        orphans.Dispose();
        reports.FlushSettled();
        starts.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake: StartDue(); break;
            case OrderBatch m: OnOrders(m); break;
            case WorkEnded m: OnEnded(m); break;
            case OrphanEnded m: OnOrphanEnded(m); break;
            case Flush: SendOrGather(); break;
            case Pulse m: OnPulse(m); break;
            case Beat: OnBeat(); break;
            case AttemptsRecorded m when m.To == self: OnRecorded(m.Number); break;
            case Hello m: OnHello(m); break;
            case CrontabReport m: scheduler.Tell(m); break;
            case CrontabOrders m when m.To == self && m.Term == ledger.Term: TellPlanner(m); break;
            case StopWork m: OnStop(m); break;
            case AskStopTime: TellStopTime(); break;
            case EndAll: EndAllWork(); break;
            case KillAll: KillAllWork(); break;
            case AskAttempts m: Sender.Tell(ShowAttempts(m)); break;
            case ExecutorMessage: break; // Addressed to another incarnation.
            default: Unhandled(message); break;
        }
    }

    private void OnHello(Hello hello)
    {
        if (hello.To != self) return;
        var before = ledger.Term;
        if (!ledger.Accept(hello.Term))
        {
            log.Warning("Rejected a scheduler with stale term {0}: this node has seen term {1}.", hello.Term, ledger.Term);
            return;
        }

        if (hello.Term > before) log.Info("Connected to the active scheduler (term {0}).", hello.Term);
        scheduler = Sender;
        lastOrders = 0;
        NoteScheduler(hello);
        NoteSession(hello);
        TellLedger(hello, before);
        ConnectPlanner(hello);
        if (reports.StartOver(clock.Now())) Self.Tell(Flush.Instance);
        SayIfNothingStarts(Sender);
    }

    private void TellLedger(Hello hello, long before)
    {
        var parts = ledger.Entries().Chunk(MaxEntries).DefaultIfEmpty([]).ToList();
        foreach (var (part, entries) in parts.Index())
        {
            Sender.Tell(new LedgerReport(hello.Term, self, before, [.. entries], hello.Session, part, More: part < parts.Count - 1)
            {
                Predecessors = predecessors,
                Profile = profile.Value,
                ReturnGrace = settings.Adopts ? settings.ReturnGrace : TimeSpan.Zero,
                WatchesCrontabs = crontabs is not null,
            });
        }
    }

    private void OnOrders(OrderBatch batch)
    {
        if (batch.To != self)
        {
            NoteMisaddressed(batch);
            return;
        }

        if (batch.Term < ledger.Term)
        {
            log.Warning("Rejected orders from term {0}: this node is in term {1}.", batch.Term, ledger.Term);
            return;
        }

        // Batches apply in sequence. A duplicate is only acknowledged, and the scheduler resends one that arrived early.
        if (batch.Number == lastOrders + 1)
        {
            lastOrders = batch.Number;
            foreach (var order in batch.Orders) Obey(order);
            if (batch.Number == 1) ConfirmAdoption();
            StartDue();
            ReportDrained();
        }

        Sender.Tell(new OrdersTaken(batch.Term, self, lastOrders));
    }

    private void Obey(Order order)
    {
        switch (order)
        {
            case Order.Arm x: if (ledger.Arm(x.Attempt)) NoteArmed(x.Attempt); break;
            case Order.Disarm x: Add(ledger.Disarm(x.Attempt, x.Revocation)); break;
            case Order.Acknowledge x: reports.Acknowledged(x.Attempt); break;
            case Order.Kill x: End(x.Attempt, Outcome.Cancelled, x.Reason); break;
            case Order.SyncCrontabs: TellPlanner(order); break;
            case Order.CutOff x: CutOffLate(x.Attempt); break;
            default: throw new InvalidOperationException($"Unknown order {order.GetType().Name}.");
        }
    }

    // Coalesces ticks, so that a busy executor gets one instead of one per missed second.
    private void TellBeat(IActorRef actor)
    {
        if (Interlocked.Exchange(ref beatWaits, 1) == 0) actor.Tell(Beat.Instance, ActorRefs.NoSender);
    }

    private void OnBeat()
    {
        Volatile.Write(ref beatWaits, 0);
        LookAtClock();
        var now = clock.Now();
        ReviewSlots();
        if (!peers.AreLocal) meters.Note(ledger.Armed, RunningOnNode, ledger.Term);
        AskForWarrant(now);
        AskForHelloIfRetagged();
        WarnOfNoWarrant(now);
        if (reports.Repeat(now)) Self.Tell(Flush.Instance);
        reports.FlushSettled();
        if (missedSince is not null) StartDue();
        SayIfNothingStarts(scheduler);
        SendHistory();
        ReportDrained();
    }

    /// <summary>Ledger entries per message, which must stay well below the remoting frame size.</summary>
    private const int MaxEntries = 5000;

    private sealed class Beat : INotInfluenceReceiveTimeout
    {
        public static readonly Beat Instance = new();
    }

    private sealed class Flush
    {
        public static readonly Flush Instance = new();
    }
}
