using CsCheck;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>The test clock starts at noon on Monday 2026-03-02.</summary>
public sealed class CalendarPlanningSpec
{
    private static readonly CalendarId Name = CalendarId.Parse("c");
    private static readonly CalendarDefinition Weekends = new()
    {
        Name = Name,
        Weekly = [DayOfWeek.Saturday, DayOfWeek.Sunday],
    };

    private static readonly DateTimeOffset Friday = new(2026, 3, 6, 0, 0, 0, TimeSpan.Zero);

    // A calendar that excludes the minute from 12:01 to 12:02.
    private static readonly CalendarDefinition OneMinuteWindow = new()
    {
        Name = Name,
        Windows =
        [
            new CalendarWindow(
                ScheduleParser.Parse("@at 2026-03-02T12:01:00Z", null, JobId.Parse("c")),
                TimeSpan.FromMinutes(1)
            ),
        ],
    };

    [Fact]
    public void Skips_an_excluded_due_time_and_records_the_reason()
    {
        var story = new Story().SetCalendars(OneMinuteWindow);
        story.Put(JobWithCalendar("@every 20s"));
        for (var t = 0; t <= 130; t++)
            FinishDueAttempts(story.At(t).Plan());

        Assert.Equal([20.0, 40, 120, 140], story.Planned.Select(p => Story.Seconds(p.Execution.Due)));
        Assert.All(story.Skips, s =>
            Assert.Equal("calendar 'c': its window from 2026-03-02T12:01:00Z, 1m long", s.Reason)
        );
        Assert.Equal(
            [60.0, 80, 100],
            story
                .Skips.SelectMany(s => DueTimes.Between(story.Job.Definition, s.After, s.Through))
                .Select(Story.Seconds)
        );
    }

    [Fact]
    public void Plans_or_skips_each_due_time_once_for_any_window_length() =>
        Gen.Select(Gen.Int[1, 7], Gen.Int[1, 29])
            .Seeded()
            .Sample(
                (every, seconds) =>
                {
                    var window = new CalendarWindow(
                        ScheduleParser.Parse("@every 30s", null, JobId.Parse("c")),
                        TimeSpan.FromSeconds(seconds)
                    );
                    var story = new Story { ArmAhead = TimeSpan.Zero }.SetCalendars(
                        new CalendarDefinition { Name = Name, Windows = [window] }
                    );
                    story.Put(JobWithCalendar($"@every {every}s"));
                    for (var t = 0; t <= 60; t += 3)
                        FinishDueAttempts(story.At(t).Plan());

                    var due = DueTimes
                        .Between(story.Job.Definition, Story.Noon, Story.Noon.AddSeconds(60))
                        .ToLookup(d => story.Job.Definition.WhyExcluded(d) is null);
                    Assert.Equal(due[true], story.Planned.Select(p => p.Execution.Due));
                    Assert.Equal(
                        due[false],
                        story.Skips.SelectMany(s => DueTimes.Between(story.Job.Definition, s.After, s.Through))
                    );
                },
                iter: 200
            );

    [Fact]
    public void Moves_a_due_time_to_the_next_working_day()
    {
        var story = new Story { Now = Friday }.SetCalendars(Weekends);
        story.Put(JobWithCalendar("0 9 7 * *") with { OnExcluded = OnExcluded.Next });

        Assert.Equal(new DateTimeOffset(2026, 3, 9, 9, 0, 0, TimeSpan.Zero), story.Job.NextDue);
    }

    [Fact]
    public void A_moved_due_time_merges_with_one_at_the_same_time()
    {
        var story = new Story { Now = Friday }.SetCalendars(Weekends);
        story.Put(JobWithCalendar("0 9 * * *") with { OnExcluded = OnExcluded.Next });

        var due = DueTimes.Between(story.Job.Definition, Friday, Friday.AddDays(5)).Select(d => d.Day);
        Assert.Equal([6, 9, 10], due);
    }

    [Fact]
    public void Never_catches_up_excluded_due_times()
    {
        var story = new Story { Now = Friday }.SetCalendars(Weekends);
        story.Put(
            JobWithCalendar("0 * * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromDays(30)),
            }
        );
        story.Now = Friday.AddDays(3).AddHours(2).AddMinutes(30);
        story.Plan();

        Assert.All(story.Planned, p => Assert.DoesNotContain(p.Execution.Due.DayOfWeek, Weekends.Weekly));
        Assert.Equal(24 - 1 + 3, story.Planned.Count());
        Assert.Equal(["calendar 'c': Saturday", "calendar 'c': Sunday"], story.Skips.Select(s => s.Reason));
    }

