using Dcron.Core.Alerts;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class JitterPerNodeSpec
{
    private const int Due = 3600;

    private static readonly string[] Nodes = ["a", "b", "c"];

    private static readonly JobDefinition Staggered = Story.Definition("@hourly") with
    {
        Target = Target.AnyOneNode with { Nodes = null },
        Jitter = TimeSpan.FromMinutes(30),
        JitterPerNode = true,
    };

    [Fact]
    public void Spreads_a_thousand_nodes_over_the_window()
    {
        var story = new Story { Nodes = [.. Enumerable.Range(1, 1000).Select(i => Story.Node($"web-{i:0000}", i))] };
        story.Put(Staggered);

        var offsets = PlannedStarts(story.At(Due - 15).Plan()).Select(start => start - Due).ToList();

        Assert.Equal(1000, offsets.Count);
        Assert.All(offsets, offset => Assert.InRange(offset, 0, 1799));
        Assert.All(offsets.CountBy(offset => offset), second => Assert.InRange(second.Value, 1, 6));
        Assert.All(offsets.CountBy(offset => (int)offset / 180), tenth => Assert.InRange(tenth.Value, 70, 130));
    }

    // If an upgrade changed a node's offset, that node would run the job twice within one interval.
    [Fact]
    public void Node_offsets_are_stable_across_releases() => Assert.Equal([1077, 1383, 596], ExpectedStarts(0));

    [Theory]
    [InlineData(Due - 15, Due, Trigger.Schedule)]
    [InlineData((2 * Due) - 15, 2 * Due, Trigger.Schedule)]
    [InlineData(Due + 20.5, Due + 20, Trigger.Schedule)]
    [InlineData(Due + 2000, Due + 2000, Trigger.CatchUp)]
    public void Node_offsets_are_added_to_the_due_time_or_to_the_planning_time_if_later(
        double now,
        double from,
        Trigger trigger
    )
    {
        var story = Story.OnThreeNodes(Staggered).At(now).Plan();

        Assert.Equal(ExpectedStarts(from), PlannedStarts(story));
        Assert.Equal(trigger, story.Job.Open[^1].Trigger);
    }

    [Theory]
    [InlineData(false, null, 1800)]
    [InlineData(true, 1, 1800)]
    [InlineData(true, null, 0)]
    public void Has_no_effect_if_disabled_or_if_the_job_has_no_jitter_or_targets_one_node(
        bool perNode,
        int? nodes,
        int jitter
    )
    {
        var job = Staggered with
        {
            JitterPerNode = perNode,
            Target = Target.AnyOneNode with { Nodes = nodes },
            Jitter = TimeSpan.FromSeconds(jitter),
        };
        var shared = (job with { JitterPerNode = false }).GetPlannedStart(Story.Noon.AddSeconds(Due));

        Assert.Equal([Story.Seconds(shared)], PlannedStarts(Story.OnThreeNodes(job).At(Due - 15).Plan()).Distinct());
    }

    [Fact]
    public void Staggers_an_execution_that_waited_in_the_queue()
    {
        var story = Story
            .OnThreeNodes(Staggered with { Overlap = OverlapPolicy.Queue })
            .At(Due)
            .Plan()
            .At(2 * Due)
            .Plan()
            .At(10_000);

        foreach (var node in Nodes)
            story.Finish(story.FirstAttempt(Due, node), Outcome.Succeeded);

        Assert.Equal(ExpectedStarts(10_000), PlannedStarts(story));
    }

    [Fact]
    public void Staggers_an_execution_that_waited_for_a_slot()
    {
        var story = new Story
        {
            Nodes = [Story.Node("a", 1), Story.Node("b", 2), Story.Node("c", 3)],
            Slots = new SlotState(new SlotLimits(5, [])),
        };
        story.Put(Staggered);
        var waiting = story.At(Due).Plan().Job.Open.Single().Attempts.Single();
        Assert.Equal(Due, Story.Seconds(waiting.StartAt));

        story.Slots.GrantSlot(waiting.Id);

        Assert.Equal(ExpectedStarts(Due + 40), PlannedStarts(story.At(Due + 40).Plan()));
    }

    [Theory]
    [InlineData(OverlapPolicy.Allow)]
    [InlineData(OverlapPolicy.Skip)]
    public void Keeps_the_start_times_through_an_edit(OverlapPolicy overlap)
    {
        var story = Story.OnThreeNodes(Staggered with { Overlap = overlap }).At(Due - 15).Plan().At(Due + 1);

        story.Put(story.Job.Definition with { Timeout = TimeSpan.FromMinutes(1) });
        story.DisarmAll();

        Assert.Equal(ExpectedStarts(Due), PlannedStarts(story));
        Assert.All(story.Job.Open.Single().Attempts, attempt => Assert.Equal(AttemptPhase.Armed, attempt.Phase));
    }

    [Fact]
    public void Starts_a_manual_run_on_all_nodes_at_once()
    {
        var story = Story.OnThreeNodes(Staggered).At(10);

        story.Run("m1");

        Assert.Equal([10, 10, 10], PlannedStarts(story));
    }

    [Fact]
    public void The_misfire_threshold_is_measured_from_the_jittered_start_on_each_node()
    {
        var job = Staggered with { Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip } };
        var due = Story.Noon;

        Assert.Equal(due.AddMinutes(21), Misfires.GetLatestAllowedStart(job, due, startAt: due.AddMinutes(20)));
    }

    [Theory]
    [InlineData(600, 601, 1)]
    [InlineData(600, 900, 300)]
    [InlineData(3000, 3000, 1200)]
    public void Does_not_count_an_offset_as_a_late_start(int planned, int started, int delay)
    {
        var id = ExecutionId.Scheduled(Staggered.Name, Story.Noon);
        var attempt = new AttemptView(
            new AttemptId(id, "a", 1),
            AttemptState.Running,
            id.Due.AddSeconds(planned),
            id.Due.AddSeconds(started),
            null
        );

        var times = RunTimes.FromExecution(
            new ExecutionView(id, Trigger.Schedule, 1, [attempt]),
            Staggered,
            id.Due.AddHours(1)
        );

        Assert.Equal(TimeSpan.FromSeconds(delay), times.StartDelay);
    }

    [Fact]
    public void Per_node_jitter_rearms_on_change_needs_storage_format_3_and_is_noted_in_crontab_exports()
    {
        Assert.False(Staggered.HasSameWorkAndTiming(Staggered with { JitterPerNode = false }));
        Assert.Equal("jitterPerNode", JobFormats.FindFeatureRequiringFormat3(Staggered));
        Assert.Contains(
            "a crontab cannot express jitter, jitterPerNode",
            CrontabWriter.Write([Staggered], system: false).Text,
            StringComparison.Ordinal
        );
    }

    private static double[] ExpectedStarts(double start) =>
        [.. Nodes.Select(node => start + Staggered.GetNodeStartDelay(node).TotalSeconds)];

    private static double[] PlannedStarts(Story story) =>
        [
            .. story
                .Job.Open[^1]
                .Attempts.OrderBy(a => a.Id.Node, StringComparer.Ordinal)
                .Select(a => Story.Seconds(a.StartAt)),
        ];
}
