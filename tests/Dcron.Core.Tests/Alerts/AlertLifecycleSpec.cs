using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;
using static Dcron.Core.Tests.Alerts.AlertStory;

namespace Dcron.Core.Tests.Alerts;

/// <summary>Thresholds, flap damping, reminders, and when a channel sees an alert fire and resolve.</summary>
public sealed class AlertLifecycleSpec
{
    [Theory]
    [InlineData(null, 0, "FSFS", "1 c: j failed", "2 c: j recovered", "3 c: j failed", "4 c: j recovered")]
    [InlineData(3, 0, "FFSFFS")]
    [InlineData(3, 0, "FFKFFS", "4 c: j failed", "6 c: j recovered")]
    [InlineData(8, 0, "FFFFFFFFF", "8 c: j failed")]
    [InlineData(null, 3, "FSFSFSSSS", "1 c: j failed", "9 c: j recovered")]
    [InlineData(null, 3, "FS...F", "1 c: j failed", "5 c: j recovered", "6 c: j failed")]
    [InlineData(2, 2, "FFSFS..F", "2 c: j failed", "7 c: j recovered")]
    public void A_failure_threshold_delays_the_alert_and_flap_damping_delays_its_recovery(
        int? afterFailures,
        int keepMinutes,
        string runs,
        params string[] sent
    )
    {
        var alerts = new AlertOptions
        {
            AfterFailures = afterFailures,
            KeepFiringFor = TimeSpan.FromMinutes(keepMinutes),
        };

        Assert.Equal(sent, new AlertStory(Channel("c")).Edit(job => job with { Alerts = alerts }).Play(runs).Sent);
    }

    [Fact]
    public void An_automatic_pause_alert_fires_until_resume_even_after_a_success()
    {
        var story = new AlertStory(Channel("c")).Play("F");
        story.Job = story.Job! with
        {
            IsPaused = true,
            AutomaticPause = new Pause(story.Now, "it failed") { By = Pause.FailureGuardAuthor },
        };
        story.Play(".S");

        // An operator's pause replaces the automatic one.
        story.Job = story.Job with { AutomaticPause = null };
        story.Play(".");
        story.Job = story.Job with { IsPaused = false };

        Assert.Equal(["1 c: j failed", "2 c: j was paused automatically", "5 c: j was resumed"], story.Play(".").Sent);
        Assert.Equal("failure guard: it failed", story.Messages[1].Alerts[0].Cause);
    }

    [Theory]
    [InlineData("SF", true)]
    [InlineData("FK", true)]
    [InlineData("FS", false)]
    public void A_failing_job_fires_again_when_it_returns_from_the_trash(string runs, bool fires)
    {
        var story = new AlertStory(Channel("c")).Play(runs);
        var job = story.Job!;
        story.Job = null;
        var before = story.Play(".").Messages.Count;

        story.Job = job with { CreatedAt = story.Now };

        Assert.Equal(fires ? ["4 c: j failed", "6 c: j recovered"] : [], story.Play("..S.").Sent.Skip(before));
    }

    [Fact]
    public void The_recovery_for_a_run_marked_as_succeeded_says_who_marked_it_and_why()
    {
        var story = new AlertStory(Channel("c")).Play("F");
        var failed = story.Job!.LastOutcomes[0];
        var reason = StoredReason.FormatMarkedSucceeded("ada", "loaded manually");
        story.Job = story.Job with
        {
            LastOutcomes =
            [
                new(failed.Execution with { Suffix = "s1" }, Outcome.Succeeded, reason, story.Now.AddSeconds(1)),
                failed,
            ],
        };

        var recovery = Assert.Single(story.Play(".").Messages[1].Alerts);

        Assert.Equal("marked as succeeded by ada: loaded manually", recovery.Cause);
        Assert.Equal(
            2,
            AlertFormatter.GroupByReason([recovery, recovery with { Subject = "other", Cause = "after 1m" }]).Count
        );
    }

    [Fact]
    public void An_alert_kept_open_by_keepFiringFor_says_why_it_still_fires()
    {
        var story = new AlertStory()
            .Edit(job => job with { Alerts = new AlertOptions { KeepFiringFor = TimeSpan.FromMinutes(9) } })
            .Play("FS");

        var shown = Assert.Single(
            AlertsShown.FromState(story.State, story.Policy, new ShowAlerts([], "", "", 1), story.Now).Open
        );

        Assert.Equal(
            $"exit code 1; this ended at {Instants.Format(story.Now)}, and alerts.keepFiringFor delays the recovery",
            shown.Cause
        );
    }

    [Fact]
    public void Flapping_faster_than_the_group_wait_sends_one_alert_and_one_recovery()
    {
        var story = new AlertStory(AlertStory.Channel("mail"));
        story.Policy = story.Policy with { GroupWait = TimeSpan.FromMinutes(3) };

        story.Play(string.Concat(Enumerable.Repeat("FS", 20)) + "SSSS");

        Assert.Equal(["19 mail: j failed", "43 mail: j recovered"], story.Sent);
    }

