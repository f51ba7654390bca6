using Dcron.Application.RunReports;
using Dcron.Application.Search;
using Dcron.Core.Definitions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Application.Tests.RunReports;

public sealed class RunReportReaderSpec
{
    private readonly FakeRunHistory history = FakeRunHistory.New();

    [Fact]
    public async Task Counts_each_due_time_once_and_separates_intended_skips_from_problems()
    {
        history
            .AddJob("good", "0 0,8 * * *")
            .AddRun("good", Succeeded, hour: 0)
            .AddRun("good", Failed, hour: 8)
            .AddJob("slow")
            .AddRun("slow", TimedOut, "working", reason: "it took 1h")
            .AddJob("homeless", "@every 2s")
            .SkipAllDueTimes("homeless", "no eligible node")
            .AddJob("holiday")
            .SkipAllDueTimes("holiday", "calendar 'bank': a holiday")
            .AddJob("resting", pause: new Pause(FakeRunHistory.Midnight, "new disk") { By = "Ada" })
            .AddJob("mended")
            .AddRun("mended", Failed)
            .AddRun("mended", Succeeded, suffix: "r")
            .AddJob("vanished");

        var report = await history.ReadAsync();

        Assert.Equal(
            "14,406 scheduled, 2 succeeded, 1 failed, 14,400 did not run, 2 skipped, 1 not recorded",
            report.Counts.ToString()
        );
        Assert.Equal(
            (report.Counts.TotalDueTimes, "3 problems need attention"),
            (report.TimeBuckets.Sum(step => step.Counts.TotalDueTimes), report.StatusSummary)
        );
        Assert.Equal(
            [
                "`homeless` did not run (14,400 scheduled runs): no eligible node.",
                "`slow` timed out: it took 1h.",
                "`vanished` has no recorded result: no record.",
                "`mended` succeeded on rerun.",
                "`holiday` was skipped: calendar 'bank': a holiday.",
                "`resting` was skipped: paused by Ada: new disk.",
            ],
            report.CauseGroups.Select(RunReportFormatter.FormatSummary)
        );
        Assert.Equal(
            "Due Mon 20 Oct 03:00 · rerun Mon 20 Oct 04:00 · on n1",
            report.CauseGroups[3].FormatRunDetails(FakeRunHistory.AllJobsQuery.Window)
        );
        Assert.Equal([50, 1, 0, 0, 0, 0], report.CauseGroups.Select(group => group.RerunTargets.Length));
    }

    [Fact]
    public async Task Distinguishes_recovered_problems_from_current_ones()
    {
        history.AddJob("a", "0 1,2 * * *").AddRun("a", Failed, "boom", hour: 1).AddRun("a", Succeeded, hour: 2);
        Assert.Equal("1 problem, since recovered", (await history.ReadAsync()).StatusSummary);

        history.AddJob("b").AddRun("b", Cancelled, reason: "killed");
        var report = await history.ReadAsync();

        Assert.Equal(("2 problems, 1 since recovered", false), (report.StatusSummary, report.IsAllClear));
        Assert.Contains("`b` was cancelled.", report.CauseGroups.Select(RunReportFormatter.FormatSummary));
    }

    [Fact]
    public async Task Does_not_attribute_overlap_skips_from_different_runs_to_one_run()
    {
        history.AddJob("a", "0 1-4 * * *").AddRun("a", Succeeded, hour: 1).AddRun("a", Succeeded, hour: 3);
        foreach (var hour in new[] { 2, 4 })
            history.AddRun(
                "a",
                Skipped,
                hour: hour,
                reason: StoredReason.FormatOverlap(FakeRunHistory.Id("a", hour - 1))
            );

        Assert.Equal(
            "overlap: earlier runs were still running or queued",
            Assert.Single((await history.ReadAsync()).CauseGroups).Cause
        );
    }

    [Fact]
    public async Task Explains_why_the_history_does_not_cover_the_period()
    {
        history.AddJob("a").TrimmedThrough = FakeRunHistory.Midnight.AddHours(4);

        Assert.Equal(
            "The history of `a` does not cover the whole period. Older runs were removed by history retention or deleted.",
            Assert.Single((await history.ReadAsync()).Notes)
        );
    }