    [Fact]
    public void Runs_the_latest_misfire_that_no_calendar_excludes()
    {
        var story = new Story { Now = Friday }.SetCalendars(Weekends);
        story.Put(
            JobWithCalendar("0 * * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.Latest, TimeSpan.FromDays(30)),
            }
        );
        story.Now = Friday.AddDays(2).AddHours(5).AddMinutes(30);
        story.Plan();

        Assert.Equal(Friday.AddHours(23), Assert.Single(story.Planned).Execution.Due);
        Assert.Equal(
            [true, false, false],
            story.Skips.Select(s => s.Reason.StartsWith("misfire", StringComparison.Ordinal))
        );
    }

    // A machine that sleeps from Friday evening still runs Friday's attempt, because excluded due times do not
    // supersede it.
    [Fact]
    public void An_unstarted_attempt_stays_valid_until_the_next_non_excluded_due_time()
    {
        var story = new Story { Now = Friday }.SetCalendars(Weekends);
        story.Put(
            JobWithCalendar("0 18 * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.Latest, TimeSpan.FromDays(5)),
            }
        );

        Assert.Equal(
            Friday.AddDays(3).AddHours(18),
            Misfires.GetLatestAllowedStart(story.Job.Definition, Friday.AddHours(18))
        );
    }

    [Fact]
    public void Does_not_rerun_a_lost_attempt_whose_due_time_became_excluded()
    {
        var story = new Story { Nodes = [Story.Node("a", 1), Story.Node("b", 2)] }.SetCalendars(
            OneMinuteWindow with
            {
                Windows = [],
            }
        );
        story.Put(
            JobWithCalendar("0 12 * * *") with
            {
                Schedule = ScheduleParser.Parse("@at 2026-03-02T12:01:30Z", null, JobId.Parse("j")),
                OnLost = OnLost.Rerun,
            }
        );
        story.At(80).Plan();
        var armed = Assert.Single(story.Job.Open).Attempts[0].Id;
        story.SetCalendars(OneMinuteWindow);
        story.At(90).RemoveNode(armed.Node);

        Assert.Equal(Outcome.Lost, Assert.Single(story.EndedExecutions).Outcome);
        Assert.DoesNotContain(story.Events, e => e is JobEvent.AttemptPlanned);
    }

    [Fact]
    public void A_new_node_does_not_join_a_lost_execution_whose_due_time_became_excluded()
    {
        var story = new Story { Nodes = [Story.Node("a", 1), Story.Node("b", 2)] };
        story.SetCalendars(OneMinuteWindow with { Windows = [] });
        var job = JobWithCalendar("@at 2026-03-02T12:01:30Z");
        story.Put(job with { Target = job.Target with { Nodes = null } });
        story.At(80).Plan().At(89.5).RemoveNode("a");
        story.SetCalendars(OneMinuteWindow);

        story.Nodes.Add(Story.Node("c", 3));
        story.ApplyRule(d => NodeGroups.HandleNodesArrived(d, ["c"]));
        story.DisarmAll();

        Assert.Equal(Outcome.Lost, Assert.Single(story.EndedExecutions).Outcome);
        Assert.DoesNotContain(story.Events, e => e is JobEvent.AttemptPlanned);
    }

