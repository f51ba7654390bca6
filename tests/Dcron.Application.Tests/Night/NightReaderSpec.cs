using Dcron.Application.Night;
using Dcron.Application.Search;
using Dcron.Core.Definitions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Night;
using Dcron.Core.Primitives;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Application.Tests.Night;

public sealed class NightReaderSpec
{
    private readonly PastNight night = PastNight.New();

    [Fact]
    public async Task Counts_each_due_time_once_and_separates_intended_skips_from_problems()
    {
        night.Job("good", "0 0,8 * * *").Ended("good", Succeeded, hour: 0).Ended("good", Failed, hour: 8)
            .Job("slow").Ended("slow", TimedOut, "working", reason: "it took 1h")
            .Job("homeless", "@every 2s").Skipped("homeless", "no eligible node")
            .Job("holiday").Skipped("holiday", "calendar 'bank': a holiday")
            .Job("resting", pause: new Pause(PastNight.Midnight, "new disk") { By = "Ada" })
            .Job("mended").Ended("mended", Failed).Ended("mended", Succeeded, suffix: "r")
            .Job("vanished");

        var report = await night.ReadAsync();

        Assert.Equal("14,406 scheduled, 2 succeeded, 1 failed, 14,400 did not run, 2 skipped, 1 not recorded", report.Counts.ToString());
        Assert.Equal((report.Counts.Due, "3 problems need attention"), (report.Steps.Sum(step => step.Counts.Due), report.Verdict));
        Assert.Equal(
            [
                "`homeless` did not run (14,400 scheduled runs): no eligible node.", "`slow` timed out: it took 1h.",
                "`vanished` has no recorded result: no record.", "`mended` succeeded on rerun.",
                "`holiday` was skipped: calendar 'bank': a holiday.", "`resting` was skipped: paused by Ada: new disk.",
            ],
            report.Groups.Select(NightWords.Sentence));
        Assert.Equal("Due Mon 20 Oct 03:00 · rerun Mon 20 Oct 04:00 · on n1", report.Groups[3].Circumstances(PastNight.All.Window));
        Assert.Equal([50, 1, 0, 0, 0, 0], report.Groups.Select(group => group.Reruns.Length));
    }

    [Fact]
    public async Task Distinguishes_recovered_problems_from_current_ones()
    {
        night.Job("a", "0 1,2 * * *").Ended("a", Failed, "boom", hour: 1).Ended("a", Succeeded, hour: 2);
        Assert.Equal("1 problem, since recovered", (await night.ReadAsync()).Verdict);

        night.Job("b").Ended("b", Cancelled, reason: "killed");
        var report = await night.ReadAsync();

        Assert.Equal(("2 problems, 1 since recovered", false), (report.Verdict, report.IsQuiet));
        Assert.Contains("`b` was killed.", report.Groups.Select(NightWords.Sentence));
    }

    [Fact]
    public async Task Does_not_attribute_overlap_skips_from_different_runs_to_one_run()
    {
        night.Job("a", "0 1-4 * * *").Ended("a", Succeeded, hour: 1).Ended("a", Succeeded, hour: 3);
        foreach (var hour in new[] { 2, 4 }) night.Ended("a", Skipped, hour: hour, reason: StoredReason.Overlap(PastNight.Id("a", hour - 1)));

        Assert.Equal("overlap: earlier runs were still running or queued", Assert.Single((await night.ReadAsync()).Groups).Cause);
    }

    [Fact]
    public async Task Explains_why_the_history_does_not_cover_the_period()
    {
        night.Job("a").TrimmedThrough = PastNight.Midnight.AddHours(4);

        Assert.Equal(
            "The history of `a` does not cover the whole period. Older runs were removed by history retention or deleted.",
            Assert.Single((await night.ReadAsync()).Notes));
    }

