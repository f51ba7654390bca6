using Dcron.Application.RunReports;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Application.Tests.RunReports;

/// <summary>Root cause details of one execution, and the workflow grid. The test history is more than a year
/// old.</summary>
public sealed class ExecutionCauseSpec
{
    private readonly FakeRunHistory history = FakeRunHistory
        .New()
        .AddJob("top")
        .AddJob("left", "after top")
        .AddJob("right", "after top")
        .AddJob("join", "after left right");

    [Theory]
    [InlineData("left", "`left` failed: no rates")]
    [InlineData("right", "`right` timed out: too slow")]
    [InlineData("join", "`left` failed: no rates")]
    public async Task Every_step_of_a_failed_diamond_workflow_offers_to_rerun_both_branches(string job, string title)
    {
        FailBothBranches();

        var group = (await ReadAsync(FakeRunHistory.Id(job, 3)))!.RootCauseGroup!;

        Assert.Equal(title, $"{group.FormatTitle()}: {group.Cause}");
        Assert.Equal(
            ["top succeeded", "left failed", "right timed out", "join did not run"],
            group.WorkflowSteps.Select(step => $"{step.Job} {step.DisplayState}")
        );
        Assert.Equal(["left", "right"], group.AllRerunTargets.Select(id => id.Job.Value).Order());
    }

    [Fact]
    public async Task A_successfully_rerun_branch_shows_its_rerun_and_offers_to_rerun_the_other_failed_branch()
    {
        FailBothBranches().AddRun("left", Succeeded, suffix: "r");

        var (own, group) = (await ReadAsync(FakeRunHistory.Id("left", 3)))!;

        Assert.Equal((Fate.Ran, true, "r"), (own.Fate, own.IsRerun, own.Entry.Execution!.Value.Suffix));
        Assert.Equal([FakeRunHistory.Id("right", 3)], group!.AllRerunTargets);
    }

    [Fact]
    public async Task A_manual_run_is_tracked_separately_from_scheduled_runs()
    {
        var manual = FakeRunHistory.Id("top", 5) with { Suffix = "m1" };
        history.FinishExecution(manual, Failed, Trigger.Manual);
        var failed = (await ReadAsync(manual))!.RootCauseGroup!;
        Assert.Equal([manual], failed.AllRerunTargets);
        Assert.Equal(
            ["failed", "not reached", "not reached", "not reached"],
            failed.WorkflowSteps.Select(step => step.DisplayState)
        );

        var rerun = Assert.Single(await history.Repair.RunAsync(failed.AllRerunTargets, "", default)).Execution!.Value;
        history.FinishExecution(rerun, Succeeded, inPlaceOf: "m1");

        Assert.Equal(rerun, (await ReadAsync(manual))!.DueTimeState.Entry.Execution);
        Assert.Equal(0, (await history.ReadAsync()).Counts[Fate.Ran]);
    }

    [Fact]
    public async Task Finds_a_cause_for_a_skipped_due_time_but_not_for_other_times()
    {
        history.SkipAllDueTimes("top", "no eligible node: none is up");

        Assert.Equal(
            [FakeRunHistory.Id("top", 3)],
            (await ReadAsync(FakeRunHistory.Id("top", 3)))!.RootCauseGroup!.AllRerunTargets
        );
        Assert.Null(await ReadAsync(FakeRunHistory.Id("top", 4)));
    }

    [Fact]
    public async Task The_workflow_grid_paginates_runs_and_skipped_due_times_and_omits_manual_runs()
    {
        history
            .AddJob("often", "*/15 * * * *")
            .SkipAllDueTimes("often", "no eligible node: none is up")
            .FinishExecution(FakeRunHistory.Id("top", 7) with { Suffix = "m" }, Failed, Trigger.Manual);
        var jobs = FailBothBranches()
            .ReadModel.Jobs.Where(job => job.Definition.Name.Value is "join" or "often" or "top")
            .ToList();
        var reader = new WorkflowReader(history.Client, history.Clock);

        var grid = await reader.ReadGridAsync(jobs, FakeRunHistory.AllJobsQuery.Window.LastIncludedSecond, default);

        Assert.Equal(
            (FakeRunHistory.Midnight.AddHours(7.75), FakeRunHistory.Midnight.AddHours(2), true),
            (grid.ColumnDueTimes[0], grid.ColumnDueTimes[^1], grid.HasOlderDueTimes)
        );
        Assert.Equal(
            ["join 1 NeverRan", "often 24 NeverRan", "top 1 Ran"],
            grid.Rows.SelectMany(row =>
                row.Cells.OfType<DueFate>()
                    .CountBy(cell => cell.Fate)
                    .Select(count => $"{row.Job} {count.Value} {count.Key}")
            )
        );
    }