    [Fact]
    public async Task A_failure_whose_output_was_removed_is_grouped_with_the_next_failure_of_its_job()
    {
        var removed = HistoryLimit.ForSql(1).OutputRemovedNote;
        history
            .AddJob("a", "0 1-3 * * *")
            .AddRun("a", Failed, removed, hour: 1)
            .AddRun("a", Failed, "boom", hour: 2)
            .AddRun("a", Failed, "boom", hour: 3)
            .AddJob("b")
            .AddRun("b", Failed, removed)
            .AddJob("c")
            .AddRun("c", Failed, removed);
        history.JustTrimmed.Add(FakeRunHistory.Id("a", 2));

        var report = await history.ReadAsync();

        Assert.Equal(
            ["`a` failed (3 scheduled runs): boom.", "`b` failed: exit code 1.", "`c` failed: exit code 1."],
            report.CauseGroups.Select(RunReportFormatter.FormatSummary).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task Groups_failures_by_error_message_but_not_by_exit_code()
    {
        for (var i = 100; i < 400; i++)
            history.AddJob($"j{i}").AddRun($"j{i}", Failed, $"db1 refused after {i} ms");
        history
            .AddJob("other")
            .AddRun("other", Failed, "db2 refused after 1 ms")
            .AddJob("x")
            .AddRun("x", Failed)
            .AddJob("y")
            .AddRun("y", Failed);

        Assert.Equal(
            ["`j100`, `j101`, `j102` and 297 more jobs failed", "`other` failed", "`x` failed", "`y` failed"],
            (await history.ReadAsync()).CauseGroups.Select(RunReportFormatter.FormatTitle)
        );
    }

    [Fact]
    public async Task The_root_cause_is_the_still_failing_upstream_job_of_any_owner()
    {
        history
            .AddJob("a")
            .AddJob("b")
            .AddJob("join", "after a b", team: "sales")
            .AddJob("end", "after join", team: "sales")
            .AddRun("a", Failed, "no a")
            .AddRun("b", Failed, "no b")
            .AddUpstreamFailureSkip("join", by: "a")
            .AddUpstreamFailureSkip("end", by: "a");
        var sales = FakeRunHistory.AllJobsQuery with { Owner = "SALES" };
        Assert.Equal(
            "`a` failed: no a. As a result, `join` and `end` did not run.",
            Assert.Single((await history.ReadAsync(sales)).CauseGroups).FormatSummary()
        );

        var report = await history.AddRun("a", Succeeded, suffix: "r").ReadAsync(sales);

        Assert.Equal(
            "`b` failed: no b. As a result, `join` and `end` did not run.",
            Assert.Single(report.CauseGroups).FormatSummary()
        );
        Assert.Equal("2 scheduled, 0 succeeded, 0 failed, 2 did not run", report.Counts.ToString());
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(9, 1)]
    [InlineData(5, 100)]
    [InlineData(9, 100)]
    public async Task Counts_the_runs_from_before_a_job_was_restored_or_created_again(int hour, int jobs)
    {
        for (var i = 0; i < jobs; i++)
            history
                .AddJob($"j{i}", "0 1,3 * * *")
                .AddRun($"j{i}", Succeeded, hour: 1)
                .AddRun($"j{i}", Failed)
                .RecreateJob($"j{i}", hour);

        Assert.Equal(
            $"{2 * jobs} scheduled, {jobs} succeeded, {jobs} failed, 0 did not run",
            (await history.ReadAsync()).Counts.ToString()
        );
    }

    [Fact]
    public async Task Queries_the_history_only_for_jobs_that_lack_a_success()
    {
        for (var i = 0; i < 250; i++)
        {
            history.AddJob($"daily{i}").AddRun($"daily{i}", Succeeded).AddJob($"hourly{i}", "0 * * * *");
            for (var hour = i == 7 ? 1 : 0; hour < 8; hour++)
                history.AddRun($"hourly{i}", Succeeded, hour: hour);
        }

        Assert.Equal(
            "2,250 scheduled, 2,249 succeeded, 0 failed, 0 did not run, 1 not recorded",
            (await history.ReadAsync()).Counts.ToString()
        );
        Assert.Equal(1, history.AccountingCallCount);

        var timedOut = await history.ReadAsync(timeoutSeconds: -1);
        Assert.Equal((false, "The report is incomplete"), (timedOut.IsAllClear, timedOut.StatusSummary));
        Assert.Contains("247 more jobs", Assert.Single(timedOut.Notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(50, 50)]
    [InlineData(51, 0)]
    public async Task Many_failures_that_the_history_lacks_are_counted_without_a_query_per_job(int behind, int queries)
    {
        for (var number = 0; number < 100; number++)
        {
            var name = $"job-{number:00}";
            history.AddJob(name, "0 3,7 * * *").AddRun(name, Failed, "ERROR: disk full");
            if (number >= behind)
            {
                history.AddRun(name, Succeeded, hour: 7);
                continue;
            }

            history.FinishExecution(FakeRunHistory.Id(name, 7), Failed, Trigger.Schedule, reason: "exit code 1");
            history.NotYetRecorded.Add(FakeRunHistory.Id(name, 7));
        }

        var reader = new RunReportReader(history.Client, null, history.Clock);
        var report = await reader.ReadAsync(FakeRunHistory.AllJobsQuery, history.ReadModel, default);

        Assert.Equal(queries, history.AccountingCallCount);
        Assert.Equal((100 + behind, 100 - behind), ((int)report.Counts[Fate.Failed], (int)report.Counts[Fate.Ran]));
        // These executions have no output. Only those that were not read join the job's previous failure.
        var diskFull = Assert.Single(report.CauseGroups, group => group.Cause == "disk full");
        Assert.Equal(100 + behind - queries, diskFull.RootFailures.Length);
    }

    [Fact]
    public async Task The_report_is_the_same_with_and_without_a_summary()
    {
        var random = new Random(1);
        for (var i = 0; i < 400; i++)
        {
            history.AddJob($"j{i}", "0 * * * *", isHttp: i % 2 == 0).AddJob($"next{i}", $"after j{i}");
            for (var hour = 0; hour < 8; hour++)
            {
                if (random.Next(40) > 0)
                    history.AddRun($"j{i}", Succeeded, hour: hour).AddRun($"next{i}", Succeeded, hour: hour);
                else
                    history
                        .AddRun($"j{i}", Failed, $"db{i % 3} is down", hour)
                        .AddUpstreamFailureSkip($"next{i}", by: $"j{i}", hour);
            }
        }

        // These jobs have so many due times that reading them takes several requests.
        for (var i = 0; i < 45; i++)
            history.AddJob($"frequent{i}", "@every 1s", team: "other");
        var question = FakeRunHistory.AllJobsQuery with { Owner = "data" };

        var summarized = RunReportText.Render(await history.ReadAsync(question), null);
        var accounts = history.AccountingCallCount;
        history.SupportsSummaries = false;

        Assert.Equal(RunReportText.Render(await history.ReadAsync(question), null), summarized);
        Assert.Equal(800, history.AccountingCallCount - (2 * accounts));
    }

    [Fact]
    public async Task A_digest_omits_the_output_of_jobs_of_other_owners()
    {
        history
            .AddJob("a")
            .AddJob("b", "after a", team: "sales")
            .AddRun("a", Failed, "salaries")
            .AddUpstreamFailureSkip("b", by: "a");
        var reader = new RunReportReader(history.Client, null, TimeProvider.System) { MaskSecrets = true };

        var report = await reader.ReadAsync(
            FakeRunHistory.AllJobsQuery with
            {
                Owner = "sales",
            },
            history.ReadModel,
            default
        );

        Assert.Null(Assert.Single(report.CauseGroups).LastSuccessComparison);
        Assert.DoesNotContain("salaries", RunReportText.Render(report, null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_output_is_escaped_in_the_digest()
    {
        var report = await history.AddJob("a").AddRun("a", Failed, "\e[2J<img src=x>").ReadAsync();

        Assert.Contains("&lt;img src=x&gt;", RunReportHtml.Render(report, null), StringComparison.Ordinal);
        Assert.DoesNotContain("<img", RunReportHtml.Render(report, null), StringComparison.Ordinal);
        Assert.Contains("`a` failed: <img src=x>.", RunReportText.Render(report, null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repair_reruns_only_failed_jobs_and_is_idempotent()
    {
        history
            .AddJob("a")
            .AddJob("b", "after a")
            .AddJob("fine")
            .AddJob("off", pause: new Pause(FakeRunHistory.AllJobsQuery.Window.To, ""))
            .AddRun("a", Failed)
            .AddUpstreamFailureSkip("b", by: "a")
            .AddRun("fine", Succeeded)
            .AddRun("off", Failed);

        var first = await RepairAsync("a", "b", "fine", "off", "none");

        Assert.Equal(
            [
                null,
                "it is waiting for an upstream job; rerun from that job: dcron rerun a",
                "it already succeeded",
                "the job is paused; resume it first",
                "the job does not exist",
            ],
            first.Select(one => one.RejectionReason)
        );
        Assert.Equal(first[0].DueTime, Assert.IsType<JobCommand.Run>(Assert.Single(history.SentCommands)).InPlaceOf);
        Assert.Equal(first[0], (await RepairAsync("a"))[0]);
        history.AddRun("a", Skipped, suffix: first[0].Execution!.Value.Suffix);
        Assert.NotEqual(first[0], (await RepairAsync("a"))[0]);
    }

    [Fact]
    public async Task Reruns_of_many_due_times_of_one_job_run_sequentially()
    {
        history
            .AddJob("alone", "0 * * * *")
            .SkipAllDueTimes("alone", "no node")
            .AddJob("head", "0 * * * *", overlap: "replace")
            .SkipAllDueTimes("head", "no node")
            .AddJob("tail", "after head");

        var done = await history.Repair.RunAsync((await history.ReadAsync()).CauseGroups[0].RerunTargets, "", default);

        Assert.True(
            history.SentCommands
                is [
                    JobCommand.Backfill { DueTimes.Length: 8, MaxParallel: 1 },
                    JobCommand.Run { InPlaceOf.Due.Hour: 0 },
                ]
        );
        Assert.Equal((0, 7), (done.Count(one => one.RejectionReason is not null), done.Count(one => one.IsQueued)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_repair_keeps_the_inputs_of_each_failed_run(int failures)
    {
        history
            .AddJob("a", "0 3,4 * * *")
            .AddRun("a", Failed)
            .AddRun("a", failures == 2 ? Failed : Succeeded, hour: 4)
            .WithInput("a", "dry_run", "true");

        var reruns = await history.Repair.RunAsync(
            (await history.ReadAsync()).CauseGroups[0].RerunTargets,
            "",
            default
        );
        await history.FinishExecution(reruns[0].Execution!.Value, Succeeded).Queue.StartReadyRerunsAsync(default);

        Assert.Equal(failures, history.SentCommands.Count);
        Assert.All(history.SentCommands, sent =>
            Assert.Equal("true", Assert.IsType<JobCommand.Run>(sent).Overrides.Environment["DCRON_INPUT_DRY_RUN"])
        );
    }

    [Fact]
    public async Task A_repair_is_refused_when_an_input_was_recorded_masked()
    {
        history.AddJob("a").AddRun("a", Failed).WithInput("a", "token", "***");

        Assert.Contains(
            "its last run used overrides",
            Assert.Single(await RepairAsync("a")).RejectionReason,
            StringComparison.Ordinal
        );
        Assert.Empty(history.SentCommands);
    }

    [Fact]
    public void Search_ranks_an_exact_name_first_and_a_label_match_last()
    {
        history.AddJob("a", team: "load").AddJob("unload").AddJob("load-sales").AddJob("load").AddJob("other");

        Assert.Equal(
            ["load", "load-sales", "unload", "a"],
            JobSearch.Find(history.ReadModel, "Load", 6).Items.Select(job => job.Definition.Name.Value)
        );
    }

    private Task<List<Rerun>> RepairAsync(params string[] jobs) =>
        history.Repair.RunAsync(
            jobs.Select(job => ExecutionId.Scheduled(JobId.Parse(job), FakeRunHistory.Midnight.AddHours(3))),
            "",
            default
        );
}
