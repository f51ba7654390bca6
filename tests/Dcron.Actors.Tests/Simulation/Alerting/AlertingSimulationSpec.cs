using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Core.Alerts;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation.Alerting;

/// <summary>Runs a random workload twice, once with a fault. Work has stopped if a command ran only in the healthy
/// world. The oracle therefore needs no health rule: it compares commands, and reads the notification channel.</summary>
public sealed class AlertingSimulationSpec
{
    private const int NotificationBoundSeconds = 12 * 60;

    private static readonly Line AddedLine = new("added", "3 10 * * *");

    public static TheoryData<string> Faults =>
        ["hang", "pool hangs", "fail", "upstream deleted", "new crontab typo", "crontab typo", "power loss", "freeze"];

    [Theory, MemberData(nameof(Faults))]
    public void Stopped_work_is_notified_and_every_alert_ends_after_its_remedy(string fault) =>
        RunSeeds(fault, 1, TestDepth.Scale(20));

    [Theory]
    [InlineData("hang", 260_026_680)] // The upstream job runs on only some of its nodes.
    [InlineData("fail", 831_213_765)] // The rerun waits for slots that other jobs' retries hold.
    [InlineData("fail", 58_140_514)] // A job with a cooldown waits for its retry.
    public void Keeps_the_guarantees_in_rare_workloads(string fault, int seed) => RunSeeds(fault, seed, 1);

    /// <summary>Run by <c>build.sh explore</c>.</summary>
    [Theory(Explicit = true), MemberData(nameof(Faults))]
    public void Keeps_the_guarantees_with_new_seeds(string fault) =>
        RunSeeds(fault, Random.Shared.Next(1_000_000_000), 60);

    /// <summary>The alerts that the channel has received, without a recovery after them.</summary>
    internal static List<Alert> GetUnresolved(CrontabWorld world) =>
        [
            .. world
                .Health!.Received.GroupBy(alert => alert.Subject)
                .Select(same => same.Last())
                .Where(alert => alert.Kind != AlertKind.Recovered),
        ];

