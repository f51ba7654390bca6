using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using static Dcron.Core.Tests.RunReports.Workflows;

namespace Dcron.Core.Tests.RunReports;

public sealed class WorkflowGraphSpec
{
    /// <param name="drawn">The expected layers, separated by bars. A name in parentheses is an edge that crosses the
    /// layer.</param>
    [Theory]
    [InlineData("a", "a", "")]
    [InlineData("a b:a c:b other", "b", "a | b | c")]
    [InlineData(Diamond, "left", "top | left right | join")]
    [InlineData(Diamond, "join", "top | left right | join")]
    [InlineData("a b j:a,b", "a", "a b | j")]
    [InlineData("a b:a c:a,b", "c", "a | b (a) | c")]
    [InlineData("a b z:a y:b j:y,z", "a", "a b | z y | j")]
    public void Draws_the_whole_workflow_from_any_of_its_jobs(string jobs, string from, string drawn)
    {
        var layers = WorkflowLayout.BuildLayers(
            ParseChains(jobs).GetSurroundingWorkflow(JobId.Parse(from), _ => false).Steps
        );

        Assert.Equal(drawn, string.Join(" | ", layers.Select(layer => string.Join(' ', layer.Slots.Select(Name)))));

        static string Name(GraphSlot slot) => slot.Step is null ? $"({slot.Job})" : slot.Job.Value;
    }

    [Fact]
    public void A_diamond_workflow_is_drawn_with_edges_that_fork_and_join()
    {
        var edges = WorkflowLayout
            .BuildLayers(ParseChains(Diamond).GetSurroundingWorkflow(JobId.Parse("left"), _ => false).Steps)
            .SelectMany(layer => layer.Edges);

        Assert.Equal(
            ["top 50 25", "top 50 75", "left 25 50", "right 75 50"],
            edges.Select(edge => $"{edge.Parent} {edge.StartPosition} {edge.EndPosition}")
        );
    }

    [Fact]
    public void A_random_workflow_layout_has_one_edge_per_dependency_and_crossed_layer()
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            var jobs = Enumerable
                .Range(1, 39)
                .Select(i =>
                    $"j{i}:" + string.Join(',', Enumerable.Range(0, 3).Select(_ => $"j{random.Next(i)}").Distinct())
                );
            var steps = ParseChains("j0 " + string.Join(' ', jobs))
                .GetSurroundingWorkflow(JobId.Parse($"j{random.Next(40)}"), _ => false)
                .Steps;
            var layers = WorkflowLayout.BuildLayers(steps);

