using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class FollowRulesSpec
{
    [Fact]
    public void Accepts_a_dependent_run_after_every_upstream_result() =>
        Assert.Empty(
            WithUpstreamOutcome("Succeeded")
                .WithDependentJob(new After("j"))
                .WithRun(10, 12, 13)
                .WithRun(20, 22, 23)
                .WithRun(30, 32, 33)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_an_upstream_result_without_a_dependent_run() =>
        Assert.Equal(
            ["follow"],
            WithUpstreamOutcome("Succeeded")
                .WithDependentJob(new After("j"))
                .WithRun(10, 12, 13)
                .WithRun(30, 32, 33)
                .GetViolatedRules()
        );

    [Fact]
    public void Accepts_a_dependent_run_that_was_skipped_with_a_reason() =>
        Assert.Empty(
            WithUpstreamOutcome("Succeeded")
                .WithDependentJob(new After("j"))
                .WithRun(10, 12, 13)
                .WithAccounting(20, "Skipped", "overlap")
                .WithRun(30, 32, 33)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_dependent_job_that_ran_twice() =>
        Assert.Equal(
            ["twice"],
            WithUpstreamOutcome("Succeeded")
                .WithDependentJob(new After("j"))
                .WithRun(10, 12, 13)
                .WithRun(20, 22, 23)
                .WithRun(20, 24, 25, node: "b")
                .WithRun(30, 32, 33)
                .GetViolatedRules()
        );

    [Theory]
    [InlineData("success", "Failed")]
    [InlineData("failure", "Succeeded")]
    [InlineData("failure", "Cancelled")]
    public void Reports_a_start_after_a_non_matching_upstream_outcome(string on, string outcome) =>
        Assert.Equal(
            ["follow"],
            SingleUpstreamRun(outcome).WithDependentJob(new After("j", On: on)).WithRun(20, 22, 23).GetViolatedRules()
        );

    [Theory]
    [InlineData("success", "Succeeded")]
    [InlineData("failure", "Failed")]
    [InlineData("failure", "TimedOut")]
    [InlineData("failure", "Lost")]
    [InlineData("done", "Cancelled")]
    public void Requires_a_dependent_run_after_a_matching_upstream_outcome(string on, string outcome)
    {
        Assert.Empty(
            SingleUpstreamRun(outcome).WithDependentJob(new After("j", On: on)).WithRun(20, 22, 23).GetViolatedRules()
        );
        Assert.Equal(
            ["follow"],
            SingleUpstreamRun(outcome).WithDependentJob(new After("j", On: on)).GetViolatedRules()
        );
    }

    // The upstream job's node was downed during the run, so the run was Lost, which counts as a failure. The node's
    // late result then replaced Lost in the history.
    [Fact]
    public void Allows_a_failure_trigger_when_the_upstream_run_was_temporarily_Lost()
    {
        Assert.Empty(
            SingleUpstreamRun("Succeeded")
                .WithNodeDeath(29)
                .WithDependentJob(new After("j", On: "failure"))
                .WithRun(20, 26, 27, node: "b")
                .GetViolatedRules()
        );
        Assert.Equal(
            ["follow"],
            SingleUpstreamRun("Succeeded")
                .WithNodeDeath(29, "c")
                .WithDependentJob(new After("j", On: "failure"))
                .WithRun(20, 26, 27, node: "b")
                .GetViolatedRules()
        );
        Assert.Equal(
            ["follow"],
            SingleUpstreamRun("Succeeded")
                .WithNodeDeath(15)
                .WithDependentJob(new After("j", On: "failure"))
                .WithRun(20, 26, 27, node: "b")
                .GetViolatedRules()
        );
    }

    [Fact]
    public void Requires_no_run_while_one_of_two_upstream_jobs_is_unfinished() =>
        Assert.Empty(SingleUpstreamRun("Succeeded").WithDependentJob(new After("j", "k")).GetViolatedRules());

    [Fact]
    public void Reports_a_start_while_one_of_two_upstream_jobs_is_unfinished() =>
        Assert.Equal(
            ["follow"],
            SingleUpstreamRun("Succeeded").WithDependentJob(new After("j", "k")).WithRun(20, 22, 23).GetViolatedRules()
        );

    [Fact]
    public void Reports_a_missing_run_after_both_upstream_jobs_succeeded() =>
        Assert.Equal(
            ["follow"],
            TwoUpstreamRuns("Succeeded", "Succeeded").WithDependentJob(new After("j", "k")).GetViolatedRules()
        );

    [Fact]
    public void An_any_join_accepts_a_run_after_one_upstream_success() =>
        Assert.Empty(
            TwoUpstreamRuns("Failed", "Succeeded")
                .WithDependentJob(new After("j", "k", All: false))
                .WithRun(20, 22, 23)
                .GetViolatedRules()
        );

    [Fact]
    public void An_any_join_reports_a_missing_run_after_one_upstream_success() =>
        Assert.Equal(
            ["follow"],
            TwoUpstreamRuns("Failed", "Succeeded").WithDependentJob(new After("j", "k", All: false)).GetViolatedRules()
        );

    [Fact]
    public void Reports_a_missing_dependent_run_after_a_manual_upstream_run() =>
        Assert.Equal(
            ["follow"],
            SingleUpstreamRun("Failed")
                .WithRun(25, 25, 26, suffix: "m1")
                .WithCall(Requests.Run("m1", 25))
                .WithDependentJob(new After("j"))
                .GetViolatedRules()
        );

    [Fact]
    public void Requires_a_dependent_result_for_each_upstream_run_in_the_same_second()
    {
        EvidenceBuilder WithManualRun() =>
            SingleUpstreamRun("Succeeded")
                .WithRun(20, 20, 21, node: "b", suffix: "m1")
                .WithCall(Requests.Run("m1", 20))
                .WithDependentJob(new After("j"))
                .WithRun(20, 22, 23);

        Assert.Equal(["follow"], WithManualRun().GetViolatedRules());
        Assert.Empty(WithManualRun().WithAccounting(20, "Skipped", "overlap", suffix: "m1").GetViolatedRules());
    }

    private static EvidenceBuilder WithUpstreamOutcome(string outcome) =>
        EvidenceBuilder.Clean().WithoutDueTime(20).WithRun(20, 20, 22, outcome: outcome);

    // Builds evidence in which the upstream job runs only at 20 s. Its due times at 10 s and 30 s are skipped.
    private static EvidenceBuilder SingleUpstreamRun(string outcome) =>
        WithUpstreamOutcome(outcome)
            .WithoutDueTime(10)
            .WithAccounting(10, "Skipped")
            .WithoutDueTime(30)
            .WithAccounting(30, "Skipped");

    private static EvidenceBuilder TwoUpstreamRuns(string one, string other) =>
        SingleUpstreamRun(one)
            .WithJob(new ChaosJob { Name = "k" })
            .Put(1)
            .WithRun(20, 20, 22, outcome: other, trigger: "schedule");
}