    private static void RunSeeds(string fault, int first, int count) =>
        Assert.All(Enumerable.Range(first, count), seed =>
        {
            var random = new Random(seed ^ (int)StableHash.Compute(fault));
            var workload = new DrawnWorkload(random);
            try
            {
                Run(workload, fault, random);
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"Seed {seed}: {e.Message}\n{workload}", e);
            }
        });

    private static void Run(DrawnWorkload workload, string fault, Random random)
    {
        using var healthy = workload.Start();
        using var faulty = workload.Start();
        healthy.Run(145);
        faulty.Run(145);
        if (fault == "new crontab typo")
            healthy.AddMachine("c", AddedLine);
        var repair = Inject(faulty, workload, fault, random);
        healthy.Run(90);
        var expected = healthy.Starts.Select(start => start.Id.Execution).ToList();
        healthy.FailOver(written: true);
        healthy.Run(120);
        Assert.True(
            healthy.Health!.Received.Count == 0,
            $"A healthy system notified: {Describe(healthy.Health.Received)}"
        );

        faulty.Run(90);
        if (random.Next(3) == 0)
            faulty.FailOver(written: true);
        faulty.Run(NotificationBoundSeconds);
        foreach (var job in FindStoppedJobs(faulty, workload, expected))
            Assert.True(
                faulty.Health!.Received.Exists(alert => alert.Subject == job.Value || !alert.IsAboutJob),
                $"{job} stopped in silence. Received: {Describe(faulty.Health.Received)}"
            );

        repair();
        faulty.Run(90);
        // A rerun may first have to wait ten minutes for a slot, until its remedy names the runs that hold the limit.
        for (var round = 0; round < 7 && GetUnresolved(faulty) is [_, ..] alerts; round++)
        {
            foreach (var alert in alerts.Where(alert => alert.IsAboutJob))
                FollowRemedy(faulty, workload, JobId.Parse(alert.Subject));
            if (alerts.Exists(alert => alert.Cause.Contains("Kill the hung executions", StringComparison.Ordinal)))
                KillFaultyRuns(faulty);
            faulty.Run(150);
        }

        Assert.True(
            GetUnresolved(faulty) is [],
            $"Still firing after the remedy: {Describe(GetUnresolved(faulty))}\n{SimulatedScheduler.Describe(faulty.Scheduler.Partition)}"
        );
    }

    private static string Describe(List<Alert> alerts) =>
        string.Join("; ", alerts.Select(alert => $"{alert.At:T} {alert.Subject} {alert.Kind} {alert.Cause}"));

    /// <returns>Removes the fault, but none of its effects.</returns>
    private static Action Inject(CrontabWorld world, DrawnWorkload workload, string fault, Random random)
    {
        var machine = world.Machines[random.Next(2)];
        var names = workload
            .Jobs.Select(job => job.Name)
            .Concat(workload.Lines.Select(line => line.IdOn("a")))
            .ToArray();
        switch (fault)
        {
            case "hang" or "fail":
                Array.ForEach(random.GetItems(names, 3), job => world.CommandOverrides[job] = fault);
                return world.CommandOverrides.Clear;
            case "pool hangs":
                workload
                    .Jobs.FindAll(job => !job.Labels.IsEmpty)
                    .ForEach(job => world.CommandOverrides[job.Name] = "hang");
                return world.CommandOverrides.Clear;
            case "upstream deleted":
                var parent = workload.Jobs.Find(job =>
                    workload.Jobs.Exists(other => DrawnWorkload.FindParent(other) == job.Name)
                ) ?? workload.Jobs[0];
                world.SendCommand(new JobCommand.Delete(parent.Name));
                return () => world.SendCommand(new JobCommand.Put(parent));
            case "new crontab typo" or "crontab typo":
                var isNew = fault == "new crontab typo";
                machine = isNew ? world.AddMachine("c") : machine;
                machine.CrontabError = "/etc/cron.d/app:1: bad minute";
                machine.WriteCrontab([.. machine.Lines]);
                return () =>
                {
                    machine.CrontabError = null;
                    machine.WriteCrontab(isNew ? [AddedLine] : workload.Lines);
                };
            case "power loss":
                machine.LosePower();
                return () => machine.Start();
            default:
                machine.AreExecutorsFrozen = true;
                return () =>
                {
                    machine.Crash();
                    machine.Start();
                };
        }
    }

    // A due time has stopped if it never started, or its last attempt failed. The job itself must be notified, unless
    // it was deleted, has worked since, or is waiting for an upstream command that did not succeed.
    private static IEnumerable<JobId> FindStoppedJobs(
        CrontabWorld world,
        DrawnWorkload workload,
        List<ExecutionId> expected
    )
    {
        var starts = world.Starts.ToLookup(start => start.Id.Execution);
        foreach (var run in expected.Distinct())
        {
            var job = workload.Jobs.Find(one => one.Name == run.Job);
            var hasFailed = starts[run]
                .Any(start => start.Command == "fail" && start.Id.Number >= (job?.Retry.Attempts ?? 1));
            if (
                !hasFailed
                && (
                    starts.Contains(run)
                    || world.Starts.Exists(start =>
                        start is { Command: "work", Id.Execution: var id } && id.Job == run.Job && id.Due > run.Due
                    )
                )
            )
                continue;
            var awaitsParent =
                job is not null
                && DrawnWorkload.FindParent(job) is { } parent
                && !IsDeleted(parent)
                && IsAwaited(run with { Job = parent });
            if (!awaitsParent && (job is null || !IsDeleted(job.Name)))
                yield return run.Job;
        }

        bool IsDeleted(JobId name) => world.FindJob(name) is not { Deleted: false };

        // An upstream job that worked on only some nodes does not count as stopped above, so require its alert here.
        bool IsAwaited(ExecutionId upstream)
        {
            var worked = starts[upstream].Count(start => start.Command == "work");
            var isNotified = world.Health!.Received.Exists(alert => alert.Subject == upstream.Job.Value);
            return worked == 0 || (worked < expected.Count(run => run == upstream) && isNotified);
        }
    }

    private static void KillFaultyRuns(CrontabWorld world)
    {
        foreach (var start in world.Starts.FindAll(start => start.Command != "work"))
            world.SendCommand(new JobCommand.Kill(start.Id.Execution, "killed"));
    }

    // Does only what the job's printed remedy says.
    private static void FollowRemedy(CrontabWorld world, DrawnWorkload workload, JobId job)
    {
        var remedy = world.Health!.GetFinding(job, world.Now)?.Remedy ?? "";
        bool Says(string text) => remedy.Contains(text, StringComparison.Ordinal);
        if (Says($"dcron job kill {job}"))
            Kill(job);
        if (Says("runs that hold the limit"))
            KillFaultyRuns(world);
        if (Says($"dcron job resume {job}"))
            world.SendCommand(new JobCommand.Resume(job));
        foreach (var named in workload.Jobs.Select(one => one.Name).Union([job]))
            if (Says($"'dcron rerun {named}'") || Says($"dcron run {named}"))
                Run(named);
        if (Says("rerun the upstream job"))
            Run(DrawnWorkload.FindParent(workload.Jobs.Single(one => one.Name == job))!.Value);

        void Run(JobId name) => world.SendCommand(new JobCommand.Run(name, $"m{world.NextNumber()}"));

        void Kill(JobId name)
        {
            foreach (var open in world.FindJob(name)!.Open.Where(open => open.Due <= world.Now))
                world.SendCommand(new JobCommand.Kill(open.Id, "killed"));
        }
    }
}
