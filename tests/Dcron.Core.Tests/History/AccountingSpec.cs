using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Core.Tests.Executions.ExecutionSamples;

namespace Dcron.Core.Tests.History;

public sealed class AccountingSpec
{
    [Fact]
    public void Reports_the_outcome_of_each_due_time()
    {
        var recorded = Range([Recorded(1, "n1/1 Succeeded"), Recorded(2, "n1/1 Failed", "n1/2 Failed")], [Skip(2, 4)]);

        var entries = GetEntries(Job(open: Open(5)), recorded, from: 0, to: 8, now: 6);

        Assert.Equal(
            [
                "12:01 Succeeded n1 ",
                "12:02 Failed n1 n1 Failed",
                "12:03 Skipped - overlap",
                "12:04 Skipped - overlap",
                "12:05 Open n1 running",
                "12:06 Unknown - no record yet; it may still be written",
                "12:07 Pending - ",
                "12:08 Pending - ",
            ],
            Format(entries)
        );
        Assert.Equal(Id(2), entries[1].Execution);
    }

    [Fact]
    public void A_due_time_without_a_record_is_unknown() =>
        Assert.Equal(["12:01 Unknown - no record"], Format(GetEntries(Job(), Range(), 0, 1, now: 60)));

    [Fact]
    public void A_due_time_removed_by_retention_is_trimmed_rather_than_unknown() =>
        Assert.Equal(
            ["12:01 Trimmed - removed by history retention", "12:02 Unknown - no record"],
            Format(GetEntries(Job(), Range(trimmed: Noon.AddMinutes(1)), 0, 2, now: 60))
        );

    [Fact]
    public void The_range_excludes_its_start_and_includes_its_end() =>
        Assert.Equal(
            [Noon.AddMinutes(1), Noon.AddMinutes(2)],
            GetEntries(Job(), Range([Recorded(0, "n1/1 Failed"), Recorded(3, "n1/1 Failed")]), 0, 2, 0)
                .Select(e => e.Due)
        );

    [Fact]
    public void Before_the_last_edit_only_recorded_due_times_are_listed() =>
        Assert.Equal(
            ["12:01 Succeeded n1 ", "12:05 Skipped - overlap", "12:11 Unknown - no record"],
            Format(
                GetEntries(
                    Job(updatedAt: Noon.AddMinutes(10)),
                    Range([Recorded(1, "n1/1 Succeeded")], [Skip(2, 8, "*/5 * * * *")]),
                    0,
                    11,
                    now: 60
                )
            )
        );

    [Fact]
    public void Lists_executions_of_an_earlier_schedule() =>
        Assert.Equal(
            ["12:01 Lost n1 n1 Lost"],
            Format(GetEntries(Job("0 0 * * *"), Range([Recorded(1, "n1/1 Lost")]), 0, 59, 60))
        );

    [Fact]
    public void Due_times_of_a_paused_job_are_pending() =>
        Assert.Equal(
            ["12:01 Unknown - no record", "12:02 Pending - the job is paused", "12:03 Pending - the job is paused"],
            Format(GetEntries(Job(pause: new Pause(Noon.AddMinutes(1), "")), Range(), 0, 3, now: 2_000))
        );

    [Fact]
    public void A_due_time_that_was_still_unplanned_when_the_pause_began_names_the_pause() =>
        Assert.Equal(
            ["12:01 Unknown - no record", "12:02 Pending - the job is paused"],
            Format(GetEntries(Job(cursor: Noon.AddMinutes(1), pause: new(Noon.AddMinutes(5), "")), Range(), 0, 2, 9))
        );

    [Theory]
    [InlineData(1, 30)]
    [InlineData(70, 20)]
    public void A_running_execution_is_late_from_the_real_end_of_a_run_that_was_recorded_after_an_outage(
        int runSeconds,
        int lateSeconds
    )
    {
        var outageEnd = Noon.AddSeconds(90);
        var job = Job(open: Open(1) with { Attempts = [Open(1).Attempts[0] with { StartedAt = outageEnd }] });
        job = job with
        {
            Definition = job.Definition with { Overlap = OverlapPolicy.Queue },
            LastOutcomes = [new(Id(0), Outcome.Succeeded, "", outageEnd)],
        };
        var ahead = Attempt(Id(0), "n1/1 Succeeded");
        ahead = ahead with { Result = ahead.Result with { FinishedAt = Noon.AddSeconds(runSeconds) } };

        var entries = GetEntries(job, Range([new(Id(0), [ahead])]), -1, 1, 2);

        Assert.Equal(TimeSpan.FromSeconds(lateSeconds), entries[^1].Lateness);
    }

