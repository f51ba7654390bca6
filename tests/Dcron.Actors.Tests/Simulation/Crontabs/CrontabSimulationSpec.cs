using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>Per-node and <c>once</c> lines under seeded edits, pauses, crashes, power cuts, network partitions, lost
/// replies and failovers.</summary>
[Collection(nameof(SchedulingSpec))]
public sealed class CrontabSimulationSpec
{
    private static readonly Line Steady = new("steady");

    [Fact]
    public void Keeps_the_guarantees_in_sixty_scenarios() => RunSeeds(1, TestDepth.Scale(60));

    [Fact]
    public void Settles_after_a_machine_has_lost_replies_in_a_row() => RunSeeds(601656695, 1);

    [Fact]
    public void Runs_a_manual_run_once_while_its_line_comes_and_goes() => RunSeeds(644330227, 1);

    /// <summary>Uses new seeds on each run. Run by <c>build.sh explore</c>.</summary>
    [Fact(Explicit = true)]
    public void Keeps_the_guarantees_with_new_seeds() => RunSeeds(Random.Shared.Next(1_000_000_000), 1000);

    private static void RunSeeds(int first, int count) => Parallel.For(first, first + count, seed =>
        {
            try
            {
                Run(new Random(seed));
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"Seed {seed}: {e.Message}", e);
            }
        });

    private static void Run(Random random)
    {
        using var world = new CrontabWorld();
        for (var i = 0; i < 3; i++)
            world.AddMachine($"n{i}", RandomCrontab(random));
        world.Run(0.25);
        for (var step = 0; step < 50; step++)
        {
            InjectRandomEvent(world, world.Machines[random.Next(3)], random);
            world.Run(random.Next(0, 8) / 4.0);
        }

        Settle(world);
        CheckGuarantees(world);
        CheckHealth(world, random);
    }

    // A settled cluster is healthy even with a paused line, and a silently dropped start raises a finding and an alert
    // (P10).
    private static void CheckHealth(CrontabWorld world, Random random)
    {
        var machine = world.Machines[random.Next(3)];
        var health = world.Health!;
        var victim = machine.Lines[random.Next(machine.Lines.Count)].IdOn(machine.Name);
        var paused = Steady.IdOn(world.Machines[random.Next(3)].Name);
        Assert.Empty(world.Scheduler.Partition.OutcomeMonitor.JobsWithProblems);
        Assert.Empty(health.Stalls);
        if (paused != victim)
            world.SendCommand(new JobCommand.Pause(paused, ""));
        world.Machines.ForEach(each => each.DropsNextStart.Add(victim));

        for (var i = 0; i < 12 && !health.Firing.Any(alert => alert.Subject == victim.Value && alert.IsOngoing); i++)
            world.Run(5);

        Assert.Equal([victim], world.Scheduler.Partition.OutcomeMonitor.JobsWithProblems);
        Assert.NotNull(health.GetFinding(victim, world.Now));
        Assert.Contains(health.Firing, alert => alert.Subject == victim.Value);
        Assert.All(world.Machines.Select(each => Steady.IdOn(each.Name)).Except([victim]), job =>
            Assert.Null(health.GetFinding(job, world.Now))
        );
    }

    private static Line[] RandomCrontab(Random random) =>
        [
            Steady,
            RandomLine("edited", random),
            RandomLine("shared", random) with
            {
                IsOnce = true,
            },
            .. random.Next(3) == 0
                ? []
                : new[] { RandomLine("fleeting", random) with { IsOnce = random.Next(2) == 0 } },
        ];

    private static Line RandomLine(string name, Random random) =>
        random.Next(3) switch
        {
            0 => new Line(name),
            1 => new Line(name, "*/3 * * * * *", "fail") { Attempts = 2, Overlap = OverlapPolicy.Skip },
            _ => new Line(name, "* * * * * *", "other") { Overlap = OverlapPolicy.Replace },
        };

    private static void InjectRandomEvent(CrontabWorld world, Machine machine, Random random)
    {
        var job = machine.Lines[random.Next(machine.Lines.Count)].IdOn(machine.Name);
        switch (random.Next(20))
        {
            case 0:
                machine.Crash();
                break;
            case 1:
                machine.LosePower();
                break;
            case 2:
                machine.CrashesAfterSaving = true;
                break;
            case 3:
                machine.SetOnline(false);
                break;
            case 4:
                machine.LosesNextAnswer = true;
                break;
            case 5:
                world.FailOver(written: random.Next(2) == 0);
                break;
            case 6 or 7:
                world.SendCommand(new JobCommand.Pause(job, ""));
                break;
            case 8:
                world.SendCommand(new JobCommand.Resume(job));
                break;
            case 9:
                world.SendCommand(new JobCommand.Run(job, $"m{world.NextNumber()}"));
                break;
            case 10 when world.FindJob(job)?.Open is [var open, ..]:
                world.SendCommand(new JobCommand.Kill(open.Id, "killed"));
                break;
            case 11:
                world.Scheduler.Tell(
                    random.Next(2) == 0 ? Drains.None : Drains.None.With(new Drain(machine.Name, "", "", world.Now))
                );
                break;
            case 12 or 13 or 14:
                machine.WriteCrontab(RandomCrontab(random));
                break;
            case 15 or 16:
                machine.SetOnline(true);
                break;
            default:
                machine.Start();
                break;
        }
    }

    private static void Settle(CrontabWorld world)
    {
        world.Scheduler.Tell(Drains.None);
        foreach (var machine in world.Machines)
        {
            machine.CrashesAfterSaving = false;
            machine.LosesNextAnswer = false;
            machine.SetOnline(true);
            machine.Start();
        }

        var healedAt = world.Now;
        world.Run(30);
        // After several lost replies in a row, a machine waits up to a minute before it reports again.
        while (world.Now < healedAt.AddMinutes(1) && world.Machines.Any(machine => machine.UnansweredSince <= healedAt))
            world.Run(1);
        foreach (var job in world.Scheduler.Partition.Jobs.Snapshot())
            world.SendCommand(new JobCommand.Resume(job.Name));
        world.Health = new HealthObserver(world.Now);
        world.Run(35);
    }

    private static void CheckGuarantees(CrontabWorld world)
    {
        var recently = world.Now.AddSeconds(-15);
        var jobs = world.Scheduler.Partition.Jobs.Snapshot();
        var lines = world.Machines.SelectMany(machine => machine.Lines, (machine, line) => line.IdOn(machine.Name));
        Assert.Equal(lines.Distinct().Order(), jobs.Select(job => job.Name).Order());
        Assert.All(jobs, job =>
            Assert.Contains(world.Starts, start =>
                start.Id.Execution.Job == job.Name && start.Id.Execution.Due > recently
            )
        );
        Assert.DoesNotContain(jobs.SelectMany(job => job.Open), open => open.Due < recently);

        // Each start is reported exactly once, and each due time of an unedited line has one execution or one skip
        // (P2).
        var ends = world.Events.OfType<JobEvent.ExecutionEnded>().ToLookup(end => end.Execution);
        var started = world
            .Starts.Select(start => start.Id.Execution)
            .Where(id => id.Due < recently && !id.Job.Value.StartsWith('f'));
        Assert.All(started, id => Assert.Single(ends[id]));
        foreach (var job in world.Machines.Select(machine => Steady.ToWatchedLine(machine.Name).Job))
        {
            var skips = world.Events.OfType<JobEvent.DueTimesSkipped>().Where(skip => skip.Job == job.Name).ToList();
            Assert.All(DueTimes.Between(job, CrontabWorld.Origin, recently), due =>
                Assert.Equal(
                    1,
                    ends[new(job.Name, due, "")].Count() + skips.Count(skip => skip.After < due && due <= skip.Through)
                )
            );
        }

        world.CheckRecovery();
    }
}
