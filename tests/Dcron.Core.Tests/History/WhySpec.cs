using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using static Dcron.Core.Tests.Executions.ExecutionSamples;

namespace Dcron.Core.Tests.History;

public sealed class WhySpec
{
    private static readonly ImmutableSortedDictionary<string, string> NoTags = ImmutableSortedDictionary<
        string,
        string
    >.Empty;
    private static readonly DateTimeOffset Now = Noon.AddMinutes(30);

    [Fact]
    public void Reports_no_blockers_for_a_runnable_job() => Assert.Empty(GetBlockers(RunnableJob()));

    [Fact]
    public void Reports_who_paused_the_job_when_and_how_it_resumes()
    {
        Assert.Equal(
            [
                "The job was paused at 2026-11-24T12:00:00Z by ada (migration). To resume it, run 'dcron job resume backup'.",
            ],
            GetBlockers(RunnableJob() with { Pause = new Pause(Noon, "migration") { By = "ada" } })
        );
        Assert.Equal(
            ["The job was paused at 2026-11-24T12:00:00Z. It resumes at 2026-11-24T13:00:00Z."],
            GetBlockers(RunnableJob() with { Pause = new Pause(Noon, "") { Until = Noon.AddHours(1) } })
        );
    }

    [Fact]
    public void Names_the_command_that_ends_a_group_pause()
    {
        var job = JobWith(d => d with { Labels = NoTags.Add("app", "shop").Add("pool", "db") });

        Assert.EndsWith("All jobs are paused. To resume them, run 'dcron cluster resume'.", PauseMessage(null));
        Assert.EndsWith(
            "To resume them, run 'dcron job resume --label pool=db'.",
            PauseMessage(new JobLabel("pool", "db"))
        );
        Assert.EndsWith("Run 'dcron cluster show' to list the pauses.", PauseMessage(new JobLabel("pool", "web")));

        string PauseMessage(JobLabel? label) =>
            Assert.Single(GetBlockers(job with { Pause = new Pause(Noon, "") { Rule = PauseRule.GetId(label) } }));
    }

    [Fact]
    public void Does_not_call_a_job_without_a_schedule_blocked()
    {
        var after = new AfterSchedule([JobId.Parse("load")], AfterOn.Success, AfterJoin.All);

        Assert.Empty(GetBlockers(Job("@manually")));
        Assert.Empty(GetBlockers(JobWith(d => d with { Schedule = after }) with { NextDueTimes = [] }));
    }

    [Fact]
    public void Reports_a_quarantined_job() =>
        Assert.StartsWith(
            "The job is quarantined: bad",
            GetBlockers(RunnableJob() with { QuarantineReason = "bad" })[0]
        );

    [Fact]
    public void Explains_why_no_node_matches_the_tags()
    {
        var job = JobWith(d => d with { Target = new Target(NoTags.Add("gpu", "yes"), 1) });

        Assert.Equal(["No node can run the job: no node has the tag gpu=yes."], GetBlockers(job, AvailableNode("n1")));
        Assert.Equal(
            ["No node can run the job: n1: it was unreachable."],
            GetBlockers(job, new RosterChange(Noon, "n1", NodeStanding.Unreachable, NoTags.Add("gpu", "yes")))
        );
    }

    [Theory]
    [InlineData(AttemptState.Queued, "has not started")]
    [InlineData(AttemptState.Armed, "is not known to have started")]
    public void Rules_out_a_start_only_if_the_node_can_report(AttemptState state, string expected)
    {
        var open = Open(1, state);
        var job = RunnableJob() with
        {
            OpenExecutions = [open with { Attempts = [open.Attempts[0] with { Reason = "the reason" }] }],
        };

        var said = WhyExplainer.ExplainBlockers(job, CreateCandidateHistory(job), _ => null, Now);

        Assert.Equal([$"backup.20261124T120100Z {expected}: the reason."], said);
    }

    [Fact]
    public void Reports_the_wait_reason_and_queue_position_of_an_execution()
    {
        var open = Open(1, AttemptState.Unplaced);
        var waiting = open with { Attempts = [open.Attempts[0] with { Reason = "it waits for a slot of pool=db" }] };

        var said = WhyExplainer.ExplainBlockers(
            RunnableJob() with
            {
                OpenExecutions = [waiting],
            },
            CreateCandidateHistory(RunnableJob()),
            id => id == waiting.Id ? 3 : null,
            Now
        );

        Assert.Equal(
            ["backup.20261124T120100Z has not started: it waits for a slot of pool=db; position 3 in the queue."],
            said
        );
    }

    [Fact]
    public void Reports_a_running_execution_as_a_blocker_under_overlap_skip() =>
        Assert.Contains(
            "has been running on n1",
            Assert.Single(
                GetBlockers(JobWith(d => d with { Overlap = OverlapPolicy.Skip }) with { OpenExecutions = [Open(1)] })
            )
        );

