using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

/// <summary>An executor's session with the active scheduler: the handshake, the sequence of order batches, and reloaded
/// tags.</summary>
internal sealed class SchedulerConnection(
    ExecutorLedger ledger,
    Incarnation ownIncarnation,
    DcronSettings settings,
    Reloadable<NodeProfile?> profile,
    ILoggingAdapter log
)
{
    /// <summary>Keeps a message well below the remoting frame size.</summary>
    private const int MaxLedgerEntriesPerMessage = 5000;

    private const int MaxLoggedOrders = 3;

    private (long Term, long Number, NodeProfile? Profile) session;
    private ImmutableSortedDictionary<string, string>? ignoredTags;
    private long lastBatchNumber;

    public IActorRef Scheduler { get; private set; } = ActorRefs.Nobody;

    /// <summary>False if the scheduler's release records a departed node's attempts as lost immediately.</summary>
    public bool SchedulerAwaitsNodeRestart { get; private set; } = true;

    /// <summary>Returns false if the hello is for another process or from a stale term.</summary>
    public bool TryConnect(Hello hello, IActorRef sender)
    {
        if (hello.To != ownIncarnation)
            return false;
        var before = ledger.Term;
        if (!ledger.TryAcceptTerm(hello.Term))
        {
            const string Stale = "Rejected a scheduler with stale term {0}: this node has seen term {1}.";
            log.Warning(Stale, hello.Term, ledger.Term);
            return false;
        }

        if (hello.Term > before)
            log.Info("Connected to the active scheduler (term {0}).", hello.Term);
        Scheduler = sender;
        lastBatchNumber = 0;
        if (settings.IsAdoptionEnabled && SchedulerAwaitsNodeRestart && !hello.AwaitsReturn)
            log.Warning(
                "The active scheduler runs an earlier release, so commands will not survive a restart of this node. Upgrade the scheduler nodes."
            );
        SchedulerAwaitsNodeRestart = hello.AwaitsReturn;
        return true;
    }

    public void SendLedger(
        Hello hello,
        ImmutableArray<Incarnation> predecessors,
        bool watchesCrontabs,
        StoreWitness? witness
    )
    {
        // A repeated hello gets the ledger again, but the session keeps its original profile, because the scheduler may
        // use only the first answer.
        if ((hello.Term, hello.Session) != (session.Term, session.Number))
            session = (hello.Term, hello.Session, profile.Value);
        var parts = ledger.GetEntries().Chunk(MaxLedgerEntriesPerMessage).DefaultIfEmpty([]).ToList();
        foreach (var (part, entries) in parts.Index())
        {
            var more = part < parts.Count - 1;
            var report = new LedgerReport(
                hello.Term,
                ownIncarnation,
                ledger.PreviousTerm,
                [.. entries],
                hello.Session,
                part,
                more
            )
            {
                Predecessors = predecessors,
                Profile = profile.Value,
                ReturnGrace = settings.IsAdoptionEnabled ? settings.NodeReturnGrace : TimeSpan.Zero,
                WatchesCrontabs = watchesCrontabs,
                Witness = witness,
            };
            Scheduler.Tell(report);
        }
    }

    /// <summary>Returns false for orders that are addressed to another process or come from a stale term.</summary>
    public bool ShouldAcceptBatch(OrderBatch batch)
    {
        if (batch.Recipient != ownIncarnation)
            LogMisaddressedOrders(batch);
        else if (batch.Term < ledger.Term)
            log.Warning("Rejected orders from term {0}: this node is in term {1}.", batch.Term, ledger.Term);
        else
            return true;
        return false;
    }

    // Batches apply in sequence. A duplicate is only acknowledged, and the scheduler resends one that arrived early.
    public bool TryAdvanceBatchSequence(OrderBatch batch)
    {
        if (batch.SequenceNumber != lastBatchNumber + 1)
            return false;
        lastBatchNumber = batch.SequenceNumber;
        return true;
    }

    public void Acknowledge(OrderBatch batch, IActorRef sender) =>
        sender.Tell(new OrdersTaken(batch.Term, ownIncarnation, lastBatchNumber));

    public void SendDrainNotice() => Scheduler.Tell(new DrainNotice(ledger.Term, ownIncarnation));

    // Reloaded tags are sent with the ledger. A scheduler plans on a node only after it has the ledger, so it never
    // uses stale startup tags.
    public void RequestHandshakeIfTagsChanged()
    {
        var tags = profile.Value?.Tags;
        // A scheduler whose release does not await a node's restart does not support reloaded tags either.
        if (!SchedulerAwaitsNodeRestart)
            WarnOfIgnoredTags(tags);
        else if (!ReferenceEquals(tags, session.Profile?.Tags))
            Scheduler.Tell(new OrdersTaken(ledger.Term, ownIncarnation, lastBatchNumber) { WantsHello = true });
    }

    private void WarnOfIgnoredTags(ImmutableSortedDictionary<string, string>? tags)
    {
        if (ReferenceEquals(tags, ignoredTags))
            return;
        ignoredTags = tags;
        log.Warning(
            "The active scheduler runs an earlier release, which ignores reloaded tags. If you have changed this node's tags, restart the node."
        );
    }

    private void LogMisaddressedOrders(OrderBatch batch)
    {
        var named = string.Join(", ", batch.Orders.Take(MaxLoggedOrders).Select(DescribeOrder));
        var more = batch.Orders.Length > MaxLoggedOrders ? $" and {batch.Orders.Length - MaxLoggedOrders} more" : "";
        var format =
            "Ignoring orders addressed to another process of this node (incarnation {0}; this is {1}): {2}{3}.";
        log.Info(format, batch.Recipient, ownIncarnation, named, more);
    }

    // Never log the order itself, because its work may contain secrets.
    private static string DescribeOrder(Order order) =>
        order switch
        {
            Order.Arm x => $"arm {x.Attempt.Id}",
            Order.Disarm x => $"disarm {x.Attempt}",
            Order.Kill x => $"kill {x.Attempt}",
            Order.Acknowledge x => $"acknowledge {x.Attempt}",
            Order.CutOff x => $"cut off {x.Attempt}",
            _ => order.GetType().Name,
        };
}
