using Dcron.Core.Definitions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>Injects each fault into a cluster job, a per-node line and a <c>once</c> line. Either every due time runs exactly once, or within a minute the job has a finding and an alert names the cause. After the remedy, work resumes and all alerts clear. NodeAccidentsSpec covers the faults that need a real node, and WatchedJobsApiSpec checks that every view renders a finding.</summary>
public sealed class AccidentMatrixSpec
{
    /// <summary>Used instead of a cause when every due time is expected to run.</summary>
    private const string Ran = "";

    private const string Mode = "insecure mode", Typo = "bad minute", SetBack = "clock was set back", Hung = "has not finished";
    private const string NoStart = "has not reported a start", NoNode = "no eligible node", Gone = "unreachable for", NoRecord = "neither started nor skipped";

    private static readonly Line Plain = new("plain", "*/5 * * * * *") { Overlap = OverlapPolicy.Skip };
    private static readonly Line Once = Plain with { Name = "once", IsOnce = true };
    private static readonly JobId[] Columns = [JobId.Of("cluster"), Plain.IdOn("a"), Once.IdOn("a")];

    private static readonly Dictionary<string, Accident> Accidents = new()
    {
        ["none"] = new(_ => { }, Ran, Ran, Ran),
        ["wrong file mode"] = new(a => Break(a, Mode), Ran, Mode, Mode) { Advice = "Correct the crontab", Remedy = a => Break(a, null) },
        ["typo, then a restart"] = new(a => Restart(Break(a, Typo)), Ran, Typo, Typo) { Advice = "Correct the crontab", Remedy = a => Break(a, null) },
        ["clock a day ahead"] = new(a => WrongClock(a, TimeSpan.FromDays(1)), SetBack, SetBack, SetBack) { Advice = "reset-clock", Remedy = ResetClock },
        ["clock an hour ahead, then a restart"] = new(a => Restart(WrongClock(a, TimeSpan.FromHours(1))), SetBack, SetBack, SetBack)
        {
            Advice = "reset-clock",
            Remedy = ResetClock,
        },
        ["slots taken by a hung line"] = new(FillSlots, Ran, "slots-full", Ran) { Advice = "dcron doctor", Remedy = KillAll },
        ["commands hang"] = new(a => a.EveryCommand = "hang", Hung, Hung, Hung) { Advice = "dcron job kill", Remedy = KillAll },
        ["commands fail"] = new(a => a.EveryCommand = "fail", "failed", "failed", "failed") { Advice = "the cause", Remedy = a => a.EveryCommand = null },
        ["one start is dropped"] = new(a => a.DropsNextStart.UnionWith(Columns), NoStart, NoStart, NoStart) { Advice = "restart", Remedy = a => Restart(a) },
        ["executors freeze"] = new(a => a.AreExecutorsFrozen = true, NoStart, NoStart, NoStart) { Advice = "restart", Remedy = a => Restart(a) },
        ["line planner freezes"] = new(a => a.IsPlannerFrozen = true, Ran, "has not reported the runs", Ran) { Advice = "restart", Remedy = a => Restart(a) },
        ["scheduler forgets its jobs"] = new(Forget, NoRecord, Ran, Ran) { Advice = "restart", Remedy = a => a.World.FailOver() },
        ["results are lost"] = new(a => a.LosesResults = true, Ran, Ran, Ran) { Remedy = a => a.LosesResults = false },
        ["network partition"] = new(a => a.SetOnline(false), NoNode, Ran, NoNode) { Advice = "Start or undrain", Remedy = a => a.SetOnline(true) },
        ["power loss"] = new(a => a.LosePower(), NoNode, Gone, NoNode) { Remedy = a => a.Start() },
        ["crash and restart"] = new(a => Restart(a), Ran, Ran, Ran),
        ["crash after saving a start"] = new(CrashAfterSaving, Ran, Ran, Ran),
        ["restart without the state file"] = new(LoseState, Ran, Ran, Ran),
        ["full disk"] = new(a => a.IsDiskFull = true, Ran, Ran, Ran) { Remedy = a => a.IsDiskFull = false },
        ["failover"] = new(a => a.World.FailOver(written: true), Ran, Ran, Ran),
        ["an answer is lost"] = new(a => a.LosesNextAnswer = true, Ran, Ran, Ran),
        ["suspended for ten minutes"] = new(a => a.World.Now += TimeSpan.FromMinutes(10), "misfire", "misfire", "misfire") { IsOverAtOnce = true },
    };

    public static TheoryData<string> Rows => [.. Accidents.Keys];