            var dependencies = steps.Sum(step => step.Parents.Count(parent => steps.Any(other => other.Job == parent)));
            var passing = layers.Sum(layer => layer.Slots.Count(slot => slot.Step is null));
            Assert.Equal((seed, dependencies + passing), (seed, layers.Sum(layer => layer.Edges.Length)));
        }
    }

    [Fact]
    public void A_truncated_workflow_graph_keeps_the_selected_job_its_neighbours_and_failed_jobs()
    {
        var chains = ParseChains("j0 " + string.Join(' ', Enumerable.Range(1, 499).Select(i => $"j{i}:j{i - 1}")));

        var run = chains.GetSurroundingWorkflow(JobId.Parse("j400"), job => job.Value == "j3");

        Assert.Equal((WorkflowRun.MaxSteps, 470), (run.Steps.Length, run.OmittedStepCount));
        Assert.Superset(
            new HashSet<string> { "j3", "j399", "j400", "j401" },
            run.Steps.Select(step => step.Job.Value).ToHashSet()
        );
    }

    [Fact]
    public void A_hidden_job_is_counted_but_has_no_step()
    {
        var chains = ParseChains(Diamond, hidden: "right");

        var steps = chains.GetSurroundingWorkflow(JobId.Parse("join"), _ => false).Steps;

        Assert.Equal(
            ["top<>0", "left<top>0", "join<left>1"],
            steps.Select(step => $"{step.Job}<{string.Join(',', step.Parents)}>{step.HiddenParentCount}")
        );
    }

    [Fact]
    public void The_suggested_reruns_include_both_branches_for_due_times_at_which_both_failed()
    {
        DueFate[] fates =
        [
            Failed("left", "no rates"),
            Failed("right", "no disk"),
            Blocked("join", by: "left"),
            Failed("right", "no disk", day: 1),
            Blocked("join", by: "right", day: 1),
            Failed("aside", "unrelated"),
        ];

        var groups = RootCauses.GroupByCause(fates, ParseChains(Diamond + " aside:top"), _ => null);

        Assert.Equal(
            ["aside: aside 2", "left: left 2, right 2", "right: right 3, right 2, left 2"],
            groups
                .Select(group =>
                    $"{group.PrimaryFailure.Job}: {string.Join(", ", group.AllRerunTargets.Select(id => $"{id.Job} {id.Due.Day}"))}"
                )
                .Order()
        );
    }

    [Fact]
    public void Causes_are_ordered_by_the_number_of_blocked_jobs()
    {
        DueFate[] fates =
        [
            Failed("x", "disk full"),
            Failed("y", "disk full"),
            Failed("z", "disk full"),
            Failed("w", "disk full"),
            Blocked("after-x", by: "x"),
            Failed("alone", "typo"),
            Failed("left", "no rates"),
            Failed("right", "no key"),
            Blocked("join", by: "left"),
            Blocked("end", by: "left"),
        ];

        var groups = RootCauses.GroupByCause(fates, ParseChains(Diamond + " end:join x y z w after-x:x alone"), _ =>
            null
        );

        Assert.Equal(
            ["no rates 2", "no key 2", "disk full 1", "typo 0"],
            groups.Select(group => $"{group.Cause} {group.BlockedJobs.Count()}")
        );
    }

    [Fact]
    public void A_dependent_job_takes_its_latest_due_time_from_scheduled_upstream_runs()
    {
        var jobs = ParseViews(Diamond);
        var id = ExecutionId.Scheduled(JobId.Parse("top"), Due);
        LastOutcome manual = new(id with { Due = Due.AddHours(1), Suffix = "m1" }, Outcome.Succeeded, "", Due),
            scheduled = manual with { Execution = id };
        var chains = new VisibleJobGraph(name => jobs.Find(job => job.Definition.Name == name));
        Assert.Null(chains.GetLatestDueTime(JobId.Parse("join"), Due.AddHours(2)));

        jobs[0] = jobs[0] with
        {
            LastOutcomes = [manual, scheduled],
            OpenExecutions = [new(id with { Due = Due.AddDays(1) }, Trigger.Schedule, 1, [])],
        };

        Assert.Equal(Due, chains.GetLatestDueTime(JobId.Parse("join"), Due.AddHours(2)));
    }

    [Fact]
    public void Rows_of_a_grid_keep_each_workflow_together_in_run_order()
    {
        var names = "join k left right top zed".Split(' ').Select(name => JobId.Parse(name)).ToList();

        Assert.Equal(
            "top left right join zed k",
            string.Join(' ', ParseChains(Diamond + " zed k:zed").SortByWorkflow(names))
        );
    }

    [Theory]
    [InlineData(RunGrid.MaxColumns, false)]
    [InlineData(RunGrid.MaxColumns + 1, true)]
    public void A_grid_has_the_latest_due_times_of_all_its_jobs(int days, bool hasOlder)
    {
        var fates = Enumerable.Range(0, days).Select(day => Failed(day == 1 ? "b" : "a", "", -day));

        var grid = RunGrid.Create([JobId.Parse("b"), JobId.Parse("a")], fates);

        Assert.Equal(
            (RunGrid.MaxColumns, Due, hasOlder),
            (grid.ColumnDueTimes.Length, grid.ColumnDueTimes[0], grid.HasOlderDueTimes)
        );
        Assert.Equal(
            [".x.", "x.x"],
            grid.Rows.Select(row => string.Concat(row.Cells.Take(3).Select(cell => cell is null ? '.' : 'x')))
        );
    }
}
