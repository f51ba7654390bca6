using CsCheck;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class JoinsSpec
{
    private static readonly JobDefinition AfterA = Story.DependentJob(AfterOn.Success, AfterJoin.All, "a");
    private static readonly JobDefinition AfterBoth = Story.DependentJob(AfterOn.Success, AfterJoin.All, "a", "b");
    private static readonly JobDefinition AfterEither = Story.DependentJob(AfterOn.Success, AfterJoin.Any, "a", "b");

    [Fact]
    public void Runs_for_the_due_time_of_its_upstream_job()
    {
        var story = Story.Create(AfterA).At(65);

        story.ReceiveUpstreamResult("a", 60);

        var planned = Assert.Single(story.Planned);
        Assert.Equal(
            (Story.Noon.AddSeconds(60), "", Trigger.After),
            (planned.Execution.Due, planned.Execution.Suffix, planned.Trigger)
        );
        Assert.Equal(story.Now, planned.Attempts[0].StartAt);
    }

    [Fact]
    public void Inherits_the_suffix_of_a_manual_upstream_run()
    {
        var story = Story.Create(AfterA).At(65);

        story.ReceiveUpstreamResult("a", 60, suffix: "m1");

        Assert.Equal("m1", Assert.Single(story.Planned).Execution.Suffix);
    }

    [Theory]
    [InlineData(AfterOn.Success, Outcome.Succeeded)]
    [InlineData(AfterOn.Failure, Outcome.Failed, Outcome.TimedOut, Outcome.Lost)]
    [InlineData(AfterOn.Done, Outcome.Succeeded, Outcome.Failed, Outcome.TimedOut, Outcome.Lost, Outcome.Cancelled)]
    public void Runs_on_matching_outcomes_and_skips_others_with_a_reason(AfterOn on, params Outcome[] wanted)
    {
        foreach (var outcome in Enum.GetValues<Outcome>())
        {
            var story = Story.Create(Story.DependentJob(on, AfterJoin.All, "a")).At(65);

            story.ReceiveUpstreamResult("a", 60, outcome);

            Assert.Equal(wanted.Contains(outcome) ? 1 : 0, story.Planned.Count());
            if (!wanted.Contains(outcome))
                Assert.Matches(
                    $"^after: 'a' .*, so 'j' did not run{(on == AfterOn.Success ? "" : $": it runs on {on.ToString().ToLowerInvariant()}")}$",
                    Assert.Single(Skips(story)).Reason
                );
        }
    }

    [Fact]
    public void Waits_for_all_upstream_results_of_the_same_due_time()
    {
        var story = Story.Create(AfterBoth).At(65);

        story.ReceiveUpstreamResult("a", 60);
        story.ReceiveUpstreamResult("b", 120);
        Assert.Empty(story.Planned);
        story.ReceiveUpstreamResult("b", 60, number: 2);

        Assert.Equal(Story.Noon.AddSeconds(60), Assert.Single(story.Planned).Execution.Due);
        Assert.Equal(Story.Noon.AddSeconds(120), Assert.Single(story.Job.DependentInbox.Joins).Due);
    }

    [Fact]
    public void Distinguishes_runs_in_the_same_second_by_their_suffix()
    {
        var story = Story.Create(AfterBoth).At(65);

        story.ReceiveUpstreamResult("a", 60, suffix: "m1");
        story.ReceiveUpstreamResult("b", 60, suffix: "m2");

        Assert.Empty(story.Planned);
    }

    [Fact]
    public void A_dependent_job_is_skipped_once_when_its_upstream_conditions_can_no_longer_be_met()
    {
        var story = Story.Create(AfterBoth).At(65);

        story.ReceiveUpstreamResult("a", 60, Outcome.Failed);
        story.ReceiveUpstreamResult("b", 60);

        Assert.Empty(story.Planned);
        Assert.Single(Skips(story));
        Assert.Empty(story.Job.DependentInbox.Joins);
    }

    [Fact]
    public void Join_any_runs_once_after_the_first_success()
    {
        var story = Story.Create(AfterEither).At(65);

        story.ReceiveUpstreamResult("a", 60);
        story.ReceiveUpstreamResult("b", 60);

        Assert.Single(story.Planned);
        Assert.Empty(Skips(story));
        Assert.Empty(story.Job.DependentInbox.Joins);
    }

    [Fact]
    public void Join_any_is_skipped_when_no_upstream_result_matches()
    {
        var story = Story.Create(AfterEither).At(65);

        story.ReceiveUpstreamResult("a", 60, Outcome.Failed);
        Assert.Empty(Skips(story));
        story.ReceiveUpstreamResult("b", 60, Outcome.Lost);

        Assert.Contains("'b' was lost", Assert.Single(Skips(story)).Reason);
    }

    [Fact]
    public void Ignores_duplicate_and_outdated_upstream_results()
    {
        var story = Story.Create(AfterA).At(65);
        story.ReceiveUpstreamResult("a", 60, number: 5);
        story.Finish(FirstOpenAttempt(story), Outcome.Succeeded);

        story.ReceiveUpstreamResult("a", 60, number: 5);
        story.ReceiveUpstreamResult("a", 30, number: 4);
        Assert.Single(story.Planned);

        story.ReceiveUpstreamResult("a", 61, number: 6);
        Assert.Equal(2, story.Planned.Count());
    }

    [Fact]
    public void Ignores_results_of_unrelated_jobs_and_from_before_its_creation()
    {
        var story = Story.Create(AfterA).At(65);
        story.ReceiveUpstreamResult("x", 60);
        story.At(-1).ReceiveUpstreamResult("a", -60);

        Assert.DoesNotContain(story.Events, e => e is JobEvent.ParentEnded);
    }

    [Fact]
    public void Waits_for_its_due_time_if_the_upstream_was_killed_early()
    {
        var story = Story.Create(Story.DependentJob(AfterOn.Done, AfterJoin.All, "a")).At(48);
        story.ReceiveUpstreamResult("a", 60, Outcome.Cancelled);
        Assert.Empty(story.Planned);
        Assert.Equal(Story.Noon.AddSeconds(49), Planning.GetNextPlanningTime(story.Job, null, story.PlanningContext));

        story.At(60).Plan();
        Assert.Equal(60, Story.Seconds(Assert.Single(story.Planned).Attempts[0].StartAt));
    }

    [Fact]
    public void Changing_upstream_jobs_skips_pending_joins_and_runs_nothing_twice()
    {
        var story = Story.Create(AfterBoth).At(65);
        story.ReceiveUpstreamResult("a", 50);
        story.ReceiveUpstreamResult("b", 50);
        story.ReceiveUpstreamResult("a", 60, number: 2);

        story.Put(Story.DependentJob(AfterOn.Success, AfterJoin.All, "b"));
        Assert.Contains("edited", Assert.Single(Skips(story)).Reason);
        story.ReceiveUpstreamResult("b", 50, number: 2);
        story.ReceiveUpstreamResult("b", 60, number: 3);
        story.At(71).ReceiveUpstreamResult("b", 70, number: 4);
        story.DisarmAll();

        Assert.Equal([50, 70], story.Planned.Select(p => Story.Seconds(p.Execution.Due)));
    }

    [Fact]
    public void Keeps_pending_joins_if_an_edit_leaves_the_upstream_jobs_unchanged()
    {
        var story = Story.Create(AfterBoth).At(65);
        story.ReceiveUpstreamResult("a", 60);

        story.Put(AfterBoth with { Description = "x" });
        story.ReceiveUpstreamResult("b", 60);

        Assert.Single(story.Planned);
    }

    [Theory]
    [InlineData(CatchUp.Skip, new double[0])]
    [InlineData(CatchUp.Latest, new double[] { 90 })]
    [InlineData(CatchUp.All, new double[] { 60, 90 })]
    public void Treats_upstream_results_during_a_pause_as_misfires(CatchUp policy, double[] run)
    {
        var story = Story.Create(AfterA with { Misfire = new MisfirePolicy(policy, TimeSpan.FromHours(1)) }).At(50);
        story.Pause();
        story.At(60).ReceiveUpstreamResult("a", 60);
        story.At(90).ReceiveUpstreamResult("a", 90, number: 2);
        Assert.Empty(story.Planned);

        story.At(100).Resume();

        Assert.Equal(run, story.Planned.Select(p => Story.Seconds(p.Execution.Due)));
        Assert.Equal(2 - run.Length, Skips(story).Count());
        Assert.All(Skips(story), skip => Assert.Contains("the job was paused", skip.Reason));
    }

    [Fact]
    public void A_pause_cancels_an_armed_dependent_run()
    {
        var story = Story.Create(AfterA).At(65);
        story.ReceiveUpstreamResult("a", 60);

        story.Pause();
        story.DisarmAll();

        Assert.Equal((Outcome.Cancelled, true), (Assert.Single(story.EndedExecutions).Outcome, story.Job.Open.IsEmpty));
    }

    [Fact]
    public void Is_skipped_with_a_reason_if_it_would_overlap()
    {
        var story = Story.Create(AfterA with { Overlap = OverlapPolicy.Skip }).At(65);
        story.ReceiveUpstreamResult("a", 60);
        story.ReceiveUpstreamResult("a", 65, number: 2);

        Assert.Single(story.Planned);
        Assert.Contains("overlap: j.20260302T120100Z", Assert.Single(Skips(story)).Reason);
    }

    [Fact]
    public void Is_skipped_after_the_grace_period_without_a_node()
    {
        var story = Story.Create(AfterA).At(65);
        story.Nodes = [];
        story.ReceiveUpstreamResult("a", 60);
        Assert.Equal(
            story.Now.AddSeconds(1),
            Planning.GetNextPlanningTime(story.Job, null, new PlanningContext(story.Now, default, default, []))
        );

        story.At(74).Plan();
        Assert.Empty(Skips(story));
        story.At(76).Plan();

        Assert.Contains("no eligible node", Assert.Single(Skips(story)).Reason);
        Assert.Empty(story.Job.DependentInbox.Joins);
    }

    [Fact]
    public void Respects_startsAt_and_expiresAt()
    {
        var story = Story
            .Create(AfterA with { StartsAt = Story.Noon.AddSeconds(60), ExpiresAt = Story.Noon.AddSeconds(120) })
            .At(130);

        foreach (var (due, number) in new (double, long)[] { (59, 1), (60, 2), (120, 3) })
            story.ReceiveUpstreamResult("a", due, number: number);

        Assert.Equal([60], story.Planned.Select(p => Story.Seconds(p.Execution.Due)));
        Assert.Equal(2, Skips(story).Count());
    }

    /// <summary>Each due time runs at most once or is skipped, even if upstream results are reordered or
    /// duplicated.</summary>
    [Fact]
    public void Resolves_each_due_time_exactly_once_in_any_result_order()
    {
        var end = Gen.Select(Gen.Int[0, 2], Gen.Int[1, 8], Gen.Int[1, 6]);
        Gen.Select(end.Array[1, 60], Gen.Enum<AfterOn>(), Gen.Enum<AfterJoin>())
            .Seeded()
            .Sample(
                (ends, on, join) =>
                {
                    var story = Story.Create(Story.DependentJob(on, join, "p0", "p1", "p2")).At(100);
                    var delivered = new Dictionary<(int, int), (long Number, Outcome Outcome)>();
                    var numbers = new long[3];
                    foreach (var (parent, due, outcome) in ends)
                    {
                        // A redelivered result keeps its sequence number.
                        if (!delivered.TryGetValue((parent, due), out var result))
                            delivered[(parent, due)] = result = (++numbers[parent], (Outcome)outcome);
                        story.ReceiveUpstreamResult($"p{parent}", due, result.Outcome, result.Number);
                    }

                    var runs = story.Planned.Select(p => p.Execution).ToList();
                    Assert.Equal(runs.Distinct(), runs);
                    foreach (var due in delivered.Keys.Select(k => k.Item2).Distinct())
                    {
                        var at = Story.Noon.AddSeconds(due);
                        var settled = runs.Count(r => r.Due == at) + Skips(story).Count(s => s.Due == at);
                        var waits = story.Job.DependentInbox.Joins.Count(j => j.Due == at && !j.Settled);
                        Assert.Equal(1, settled + waits);
                        if (delivered.Keys.Count(k => k.Item2 == due) == 3)
                            Assert.Equal(1, settled);
                    }
                },
                iter: 2000
            );
    }

    private static AttemptId FirstOpenAttempt(Story story) => story.Job.Open[0].Attempts[0].Id;

    private static IEnumerable<JobEvent.JoinSkipped> Skips(Story story) => story.Events.OfType<JobEvent.JoinSkipped>();
}
