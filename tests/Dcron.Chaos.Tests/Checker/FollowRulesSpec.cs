using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class FollowRulesSpec
{
    [Fact]
    public void Accepts_a_dependent_run_after_every_upstream_result() => Assert.Empty(Ended("Succeeded").Followed(new After("j")).Ran(10, 12, 13).Ran(20, 22, 23).Ran(30, 32, 33).Broken());

    [Fact]
    public void Reports_an_upstream_result_without_a_dependent_run() => Assert.Equal(["follow"], Ended("Succeeded").Followed(new After("j")).Ran(10, 12, 13).Ran(30, 32, 33).Broken());

    [Fact]
    public void Accepts_a_dependent_run_that_was_skipped_with_a_reason() =>
        Assert.Empty(Ended("Succeeded").Followed(new After("j")).Ran(10, 12, 13).Accounted(20, "Skipped", "overlap").Ran(30, 32, 33).Broken());

    [Fact]
    public void Reports_a_dependent_job_that_ran_twice() =>
        Assert.Equal(["twice"], Ended("Succeeded").Followed(new After("j")).Ran(10, 12, 13).Ran(20, 22, 23).Ran(20, 24, 25, node: "b").Ran(30, 32, 33).Broken());

    [Theory]
    [InlineData("success", "Failed")]
    [InlineData("failure", "Succeeded")]
    [InlineData("failure", "Cancelled")]
    public void Reports_a_start_after_a_non_matching_upstream_outcome(string on, string outcome) =>
        Assert.Equal(["follow"], OnlyOne(outcome).Followed(new After("j", On: on)).Ran(20, 22, 23).Broken());

    [Theory]
    [InlineData("success", "Succeeded")]
    [InlineData("failure", "Failed")]
    [InlineData("failure", "TimedOut")]
    [InlineData("failure", "Lost")]
    [InlineData("done", "Cancelled")]
    public void Requires_a_dependent_run_after_a_matching_upstream_outcome(string on, string outcome)
    {
        Assert.Empty(OnlyOne(outcome).Followed(new After("j", On: on)).Ran(20, 22, 23).Broken());
        Assert.Equal(["follow"], OnlyOne(outcome).Followed(new After("j", On: on)).Broken());
    }

    // The upstream job's node was downed during the run, so the run was Lost, which is a failure. The node's late result then replaced that in the history.
    [Fact]
    public void Allows_a_failure_trigger_when_the_upstream_run_was_temporarily_Lost()
    {
        Assert.Empty(OnlyOne("Succeeded").Died(29).Followed(new After("j", On: "failure")).Ran(20, 26, 27, node: "b").Broken());
        Assert.Equal(["follow"], OnlyOne("Succeeded").Died(29, "c").Followed(new After("j", On: "failure")).Ran(20, 26, 27, node: "b").Broken());
        Assert.Equal(["follow"], OnlyOne("Succeeded").Died(15).Followed(new After("j", On: "failure")).Ran(20, 26, 27, node: "b").Broken());
    }

    [Fact]
    public void Requires_no_run_while_one_of_two_upstream_jobs_is_unfinished() => Assert.Empty(OnlyOne("Succeeded").Followed(new After("j", "k")).Broken());

    [Fact]
    public void Reports_a_start_while_one_of_two_upstream_jobs_is_unfinished() =>
        Assert.Equal(["follow"], OnlyOne("Succeeded").Followed(new After("j", "k")).Ran(20, 22, 23).Broken());

    [Fact]
    public void Reports_a_missing_run_after_both_upstream_jobs_succeeded() => Assert.Equal(["follow"], Two("Succeeded", "Succeeded").Followed(new After("j", "k")).Broken());

    [Fact]
    public void An_any_join_accepts_a_run_after_one_upstream_success() => Assert.Empty(Two("Failed", "Succeeded").Followed(new After("j", "k", All: false)).Ran(20, 22, 23).Broken());

    [Fact]
    public void An_any_join_reports_a_missing_run_after_one_upstream_success() => Assert.Equal(["follow"], Two("Failed", "Succeeded").Followed(new After("j", "k", All: false)).Broken());

    [Fact]
    public void Reports_a_missing_dependent_run_after_a_manual_upstream_run() =>
        Assert.Equal(["follow"], OnlyOne("Failed").Ran(25, 25, 26, suffix: "m1").Asked(Requests.Run("m1", 25)).Followed(new After("j")).Broken());

    [Fact]
    public void Requires_a_dependent_result_for_each_upstream_run_in_the_same_second()
    {
        Story RunByHand() => OnlyOne("Succeeded").Ran(20, 20, 21, node: "b", suffix: "m1").Asked(Requests.Run("m1", 20)).Followed(new After("j")).Ran(20, 22, 23);

        Assert.Equal(["follow"], RunByHand().Broken());
        Assert.Empty(RunByHand().Accounted(20, "Skipped", "overlap", suffix: "m1").Broken());
    }

    private static Story Ended(string outcome) =>
        Story.Clean().Forget(20).Ran(20, 20, 22, outcome: outcome);

    // Only the due time at 20 s runs. The job's other two are skipped.
    private static Story OnlyOne(string outcome) =>
        Ended(outcome).Forget(10).Accounted(10, "Skipped").Forget(30).Accounted(30, "Skipped");

    private static Story Two(string one, string other) =>
        OnlyOne(one).Of(new ChaosJob { Name = "k" }).Put(1).Ran(20, 20, 22, outcome: other, trigger: "schedule");
}