    [Theory, MemberData(nameof(Rows))]
    public void Every_missed_due_time_raises_an_alert(string row)
    {
        using var world = new CrontabWorld();
        var (accident, machine, health) = (Accidents[row], Start(world), world.Health!);
        var began = world.Now;

        accident.Strike(machine);
        var findings = new Dictionary<JobId, Finding>();
        for (var second = 0; second < 60; second += 5)
        {
            world.Run(5);
            foreach (var job in Columns)
                if (health.FindingOf(job, world.Now) is { } finding) findings[job] = finding;
        }

        foreach (var (job, cause) in Columns.Zip([accident.Cluster, accident.Plain, accident.Once]))
        {
            Assert.Equal((job, cause == Ran), (job, RanOnce(world, job, began)));
            if (cause == Ran) continue;
            var alerts = health.Raised.Where(alert => alert.Subject == job.Value || !alert.IsAboutJob).Select(alert => $"{alert.Kind} {alert.Cause}");
            Assert.Contains(alerts, alert => alert.Contains(cause, StringComparison.OrdinalIgnoreCase));
            if (!accident.IsOverAtOnce) Assert.Contains(accident.Advice, findings[job].Remedy, StringComparison.Ordinal);
        }

        accident.Remedy(machine);
        world.Run(40);
        var resumed = world.Now;
        world.Run(30);

        Assert.All(Columns, job => Assert.Equal((true, null), (RanOnce(world, job, resumed), health.FindingOf(job, world.Now))));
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
        world.Add("b", Once);
        world.Run(5);
        foreach (var stops in new[] { true, false })
        {
            if (drains) world.Scheduler.Tell(stops ? Drains.None.With(new Drain("a", "", "", world.Now)) : Drains.None);
            else Array.ForEach(Columns, job => world.Tell(stops ? new JobCommand.Pause(job, "") : new JobCommand.Resume(job)));
            for (var second = 0; second < 180; second += 5)
            {
                world.Run(5);
                Assert.All(Columns, job => Assert.Null(world.Health!.FindingOf(job, world.Now)));
            }
        }

        Assert.Empty(world.Health!.Raised);
    }

    [Fact]
    public void Results_that_are_lost_on_the_node_leave_a_record_and_an_alert()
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

        var gap = Assert.Single(world.Events.OfType<JobEvent.DueTimesSkipped>(), skip => skip.Job == Columns[1]);
        Assert.Equal(2, DueTimes.Between(Plain.On("a").Job, gap.After, gap.Through).Count());
        Assert.Contains(world.Health!.Raised, alert => alert.Subject == Columns[1].Value && alert.Reason == MissReason.NoRecord);
    }

    // Only every second pass reads all jobs.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_symptom_appears_within_two_passes_and_in_every_later_pass(int earlierPasses)
    {
        using var world = new CrontabWorld();
        var machine = Start(world);
        world.Health = null;
        machine.AreExecutorsFrozen = true;
        var monitor = world.Scheduler.Partition.Outcomes;
        for (var pass = 0; pass < earlierPasses; pass++) Assert.Empty(monitor.Review(world.Now));
        world.Run(60);

        var passes = Enumerable.Range(0, 5).Select(_ => monitor.Review(world.Now)).ToList();

        Assert.All(passes.Skip(1), symptoms => Assert.Contains(symptoms, symptom => symptom.Job == Columns[0]));
    }

    // Returns between two due times, when nothing is running.
    private static Machine Start(CrontabWorld world)
    {
        world.Health = new HealthObserver(world.Now);
        var machine = world.Add("a", Plain, Once);
        world.Tell(new JobCommand.Put(new JobDefinition
        {
            Name = Columns[0],
            Schedule = ScheduleParser.Parse(Plain.Schedule, null, Columns[0]),
            Work = new ShellWork { Command = "sync" },
            Overlap = OverlapPolicy.Skip,
            Misfire = MisfirePolicy.Default with { Policy = CatchUp.Skip },
        }));
        world.Run(12);
        return machine;
    }

    private static bool RanOnce(CrontabWorld world, JobId job, DateTimeOffset since)
    {
        var worked = world.Starts.Where(start => start.Id.Execution.Job == job && start.Command is "work" or "sync")
            .CountBy(start => start.Id.Execution.Due).ToDictionary();
        return DueTimes.Between(Plain.On("a").Job, since, world.Now).All(due => worked.GetValueOrDefault(due) == 1);
    }

    private static Machine Break(Machine machine, string? cause)
    {
        machine.CrontabError = cause;
        machine.Write([.. machine.Lines]);
        return machine;
    }

    private static Machine Restart(Machine machine)
    {
        machine.Crash();
        machine.Start();
        return machine;
    }

    private static Machine WrongClock(Machine machine, TimeSpan lead)
    {
        machine.World.Now += lead;
        machine.World.Run(25);
        machine.World.Now -= lead;
        return machine;
    }

    private static void ResetClock(Machine machine) => Array.ForEach(Columns, job => machine.World.Tell(new JobCommand.ResetClock(job)));

    private static void FillSlots(Machine machine)
    {
        machine.MaxRunning = 3;
        machine.Write(Plain, Once, new Line("hung", "* * * * * *", "hang"));
    }

    private static void KillAll(Machine machine)
    {
        machine.EveryCommand = null;
        machine.Write(Plain, Once);
        foreach (var open in machine.World.Scheduler.Partition.Jobs.All.SelectMany(job => job.Open).Where(open => open.Due <= machine.World.Now))
            machine.World.Tell(new JobCommand.Kill(open.Id, "killed"));
    }

    private static void Forget(Machine machine) => machine.World.Scheduler.Forgets = true;

    private static void CrashAfterSaving(Machine machine)
    {
        machine.CrashesAfterSaving = true;
        machine.World.Run(5);
        machine.Start();
    }

    private static void LoseState(Machine machine)
    {
        machine.Crash();
        machine.Saved = null;
        machine.Start();
    }

    /// <param name="Cluster">Expected substring of the cluster job's alert, or <see cref="Ran"/>. The next two parameters do the same for the lines.</param>
    private sealed record Accident(Action<Machine> Strike, string Cluster, string Plain, string Once)
    {
        /// <summary>Expected substring of the finding's remedy, which <see cref="Remedy"/> carries out.</summary>
        public string Advice { get; init; } = "";

        public Action<Machine> Remedy { get; init; } = _ => { };

        /// <summary>The jobs recover before the first health check, so there is an alert but no finding.</summary>
        public bool IsOverAtOnce { get; init; }
    }
}
