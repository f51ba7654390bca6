using System.Text.Json;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.RunReports;

public sealed class JobsHealthSpec
{
    private static readonly DateTimeOffset Due = Workflows.Due;

    [Theory]
    [InlineData("", Outcome.Succeeded, null)]
    [InlineData("", Outcome.Failed, "failed: exit code 1")]
    [InlineData("overdue", Outcome.Succeeded, "missed deadline: overdue")]
    [InlineData("late", Outcome.Succeeded, "missed start time: late")]
    [InlineData("too-short", Outcome.Succeeded, "finished too quickly: too-short")]
    [InlineData("no-node", Outcome.Succeeded, "did not run: no-node")]
    [InlineData("skipped too-long overdue", Outcome.Skipped, "exceeded max duration: too-long")]
    [InlineData("overdue failed", Outcome.Failed, "failed: exit code 1: disk full")]
    [InlineData("failed", Outcome.Succeeded, "failed: exit code 1: disk full")]
    [InlineData("failed", Outcome.TimedOut, "timed out: too slow")]
    [InlineData("of-a-later-release", Outcome.Succeeded, "failed: of-a-later-release")]
    public void A_job_is_failing_while_an_alert_fires_or_its_last_run_failed(
        string alerts,
        Outcome last,
        string? expected
    ) =>
        Assert.Equal(
            expected,
            JobFindings.Evaluate(Job("a", alerts, last), null) is { } problem
                ? $"{problem.StatusText}: {problem.Finding.Cause}"
                : null
        );

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 0)]
    public void Failures_below_the_alert_threshold_leave_a_job_healthy(int failures, int healthy)
    {
        var job = Job("a", "", Outcome.Failed) with { ConsecutiveFailures = failures };
        job = job with
        {
            Definition = job.Definition with { Alerts = job.Definition.Alerts with { AfterFailures = 3 } },
        };

        Assert.Equal(healthy, JobsHealth.Evaluate([job], JobBlockers.None).HealthyCount);
    }

    [Theory]
    [InlineData("ada", 1, 0)]
    [InlineData(Pause.RunawayGuardAuthor, 0, 1)]
    [InlineData(Pause.FailureGuardAuthor, 0, 1)]
    public void A_paused_job_stays_listed_as_failing_unless_a_user_paused_it(string by, int paused, int failing)
    {
        var health = JobsHealth.Evaluate(
            [Job("a", "failed", Outcome.Failed) with { Pause = new Pause(Due, "why") { By = by } }],
            JobBlockers.None
        );

        Assert.Equal((paused, failing), (health.PausedCount, health.FailingJobs.Length));
    }

    [Theory]
    [InlineData("top", "all", "top")]
    [InlineData("left", "all", "left")]
    [InlineData("left", "any", "")]
    [InlineData("left right", "any", "left right")]
    [InlineData("top", "any", "top")]
    public void Lists_the_paused_upstream_jobs_that_block_a_dependent_job(string paused, string join, string expected)
    {
        var jobs = Workflows
            .ParseViews(Workflows.Diamond)
            .ConvertAll(job =>
                paused.Split(' ').Contains(job.Definition.Name.Value) ? job with { Pause = new Pause(Due, "") } : job
            );
        var document = JsonElement.Parse(
            $$"""{"after": {"jobs": ["left", "right"], "join": "{{join}}"}, "work": {"kind": "noop"} }"""
        );
        Assert.True(JobDocument.TryRead(document, JobId.Parse("join"), out var definition, out _));
        var last = jobs[^1] with { Definition = definition };

        Assert.Equal(
            expected,
            string.Join(
                ' ',
                PausedUpstream.FindPausedUpstreamJobs(last, name => jobs.Find(job => job.Definition.Name == name))
            )
        );
    }

    [Fact]
    public void A_report_lists_firing_and_resolved_alerts_that_no_failure_group_explains()
    {
        Assert.True(RunReportWindow.TryParse("2h", Due.AddHours(1), ZoneClock.Utc, out var window, out _));
        var later = Job("later", "", Outcome.Succeeded) with
        {
            Alerts = [new JobAlert("failed", Due.AddHours(2), "exit code 1")],
        };
        var paused = Job("paused", "overdue", Outcome.Succeeded) with { Pause = new Pause(Due, "") };
        JobView[] jobs =
        [
            Job("a", "too-long", Outcome.Succeeded),
            Job("b", "too-long", Outcome.Succeeded),
            Job("done", "", Outcome.Succeeded),
            Job("explained", "failed overdue", Outcome.Failed),
            Job("weekly", "failed", Outcome.Failed),
            later,
            paused,
        ];
        Alert[] history =
        [
            new(AlertKind.TooLong, "a", Due, "too-long"),
            new(AlertKind.Overdue, "done", Due, "by `06:00`"),
            new(AlertKind.Failed, "done", Due, "x"),
            new(AlertKind.Late, "done", Due.AddDays(-1), "yesterday"),
            new(AlertKind.Overdue, "hidden", Due, "secret"),
        ];

        var reported = ReportedAlert.CollectForReport(
            jobs,
            history,
            [new RunReportGroup("", [Workflows.Failed("explained", "exit code 1")], [])],
            window
        );

        Assert.Equal(
            [
                "Firing: `weekly` failed (exit code 1: disk full).",
                "Firing: `a` and `b` are taking too long (too-long).",
                "Resolved: `done` missed its deadline (by '06:00').",
            ],
            reported.Select(alert => alert.SummaryText)
        );
    }

    [Fact]
    public void Only_successful_runs_update_the_longest_recorded_duration()
    {
        (Outcome, int)[] runs =
        [
            (Outcome.Succeeded, 7),
            (Outcome.Succeeded, 3),
            (Outcome.TimedOut, 60),
            (Outcome.Cancelled, 90),
            (Outcome.Lost, 99),
        ];

        var counters = runs.Aggregate(Counters.None, (sum, run) =>
            sum.Add(new AttemptResult(run.Item1, 0, "", Due, Due.AddSeconds(run.Item2)))
        );

        Assert.Equal(new Durations(TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(7), 2), counters.Durations);
    }

    private static JobView Job(string name, string alerts, Outcome last)
    {
        var reason = last switch
        {
            Outcome.Failed => "exit code 1",
            Outcome.TimedOut => "too slow",
            _ => "",
        };
        return Workflows.ParseViews(name)[0] with
        {
            LastOutcomes = [new LastOutcome(ExecutionId.Scheduled(JobId.Parse(name), Due), last, reason, Due)],
            Alerts = [.. alerts.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Alert)],
        };

        static JobAlert Alert(string kind) => new(kind, Due, kind == "failed" ? "exit code 1: disk full" : kind);
    }
}
