using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

/// <summary>The scheduler's part of overlap handling: arming ahead of unfinished executions, and deciding when no
/// executor can.</summary>
public sealed class OverlapSpec
{
    private static readonly JobDefinition EveryTenSeconds = Story.Definition("@every 10s");

    [Theory]
    [InlineData(OverlapPolicy.Skip)]
    [InlineData(OverlapPolicy.Queue)]
    [InlineData(OverlapPolicy.Replace)]
    public void Arms_ahead_on_the_node_that_has_the_unfinished_executions(OverlapPolicy overlap)
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Overlap = overlap });
        for (var t = 0; t < 60; t += 5)
            story.At(t).Plan();

        Assert.Equal([10.0, 20, 30, 40, 50, 60, 70], story.OpenDueTimes);
        Assert.Single(story.Job.Open.SelectMany(o => o.Attempts).Select(a => a.On).Distinct());
        Assert.Empty(story.Skips);
    }

    [Fact]
    public void Gives_up_moving_to_a_new_node_in_time_to_arm_the_due_time()
    {
        var job = EveryTenSeconds with
        {
            Overlap = OverlapPolicy.Skip,
            Target = Target.AnyOneNode with { Place = PlacementPolicy.RoundRobin },
        };
        var story = Story.Create(job);
        story.Nodes.Add(Story.Node("b", 2) with { AvailableSince = Story.Noon.AddSeconds(1) });

        Assert.Equal([10.0], story.At(19).Plan().OpenDueTimes);
        Assert.Equal(Story.Noon.AddSeconds(19.5), story.WakeAt);

        Assert.Equal([10.0, 20, 30], story.At(19.5).Plan().OpenDueTimes);
        Assert.All(story.Planned, planned => Assert.Equal("a", planned.Attempts[0].Node));
    }

    [Fact]
    public void Chooses_a_node_again_when_no_execution_is_open()
    {
        var story = Story.OnThreeNodes(Story.Definition("@every 60s") with { Overlap = OverlapPolicy.Skip });
        for (var t = 50; t < 1000; t += 60)
            story.At(t).Plan().At(t + 15).Finish(story.Job.Open[0].Attempts[0].Id, Outcome.Succeeded);

        Assert.Equal(3, story.Planned.Select(p => p.Attempts[0].Node).Distinct().Count());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void A_due_time_of_an_outage_runs_if_the_open_execution_ended_meanwhile(int cooldownSeconds)
    {
        var story = RestartSchedulerDuringRun(cooldownSeconds);

        story.Nodes = [Story.Node("a", 2) with { AvailableSince = Story.Noon.AddSeconds(128) }];
        story.At(128).Plan();
        var result = new AttemptResult(Outcome.Succeeded, 0, "", Story.Noon.AddSeconds(60), Story.Noon.AddSeconds(90));
        story.At(129).FinishWith(story.FirstAttempt(60), result);

        Assert.Equal([120.0], story.Plan().OpenDueTimes);
        Assert.Empty(story.Skips);
    }

    [Theory]
    [InlineData(true, 133)]
    [InlineData(false, 135)]
    public void A_due_time_of_an_outage_waits_only_briefly_for_that_result(bool nodeReturns, int skippedAt)
    {
        var story = RestartSchedulerDuringRun(cooldownSeconds: 0);
        if (nodeReturns)
            story.Nodes = [Story.Node("a", 2) with { AvailableSince = Story.Noon.AddSeconds(128) }];

        Assert.Empty(story.At(skippedAt - 1).Plan().Skips);
        Assert.StartsWith("overlap:", Assert.Single(story.At(skippedAt).Plan().Skips).Reason);
    }

    [Fact]
    public void The_wait_for_that_result_does_not_turn_an_overlap_into_a_misfire()
    {
        var job = Story.Definition("@every 120s") with
        {
            Overlap = OverlapPolicy.Skip,
            Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
        };
        var story = Story.Create(job).At(120).Plan();
        story.Nodes = [];
        story.ActiveSince = Story.Noon.AddSeconds(297);
        for (var t = 297; t < 310; t++)
            story.At(t).Plan();

        Assert.StartsWith("overlap:", Assert.Single(story.Skips).Reason);
    }

    private static Story RestartSchedulerDuringRun(int cooldownSeconds)
    {
        var job = Story.Definition("@every 60s") with
        {
            Overlap = OverlapPolicy.Skip,
            Cooldown = TimeSpan.FromSeconds(cooldownSeconds),
        };
        var story = Story.Create(job).At(60).Plan();
        story.Nodes = [];
        story.ActiveSince = Story.Noon.AddSeconds(125);
        return story.At(125).Plan();
    }

    [Fact]
    public void The_scheduler_skips_due_times_while_the_jobs_node_is_unavailable()
    {
        var story = RunningOnUnreachableNode(OverlapPolicy.Skip);
        Assert.Equal([10.0], story.At(19).Plan().OpenDueTimes);
        story.At(20).Plan();

        var skip = Assert.Single(story.Skips);
        Assert.Equal((Story.Noon.AddSeconds(19), Story.Noon.AddSeconds(20)), (skip.After, skip.Through));
        Assert.Contains("j.20260302T120010Z", skip.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_scheduler_queues_due_times_while_the_jobs_node_is_unavailable()
    {
        var story = RunningOnUnreachableNode(OverlapPolicy.Queue);
        story.At(20).Plan().At(30).Plan();
        Assert.Equal([10.0, 20, 30], story.OpenDueTimes);
        Assert.Equal("overlap: waiting for j.20260302T120010Z to finish", GetWaitReason(story, 20));

        // The timeout for finding a node does not elapse while the execution is queued.
        story.At(39).Plan();
        Assert.Equal(AttemptPhase.Unplaced, Phase(story, 20));
        story.Finish(story.Job.Open[0].Attempts[0].Id, Outcome.Succeeded);

        var placed = story.Job.Open.SelectMany(o => o.Attempts).ToList();
        Assert.All(placed, a => Assert.Equal(AttemptPhase.Armed, a.Phase));
        Assert.Single(placed.Select(a => a.On).Distinct());
    }

    [Fact]
    public void Kills_the_running_execution_before_replacing_it_on_another_node()
    {
        var story = RunningOnUnreachableNode(OverlapPolicy.Replace);
        var first = story.Job.Open[0];
        story.At(20).Plan();

        Assert.Equal(
            (first.Id, $"replaced by {ExecutionId.Scheduled(first.Id.Job, Story.Noon.AddSeconds(20))}"),
            Assert.Single(Kills(story))
        );
        story.At(30).Plan();
        Assert.Equal([10.0, 30], story.OpenDueTimes);
        story.Finish(first.Attempts[0].Id, Outcome.Cancelled);
        Assert.Equal(AttemptPhase.Armed, Phase(story, 30));
    }

    [Fact]
    public void Queues_at_most_a_hundred_executions()
    {
        var story = Story.Create(Story.Definition("@every 1s") with { Overlap = OverlapPolicy.Queue });
        for (var t = 0; t <= 130; t++)
            story.At(t).Plan();

        Assert.Equal(OverlapRules.MaxQueuedExecutions, story.Job.Open.Length);
        Assert.Contains("100 executions", story.Skips.First().Reason, StringComparison.Ordinal);
        Assert.Contains(
            "100 executions",
            Assert.IsType<JobReply.Refused>(story.Run("m1")).Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(null)]
    [InlineData(2)]
    public void Places_a_queued_execution_on_all_its_nodes_when_dequeued(int? nodes)
    {
        var story = Story.OnThreeNodes(
            EveryTenSeconds with
            {
                Overlap = OverlapPolicy.Queue,
                Target = Target.AnyOneNode with { Nodes = nodes },
            }
        );
        story.At(10).Plan().At(20).Plan();
        Assert.Equal([10.0, 20], story.OpenDueTimes);
        Assert.Equal(AttemptPhase.Unplaced, Phase(story, 20));

        foreach (var attempt in story.Job.Open[0].Attempts)
            story.Finish(attempt.Id, Outcome.Succeeded);
        Assert.Equal(nodes ?? 3, story.Job.Open[0].Attempts.Count(a => a.Phase == AttemptPhase.Armed));
    }

    [Fact]
    public void Moves_all_attempts_of_a_lost_node_to_the_same_other_node()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Overlap = OverlapPolicy.Queue, OnLost = OnLost.Rerun });
        story.At(10).Plan();
        var first = story.Job.Open[0].Attempts[0].Id;
        story.MarkStarted(first);
        story.At(15).Plan().RemoveNode(first.Node);

        var open = story.Job.Open.SelectMany(o => o.Attempts).Where(a => !a.IsFinished).ToList();
        Assert.Equal(
            [(10.0, 2), (20.0, 1), (30.0, 1)],
            open.Select(a => (Story.Seconds(a.Id.Execution.Due), a.Id.Number))
        );
        Assert.Single(open.Select(a => a.On).Distinct());
        Assert.DoesNotContain(open, a => a.Id.Node == first.Node);
    }

    [Fact]
    public void Keeps_the_node_when_an_edit_revokes_attempts_behind_a_running_one()
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Overlap = OverlapPolicy.Queue });
        story.At(10).Plan();
        var first = story.Job.Open[0].Attempts[0].Id;
        story.MarkStarted(first);
        story.At(12).Put(EveryTenSeconds with { Overlap = OverlapPolicy.Queue, Timeout = TimeSpan.FromMinutes(1) });
        story.DisarmAll();

        Assert.Equal([10.0, 20], story.OpenDueTimes);
        Assert.Single(story.Job.Open.SelectMany(o => o.Attempts).Select(a => a.On).Distinct());
    }

    [Fact]
    public void The_scheduler_decides_overlap_when_a_retry_is_on_another_node()
    {
        var story = Story.OnThreeNodes(
            EveryTenSeconds with
            {
                Overlap = OverlapPolicy.Skip,
                Retry = RetryPolicy.None with { Attempts = 2, Delay = TimeSpan.FromSeconds(30), OtherNode = true },
            }
        );
        story.At(10).Plan();
        var first = story.Job.Open[0].Attempts[0].Id;
        story.At(11).Finish(first, Outcome.Failed);

        Assert.NotEqual(first.Node, story.Job.Open[0].Attempts[1].Id.Node);
        story.At(20).Plan();
        Assert.Contains("was still open", Assert.Single(story.Skips).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Retries_never_change_which_due_times_are_planned_or_their_planned_start_times()
    {
        foreach (var overlap in Enum.GetValues<OverlapPolicy>())
        {
            var retry = new RetryPolicy(5, TimeSpan.FromSeconds(7), 3, TimeSpan.FromHours(1)) { Jitter = 1 };
            var failing = Story.OnThreeNodes(EveryTenSeconds with { Overlap = overlap, Retry = retry });
            var plain = Story.OnThreeNodes(EveryTenSeconds with { Overlap = overlap });
            for (var t = 0; t < 200; t++)
            {
                foreach (
                    var attempt in failing
                        .Job.Open.SelectMany(o => o.Attempts)
                        .Where(a => a.Phase == AttemptPhase.Armed && a.StartAt <= failing.Now)
                        .ToList()
                )
                    failing.Finish(attempt.Id, Outcome.Failed);
                failing.At(t).Plan();
                plain.At(t).Plan();
            }

            Assert.Equal(plain.Planned.Select(p => p.Execution), failing.Planned.Select(p => p.Execution));
            Assert.Equal(
                plain.Planned.Select(p => p.Attempts[0].StartAt),
                failing.Planned.Select(p => p.Attempts[0].StartAt)
            );
        }
    }

    // The execution due at 10 s runs on an unreachable node, and two other nodes are available.
    private static Story RunningOnUnreachableNode(OverlapPolicy overlap)
    {
        var story = Story.OnThreeNodes(EveryTenSeconds with { Overlap = overlap });
        foreach (var ahead in story.Job.Open[1..])
            story.Finish(ahead.Attempts[0].Id, Outcome.Skipped);
        story.MarkStarted(story.Job.Open[0].Attempts[0].Id);
        story.Nodes.RemoveAll(n => n.Incarnation == story.Job.Open[0].Attempts[0].On);
        return story.At(12).Plan();
    }

    private static AttemptPhase Phase(Story story, double due) =>
        story.Job.Open.Single(o => Story.Seconds(o.Due) == due).Attempts.Single().Phase;

    private static string? GetWaitReason(Story story, double due)
    {
        var open = story.Job.Open.Single(o => Story.Seconds(o.Due) == due);
        return OverlapRules.WhyWaiting(story.Job, open, open.Attempts[0], story.Now);
    }

    private static IEnumerable<(ExecutionId, string)> Kills(Story story) =>
        story.Events.OfType<JobEvent.ExecutionKilled>().Select(e => (e.Execution, e.Reason));
}