    [Theory]
    [InlineData(AttemptState.Running, OverlapPolicy.Allow, "")]
    [InlineData(AttemptState.Running, OverlapPolicy.Skip, " The overlap policy 'skip' skips runs meanwhile.")]
    [InlineData(AttemptState.Armed, OverlapPolicy.Queue, "")]
    [InlineData(AttemptState.Revoking, OverlapPolicy.Allow, " No further runs are planned until then.")]
    public void Reports_the_deadline_of_an_attempt_awaiting_its_node(
        AttemptState state,
        OverlapPolicy overlap,
        string meanwhile
    )
    {
        var open = Open(1, state);
        var awaited = open with
        {
            Attempts = [open.Attempts[0] with { Reason = "node n1 is away", NodeRestartDeadline = Now.AddMinutes(1) }],
        };

        Assert.Equal(
            "backup.20261124T120100Z may still be running on n1, which is offline. "
                + "Unless the node returns by 2026-11-24T12:31:00Z, the attempt is recorded as lost."
                + $"{meanwhile} Run 'dcron cluster down n1' only if the machine is dead, because commands may still be running on it.",
            Assert.Single(GetBlockers(JobWith(d => d with { Overlap = overlap }) with { OpenExecutions = [awaited] }))
        );
    }

    [Fact]
    public void Reports_a_pending_kill_for_an_attempt_that_waits_for_its_node_to_restart()
    {
        var open = Open(1);
        var killed = open with
        {
            Reason = "killed by ada",
            Attempts = [open.Attempts[0] with { NodeRestartDeadline = Now.AddMinutes(1) }],
        };

        Assert.Contains(
            "Its kill takes effect when the node returns.",
            Assert.Single(GetBlockers(RunnableJob() with { OpenExecutions = [killed] }))
        );
    }

    [Fact]
    public void Reports_a_missing_upstream_job()
    {
        var after = new AfterSchedule([JobId.Parse("load"), JobId.Parse("check")], AfterOn.Success, AfterJoin.All);

        Assert.Contains(
            "The upstream job 'load' does not exist, so this job does not run",
            MissingUpstreamMessage(after, "load")
        );
        Assert.Contains(
            "so this job runs after its other upstream jobs only",
            MissingUpstreamMessage(new AfterSchedule(after.Jobs, AfterOn.Success, AfterJoin.Any), "load")
        );

        static string MissingUpstreamMessage(AfterSchedule after, string parent) =>
            WhyExplainer.ExplainBlockers(
                JobWith(d => d with { Schedule = after }),
                CreateCandidateHistory(RunnableJob()),
                _ => null,
                Now,
                JobId.Parse(parent)
            )[^1];
    }

    [Theory]
    [InlineData("2026-11-01T00:00:00Z", "The job did not exist yet: it was created at 2026-11-15T12:00:00Z.")]
    [InlineData("2026-11-20T00:00:00Z", "The job was last changed at 2026-11-23T12:00:00Z.")]
    [InlineData("2026-11-24T12:00:30Z", "The schedule '* * * * *' (UTC) is not due at 2026-11-24T12:00:30Z.")]
    public void Explains_why_the_job_was_not_due_at_the_requested_time(string at, string expected) =>
        Assert.StartsWith(
            expected,
            Assert.Single(WhyExplainer.ExplainNothingDue(RunnableJob(), [], DateTimeOffset.Parse(at)))
        );

    [Fact]
    public void Says_why_nothing_was_due_before_startsAt_after_expiresAt_and_during_a_pause()
    {
        Assert.StartsWith(
            "The job is not active before 2026-11-24T13:00:00Z",
            Assert.Single(
                WhyExplainer.ExplainNothingDue(JobWith(d => d with { StartsAt = Noon.AddHours(1) }), [], Noon)
            )
        );
        Assert.StartsWith(
            "The job expired at 2026-11-24T12:00:00Z",
            Assert.Single(WhyExplainer.ExplainNothingDue(JobWith(d => d with { ExpiresAt = Noon }), [], Noon))
        );
        Assert.StartsWith(
            "The job was paused at",
            WhyExplainer.ExplainNothingDue(RunnableJob() with { Pause = new Pause(Noon, "") }, [], Noon.AddSeconds(30))[
                1
            ]
        );
    }

    [Fact]
    public void Gives_no_explanation_when_the_instant_was_a_due_time() =>
        Assert.Empty(
            WhyExplainer.ExplainNothingDue(
                RunnableJob(),
                [new AccountingEntry(Noon, DueTimeOutcome.Succeeded, "", "n1", Id(0))],
                Noon.AddMilliseconds(400)
            )
        );