    [Fact]
    public void A_skipped_range_lists_its_due_times_as_moved_by_the_calendar()
    {
        // The calendar excludes Monday, so Monday's due time moves to today, a Tuesday.
        var calendar = new CalendarDefinition { Name = CalendarId.Parse("c"), Weekly = [DayOfWeek.Monday] };
        var job = Job("3 12 * * 1 | 5 12 * * 2");
        var moved = job with
        {
            Definition = (
                job.Definition with
                {
                    Calendars = [calendar.Name],
                    OnExcluded = OnExcluded.Next,
                }
            ).BindCalendars(CalendarCatalogue.Create(1, [calendar])),
        };

        Assert.Equal(
            ["12:03 Skipped - overlap", "12:05 Skipped - overlap"],
            Format(GetEntries(moved, Range(skips: [Skip(-2000, 8, "3 12 * * 1 | 5 12 * * 2")]), -2000, 9, now: 60))
        );
    }

    [Fact]
    public void A_rerun_due_time_shows_its_latest_outcome()
    {
        var failed = Recorded(1, "n1/1 Failed");
        var again = Attempt(Id(1, "m1"), "n1/1 Succeeded", Trigger.Backfill);
        var later = new RecordedExecution(
            again.Id.Execution,
            [again with { Result = again.Result with { FinishedAt = Noon.AddMinutes(9) } }]
        );

        Assert.Equal(["12:01 Succeeded n1 "], Format(GetEntries(Job(), Range([failed, later]), 0, 1, now: 60)));
    }

    [Fact]
    public void Omits_manual_runs() =>
        Assert.Empty(
            GetEntries(
                Job("@manually", open: Open(3, trigger: Trigger.Manual)),
                Range([new RecordedExecution(Id(1, "m1"), [Attempt(Id(1, "m1"), "n1/1 Failed", Trigger.Manual)])]),
                0,
                9,
                9
            )
        );

    [Fact]
    public void Uses_the_ID_suffix_to_tell_whether_a_dependent_run_follows_a_manual_or_scheduled_run()
    {
        var recorded = Range(
            [
                new RecordedExecution(Id(1), [Attempt(Id(1), "n1/1 Succeeded", Trigger.After)]),
                new RecordedExecution(Id(2, "m2"), [Attempt(Id(2, "m2"), "n1/1 Failed", Trigger.After)]),
            ],
            [Skip(0, 1, "after end", "misfire") with { Suffix = "m1" }, Skip(1, 2, "after end", "overlap")]
        );

        var entries = GetEntries(Job("@manually"), recorded, 0, 9, 9);

        Assert.Equal(
            ["12:01 Succeeded n1 ", "12:01 Skipped - misfire", "12:02 Skipped - overlap", "12:02 Failed n1 n1 Failed"],
            Format(entries)
        );
        Assert.Equal(["", "m1", "", "m2"], entries.Select(e => e.Suffix));
    }

    [Fact]
    public void A_backfill_determines_the_outcome_of_its_due_time() =>
        Assert.Equal(
            ["12:01 Succeeded n1 "],
            Format(
                GetEntries(
                    Job(),
                    Range(
                        [
                            new RecordedExecution(
                                Id(1, "b1"),
                                [Attempt(Id(1, "b1"), "n1/1 Succeeded", Trigger.Backfill)]
                            ),
                        ],
                        [Skip(0, 1)]
                    ),
                    0,
                    1,
                    9
                )
            )
        );

    [Fact]
    public void An_unfinished_execution_takes_precedence_over_a_history_record_and_a_record_over_a_skip() =>
        Assert.Equal(
            ["12:01 Open n1 armed", "12:02 Failed n1 n1 Failed"],
            Format(
                GetEntries(
                    Job(open: Open(1, AttemptState.Armed)),
                    Range([Recorded(1, "n2/1 Failed"), Recorded(2, "n1/1 Failed")], [Skip(0, 2)]),
                    0,
                    2,
                    9
                )
            )
        );

    [Theory]
    [InlineData("n1, n2", "n1/1 Succeeded", "n2/1 Succeeded")]
    [InlineData("n2", "n1/1 Succeeded", "n2/1 Failed")]
    [InlineData("n2", "n1/1 Skipped", "n2/1 Succeeded")]
    [InlineData("n2", "n3/1 TimedOut", "n2/1 TimedOut")]
    public void Lists_all_nodes_for_a_success_and_otherwise_the_node_that_determined_the_outcome(
        string nodes,
        params string[] attempts
    ) => Assert.Equal(nodes, Assert.Single(GetEntries(Job(), Range([Recorded(1, attempts)]), 0, 1, 9)).Node);

