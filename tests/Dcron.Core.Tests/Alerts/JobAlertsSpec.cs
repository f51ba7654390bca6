using System.Globalization;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Alerts;

public sealed class JobAlertsSpec
{
    private static readonly DateTimeOffset Noon = Story.Noon;
    private static readonly Expectations DoneBySix = new() { DoneBy = new TimeOnly(6, 0), TimeZone = "Europe/Berlin" };

    private static readonly JobDefinition ManualJobWithSla = Story.Definition("@manually") with
    {
        Expect = new Expectations { StartsWithin = TimeSpan.FromMinutes(1) },
    };

    private readonly AlertState state = new("test");
    private readonly List<Alert> raised = [];

    private string RaisedKinds => string.Join(' ', raised.Select(alert => alert.Kind.ToName()));

    [Theory]
    [InlineData("Succeeded Succeeded", "")]
    [InlineData("Succeeded Failed Failed Succeeded", "failed recovered")]
    [InlineData("Failed Cancelled Failed", "failed")]
    [InlineData("TimedOut Cancelled Failed", "failed failed")]
    [InlineData("Lost Failed Succeeded Failed", "lost failed recovered failed")]
    [InlineData("Failed Succeeded Succeeded Succeeded Succeeded Succeeded Succeeded", "failed recovered")]
    public void Alerts_only_on_outcome_changes_regardless_of_the_evaluation_frequency(string outcomes, string kinds)
    {
        foreach (var often in new[] { true, false })
        {
            var story = Story.Create("@manually");
            foreach (var (i, outcome) in outcomes.Split(' ').Index())
            {
                story.At(i + 1).Run($"m{i}");
                story.Finish(story.Job.Open[0].Attempts[0].Id, Enum.Parse<Outcome>(outcome));
                if (often)
                    Evaluate(story);
            }

            Evaluate(story);
            Assert.Equal(kinds, RaisedKinds);
            raised.Clear();
            state.Apply(new AlertEntry { Forgotten = ["j"] });
        }
    }

    [Fact]
    public void Alerts_after_the_last_retry_even_if_the_failure_event_was_lost()
    {
        var story = Story.Create(Story.Definition("@manually") with { Retry = RetryPolicy.None with { Attempts = 2 } });
        story.At(1).Run("m1");
        story.Finish(story.Job.Open[0].Attempts[0].Id, Outcome.Failed);
        Evaluate(story);
        Assert.Empty(raised);

        story.At(20).Finish(story.Job.Open[0].Attempts[1].Id, Outcome.Failed);
        Evaluate(ToAlertFacts(story.Job, []), story.Now);
        Assert.Equal("failed", RaisedKinds);
    }

    [Theory]
    [InlineData(-24, "failed")]
    [InlineData(0, "failed recovered")]
    [InlineData(1, "failed recovered")]
    public void A_success_for_an_earlier_due_time_does_not_resolve_the_alert(int hours, string kinds)
    {
        var job = JobWithSla("@hourly", Expectations.None);
        LastOutcome failure = new(
            ExecutionId.Scheduled(job.Name, Noon.AddHours(1)),
            Outcome.Failed,
            "exit code 1",
            Noon.AddHours(1)
        );
        LastOutcome success = new(
            new ExecutionId(job.Name, Noon.AddHours(1 + hours), "b1"),
            Outcome.Succeeded,
            "",
            Noon.AddHours(3)
        );
        var manual = failure with
        {
            Execution = new ExecutionId(job.Name, Noon.AddHours(2.5), "m1"),
            At = Noon.AddHours(2.5),
        };

        Evaluate(job with { LastOutcomes = [success, manual, failure] }, success.At);

        Assert.Equal(kinds, RaisedKinds);
    }

    [Fact]
    public void A_manual_run_of_one_of_several_upstream_jobs_raises_no_alert_for_the_dependent_job()
    {
        var job = JobWithSla("@manually", Expectations.None);
        const string Reason = "after: 'top' has no part in this run, so 'j' did not run";
        LastOutcome skip = new(new ExecutionId(job.Name, Noon, "m1"), Outcome.Skipped, Reason, Noon.AddHours(1));

        Evaluate(job with { LastOutcomes = [skip] }, skip.At);

        Assert.Empty(raised);
    }