    [Fact]
    public void Finds_the_due_time_at_an_instant_or_else_the_nearest_before_and_after_it()
    {
        ImmutableArray<AccountingEntry> entries =
        [
            .. Enumerable
                .Range(0, 5)
                .Select(i => new AccountingEntry(Noon.AddMinutes(i), DueTimeOutcome.Succeeded, "", "n1", Id(i))),
        ];

        Assert.Equal(
            [Noon.AddMinutes(2)],
            WhyExplainer.FindNearestEntries(entries, Noon.AddMinutes(2)).Select(e => e.Due)
        );
        Assert.Equal(
            [Noon.AddMinutes(2), Noon.AddMinutes(3)],
            WhyExplainer.FindNearestEntries(entries, Noon.AddMinutes(2.5)).Select(e => e.Due)
        );
    }

    [Theory]
    [InlineData("* * * * *", 20)]
    [InlineData("0 3 * * *", 9)] // it was made nine days ago
    [InlineData("*/5 * * * * *", 20)]
    public void The_default_range_covers_the_latest_20_due_times(string schedule, int expected)
    {
        var job = Job(schedule, updatedAt: Noon.AddDays(-9));

        var (after, through) = WhyExplainer.GetQueryRange(job, new WhyQuestion(null, null, null), Now);

        Assert.Equal(Now, through);
        Assert.Equal(
            expected,
            DueTimes.Between(job.Definition, after > job.CreatedAt ? after : job.CreatedAt, through).Count()
        );
    }

    [Fact]
    public void The_range_around_an_instant_spans_the_adjacent_due_times()
    {
        var (after, through) = WhyExplainer.GetQueryRange(
            RunnableJob(),
            new WhyQuestion(Noon.AddSeconds(30), null, null),
            Now
        );

        Assert.Equal([Noon, Noon.AddMinutes(1)], DueTimes.Between(RunnableJob().Definition, after, through));
    }

    [Fact]
    public void Does_not_evaluate_the_schedule_of_a_quarantined_job()
    {
        var job = RunnableJob() with { QuarantineReason = "bad" };

        Assert.Equal((Now.AddDays(-1), Now), WhyExplainer.GetQueryRange(job, new WhyQuestion(null, null, null), Now));
        Assert.Empty(Accounting.BuildEntries(job, Range(), Noon, Now, Now));
    }

    [Fact]
    public void Lists_the_candidates_at_planning_time_excluding_nodes_barred_for_a_retry()
    {
        var job = JobWith(d =>
            d with
            {
                Retry = new RetryPolicy(2, TimeSpan.FromSeconds(1), 1, TimeSpan.FromHours(1)) { OtherNode = true },
            }
        );
        var book = CreateCandidateHistory(
            job,
            AvailableNode("n1"),
            AvailableNode("n2"),
            AvailableNode("n3") with
            {
                At = Noon.AddMinutes(5),
            }
        );
        var recorded = Recorded(1, "n1/1 Failed", "n2/2 Succeeded");
        var planned = recorded with
        {
            Attempts =
            [
                recorded.Attempts[0] with
                {
                    PlannedAt = Noon.AddSeconds(45),
                },
                recorded.Attempts[1] with
                {
                    PlannedAt = Noon.AddSeconds(62),
                },
            ],
        };

        var entry = Assert.Single(Accounting.BuildEntries(job, Range([planned]), Noon, Noon.AddMinutes(1), Now, book));

        Assert.Equal(
            (Noon.AddSeconds(45), Noon.AddMinutes(1), TimeSpan.Zero),
            (entry.DecidedAt, entry.StartedAt, entry.Lateness)
        );
        Assert.Equal(["n2"], entry.Candidates!.Names);
        Assert.Equal(
            [new RejectedCandidate("n1", "attempt 1 ran there, and retries use another node")],
            entry.Candidates.Others
        );
    }

    [Fact]
    public void Omits_candidates_for_runs_planned_before_the_last_edit()
    {
        var recorded = Recorded(1, "n1/1 Failed");
        var planned = recorded with { Attempts = [recorded.Attempts[0] with { PlannedAt = Noon.AddSeconds(45) }] };

        var entry = Accounting.BuildEntries(
            Job(updatedAt: Noon.AddMinutes(9)),
            Range([planned]),
            Noon,
            Noon.AddMinutes(1),
            Now,
            CreateCandidateHistory(Job(updatedAt: Noon.AddMinutes(9)), AvailableNode("n1"))
        )[0];

        Assert.Null(entry.Candidates);
    }

    private static JobView RunnableJob() => Job() with { NextDueTimes = [Noon.AddMinutes(31)] };

    private static JobView JobWith(Func<JobDefinition, JobDefinition> change) =>
        RunnableJob() with
        {
            Definition = change(RunnableJob().Definition),
        };

    private static ImmutableArray<string> GetBlockers(JobView job, params RosterChange[] nodes) =>
        WhyExplainer.ExplainBlockers(job, CreateCandidateHistory(job, nodes), _ => null, Now);

    private static CandidateHistory CreateCandidateHistory(JobView job, params RosterChange[] nodes) =>
        new(job, Roster.None.Add(nodes), []);

    private static RosterChange AvailableNode(string node) => new(Noon.AddSeconds(-1), node, NodeStanding.Able, NoTags);
}
