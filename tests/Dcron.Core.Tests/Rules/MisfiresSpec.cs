using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class MisfiresSpec
{
    [Theory]
    [InlineData(CatchUp.Skip, 60, 0)]
    [InlineData(CatchUp.Latest, 60, 1)]
    [InlineData(CatchUp.All, 60, 6)]
    [InlineData(CatchUp.Skip, 10, 0)]
    [InlineData(CatchUp.Latest, 10, 1)]
    [InlineData(CatchUp.All, 10, 2)]
    [InlineData(CatchUp.Latest, 1, 0)]
    public void Catches_up_according_to_the_policy_after_a_half_hour_outage(
        CatchUp policy,
        int windowMinutes,
        int launches
    )
    {
        var story = Story.Create(
            Story.Definition("*/5 * * * *") with
            {
                Misfire = new MisfirePolicy(policy, TimeSpan.FromMinutes(windowMinutes)),
            }
        );
        story.At(32 * 60).Plan();

        Assert.Equal(launches, story.Planned.Count());
        Assert.All(story.Planned, p => Assert.Equal(Trigger.CatchUp, p.Trigger));
        AssertEachDueTimeResolvedOnce(story, 0, 32 * 60);
    }

    // An attempt that is armed when its machine goes to sleep starts late only if the misfire policy would run it.
    [Theory]
    [InlineData("0 * * * *", CatchUp.Skip, 120, 1)]
    [InlineData("0 * * * *", CatchUp.Latest, 120, 60)]
    [InlineData("0 * * * *", CatchUp.Latest, 30, 30)]
    [InlineData("* * * * * *", CatchUp.Latest, 120, 1)]
    [InlineData("@at 2026-03-02T13:00:00Z", CatchUp.Latest, 120, 120)]
    [InlineData("* * * * * *", CatchUp.All, 120, 120)]
    public void The_misfire_policy_sets_the_latest_start_of_an_armed_attempt(
        string schedule,
        CatchUp policy,
        int windowMinutes,
        int minutes
    )
    {
        var job = Story.Definition(schedule) with
        {
            Misfire = new MisfirePolicy(policy, TimeSpan.FromMinutes(windowMinutes)),
        };

        Assert.Equal(
            TimeSpan.FromMinutes(minutes),
            Misfires.GetLatestAllowedStart(job, Story.Noon.AddHours(1)) - Story.Noon.AddHours(1)
        );
    }

    [Theory]
    [InlineData(CatchUp.Skip)]
    [InlineData(CatchUp.Latest)]
    [InlineData(CatchUp.All)]
    public void Runs_due_times_up_to_a_minute_late_under_any_policy(CatchUp policy)
    {
        var story = Story.Create(
            Story.Definition("@every 20s") with
            {
                Misfire = new MisfirePolicy(policy, TimeSpan.Zero),
            }
        );
        story.At(120).Plan();

        Assert.Equal(
            [60.0, 80, 100, 120],
            story
                .Planned.Where(p => p.Trigger == Trigger.Schedule && p.Execution.Due > Story.Noon.AddSeconds(20))
                .Select(p => Story.Seconds(p.Execution.Due))
                .Take(4)
        );
        AssertEachDueTimeResolvedOnce(story, 0, 120);
    }

    [Fact]
    public void Records_the_reason_for_a_misfire_skip()
    {
        var story = Story.Create(
            Story.Definition("*/5 * * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.Zero),
            }
        );
        story.At(32 * 60).Plan();

        var skip = Assert.Single(story.Skips);
        Assert.Equal($"misfire: {Planning.SchedulerUnavailableCause}; the policy is skip", skip.Reason);
        Assert.Equal(Story.Noon, skip.After);
    }

    [Fact]
    public void Caps_catch_up_runs_and_skips_the_rest_with_a_reason()
    {
        var story = Story.Create(
            Story.Definition("@every 1s") with
            {
                Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromDays(1)),
            }
        );
        story.At(7200).Plan();

        Assert.Equal(MisfirePolicy.MaxCatchUp, story.Planned.Count(p => p.Trigger == Trigger.CatchUp));
        Assert.Contains("at most 1000 at once", Assert.Single(story.Skips).Reason, StringComparison.Ordinal);
        AssertEachDueTimeResolvedOnce(story, 0, 7200);
    }

    [Theory]
    [InlineData(CatchUp.Skip)]
    [InlineData(CatchUp.Latest)]
    [InlineData(CatchUp.All)]
    public void Handles_a_two_week_outage_of_an_every_second_job_without_evaluating_each_due_time(CatchUp policy)
    {
        var job = Story.Definition("* * * * * *");
        var schedule = new CountingSchedule(job.Schedule);
        var story = Story.Create(
            job with
            {
                Schedule = schedule,
                Misfire = new MisfirePolicy(policy, TimeSpan.FromDays(30)),
            }
        );
        schedule.Evaluations = 0;
        story.At(14 * 86400).Plan();

        // There are more than a million due times.
        Assert.InRange(schedule.Evaluations, 0, 50_000);
        Assert.True(story.Events.Count < 1200, $"{story.Events.Count} events");
    }

    [Fact]
    public void Names_the_pause_as_the_reason_for_its_misfires()
    {
        var story = Story.Create(
            Story.Definition("*/5 * * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.Zero),
            }
        );
        story.At(10).Pause();
        story.At(32 * 60).Resume();

        Assert.Empty(story.Planned);
        Assert.Contains(
            "the job was paused from 2026-03-02T12:00:10Z",
            Assert.Single(story.Skips).Reason,
            StringComparison.Ordinal
        );
        AssertEachDueTimeResolvedOnce(story, 0, 32 * 60);
    }

    [Fact]
    public void A_new_scheduler_waits_for_nodes_before_skipping_a_catch_up()
    {
        var job = Story.Create("*/5 * * * *").Job;
        var restarted = Story.Noon.AddMinutes(32);
        var context = new PlanningContext(
            restarted.AddSeconds(1),
            TimeSpan.FromSeconds(15),
            TimeSpan.FromSeconds(10),
            []
        )
        {
            SchedulerActiveSince = restarted,
        };

        var waiting = new Decision(job, context);
        Planning.PlanDueTimes(waiting);
        Assert.DoesNotContain(waiting.Events, e =>
            e is JobEvent.DueTimesSkipped { Through: var through } && through >= Story.Noon.AddMinutes(30)
        );

        var found = new Decision(waiting.State, context with { Nodes = [Story.Node("a", 1)] });
        Planning.PlanDueTimes(found);
        Assert.Equal(Trigger.CatchUp, Assert.Single(found.Events.OfType<JobEvent.ExecutionPlanned>()).Trigger);

        var givenUp = new Decision(waiting.State, context with { Now = restarted.AddSeconds(10) });
        Planning.PlanDueTimes(givenUp);
        Assert.Contains(givenUp.Events, e =>
            e is JobEvent.DueTimesSkipped { Through: var through } && through == Story.Noon.AddMinutes(30)
        );
    }

    private static void AssertEachDueTimeResolvedOnce(Story story, double after, double through)
    {
        var planned = story.Planned.Select(p => p.Execution.Due).ToList();
        var once = planned.ToHashSet();
        var skips = story.Skips.ToList();
        Assert.Equal(once.Count, planned.Count);
        foreach (
            var due in DueTimes.Between(
                story.Job.Definition,
                Story.Noon.AddSeconds(after),
                Story.Noon.AddSeconds(through)
            )
        )
        {
            var entries = (once.Contains(due) ? 1 : 0) + skips.Count(s => s.After < due && due <= s.Through);
            Assert.True(entries == 1, $"{due:O} has {entries} entries");
        }
    }

    private sealed class CountingSchedule(Schedule counted) : Schedule(counted.Text, counted.TimeZone)
    {
        public int Evaluations { get; set; }

        public override DateTimeOffset? GetNextDueTime(DateTimeOffset after)
        {
            Evaluations++;
            return counted.GetNextDueTime(after);
        }
    }

    // The only node shuts down just before the due time at 300 s, and its scheduler returns with it.
    [Theory]
    [InlineData(CatchUp.Skip, OverlapPolicy.Allow, 350, new[] { 300.0 })]
    [InlineData(CatchUp.Skip, OverlapPolicy.Allow, 370, new double[0])]
    [InlineData(CatchUp.Skip, OverlapPolicy.Skip, 370, new double[0])]
    [InlineData(CatchUp.Skip, OverlapPolicy.Queue, 370, new double[0])]
    [InlineData(CatchUp.Latest, OverlapPolicy.Allow, 370, new[] { 300.0 })]
    [InlineData(CatchUp.Latest, OverlapPolicy.Allow, 610, new[] { 300.0, 600 })]
    [InlineData(CatchUp.Latest, OverlapPolicy.Skip, 700, new[] { 600.0 })]
    [InlineData(CatchUp.All, OverlapPolicy.Allow, 700, new[] { 300.0, 600 })]
    [InlineData(CatchUp.All, OverlapPolicy.Allow, 1000, new[] { 600.0, 900 })]
    public void A_due_time_that_was_planned_before_a_shutdown_follows_the_policy(
        CatchUp policy,
        OverlapPolicy overlap,
        int restartAt,
        double[] started
    )
    {
        foreach (var nodes in new int?[] { 1, null })
        {
            var story = Story.Create(
                Story.Definition("*/5 * * * *") with
                {
                    Misfire = new MisfirePolicy(policy, TimeSpan.FromMinutes(10)),
                    Overlap = overlap,
                    Target = Target.AnyOneNode with { Nodes = nodes },
                }
            );
            story.At(290).Plan().DrainNode("a");
            story.DisarmAll();

            RestartAt(story, restartAt);

            Assert.Equal(started, story.OpenDueTimes);
            Assert.All(story.Job.Open, open => Assert.Equal(1, open.Attempts.PlacedCount));
            Assert.All(story.EndedExecutions, end => Assert.StartsWith("misfire:", end.Reason));
        }
    }

    [Fact]
    public void A_misfire_does_not_queue_behind_another_misfire_after_a_shutdown()
    {
        var story = Story.Create(
            Story.Definition("0,10 5 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = OverlapPolicy.Queue,
            }
        );
        story.At(296).Plan().DrainNode("a");
        story.DisarmAll();
        Assert.Equal([300, 310], story.OpenDueTimes);

        RestartAt(story, 400);

        Assert.Empty(story.OpenDueTimes);
    }

    [Fact]
    public void A_run_that_was_queued_before_a_shutdown_keeps_its_turn()
    {
        var story = Story.Create(
            Story.Definition("5,10 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = OverlapPolicy.Queue,
            }
        );
        story.At(300).Plan().MarkStarted(story.FirstAttempt(300));
        story.At(600).Plan().At(610).DrainNode("a");
        story.DisarmAll();
        story.At(615).Finish(story.FirstAttempt(300), Outcome.Succeeded);

        RestartAt(story, 5000);

        Assert.Equal(story.FirstAttempt(600), Assert.Single(story.ArmedAttempts()));
    }

    // The first run ends before the third is due, so only the second holds the third back.
    [Fact]
    public void A_run_behind_a_queued_run_keeps_its_turn_through_a_shutdown()
    {
        var story = Story.Create(
            Story.Definition("1-3 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = OverlapPolicy.Queue,
            }
        );
        story.At(60).Plan().MarkStarted(story.FirstAttempt(60));
        story.At(110).Plan().At(170).Plan().DrainNode("a");
        story.DisarmAll();
        story.At(175).Finish(story.FirstAttempt(60), Outcome.Succeeded);

        RestartAt(story, 5000);

        Assert.Equal([120, 180], story.OpenDueTimes);
    }

    [Fact]
    public void A_run_that_loses_its_node_after_a_failover_moves_however_late_it_is()
    {
        var story = Story.Create(
            Story.Definition("5 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = OverlapPolicy.Skip,
            }
        );
        story.At(290).Plan();
        story.ActiveSince = Story.Noon.AddSeconds(420);
        story.Nodes.Add(Story.Node("b", 2));

        story.At(480).DrainNode("a");
        story.DisarmAll();

        Assert.Equal(story.FirstAttempt(300, "b"), Assert.Single(story.Plan().ArmedAttempts()));
    }

    [Fact]
    public void A_run_that_was_planned_before_a_shutdown_is_the_latest_if_it_made_later_ones_overlap()
    {
        var story = Story.Create(Story.Definition("*/5 * * * *") with { Overlap = OverlapPolicy.Skip });
        story.At(290).Plan().DrainNode("a");
        story.DisarmAll();
        story.Stopped = [new StoppedNode(Story.Node("a", 1), Story.Noon.AddSeconds(610))];
        Assert.StartsWith("overlap:", Assert.Single(story.At(600).Plan().Skips).Reason);

        RestartAt(story, 700);

        Assert.Equal(story.FirstAttempt(300), Assert.Single(story.ArmedAttempts()));
    }

    [Theory]
    [InlineData(false, 120, true)]
    [InlineData(true, 120, true)]
    [InlineData(false, 400, false)]
    [InlineData(true, 400, false)]
    public void The_window_counts_from_the_start_that_jitter_delayed(bool wasPlanned, int secondsLate, bool runs)
    {
        var job = Story.Definition("5 12 * * *") with
        {
            Jitter = TimeSpan.FromHours(12),
            Misfire = new MisfirePolicy(CatchUp.Latest, TimeSpan.FromMinutes(5)),
        };
        var start = (int)Story.Seconds(job.GetPlannedStart(Story.Noon.AddMinutes(5)));
        Assert.True(start > 900);
        var story = Story.Create(job);
        if (wasPlanned)
        {
            story.At(300).Plan().At(start - 10).DrainNode("a");
            story.DisarmAll();
        }
        story.Nodes = [];

        RestartAt(story, start + secondsLate);

        Assert.Equal(runs ? 1 : 0, story.ArmedAttempts().Count);
    }

    [Fact]
    public void A_run_that_was_planned_before_a_shutdown_outlasts_a_missing_time_zone()
    {
        var job = Story.Definition("5 12 * * *");
        var schedule = new ScheduleWithRemovableZone(job.Schedule);
        var story = Story.Create(job with { Schedule = schedule });
        story.At(290).Plan().DrainNode("a");
        story.DisarmAll();
        schedule.IsZoneMissing = true;

        RestartAt(story, 370);

        Assert.Equal(story.FirstAttempt(300), Assert.Single(story.ArmedAttempts()));
    }

    [Theory]
    [InlineData(20, false, CatchUp.Skip, 400, new[] { 300.0 })]
    [InlineData(7200, true, CatchUp.Skip, 4000, new[] { 300.0 })]
    [InlineData(null, true, CatchUp.Skip, 400, new double[0])]
    [InlineData(null, true, CatchUp.Latest, 400, new[] { 300.0 })]
    [InlineData(null, true, CatchUp.Latest, 4000, new double[0])]
    public void Only_an_explicit_wait_for_a_node_starts_again_after_a_shutdown(
        int? waitSeconds,
        bool independent,
        CatchUp policy,
        int restartAt,
        double[] started
    )
    {
        var story = Story.Create(
            Story.Definition("5 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = policy },
                Target = Target.AnyOneNode with
                {
                    Nodes = independent ? null : 1,
                    Independent = independent,
                    Wait = waitSeconds is { } wait ? TimeSpan.FromSeconds(wait) : null,
                },
            }
        );
        story.At(290).Plan().DrainNode("a");
        story.DisarmAll();

        RestartAt(story, restartAt);

        Assert.Equal(started, story.ArmedAttempts().Select(id => Story.Seconds(id.Execution.Due)));
        Assert.All(story.EndedExecutions, end => Assert.StartsWith("misfire:", end.Reason));
    }

    [Theory]
    [InlineData(false, OverlapPolicy.Allow, 400, true)]
    [InlineData(false, OverlapPolicy.Allow, 4000, false)]
    [InlineData(false, OverlapPolicy.Queue, 4000, false)]
    [InlineData(true, OverlapPolicy.Skip, 400, true)]
    [InlineData(true, OverlapPolicy.Skip, 4000, false)]
    public void The_node_of_a_group_that_shut_down_with_the_scheduler_follows_the_policy(
        bool independent,
        OverlapPolicy overlap,
        int restartAt,
        bool runs
    )
    {
        var story = Story.Create(
            Story.Definition("5 12 * * *") with
            {
                Overlap = overlap,
                Target = Target.AnyOneNode with { Nodes = null, Independent = independent },
            }
        );
        story.Nodes.Add(Story.Node("b", 3));
        story.At(290).Plan().DrainNode("a");
        story.DisarmAll();

        RestartAt(story, restartAt);

        Assert.Equal(runs, story.ArmedAttempts().Contains(story.FirstAttempt(300)));
        Assert.Contains(story.FirstAttempt(300, "b"), story.ArmedAttempts());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void An_independent_node_keeps_its_queue_through_a_shutdown(bool endsBeforeTheOutage, bool hasOtherNode)
    {
        var story = Story.Create(
            Story.Definition("5,10 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = OverlapPolicy.Queue,
                Target = Target.AnyOneNode with { Nodes = null, Independent = true },
            }
        );
        if (hasOtherNode)
            story.Nodes.Add(Story.Node("b", 3));
        story.At(300).Plan().MarkStarted(story.FirstAttempt(300));
        story.At(590).Plan().At(595).DrainNode("a");
        story.DisarmAll();
        if (endsBeforeTheOutage)
            story.At(605).Finish(story.FirstAttempt(300), Outcome.Succeeded);

        RestartAt(story, 5000);
        story.Finish(story.FirstAttempt(300), Outcome.Succeeded);

        Assert.Equal(story.FirstAttempt(600), Assert.Single(story.ArmedAttempts(), id => id.Node == "a"));
    }

    public static TheoryData<OverlapPolicy, int, int?, bool> OwnEndCases =>
        [
            .. from overlap in new[] { OverlapPolicy.Queue, OverlapPolicy.Allow, OverlapPolicy.Replace }
            from endsAt in new[] { 598, 605 }
            from otherEndsAt in new int?[] { null, 597, 606 }
            from isReportedLate in new[] { false, true }
            select (overlap, endsAt, otherEndsAt, isReportedLate),
        ];

    // Node a ends its first run while it shuts down, before or after the second is due at 600.
    [Theory, MemberData(nameof(OwnEndCases))]
    public void An_independent_node_has_a_queue_only_if_its_own_run_was_still_ahead(
        OverlapPolicy overlap,
        int endsAt,
        int? otherEndsAt,
        bool isReportedLate
    )
    {
        var story = StopIndependentNodeDuringItsRun(overlap, RetryPolicy.None);
        var result = new AttemptResult(Outcome.Succeeded, 0, "", story.Now, Story.Noon.AddSeconds(endsAt));
        if (otherEndsAt < endsAt)
            story.At(otherEndsAt.Value).Finish(story.FirstAttempt(300, "b"), Outcome.Succeeded);
        if (!isReportedLate)
            story.At(endsAt).FinishWith(story.FirstAttempt(300), result);
        if (otherEndsAt > endsAt)
            story.At(otherEndsAt.Value).Finish(story.FirstAttempt(300, "b"), Outcome.Succeeded);

        RestartAt(story, 5000);
        if (isReportedLate)
            story.At(5030).FinishWith(story.FirstAttempt(300), result);

        var wasQueued = endsAt > 600 && overlap != OverlapPolicy.Replace;
        Assert.Equal(wasQueued, story.ArmedAttempts().Contains(story.FirstAttempt(600)));
    }

    [Fact]
    public void An_independent_node_keeps_the_run_that_waits_behind_its_retry()
    {
        var story = StopIndependentNodeDuringItsRun(OverlapPolicy.Queue, GroupStory.OneRetry);
        story.At(598).Finish(story.FirstAttempt(300), Outcome.Failed);

        RestartAt(story, 5000);
        story.At(5001).Finish(story.FirstAttempt(300) with { Number = 2 }, Outcome.Succeeded);

        Assert.Contains(story.FirstAttempt(600), story.ArmedAttempts());
    }

    [Theory]
    [InlineData("0,10 5 12 * * *", CatchUp.Latest, 365, new[] { 300.0, 310 })]
    [InlineData("0,10 5 12 * * *", CatchUp.Latest, 380, new[] { 310.0 })]
    [InlineData("0,10 5 12 * * *", CatchUp.All, 380, new[] { 300.0, 310 })]
    [InlineData("0,10 5 12 * * *", CatchUp.Skip, 380, new double[0])]
    [InlineData("5,10 12 * * *", CatchUp.Latest, 700, new[] { 600.0 })]
    public void Due_times_that_were_armed_before_a_crash_follow_the_policy(
        string schedule,
        CatchUp policy,
        int restartAt,
        double[] started
    )
    {
        foreach (var overlap in new[] { OverlapPolicy.Allow, OverlapPolicy.Queue })
        foreach (var nodes in overlap == OverlapPolicy.Allow ? new int?[] { 1, null } : [1])
        {
            var story = Story.Create(
                Story.Definition(schedule) with
                {
                    Misfire = MisfirePolicy.Default with { Policy = policy },
                    Overlap = overlap,
                    Target = Target.AnyOneNode with { Nodes = nodes },
                }
            );
            story.At(296).Plan();

            RestartAfterCrashAt(story, restartAt);

            Assert.Equal(started, story.OpenDueTimes);
        }
    }

    [Fact]
    public void A_later_due_time_that_started_on_time_does_not_replace_a_misfire()
    {
        var story = Story.Create("5,10 12 * * *");
        story.At(290).Plan();
        story.Nodes = [Story.Node("b", 3)];
        story.At(600).Plan().MarkStarted(story.FirstAttempt(600, "b"));

        RestartAfterCrashAt(story, 700);

        Assert.Equal([300, 600], story.OpenDueTimes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_retry_or_a_manual_run_that_was_armed_before_a_crash_is_no_misfire(bool isRetry)
    {
        var story = Story.Create(
            Story.Definition("5 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Retry = RetryPolicy.None with { Attempts = 2 },
            }
        );
        if (isRetry)
            story.At(300).Plan().Finish(story.FirstAttempt(300), Outcome.Failed);
        else
            story.Run("x");
        var armed = Assert.Single(story.ArmedAttempts());

        RestartAfterCrashAt(story, 5000);

        Assert.Equal(armed, Assert.Single(story.ArmedAttempts()));
    }

    [Theory]
    [InlineData(CatchUp.Latest, true)]
    [InlineData(CatchUp.Latest, false)]
    [InlineData(CatchUp.Skip, true)]
    [InlineData(CatchUp.Skip, false)]
    public void A_queue_outlasts_the_crash_of_its_node(CatchUp policy, bool schedulerCrashesToo)
    {
        var story = Story.Create(
            Story.Definition("1-4 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = policy },
                Overlap = OverlapPolicy.Queue,
            }
        );
        story.At(60).Plan().MarkStarted(story.FirstAttempt(60));
        story.At(110).Plan().At(170).Plan().At(230).Plan().At(600);
        var crashed = story.Nodes[0].Incarnation;
        story.Nodes = [Story.Node("a", 2)];
        if (schedulerCrashesToo)
            story.ActiveSince = story.Now;

        story.ApplyRule(d => AttemptResultRules.HandleNodeRestarted(d, crashed, id => id == story.FirstAttempt(60)));

        Assert.Equal([60, 120, 180, 240], story.OpenDueTimes);
    }

    // The run at 60 s ends before the next is due, ends during the outage, or fails and waits for its retry.
    [Theory]
    [InlineData(110, Outcome.Succeeded, false)]
    [InlineData(5000, Outcome.Succeeded, true)]
    [InlineData(110, Outcome.Failed, true)]
    public void After_a_crash_only_a_run_that_was_due_behind_another_is_queued(int endsAt, Outcome outcome, bool runs)
    {
        foreach (var policy in Enum.GetValues<CatchUp>())
        {
            var story = Story.Create(
                Story.Definition("1,2 12 * * *") with
                {
                    Misfire = MisfirePolicy.Default with { Policy = policy },
                    Overlap = OverlapPolicy.Queue,
                    Retry = RetryPolicy.None with { Attempts = 2 },
                }
            );
            story.At(60).Plan().At(110).Plan().At(endsAt).Finish(story.FirstAttempt(60), outcome);

            RestartAfterCrashAt(story, 5000);

            Assert.Equal(runs, story.OpenDueTimes.Contains(120));
        }
    }

    [Fact]
    public void A_catch_up_that_queues_outlasts_a_second_outage()
    {
        var story = Story.Create(
            Story.Definition("1-3 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.All },
                Overlap = OverlapPolicy.Queue,
            }
        );
        story.At(600).Plan().At(5000).Finish(story.FirstAttempt(60), Outcome.Lost);

        RestartAfterCrashAt(story, 5000);

        Assert.Equal([120, 180], story.OpenDueTimes);
    }

    // The jitter is longer than the period, so the second due time can start after the third.
    [Fact]
    public void Any_later_misfire_replaces_an_armed_run_even_if_jitter_delays_the_next_due_time()
    {
        var (job, starts) = (
            from seconds in Enumerable.Range(600, 3000)
            let candidate = Story.Definition("1-3 12 * * *") with
            {
                Jitter = TimeSpan.FromSeconds(seconds),
            }
            let at = Enumerable
                .Range(1, 3)
                .Select(minute => (int)Story.Seconds(candidate.GetPlannedStart(Story.Noon.AddMinutes(minute))))
                .ToArray()
            where at[0] < 100 && at[1] > at[2] + 120
            select (candidate, at)
        ).First();
        var story = Story.Create(job).At(starts[0] - 5).Plan();
        Assert.Equal(story.FirstAttempt(60), Assert.Single(story.ArmedAttempts()));

        RestartAfterCrashAt(story, starts[2] + 90);

        Assert.DoesNotContain(60, story.OpenDueTimes);
    }

    [Fact]
    public void A_misfire_that_would_overlap_its_group_does_not_replace_the_run_of_one_node()
    {
        var story = Story.Create(
            Story.Definition("5,10 12 * * *") with
            {
                Overlap = OverlapPolicy.Skip,
                Target = Target.AnyOneNode with { Nodes = null },
            }
        );
        story.Nodes.Add(Story.Node("b", 3));
        story.At(290).Plan();

        RestartAfterCrashAt(story, 700);

        Assert.Contains(story.FirstAttempt(300), story.ArmedAttempts());
    }

    [Theory]
    [InlineData(true, "misfire:")]
    [InlineData(false, "absent:")]
    public void A_node_of_a_group_has_a_misfire_only_if_it_returns_after_the_outage(bool returns, string reason)
    {
        var story = Story.Create(
            Story.Definition("5 12 * * *") with
            {
                Target = Target.AnyOneNode with { Nodes = null },
            }
        );
        story.Nodes.Add(Story.Node("b", 3));
        story.At(290).Plan().DrainNode("a");
        story.DisarmAll();
        story.Expected.Add(Story.Node("a", 1));
        story.ActiveSince = Story.Noon.AddSeconds(4000);
        story.At(4000).Plan();

        if (returns)
            story.Nodes.Add(Story.Node("a", 2));
        story.At(4008).Plan().At(4070).Plan();

        var end = Assert.Single(story.Events.OfType<JobEvent.AttemptFinished>());
        Assert.StartsWith(reason, end.Result.Reason);
    }

    [Fact]
    public void A_run_on_another_node_does_not_queue_the_misfire_of_an_independent_node()
    {
        var story = Story.Create(
            Story.Definition("1,2 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = OverlapPolicy.Queue,
                Target = Target.AnyOneNode with { Nodes = null, Independent = true },
            }
        );
        story.Nodes.Add(Story.Node("b", 3));
        story.At(60).Plan().Finish(story.FirstAttempt(60), Outcome.Succeeded);
        story.At(110).Plan().At(140).Finish(story.FirstAttempt(60, "b"), Outcome.Succeeded);
        Assert.Contains(story.FirstAttempt(120), story.ArmedAttempts());
        var crashed = story.Nodes[0].Incarnation;
        story.Nodes[0] = Story.Node("a", 2);

        story.At(500).ApplyRule(d => AttemptResultRules.HandleNodeRestarted(d, crashed, _ => false));

        Assert.DoesNotContain(story.FirstAttempt(120), story.ArmedAttempts());
    }

    // Node b stays up, and its runs are slow, unreported or done. None of them holds back a run on node a.
    [Fact]
    public void The_misfires_of_an_independent_node_do_not_depend_on_the_other_nodes()
    {
        var cases =
            from policy in Enum.GetValues<CatchUp>()
            from overlap in new[] { OverlapPolicy.Allow, OverlapPolicy.Queue, OverlapPolicy.Replace }
            from failures in new[] { 0, 1, 2 }
            from crashes in new[] { false, true }
            from slowRunEndsAt in new[] { 241, 400 }
            // With replace, the runs of a catch-up end each other.
            where (policy, overlap) != (CatchUp.All, OverlapPolicy.Replace)
            select (policy, overlap, failures, crashes, slowRunEndsAt);
        Assert.All(cases, one =>
        {
            var story = Story.Create(
                Story.Definition("0 4 12 * * * | 0,10,20 5 12 * * *") with
                {
                    Misfire = MisfirePolicy.Default with { Policy = one.policy },
                    Overlap = one.overlap,
                    PauseAfterFailures = one.failures,
                    Target = Target.AnyOneNode with { Nodes = null, Independent = true },
                }
            );
            story.Nodes.Add(Story.Node("b", 3));
            story.At(240).Plan().Finish(story.FirstAttempt(240), Outcome.Succeeded);
            if (one.slowRunEndsAt < 296)
                story.At(one.slowRunEndsAt).Finish(story.FirstAttempt(240, "b"), Outcome.Succeeded);
            story.At(296).Plan();
            if (!one.crashes)
                story.DrainNode("a");
            story.DisarmAll();
            story.ActiveSince = Story.Noon.AddSeconds(400);
            story.Nodes = [Story.Node("b", 3)];
            story.Expected.Add(Story.Node("a", 1));
            story.At(400).Plan().Finish(story.FirstAttempt(240, "b"), Outcome.Succeeded);

            story.Nodes.Add(Story.Node("a", 2));
            story.ApplyRule(d => AttemptResultRules.HandleNodeRestarted(d, Story.Node("a", 1).Incarnation, _ => false));
            story.Plan();

            double[] expected = one.policy switch
            {
                CatchUp.Skip => [],
                CatchUp.Latest => [320],
                _ => [300, 310, 320],
            };
            var pending = story.Job.Open.Where(open => open.Attempts.OnNode("a").Any(a => !a.IsFinished));
            Assert.Equal(expected, pending.Select(open => Story.Seconds(open.Due)));
        });
    }

    [Fact]
    public void A_later_run_that_waits_for_the_crashed_node_does_not_replace_a_misfire()
    {
        var story = Story.Create(
            Story.Definition("1,2 12 * * *") with
            {
                Target = Target.AnyOneNode with { Wait = TimeSpan.FromHours(1) },
            }
        );
        story.At(50).Plan().Nodes = [];
        story.At(120).Plan();

        RestartAfterCrashAt(story, 300);

        Assert.Equal([60, 120], story.OpenDueTimes);
    }

    // Arming ahead is an optimization, so it must not change which due times of an outage run.
    [Fact]
    public void An_outage_has_the_same_effect_whether_or_not_its_first_due_times_were_armed()
    {
        string[] schedules = ["*/10 5-59 * * * *", "5-59 * * * *", "*/5 * * * *", "5 12 * * *"];
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var job = Story.Definition(random.GetItems(schedules, 1)[0]) with
            {
                Misfire = new MisfirePolicy((CatchUp)random.Next(3), TimeSpan.FromMinutes(random.Next(2, 12))),
                Overlap = random.Next(2) == 0 ? OverlapPolicy.Allow : OverlapPolicy.Queue,
            };
            var restartAt = (10 * random.Next(30, 120)) + random.Next(1, 10);
            var (unplanned, crashed, stopped) = (Story.Create(job), Story.Create(job), Story.Create(job));
            crashed.At(296).Plan();
            stopped.At(296).Plan().DrainNode("a");
            stopped.DisarmAll();

            unplanned.Nodes = [];
            RestartAt(unplanned, restartAt);
            RestartAfterCrashAt(crashed, restartAt);
            RestartAt(stopped, restartAt);

            Assert.Equal(Describe(unplanned), Describe(crashed));
            Assert.Equal(Describe(unplanned), Describe(stopped));

            string Describe(Story story) => $"seed {seed}: {string.Join(' ', story.OpenDueTimes)}";
        }
    }

    private static void RestartAfterCrashAt(Story story, int seconds)
    {
        var crashed = Story.Node("a", 1).Incarnation;
        story.ActiveSince = Story.Noon.AddSeconds(seconds);
        story.Nodes = [Story.Node("a", 2)];
        story.At(seconds).ApplyRule(decision => AttemptResultRules.HandleNodeRestarted(decision, crashed, _ => false));
    }

    private sealed class ScheduleWithRemovableZone(Schedule inner) : Schedule(inner.Text, inner.TimeZone)
    {
        public bool IsZoneMissing { get; set; }

        internal override string? Fault => IsZoneMissing ? "its time zone is not installed" : null;

        public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => inner.GetNextDueTime(after);
    }

    private static Story StopIndependentNodeDuringItsRun(OverlapPolicy overlap, RetryPolicy retry)
    {
        var story = Story.Create(
            Story.Definition("5,10 12 * * *") with
            {
                Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                Overlap = overlap,
                PauseAfterFailures = overlap == OverlapPolicy.Allow ? 1 : 0,
                Retry = retry,
                Target = Target.AnyOneNode with { Nodes = null, Independent = true },
            }
        );
        story.Nodes.Add(Story.Node("b", 3));
        story.At(300).Plan().MarkStarted(story.FirstAttempt(300));
        story.At(590).Plan().At(595).DrainNode("a");
        story.Expected.Add(Story.Node("a", 1));
        return story;
    }

    private static void RestartAt(Story story, int seconds)
    {
        story.ActiveSince = Story.Noon.AddSeconds(seconds);
        story.At(seconds).Plan();
        story.Nodes = [Story.Node("a", 2)];
        story.Plan();
    }
}
