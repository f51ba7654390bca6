using Dcron.Chaos.Failover;

namespace Dcron.Chaos.Tests.Failover;

public sealed class RoundResultSpec
{
    [Fact]
    public void Reports_nothing_for_a_clean_round()
    {
        var result = RoundBuilder.Clean().Evaluate();

        Assert.Empty(result.Violations);
        Assert.Equal((10, 10.0), (result.Steady.Count, result.Steady.Max));
        Assert.Equal(11, result.LaunchesAfterFault.Count);
    }

    [Fact]
    public void Steady_state_excludes_the_second_before_the_fault() =>
        Assert.Equal(300, RoundBuilder.Clean().WithLateRun(19, 300).WithLateRun(20, 400).Evaluate().Steady.Max);

    [Fact]
    public void Counts_a_due_time_just_before_the_fault_as_affected_by_it() =>
        Assert.Equal(400, RoundBuilder.Clean().WithLateRun(20, 400).Evaluate().GetLateness(ArmingState.NotArmed).Max);

    [Fact]
    public void Measures_lateness_separately_by_where_the_attempt_was_armed()
    {
        var result = RoundBuilder
            .Clean()
            .WithLateRun(22, 100)
            .WithLateRun(23, 200)
            .WithLateRun(24, 300)
            .WithArmedAttempt(22, "b")
            .WithArmedAttempt(23, "a")
            .Evaluate();

        Assert.Equal(
            (1, 100.0),
            (result.GetLateness(ArmingState.ArmedElsewhere).Count, result.GetLateness(ArmingState.ArmedElsewhere).Max)
        );
        Assert.Equal(
            (1, 200.0),
            (result.GetLateness(ArmingState.ArmedThere).Count, result.GetLateness(ArmingState.ArmedThere).Max)
        );
        Assert.Equal(300, result.GetLateness(ArmingState.NotArmed).Max);
    }

    [Fact]
    public void Treats_due_times_of_an_edited_job_as_not_armed() =>
        Assert.Equal(
            0,
            RoundBuilder
                .Clean()
                .WithArmedAttempt(22, "b")
                .WithEditedJob()
                .Evaluate()
                .GetLateness(ArmingState.ArmedElsewhere)
                .Count
        );

    [Fact]
    public void Reports_a_due_time_without_a_start_or_an_outcome() =>
        Assert.Single(RoundBuilder.Clean().WithoutRun(22).Evaluate("stop 5 s").Violations, v =>
            v.Contains("no start, and no outcome", StringComparison.Ordinal)
        );

    [Fact]
    public void Reports_a_success_that_is_missing_from_the_ledger() =>
        Assert.Single(RoundBuilder.Clean().WithoutRun(22, "Succeeded").Evaluate("cut").Violations);

    [Fact]
    public void Reports_a_duplicate_start_regardless_of_the_fault_type() =>
        Assert.Single(RoundBuilder.Clean().WithRun(22, 4000, "a").Evaluate("stop 25 s").Violations, v =>
            v.Contains("more than once", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("kill", 1)]
    [InlineData("kill-other", 1)]
    [InlineData("term", 1)]
    [InlineData("cut", 0)]
    [InlineData("stop 5 s", 0)]
    public void Allows_a_lost_unstarted_run_only_if_the_node_may_be_alive(string strike, int violations) =>
        Assert.Equal(violations, RoundBuilder.Clean().WithoutRun(22, "Lost").Evaluate(strike).Violations.Count);

    [Fact]
    public void Accepts_a_started_run_that_is_recorded_as_lost()
    {
        var result = RoundBuilder.Clean().WithOutcome(20, "Lost").Evaluate();

        Assert.Empty(result.Violations);
        Assert.Equal([true], result.Lost.Select(l => l.Started));
    }

    [Fact]
    public void Reports_a_due_time_that_was_skipped_after_a_node_was_killed() =>
        Assert.Single(RoundBuilder.Clean().WithoutRun(22, "Skipped").Evaluate().Violations);

    [Fact]
    public void Allows_a_skip_for_a_job_that_forbids_overlap() =>
        Assert.Empty(RoundBuilder.Clean().WithoutRun(22, "Skipped").WithOverlapSkips().Evaluate().Violations);
}