    [Fact]
    public void Each_channel_has_its_own_reminder_interval_and_history_omits_reminders()
    {
        var story = new AlertStory(Channel("mail"), Channel("pager", repeat: 3)).Play("FFFFFFFS...");

        Assert.Equal(
            [
                "1 mail: j failed",
                "1 pager: j failed",
                "4 pager: Reminder: j failed",
                "7 pager: Reminder: j failed",
                "8 mail: j recovered",
                "8 pager: j recovered",
            ],
            story.Sent
        );
        Assert.Equal(2, story.State.Alerts.Count);
    }

    [Fact]
    public void Reminders_do_not_pile_up_in_quiet_hours()
    {
        var story = new AlertStory(
            Channel("c", repeat: 2) with
            {
                QuietHours = QuietHours.Parse("12:02-12:10", "UTC"),
            }
        ).Play("F.........");

        Assert.Equal(["1 c: j failed", "10 c: Reminder: j failed"], story.Sent);
        Assert.Single(story.Messages[1].Alerts);
    }

    [Fact]
    public void An_alert_fires_without_a_channel_and_reaches_a_channel_added_later()
    {
        var story = new AlertStory().Play("FSF");
        Assert.Single(story.State.StatesBySubject["j"].Open);

        story.Policy = story.Policy with { Channels = [Channel("c")] };

        Assert.Equal(["4 c: j failed", "6 c: j recovered"], story.Play(".FS").Sent);
    }

    [Fact]
    public void An_alert_of_an_earlier_release_is_not_repeated_but_is_resolved()
    {
        var story = new AlertStory(Channel("c"));
        story.Store(
            new AlertEntry
            {
                Watches = [new Watch("j", Story.Noon, [new Alert(AlertKind.Failed, "j", Story.Noon, "exit code 1")])],
            }
        );

        Assert.Equal(["3 c: j recovered"], story.Play(".FS").Sent);
    }

    [Fact]
    public void A_channel_gets_the_recovery_of_a_job_that_no_longer_matches_it()
    {
        var story = new AlertStory(Channel("c") with { RequiredLabels = [new JobLabel("team", "a")] })
            .Edit(job => job with { Labels = job.Labels.Add("team", "a") })
            .Play("F")
            .Edit(job => job with { Labels = job.Labels.SetItem("team", "b") })
            .Play("SF");

        Assert.Equal(["1 c: j failed", "2 c: j recovered"], story.Sent);
    }

    [Fact]
    public void Deleting_a_failing_job_closes_its_alerts()
    {
        var story = new AlertStory(Channel("c")).Play("F");
        story.Job = null;

        Assert.Equal(["1 c: j failed", "2 c: The alerts of j were closed"], story.Play("..").Sent);
        Assert.Equal(
            (AlertKind.Recovered, "the job was deleted"),
            (story.Messages[1].Alerts[0].Kind, story.Messages[1].Alerts[0].Cause)
        );
    }

    [Fact]
    public void An_alert_carries_the_description_and_the_runbook()
    {
        var story = new AlertStory(Channel("c"))
            .Edit(job => job with { Description = "Pays\nwages", Runbook = "https://example.org/pay" })
            .Play("F");

        Assert.Equal(
            ("Pays wages", "https://example.org/pay"),
            (story.Messages[0].Alerts[0].Description, story.Messages[0].Alerts[0].Runbook)
        );
    }

    [Theory]
    [InlineData("@daily", 2, 4, 1000, false)]
    [InlineData("* * * * *", 2, 5, 301, false)]
    [InlineData("@daily", 2, 5, 303, true)]
    [InlineData("@daily", 3600, 99, 10_000, false)]
    [InlineData("@daily", 3600, 99, 10_801, true)]
    [InlineData("*/10 * * * *", 0, 0, 1190, false)]
    [InlineData("*/10 * * * *", 0, 0, 1801, true)]
    [InlineData("*/10 * * * *", 900, 1, 1801, false)]
    [InlineData("@every 1s", 0, 0, 59, false)]
    public void The_default_duration_limit_derives_from_the_longest_successful_run_or_the_schedule(
        string schedule,
        int longest,
        int samples,
        int length,
        bool isTooLong
    )
    {
        var durations = new Durations(null, TimeSpan.FromSeconds(longest), samples);

        Assert.Equal(
            isTooLong,
            DefaultDurationLimit.GetBreachReason(
                Story.Definition(schedule),
                durations,
                TimeSpan.FromSeconds(length),
                Story.Noon
            )
                is not null
        );
    }

    [Fact]
    public void A_firing_alert_reaches_the_new_team_of_a_relabelled_job()
    {
        var story = new AlertStory(
            Channel("a") with
            {
                RequiredLabels = [new("team", "a")],
            },
            Channel("b") with
            {
                RequiredLabels = [new("team", "b")],
            }
        );
        story.Edit(job => job with { Labels = job.Labels.SetItem("team", "a") }).Play("F");
        story.Edit(job => job with { Labels = job.Labels.SetItem("team", "b") }).Play("F");

        Assert.Equal("b", story.State.StatesBySubject["j"].Open.Single().Labels["team"]);
        Assert.Equal(
            ["1 a: j failed", "2 b: j failed", "3 a: j recovered", "3 b: j recovered"],
            story.Play("S").Sent.Order(StringComparer.Ordinal)
        );
        Assert.Equal("b", story.Messages[1].Alerts[0].Labels["team"]);
    }

