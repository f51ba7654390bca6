using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Workload;

public sealed class MixSpec
{
    [Fact]
    public void The_same_seed_generates_the_same_jobs() => Assert.Equal(Mix.Generate(50, 7), Mix.Generate(50, 7));

    [Fact]
    public void Three_hundred_jobs_include_every_job_type() =>
        Assert.Equal(38, Mix.Generate(300, 7).Select(j => j.Name[..j.Name.LastIndexOf('-')]).Distinct().Count());

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(4711)]
    public void Three_hundred_jobs_launch_about_25_times_per_second(int seed) =>
        Assert.InRange(
            Mix.Generate(300, seed).Where(j => j.Schedule is not null).Sum(j => (j.Nodes ?? 5.0) / j.Schedule!.Period),
            18,
            32
        );

    [Theory]
    [InlineData(20)]
    [InlineData(301)]
    public void Every_generated_dependent_job_has_its_upstream_jobs(int count)
    {
        var jobs = Mix.Generate(count, 7);

        Assert.Equal(count, jobs.Count);
        Assert.All(jobs.Where(j => j.After is not null).SelectMany(j => j.After!.Parents), p =>
            Assert.Contains(jobs, j => j.Name == p && j.HasDependents)
        );
    }

    [Fact]
    public void Sixty_jobs_include_long_commands_with_overlap_policies_retries_and_dependencies()
    {
        var jobs = Mix.Generate(60, 7)
            .Where(j => j.WorkDuration >= TimeSpan.FromSeconds(8) && j.Timeout is null)
            .ToList();

        Assert.Contains(jobs, j => j is { ForbidsOverlap: true, Attempts: > 1, HasDependents: true });
        Assert.Contains(jobs, j => j.After is { On: "success" });
        Assert.Contains(jobs, j => j.After is { On: "failure" });
    }

    [Fact]
    public void Upstream_jobs_of_a_join_share_a_schedule()
    {
        var jobs = Mix.Generate(300, 7).ToDictionary(j => j.Name);
        var joined = jobs.Values.Where(j => j.After?.Second is not null).ToList();

        Assert.NotEmpty(joined);
        Assert.All(joined, j => Assert.Equal(jobs[j.After!.First].Schedule, jobs[j.After.Second!].Schedule));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(59, true)]
    [InlineData(60, false)]
    [InlineData(120, true)]
    public void Computes_which_times_a_calendar_excludes(int second, bool excluded) =>
        Assert.Equal(
            excluded,
            Exclusion.EverySecondMinute.Covers(
                new DateTimeOffset(2026, 11, 24, 8, 0, 0, TimeSpan.Zero).AddSeconds(second)
            )
        );

    [Theory]
    [InlineData(1, 0)]
    [InlineData(10, 3)]
    [InlineData(60, 59)]
    public void Computes_the_due_times_of_a_periodic_schedule(int period, int offset)
    {
        var from = new DateTimeOffset(2026, 11, 24, 8, 0, 0, TimeSpan.Zero);
        var due = new PeriodicSchedule(period, offset)
            .GetDueTimesBetween(from.AddSeconds(-1), from.AddMinutes(2))
            .ToList();

        Assert.Equal(120 / period, due.Count);
        Assert.All(due, d => Assert.Equal(offset, d.ToUnixTimeSeconds() % period));
        Assert.Equal(from.AddSeconds(offset), due[0]);
    }

    [Fact]
    public void Parses_a_ledger_line()
    {
        var boot = new DateTimeOffset(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);
        var line = LedgerLine.Parse("minutely-3.20261124T080000Z e2 1 4 815 start 360001 3600.05", boot);

        Assert.Equal(
            new LedgerLine(
                "minutely-3.20261124T080000Z",
                "e2",
                1,
                4,
                815,
                IsStart: true,
                boot.AddHours(1).AddMilliseconds(10),
                boot.AddHours(1).AddMilliseconds(50)
            ),
            line
        );
        Assert.Equal(("minutely-3", boot.AddHours(1), true), (line.Job, line.Due, line.IsScheduled));
    }
}
