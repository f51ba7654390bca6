using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class AttemptResultRulesSpec
{
    private static readonly JobDefinition EveryMinute = Story.Definition("@every 60s");
    private static readonly RetryPolicy ThreeAttempts = new(3, TimeSpan.FromSeconds(5), 2, TimeSpan.FromMinutes(1));

    [Fact]
    public void An_attempt_rejected_by_node_policy_tries_each_other_node_once()
    {
        var story = Story.OnThreeNodes(
            Story.Definition("@manually") with
            {
                Retry = ThreeAttempts with { Attempts = 9 },
            }
        );
        story.Run("x");
        var asked = new List<string>();

        while (
            story.Job.Open.SelectMany(open => open.Attempts).FirstOrDefault(attempt => !attempt.IsFinished)
                is { Id: var id }
        )
        {
            asked.Add(id.Node);
            story.FinishWith(
                id,
                new AttemptResult(
                    Outcome.Failed,
                    null,
                    NotAllowedResults.FormatReason(id.Node, "a rule"),
                    story.Now,
                    story.Now
                )
            );
        }

        Assert.Equal(story.Nodes.Select(node => node.Name), asked.Order());
        Assert.Equal(Outcome.Failed, story.Job.Last[0].Outcome);
    }

    [Fact]
    public void A_success_ends_the_execution()
    {
        var story = CreateArmedStory(EveryMinute);
        story.At(61).Finish(story.FirstAttempt(60), Outcome.Succeeded);

        Assert.Empty(story.Job.Open);
        Assert.Equal(Outcome.Succeeded, story.Job.Last[0].Outcome);
    }

    [Theory]
    [InlineData(Outcome.Failed)]
    [InlineData(Outcome.TimedOut)]
    public void A_failure_is_retried_on_the_same_node_with_backoff(Outcome outcome)
    {
        var story = CreateArmedStory(
            EveryMinute with
            {
                Retry = ThreeAttempts,
            },
            Story.Node("a", 1),
            Story.Node("b", 2)
        );
        var first = story.Job.Open[0].Attempts[0].Id;
        story.At(61).Finish(first, outcome);
        var second = Assert.Single(story.Job.Open[0].Attempts, a => a.Phase == AttemptPhase.Armed);
        Assert.Equal((first with { Number = 2 }, Story.Noon.AddSeconds(66)), (second.Id, second.StartAt));

        story.At(67).Finish(second.Id, outcome);
        Assert.Equal(Story.Noon.AddSeconds(77), story.Job.Open[0].Attempts[^1].StartAt);
        story.At(78).Finish(first with { Number = 3 }, outcome);

        Assert.Empty(story.Job.Open);
        Assert.Equal(outcome, story.Job.Last[0].Outcome);
        Assert.Single(story.EndedExecutions);
    }

    [Fact]
    public void A_successful_retry_makes_the_execution_succeed()
    {
        var story = CreateArmedStory(EveryMinute with { Retry = ThreeAttempts });
        story.At(61).Finish(story.FirstAttempt(60), Outcome.Failed);
        story.At(67).Finish(story.FirstAttempt(60) with { Number = 2 }, Outcome.Succeeded);

        Assert.Equal(Outcome.Succeeded, story.Job.Last[0].Outcome);
    }

    [Fact]
    public void Counts_the_outcome_of_each_attempt_separately()
    {
        var story = CreateArmedStory(EveryMinute with { Retry = ThreeAttempts });
        story.At(61).Finish(story.FirstAttempt(60), Outcome.TimedOut);
        story.At(67).Finish(story.FirstAttempt(60) with { Number = 2 }, Outcome.Succeeded);

        var tally = story.Job.Counters;
        Assert.Equal((1, 1), (tally.Succeeded, tally.Failed));
        Assert.True(tally.LastFailure < tally.LastSuccess, tally.ToString());
    }

    [Fact]
    public void A_duplicate_or_late_result_changes_nothing()
    {
        var story = CreateArmedStory(EveryMinute);
        story.At(61).Finish(story.FirstAttempt(60), Outcome.Failed);
        var before = story.Events.Count;

        story.Finish(story.FirstAttempt(60), Outcome.Succeeded);
        Assert.Equal(before, story.Events.Count);
    }

    [Fact]
    public void A_possibly_started_attempt_on_a_lost_node_is_not_rerun()
    {
        var story = CreateArmedStory(EveryMinute, Story.Node("a", 1));
        story.Nodes.Add(Story.Node("b", 2));
        story.At(61).RemoveNode("a");

        Assert.Empty(story.Job.Open);
        Assert.Equal(Outcome.Lost, story.EndedExecutions.Single().Outcome);
        Assert.Single(story.Planned);
    }

    [Fact]
    public void An_attempt_due_within_the_clock_tolerance_counts_as_possibly_started()
    {
        var story = CreateArmedStory(EveryMinute, Story.Node("a", 1));
        story.Nodes.Add(Story.Node("b", 2));
        story.At(59).RemoveNode("a");

        Assert.Equal(Outcome.Lost, story.EndedExecutions.Single().Outcome);
    }

    [Fact]
    public void A_future_attempt_on_a_lost_node_moves_to_another_node()
    {
        var story = CreateArmedStory(EveryMinute, Story.Node("a", 1));
        story.Nodes.Add(Story.Node("b", 2));
        story.At(58.9).RemoveNode("a");

        var attempt = Assert.Single(story.Job.Open[0].Attempts);
        Assert.Equal(
            (story.FirstAttempt(60, "b"), new Incarnation(2), Story.Noon.AddSeconds(60)),
            (attempt.Id, attempt.On, attempt.StartAt)
        );
        Assert.Empty(story.EndedExecutions);
    }

    [Fact]
    public void A_future_attempt_waits_for_the_only_node_to_return()
    {
        var story = CreateArmedStory(EveryMinute, Story.Node("a", 1));
        story.At(50).RemoveNode("a");
        story.Nodes.Add(Story.Node("a", 7));
        story.At(55).Plan();

        Assert.Equal(new Incarnation(7), Assert.Single(story.Job.Open[0].Attempts).On);
    }

    [Fact]
    public void An_attempt_without_another_node_is_skipped_after_the_grace_period()
    {
        var story = CreateArmedStory(EveryMinute, Story.Node("a", 1));
        story.At(50).RemoveNode("a");
        Assert.Single(story.At(69).Plan().Job.Open);

        story.At(70).Plan();
        Assert.Equal(Outcome.Skipped, story.EndedExecutions.Single().Outcome);
        Assert.Contains("no executor is up", story.EndedExecutions.Single().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_rerun_policy_reruns_a_lost_attempt_a_limited_number_of_times()
    {
        var story = CreateArmedStory(EveryMinute with { OnLost = OnLost.Rerun }, Story.Node("a", 1));
        for (var i = 2; i <= 6 && story.Job.Open.Length > 0; i++)
        {
            story.Nodes.Add(Story.Node($"n{i}", i));
            story.At(60 + i).RemoveNode(story.Nodes[0].Name);
        }

        Assert.Equal([1, 2, 3], story.Events.OfType<JobEvent.AttemptFinished>().Select(e => e.Attempt.Number));
        Assert.Equal(Outcome.Lost, story.EndedExecutions.Single().Outcome);
    }

    // The lost node may have started the attempt if its clock was ahead, although it is not yet due by the scheduler's
    // clock.
    [Fact]
    public void A_rerun_does_not_start_before_the_due_time()
    {
        var story = CreateArmedStory(EveryMinute with { OnLost = OnLost.Rerun }, Story.Node("a", 1));
        story.Nodes.Add(Story.Node("b", 2));
        story.At(59.3).RemoveNode("a");

        var again = Assert.Single(story.Job.Open[0].Attempts, a => a.Id.Number == 2);
        Assert.Equal(("b", Story.Noon.AddSeconds(60)), (again.Id.Node, again.StartAt));
    }

    [Fact]
    public void A_rerun_of_a_lost_attempt_avoids_nodes_that_run_it_or_have_succeeded()
    {
        var story = CreateArmedStory(
            EveryMinute with
            {
                OnLost = OnLost.Rerun,
                Target = Target.AnyOneNode with { Nodes = 3 },
            },
            Story.Node("a", 1),
            Story.Node("b", 2),
            Story.Node("c", 3)
        );
        story.At(61).RemoveNode("a");

        var waits = Assert.Single(story.Job.Open[0].Attempts, a => a.Id.Number == 2);
        Assert.Equal(AttemptPhase.Unplaced, waits.Phase);
        story.Finish(story.FirstAttempt(60, "b"), Outcome.Succeeded);
        Assert.Equal(waits, Assert.Single(story.Job.Open[0].Attempts, a => a.Id.Number == 2));
        story.Return("d");
        Assert.Equal("d", Assert.Single(story.Job.Open[0].Attempts, a => a.Id.Number == 2).Id.Node);
    }

    [Fact]
    public void An_execution_on_several_nodes_ends_with_its_last_attempt_and_the_worst_outcome()
    {
        var story = CreateArmedStory(
            EveryMinute with
            {
                Target = Target.AnyOneNode with { Nodes = null },
            },
            Story.Node("a", 1),
            Story.Node("b", 2)
        );
        story.At(61).Finish(story.FirstAttempt(60), Outcome.Failed);
        Assert.Single(story.Job.Open);
        story.Finish(story.FirstAttempt(60, "b"), Outcome.Succeeded);

        Assert.Equal(
            (Outcome.Failed, "it was Failed"),
            (story.EndedExecutions.Single().Outcome, story.EndedExecutions.Single().Reason)
        );
    }

    [Fact]
    public void A_node_that_leaves_before_the_due_time_does_not_fail_a_job_that_runs_on_all_nodes()
    {
        var story = CreateArmedStory(
            EveryMinute with
            {
                Target = Target.AnyOneNode with { Nodes = null },
            },
            Story.Node("a", 1),
            Story.Node("b", 2)
        );
        story.At(50).RemoveNode("a");
        story.At(61).Finish(story.FirstAttempt(60, "b"), Outcome.Succeeded);

        Assert.Equal(Outcome.Succeeded, story.EndedExecutions.Single().Outcome);
    }

    [Fact]
    public void An_all_nodes_job_ignores_drained_nodes_and_waits_if_none_remain()
    {
        var story = CreateArmedStory(
            EveryMinute with
            {
                Target = Target.AnyOneNode with { Nodes = null, Wait = TimeSpan.FromHours(1) },
            },
            Story.Node("a", 1),
            Story.Node("b", 2)
        );
        story.At(50).DrainNode("a");
        story.DisarmAll();
        Assert.Equal("b60", story.Armed());

        story.At(55).DrainNode("b");
        story.DisarmAll();
        Assert.All(story.Job.Open[0].Attempts, a => Assert.Equal(AttemptPhase.Unplaced, a.Phase));
        story.Nodes.Add(Story.Node("c", 3));
        story.At(58).Plan().At(61).Finish(story.FirstAttempt(60, "c"), Outcome.Succeeded);

        Assert.Equal(Outcome.Succeeded, story.EndedExecutions.Single().Outcome);
    }

    [Fact]
    public void An_edit_to_fewer_nodes_limits_the_rearmed_attempts()
    {
        var definition = EveryMinute with { Target = Target.AnyOneNode with { Nodes = 2 } };
        var story = CreateArmedStory(definition, Story.Node("a", 1), Story.Node("b", 2));
        story.At(60.5).Put(definition with { Target = Target.AnyOneNode });
        story.DisarmAll();

        Assert.Single(story.Job.Open[0].Attempts, a => a.Phase == AttemptPhase.Armed);
    }

    [Fact]
    public void A_paused_job_is_not_retried()
    {
        var story = CreateArmedStory(EveryMinute with { Retry = ThreeAttempts });
        story.At(60.1).MarkStarted(story.FirstAttempt(60));
        story.At(61).Pause();
        story.Finish(story.FirstAttempt(60), Outcome.Failed);

        Assert.Empty(story.Job.Open);
    }

    [Fact]
    public void An_ephemeral_job_is_deleted_only_after_it_succeeds()
    {
        var story = CreateArmedStory(Story.Definition("@at 2026-03-02T12:01:00Z") with { Ephemeral = true });
        story.At(61).Finish(story.FirstAttempt(60), Outcome.Succeeded);
        Assert.Null(story.State);

        var failed = CreateArmedStory(Story.Definition("@at 2026-03-02T12:01:00Z") with { Ephemeral = true });
        failed.At(61).Finish(failed.FirstAttempt(60), Outcome.Failed);
        Assert.NotNull(failed.State);
    }

    [Fact]
    public void A_recurring_ephemeral_job_is_deleted_and_its_armed_attempts_revoked()
    {
        var story = Story.Create(Story.Definition("@every 5s") with { Ephemeral = true }).Plan();
        var first = story.OpenDueTimes[0];
        story.At(first + 1).Finish(story.FirstAttempt(first), Outcome.Succeeded);

        Assert.True(story.Job.Deleted);
        Assert.All(story.Job.Open.SelectMany(o => o.Attempts), a => Assert.Equal(AttemptPhase.Revoking, a.Phase));
        story.DisarmAll();
        Assert.Null(story.State);
    }

    [Fact]
    public void Resets_the_counters_on_request()
    {
        var story = CreateArmedStory(EveryMinute);
        story.At(61).Finish(story.FirstAttempt(60), Outcome.Succeeded);
        Assert.Equal(1, story.Job.Counters.Succeeded);

        Assert.Equal(
            JobChange.Updated,
            Assert.IsType<JobReply.Accepted>(story.Send(new JobCommand.ResetCounters(story.Job.Name))).Change
        );
        Assert.Equal(Counters.None, story.Job.Counters);
        Assert.Equal(
            JobChange.None,
            Assert.IsType<JobReply.Accepted>(story.Send(new JobCommand.ResetCounters(story.Job.Name))).Change
        );
    }

    [Fact]
    public void An_undelivered_attempt_is_rearmed_unless_the_misfire_policy_forbids_it()
    {
        var story = CreateArmedStory(
            Story.Definition("1 12 * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.Latest, TimeSpan.FromMinutes(5)),
            }
        );
        var attempt = story.Job.Open[0].Attempts[0];

        Assert.True(ArmAgain(300));
        Assert.False(ArmAgain(361));

        bool ArmAgain(double seconds) =>
            AttemptResultRules.TryPrepareRearm(
                new Decision(
                    story.Job,
                    new PlanningContext(Story.Noon.AddSeconds(seconds), TimeSpan.Zero, TimeSpan.Zero, story.Nodes)
                ),
                attempt
            );
    }

    [Fact]
    public void Lateness_of_an_undelivered_attempt_counts_from_its_placement()
    {
        var target = Target.AnyOneNode with { Wait = TimeSpan.FromHours(1) };
        var story = Story.Create(
            EveryMinute with
            {
                Target = target,
                Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.Zero),
            }
        );
        var nodes = story.Nodes;
        story.Nodes = [];
        story.At(60).Plan();
        story.Nodes = nodes;
        story.At(1_800).Plan();
        var waited = story.Job.FindOpenExecution(story.FirstAttempt(60).Execution)!.Attempts[0];
        Assert.Equal((AttemptPhase.Armed, Story.Noon.AddSeconds(60)), (waited.Phase, waited.StartAt));

        Assert.True(
            AttemptResultRules.TryPrepareRearm(new Decision(story.Job, story.At(1_801).PlanningContext), waited)
        );
        Assert.False(
            AttemptResultRules.TryPrepareRearm(new Decision(story.Job, story.At(1_900).PlanningContext), waited)
        );
    }

    private static Story CreateArmedStory(JobDefinition definition, params NodeInfo[] nodes)
    {
        var story = Story.Create(definition);
        if (nodes.Length > 0)
            story.Nodes = [.. nodes];
        story.At(45).Plan();
        Assert.Single(story.Planned);
        return story;
    }
}
