using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ExecutorLinkSpec : TestKit
{
    private const long Term = 3;
    private static readonly NodeInfo Node = new(
        "n1",
        new Incarnation(7),
        ImmutableSortedDictionary<string, string>.Empty
    );

    // One job for each of the two partitions.
    private static readonly JobId[] JobByPartition =
    [
        .. Enumerable
            .Range(0, 2)
            .Select(p => Enumerable.Range(0, 99).Select(i => JobId.Parse($"j{i}")).First(j => j.GetPartition(2) == p)),
    ];

    private readonly FakeTimeProvider clock = new();
    private readonly TestProbe owner;
    private readonly TestProbe executor;
    private readonly TestProbe[] partitions;
    private readonly IActorRef link;
    private long session;

    public ExecutorLinkSpec(ITestOutputHelper output)
        : base(Store.Settings, "link", output)
    {
        owner = CreateTestProbe("owner");
        executor = CreateTestProbe("executor");
        partitions = [CreateTestProbe("p0"), CreateTestProbe("p1")];
        var to = executor.Ref;
        var parts = partitions.Select(p => p.Ref).ToList();
        var time = clock;
        link = owner.ChildActorOf(Props.Create(() => new ExecutorLink(Term, Node, to, parts, time)));
    }

    [Fact]
    public async Task Resends_the_handshake_until_the_executor_replies()
    {
        var hello = await ExpectHelloAsync();
        Assert.Equal((Term, Node.Incarnation), (hello.Term, hello.To));
        await DrainMailboxAsync();
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(hello, await ExpectHelloAsync());

        link.Tell(Ledger());
        await DrainMailboxAsync();
        clock.Advance(TimeSpan.FromMinutes(1));
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);
    }

    [Fact]
    public async Task Splits_the_ledger_by_partition_and_reports_the_previous_term_to_the_scheduler()
    {
        await ExpectHelloAsync();
        link.Tell(Ledger([Entry(0), Entry(1)], previousTerm: 2));

        foreach (var p in new[] { 0, 1 })
        {
            var ready = await partitions[p].ExpectMsgAsync<NodeReady>();
            Assert.Equal(Entry(p), Assert.Single(ready.LedgerEntries));
            Assert.Equal(link, ready.Link);
        }

        Assert.Equal(2, (await owner.ExpectMsgAsync<NodeReady>()).PreviousTerm);
    }

    [Fact]
    public async Task Forwards_the_return_grace_to_partitions_and_confirms_adopted_attempts_with_an_empty_batch()
    {
        Assert.True((await ExpectHelloAsync()).AwaitsReturn);

        link.Tell(Ledger([Entry(0) with { Adopted = true }]) with { ReturnGrace = TimeSpan.FromMinutes(1) });

        foreach (var partition in partitions)
            Assert.Equal(TimeSpan.FromMinutes(1), (await partition.ExpectMsgAsync<NodeReady>()).ReturnGrace);
        var batch = await executor.ExpectMsgAsync<OrderBatch>();
        Assert.Equal((1, 0), (batch.SequenceNumber, batch.Orders.Length));
    }

    [Fact]
    public async Task Ignores_replies_from_another_term_or_incarnation()
    {
        await ExpectHelloAsync();
        link.Tell(Ledger() with { Term = Term - 1 });
        link.Tell(Ledger() with { From = new Incarnation(8) });
        link.Tell(new ReportBatch(Term, new Incarnation(8), [new Report.DisarmRefused(Entry(0).Id)]));
        link.Tell(new DrainNotice(Term, new Incarnation(8)));
        await DrainMailboxAsync();

        await AssertNoMessageAsync(partitions[0]);
        await AssertNoMessageAsync(owner);
    }

    [Fact]
    public async Task Ignores_ledgers_and_orders_from_an_earlier_session()
    {
        await ConnectAsync();
        var before = session;
        link.Tell(new PartitionUp(1));
        await ExpectHelloAsync();
        Assert.True(session > before);

        link.Tell(Ledger() with { Session = before });
        await DrainMailboxAsync();
        await AssertNoMessageAsync(owner);
        link.Tell(Ledger());
        Assert.NotNull((await owner.ExpectMsgAsync<NodeReady>()).FirstHandshakeAt);
        link.Tell(new SendOrders(before, [Disarm(1)]));
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);
    }

    [Fact]
    public async Task Drops_orders_until_the_executor_has_answered()
    {
        await ExpectHelloAsync();

        SendDisarmOrders(3);
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);
        link.Tell(Ledger());
        SendDisarmOrders(1);

        var batch = await executor.ExpectMsgAsync<OrderBatch>();
        Assert.Equal((Term, Node.Incarnation, 1), (batch.Term, batch.Recipient, batch.SequenceNumber));
        Assert.Single(batch.Orders);
    }

    [Fact]
    public async Task Sends_orders_in_numbered_batches_and_resends_unacknowledged_ones()
    {
        await ConnectAsync();
        SendDisarmOrders(1200);
        Assert.Equal([(1, 500), (2, 500), (3, 200)], await ExpectBatchesAsync(3));

        AcknowledgeBatches(2);
        await DrainMailboxAsync();
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal([(3, 200)], await ExpectBatchesAsync(1));

        AcknowledgeBatches(3);
        await DrainMailboxAsync();
        clock.Advance(TimeSpan.FromMinutes(1));
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);
    }

    [Fact]
    public async Task Backs_off_from_a_linked_executor_until_it_acknowledges_a_batch()
    {
        await ConnectAsLinkedExecutorAsync();
        link.Tell(new SendOrders(session, [Arm(1, 0)]));
        await ExpectBatchesAsync(1);
        link.Tell(new SendOrders(session, [Arm(2, 0)]));
        await ExpectBatchesAsync(1);

        foreach (var seconds in new[] { 2, 4, 8, 8 })
        {
            await AdvanceAsync(seconds * 0.7);
            await AssertNoMessageAsync(executor);
            await AdvanceAsync(seconds * 0.3);
            Assert.Equal([(1, 1), (2, 1)], await ExpectBatchesAsync(2));
        }

        link.Tell(new OrdersTaken(Term, Node.Incarnation, 1), executor.Ref);
        await AdvanceAsync(2);
        Assert.Equal([(2, 1)], await ExpectBatchesAsync(1));
    }

    [Fact]
    public async Task Backs_off_the_handshake_with_a_linked_executor()
    {
        var hello = await ExpectHelloAsync();
        RouteViaGateway();

        await AdvanceAsync(2);
        Assert.Equal(hello, await ExpectHelloAsync());
        await AdvanceAsync(2);
        await AssertNoMessageAsync(executor);
    }

    [Fact]
    public async Task A_revocation_is_sent_at_once_and_shortens_the_backoff()
    {
        await ConnectAsLinkedExecutorAsync();
        link.Tell(new SendOrders(session, [Arm(1, 0)]));
        await AdvanceAsync(2);
        Assert.Equal([(1, 1), (1, 1)], await ExpectBatchesAsync(2));

        SendDisarmOrders(1);
        Assert.Equal([(2, 1)], await ExpectBatchesAsync(1));
        foreach (var seconds in new[] { 1, 2, 4, 4 })
        {
            await AdvanceAsync(seconds * 0.7);
            await AssertNoMessageAsync(executor);
            await AdvanceAsync(seconds * 0.3);
            Assert.Equal([(1, 1), (2, 1)], await ExpectBatchesAsync(2));
        }

        link.Tell(new OrdersTaken(Term, Node.Incarnation, 2), executor.Ref);
        link.Tell(new SendOrders(session, [Arm(2, 0)]));
        await ExpectBatchesAsync(1);
        await AdvanceAsync(1);
        await AssertNoMessageAsync(executor);
    }

    [Theory]
    [InlineData("order", 3)]
    [InlineData("timeout", 2)]
    [InlineData("drain", 2)]
    public async Task Acknowledgements_for_a_linked_executor_wait_for(string trigger, int orders)
    {
        await ConnectAsLinkedExecutorAsync();
        for (var i = 0; i < 2; i++)
        {
            link.Tell(new SendOrders(session, [new Order.Acknowledge(Entry(i).Id)]));
            await AdvanceAsync(0.4);
        }

        await AssertNoMessageAsync(executor);
        if (trigger == "order")
            link.Tell(new SendOrders(session, [Arm(1, 0)]));
        else if (trigger == "drain")
            link.Tell(new DrainNotice(Term, Node.Incarnation), executor.Ref);
        else
            await AdvanceAsync(0.2);

        Assert.Equal([(1, orders)], await ExpectBatchesAsync(1));
    }

    // A message that is too large for remoting would be resent forever and block all later ones.
    [Fact]
    public async Task Splits_large_orders_across_batches_by_size()
    {
        await ConnectAsLinkedExecutorAsync();

        link.Tell(
            new SendOrders(
                session,
                [Arm(1, 200_000), Arm(2, 200_000), Arm(3, 200_000), Arm(4, 900_000), Disarm(5), Arm(6, 10)]
            )
        );

        Assert.Equal([(1, 2), (2, 1), (3, 1), (4, 2)], await ExpectBatchesAsync(4));
    }

    [Fact]
    public async Task Includes_the_encoded_size_of_labels_in_the_size_of_an_order()
    {
        await ConnectAsLinkedExecutorAsync();
        var labels = Enumerable.Range(0, 20).ToImmutableSortedDictionary(i => $"note{i}", _ => new string('語', 5000));

        link.Tell(
            new SendOrders(
                session,
                [.. Enumerable.Range(1, 3).Select(i => new Order.Arm(Arm(i, 0).Attempt with { Labels = labels }))]
            )
        );

        Assert.Equal([(1, 1), (2, 1), (3, 1)], await ExpectBatchesAsync(3));
    }

    [Fact]
    public async Task An_oversized_order_fails_its_own_attempt_without_blocking_others()
    {
        await ConnectAsLinkedExecutorAsync();
        var huge = Arm(1, 5_000_000);
        var small = Arm(2, 10);

        link.Tell(new SendOrders(session, [huge, small]));

        var orders = (await executor.ExpectMsgAsync<OrderBatch>()).Orders;
        var failing = Assert.IsType<Order.Arm>(orders[0]).Attempt;
        Assert.Equal((huge.Attempt.Id, huge.Attempt.StartAt), (failing.Id, failing.StartAt));
        Assert.Contains(
            "too large to send to node n1",
            Assert.IsType<ForeignWork>(failing.Work).Reason,
            StringComparison.Ordinal
        );
        Assert.Same(small, orders[1]);
    }

    [Fact]
    public async Task An_in_process_executor_receives_orders_of_any_size()
    {
        await ConnectAsync();
        var huge = Arm(1, 5_000_000);

        link.Tell(new SendOrders(session, [huge]));

        Assert.Same(huge, Assert.Single((await executor.ExpectMsgAsync<OrderBatch>()).Orders));
    }

    [Fact]
    public async Task Stops_sending_while_the_unacknowledged_bytes_exceed_one_frame()
    {
        await ConnectAsLinkedExecutorAsync();
        link.Tell(new SendOrders(session, [.. Enumerable.Range(1, 3).Select(i => Arm(i, 3_000_000))]));
        await ExpectBatchesAsync(2);
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);

        link.Tell(new OrdersTaken(Term, Node.Incarnation, 1), executor.Ref);

        Assert.Equal([(3, 1)], await ExpectBatchesAsync(1));
    }

    [Fact]
    public async Task Keeps_at_most_eight_batches_in_flight()
    {
        await ConnectAsync();
        SendDisarmOrders(4600);
        await ExpectBatchesAsync(8);
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);

        AcknowledgeBatches(1);
        Assert.Equal([(9, 500)], await ExpectBatchesAsync(1));
        AcknowledgeBatches(2);
        Assert.Equal([(10, 100)], await ExpectBatchesAsync(1));
    }

    [Fact]
    public async Task Notifies_partitions_of_an_unreachable_node_and_resynchronizes_when_it_returns()
    {
        await ConnectAsync();
        SendDisarmOrders(1);
        await ExpectBatchesAsync(1);

        link.Tell(new LinkReachable(false));
        await partitions[1].ExpectMsgAsync(new NodeUnavailable(Node.Incarnation));
        link.Tell(new LinkReachable(true));
        await ExpectHelloAsync();
        link.Tell(Ledger());
        await partitions[1].ExpectMsgAsync<NodeReady>();
        SendDisarmOrders(2);

        Assert.Equal([(1, 2)], await ExpectBatchesAsync(1));
    }

    [Fact]
    public async Task Requests_the_ledger_again_when_a_partition_restarts()
    {
        await ConnectAsync();

        link.Tell(new PartitionUp(1));

        await ExpectHelloAsync();
    }

    [Fact]
    public async Task A_linked_executor_repeats_its_handshake_only_for_a_partition_that_restarted()
    {
        await ConnectAsLinkedExecutorAsync();

        link.Tell(new PartitionUp(1) { IsFirstStart = true });
        await DrainMailboxAsync();
        await AssertNoMessageAsync(executor);

        link.Tell(new PartitionUp(1));
        await ExpectHelloAsync();
    }

    [Fact]
    public async Task Tells_partitions_once_that_a_node_is_leaving_and_repeats_it_after_each_ledger_report()
    {
        await ConnectAsync();
        link.Tell(new DrainNotice(Term, Node.Incarnation));
        link.Tell(new DrainNotice(Term, Node.Incarnation));
        link.Tell(new NodeLeaving(Node.Incarnation));
        await partitions[0].ExpectMsgAsync(new NodeLeaving(Node.Incarnation));
        await DrainMailboxAsync();
        await AssertNoMessageAsync(partitions[0]);

        link.Tell(new PartitionUp(0));
        await ExpectHelloAsync();
        link.Tell(Ledger());
        await partitions[0].ExpectMsgAsync<NodeReady>();
        await partitions[0].ExpectMsgAsync(new NodeLeaving(Node.Incarnation));
    }

    [Fact]
    public async Task Routes_reports_to_the_partition_of_their_job()
    {
        await ConnectAsync();

        link.Tell(
            new ReportBatch(
                Term,
                Node.Incarnation,
                [new Report.DisarmRefused(Entry(1).Id), new Report.DisarmRefused(Entry(0).Id)]
            )
        );

        foreach (var p in new[] { 0, 1 })
            Assert.Equal(
                Entry(p).Id,
                Assert.Single((await partitions[p].ExpectMsgAsync<NodeReports>()).Reports).Attempt
            );
    }

    [Fact]
    public async Task Slow_partitions_get_one_crontab_report_at_a_time_and_then_only_the_latest()
    {
        await ConnectAsync();
        for (var number = 1; number <= 5; number++)
            link.Tell(CreateCrontabReport(number));
        await AdvanceAsync(60);

        foreach (var number in new[] { 1, 5 })
        {
            await AnswerCrontabReportAsync(number);
            var orders = await executor.ExpectMsgAsync<CrontabOrders>();
            Assert.Equal((number, true), (orders.Number, orders.IsRecorded));
        }
    }

    [Fact]
    public async Task A_crontab_report_that_a_restarted_partition_lost_does_not_block_the_next()
    {
        await ConnectAsync();
        link.Tell(CreateCrontabReport(1));
        foreach (var partition in partitions)
            await partition.ExpectMsgAsync<CrontabsReported>();

        link.Tell(new PartitionUp(0));
        await ConnectAsync();
        link.Tell(CreateCrontabReport(2));

        await AnswerCrontabReportAsync(2);
        Assert.Equal(2, (await executor.ExpectMsgAsync<CrontabOrders>()).Number);
    }

    [Fact]
    public async Task A_slow_history_gets_each_crontab_result_once()
    {
        var history = CreateTestProbe();
        using var exchange = new CrontabExchange(Node, [.. partitions.Select(one => one.Ref)], history.Ref, clock);
        var first = History.HistoryRecords.Attempt(0) with { Id = Entry(0).Id };
        var second = first with { Id = Entry(1).Id };
        for (var number = 1; number <= 2; number++)
        {
            var slow = exchange.RunAsync(CreateCrontabReport(number, first));
            await AnswerCrontabReportAsync(number);
            await Until.TrueAsync("the wait for the history is over", () =>
            {
                clock.Advance(CrontabExchange.HistoryTimeout);
                return slow.IsCompleted;
            });
            Assert.False((await slow).IsRecorded);
        }

        Assert.Equal([first], (await history.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        history.Reply(new SchedulerRecorded(1));
        var last = exchange.RunAsync(CreateCrontabReport(3, first, second));
        await AnswerCrontabReportAsync(3);

        Assert.Equal([second], (await history.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        history.Reply(new SchedulerRecorded(3));
        Assert.True((await last).IsRecorded);
    }

    private CrontabReport CreateCrontabReport(long number, params ImmutableArray<AttemptRecord> records) =>
        new(Term, Node.Incarnation, session, number, clock.GetUtcNow(), new LocalResults([], [], records));

    private async Task AnswerCrontabReportAsync(long number)
    {
        foreach (var partition in partitions)
        {
            var reported = await partition.ExpectMsgAsync<CrontabsReported>();
            Assert.Equal(number, reported.Report.Number);
            await AssertNoMessageAsync(partition);
            reported.ReplyTo.Tell(new CrontabsAnswered(new CrontabOrders(Term, Node.Incarnation, number)));
        }
    }

    private async Task<Hello> ExpectHelloAsync()
    {
        var hello = await executor.ExpectMsgAsync<Hello>();
        session = hello.Session;
        return hello;
    }

    private async Task ConnectAsync()
    {
        await ExpectHelloAsync();
        link.Tell(Ledger());
        foreach (var partition in partitions)
            await partition.ExpectMsgAsync<NodeReady>();
        await owner.ExpectMsgAsync<NodeReady>();
    }

    private async Task ConnectAsLinkedExecutorAsync()
    {
        await ConnectAsync();
        RouteViaGateway();
    }

    private void RouteViaGateway() =>
        link.Tell(
            new LinkRouted(new LinkedNode(Node.Incarnation, Node.Name, "", Node.Tags, "", TimeSpan.Zero), executor.Ref)
        );

    private async Task AdvanceAsync(double seconds)
    {
        await DrainMailboxAsync();
        clock.Advance(TimeSpan.FromMilliseconds(Math.Round(seconds * 1000)));
        await DrainMailboxAsync();
    }

    private void SendDisarmOrders(int orders) =>
        link.Tell(new SendOrders(session, [.. Enumerable.Range(1, orders).Select(i => Disarm(i))]));

    private void AcknowledgeBatches(long through) => link.Tell(new OrdersTaken(Term, Node.Incarnation, through));

    private async Task<List<(long Number, int Orders)>> ExpectBatchesAsync(int count)
    {
        var batches = new List<(long, int)>();
        for (var i = 0; i < count; i++)
        {
            var batch = await executor.ExpectMsgAsync<OrderBatch>();
            batches.Add((batch.SequenceNumber, batch.Orders.Length));
        }

        return batches;
    }

    [Fact]
    public async Task Waits_for_all_ledger_parts_and_starts_collecting_again_if_the_first_part_is_resent()
    {
        await ExpectHelloAsync();
        link.Tell(Ledger([Entry(0)]) with { More = true });
        link.Tell(Ledger([Entry(0)]) with { More = true });
        link.Tell(Ledger([Entry(1)]) with { Part = 2 });
        await AssertNoMessageAsync(partitions[0]);
        link.Tell(Ledger([Entry(1)]) with { Part = 1 });

        foreach (var p in new[] { 0, 1 })
            Assert.Equal(Entry(p), Assert.Single((await partitions[p].ExpectMsgAsync<NodeReady>()).LedgerEntries));
    }

    [Fact]
    public async Task Reconnects_through_a_new_gateway_and_ignores_the_previous_one()
    {
        var before = await ExpectHelloAsync();
        var hub = CreateTestProbe();
        link.Tell(
            new LinkRouted(new LinkedNode(Node.Incarnation, Node.Name, "", Node.Tags, "", TimeSpan.Zero), hub.Ref)
        );
        session = (await hub.ExpectMsgAsync<Hello>()).Session;
        link.Tell(Ledger(previousTerm: 1), executor.Ref);
        link.Tell(Ledger(previousTerm: 2), hub.Ref);

        Assert.True(session > before.Session);
        Assert.Equal(2, (await partitions[0].ExpectMsgAsync<NodeReady>()).PreviousTerm);
    }

    private async Task DrainMailboxAsync()
    {
        for (var i = 0; i < 2; i++)
            await link.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
    }

    private static async Task AssertNoMessageAsync(TestProbe probe)
    {
        var fence = new object();
        probe.Ref.Tell(fence);
        Assert.Same(fence, await probe.ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None));
    }

    private static Order.Disarm Disarm(int number) =>
        new(new AttemptId(ExecutionId.Scheduled(JobByPartition[0], DateTimeOffset.UnixEpoch), "n1", number), 0);

    private static Order.Arm Arm(int number, int size) =>
        new(
            new ArmedAttempt(
                Disarm(number).Attempt,
                DateTimeOffset.UnixEpoch,
                Trigger.Schedule,
                1,
                new ShellWork { Command = "cat", Stdin = new string('x', size) },
                null,
                TimeSpan.Zero,
                HistoryPolicy.Default
            )
        );

    private LedgerReport Ledger(ImmutableArray<LedgerEntry> entries = default, long previousTerm = 0) =>
        new(Term, Node.Incarnation, previousTerm, entries.IsDefault ? [] : entries, session);

    private static LedgerEntry Entry(int partition) =>
        new(
            new AttemptId(ExecutionId.Scheduled(JobByPartition[partition], DateTimeOffset.UnixEpoch), "n1", 1),
            LedgerPhase.Armed,
            null
        );
}