    [Fact]
    public void A_past_due_time_that_the_scheduler_has_not_planned_yet_is_pending() =>
        Assert.Equal(
            ["12:01 Unknown - no record", "12:02 Pending - waiting for a node or for the scheduler"],
            Format(GetEntries(Job(cursor: Noon.AddMinutes(1)), Range(), 0, 2, 9))
        );

    [Fact]
    public void Lists_a_skip_whose_schedule_can_no_longer_be_parsed() =>
        Assert.Contains(
            "12:05 Skipped - overlap (due times through here of '@fortnightly', which can no longer be read)",
            Format(GetEntries(Job("@manually"), Range(skips: [Skip(2, 5, "@fortnightly")]), 0, 9, 9))
        );

    [Fact]
    public void Clips_a_skip_to_the_requested_range() =>
        Assert.Equal(
            [Noon.AddMinutes(3), Noon.AddMinutes(4)],
            GetEntries(Job("@manually"), Range(skips: [Skip(-500, 500)]), 2, 4, 9).Select(e => e.Due)
        );

    [Fact]
    public void Rejects_a_range_with_too_many_due_times()
    {
        Assert.Equal(
            Accounting.MaxEntries,
            GetEntries(Job(updatedAt: Noon), Range(), 0, Accounting.MaxEntries, 0).Length
        );
        var error = Assert.Throws<TooManyDueTimesException>(() =>
            GetEntries(Job(updatedAt: Noon), Range(), 0, Accounting.MaxEntries + 1, 0)
        );
        Assert.Contains("backup has more than 10000 due times", error.Message, StringComparison.Ordinal);
        Assert.Throws<TooManyDueTimesException>(() =>
            GetEntries(Job("@manually"), Range(skips: [Skip(0, 99_999)]), 0, 99_999, 0)
        );
    }

    [Fact]
    public void Every_due_time_has_one_entry_for_any_mix_of_records() =>
        Gen.Select(Gen.Int[0, 4].Array[1, 60], Gen.Int[0, 70], Gen.Int[0, 20], (fates, now, changed) =>
                (fates, now, changed)
            )
            .Seeded()
            .Sample(x =>
            {
                var executions = MinutesWithFate(x.fates, 1).Select(m => Recorded(m, "n1/1 Succeeded")).ToArray();
                var skips = MinutesWithFate(x.fates, 2).Select(m => Skip(m - 1, m)).ToArray();
                var open = MinutesWithFate(x.fates, 3).Select(m => Open(m)).ToArray();

                var entries = GetEntries(
                    Job(updatedAt: Noon.AddMinutes(x.changed), open: open),
                    Range(executions, skips),
                    0,
                    x.fates.Length,
                    x.now
                );

                Assert.Equal(entries.Select(e => e.Due).Distinct().Order(), entries.Select(e => e.Due));
                for (var minute = 1; minute <= x.fates.Length; minute++)
                {
                    var entry = entries.SingleOrDefault(e => e.Due == Noon.AddMinutes(minute));
                    DueTimeOutcome? expected = x.fates[minute - 1] switch
                    {
                        1 => DueTimeOutcome.Succeeded,
                        2 => DueTimeOutcome.Skipped,
                        3 => DueTimeOutcome.Open,
                        _ => minute <= x.changed ? null
                        : minute > x.now ? DueTimeOutcome.Pending
                        : DueTimeOutcome.Unknown,
                    };
                    Assert.Equal(expected, entry?.Outcome);
                }
            });

    private static IEnumerable<int> MinutesWithFate(int[] fates, int fate) =>
        Enumerable.Range(1, fates.Length).Where(m => fates[m - 1] == fate);

    private static ImmutableArray<AccountingEntry> GetEntries(
        JobView job,
        RecordedRange recorded,
        int from,
        int to,
        int now
    ) => Accounting.BuildEntries(job, recorded, Noon.AddMinutes(from), Noon.AddMinutes(to), Noon.AddMinutes(now));

    private static IEnumerable<string> Format(IEnumerable<AccountingEntry> entries) =>
        entries.Select(e => $"{e.Due:HH:mm} {e.Outcome} {e.Node ?? "-"} {e.Reason}");
}
