using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Jobs;

public sealed class DuePlanSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void Counts_the_due_times_of_each_step() =>
        AssertPlan([4, 5, 4], [Job("a", "*/15 * * * *"), Job("b", "30 13 * * *"), Job("c", "@manually")], Noon.AddSeconds(-1));

    [Fact]
    public void Leaves_out_what_is_past() => AssertPlan([1, 4, 4], [Job("a", "*/15 * * * *")], Noon.AddMinutes(30));

    [Fact]
    public void Leaves_out_what_is_paused_as_long_as_it_is() =>
        AssertPlan([0, 2, 4], [Job("a", "*/15 * * * *", new Pause(Noon, "") { Until = Noon.AddMinutes(90) }), Job("b", "* * * * *", new Pause(Noon, ""))], Noon);

    [Fact]
    public void Leaves_out_what_a_calendar_excludes_and_what_has_expired()
    {
        var lunch = new CalendarDefinition { Name = CalendarId.Of("lunch"), Dates = [new DateOnly(2026, 11, 24)] };
        var excluded = Job("a", "* * * * *").Job with { Calendars = [lunch.Name] };

        AssertPlan([0, 0, 0], [(excluded.Bind(CalendarCatalogue.Of(1, [lunch])), null)], Noon);
        AssertPlan([3, 2, 0], [(Job("a", "*/15 * * * *").Job with { ExpiresAt = Noon.AddMinutes(90) }, null)], Noon);
    }

    [Fact]
    public void Gives_jobs_of_the_same_text_each_its_own_due_times()
    {
        var jobs = Enumerable.Range(0, 200).Select(i => Job("job-" + i, "H * * * *")).ToList();
        var expected = new int[180];
        foreach (var due in jobs.SelectMany(j => DueTimes.Between(j.Job, Noon, Noon.AddHours(3).AddTicks(-1)))) expected[(int)(due - Noon).TotalMinutes]++;

        var plan = DuePlan.Of(jobs, Noon, TimeSpan.FromMinutes(1), 180, Noon);

        Assert.Equal(expected, plan.Counts);
    }

    [Fact]
    public void Looks_at_no_more_due_times_than_it_may_and_says_how_many_jobs_are_missing()
    {
        var jobs = Enumerable.Range(0, 1_000).Select(i => Job("each-" + i, "@every 1m")).Append(Job("a", "*/2 * * * *")).Append(Job("b", "*/3 * * * *"));

        var plan = DuePlan.Of(jobs, Noon, Hour, 1, Noon, most: 60);

        Assert.Equal(59_000, plan.Counts[0]);
        Assert.Equal(2, plan.JobsLeftOut);
    }

    [Fact]
    public void Looks_no_further_within_one_job_and_tells_no_part_of_it()
    {
        var plan = DuePlan.Of([Job("each", "@every 1s"), Job("a", "@manually")], Noon, TimeSpan.FromDays(366), 10, Noon, most: 1_000);

        Assert.Equal((0, 1), (plan.Counts.Sum(), plan.JobsLeftOut));
    }

    [Fact]
    public void Looks_no_further_where_a_calendar_excludes_day_after_day()
    {
        var always = new CalendarDefinition { Name = CalendarId.Of("always"), Weekly = [.. Enum.GetValues<DayOfWeek>()] };
        var never = Job("a", "* * * * *").Job with { Calendars = [always.Name] };

        var plan = DuePlan.Of([(never.Bind(CalendarCatalogue.Of(1, [always])), null)], Noon, TimeSpan.FromDays(366), 2_000, Noon);

        Assert.Equal(0, plan.Counts.Sum());
    }

    [Fact]
    public void Ends_when_nobody_wants_it_any_more()
    {
        using var left = new CancellationTokenSource();
        IEnumerable<(JobDefinition, Pause?)> Jobs()
        {
            yield return Job("a", "@every 1s");
            left.Cancel();
            yield return Job("b", "@every 1s");
        }

        Assert.Throws<OperationCanceledException>(() => DuePlan.Of(Jobs(), Noon, Hour, 1, Noon, cancel: left.Token));
    }

    private static void AssertPlan(int[] counts, (JobDefinition, Pause?)[] jobs, DateTimeOffset now)
    {
        var plan = DuePlan.Of(jobs, Noon, Hour, counts.Length, now);
        Assert.Equal(counts, plan.Counts);
        Assert.Equal(0, plan.JobsLeftOut);
    }

    private static (JobDefinition Job, Pause? Pause) Job(string name, string schedule, Pause? pause = null) =>
        (new JobDefinition { Name = JobId.Of(name), Schedule = ScheduleParser.Parse(schedule, null, JobId.Of(name)), Work = new ShellWork { Command = "true" } }, pause);
}