    [Theory]
    [InlineData(Outcome.Skipped, false, "j may not have run")]
    [InlineData(Outcome.Lost, false, "j was lost")]
    [InlineData(Outcome.Skipped, true, "j may have run before a store rollback")]
    [InlineData(Outcome.Lost, true, "j may have run before a store rollback")]
    public void A_run_in_doubt_is_not_called_missed_and_is_checked_before_a_rerun(
        Outcome outcome,
        bool isRollback,
        string headline
    )
    {
        var job = JobWithSla("@manually", Expectations.None);
        var cause = isRollback ? StoredReason.RolledBack : StoredReason.FormatUnrecorded("a");
        LastOutcome doubt = new(new ExecutionId(job.Name, Noon, ""), outcome, cause, Noon.AddHours(1));

        Evaluate(job with { LastOutcomes = [doubt] }, doubt.At);

        var alert = Assert.Single(raised);
        Assert.Equal(headline, AlertFormatter.FormatHeadline(alert));
        Assert.StartsWith(
            $"Firing: `j`{headline[1..]} (",
            new ReportedAlert(alert.Kind, [job.Name], alert.Cause, IsFiring: true).SummaryText
        );
        Assert.StartsWith(
            "Check its effects",
            JobFindings.FromRuns(job.Name, alert.Kind, alert.Cause, alert.At, alert.Reason).Remedy
        );
    }

    [Fact]
    public void A_due_time_without_a_record_has_the_status_may_have_run()
    {
        var job = JobWithSla("@manually", Expectations.None);
        var cause = StoredReason.FormatUnrecorded("a");
        LastOutcome doubt = new(new ExecutionId(job.Name, Noon, ""), Outcome.Skipped, cause, Noon.AddHours(1));

        Evaluate(job with { LastOutcomes = [doubt] }, doubt.At);

        var alert = Assert.Single(raised);
        var finding = JobFindings.FromRuns(job.Name, alert.Kind, alert.Cause, alert.At, alert.Reason);
        Assert.Equal("may have run", finding.Code.StatusText);
    }

    [Fact]
    public void Alerts_for_skipped_dependent_jobs_but_not_for_unneeded_failure_handlers()
    {
        var chain = new Chain();
        chain.Put("a", "@manually");
        chain.PutAfter("b", "a");
        chain.PutAfter("c", "b");
        chain.PutAfter("handler", AfterOn.Failure, AfterJoin.All, "a");
        chain.At(1).Run("a");
        chain.FinishAll("a");
        chain.FinishAll("b", Outcome.Failed);

        foreach (var job in chain.Jobs)
            Evaluate(ToAlertFacts(job, chain.Events), chain.Now);

        Assert.Equal(
            ["b failed", "c did not run"],
            raised.Select(alert => AlertFormatter.FormatHeadline(alert)).Order()
        );
        Assert.StartsWith("'b' failed", raised.Single(alert => alert.Subject == "c").Cause);
    }

    [Theory]
    [InlineData("0 13 * * *", 3650, false, "no-node")]
    [InlineData("0 13 * * *", 5 * 3600, true, "skipped")]
    [InlineData("*/10 * * * *", 3300, true, "")]
    public void Alerts_for_due_times_that_had_no_node_or_were_missed_unless_a_catch_up_runs(
        string schedule,
        int seconds,
        bool hasNode,
        string kinds
    )
    {
        var story = Story.Create(schedule);
        if (!hasNode)
            story.Nodes = [];

        Evaluate(story.At(seconds).Plan());

        Assert.NotEmpty(story.Skips);
        Assert.Equal(kinds, RaisedKinds);
    }

    [Theory]
    [InlineData("60s", null, "59 61 90 30", "too-long recovered")]
    [InlineData(null, "10s", "11 2 3 10", "too-short recovered")]
    [InlineData("usual", "usual", "100 100 100 100 900", "")]
    [InlineData("usual", "usual", "100 90 900 110 100 190 250 100", "too-long recovered")]
    [InlineData("usual", "usual", "100 90 110 100 100 5 95", "too-short recovered")]
    [InlineData("usual", "usual", "2 2 2 2 2 20 0", "")]
    public void Alerts_when_a_run_is_too_long_or_too_short_for_a_fixed_limit_or_its_usual_duration(
        string? most,
        string? least,
        string seconds,
        string kinds
    )
    {
        var job = JobWithSla("@hourly", new Expectations { RunsAtMost = Bound(most), RunsAtLeast = Bound(least) });
        foreach (var (i, length) in seconds.Split(' ').Select(int.Parse).Index())
        {
            var now = Noon.AddHours(i + 1.5);
            Evaluate(
                job = job with { RunTimings = job.RunTimings.Add(CreateRunTimes(job, i + 1, 0, length, now)) },
                now
            );
        }

        Assert.Equal(kinds, RaisedKinds);

        static RunLength? Bound(string? text) =>
            text is null ? null
            : text == "usual" ? RunLength.HistoryBased
            : new RunLength(DurationText.Parse(text));
    }

