using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Jobs;

public sealed class DueTimeHistogramSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void Counts_the_upcoming_due_times_in_each_time_bucket() =>
        AssertPlan(
            [4, 5, 4],
            [Job("a", "*/15 * * * *"), Job("b", "30 13 * * *"), Job("c", "@manually")],
            Noon.AddSeconds(-1)
        );

    [Fact]
    public void Omits_past_due_times() => AssertPlan([1, 4, 4], [Job("a", "*/15 * * * *")], Noon.AddMinutes(30));

    [Fact]
    public void Omits_due_times_during_a_pause() =>
        AssertPlan(
            [0, 2, 4],
            [
                Job("a", "*/15 * * * *", new Pause(Noon, "") { Until = Noon.AddMinutes(90) }),
                Job("b", "* * * * *", new Pause(Noon, "")),
            ],
            Noon
        );

    [Fact]
    public void Omits_excluded_and_expired_due_times()
    {
        var lunch = new CalendarDefinition { Name = CalendarId.Parse("lunch"), Dates = [new DateOnly(2026, 11, 24)] };
        var excluded = Job("a", "* * * * *").Job with { Calendars = [lunch.Name] };

        AssertPlan([0, 0, 0], [(excluded.BindCalendars(CalendarCatalogue.Create(1, [lunch])), null)], Noon);
        AssertPlan([3, 2, 0], [(Job("a", "*/15 * * * *").Job with { ExpiresAt = Noon.AddMinutes(90) }, null)], Noon);
    }

    [Fact]
    public void Jobs_with_the_same_hashed_schedule_get_their_own_due_times()
    {
        var jobs = Enumerable.Range(0, 200).Select(i => Job("job-" + i, "H * * * *")).ToList();
        var expected = new int[180];
        foreach (var due in jobs.SelectMany(j => DueTimes.Between(j.Job, Noon, Noon.AddHours(3).AddTicks(-1))))
            expected[(int)(due - Noon).TotalMinutes]++;

        var plan = DueTimeHistogram.Compute(jobs, Noon, TimeSpan.FromMinutes(1), 180, Noon);

        Assert.Equal(expected, plan.CountsPerStep);
    }

    [Fact]
    public void Stops_at_the_evaluation_limit_and_counts_the_omitted_jobs()
    {
        var jobs = Enumerable
            .Range(0, 1_000)
            .Select(i => Job("each-" + i, "@every 1m"))
            .Append(Job("a", "*/2 * * * *"))
            .Append(Job("b", "*/3 * * * *"));

        var plan = DueTimeHistogram.Compute(jobs, Noon, Hour, 1, Noon, maxDueTimes: 60);

        Assert.Equal(59_000, plan.CountsPerStep[0]);
        Assert.Equal(2, plan.OmittedJobCount);
    }

    [Fact]
    public void Omits_a_job_entirely_if_it_exceeds_the_evaluation_limit()
    {
        var plan = DueTimeHistogram.Compute(
            [Job("each", "@every 1s"), Job("a", "@manually")],
            Noon,
            TimeSpan.FromDays(366),
            10,
            Noon,
            maxDueTimes: 1_000
        );

        Assert.Equal((0, 1), (plan.CountsPerStep.Sum(), plan.OmittedJobCount));
    }

    [Fact]
    public void Terminates_when_a_calendar_excludes_every_day()
    {
        var always = new CalendarDefinition
        {
            Name = CalendarId.Parse("always"),
            Weekly = [.. Enum.GetValues<DayOfWeek>()],
        };
        var never = Job("a", "* * * * *").Job with { Calendars = [always.Name] };

        var plan = DueTimeHistogram.Compute(
            [(never.BindCalendars(CalendarCatalogue.Create(1, [always])), null)],
            Noon,
            TimeSpan.FromDays(366),
            2_000,
            Noon
        );

        Assert.Equal(0, plan.CountsPerStep.Sum());
    }

    [Fact]
    public void Stops_when_cancelled()
    {
        using var cancellation = new CancellationTokenSource();
        IEnumerable<(JobDefinition, Pause?)> Jobs()
        {
            yield return Job("a", "@every 1s");
            cancellation.Cancel();
            yield return Job("b", "@every 1s");
        }

        Assert.Throws<OperationCanceledException>(() =>
            DueTimeHistogram.Compute(Jobs(), Noon, Hour, 1, Noon, cancel: cancellation.Token)
        );
    }

    private static void AssertPlan(int[] counts, (JobDefinition, Pause?)[] jobs, DateTimeOffset now)
    {
        var plan = DueTimeHistogram.Compute(jobs, Noon, Hour, counts.Length, now);
        Assert.Equal(counts, plan.CountsPerStep);
        Assert.Equal(0, plan.OmittedJobCount);
    }

    private static (JobDefinition Job, Pause? Pause) Job(string name, string schedule, Pause? pause = null) =>
        (
            new JobDefinition
            {
                Name = JobId.Parse(name),
                Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
                Work = new ShellWork { Command = "true" },
            },
            pause
        );
}
