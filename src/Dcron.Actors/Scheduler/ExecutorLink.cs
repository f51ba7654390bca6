using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Stores;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>The scheduler's connection to one executor process, member or linked. It sends a hello until the executor
/// answers with its ledger. It then sends orders in numbered batches, each repeated until acknowledged, and distributes
/// reports to the partitions. All of its state can be rebuilt from the ledger, so it restarts the handshake whenever
/// the connection may have broken.</summary>
internal sealed class ExecutorLink : UntypedActor
{
    /// <summary>The term of the link between a node's local planner and executor. Scheduler terms begin at 1.</summary>
    public const long LocalPlannerTerm = 0;

    private const int MaxOrdersPerBatch = 500;
    private const int MaxInFlightBatches = 8;
    private static readonly TimeSpan PromptResendDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPromptResendDelay = TimeSpan.FromSeconds(4);

    /// <summary>Below the default <c>arm-ahead</c>, so that a lost arm order is still resent in time.</summary>
    private static readonly TimeSpan MaxResendBackoff = TimeSpan.FromSeconds(8);

    /// <summary>Below <see cref="ResendBackoff.InitialBackoff"/>, after which executors resend a result.</summary>
    private static readonly TimeSpan MaxAcknowledgementDelay = TimeSpan.FromSeconds(1);

    private readonly long term;
    private readonly IReadOnlyList<IActorRef> partitions;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly Queue<(Order Order, int Bytes)> queuedOrders = new();
    private readonly Queue<(OrderBatch Batch, int Bytes)> inFlightBatches = new();
    private readonly List<LedgerReport> ledgerParts = [];
    private readonly ResendBackoff backoff = new(MaxResendBackoff, Random.Shared);
    private readonly ResendBackoff promptBackoff = new(PromptResendDelay, MaxPromptResendDelay, Random.Shared);
    private readonly WakeTimer resendTimer;
    private readonly StoreGuard? storeGuard;
    private readonly Dictionary<string, StreamPosition> unsentPositions = [];
    private NodeInfo node;
    private ICanTell executor;
    private bool isLinkedExecutor;
    private bool isRemote;
    private bool isExecutorReachable = true;
    private bool isHandshakeComplete;
    private DateTimeOffset? firstHandshakeAt;
    private bool isDraining;
    private bool isFlushRequested;

    /// <summary>Whether an order that a user may be waiting for, such as a revocation, may be unacknowledged.</summary>
    private bool hasUrgentOrder;
    private long lastBatchNumber;
    private long sessionNumber;
    private long lastCrontabReportNumber;
    private CrontabExchange? crontabExchange;
    private bool isExchangingCrontabs;

    /// <summary>The latest report that arrived during an exchange. It includes everything from earlier ones.</summary>
    private CrontabReport? waitingCrontabReport;

    public ExecutorLink(
        long term,
        NodeInfo node,
        ICanTell executor,
        IReadOnlyList<IActorRef> partitions,
        TimeProvider clock
    )
    {
        this.term = term;
        this.node = node;
        this.executor = executor;
        this.partitions = partitions;
        this.clock = clock;
        resendTimer = new WakeTimer(clock, Self);
        storeGuard = term == LocalPlannerTerm ? null : StoreMemory.For(Context.System).Guard;
    }

    protected override void PreStart() => StartHandshake();