    [Fact]
    public void Raises_late_and_too_long_alerts_before_the_run_ends()
    {
        var job = JobWithSla(
            "@hourly",
            new Expectations { StartsWithin = TimeSpan.FromMinutes(1), RunsAtMost = new(TimeSpan.FromMinutes(5)) }
        );
        (int Hour, int? Delay, int? Length, int At, string Kinds)[] steps =
        [
            (1, null, null, 50, ""),
            (1, null, null, 70, "late"),
            (1, 80, null, 400, "too-long"),
            (1, 80, 500, 600, ""),
            (2, 1, 5, 9, "recovered recovered"),
        ];
        foreach (var step in steps)
        {
            var now = Noon.AddHours(step.Hour).AddSeconds(step.At);
            raised.Clear();
            Evaluate(job with { RunTimings = [CreateRunTimes(job, step.Hour, step.Delay, step.Length, now)] }, now);
            Assert.Equal(step.Kinds, RaisedKinds);
        }
    }

    [Theory]
    [InlineData("30", "")]
    [InlineData("61", "late")]
    [InlineData("100 61", "late")]
    [InlineData("100 61 30", "late recovered")]
    public void The_waits_of_finished_manual_runs_raise_and_end_a_late_alert(string waits, string kinds)
    {
        var story = Story.Create(ManualJobWithSla);
        foreach (var wait in waits.Split(' '))
            EvaluateFinishedRun(story, RunAfterWait(story, int.Parse(wait, CultureInfo.InvariantCulture)));

        Assert.Equal(kinds, RaisedKinds);
    }

    [Theory]
    [InlineData(60, "late")]
    [InlineData(70, "late")]
    [InlineData(120, "late recovered")]
    public void An_edit_ends_a_late_alert_only_if_it_allows_the_wait(int startsWithin, string kinds)
    {
        var story = Story.Create(ManualJobWithSla);
        var run = RunAfterWait(story, 100);
        EvaluateFinishedRun(story, run);

        var expect = new Expectations { StartsWithin = TimeSpan.FromSeconds(startsWithin) };
        story.At(200).Put(ManualJobWithSla with { Description = "edited", Expect = expect });
        EvaluateFinishedRun(story, run);

        Assert.Equal(kinds, RaisedKinds);
    }

    [Fact]
    public void A_run_that_ended_after_the_facts_were_read_is_not_taken_from_the_history()
    {
        var run = RunAfterWait(Story.Create(ManualJobWithSla), 100);
        var job = new JobAlertFacts(ManualJobWithSla, Noon, Noon, []) { UnfinishedExecutionIds = [run.Id] };

        Assert.Empty(RunTimes.FromHistory([run], job, Noon.AddHours(1)));
    }

    [Fact]
    public void A_late_alert_outlasts_runs_that_are_killed_before_they_start()
    {
        var story = Story.Create(ManualJobWithSla);
        var run = RunAfterWait(story, 100);
        EvaluateFinishedRun(story, run);

        for (var i = 0; i < JobState.MaxLastOutcomes; i++)
        {
            story.At(200 + i).Run($"k{i}");
            story.FinishWith(
                story.Job.Open[0].Attempts[0].Id,
                new AttemptResult(Outcome.Cancelled, null, "", null, story.Now)
            );
            EvaluateFinishedRun(story, run);
        }

        Assert.Equal("late", RaisedKinds);
    }

    [Theory]
    [InlineData("0 2 * * *", 15, "")]
    [InlineData("0 2 * * *", 18, "overdue recovered")]
    [InlineData("0 2 * * *", 99, "overdue")]
    [InlineData("0 2 * * SUN", 99, "")]
    public void A_dependent_job_deadline_applies_only_on_days_its_upstream_is_due(
        string head,
        int doneAtHour,
        string kinds
    )
    {
        var parent = new JobAlertFacts(Story.Definition(head) with { Name = JobId.Parse("head") }, Noon, Noon, []);
        var job = new JobAlertFacts(
            Story.DependentJob(AfterOn.Success, AfterJoin.All, "head") with
            {
                Expect = DoneBySix,
            },
            Noon,
            Noon,
            []
        );
        for (var now = Noon; now < Noon.AddDays(1); now = now.AddHours(1))
        {
            if (now == Noon.AddHours(doneAtHour))
                job = job with
                {
                    LastOutcomes = [new(new(job.Name, Noon.AddHours(14), ""), Outcome.Succeeded, "", now)],
                };
            var deadline = SlaRules.FindLastDeadline(job.Definition, now)!.Value;
            Evaluate(
                job with
                {
                    SlaDueTime = SlaRules.FindRequiredDueTime(
                        job,
                        deadline,
                        new[] { parent }.ToDictionary(p => p.Name)
                    ),
                },
                now
            );
        }

        Assert.Equal(kinds, RaisedKinds);
        Assert.All(raised.Take(1), alert => Assert.Equal(Noon.AddHours(17), alert.At));
    }

