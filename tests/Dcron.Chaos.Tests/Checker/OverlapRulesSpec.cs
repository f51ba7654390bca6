using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class OverlapRulesSpec
{
    [Theory]
    [InlineData("skip")]
    [InlineData("queue")]
    [InlineData("replace")]
    public void Reports_an_overlap_that_the_policy_forbids(string policy) =>
        Assert.Equal(["overlap"], With(policy).Forget(10).Ran(10, 10, 21).Broken());

    [Fact]
    public void Accepts_an_overlap_that_the_policy_allows() =>
        Assert.Empty(Story.Clean().Forget(10).Ran(10, 10, 21).Broken());

    [Fact]
    public void Allows_overlap_with_an_execution_whose_node_has_died() =>
        Assert.Empty(With("skip").Forget(10).Ran(10, 10, 21).Died(15).Broken());

    [Fact]
    public void Allows_overlap_with_a_lost_execution() =>
        Assert.Empty(With("skip").Forget(10).Started(10, 10, 25).Recorded(10, "Lost", 10, 18).Accounted(10, "Lost").Broken());

    [Fact]
    public void Allows_a_recreated_job_to_overlap_a_run_of_the_deleted_job() =>
        Assert.Empty(With("skip").Forget(10).Ran(10, 10, 21).Asked(CallKind.Delete, 11).Put(12).Broken());

    [Fact]
    public void Allows_a_queued_execution_to_start_after_the_previous_one_ends() =>
        Assert.Empty(With("queue").Forget(10).Forget(20).Ran(10, 10, 24).Ran(20, 24.2, 26).Broken());

    [Fact]
    public void Reports_a_due_time_that_was_skipped_instead_of_queued() =>
        Assert.Equal(["queue"], With("queue").Forget(20).Accounted(20, "Skipped", "overlap: j.20261124T080010Z was still open").Broken());

    [Fact]
    public void Allows_a_skip_when_the_queue_is_full() =>
        Assert.Empty(With("queue").Forget(20).Accounted(20, "Skipped", "overlap: 100 executions of the job are open, and no more may wait").Broken());

    [Fact]
    public void Reports_a_queued_due_time_without_a_record() => Assert.Equal(["identity"], With("queue").Forget(20).Broken());

    [Fact]
    public void Allows_an_execution_to_replace_a_cancelled_one() =>
        Assert.Empty(With("replace").Forget(10).Started(10, 10, to: null).Recorded(10, "Cancelled", 10, 20.1).Accounted(10, "Cancelled").Forget(20).Ran(20, 20.2, 22).Broken());

    [Fact]
    public void Reports_a_replaced_execution_that_kept_running() =>
        Assert.Equal(["not ended", "overlap"], With("replace").Forget(10).Started(10, 10, 21).Recorded(10, "Cancelled", 10, 20.1).Accounted(10, "Cancelled").Forget(20).Ran(20, 20.2, 22).Broken());

    [Fact]
    public void Reports_a_killed_execution_that_kept_running() =>
        Assert.Equal(["not ended"], Story.Clean().Forget(10).Started(10, 10, 15).Recorded(10, "Cancelled", 10, 12).Accounted(10, "Cancelled").Broken());

    [Fact]
    public void Allows_a_forced_run_to_overlap() =>
        Assert.Empty(With("skip").Asked(Run("k", forced: true, Story.Id(21, "m1"))).Ran(21, 21, 31, suffix: "m1").Broken());

    [Fact]
    public void Reports_an_unforced_manual_run_that_overlaps() =>
        Assert.Equal(["overlap"], With("skip").Asked(Run("k", forced: false, Story.Id(21, "m1"))).Ran(21, 21, 31, suffix: "m1").Broken());

    [Fact]
    public void Reports_an_exceeded_concurrency_limit() =>
        Assert.Equal(["limit"], Limited(1).Ran(21, 21, 23, suffix: "m1").Asked(Run("k", forced: false, Story.Id(21, "m1"))).Broken());

    [Fact]
    public void Allows_runs_up_to_the_concurrency_limit() =>
        Assert.Empty(Limited(2).Ran(21, 21, 23, suffix: "m1").Asked(Run("k", forced: false, Story.Id(21, "m1"))).Broken());

    [Fact]
    public void Does_not_count_runs_on_a_dead_node_against_a_limit() =>
        Assert.Empty(Limited(1).Forget(20).Ran(20, 20, 25).Died(20.5).Ran(21, 21, 23, node: "b", suffix: "m1").Asked(Run("k", forced: false, Story.Id(21, "m1"))).Broken());

    private static Story With(string policy) => Story.Clean(j => j with { Overlap = policy });

    private static Story Limited(int most) => Story.Clean(j => j with { Pool = new Pool("p", most) });

    private static ClientCall Run(string key, bool forced, string execution) =>
        new(CallKind.Run, "j", Story.At(20.5), Story.At(20.7), Acknowledged: true) { Key = key, Forced = forced, Execution = execution };
}
