namespace Dcron.Chaos.Tests.Checker;

public sealed class LaunchRulesSpec
{
    [Fact]
    public void Reports_nothing_for_a_clean_run() => Assert.Empty(EvidenceBuilder.Clean().GetViolatedRules());

    [Fact]
    public void Reports_an_attempt_that_started_twice() =>
        Assert.Equal(["twice"], EvidenceBuilder.Clean().WithLedgerRun(20, 20.3, 21).GetViolatedRules());

    [Fact]
    public void Reports_an_attempt_that_started_twice_even_for_an_at_least_once_job() =>
        Assert.Equal(
            ["twice"],
            EvidenceBuilder.Clean(j => j with { RerunsWhenLost = true }).WithLedgerRun(20, 20.3, 21).GetViolatedRules()
        );

    [Fact]
    public void Reports_a_single_node_execution_that_ran_on_two_nodes() =>
        Assert.Equal(["twice"], EvidenceBuilder.Clean().WithRun(20, 20.3, 21, node: "b").GetViolatedRules());

    [Fact]
    public void Allows_a_two_node_execution_to_run_on_two_nodes() =>
        Assert.Empty(
            EvidenceBuilder.Clean(j => j with { Nodes = 2 }).WithRun(20, 20, 21, node: "b").GetViolatedRules()
        );

    [Fact]
    public void Reports_a_two_node_execution_that_ran_on_three_nodes() =>
        Assert.Equal(
            ["twice"],
            EvidenceBuilder
                .Clean(j => j with { Nodes = 2 })
                .WithRun(20, 20, 21, node: "b")
                .WithRun(20, 20, 21, node: "c")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_an_all_nodes_execution_to_run_on_every_node() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean(j => j with { Nodes = null })
                .WithRun(20, 20, 21, node: "b")
                .WithRun(20, 20, 21, node: "c")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_retry_after_a_failure() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean(j => j with { Attempts = 2 })
                .WithoutDueTime(20)
                .WithRun(20, 20, 21, outcome: "Failed")
                .WithRun(20, 22, 23, attempt: 2)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_retry_without_a_preceding_failure() =>
        Assert.Equal(
            ["twice"],
            EvidenceBuilder.Clean(j => j with { Attempts = 2 }).WithRun(20, 23, 24, attempt: 2).GetViolatedRules()
        );

    [Fact]
    public void Reports_a_retry_that_began_before_the_failure() =>
        Assert.Equal(
            ["twice"],
            EvidenceBuilder
                .Clean(j => j with { Attempts = 2 })
                .WithoutDueTime(20)
                .WithRun(20, 20, 27, outcome: "Failed")
                .WithRun(20, 22, 23, attempt: 2)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_rerun_of_a_lost_attempt_for_an_at_most_once_job() =>
        Assert.Equal(
            ["twice"],
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithRun(20, 20, 21, outcome: "Lost")
                .WithRun(20, 27, 28, node: "b", attempt: 2)
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_rerun_of_a_lost_attempt_for_an_at_least_once_job() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean(j => j with { RerunsWhenLost = true })
                .WithoutDueTime(20)
                .WithRun(20, 20, 21, outcome: "Lost")
                .WithRun(20, 27, 28, node: "b", attempt: 2)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_an_early_start() =>
        Assert.Equal(["early"], EvidenceBuilder.Clean().WithoutDueTime(20).WithRun(20, 19.9, 21).GetViolatedRules());

    [Fact]
    public void Allows_an_early_start_within_the_clock_offset_of_the_node() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithRun(20, 19.3, 21)
                .WithClockShift(15, 25, 0.8)
                .GetViolatedRules()
        );
}