    [Theory]
    [InlineData("skip skip", "")]
    [InlineData("skip skip ok skip skip", "")]
    [InlineData("skip skip skip skip skip skip", "skipped")]
    [InlineData("replace replace replace ok", "skipped recovered")]
    [InlineData("kill kill kill", "")]
    public void Three_overlaps_in_a_row_raise_an_alert(string ends, string kinds)
    {
        var job = JobWithSla("@hourly", Expectations.None);
        foreach (var (i, word) in ends.Split(' ').Index())
        {
            var (outcome, reason) = word switch
            {
                "skip" => (Outcome.Skipped, "overlap: j.20260302T120000Z was still open"),
                "replace" => (Outcome.Cancelled, "replaced by j.20260302T120000Z"),
                "kill" => (Outcome.Cancelled, "killed"),
                _ => (Outcome.Succeeded, ""),
            };
            var due = Noon.AddHours(i + 1);
            Evaluate(
                job = job with
                {
                    LastOutcomes =
                    [
                        new(ExecutionId.Scheduled(job.Name, due), outcome, reason, due),
                        .. job.LastOutcomes.Take(4),
                    ],
                },
                due
            );
        }

        Assert.Equal(kinds, RaisedKinds);
    }

    [Theory]
    [InlineData(Outcome.Succeeded, "")]
    [InlineData(null, "overdue")]
    public void After_an_edit_only_a_run_that_was_due_can_be_overdue(Outcome? outcome, string kinds)
    {
        var due = Noon.AddHours(14);
        var deadline = Noon.AddHours(17);
        var job = JobWithSla("0 3 * * *", DoneBySix) with
        {
            UpdatedAt = Noon.AddHours(16),
            UnfinishedDueTimes = outcome is null ? [due] : [],
        };
        if (outcome is { } ended)
            job = job with { LastOutcomes = [new(ExecutionId.Scheduled(job.Name, due), ended, "", due)] };

        Evaluate(
            job with
            {
                SlaDueTime = SlaRules.FindRequiredDueTime(job, deadline, new Dictionary<JobId, JobAlertFacts>()),
            },
            deadline
        );

        Assert.Equal(kinds, RaisedKinds);
    }

    [Theory]
    [InlineData("0 2 * * *", "03:00", 3600)]
    [InlineData("50 59 1 * * *", "02:45", 2710)]
    [InlineData("0 22 * * *", "06:00", 7 * 3600)]
    public void A_deadline_in_a_DST_gap_keeps_its_offset_from_the_due_time(string schedule, string doneBy, int seconds)
    {
        Assert.True(DayTime.TryParse(doneBy, out var time));
        var job = BerlinJobWithSla(schedule, new Expectations { DoneBy = time });

        var deadline = SlaRules
            .FindLastDeadline(job.Definition, new DateTimeOffset(2026, 3, 29, 12, 0, 0, default))!
            .Value;

        Assert.Equal(
            deadline.AddSeconds(-seconds),
            SlaRules.FindRequiredDueTime(job, deadline, new Dictionary<JobId, JobAlertFacts>())
        );
        Assert.Equal(28, SlaRules.FindLastDeadline(job.Definition, deadline.AddSeconds(-1))!.Value.Day);
    }

    [Fact]
    public void A_dependent_job_inherits_the_common_time_zone_of_its_upstream_jobs()
    {
        var step = new JobAlertFacts(
            Story.DependentJob(AfterOn.Success, AfterJoin.All, "head") with
            {
                Expect = DoneBySix with { TimeZone = null },
            },
            Noon,
            Noon,
            []
        );
        var head = BerlinJobWithSla("0 2 * * *", Expectations.None);

        Assert.True(SlaRules.InheritsUpstreamTimeZone(step.Definition));
        Assert.Equal(
            "Europe/Berlin",
            SlaRules.FindCommonTimeZone([step, head, JobWithSla("@manually", Expectations.None)])
        );
        Assert.Null(SlaRules.FindCommonTimeZone([head, JobWithSla("0 2 * * *", Expectations.None)]));
    }

