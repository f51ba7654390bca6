using Dcron.Core.Definitions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>Injects each fault into a cluster job, a per-node line and a <c>once</c> line. Either every due time runs
/// exactly once, or within a minute the job has a finding and an alert names the cause. After the remedy, work resumes
/// and all alerts clear. StartupFaultsSpec covers the faults that need a real node, and WatchedJobsApiSpec checks that
/// every view renders a finding.</summary>
public sealed class AccidentMatrixSpec
{
    /// <summary>Used instead of a cause when every due time is expected to run.</summary>
    private const string Ran = "";

    private const string Mode = "insecure mode",
        Typo = "bad minute",
        SetBack = "clock was set back",
        Hung = "has not finished";
    private const string NoStart = "has not reported a start",
        NoNode = "no eligible node",
        Gone = "NodeGone it is down",
        NoRecord = "neither started nor skipped";

    private static readonly Line PerNodeLine = new("plain", "*/5 * * * * *") { Overlap = OverlapPolicy.Skip };
    private static readonly Line OnceLine = PerNodeLine with { Name = "once", IsOnce = true };
    private static readonly JobId[] JobIds = [JobId.Parse("cluster"), PerNodeLine.IdOn("a"), OnceLine.IdOn("a")];

    private static readonly Dictionary<string, FaultCase> Faults = new()
    {
        ["none"] = new(_ => { }, Ran, Ran, Ran),
        ["wrong file mode"] = new(a => SetCrontabError(a, Mode), Ran, Mode, Mode)
        {
            Advice = "Correct the crontab",
            Remedy = a => SetCrontabError(a, null),
        },
        ["typo, then a restart"] = new(a => Restart(SetCrontabError(a, Typo)), Ran, Typo, Typo)
        {
            Advice = "Correct the crontab",
            Remedy = a => SetCrontabError(a, null),
        },
        ["clock a day ahead"] = new(a => RunWithClockAhead(a, TimeSpan.FromDays(1)), SetBack, SetBack, SetBack)
        {
            Advice = "reset-clock",
            Remedy = ResetClock,
        },
        ["clock an hour ahead, then a restart"] = new(
            a => Restart(RunWithClockAhead(a, TimeSpan.FromHours(1))),
            SetBack,
            SetBack,
            SetBack
        )
        {
            Advice = "reset-clock",
            Remedy = ResetClock,
        },
        ["slots taken by a hung line"] = new(FillSlots, Ran, "slots-full", Ran)
        {
            Advice = "dcron doctor",
            Remedy = KillAll,
        },
        ["commands hang"] = new(a => a.CommandOverride = "hang", Hung, Hung, Hung)
        {
            Advice = "dcron job kill",
            Remedy = KillAll,
        },
        ["commands fail"] = new(a => a.CommandOverride = "fail", "failed", "failed", "failed")
        {
            Advice = "the cause",
            Remedy = a => a.CommandOverride = null,
        },
        ["one start is dropped"] = new(a => a.DropsNextStart.UnionWith(JobIds), NoStart, NoStart, NoStart)
        {
            Advice = "restart",
            Remedy = a => Restart(a),
        },
        ["executors freeze"] = new(a => a.AreExecutorsFrozen = true, NoStart, NoStart, NoStart)
        {
            Advice = "restart",
            Remedy = a => Restart(a),
        },
        ["line planner freezes"] = new(a => a.IsPlannerFrozen = true, Ran, "has not reported the runs", Ran)
        {
            Advice = "restart",
            Remedy = a => Restart(a),
        },
        ["scheduler forgets its jobs"] = new(MakeSchedulerForgetJobs, NoRecord, Ran, Ran)
        {
            Advice = "restart",
            Remedy = a => a.World.FailOver(),
        },
        ["results are lost"] = new(a => a.LosesResults = true, Ran, Ran, Ran) { Remedy = a => a.LosesResults = false },
        ["network partition"] = new(a => a.SetOnline(false), NoNode, Ran, NoNode)
        {
            Advice = "Start or undrain",
            Remedy = a => a.SetOnline(true),
        },
        ["power loss"] = new(a => a.LosePower(), NoNode, Gone, NoNode) { Remedy = a => a.Start() },
        ["crash and restart"] = new(a => Restart(a), Ran, Ran, Ran),
        ["crash after saving a start"] = new(CrashAfterSaving, Ran, Ran, Ran),
        ["restart without the state file"] = new(LoseState, Ran, Ran, Ran),
        ["full disk"] = new(a => a.IsDiskFull = true, Ran, Ran, Ran) { Remedy = a => a.IsDiskFull = false },
        ["failover"] = new(a => a.World.FailOver(written: true), Ran, Ran, Ran),
        ["an answer is lost"] = new(a => a.LosesNextAnswer = true, Ran, Ran, Ran),
        ["suspended for ten minutes"] = new(
            a => a.World.Now += TimeSpan.FromMinutes(10),
            "misfire",
            "misfire",
            "misfire"
        )
        {
            RecoversImmediately = true,
        },
    };

