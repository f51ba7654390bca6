using Dcron.Chaos.Takeover;

namespace Dcron.Chaos.Tests.Takeover;

public sealed class RoundResultSpec
{
    [Fact]
    public void Reports_nothing_for_a_clean_round()
    {
        var result = Scene.Clean().Result();

        Assert.Empty(result.Violations);
        Assert.Equal((10, 10.0), (result.Steady.Count, result.Steady.Max));
        Assert.Equal(11, result.After.Count);
    }

    [Fact]
    public void Steady_state_excludes_the_second_before_the_fault() =>
        Assert.Equal(300, Scene.Clean().Late(19, 300).Late(20, 400).Result().Steady.Max);

    [Fact]
    public void Counts_a_due_time_just_before_the_fault_as_after_it() =>
        Assert.Equal(400, Scene.Clean().Late(20, 400).Result().Of(Standing.NotArmed).Max);

    [Fact]
    public void Measures_lateness_separately_by_where_the_attempt_was_armed()
    {
        var result = Scene.Clean().Late(22, 100).Late(23, 200).Late(24, 300).Armed(22, "b").Armed(23, "a").Result();

        Assert.Equal((1, 100.0), (result.Of(Standing.ArmedElsewhere).Count, result.Of(Standing.ArmedElsewhere).Max));
        Assert.Equal((1, 200.0), (result.Of(Standing.ArmedThere).Count, result.Of(Standing.ArmedThere).Max));
        Assert.Equal(300, result.Of(Standing.NotArmed).Max);
    }

    [Fact]
    public void Treats_due_times_of_an_edited_job_as_not_armed() =>
        Assert.Equal(0, Scene.Clean().Armed(22, "b").Touched().Result().Of(Standing.ArmedElsewhere).Count);

    [Fact]
    public void Reports_a_due_time_without_a_start_or_an_outcome() =>
        Assert.Single(Scene.Clean().DidNotRun(22).Result("stop 5 s").Violations, v => v.Contains("no start, and no outcome", StringComparison.Ordinal));

    [Fact]
    public void Reports_a_success_that_is_missing_from_the_ledger() =>
        Assert.Single(Scene.Clean().DidNotRun(22, "Succeeded").Result("cut").Violations);

    [Fact]
    public void Reports_a_second_start_for_any_fault() =>
        Assert.Single(Scene.Clean().Ran(22, 4000, "a").Result("stop 25 s").Violations, v => v.Contains("more than once", StringComparison.Ordinal));

    [Theory]
    [InlineData("kill", 1)]
    [InlineData("kill-other", 1)]
    [InlineData("term", 1)]
    [InlineData("cut", 0)]
    [InlineData("stop 5 s", 0)]
    public void Allows_a_lost_unstarted_run_only_if_the_node_may_be_alive(string strike, int violations) =>
        Assert.Equal(violations, Scene.Clean().DidNotRun(22, "Lost").Result(strike).Violations.Count);

    [Fact]
    public void Accepts_a_started_run_that_is_recorded_as_lost()
    {
        var result = Scene.Clean().Told(20, "Lost").Result();

        Assert.Empty(result.Violations);
        Assert.Equal([true], result.Lost.Select(l => l.Started));
    }

    [Fact]
    public void Reports_a_skip_after_a_kill() =>
        Assert.Single(Scene.Clean().DidNotRun(22, "Skipped").Result().Violations);

    [Fact]
    public void Allows_a_skip_for_a_job_that_forbids_overlap() =>
        Assert.Empty(Scene.Clean().DidNotRun(22, "Skipped").MaySkip().Result().Violations);
}