    [Fact]
    public async Task A_failure_whose_output_was_removed_is_grouped_with_the_next_failure_of_its_job()
    {
        var removed = HistoryLimit.InSql(1).OutputRemoved;
        night.Job("a", "0 1-3 * * *").Ended("a", Failed, removed, hour: 1).Ended("a", Failed, "boom", hour: 2).Ended("a", Failed, "boom", hour: 3)
            .Job("b").Ended("b", Failed, removed).Job("c").Ended("c", Failed, removed);
        night.JustTrimmed.Add(PastNight.Id("a", 2));

        var report = await night.ReadAsync();

        Assert.Equal(
            ["`a` failed (3 scheduled runs): boom.", "`b` failed: exit code 1.", "`c` failed: exit code 1."],
            report.Groups.Select(NightWords.Sentence).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Groups_failures_by_error_message_but_not_by_exit_code()
    {
        for (var i = 100; i < 400; i++) night.Job($"j{i}").Ended($"j{i}", Failed, $"db1 refused after {i} ms");
        night.Job("other").Ended("other", Failed, "db2 refused after 1 ms").Job("x").Ended("x", Failed).Job("y").Ended("y", Failed);

        Assert.Equal(
            ["`j100`, `j101`, `j102` and 297 more jobs failed", "`other` failed", "`x` failed", "`y` failed"],
            (await night.ReadAsync()).Groups.Select(NightWords.Title));
    }

    [Fact]
    public async Task The_root_cause_is_the_still_failing_upstream_job_of_any_owner()
    {
        night.Job("a").Job("b").Job("join", "after a b", team: "sales").Job("end", "after join", team: "sales")
            .Ended("a", Failed, "no a").Ended("b", Failed, "no b").Broken("join", by: "a").Broken("end", by: "a");
        var sales = PastNight.All with { Owner = "SALES" };
        Assert.Equal("`a` failed: no a. As a result, `join` and `end` did not run.", Assert.Single((await night.ReadAsync(sales)).Groups).Sentence());

        var report = await night.Ended("a", Succeeded, suffix: "r").ReadAsync(sales);

        Assert.Equal("`b` failed: no b. As a result, `join` and `end` did not run.", Assert.Single(report.Groups).Sentence());
        Assert.Equal("2 scheduled, 0 succeeded, 0 failed, 2 did not run", report.Counts.ToString());
    }

    [Fact]
    public async Task Queries_the_history_only_for_jobs_that_lack_a_success()
    {
        for (var i = 0; i < 250; i++)
        {
            night.Job($"daily{i}").Ended($"daily{i}", Succeeded).Job($"hourly{i}", "0 * * * *");
            for (var hour = i == 7 ? 1 : 0; hour < 8; hour++) night.Ended($"hourly{i}", Succeeded, hour: hour);
        }

        Assert.Equal("2,250 scheduled, 2,249 succeeded, 0 failed, 0 did not run, 1 not recorded", (await night.ReadAsync()).Counts.ToString());
        Assert.Equal(1, night.Accounts);

        var hasty = await night.ReadAsync(patience: -1);
        Assert.Equal((false, "The report is incomplete"), (hasty.IsQuiet, hasty.Verdict));
        Assert.Contains("247 more jobs", Assert.Single(hasty.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_report_is_the_same_with_and_without_a_summary()
    {
        var random = new Random(1);
        for (var i = 0; i < 400; i++)
        {
            night.Job($"j{i}", "0 * * * *", isHttp: i % 2 == 0).Job($"next{i}", $"after j{i}");
            for (var hour = 0; hour < 8; hour++)
            {
                if (random.Next(40) > 0) night.Ended($"j{i}", Succeeded, hour: hour).Ended($"next{i}", Succeeded, hour: hour);
                else night.Ended($"j{i}", Failed, $"db{i % 3} is down", hour).Broken($"next{i}", by: $"j{i}", hour);
            }
        }

        // Enough due times to need several requests.
        for (var i = 0; i < 45; i++) night.Job($"frequent{i}", "@every 1s", team: "other");
        var question = PastNight.All with { Owner = "data" };

        var summarized = NightText.Of(await night.ReadAsync(question), null);
        var accounts = night.Accounts;
        night.Summarizes = false;

        Assert.Equal(NightText.Of(await night.ReadAsync(question), null), summarized);
        Assert.Equal(800, night.Accounts - (2 * accounts));
    }

    [Fact]
    public async Task A_digest_omits_the_output_of_jobs_of_other_owners()
    {
        night.Job("a").Job("b", "after a", team: "sales").Ended("a", Failed, "salaries").Broken("b", by: "a");
        var reader = new NightReader(night.Client, null, TimeProvider.System) { Masks = true };

        var report = await reader.ReadAsync(PastNight.All with { Owner = "sales" }, night.Picture, default);

        Assert.Null(Assert.Single(report.Groups).Comparison);
        Assert.DoesNotContain("salaries", NightText.Of(report, null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_output_is_escaped_in_the_digest()
    {
        var report = await night.Job("a").Ended("a", Failed, "\e[2J<img src=x>").ReadAsync();

        Assert.Contains("&lt;img src=x&gt;", NightHtml.Of(report, null), StringComparison.Ordinal);
        Assert.DoesNotContain("<img", NightHtml.Of(report, null), StringComparison.Ordinal);
        Assert.Contains("`a` failed: <img src=x>.", NightText.Of(report, null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repair_reruns_only_failed_jobs_and_is_idempotent()
    {
        night.Job("a").Job("b", "after a").Job("fine").Job("off", pause: new Pause(PastNight.All.Window.To, ""))
            .Ended("a", Failed).Broken("b", by: "a").Ended("fine", Succeeded).Ended("off", Failed);

        var first = await RepairAsync("a", "b", "fine", "off", "none");

        Assert.Equal(
            [
                null, "it is waiting for an upstream job; rerun from that job", "it already succeeded", "the job is paused; resume it first",
                "the job does not exist",
            ],
            first.Select(one => one.Refusal));
        Assert.Equal(first[0].DueTime, Assert.IsType<JobCommand.Run>(Assert.Single(night.Sent)).InPlaceOf);
        Assert.Equal(first[0], (await RepairAsync("a"))[0]);
        night.Ended("a", Skipped, suffix: first[0].Execution!.Value.Suffix);
        Assert.NotEqual(first[0], (await RepairAsync("a"))[0]);
    }

    [Fact]
    public async Task Reruns_of_many_due_times_of_one_job_run_sequentially()
    {
        night.Job("alone", "0 * * * *").Skipped("alone", "no node")
            .Job("head", "0 * * * *", overlap: "replace").Skipped("head", "no node").Job("tail", "after head");

        var done = await night.Repair.RunAsync((await night.ReadAsync()).Groups[0].Reruns, "", default);

        Assert.True(night.Sent is [JobCommand.Backfill { Due.Length: 8, MaxParallel: 1 }, JobCommand.Run { InPlaceOf.Due.Hour: 0 }]);
        Assert.Equal((0, 7), (done.Count(one => one.Refusal is not null), done.Count(one => one.IsQueued)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_repair_keeps_the_inputs_of_each_failed_run(int failures)
    {
        night.Job("a", "0 3,4 * * *").Ended("a", Failed).Ended("a", failures == 2 ? Failed : Succeeded, hour: 4).Given("a", "dry_run", "true");

        var reruns = await night.Repair.RunAsync((await night.ReadAsync()).Groups[0].Reruns, "", default);
        await night.Finished(reruns[0].Execution!.Value, Succeeded).Queue.AdvanceAsync(default);

        Assert.Equal(failures, night.Sent.Count);
        Assert.All(night.Sent, sent => Assert.Equal("true", Assert.IsType<JobCommand.Run>(sent).Overrides.Environment["DCRON_INPUT_DRY_RUN"]));
    }

    [Fact]
    public async Task A_repair_is_refused_when_an_input_was_recorded_masked()
    {
        night.Job("a").Ended("a", Failed).Given("a", "token", "***");

        Assert.Contains("its last run used overrides", Assert.Single(await RepairAsync("a")).Refusal, StringComparison.Ordinal);
        Assert.Empty(night.Sent);
    }

    [Fact]
    public void Search_ranks_an_exact_name_first_and_a_label_match_last()
    {
        night.Job("a", team: "load").Job("unload").Job("load-sales").Job("load").Job("other");

        Assert.Equal(["load", "load-sales", "unload", "a"], JobSearch.Find(night.Picture, "Load", 6).Items.Select(job => job.Definition.Name.Value));
    }

    private Task<List<Rerun>> RepairAsync(params string[] jobs) => night.Repair
        .RunAsync(jobs.Select(job => ExecutionId.Scheduled(JobId.Of(job), PastNight.Midnight.AddHours(3))), "", default);
}
