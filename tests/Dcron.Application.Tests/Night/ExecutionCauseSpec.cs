using Dcron.Application.Night;
using Dcron.Core.Night;
using Dcron.Core.Primitives;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Application.Tests.Night;

/// <summary>Root cause details of one execution, and the workflow grid. The test history is more than a year old.</summary>
public sealed class ExecutionCauseSpec
{
    private readonly PastNight night = PastNight.New().Job("top").Job("left", "after top").Job("right", "after top").Job("join", "after left right");

    [Theory]
    [InlineData("left", "`left` failed: no rates")]
    [InlineData("right", "`right` timed out: too slow")]
    [InlineData("join", "`left` failed: no rates")]
    public async Task Every_step_of_a_failed_diamond_workflow_offers_to_rerun_both_branches(string job, string title)
    {
        Break();

        var group = (await ReadAsync(PastNight.Id(job, 3)))!.Group!;

        Assert.Equal(title, $"{group.Title()}: {group.Cause}");
        Assert.Equal(["top succeeded", "left failed", "right timed out", "join did not run"], group.Chain.Select(step => $"{step.Job} {step.State}"));
        Assert.Equal(["left", "right"], group.Repairs.Select(id => id.Job.Value).Order());
    }

    [Fact]
    public async Task A_repaired_branch_shows_its_rerun_and_offers_the_other_failed_branch()
    {
        Break().Ended("left", Succeeded, suffix: "r");

        var (own, group) = (await ReadAsync(PastNight.Id("left", 3)))!;

        Assert.Equal((Fate.Ran, true, "r"), (own.Fate, own.IsRerun, own.Entry.Execution!.Value.Suffix));
        Assert.Equal([PastNight.Id("right", 3)], group!.Repairs);
    }

    [Fact]
    public async Task A_manual_run_is_tracked_separately_from_scheduled_runs()
    {
        var manual = PastNight.Id("top", 5) with { Suffix = "m1" };
        night.Finished(manual, Failed, Trigger.Manual);
        var failed = (await ReadAsync(manual))!.Group!;
        Assert.Equal([manual], failed.Repairs);
        Assert.Equal(["failed", "not reached", "not reached", "not reached"], failed.Chain.Select(step => step.State));

        var rerun = Assert.Single(await night.Repair.RunAsync(failed.Repairs, "", default)).Execution!.Value;
        night.Finished(rerun, Succeeded, inPlaceOf: "m1");

        Assert.Equal(rerun, (await ReadAsync(manual))!.Own.Entry.Execution);
        Assert.Equal(0, (await night.ReadAsync()).Counts[Fate.Ran]);
    }

    [Fact]
    public async Task Finds_a_cause_for_a_skipped_due_time_but_not_for_other_times()
    {
        night.Skipped("top", "no eligible node: none is up");

        Assert.Equal([PastNight.Id("top", 3)], (await ReadAsync(PastNight.Id("top", 3)))!.Group!.Repairs);
        Assert.Null(await ReadAsync(PastNight.Id("top", 4)));
    }

    [Fact]
    public async Task A_grid_pages_through_runs_and_skips_and_omits_manual_runs()
    {
        night.Job("often", "*/15 * * * *").Skipped("often", "no eligible node: none is up")
            .Finished(PastNight.Id("top", 7) with { Suffix = "m" }, Failed, Trigger.Manual);
        var jobs = Break().Picture.Jobs.Where(job => job.Definition.Name.Value is "join" or "often" or "top").ToList();
        var reader = new WorkflowReader(night.Client, night.Clock);

        var grid = await reader.GridAsync(jobs, PastNight.All.Window.Through, default);

        Assert.Equal((PastNight.Midnight.AddHours(7.75), PastNight.Midnight.AddHours(2), true), (grid.Columns[0], grid.Columns[^1], grid.HasOlder));
        Assert.Equal(
            ["join 1 NeverRan", "often 24 NeverRan", "top 1 Ran"],
            grid.Rows.SelectMany(row => row.Cells.OfType<DueFate>().CountBy(cell => cell.Fate).Select(count => $"{row.Job} {count.Value} {count.Key}")));
    }

    private PastNight Break() =>
        night.Ended("top", Succeeded).Ended("left", Failed, "no rates").Ended("right", TimedOut, reason: "too slow").Broken("join", by: "left");

    private Task<ExecutionCause?> ReadAsync(ExecutionId id) => new NightReader(night.Client, null, TimeProvider.System).ReadAsync(id, night.Picture, default);
}