    private FakeRunHistory FailBothBranches() =>
        history
            .AddRun("top", Succeeded)
            .AddRun("left", Failed, "no rates")
            .AddRun("right", TimedOut, reason: "too slow")
            .AddUpstreamFailureSkip("join", by: "left");

    private Task<ExecutionCause?> ReadAsync(ExecutionId id) =>
        new RunReportReader(history.Client, null, TimeProvider.System).ReadCauseAsync(id, history.ReadModel, default);

    [Theory]
    [InlineData(false, "`agent` did not run on every node.", "1 succeeded, 1 absent (n2)", "n2")]
    [InlineData(true, "`agent` failed: denied; full.", "2 failed: full (n3); denied (n4), 1 absent (n2)", "n2 n3 n4")]
    public async Task The_report_names_failed_and_absent_nodes_and_reruns_only_them(
        bool fails,
        string title,
        string details,
        string nodes
    )
    {
        var fleet = FakeRunHistory
            .New()
            .AddJob("agent")
            .AddRun("agent", Succeeded)
            .AddNode("n2", Skipped, StoredReason.FormatAbsent("n2"));
        if (fails)
            fleet.AddNode("n3", Failed, "exit code 1", "full").AddNode("n4", Failed, "exit code 1", "denied");

        var report = await fleet.ReadAsync();
        var group = Assert.Single(report.CauseGroups);
        await fleet.Repair.RunAsync(group.RerunTargets, "ada", default);

        Assert.Equal((1, title), (report.ProblemCount, group.FormatSummary()));
        Assert.EndsWith(details, group.FormatRunDetails(report.Query.Window));
        Assert.Equal(
            nodes,
            string.Join(' ', Assert.IsType<JobCommand.Run>(Assert.Single(fleet.SentCommands)).Overrides.Nodes)
        );
    }

    [Theory]
    [InlineData(AttemptState.Unplaced, "1 awaited (n3)", "n2 n3")]
    [InlineData(AttemptState.Running, "1 unfinished", null)]
    public async Task An_unfinished_node_hides_no_failure_and_an_absent_one_blocks_no_rerun(
        AttemptState state,
        string rest,
        string? nodes
    )
    {
        var fleet = FakeRunHistory
            .New()
            .AddJob("agent", overlap: "replace")
            .AddRun("agent", Succeeded)
            .AddNode("n2", Failed, "exit code 1", "full")
            .AddUnfinishedNode("n3", state);

        var report = await fleet.ReadAsync();

        var group = Assert.Single(report.CauseGroups);
        Assert.Equal((1, "`agent` failed: full."), (report.Counts[Fate.Failed], group.FormatSummary()));
        Assert.EndsWith($"1 failed: full (n2), {rest}", group.FormatRunDetails(report.Query.Window));
        Assert.Equal((nodes is null, false), (group.RerunTargets.IsEmpty, group.PrimaryFailure.CanBeMarkedSucceeded));
        Assert.Equal(nodes, await RerunAsync(fleet));
    }

    [Theory]
    [InlineData(false, Failed, "exit code 1", "")]
    [InlineData(false, Skipped, "absent: node n2 was not connected", "n2")]
    [InlineData(true, Skipped, "the job was paused before it started", "n2")]
    public async Task A_rerun_names_its_nodes_except_for_a_failure_during_an_upgrade(
        bool isUpgraded,
        Outcome outcome,
        string reason,
        string nodes
    )
    {
        var fleet = FakeRunHistory.New().AddJob("agent").AddRun("agent", Succeeded).AddNode("n2", outcome, reason);
        fleet.AllowsNamedNodes = isUpgraded;

        Assert.Equal(nodes, await RerunAsync(fleet));
    }

    private static async Task<string?> RerunAsync(FakeRunHistory fleet)
    {
        await fleet.Repair.RunAsync([FakeRunHistory.Id("agent", 3)], "ada", default);
        return fleet.SentCommands is [JobCommand.Run run] ? string.Join(' ', run.Overrides.Nodes) : null;
    }
}