    protected override void PostStop()
    {
        resendTimer.Dispose();
        EndCrontabSession();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SendOrders m when m.Session == sessionNumber:
                if (m.Position is { } position)
                    unsentPositions[position.Stream] = position;
                EnqueueOrders(m.Orders);
                break;
            case SendOrders:
                break; // from an earlier session
            case CrontabsExchanged m:
                OnCrontabsExchanged(m);
                break;
            case FlushOrders:
                isFlushRequested = false;
                SendQueuedOrders();
                break;
            case ExecutorMessage when isLinkedExecutor && !executor.Equals(Sender):
                break; // via the gateway of an earlier session
            case OrdersTaken { WantsHello: true } m
                when isHandshakeComplete && m.From == node.Incarnation && m.Term == term:
                StartHandshake();
                break;
            case OrdersTaken m when m.From == node.Incarnation && m.Term == term:
                OnBatchesAcknowledged(m.Number);
                break;
            case ReportBatch m when m.Sender == node.Incarnation && m.Term == term:
                DistributeReports(m.Reports);
                break;
            case LedgerReport m when m.From == node.Incarnation && m.Term == term && m.Session == sessionNumber:
                CollectLedgerPart(m);
                break;
            case CrontabReport m
                when isHandshakeComplete && m.From == node.Incarnation && m.Term == term && m.Session == sessionNumber:
                ExchangeCrontabs(m);
                break;
            case DrainNotice m when m.From == node.Incarnation:
                StartDraining();
                break;
            case NodeLeaving:
                StartDraining();
                break;
            case LinkReachable m:
                HandleReachabilityChanged(m.IsReachable);
                break;
            case LinkRouted m:
                RouteViaGateway(m.Gateway);
                break;
            case LinkEnded m:
                CloseLink(m.NodeGoneMessage);
                break;
            case PartitionUp when isLinkedExecutor && !isHandshakeComplete:
                break; // the partition will get the ledger that is already requested
            case PartitionUp { IsFirstStart: true } when isLinkedExecutor:
                break; // it has the ledger, and thousands of repeated handshakes would overload a new scheduler
            case PartitionUp:
                StartHandshake();
                break;
            case Wake:
                ResendUnacknowledged();
                SendQueuedOrders();
                break;
            case ReportBatch m:
                LogMisaddressedResults(m);
                break;
            case ExecutorMessage:
                break; // from another term or incarnation
            default:
                Unhandled(message);
                break;
        }
    }

    private void StartHandshake()
    {
        isHandshakeComplete = false;
        hasUrgentOrder = false;
        lastBatchNumber = 0;
        queuedOrders.Clear();
        inFlightBatches.Clear();
        EndCrontabSession();
        ledgerParts.Clear();
        // Based on the clock, so that the session number increases even if this actor restarts.
        sessionNumber = Math.Max(sessionNumber + 1, clock.Now().UtcTicks);
        SendHello();
        ScheduleResend(isRepeat: false);
    }

    private void SendHello() =>
        executor.Tell(new Hello(term, node.Incarnation, sessionNumber) { AwaitsReturn = true }, Self);

    // Linked executors wait longer, because thousands of them would turn a delay into an overload. They rarely
    // need a resend, since a broken connection normally leads to a new handshake.
    private void ScheduleResend(bool isRepeat)
    {
        var wait = isLinkedExecutor && !hasUrgentOrder ? backoff : promptBackoff;
        wait.ScheduleNext(isRepeat, clock.Now());
        resendTimer.WakeAt(wait.NextResendAt);
    }

    // A ledger's parts come in order. A repeated hello is answered by the whole ledger again, from its first part.
    private void CollectLedgerPart(LedgerReport report)
    {
        if (isHandshakeComplete)
            return; // a repeated hello was answered twice
        if (report.Part == 0)
            ledgerParts.Clear();
        else if (report.Part != ledgerParts.Count)
            return;
        ledgerParts.Add(report);
        if (report.More || storeGuard?.VerifyWitness(report.Witness) == false)
            return;
        CompleteHandshake(report, [.. ledgerParts.SelectMany(part => part.Entries)]);
        ledgerParts.Clear();
    }

    private void CompleteHandshake(LedgerReport report, ImmutableArray<LedgerEntry> entries)
    {
        isHandshakeComplete = true;
        if (report.Profile is { } reloaded)
            node = node with { Tags = reloaded.Tags };
        isRemote = Sender is { } from && ForwardingRef.IsRemote(from);
        if (firstHandshakeAt is not null)
            log.Debug("Executor {0} resent its ledger: {1} attempts.", node.Name, entries.Length);
        else if (!isLinkedExecutor && term != LocalPlannerTerm)
            log.Info("Executor {0} is up in term {1} and holds {2} attempts.", node.Name, term, entries.Length);
        var parts = entries.ToLookup(e => e.Id.Execution.Job.GetPartition(partitions.Count));
        var ready = new NodeReady(node, Self, [], report.PreviousTerm, sessionNumber, report.Predecessors)
        {
            ReturnGrace = report.ReturnGrace,
            WatchesCrontabs = report.WatchesCrontabs,
            FirstHandshakeAt = firstHandshakeAt,
        };
        firstHandshakeAt ??= clock.Now();
        for (var i = 0; i < partitions.Count; i++)
            partitions[i].Tell(ready with { LedgerEntries = [.. parts[i]] });
        // Do not notify a local planner twice. It is both the parent and the partition, and would read the parent's
        // copy of the message as an empty ledger.
        if (term != LocalPlannerTerm)
            Context.Parent.Tell(ready);
        if (isLinkedExecutor && !isExecutorReachable)
            TellPartitions(new NodeUnavailable(node.Incarnation));
        if (isDraining)
            TellPartitions(new NodeLeaving(node.Incarnation));
        // The first batch tells the executor that the scheduler knows of its adopted commands, so the shim may lift its
        // fence.
        if (entries.Any(entry => entry.Adopted))
            SendBatch([], 0);
    }

    private void EnqueueOrders(ImmutableArray<Order> orders)
    {
        if (!isHandshakeComplete)
            return;
        if (!hasUrgentOrder && orders.Any(order => order is not (Order.Arm or Order.Acknowledge)))
        {
            hasUrgentOrder = true;
            ScheduleResend(isRepeat: false);
        }

        // A linked executor's batch often has a single order, so acknowledgements wait for the next batch.
        if (!isLinkedExecutor || isDraining || orders.Any(order => order is not Order.Acknowledge))
            RequestFlush();
        else if (queuedOrders.Count == 0 && inFlightBatches.Count == 0)
            resendTimer.WakeAt(clock.Now() + MaxAcknowledgementDelay);
        foreach (var order in orders)
            queuedOrders.Enqueue(isLinkedExecutor || isRemote ? ReplaceOrderIfOversized(order) : (order, 0));
    }

    // Sends through the mailbox, so that orders already queued there join the same batch.
    private void RequestFlush()
    {
        if (!isFlushRequested)
            Self.Tell(FlushOrders.Instance);
        isFlushRequested = true;
    }

    // Batches are delivered in order, so one that never arrives would block all later ones.
    private (Order Order, int Bytes) ReplaceOrderIfOversized(Order order)
    {
        var bytes = MessageSize.Of(order);
        if (bytes <= MessageSize.MaxBytes || order is not Order.Arm arm)
            return (order, bytes);
        log.Error(
            "Attempt {0} is too large to send to node {1} ({2} bytes) and will fail. Make the job smaller.",
            arm.Attempt.Id,
            node.Name,
            bytes
        );
        var failing = new Order.Arm(OversizedAttempt.CreateFailingSubstitute(arm.Attempt, bytes));
        return (failing, MessageSize.Of(failing));
    }

    private void SendQueuedOrders()
    {
        // Unconfirmed batches are resent, and a link disconnects when too many bytes wait to be sent.
        while (
            queuedOrders.Count > 0
            && inFlightBatches.Count < MaxInFlightBatches
            && inFlightBatches.Sum(sent => sent.Bytes) < MessageSize.MaxBytes
        )
        {
            var orders = ImmutableArray.CreateBuilder<Order>(Math.Min(queuedOrders.Count, MaxOrdersPerBatch));
            var budget = new MessageBudget();
            while (orders.Count < MaxOrdersPerBatch && queuedOrders.TryPeek(out var next) && budget.TryAdd(next.Bytes))
                orders.Add(queuedOrders.Dequeue().Order);
            SendBatch(orders.DrainToImmutable(), budget.UsedBytes);
        }
    }

    private void SendBatch(ImmutableArray<Order> orders, int bytes)
    {
        var witness = storeGuard is null
            ? null
            : storeGuard.Term with
            {
                At = clock.Now(),
                Positions = [.. unsentPositions.Values],
            };
        unsentPositions.Clear();
        var batch = new OrderBatch(term, node.Incarnation, ++lastBatchNumber, orders) { Witness = witness };
        inFlightBatches.Enqueue((batch, bytes));
        executor.Tell(batch, Self);
        if (inFlightBatches.Count == 1)
            ScheduleResend(isRepeat: false);
    }

    private void OnBatchesAcknowledged(long through)
    {
        if (!inFlightBatches.TryPeek(out var oldest) || oldest.Batch.SequenceNumber > through)
            return;
        while (inFlightBatches.TryPeek(out var sent) && sent.Batch.SequenceNumber <= through)
            inFlightBatches.Dequeue();
        SendQueuedOrders();
        hasUrgentOrder &= inFlightBatches.Count > 0;
        if (inFlightBatches.Count > 0)
            ScheduleResend(isRepeat: false);
        else
            resendTimer.WakeAt(null);
    }

    private void ResendUnacknowledged()
    {
        if (!isHandshakeComplete)
            SendHello();
        foreach (var (batch, _) in inFlightBatches)
            executor.Tell(batch, Self);
        if (!isHandshakeComplete || inFlightBatches.Count > 0)
            ScheduleResend(isRepeat: true);
    }

    private void DistributeReports(ImmutableArray<Report> reports)
    {
        var places = new ushort[reports.Length];
        Span<int> counts = stackalloc int[partitions.Count];
        for (var i = 0; i < places.Length; i++)
            counts[places[i] = (ushort)reports[i].Attempt.Execution.Job.GetPartition(counts.Length)]++;
        for (var partition = 0; partition < counts.Length; partition++)
        {
            if (counts[partition] == 0)
                continue;
            var part = ImmutableArray.CreateBuilder<Report>(counts[partition]);
            for (var i = 0; i < places.Length; i++)
                if (places[i] == partition)
                    part.Add(reports[i]);
            partitions[partition].Tell(new NodeReports(node.Incarnation, part.MoveToImmutable()));
        }
    }

    private void ExchangeCrontabs(CrontabReport report)
    {
        if (report.Number <= lastCrontabReportNumber)
            return;
        lastCrontabReportNumber = report.Number;
        waitingCrontabReport = report;
        StartNextCrontabExchange();
    }

    private void StartNextCrontabExchange()
    {
        if (isExchangingCrontabs || waitingCrontabReport is not { } report)
            return;
        waitingCrontabReport = null;
        isExchangingCrontabs = true;
        crontabExchange ??= new(node, partitions, Context.ActorSelection($"/user/{ClusterPeers.HistoryName}"), clock);
        var rejected = new CrontabsExchanged(
            report.Session,
            new(term, report.From, report.Number) { IsRejected = true }
        );
        _ = crontabExchange
            .RunAsync(report)
            .PipeTo(Self, success: orders => rejected with { Orders = orders }, failure: _ => rejected);
    }

    private void OnCrontabsExchanged(CrontabsExchanged exchanged)
    {
        if (exchanged.Session != sessionNumber)
            return;
        executor.Tell(exchanged.Orders, Self);
        isExchangingCrontabs = false;
        StartNextCrontabExchange();
    }

    private void EndCrontabSession()
    {
        crontabExchange?.Dispose();
        crontabExchange = null;
        waitingCrontabReport = null;
        isExchangingCrontabs = false;
    }

    // A batch from this process for an earlier term needs no warning: it is resent after the handshake.
    private void LogMisaddressedResults(ReportBatch batch)
    {
        if (batch.Sender == node.Incarnation)
            return;
        foreach (var late in batch.Reports.OfType<Report.Finished>())
            log.Warning(
                "Ignoring a result for attempt {0} from another process of node {1} (incarnation {2}; current is {3}), which reported {4}.",
                late.Attempt,
                node.Name,
                batch.Sender,
                node.Incarnation,
                late.Result.Outcome
            );
    }

    private void HandleReachabilityChanged(bool isReachable)
    {
        if (isExecutorReachable == isReachable)
            return;
        isExecutorReachable = isReachable;
        if (isReachable)
            StartHandshake();
        else
            TellPartitions(new NodeUnavailable(node.Incarnation));
    }

    private void RouteViaGateway(IActorRef? gateway)
    {
        isLinkedExecutor = true;
        ScheduleResend(isRepeat: false);
        if (gateway is not null && !executor.Equals(gateway))
        {
            executor = gateway;
            isExecutorReachable = false;
        }
        HandleReachabilityChanged(gateway is not null);
    }

    // The link, not the scheduler, tells the partitions that the node is gone. This ensures that no partition receives
    // the node's ledger after that message.
    private void CloseLink(NodeGone? gone)
    {
        TellPartitions(new NodeUnavailable(node.Incarnation, IsRemoved: true));
        if (gone is not null)
            TellPartitions(gone);
        Context.Stop(Self);
    }

    private void StartDraining()
    {
        if (isDraining)
            return;
        isDraining = true;
        // The executor's shutdown waits for the acknowledgements of its results.
        SendQueuedOrders();
        if (term != LocalPlannerTerm)
            log.Info("Executor {0} is draining: withdrawing its armed attempts.", node.Name);
        TellPartitions(new NodeLeaving(node.Incarnation));
    }

    private void TellPartitions(object message)
    {
        foreach (var partition in partitions)
            partition.Tell(message);
    }

    private sealed record CrontabsExchanged(long Session, CrontabOrders Orders) : IDeadLetterSuppression;

    private sealed class FlushOrders
    {
        public static readonly FlushOrders Instance = new();
    }
}
