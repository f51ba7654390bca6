using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.History;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class HistoryActorSpec : TestKit
{
    private static readonly Incarnation Node = new(7);
    private readonly FakeStore store = new();
    private readonly FakeTimeProvider clock = new(Noon);
    private readonly TestProbe sender;
    private readonly IActorRef history;
    private int failures;

    public HistoryActorSpec()
        : base(LongTimeouts.Settings + "akka.loglevel = WARNING")
    {
        sender = CreateTestProbe();
        history = Sys.ActorOf(
            Props.Create(() => new HistoryActor(store, clock, TimeSpan.FromDays(90), null)),
            "history"
        );
    }

    [Fact]
    public async Task Acknowledges_a_batch_only_once_it_is_durable()
    {
        SendRecords(1, Attempt(0));
        var write = await store.NextWriteAsync();
        Assert.Equal(1, (await GetHealthAsync()).Waiting);
        Assert.False(sender.HasMessages);

        write.Completion.SetResult();

        Assert.Equal(new AttemptsRecorded(Node, 1), await ExpectAsync<AttemptsRecorded>());
        Assert.Equal([Attempt(0)], write.Attempts);
    }

    [Fact]
    public async Task Combines_batches_that_arrive_during_a_write()
    {
        SendRecords(1, Attempt(0));
        var first = await store.NextWriteAsync();
        SendRecords(2, Attempt(1));
        SendRecords(3, Attempt(2));
        history.Tell(new RecordFromScheduler(9, [Attempt(3)], [Skip(3)]), sender);
        await GetHealthAsync();
        first.Completion.SetResult();

        var second = await store.NextWriteAsync();
        Assert.Equal([Attempt(1), Attempt(2), Attempt(3)], second.Attempts);
        Assert.Equal([Skip(3)], second.Skips);
        second.Completion.SetResult();

        for (var number = 1; number <= 3; number++)
            Assert.Equal(number, (await ExpectAsync<AttemptsRecorded>()).Number);
        Assert.Equal(new SchedulerRecorded(9), await ExpectAsync<SchedulerRecorded>());
    }

    [Fact]
    public async Task Retries_a_failed_write_with_backoff_and_no_early_acknowledgement()
    {
        SendRecords(1, Attempt(0), Attempt(1));
        foreach (var seconds in new[] { 1, 2, 4, 8, 16, 30, 30 })
        {
            await FailWriteAsync(await store.NextWriteAsync(), "the disk is full");
            clock.Advance(TimeSpan.FromSeconds(seconds - 0.5));
            await GetHealthAsync();
            Assert.False(store.HasWrites);
            clock.Advance(TimeSpan.FromSeconds(0.5));
        }

        var last = await store.NextWriteAsync();
        Assert.Equal([Attempt(0), Attempt(1)], last.Attempts);
        Assert.Equal("the disk is full", (await GetHealthAsync()).Failing);
        Assert.False(sender.HasMessages);
        Assert.Equal(8, store.OpenCount);
        last.Completion.SetResult();

        await ExpectAsync<AttemptsRecorded>();
        Assert.Null((await GetHealthAsync()).Failing);
    }

    [Fact]
    public async Task Writes_pending_records_as_soon_as_an_unavailable_store_can_be_opened()
    {
        var unavailable = new FakeStore();
        for (var i = 0; i < 2; i++)
            unavailable.FailingOpens.Enqueue(new IOException("server down"));
        var late = Sys.ActorOf(Props.Create(() => new HistoryActor(unavailable, clock, TimeSpan.Zero, null)));
        late.Tell(new RecordAttempts(Node, 1, [Attempt(0)]), sender);
        await AwaitFailingAsync(late, "server down");
        late.Tell(new FindExecution(Attempt(0).Id.Execution), sender);
        Assert.Equal(new HistoryFailed("server down"), await ExpectAsync<HistoryFailed>());

        clock.Advance(TimeSpan.FromSeconds(1));
        await AwaitFailingAsync(late, "server down", minFailures: 2);
        clock.Advance(TimeSpan.FromSeconds(2));

        (await unavailable.NextWriteAsync()).Completion.SetResult();
        await ExpectAsync<AttemptsRecorded>();
        late.Tell(new FindExecution(Attempt(0).Id.Execution), sender);
        Assert.Null((await ExpectAsync<ExecutionFound>()).Execution);
    }

    [Fact]
    public async Task A_read_tries_the_store_again_before_the_backoff_ends_but_only_once_a_second()
    {
        var late = await StartWithTwoSecondBackoffAsync();

        late.Tell(new FindExecution(Attempt(0).Id.Execution), sender);
        Assert.Equal(new HistoryFailed("server down"), await ExpectAsync<HistoryFailed>());
        clock.Advance(TimeSpan.FromSeconds(1));
        late.Tell(new FindExecution(Attempt(0).Id.Execution), sender);
        Assert.Null((await ExpectAsync<ExecutionFound>()).Execution);
    }

    [Fact]
    public async Task A_health_check_tries_the_store_again_before_the_backoff_ends()
    {
        var late = await StartWithTwoSecondBackoffAsync();

        clock.Advance(TimeSpan.FromSeconds(1));

        await AwaitAssertAsync(
            async () =>
                Assert.Null(
                    (await late.Ask<HistoryHealth>(AskHistoryHealth.Instance, TimeSpan.FromSeconds(30))).Failing
                ),
            TimeSpan.FromSeconds(30)
        );
    }

    [Fact]
    public async Task Deletes_a_jobs_whole_history_and_confirms()
    {
        var job = Attempt(0).Id.Execution.Job;
        history.Tell(new DeleteHistory(job), sender);

        Assert.Equal(
            (job, new HistoryPolicy(0, null)),
            Assert.Single((await store.NextTrimAsync()).Jobs.Select(j => (j.Key, j.Value)))
        );
        Assert.Equal(new HistoryDeleted(job), await ExpectAsync<HistoryDeleted>());
    }

    [Fact]
    public async Task Deduplicates_a_resent_batch()
    {
        SendRecords(1, Attempt(0));
        var first = await store.NextWriteAsync();
        SendRecords(1, Attempt(0));
        SendRecords(2, Attempt(1));
        SendRecords(2, Attempt(1));
        Assert.Equal(2, (await GetHealthAsync()).Waiting);
        first.Completion.SetResult();
        var second = await store.NextWriteAsync();
        Assert.Single(second.Attempts);
        second.Completion.SetResult();
        Assert.Equal(1, (await ExpectAsync<AttemptsRecorded>()).Number);
        Assert.Equal(2, (await ExpectAsync<AttemptsRecorded>()).Number);
        Assert.Equal(0, (await GetHealthAsync()).Waiting);
        Assert.False(sender.HasMessages);
    }

    [Fact]
    public async Task Writes_the_most_complete_of_several_records_for_one_attempt()
    {
        SendRecords(1, Attempt(9));
        var first = await store.NextWriteAsync();
        SendRecords(2, Attempt(0, outcome: Outcome.Lost, output: ""));
        SendRecords(3, Attempt(0));
        SendRecords(4, Attempt(0, output: ""));
        await GetHealthAsync();
        first.Completion.SetResult();
        var second = await store.NextWriteAsync();
        Assert.Equal([Attempt(0)], second.Attempts);
    }

    [Fact]
    public async Task A_record_that_the_store_rejects_does_not_block_the_others()
    {
        SendRecords(1, Attempt(0), Attempt(1, output: "too large"), Attempt(2));
        var written = new List<AttemptRecord>();
        while (written.Count < 3)
        {
            var write = await store.NextWriteAsync();
            if (Array.Exists(write.Attempts, a => a.Output == "too large"))
            {
                write.Completion.SetException(new RecordRefusedException("No room.", new IOException()));
                continue;
            }

            written.AddRange(write.Attempts);
            write.Completion.SetResult();
        }

        await ExpectAsync<AttemptsRecorded>();
        Assert.Equal(
            [("done", 0), ("", 9), ("done", 0)],
            written.OrderBy(a => a.Id.Execution.Due).Select(a => (a.Output, (int)a.TruncatedOutputBytes))
        );
        var health = await GetHealthAsync();
        Assert.Equal((null, 1L), (health.Failing, health.Refused));
        Assert.EndsWith(
            "was recorded in the history without its output. No room.",
            health.LatestRefusal,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Answers_queries_while_a_write_is_in_flight()
    {
        var found = new RecordedExecution(Attempt(0).Id.Execution, [Attempt(0)]);
        store.ReadResult = () => found;
        SendRecords(1, Attempt(0));
        await store.NextWriteAsync();

        history.Tell(new FindExecution(found.Id), sender);
        Assert.Equal(found, (await ExpectAsync<ExecutionFound>()).Execution);
        history.Tell(new ListExecutions(Backup, "c", 99_999), sender);
        Assert.Equal("c+1000", (await ExpectAsync<ExecutionsListed>()).Page.Next);
        history.Tell(new SearchExecutions(ExecutionQuery.All, "c", 99_999), sender);
        Assert.Equal("c+1000", (await ExpectAsync<ExecutionsListed>()).Page.Next);
        history.Tell(new ReadRange(Backup, Noon, Noon.AddDays(1)), sender);
        Assert.Equal([found], (await ExpectAsync<RangeRead>()).Range.Executions);
        history.Tell(new ReadChart(Noon.AddDays(-1), Noon.AddDays(1), TimeSpan.FromDays(2), null), sender);
        Assert.Equal(1, (await ExpectAsync<ChartRead>()).Chart.Steps.Single().TotalCount);
    }

    [Fact]
    public async Task Reports_why_a_query_failed()
    {
        store.ReadResult = () => throw new IOException("the server is down");
        history.Tell(new FindExecution(Attempt(0).Id.Execution), sender);
        Assert.Equal(new HistoryFailed("the server is down"), await ExpectAsync<HistoryFailed>());
        history.Tell(new ListExecutions(Backup, null, 5), sender);
        Assert.Equal(new HistoryFailed("the server is down"), await ExpectAsync<HistoryFailed>());
    }

    [Fact]
    public async Task Trims_active_jobs_and_expired_records_every_minute()
    {
        SendRecords(1, Attempt(0, keep: new HistoryPolicy(5, null)), Attempt(1, keep: new HistoryPolicy(6, null)));
        (await store.NextWriteAsync()).Completion.SetResult();
        await ExpectAsync<AttemptsRecorded>();

        clock.Advance(TimeSpan.FromMinutes(1));

        var (jobs, now) = await store.NextTrimAsync();
        Assert.Equal(Noon.AddMinutes(1), now);
        Assert.Equal((Backup, new HistoryPolicy(6, null)), jobs.Select(j => (j.Key, j.Value)).Single());
        Assert.Equal(Noon.AddMinutes(1).AddDays(-90), await store.NextOlderTrimAsync());
    }

    [Fact]
    public async Task Periodic_cleanup_does_not_block_writes()
    {
        var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var ends = new TaskCompletionSource();
        store.OnTidy = () => began.TrySetResult() ? ends.Task : Task.CompletedTask;
        await GetHealthAsync();
        clock.Advance(TimeSpan.FromMinutes(1));
        await began.Task.WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System);

        SendRecords(1, Attempt(0));
        (await store.NextWriteAsync()).Completion.SetResult();

        await ExpectAsync<AttemptsRecorded>();
        ends.SetResult();
        await store.NextOlderTrimAsync();
    }

    [Fact]
    public async Task Health_reports_history_removed_by_the_size_limit_for_24_hours()
    {
        Assert.Equal("", (await GetHealthAsync()).Eviction);

        store.LastEviction = new HistoryEviction(
            clock.GetUtcNow().AddHours(-23),
            HistoryLimit.ForEtcd(1),
            "older output or runs of chatty"
        );
        Assert.Contains(
            "dcron.history.etcd.max-size, and older output or runs of chatty were",
            (await GetHealthAsync()).Eviction,
            StringComparison.Ordinal
        );

        store.LastEviction = store.LastEviction with { EvictedAt = clock.GetUtcNow().AddHours(-25) };
        Assert.Equal("", (await GetHealthAsync()).Eviction);
    }

    [Fact]
    public async Task Detects_whether_all_history_nodes_can_read_compressed_history()
    {
        Assert.True(await PackingRule.CanAllNodesReadPacksAsync([history]));
        Assert.False(await PackingRule.CanAllNodesReadPacksAsync([]));

        var asking = PackingRule.CanAllNodesReadPacksAsync([history, sender.Ref]);
        await ExpectAsync<AskHistoryHealth>();
        sender.Reply(new HistoryHealth(null, null, 0, 0));
        Assert.False(await asking);
    }

    private void SendRecords(long number, params AttemptRecord[] attempts) =>
        history.Tell(new RecordAttempts(Node, number, [.. attempts]), sender);

    private async Task<IActorRef> StartWithTwoSecondBackoffAsync()
    {
        var unavailable = new FakeStore();
        for (var i = 0; i < 2; i++)
            unavailable.FailingOpens.Enqueue(new IOException("server down"));
        var actor = Sys.ActorOf(Props.Create(() => new HistoryActor(unavailable, clock, TimeSpan.Zero, null)));
        await AwaitFailingAsync(actor, "server down");
        clock.Advance(TimeSpan.FromSeconds(1));
        await AwaitFailingAsync(actor, "server down", minFailures: 2);
        return actor;
    }

    private async Task FailWriteAsync(FakeStore.Write write, string reason)
    {
        write.Completion.SetException(new IOException(reason));
        await AwaitFailingAsync(history, reason, minFailures: ++failures);
    }

    private async Task AwaitFailingAsync(IActorRef actor, string reason, int minFailures = 1) =>
        await AwaitAssertAsync(
            async () =>
            {
                var health = await actor.Ask<HistoryHealth>(AskHistoryHealth.Instance, TimeSpan.FromSeconds(30));
                Assert.Equal(reason, health.Failing);
                Assert.True(health.Failures >= minFailures);
            },
            TimeSpan.FromSeconds(30)
        );

    private Task<HistoryHealth> GetHealthAsync() =>
        history.Ask<HistoryHealth>(AskHistoryHealth.Instance, TimeSpan.FromSeconds(30));

    private async Task<T> ExpectAsync<T>() => await sender.ExpectMsgAsync<T>(TimeSpan.FromSeconds(30));
}
