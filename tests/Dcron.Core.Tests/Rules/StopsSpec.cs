using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Rules;

/// <summary>Shutting down a node, for an upgrade or after it was downed, affects a job no more than a crash
/// does.</summary>
public sealed class StopsSpec
{
    private static readonly JobDefinition EveryMinute = Story.Definition("@every 60s");

    public static TheoryData<OnLost, int> Policies =>
        new()
        {
            { OnLost.Mark, 1 },
            { OnLost.Mark, 3 },
            { OnLost.Rerun, 1 },
            { OnLost.Rerun, 3 },
        };

    [Theory]
    [MemberData(nameof(Policies))]
    public void An_attempt_interrupted_by_a_shutdown_is_handled_like_a_crash(OnLost onLost, int attempts)
    {
        var crashed = CreateRunningStory(onLost, attempts, Story.Node("b", 2));
        var stopped = CreateRunningStory(onLost, attempts, Story.Node("b", 2));
        crashed.At(70).RemoveNode("a");
        stopped.DrainNode("a");
        stopped
            .At(70)
            .FinishWith(
                stopped.FirstAttempt(60),
                new AttemptResult(Outcome.Lost, 143, CutOff.FormatReason("a"), stopped.Now, stopped.Now)
            );

        Assert.Equal(DescribeEvents(crashed), DescribeEvents(stopped));
        Assert.Equal(onLost == OnLost.Rerun, stopped.Job.Open.Length == 1);
    }

    [Fact]
    public void A_shutdown_cancellation_from_the_first_release_counts_as_lost()
    {
        var story = CreateRunningStory(OnLost.Rerun, 1);
        story.FinishWith(
            story.FirstAttempt(60),
            new AttemptResult(Outcome.Cancelled, null, "the node stopped before it had ended", story.Now, story.Now)
        );

        var result = story.Events.OfType<JobEvent.AttemptFinished>().Single().Result;
        Assert.Equal((Outcome.Lost, "node a was stopped while it ran"), (result.Outcome, result.Reason));
        Assert.Single(story.Job.Open);
    }

    [Fact]
    public void Due_times_wait_while_the_only_node_shuts_down_and_restarts()
    {
        var story = CreateRunningStory(OnLost.Mark, 1);
        story.DrainNode("a");
        for (var second = 115; second <= 145; second++)
            PlanDuringShutdown(story, second);
        Assert.Empty(story.Skips);

        // The node has left, and restarts within the grace period for finding a node.
        story.At(154).Plan();
        story.Nodes.Add(Story.Node("a", 7));
        story.At(154.5).Plan();

        Assert.Equal(
            new Incarnation(7),
            story.Job.Open.Single(o => o.Due == Story.Noon.AddSeconds(120)).Attempts.Single().On
        );
    }

    [Fact]
    public void Attempts_armed_on_the_only_node_wait_during_its_shutdown()
    {
        var story = Story.Create(EveryMinute);
        story.At(50).Plan();
        story.DrainNode("a");
        story.DisarmAll();
        for (var second = 51; second <= 90; second++)
            PlanDuringShutdown(story, second);

        Assert.Equal([60], story.OpenDueTimes);
        Assert.Empty(story.EndedExecutions);
    }

    [Fact]
    public void Due_times_are_skipped_if_the_node_does_not_return()
    {
        var story = CreateRunningStory(OnLost.Mark, 1);
        story.DrainNode("a");
        for (var second = 115; second <= 145; second++)
            PlanDuringShutdown(story, second);
        story.At(154).Plan();
        Assert.Empty(story.Skips);
        story.At(155).Plan();

        Assert.Equal([120], story.Skips.Select(s => Story.Seconds(s.Through)));
    }

    [Fact]
    public void The_shutdown_of_an_ineligible_node_does_not_delay_a_skip()
    {
        var story = Story.Create(
            EveryMinute with
            {
                Target = Target.AnyOneNode with { Tags = Story.Node("", 0, ("gpu", "a100")).Tags },
            }
        );
        for (var second = 50; second <= 70; second++)
            PlanDuringShutdown(story, second);

        Assert.Equal([60], story.Skips.Select(s => Story.Seconds(s.Through)));
    }

    private static void PlanDuringShutdown(Story story, double second)
    {
        story.Stopped = [new StoppedNode(Story.Node("a", 1), Story.Noon.AddSeconds(second))];
        story.At(second).Plan();
    }

    private static Story CreateRunningStory(OnLost onLost, int attempts, params NodeInfo[] others)
    {
        var story = Story.Create(
            EveryMinute with
            {
                OnLost = onLost,
                Retry = RetryPolicy.None with { Attempts = attempts },
            }
        );
        story.At(50).Plan();
        story.At(61).MarkStarted(story.FirstAttempt(60));
        story.Nodes.AddRange(others);
        return story;
    }

    private static string DescribeEvents(Story story) =>
        string.Join(
            '\n',
            story
                .Events.Where(e => e is not JobEvent.AttemptsRevoked)
                .Select(e =>
                    e switch
                    {
                        JobEvent.AttemptFinished x => $"{x.At:O} {x.Attempt} {x.Result.Outcome}",
                        JobEvent.AttemptPlanned x => $"{x.At:O} {x.Execution} {x.Attempt}",
                        JobEvent.ExecutionEnded x => $"{x.At:O} {x.Execution} {x.Outcome}",
                        _ => $"{e.At:O} {e.GetType().Name}",
                    }
                )
        );
}