    public static TheoryData<string> FaultNames => [.. Faults.Keys];

    [Theory, MemberData(nameof(FaultNames))]
    public void Every_missed_due_time_raises_an_alert(string row)
    {
        using var world = new CrontabWorld();
        var accident = Faults[row];
        var machine = Start(world);
        var health = world.Health!;
        var began = world.Now;

        accident.Inject(machine);
        var findings = new Dictionary<JobId, Finding>();
        for (var second = 0; second < 60; second += 5)
        {
            world.Run(5);
            foreach (var job in JobIds)
                if (health.GetFinding(job, world.Now) is { } finding)
                    findings[job] = finding;
        }

        foreach (var (job, cause) in JobIds.Zip([accident.Cluster, accident.Plain, accident.Once]))
        {
            Assert.Equal((job, cause == Ran), (job, RanEveryDueTimeOnce(world, job, began)));
            if (cause == Ran)
                continue;
            var alerts = health
                .Raised.Where(alert => alert.Subject == job.Value || !alert.IsAboutJob)
                .Select(alert => $"{alert.Kind} {alert.Cause}");
            Assert.Contains(alerts, alert => alert.Contains(cause, StringComparison.OrdinalIgnoreCase));
            if (!accident.RecoversImmediately)
                Assert.Contains(accident.Advice, findings[job].Remedy, StringComparison.Ordinal);
        }

        accident.Remedy(machine);
        world.Run(40);
        var resumed = world.Now;
        world.Run(30);

        Assert.All(JobIds, job =>
            Assert.Equal((true, null), (RanEveryDueTimeOnce(world, job, resumed), health.GetFinding(job, world.Now)))
        );
        Assert.Empty(health.Stalls);
        Assert.Empty(health.Firing);
        world.CheckRecovery();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pause_or_drain_and_its_end_raise_no_finding_or_alert(bool drains)
    {
        using var world = new CrontabWorld();
        Start(world);
        // Node b takes over the work while node a is drained.
        world.AddMachine("b", OnceLine);
        world.Run(5);
        foreach (var stops in new[] { true, false })
        {
            if (drains)
                world.Scheduler.Tell(stops ? Drains.None.With(new Drain("a", "", "", world.Now)) : Drains.None);
            else
                Array.ForEach(JobIds, job =>
                    world.SendCommand(stops ? new JobCommand.Pause(job, "") : new JobCommand.Resume(job))
                );
            for (var second = 0; second < 180; second += 5)
            {
                world.Run(5);
                Assert.All(JobIds, job => Assert.Null(world.Health!.GetFinding(job, world.Now)));
            }
        }

        Assert.Empty(world.Health!.Raised);
    }

    [Fact]
    public void Due_times_whose_results_the_node_lost_are_recorded_as_skipped_and_raise_an_alert()
    {
        using var world = new CrontabWorld();
        var machine = Start(world);
        machine.SetOnline(false);
        machine.LosesResults = true;
        world.Run(10);
        machine.LosesResults = false;
        world.Run(10);
        machine.SetOnline(true);
        world.Run(10);

        var gap = Assert.Single(world.Events.OfType<JobEvent.DueTimesSkipped>(), skip => skip.Job == JobIds[1]);
        Assert.Equal(2, DueTimes.Between(PerNodeLine.ToWatchedLine("a").Job, gap.After, gap.Through).Count());
        Assert.Contains(world.Health!.Raised, alert =>
            alert.Subject == JobIds[1].Value && alert.Reason == MissReason.NoRecord
        );
    }

    // Health checks alternate between scanning all jobs and only those with known problems. The test cases start with
    // each kind of check.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_frozen_executor_is_detected_by_the_second_health_check_and_every_later_one(int earlierPasses)
    {
        using var world = new CrontabWorld();
        var machine = Start(world);
        world.Health = null;
        machine.AreExecutorsFrozen = true;
        var monitor = world.Scheduler.Partition.OutcomeMonitor;
        for (var pass = 0; pass < earlierPasses; pass++)
            Assert.Empty(monitor.ScanForMisses(world.Now));
        world.Run(60);

        var passes = Enumerable.Range(0, 5).Select(_ => monitor.ScanForMisses(world.Now)).ToList();

        Assert.All(passes.Skip(1), symptoms => Assert.Contains(symptoms, symptom => symptom.Job == JobIds[0]));
    }

    // Starts the cluster and returns between two due times, when nothing is running.
    private static Machine Start(CrontabWorld world)
    {
        world.Health = new HealthObserver(world.Now);
        var machine = world.AddMachine("a", PerNodeLine, OnceLine);
        world.SendCommand(
            new JobCommand.Put(
                new JobDefinition
                {
                    Name = JobIds[0],
                    Schedule = ScheduleParser.Parse(PerNodeLine.Schedule, null, JobIds[0]),
                    Work = new ShellWork { Command = "sync" },
                    Overlap = OverlapPolicy.Skip,
                    Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
                }
            )
        );
        world.Run(12);
        return machine;
    }

    private static bool RanEveryDueTimeOnce(CrontabWorld world, JobId job, DateTimeOffset since)
    {
        var worked = world
            .Starts.Where(start => start.Id.Execution.Job == job && start.Command is "work" or "sync")
            .CountBy(start => start.Id.Execution.Due)
            .ToDictionary();
        return DueTimes
            .Between(PerNodeLine.ToWatchedLine("a").Job, since, world.Now)
            .All(due => worked.GetValueOrDefault(due) == 1);
    }

    private static Machine SetCrontabError(Machine machine, string? cause)
    {
        machine.CrontabError = cause;
        machine.WriteCrontab([.. machine.Lines]);
        return machine;
    }

    private static Machine Restart(Machine machine)
    {
        machine.Crash();
        machine.Start();
        return machine;
    }

    private static Machine RunWithClockAhead(Machine machine, TimeSpan lead)
    {
        machine.World.Now += lead;
        machine.World.Run(25);
        machine.World.Now -= lead;
        return machine;
    }

    private static void ResetClock(Machine machine) =>
        Array.ForEach(JobIds, job => machine.World.SendCommand(new JobCommand.ResetClock(job)));

    private static void FillSlots(Machine machine)
    {
        machine.MaxRunning = 3;
        machine.WriteCrontab(PerNodeLine, OnceLine, new Line("hung", "* * * * * *", "hang"));
    }

    private static void KillAll(Machine machine)
    {
        machine.CommandOverride = null;
        machine.WriteCrontab(PerNodeLine, OnceLine);
        foreach (
            var open in machine
                .World.Scheduler.Partition.Jobs.AllJobs.SelectMany(job => job.Open)
                .Where(open => open.Due <= machine.World.Now)
        )
            machine.World.SendCommand(new JobCommand.Kill(open.Id, "killed"));
    }

    private static void MakeSchedulerForgetJobs(Machine machine) => machine.World.Scheduler.IsTimerStuck = true;

    private static void CrashAfterSaving(Machine machine)
    {
        machine.CrashesAfterSaving = true;
        machine.World.Run(5);
        machine.Start();
    }

    private static void LoseState(Machine machine)
    {
        machine.Crash();
        machine.SavedState = null;
        machine.Start();
    }

    /// <param name="Cluster">Expected substring of the cluster job's alert, or <see cref="Ran"/>. Plain and Once hold
    /// the same expectation for the per-node line and the <c>once</c> line.</param>
    private sealed record FaultCase(Action<Machine> Inject, string Cluster, string Plain, string Once)
    {
        /// <summary>Expected substring of the finding's remedy, which <see cref="Remedy"/> carries out.</summary>
        public string Advice { get; init; } = "";

        public Action<Machine> Remedy { get; init; } = _ => { };

        /// <summary>The jobs recover before the first health check, so there is an alert but no finding.</summary>
        public bool RecoversImmediately { get; init; }
    }
}