    [Fact]
    public void A_paused_job_is_never_overdue_and_removing_the_SLA_closes_its_alert()
    {
        var job = JobWithSla("0 2 * * *", DoneBySix);
        var deadline = Noon.AddHours(17);
        Assert.Null(
            SlaRules.FindRequiredDueTime(job with { IsPaused = true }, deadline, new Dictionary<JobId, JobAlertFacts>())
        );

        Evaluate(job with { SlaDueTime = Noon.AddHours(14) }, deadline);
        Evaluate(JobWithSla("0 2 * * *", Expectations.None), deadline);

        Assert.Equal(
            ("overdue recovered", true, "its SLA was removed"),
            (RaisedKinds, raised[1].IsClosed, raised[1].Cause)
        );
        Assert.Empty(state.StatesBySubject["j"].Open);
    }

    private static JobAlertFacts JobWithSla(string schedule, Expectations expect) =>
        new(Story.Definition(schedule) with { Expect = expect }, Noon, Noon, []);

    private static JobAlertFacts BerlinJobWithSla(string schedule, Expectations expect) =>
        new(
            Story.Definition(schedule) with
            {
                Schedule = ScheduleParser.Parse(schedule, "Europe/Berlin", JobId.Parse("j")),
                Expect = expect,
            },
            Noon,
            Noon,
            []
        );

    private static RunTimes CreateRunTimes(JobAlertFacts job, int hour, int? delay, int? length, DateTimeOffset now)
    {
        var id = ExecutionId.Scheduled(job.Name, Noon.AddHours(hour));
        DateTimeOffset? started = delay is null ? null : id.Due.AddSeconds(delay.Value);
        var result = length is null
            ? null
            : new AttemptResult(Outcome.Succeeded, 0, "", started, started!.Value.AddSeconds(length.Value));
        var attempt = new AttemptView(new AttemptId(id, "a", 1), AttemptState.Running, id.Due, started, result);
        return RunTimes.FromExecution(
            new ExecutionView(id, Trigger.Schedule, 1, [attempt]) { Outcome = result?.Outcome },
            job.Definition,
            now
        );
    }

    private static JobAlertFacts ToAlertFacts(JobState job, IEnumerable<JobEvent> events) =>
        new(job.Definition, job.CreatedAt, job.UpdatedAt, job.Last)
        {
            RecentFailures =
            [
                .. events.Where(e => e.Job == job.Name).Select(RunFailure.FromEvent).OfType<RunFailure>(),
            ],
        };

    private void Evaluate(Story story) => Evaluate(ToAlertFacts(story.Job, story.Events), story.Now);

    /// <summary>Returns the run as the history has it: the expected start is the end of the wait.</summary>
    private static ExecutionView RunAfterWait(Story story, int seconds)
    {
        story.Now = story.Now.AddSeconds(1);
        story.Run($"m{story.Events.Count}");
        var id = story.Job.Open[0].Attempts[0].Id;
        story.Now = story.Now.AddSeconds(seconds);
        var result = new AttemptResult(Outcome.Succeeded, 0, "", story.Now, story.Now);
        story.FinishWith(id, result);
        var attempt = new AttemptView(id, AttemptState.Ended, story.Now, story.Now, result);
        return new ExecutionView(id.Execution, Trigger.Manual, 1, [attempt]) { Outcome = result.Outcome };
    }

    private void EvaluateFinishedRun(Story story, ExecutionView run)
    {
        var job = new JobAlertFacts(story.Job.Definition, story.Job.CreatedAt, story.Job.UpdatedAt, story.Job.Last);
        Evaluate(job with { RunTimings = [.. RunTimes.FromHistory([run], job, story.Now)] }, story.Now);
    }

    private void Evaluate(JobAlertFacts job, DateTimeOffset now)
    {
        var found = JobAlerts.Evaluate(job, state.StatesBySubject.GetValueOrDefault(job.Name.Value), Noon, now);
        raised.AddRange(found.Alerts);
        state.Apply(found with { Alerts = [] });
        Assert.True(
            JobAlerts.Evaluate(job, state.StatesBySubject.GetValueOrDefault(job.Name.Value), Noon, now).IsEmpty,
            "A new scheduler would tell it again."
        );
    }
}