    [Fact]
    public void A_late_success_of_an_earlier_manual_run_is_not_a_recovery()
    {
        var story = new AlertStory(Channel("c"));
        LastOutcome Manual(int dueAt, Outcome outcome) =>
            new(
                new ExecutionId(JobId.Parse("j"), Story.Noon.AddSeconds(dueAt), $"m{dueAt}"),
                outcome,
                "",
                story.Now.AddSeconds(1)
            );
        foreach (var (dueAt, outcome) in new[] { (2, Outcome.Failed), (1, Outcome.Succeeded), (3, Outcome.Succeeded) })
        {
            story.Job = story.Job! with { LastOutcomes = [Manual(dueAt, outcome), .. story.Job.LastOutcomes] };
            story.Play(".");
        }

        Assert.Equal(["1 c: j failed", "3 c: j recovered"], story.Sent);
    }

    [Fact]
    public void A_not_running_alert_keeps_firing_through_successes_and_failovers_until_its_cause_ends()
    {
        var story = new AlertStory(Channel("c"));
        story.Job = story.Job! with { CurrentProblem = new JobProblem(MissReason.NotStarted, "it has not started") };
        story.Play(".S").Job = story.Job with { CurrentProblem = null, IsProblemDetectionComplete = false };
        story.Play(".").Job = story.Job with { IsProblemDetectionComplete = true };

        Assert.Equal(["1 c: j is not running", "4 c: j recovered"], story.Play(".").Sent);
        Assert.StartsWith(
            "it has not started. If 'dcron doctor'",
            story.Messages[0].Alerts[0].Cause,
            StringComparison.Ordinal
        );
    }

    // The alert advises a kill, which would hit the next run.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_failover_only_a_hung_job_recovers_as_soon_as_a_hang_is_ruled_out(bool wasHung)
    {
        var story = new AlertStory(Channel("c"));
        var problem = new JobProblem(wasHung ? MissReason.Hung : MissReason.NotStarted, "it is stuck");
        story.Job = story.Job! with { CurrentProblem = problem };
        story.Play(".").Job = story.Job with { CurrentProblem = null, IsProblemDetectionComplete = false };
        story.Play("..").Job = story.Job with { IsHangRuledOut = true };

        string[] recovery = wasHung ? ["4 c: j recovered"] : [];
        Assert.Equal(["1 c: j is not running", .. recovery], story.Play("S").Sent);
    }

    [Fact]
    public void After_a_failover_a_misfire_replaces_the_advice_to_kill_a_run_that_has_ended()
    {
        var story = new AlertStory(Channel("c"));
        story.Job = story.Job! with { CurrentProblem = new JobProblem(MissReason.Hung, "it has not finished") };
        story.Play(".");
        var due = ExecutionId.Scheduled(JobId.Parse("j"), story.Now);
        story.Job = story.Job with
        {
            CurrentProblem = null,
            IsProblemDetectionComplete = false,
            IsHangRuledOut = true,
            LastOutcomes = [new LastOutcome(due, Outcome.Skipped, "misfire: it was too late", story.Now.AddSeconds(1))],
        };

        var latest = story.Play(".").Messages[^1].Alerts[0];

        Assert.Equal((AlertKind.Skipped, MissReason.Misfire), (latest.Kind, latest.Reason));
    }

    [Fact]
    public void An_evaluation_timestamp_in_the_future_does_not_hide_later_failures()
    {
        var story = new AlertStory(Channel("c"));
        story.Store(new AlertEntry { Watches = [new Watch("j", Story.Noon.AddDays(1), [])] });

        Assert.Equal(["1 c: j failed"], story.Play("F").Sent);
    }

    [Fact]
    public void A_hung_run_alert_fires_until_the_run_ends_and_another_succeeds()
    {
        var story = new AlertStory(Channel("c"));
        var hung = ExecutionId.Scheduled(JobId.Parse("j"), Story.Noon);
        story.Job = story.Job! with
        {
            DurationStatistics = new Durations(null, TimeSpan.FromSeconds(4), 5),
            UnfinishedExecutionIds = [hung],
            RunTimings = [new RunTimes(hung, null, TimeSpan.Zero, TimeSpan.FromMinutes(6), Story.Noon)],
        };
        story.Play(".S");

        // Simulate a failover: the new scheduler does not know yet that the attempt has started.
        story.Job = story.Job with { RunTimings = [] };
        story.Play("S");
        story.Job = story.Job with { UnfinishedExecutionIds = [] };

        Assert.Equal(["1 c: j is taking too long", "4 c: j is back to its expected duration"], story.Play("S").Sent);
        Assert.Equal(
            "it was still running after 6m; its longest successful run took 4s",
            story.Messages[0].Alerts[0].Cause
        );
    }
}
