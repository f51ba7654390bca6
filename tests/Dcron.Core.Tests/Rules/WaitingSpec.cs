using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class WaitingSpec
{
    private static readonly Target Eu = new(ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"), 1)
    {
        Wait = TimeSpan.FromMinutes(10),
    };

    [Fact]
    public void Skips_with_a_reason_when_no_node_matches_within_the_configured_wait_time()
    {
        var story = new Story { Nodes = [Story.Node("a", 1, ("dc", "us"))] };
        story.Put(Story.Definition("@every 1h") with { Target = Eu });

        Assert.Empty(story.At(3599).Plan().Job.Open);
        Assert.Equal([3600.0], story.At(3600).Plan().OpenDueTimes);
        Assert.Equal(Story.Noon.AddSeconds(3601), story.WakeAt);
        Assert.Empty(story.At(3600 + 599.9).Plan().EndedExecutions);
        var end = Assert.Single(story.At(3600 + 600).Plan().EndedExecutions);

        Assert.Equal((Outcome.Skipped, "no eligible node: none of 1 executors has dc=eu"), (end.Outcome, end.Reason));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waits_for_a_slot_if_an_edit_adds_a_limit_after_arming(bool changesTimeout)
    {
        var story = new Story { Slots = new SlotState(new SlotLimits(0, [(new JobLabel("pool", "x"), 1)])) };
        var job = Story.Definition("@every 5s");
        story.Put(job);
        Assert.Equal([5.0, 10, 15], story.OpenDueTimes);

        job = job with { Labels = job.Labels.Add("team", "a") };
        story.Put(job);
        Assert.All(story.Job.Open.SelectMany(o => o.Attempts), a => Assert.Equal(AttemptPhase.Armed, a.Phase));

        job = job with { Labels = job.Labels.Add("pool", "x") };
        story.Put(changesTimeout ? job with { Timeout = TimeSpan.FromSeconds(9) } : job);
        story.DisarmAll();

        Assert.Equal([5.0, 10, 15], story.At(15).Plan().OpenDueTimes);
        Assert.All(story.Job.Open.SelectMany(o => o.Attempts), a => Assert.Equal(AttemptPhase.Unplaced, a.Phase));
    }

    [Fact]
    public void Runs_all_waiting_due_times_when_a_node_joins()
    {
        var story = new Story { Nodes = [] };
        story.Put(Story.Definition("@every 60s") with { Target = Eu });
        for (var t = 60; t <= 300; t += 60)
            story.At(t).Plan();
        story.Nodes.Add(Story.Node("a", 1, ("dc", "eu")));
        story.At(301).Plan();

        Assert.Equal([60.0, 120, 180, 240, 300], story.OpenDueTimes);
        Assert.All(story.Job.Open, o =>
            Assert.Equal(("a", AttemptPhase.Armed), (o.Attempts.Single().Id.Node, o.Attempts.Single().Phase))
        );
        Assert.Empty(story.Skips);
    }

    [Fact]
    public void Runs_on_the_requested_number_of_nodes_once_they_join()
    {
        var story = new Story { Nodes = [] };
        story.Put(Story.Definition("@every 60s") with { Target = Eu with { Nodes = 2 } });
        story.At(60).Plan();
        story.Nodes.AddRange([Story.Node("a", 1, ("dc", "eu")), Story.Node("b", 2, ("dc", "eu")), Story.Node("c", 3)]);
        story.At(61).Plan();

        Assert.Equal(["a", "b"], story.Job.Open.Single().Attempts.Select(a => a.Id.Node).Order());
        Assert.All(story.Job.Open.Single().Attempts, a =>
            Assert.Equal((AttemptPhase.Armed, 1), (a.Phase, a.Id.Number))
        );
    }

    [Fact]
    public void A_due_time_without_a_node_is_skipped_immediately_if_the_wait_time_is_zero()
    {
        var story = new Story { Nodes = [] };
        story.Put(Story.Definition("@every 60s") with { Target = Eu with { Wait = TimeSpan.Zero } });

        Assert.Equal(Story.Noon.AddSeconds(60), Assert.Single(story.At(60).Plan().Skips).Through);
    }

    [Fact]
    public void The_wait_of_a_catch_up_starts_when_it_is_planned()
    {
        var story = new Story { Nodes = [] };
        story.Put(Story.Definition("@every 1h") with { Target = Eu });
        story.Pause();
        story.At(3600 + 900).Resume();
        Assert.Equal([3600.0], story.OpenDueTimes);

        Assert.Empty(story.At(3600 + 900 + 599).Plan().EndedExecutions);
        Assert.Single(story.At(3600 + 900 + 600).Plan().EndedExecutions);
    }

    [Fact]
    public void A_manual_run_also_waits_for_a_node()
    {
        var story = new Story { Nodes = [] };
        story.Put(Story.Definition("@manually") with { Target = Eu });
        Assert.IsType<JobReply.RunAccepted>(story.At(5).Run("m1"));
        story.Nodes.Add(Story.Node("a", 1, ("dc", "eu")));
        story.At(6).Plan();

        Assert.Equal("a", story.Job.Open.Single().Attempts.Single().Id.Node);
    }

    [Fact]
    public void A_pause_cancels_waiting_executions()
    {
        var story = new Story { Nodes = [] };
        story.Put(Story.Definition("@every 60s") with { Target = Eu });
        story.At(60.5).Plan();
        story.At(61).Pause();

        Assert.Empty(story.Job.Open);
        Assert.Equal(
            (Outcome.Cancelled, "the job was paused before it started"),
            (story.EndedExecutions.Single().Outcome, story.EndedExecutions.Single().Reason)
        );
    }

    [Fact]
    public void A_waiting_execution_uses_the_edited_target()
    {
        var story = new Story { Nodes = [Story.Node("a", 1), Story.Node("b", 2)] };
        story.Put(Story.Definition("@every 60s") with { Target = Eu with { Nodes = 2 } });
        story.At(60.5).Plan();
        story
            .At(61)
            .Put(
                Story.Definition("@every 60s") with
                {
                    Target = new Target(ImmutableSortedDictionary<string, string>.Empty, 2),
                }
            );

        Assert.Equal(
            ["a", "b"],
            story.Job.Open.Single(o => o.Due == Story.Noon.AddSeconds(60)).Attempts.Select(a => a.Id.Node).Order()
        );
    }

    [Fact]
    public void Names_the_nodes_that_come_closest_to_matching_the_required_tags()
    {
        var target = new Target(ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu").Add("disk", "ssd"), 1);
        NodeInfo[] nodes =
        [
            Story.Node("a", 1, ("dc", "us")),
            Story.Node("b", 2, ("dc", "eu"), ("disk", "hdd")),
            Story.Node("c", 3, ("disk", "ssd")),
        ];

        Assert.Equal(
            "no eligible node: none of 3 executors has dc=eu and disk=ssd; nearest: b (lacks disk=ssd), c (lacks dc=eu)",
            Targeting.WhyNoEligibleNode(target, nodes)
        );
        Assert.EndsWith(
            "and 7 more",
            Targeting.WhyNoEligibleNode(
                target,
                [.. Enumerable.Range(0, 10).Select(i => Story.Node($"n{i}", i, ("dc", "eu")))]
            ),
            StringComparison.Ordinal
        );
    }
}
