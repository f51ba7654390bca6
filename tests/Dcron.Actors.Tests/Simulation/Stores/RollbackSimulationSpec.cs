using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Stores;

public sealed class RollbackSimulationSpec
{
    private static readonly JobDefinition[] Jobs =
    [
        Define("tick", "*/2 * * * * *") with
        {
            Overlap = OverlapPolicy.Allow,
        },
        Define("payroll", "*/30 * * * * *") with
        {
            Retry = RetryPolicy.None with { Attempts = 3, Delay = TimeSpan.FromSeconds(4), OtherNode = true },
        },
        Define("daily", "20 1 10 * * *"),
        DefineDependent("transfer", AfterOn.Success, AfterJoin.All, "payroll"),
        DefineDependent("cleanup", AfterOn.Done, AfterJoin.Any, "transfer", "daily"),
        DefineDependent("report", AfterOn.Done, AfterJoin.All, "payroll", "transfer"),
        DefineDependent("page", AfterOn.Failure, AfterJoin.All, "tick"),
    ];

    [Fact]
    public void Every_loss_and_nothing_else_is_a_rollback_and_no_attempt_starts_twice()
    {
        for (var seed = 0; seed < TestDepth.Scale(1000); seed++)
            Assert.Equal($"seed {seed}: ", $"seed {seed}: {FindRepeats(seed, hasWitnesses: true)}");
    }

    [Fact]
    public void Without_witnesses_attempts_start_twice() => Assert.NotEmpty(FindRepeats(1, hasWitnesses: false));

    private static string FindRepeats(int seed, bool hasWitnesses)
    {
        var random = new Random(seed);
        var graph = new DependencyGraph();
        foreach (var job in Jobs.Where(job => job.Schedule is AfterSchedule))
            graph.CommitDependencies(job.Name, 0, ((AfterSchedule)job.Schedule).Jobs);
        var world = new RollbackWorld(graph, hasWitnesses);
        world.BeginTerm(0);
        foreach (var job in Jobs)
            world.Send(
                new JobCommand.Put(
                    job with
                    {
                        Misfire = job.Misfire with { Policy = random.GetItems(Enum.GetValues<CatchUp>(), 1)[0] },
                    }
                )
            );
        world.Run(2);
        var withJobs = world.JournalLength;
        for (var round = 0; round < 8; round++)
        {
            world.Run(random.Next(70));
            var name = Jobs[random.Next(Jobs.Length)].Name;
            world.Send(
                random.Next(5) switch
                {
                    0 => new JobCommand.Pause(name, ""),
                    1 => new JobCommand.Resume(name),
                    _ => new JobCommand.Run(name, $"m{round}"),
                }
            );
            world.Run(random.Next(8));
            if (random.Next(3) == 0)
                world.TimeOutWrite();
            var epoch = world.Epoch;
            var lost = random.GetItems([0, 0, 0, 1, 2, 3, 8, 40], 1)[0];
            if (lost == 0)
                world.CutPower(random.Next(3), lostVersions: random.Next(30));
            var isLoss = world.RollBack(Math.Max(withJobs, world.JournalLength - lost));
            world.Run(random.Next(60), isStoreUp: false);
            world.BeginTerm(random.Next(3));
            Assert.True(
                !hasWitnesses || isLoss == world.Epoch > epoch,
                $"Seed {seed}, round {round}: the loss was {isLoss}"
            );
        }

        world.Send(new JobCommand.Resume(Jobs[0].Name));
        world.Run(60);
        Assert.Contains(world.Starts, start => start.Execution.Due > world.Now.AddSeconds(-4));
        return string.Join(", ", world.Starts.CountBy(start => start).Where(one => one.Value > 1));
    }

    private static JobDefinition Define(string name, string schedule) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = new NoopWork(),
        };

    private static JobDefinition DefineDependent(string name, AfterOn on, AfterJoin join, params string[] upstream) =>
        Define(name, "@daily") with
        {
            Schedule = new AfterSchedule([.. upstream.Select(job => JobId.Parse(job))], on, join),
        };
}