    [Fact]
    public void Does_not_repeat_a_declined_rerun_whose_due_time_became_excluded()
    {
        var story = new Story { Nodes = [Story.Node("a", 1), Story.Node("b", 2)] };
        story.SetCalendars(OneMinuteWindow with { Windows = [] });
        story.Put(JobWithCalendar("@at 2026-03-02T12:01:30Z") with { OnLost = OnLost.Rerun });
        var lost = Assert.Single(story.At(80).Plan().Job.Open).Attempts[0].Id;
        story.At(89.5).RemoveNode(lost.Node);
        var rerun = story.Job.Open[0].Attempts.Single(a => a.Id.Number == 2).Id;
        story.SetCalendars(OneMinuteWindow);

        story
            .At(90)
            .FinishWith(rerun, new(Outcome.Skipped, null, StoredReason.FormatDeclined(rerun.Node), null, story.Now));

        Assert.Empty(story.Job.Open);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_due_time_in_doubt_that_never_started_follows_a_changed_calendar(bool nodeReturnsFirst)
    {
        var story = new Story().SetCalendars(OneMinuteWindow with { Windows = [] });
        story.Put(JobWithCalendar("@at 2026-03-02T12:01:30Z"));
        var doubtful = Assert.Single(story.At(80).Plan().Job.Open).Attempts[0];
        story.At(89.5).ApplyRule(d => AttemptResultRules.HandleNodeLeaving(d, doubtful.On));
        story.Nodes[0] = Story.Node(doubtful.Id.Node, 2);
        story.ApplyRule(d => AttemptResultRules.HandleNodeGone(d, doubtful.On, null, InDoubtPolicy.KeepAllOpen));

        if (nodeReturnsFirst)
            story.ApplyRule(d => AttemptResultRules.HandleNodeRestarted(d, doubtful.On, _ => false));
        story.SetCalendars(OneMinuteWindow);
        story.ApplyRule(d =>
        {
            if (nodeReturnsFirst)
                AttemptResultRules.HandleRevocationConfirmed(d, doubtful.Id);
            else
                AttemptResultRules.HandleNodeRestarted(d, doubtful.On, _ => false);
        });

        Assert.Empty(story.Job.Open);
        Assert.Equal(Outcome.Cancelled, Assert.Single(story.EndedExecutions).Outcome);
    }

    [Fact]
    public void A_calendar_change_during_a_pause_does_not_prevent_catch_up()
    {
        var story = new Story().SetCalendars(new CalendarDefinition { Name = Name });
        story.Put(
            JobWithCalendar("0 13 * * *") with
            {
                Misfire = new MisfirePolicy(CatchUp.Latest, TimeSpan.FromHours(8)),
            }
        );
        story.Pause();
        story.At(2 * 3600).SetCalendars(new CalendarDefinition { Name = Name, Dates = [new DateOnly(2026, 12, 25)] });

        story.At(3 * 3600).Resume();

        Assert.Equal([3600.0], story.Planned.Select(p => Story.Seconds(p.Execution.Due)));
    }

    [Fact]
    public void Rejects_an_unknown_calendar_and_names_it()
    {
        var story = new Story();

        var refused = Assert.IsType<JobReply.Refused>(story.Send(new JobCommand.Put(JobWithCalendar("@every 20s"))));

        Assert.Contains("'c', which does not exist", refused.Reason, StringComparison.Ordinal);
        Assert.Null(story.State);
    }

    [Fact]
    public void Revokes_newly_excluded_attempts_and_records_the_skip()
    {
        var story = new Story().SetCalendars(new CalendarDefinition { Name = Name });
        story.Put(JobWithCalendar("@every 5s"));
        Assert.Equal([5.0, 10, 15], story.OpenDueTimes);
        var window = new CalendarWindow(
            ScheduleParser.Parse("@at 2026-03-02T12:00:10Z", null, JobId.Parse("c")),
            TimeSpan.FromSeconds(3)
        );

        story.At(1).SetCalendars(new CalendarDefinition { Name = Name, Windows = [window] });
        Assert.True(story.Job.IsRevoking);
        story.DisarmAll();
        story.At(10).Plan();

        Assert.Equal([5.0, 15, 20, 25], story.OpenDueTimes);
        Assert.Contains("calendar 'c'", Assert.Single(story.Skips).Reason, StringComparison.Ordinal);
        Assert.Single(story.Events.OfType<JobEvent.CalendarsChanged>());
    }

    [Fact]
    public void Plans_a_future_due_time_when_its_exclusion_is_removed()
    {
        var story = new Story().SetCalendars(OneMinuteWindow);
        story.At(45).Put(JobWithCalendar("@every 20s"));
        Assert.Empty(story.Skips);
        Assert.Equal(
            Story.Noon.AddSeconds(60),
            Planning.GetNextPlanningTime(
                story.Job,
                story.Job.NextDue,
                new PlanningContext(story.Now, story.ArmAhead, TimeSpan.Zero, story.Nodes)
            )
        );

        story.At(50).SetCalendars(new CalendarDefinition { Name = Name });

        Assert.Equal([60.0], story.OpenDueTimes);
        Assert.Empty(story.Skips);
    }

    [Fact]
    public void Ignores_calendar_changes_that_do_not_affect_the_job()
    {
        var story = new Story().SetCalendars(OneMinuteWindow);
        story.Put(JobWithCalendar("@every 5s"));
        var before = story.Events.Count;

        story
            .At(1)
            .SetCalendars(
                OneMinuteWindow with
                {
                    Description = "maintenance",
                },
                new CalendarDefinition { Name = CalendarId.Parse("other"), Weekly = [DayOfWeek.Monday] }
            );

        Assert.Equal(
            before,
            story.Events.OfType<JobEvent>().Count(e => e is not JobEvent.ExecutionPlanned { At.Second: 1 })
        );
        Assert.False(story.Job.IsRevoking);
    }

    [Fact]
    public void Adding_a_label_that_matches_a_blackout_revokes_armed_attempts()
    {
        var freeze = OneMinuteWindow with
        {
            Blackout = new Blackout(Story.Definition("@daily").Labels.Add("team", "billing")),
        };
        var story = new Story().SetCalendars(freeze);
        var job = Story.Definition("@every 5s");
        story.At(57).Put(job);
        Assert.Equal([60.0, 65, 70], story.OpenDueTimes);

        story.Put(job with { Labels = job.Labels.Add("team", "billing") });
        story.DisarmAll();
        story.At(71).Plan();

        Assert.Empty(story.Job.Open);
        Assert.Equal(
            3,
            story.Skips.SelectMany(s => DueTimes.Between(story.Job.Definition, s.After, s.Through)).Count()
        );
        Assert.All(story.Skips, s => Assert.StartsWith("blackout 'c'", s.Reason, StringComparison.Ordinal));
    }

    [Fact]
    public void The_catch_up_after_a_swap_with_cron_skips_excluded_due_times()
    {
        var story = new Story { ArmAhead = TimeSpan.Zero }.SetCalendars(OneMinuteWindow);
        story.Put(JobWithCalendar("@every 30s"));

        story.At(155).ApplyRule(decision => CronSwaps.CatchUp(decision, cronStoppedAt: Story.Noon));

        Assert.Equal([30.0, 120, 150], story.OpenDueTimes);
        Assert.False(Assert.Single(story.Skips).IsUnintended);
    }

    [Fact]
    public void A_calendar_change_does_not_apply_to_past_due_times()
    {
        var story = new Story().SetCalendars(new CalendarDefinition { Name = Name });
        story.Nodes.Clear();
        story.Put(JobWithCalendar("@every 5s"));
        story.At(6).SetCalendars(new CalendarDefinition { Name = Name, Weekly = [DayOfWeek.Monday] });

        Assert.Equal("a calendar of the job was changed before it could start", story.Skips.First().Reason);
        Assert.Equal(Story.Noon.AddSeconds(6), story.Skips.First().Through);
        story.At(12).Plan();
        Assert.Equal("calendar 'c': Monday", Assert.Single(story.Skips.Skip(1)).Reason);
    }

    [Fact]
    public void A_dependent_job_runs_only_for_non_excluded_due_times()
    {
        var story = new Story().SetCalendars(OneMinuteWindow);
        story.Put(Story.DependentJob(AfterOn.Success, AfterJoin.All, "a") with { Calendars = [Name] });

        story.At(65).ReceiveUpstreamResult("a", 60);
        story.ReceiveUpstreamResult("a", 65, suffix: "m1", number: 2);

        Assert.Equal("m1", Assert.Single(story.Planned).Execution.Suffix);
        Assert.StartsWith(
            "calendar 'c'",
            Assert.Single(story.Events.OfType<JobEvent.JoinSkipped>()).Reason,
            StringComparison.Ordinal
        );
    }

    private static void FinishDueAttempts(Story story)
    {
        foreach (
            var id in story
                .Job.Open.Where(o => o.Due <= story.Now)
                .SelectMany(o => o.Attempts)
                .Select(a => a.Id)
                .ToList()
        )
            story.Finish(id, Outcome.Succeeded);
    }

    private static JobDefinition JobWithCalendar(string schedule) =>
        Story.Definition(schedule) with
        {
            Calendars = [Name],
        };
}
