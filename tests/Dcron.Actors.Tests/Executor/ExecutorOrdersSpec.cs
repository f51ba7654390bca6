using Akka.Actor;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>Which scheduler's orders an executor accepts, and that it applies each order once.</summary>
public sealed class ExecutorOrdersSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Fact]
    public async Task Rejects_orders_and_handshakes_from_an_earlier_term()
    {
        var executor = Start();
        await SendHelloAsync(executor, 2);
        await GrantLeaseAsync(executor);

        executor.Tell(new OrderBatch(1, Self, 1, [new Order.Arm(Attempt("a", Noon))]), Scheduler.Ref);
        executor.Tell(new Hello(1, Self), Scheduler.Ref);
        await WaitUntilIdleAsync(executor);

        await AssertNoMessageAsync(Scheduler);
        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public async Task Reports_its_running_and_armed_attempts_and_the_previous_term_to_a_new_scheduler()
    {
        var executor = await StartConnectedAsync();
        await StartAttemptAsync(executor, Attempt("a", Noon));
        await SendOrdersAsync(executor, new Order.Arm(Attempt("b", Due)));

        var ledger = await SendHelloAsync(executor, 2);

        Assert.Equal((2, Self, 1, 11), (ledger.Term, ledger.From, ledger.PreviousTerm, ledger.Session));
        Assert.Equal(
            [
                new LedgerEntry(Attempt("a", Noon).Id, LedgerPhase.Running, Noon),
                new LedgerEntry(Attempt("b", Due).Id, LedgerPhase.Armed, null),
            ],
            ledger.Entries
        );
        Assert.Equal(1, (await SendHelloAsync(executor, 2)).PreviousTerm);
    }

    [Fact]
    public async Task Starts_attempts_armed_in_an_earlier_term()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due)));
        await SendHelloAsync(executor, 2);

        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(10));

        await Runner.WaitForStartAsync();
        Assert.Equal(2, (await Scheduler.ExpectMsgAsync<ReportBatch>()).Term);
    }

    [Fact]
    public async Task Ignores_messages_addressed_to_another_incarnation()
    {
        var executor = Start();

        executor.Tell(new Hello(1, new Incarnation(8)), Scheduler.Ref);
        executor.Tell(new OrderBatch(1, new Incarnation(8), 1, [new Order.Arm(Attempt("a", Noon))]), Scheduler.Ref);
        await WaitUntilIdleAsync(executor);

        await AssertNoMessageAsync(Scheduler);
    }

    [Fact]
    public async Task Applies_each_batch_once_and_in_order()
    {
        var executor = await StartConnectedAsync();
        var first = Attempt("a", Due);
        var second = Attempt("b", Due);

        await SendBatchAsync(executor, 2, taken: 0, new Order.Arm(second));
        await SendBatchAsync(executor, 1, taken: 1, new Order.Arm(first));
        await SendBatchAsync(executor, 2, taken: 2, new Order.Disarm(first.Id, 1));
        Assert.Equal(new Report.Disarmed(first.Id, 1), await ExpectReportAsync());
        await SendBatchAsync(executor, 1, taken: 2, new Order.Arm(first));

        Assert.Empty((await SendHelloAsync(executor, 1)).Entries);
    }

    [Fact]
    public async Task Restarts_batch_numbering_after_a_new_handshake()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due)));
        await SendHelloAsync(executor, 1);

        await SendBatchAsync(executor, 1, taken: 1, new Order.Arm(Attempt("b", Due)));

        Assert.Equal(2, (await SendHelloAsync(executor, 1)).Entries.Length);
    }

    [Fact]
    public async Task Runs_an_attempt_once_however_often_it_is_armed()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        var run = await StartAttemptAsync(executor, attempt);
        await SendOrdersAsync(executor, new Order.Arm(attempt));
        run.Complete(RunEnd.Succeeded(0));
        await ExpectResultAsync();

        await SendOrdersAsync(executor, new Order.Arm(attempt));
        await GrantLeaseAsync(executor);

        Assert.Equal(1, Runner.StartedCount);
    }

    private async Task SendBatchAsync(IActorRef executor, long number, long taken, Order order)
    {
        executor.Tell(new OrderBatch(1, Self, number, [order]), Scheduler.Ref);
        Assert.Equal(new OrdersTaken(1, Self, taken), await Scheduler.ExpectMsgAsync<OrdersTaken>());
    }
}
