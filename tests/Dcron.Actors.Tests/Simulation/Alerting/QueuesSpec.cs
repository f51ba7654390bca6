using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Alerting;

/// <summary>Queues that move. Every command takes 25 s.</summary>
public sealed class QueuesSpec : IDisposable
{
    private readonly CrontabWorld world = new();

    public QueuesSpec()
    {
        world.Health = new HealthObserver(world.Now);
        world.AddMachine("a");
    }

    public void Dispose() => world.Dispose();

    [Fact]
    public void A_busy_pool_is_no_problem_while_it_drains()
    {
        for (var i = 0; i < 80; i++)
            Put($"j{i}", "1 10 * * *", InPool);

        world.Run(1400, step: 1);

        Assert.Equal((80, 0), (world.Starts.Count, world.Health!.Raised.Count));
    }

    [Fact]
    public void A_backfill_is_no_problem_while_it_drains()
    {
        var job = Put("j", "0 3 * * *", job => job with { Overlap = OverlapPolicy.Queue });
        var days = Enumerable.Range(-40, 40).Select(day => CrontabWorld.Origin.AddHours((24 * day) - 7)).ToList();
        world.SendCommand(new JobCommand.Backfill(job, "b1", 1, days[0], days[^1], [.. days], MaxParallel: 40));

        world.Run(1400, step: 1);

        Assert.Equal((40, 0), (world.Starts.Count, world.Health!.Raised.Count));
    }

    [Fact]
    public void A_growing_queue_alerts_once_and_recovers_when_it_drains()
    {
        var job = Put("j", "*/20 * * * * *", job => job with { Overlap = OverlapPolicy.Queue });

        world.Run(1200, step: 1);
        Assert.StartsWith(
            "its queue is growing",
            Assert.Single(world.Health!.Received).Cause,
            StringComparison.Ordinal
        );

        world.CommandOverrides[job] = "work";
        world.Run(90, step: 1);
        Assert.Empty(world.Health.Firing);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(null)]
    public void A_job_that_replaces_its_waiting_runs_names_the_full_limit_at_all_times(int? nodes)
    {
        world.AddMachine("b");
        foreach (var holder in new[] { "h0", "h1" })
            world.CommandOverrides[Put(holder, "1 10 * * *", InPool)] = "hang";
        var target = Target.AnyOneNode with { Nodes = nodes };
        var job = Put("j", "*/20 * * * * *", job =>
            InPool(job) with
            {
                Overlap = OverlapPolicy.Replace,
                Target = target,
            }
        );
        world.CommandOverrides[job] = "work";
        world.Run(300, step: 1);

        for (var second = 0; second < 40; second++)
        {
            world.Run(1, step: 1);
            Assert.Equal(
                "its runs do not start: waiting for a slot under the concurrency limit pool=narrow",
                world.Health!.GetFinding(job, world.Now)?.Cause
            );
        }
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(60, true)]
    [InlineData(240, false)]
    public void A_distant_retry_alerts_once_it_has_held_back_three_runs(int cooldownSeconds, bool alerts)
    {
        var job = Put("j", "*/10 * * * * *", job =>
            job with
            {
                Overlap = OverlapPolicy.Skip,
                Cooldown = TimeSpan.FromSeconds(cooldownSeconds),
                Retry = job.Retry with { Attempts = 2, Delay = TimeSpan.FromHours(1) },
            }
        );
        world.CommandOverrides[job] = "fail";

        world.Run(600, step: 1);

        Assert.Equal(alerts ? 1 : 0, world.Health!.Received.Count);
        Assert.Equal(
            alerts,
            world
                .Health.GetFinding(job, world.Now)
                ?.Cause.StartsWith("later runs wait for the retry", StringComparison.Ordinal) == true
        );
        Assert.Equal(alerts, world.Health.GetFinding(job, world.Now)?.Remedy.Contains("retry.delay") == true);
    }

    private static JobDefinition InPool(JobDefinition job) => job with { Labels = job.Labels.Add("pool", "narrow") };

    private JobId Put(string name, string schedule, Func<JobDefinition, JobDefinition> edit)
    {
        var id = JobId.Parse(name);
        world.SendCommand(
            new JobCommand.Put(
                edit(
                    new JobDefinition
                    {
                        Name = id,
                        Schedule = ScheduleParser.Parse(schedule, null, id),
                        Work = new ShellWork { Command = "slow" },
                    }
                )
            )
        );
        return id;
    }
}
