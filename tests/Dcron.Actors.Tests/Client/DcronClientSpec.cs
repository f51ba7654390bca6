using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Client;
using Dcron.Actors.Nodes;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Client;

/// <summary>The client, with probes for all the actors that it queries.</summary>
public sealed class DcronClientSpec : TestKit
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Name = JobId.Parse("a");
    private static readonly NodesShown NoNodes = new([]);

    private readonly TestProbe scheduler;
    private readonly TestProbe directory;
    private readonly TestProbe history1;
    private readonly TestProbe history2;
    private readonly TestProbe remoteDirectory;

    public DcronClientSpec(ITestOutputHelper output)
        : base(LongTimeouts.Settings + "akka.loggers = []", "client", output)
    {
        scheduler = CreateTestProbe();
        directory = CreateTestProbe();
        history1 = CreateTestProbe();
        history2 = CreateTestProbe();
        remoteDirectory = CreateTestProbe();
    }

    [Fact]
    public async Task Does_not_send_an_older_scheduler_commands_that_need_storage_format_3()
    {
        var peers = new Peers([], [])
        {
            Roles = [new HashSet<string>(StringComparer.Ordinal) { "scheduler", "name:old" }],
        };
        var client = new DcronClient(
            scheduler.Ref,
            directory.Ref,
            peers,
            TimeSpan.FromSeconds(60),
            new FakeTimeProvider(Noon)
        );
        var job = CreateJobView().Definition;
        var window = new CalendarWindow(ScheduleParser.Parse("H(0-7) * * * *", null, Name), TimeSpan.FromMinutes(1));
        var calendar = new CalendarDefinition { Name = CalendarId.Parse("freeze"), Windows = [window] };
        SetAutoReply(scheduler, new JobReply.Accepted(JobChange.Created, 1, []));

        var ofJob = await client.SendAsync(
            new JobCommand.Put(job with { Cooldown = TimeSpan.FromMinutes(5) }),
            CancellationToken.None
        );
        var ofCalendar = await client.SendAsync(new CalendarCommand.Put(calendar), CancellationToken.None);

        Assert.Equal((false, true), (client.CanRunOnNamedNodes(), CreateClient().CanRunOnNamedNodes()));
        Assert.Contains("held back by old", Assert.IsType<JobReply.Refused>(ofJob).Reason, StringComparison.Ordinal);
        Assert.Contains(
            "held back by old",
            Assert.IsType<CalendarReply.Refused>(ofCalendar).Reason,
            StringComparison.Ordinal
        );
        Assert.IsType<JobReply.Accepted>(await client.SendAsync(new JobCommand.Put(job), CancellationToken.None));
    }

    [Fact]
    public async Task Sends_a_command_to_the_scheduler_and_returns_its_reply()
    {
        var sending = CreateClient().SendAsync(new JobCommand.Resume(Name), CancellationToken.None);

        await scheduler.ExpectMsgAsync<JobCommand.Resume>();
        scheduler.Reply(new JobReply.NotFound(Name));

        Assert.Equal(new JobReply.NotFound(Name), await sending);
    }

    [Fact]
    public async Task Reports_a_scheduler_timeout_as_safe_to_retry()
    {
        var error = await Assert.ThrowsAsync<SchedulerUnavailableException>(() =>
            CreateClient(TimeSpan.FromMilliseconds(50)).SendAsync(new JobCommand.Resume(Name), CancellationToken.None)
        );

        Assert.Contains("No scheduler responded within", error.Message);
        Assert.Contains("safe to retry", error.Message);
    }

    [Fact]
    public async Task Returns_the_last_job_name_as_the_next_page_cursor()
    {
        var listing = CreateClient().ListJobsAsync(null, 1, CancellationToken.None);
        await scheduler.ExpectMsgAsync(new ListJobs(null, 1));
        scheduler.Reply(new JobsListed([CreateJobView()], More: true));

        Assert.Equal("a", (await listing).Next);
    }

    [Fact]
    public async Task Falls_back_to_the_next_history_node_when_one_does_not_respond()
    {
        SetAutoReply(scheduler, new JobFound(null));
        SetAutoReply(history2, new ExecutionsListed(new Page<RecordedExecution>([SucceededExecution(Noon)], null)));

        var listed = await CreateClient(TimeSpan.FromSeconds(4))
            .ListExecutionsAsync(Name, null, 10, CancellationToken.None);

        await history1.ExpectMsgAsync<ListExecutions>();
        Assert.Equal(Noon, Assert.Single(listed.Items).Id.Due);
    }

    [Fact]
    public async Task Reports_the_cause_when_every_history_node_fails()
    {
        SetAutoReply(remoteDirectory, NoNodes);
        var finding = CreateClient().ListDueTimeOutcomesAsync(Name, Noon, Noon.AddHours(1), CancellationToken.None);
        await scheduler.ExpectMsgAsync<FindJob>();
        scheduler.Reply(new JobFound(CreateJobView()));
        foreach (var history in new[] { history1, history2 })
        {
            await history.ExpectMsgAsync<ReadRange>();
            history.Reply(new HistoryFailed("the disk is full"));
        }

        var error = await Assert.ThrowsAsync<SchedulerUnavailableException>(() => finding);
        Assert.Contains("the disk is full", error.Message);
    }

    [Fact]
    public async Task Lists_open_executions_before_finished_ones_without_duplicates()
    {
        var listing = CreateClient().ListExecutionsAsync(Name, null, 10, CancellationToken.None);
        await history1.ExpectMsgAsync<ListExecutions>();
        // In a multi-node execution, some attempts have finished while others still run.
        history1.Reply(
            new ExecutionsListed(
                new Page<RecordedExecution>([SucceededExecution(Noon.AddMinutes(1)), SucceededExecution(Noon)], null)
            )
        );
        await scheduler.ExpectMsgAsync<FindJob>();
        scheduler.Reply(new JobFound(CreateJobView() with { OpenExecutions = [OpenExecution(Noon.AddMinutes(1))] }));

        Assert.Equal(
            [(Noon.AddMinutes(1), false), (Noon, true)],
            (await listing).Items.Select(e => (e.Id.Due, e.Outcome is not null))
        );
    }

    [Fact]
    public async Task Reads_all_summary_pages_from_a_history_that_supports_summaries_despite_the_client_timeout()
    {
        var reading = CreateClient(TimeSpan.FromMilliseconds(1))
            .SummarizeExecutionsAsync(Noon, Noon.AddHours(1), CancellationToken.None);
        var health = new HistoryHealth(null, null, 0, 0);
        await history1.ExpectMsgAsync<AskHistoryHealth>();
        history1.Reply(health);
        await history2.ExpectMsgAsync<AskHistoryHealth>();
        history2.Reply(health with { Summarizes = true });
        await history2.ExpectMsgAsync(new ReadSummary(Noon, Noon.AddHours(1), null));
        await scheduler.ExpectNoMsgAsync(TimeSpan.FromMilliseconds(50));
        history2.Reply(new SummaryRead([JobSummary.Empty(Name)], Name));
        await history2.ExpectMsgAsync(new ReadSummary(Noon, Noon.AddHours(1), Name));
        history2.Reply(new SummaryRead([JobSummary.Empty(JobId.Parse("b"))], null));

        Assert.Equal(["a", "b"], (await reading)!.Value.Select(summary => summary.Job.Value));
        Assert.False(history1.HasMessages);
    }

    [Fact]
    public async Task Finds_and_counts_executions_across_jobs_without_the_scheduler()
    {
        var finding = CreateClient().SearchExecutionsAsync(ExecutionQuery.All, "a cursor", 10, CancellationToken.None);
        Assert.Equal(
            new SearchExecutions(ExecutionQuery.All, "a cursor", 10),
            await history1.ExpectMsgAsync<SearchExecutions>()
        );
        history1.Reply(
            new ExecutionsListed(new Page<RecordedExecution>([SucceededExecution(Noon.AddHours(-1))], "next"))
        );

        var counting = CreateClient()
            .GetHistoryChartAsync(Noon, Noon.AddHours(1), TimeSpan.FromMinutes(1), null, CancellationToken.None);
        await history1.ExpectMsgAsync(new ReadChart(Noon, Noon.AddHours(1), TimeSpan.FromMinutes(1), null));
        var chart = new ChartBuilder(Noon, Noon.AddHours(1), TimeSpan.FromMinutes(1)).Build();
        history1.Reply(new ChartRead(chart));

        var page = await finding;
        Assert.Equal((Outcome.Succeeded, "next"), (Assert.Single(page.Items).Outcome, page.Next));
        Assert.Same(chart, await counting);
    }

    [Fact]
    public async Task Asks_the_scheduler_whether_a_recently_recorded_execution_has_finished()
    {
        var finding = CreateClient().SearchExecutionsAsync(ExecutionQuery.All, null, 10, CancellationToken.None);
        await history1.ExpectMsgAsync<SearchExecutions>();
        history1.Reply(new ExecutionsListed(new Page<RecordedExecution>([SucceededExecution(Noon)], null)));
        await scheduler.ExpectMsgAsync<AskOpen>();
        scheduler.Reply(new OpenFound(OpenExecution(Noon)));

        Assert.Null(Assert.Single((await finding).Items).Outcome);
    }

    // The retry ran long after the first attempt, and its record has not arrived yet.
    [Fact]
    public async Task Asks_the_scheduler_when_an_attempt_record_may_be_missing()
    {
        var recorded = SucceededExecution(Noon.AddHours(-1));
        var finding = CreateClientWithOpenExecutions(OpenExecution(recorded.Id.Due))
            .SearchExecutionsAsync(ExecutionQuery.All, null, 10, CancellationToken.None);
        await history1.ExpectMsgAsync<SearchExecutions>();
        history1.Reply(new ExecutionsListed(new Page<RecordedExecution>([recorded], null)));
        await scheduler.ExpectMsgAsync<AskOpen>();
        var failed = new AttemptResult(Outcome.Failed, 1, "", Noon, Noon);
        scheduler.Reply(
            new OpenFound(null)
            {
                Closed = OpenExecution(recorded.Id.Due) with
                {
                    Attempts =
                    [
                        new AttemptView(new AttemptId(recorded.Id, "n2", 1), AttemptState.Ended, Noon, Noon, failed),
                    ],
                },
            }
        );

        Assert.Equal(Outcome.Failed, Assert.Single((await finding).Items).Outcome);
    }

    [Fact]
    public async Task Excludes_unfinished_executions_from_chart_counts()
    {
        var open = OpenExecution(Noon);
        var waits = OpenExecution(Noon.AddMinutes(1));
        var client = CreateClientWithOpenExecutions(
            open,
            OpenExecution(Noon.AddHours(1)),
            waits with
            {
                Attempts = [waits.Attempts[0] with { State = AttemptState.Unplaced }],
            }
        );
        foreach (
            var (job, except) in new[] { ((JobId?)null, new[] { open.Id }), (Name, [open.Id]), (JobId.Parse("b"), []) }
        )
        {
            var counting = client.GetHistoryChartAsync(
                Noon,
                Noon.AddHours(1),
                TimeSpan.FromMinutes(1),
                job,
                CancellationToken.None
            );
            Assert.Equal(except, (await history1.ExpectMsgAsync<ReadChart>()).Except);
            history1.Reply(new ChartRead(new ChartBuilder(Noon, Noon.AddHours(1), TimeSpan.FromMinutes(1)).Build()));
            await counting;
        }
    }

    [Fact]
    public async Task Refills_a_filtered_page_after_dropping_an_unfinished_execution()
    {
        var wanted = ExecutionQuery.All with { Outcomes = [Outcome.Succeeded] };
        var finding = CreateClient().SearchExecutionsAsync(wanted, null, 2, CancellationToken.None);
        await history1.ExpectMsgAsync(new SearchExecutions(wanted, null, 2));
        history1.Reply(
            new ExecutionsListed(
                new Page<RecordedExecution>([SucceededExecution(Noon), SucceededExecution(Noon.AddHours(-1))], "next")
            )
        );
        await scheduler.ExpectMsgAsync<AskOpen>();
        scheduler.Reply(new OpenFound(OpenExecution(Noon)));
        await history1.ExpectMsgAsync(new SearchExecutions(wanted, "next", 1));
        history1.Reply(
            new ExecutionsListed(new Page<RecordedExecution>([SucceededExecution(Noon.AddHours(-2))], "last"))
        );

        var page = await finding;

        Assert.Equal([Noon.AddHours(-1), Noon.AddHours(-2)], page.Items.Select(e => e.Id.Due));
        Assert.Equal("last", page.Next);
    }

    // The scheduler has the result before the history does, so "not found" would be wrong.
    [Fact]
    public async Task Waits_for_the_record_of_an_execution_that_has_just_ended()
    {
        var due = TimeProvider.System.GetUtcNow();
        due = due.AddTicks(-(due.Ticks % TimeSpan.TicksPerSecond));
        var attempt = SucceededExecution(due).Attempts[0];
        var ended = OpenExecution(due) with
        {
            Attempts = [new AttemptView(attempt.Id, AttemptState.Ended, due, due, attempt.Result)],
        };
        var finding = CreateClientWithClock(TimeProvider.System).FindExecutionAsync(ended.Id, CancellationToken.None);
        foreach (var recorded in new[] { null, SucceededExecution(due) })
        {
            await history1.ExpectMsgAsync<FindExecution>();
            history1.Reply(new ExecutionFound(recorded));
            await scheduler.ExpectMsgAsync<AskOpen>();
            scheduler.Reply(new OpenFound(null) { Closed = ended });
        }

        var found = await finding;

        Assert.Equal((Outcome.Succeeded, ""), (found?.Outcome, found?.Attempts[0].Output));
    }

    [Fact]
    public async Task Does_not_wait_for_the_record_of_an_old_execution()
    {
        var id = ExecutionId.Scheduled(Name, Noon.AddDays(-1));
        var finding = CreateClient().FindExecutionAsync(id, CancellationToken.None);
        await history1.ExpectMsgAsync<FindExecution>();
        history1.Reply(new ExecutionFound(null));
        await scheduler.ExpectMsgAsync<AskOpen>();
        scheduler.Reply(new OpenFound(null));

        Assert.Null(await finding.WaitAsync(TimeSpan.FromSeconds(30), TimeProvider.System));
    }

    [Fact]
    public async Task Reports_an_oversized_range_without_trying_another_history_node()
    {
        var finding = CreateClient().PlanBackfillAsync(Name, Noon, Noon.AddHours(1), CancellationToken.None);
        await scheduler.ExpectMsgAsync<FindJob>();
        scheduler.Reply(new JobFound(CreateJobView()));
        await history1.ExpectMsgAsync<ReadRange>();
        history1.Reply(new HistoryFailed("ask for a shorter time") { TooMuch = true });

        Assert.Equal(
            "ask for a shorter time",
            (await Assert.ThrowsAsync<TooManyDueTimesException>(() => finding)).Message
        );
    }

    [Fact]
    public async Task Rejects_a_chart_with_too_many_steps_before_querying() =>
        await Assert.ThrowsAsync<ArgumentException>(() =>
            CreateClient()
                .GetHistoryChartAsync(Noon, Noon.AddDays(1), TimeSpan.FromSeconds(1), null, CancellationToken.None)
        );

    [Fact]
    public async Task Listing_due_time_outcomes_returns_null_for_an_unknown_job()
    {
        var finding = CreateClient().ListDueTimeOutcomesAsync(Name, Noon, Noon.AddHours(1), CancellationToken.None);
        await scheduler.ExpectMsgAsync<FindJob>();
        scheduler.Reply(new JobFound(null));

        Assert.Null(await finding);
    }

    [Fact]
    public async Task Explaining_a_jobs_runs_combines_data_from_the_scheduler_the_node_list_and_the_history()
    {
        var open = OpenExecution(Noon);
        SetAutoReply(
            remoteDirectory,
            new NodesShown([
                new NodeView(
                    "s1",
                    "10.0.0.1:4053",
                    ["scheduler"],
                    System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty,
                    NodeStatus.Up,
                    null,
                    null,
                    null,
                    null
                ),
            ])
        );
        var asking = CreateClient()
            .ExplainRunsAsync(Name, new WhyQuestion(null, Noon.AddMinutes(-1), Noon), CancellationToken.None);
        Assert.True((await scheduler.ExpectMsgAsync<FindJob>()).WithRoster);
        const string reason = "waiting for a slot under the concurrency limit pool=db";
        var waits = open with { Attempts = [open.Attempts[0] with { State = AttemptState.Unplaced, Reason = reason }] };
        var found = new JobFound(CreateJobView() with { OpenExecutions = [waits] });
        scheduler.Reply(
            found with
            {
                Roster = Roster.None.Add([
                    new RosterChange(
                        Noon,
                        "n1",
                        NodeStanding.Able,
                        System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty
                    ),
                ]),
            }
        );
        await history1.ExpectMsgAsync<ReadRange>();
        history1.Reply(new RangeRead(new RecordedRange([], [])));
        Assert.True((await scheduler.ExpectMsgAsync<FindJob>()).WithRuns);
        scheduler.Reply(found);
        await scheduler.ExpectMsgAsync<AskQueue>();
        scheduler.Reply(new QueueShown([], [new QueuedView(4, open.Id, 0, Noon, "full")]));

        var answer = (await asking)!;

        Assert.Contains(
            "position 4 in the queue",
            Assert.Single(answer.CurrentBlockers, s => s.Contains("has not started"))
        );
        var entry = Assert.Single(answer.Entries, e => e.Due == Noon);
        Assert.Equal("unplaced: waiting for a slot under the concurrency limit pool=db", entry.Reason);
        Assert.Equal(["n1"], entry.Candidates!.Names);
        Assert.Equal([new RejectedCandidate("s1", "it does not have the executor role")], entry.Candidates.Others);
    }

    [Fact]
    public async Task Lists_nodes_from_a_scheduler_nodes_directory()
    {
        SetAutoReply(remoteDirectory, NoNodes);

        Assert.Empty(await CreateClient().ListNodesAsync(CancellationToken.None));
        Assert.False(directory.HasMessages);
    }

    [Fact]
    public async Task Lists_nodes_from_the_local_directory_when_no_scheduler_node_responds()
    {
        SetAutoReply(directory, NoNodes);

        Assert.Empty(await CreateClient().ListNodesAsync(CancellationToken.None));
        await remoteDirectory.ExpectMsgAsync<AskNodes>();
    }

    // Replies immediately on the sender's thread, because some of the client's timeouts are short.
    private static void SetAutoReply(TestProbe probe, object answer) =>
        probe.SetAutoPilot(
            new DelegateAutoPilot(
                (asker, _) =>
                {
                    asker.Tell(answer, probe.Ref);
                    return AutoPilot.KeepRunning;
                }
            )
        );

    private DcronClient CreateClient(TimeSpan? timeout = null) =>
        CreateClientWithClock(new FakeTimeProvider(Noon), timeout);

    private DcronClient CreateClientWithOpenExecutions(params ExecutionView[] open)
    {
        var projection = new JobProjection(TimeSpan.FromSeconds(60), new FakeTimeProvider(Noon));
        projection.Publish(JobReadModel.Create([], 1, complete: true, staleSince: null, open), long.MaxValue);
        return new DcronClient(
            scheduler.Ref,
            directory.Ref,
            new Peers([remoteDirectory.Ref], [history1.Ref]),
            TimeSpan.FromSeconds(60),
            new FakeTimeProvider(Noon),
            projection
        );
    }

    private DcronClient CreateClientWithClock(TimeProvider clock, TimeSpan? timeout = null) =>
        new(
            scheduler.Ref,
            directory.Ref,
            new Peers([remoteDirectory.Ref], [history1.Ref, history2.Ref]),
            timeout ?? TimeSpan.FromSeconds(60),
            clock
        );

    private static JobView CreateJobView() =>
        new(
            new JobDefinition
            {
                Name = Name,
                Schedule = ScheduleParser.Parse("@every 1m", null, Name),
                Work = new NoopWork(),
            },
            1,
            Noon,
            Noon,
            null,
            Noon,
            [],
            [],
            []
        );

    private static ExecutionView OpenExecution(DateTimeOffset due)
    {
        var id = ExecutionId.Scheduled(Name, due);
        return new ExecutionView(
            id,
            Trigger.Schedule,
            1,
            [new AttemptView(new AttemptId(id, "n2", 1), AttemptState.Running, due, due, null)]
        );
    }

    private static RecordedExecution SucceededExecution(DateTimeOffset due)
    {
        var id = ExecutionId.Scheduled(Name, due);
        return new RecordedExecution(
            id,
            [
                new AttemptRecord(
                    new AttemptId(id, "n1", 1),
                    Trigger.Schedule,
                    1,
                    new AttemptResult(Outcome.Succeeded, 0, "", due, due),
                    "",
                    0,
                    HistoryPolicy.Default
                ),
            ]
        );
    }

    private sealed record Peers(IReadOnlyList<ICanTell> DirectoryList, IReadOnlyList<ICanTell> HistoryList) : IPeers
    {
        public IReadOnlyList<IReadOnlySet<string>> Roles { get; init; } = [];

        public IEnumerable<IReadOnlySet<string>> GetMemberRoles() => Roles;

        public IReadOnlyList<ICanTell> GetNodeDirectories() => DirectoryList;

        public IReadOnlyList<ICanTell> GetLeaseConfirmers() => DirectoryList;

        public IReadOnlyList<ICanTell> GetHistoryActors() => HistoryList;

        public ICanTell? FindNodeDirectory(string node) => null;

        public ICanTell? FindExecutor(string node) => null;

        public ICanTell? FindLiveOutputActor(string node) => null;
    }
}
