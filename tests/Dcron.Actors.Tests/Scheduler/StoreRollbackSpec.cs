using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Stores;
using Dcron.Actors.Wire;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Stores;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A daily job that is due in the missing window of a restored store.</summary>
public sealed class StoreRollbackSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private readonly RollbackFile file = RollbackFile.ForNode(
        Directory.CreateTempSubdirectory("dcron-rollback-").FullName,
        "n1"
    )!;

    private IEnumerable<JobEvent> Events =>
        Enumerable
            .Range(0, 3)
            .SelectMany(p => Journal.Entries($"partition-{p}"))
            .OfType<PartitionEvents>()
            .SelectMany(entry => entry.Events);

    [Fact]
    public async Task Skips_a_due_time_in_the_missing_window_and_keeps_the_rollback_record_in_later_terms()
    {
        var scheduler = await RestartAsync(catchUp: false, paused: false);

        await AdvanceUntilAsync(
            scheduler,
            () =>
                Task.FromResult(Events.Any(e => e is JobEvent.DueTimesSkipped { Reason: Rollbacks.MayHaveRunReason })),
            "it is skipped"
        );
        Assert.Empty(Events.OfType<JobEvent.ExecutionPlanned>());
        Assert.Null(file.Read());

        await StopAsync(scheduler);
        var terms = (await GetSchedulerStatusAsync(StartScheduler())).Terms;
        Assert.NotNull(terms[^1].Rollback);
        Assert.Equal(terms[^2].Rollback, terms[^1].ToProto().ToCore().Rollback);
    }

    [Fact]
    public async Task A_paused_catch_up_runs_the_due_time_only_after_a_resume()
    {
        var scheduler = await RestartAsync(catchUp: true, paused: true);

        // Windows does not let the scheduler delete the file while the test reads it.
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(!File.Exists(file.Path)), "all partitions are paused");
        Assert.Empty(Events.OfType<JobEvent.ExecutionPlanned>());

        scheduler.Tell(new LiftPause(PauseRule.AllJobsRuleId), TestActor);
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task An_executor_that_is_ahead_of_the_store_reveals_a_rollback_before_anything_is_planned(
        int lead,
        bool isRollback
    )
    {
        await JoinAsync();
        await StartDirectoryAsync();
        var first = StartScheduler();
        await first.Ask<JobsListed>(new ListJobs(null, 1), Patience);
        await StopAsync(first);
        var seen = StoreMemory.For(Sys).Witness!;
        seen = seen with { Positions = [new("partition-1", seen.GetPosition("partition-1") + lead)] };
        Sys.ActorOf(Props.Create(() => new WitnessingExecutor(seen)), ClusterPeers.ExecutorName);
        Settings = Settings with { WitnessTimeout = TimeSpan.FromHours(1) };

        var second = StartScheduler();
        if (isRollback)
        {
            await WatchAsync(second);
            await ExpectTerminatedAsync(second);
            second = StartScheduler();
        }

        await second.Ask<JobsListed>(new ListJobs(null, 1), Patience);
        Assert.Equal(
            isRollback,
            (await GetSchedulerStatusAsync(second)).Problems.Any(one => one.Code == "store-rollback")
        );
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(48, false)]
    public async Task An_executor_reveals_an_emptied_store_also_after_the_scheduler_restarts(int hours, bool isReported)
    {
        await JoinAsync();
        await StartDirectoryAsync();
        var seen = new StoreWitness("earlier", 0, 1, Clock.GetUtcNow().AddMinutes(-1));
        var first = StartScheduler();
        await first.Ask<JobsListed>(new ListJobs(null, 1), Patience);
        await StopAsync(first);
        Clock.Advance(TimeSpan.FromHours(hours));
        Sys.ActorOf(Props.Create(() => new WitnessingExecutor(seen)), ClusterPeers.ExecutorName);
        Settings = Settings with { WitnessTimeout = TimeSpan.FromHours(1) };

        var second = StartScheduler();

        await second.Ask<JobsListed>(new ListJobs(null, 1), Patience);
        Assert.Equal(
            isReported,
            (await GetSchedulerStatusAsync(second)).Problems.Any(one => one.Code == "store-emptied")
        );
    }

    [Fact]
    public void A_witness_file_that_a_power_cut_tore_is_ignored()
    {
        var path = file.Path + ".store";
        var witness = new StoreWitness("store", 0, 1, Clock.GetUtcNow()) { Positions = [new("pauses", 7)] };
        using (var writer = new WitnessFile(path, Sys.Log))
        {
            writer.Write(witness with { Changes = [new("pauses", 6, "a longer version")] });
            writer.Write(witness);
        }

        Assert.Equal(7, WitnessFile.Read(path)!.GetPosition("pauses"));
        var whole = File.ReadAllBytes(path);
        for (var i = 0; i < whole.Length; i++)
            foreach (var torn in (byte[][])[whole[..i], [.. whole[..i], (byte)(whole[i] + 1), .. whole[(i + 1)..]]])
            {
                File.WriteAllBytes(path, torn);
                Assert.Equal(7, WitnessFile.Read(path)?.GetPosition("pauses") ?? 7);
            }
    }

    [Fact]
    public async Task An_executor_refuses_an_attempt_that_it_has_run()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        var executor = StartExecutor();
        var self = new Incarnation(Akka.Cluster.Cluster.Get(Sys).SelfUniqueAddress.Uid);
        var id = new AttemptId(ExecutionId.Scheduled(JobId.Parse("payroll"), Clock.GetUtcNow()), "n1", 1);
        var arm = new Order.Arm(
            new(id, id.Execution.Due, Trigger.Schedule, 1, new NoopWork(), null, TimeSpan.Zero, HistoryPolicy.Default)
        );
        executor.Tell(new Hello(1, self), TestActor);
        Assert.Equal(Outcome.Succeeded, (await ArmAsync()).Outcome);
        executor.Tell(new OrderBatch(1, self, 2, [new Order.Acknowledge(id)]), TestActor);
        var probe = CreateTestProbe();
        await AwaitAssertAsync(async () =>
        {
            executor.Tell(new Hello(1, self), probe);
            Assert.Empty((await probe.FishForMessageAsync<LedgerReport>(_ => true)).Entries);
        });
        executor.Tell(new Hello(1, self), TestActor);

        Assert.True(await ArmAsync() is { Outcome: Outcome.Lost, StartedAt: null, Reason: Rollbacks.MayHaveRunReason });

        async Task<AttemptResult> ArmAsync()
        {
            executor.Tell(new OrderBatch(1, self, 1, [arm]), TestActor);
            var batch = await FishForMessageAsync<ReportBatch>(m => m.Reports.OfType<Report.Finished>().Any());
            return batch.Reports.OfType<Report.Finished>().Single().Result;
        }
    }

    [Fact]
    public void A_corrupt_rollback_file_defaults_to_pausing_jobs_without_catch_up()
    {
        File.WriteAllText(file.Path, "{\"At\":");

        Assert.True(file.Read() is { CatchUp: false, Paused: true });
    }

    protected override void AfterAll()
    {
        Directory.Delete(Path.GetDirectoryName(file.Path)!, recursive: true);
        base.AfterAll();
    }

    private async Task<IActorRef> RestartAsync(bool catchUp, bool paused)
    {
        Settings = Settings with { RollbackFile = file };
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        var before = StartScheduler();
        var name = JobId.Parse("daily");
        await PutAsync(
            before,
            new()
            {
                Name = name,
                Schedule = ScheduleParser.Parse("0 1 12 * * *", null, name),
                Work = new ShellWork { Command = "true" },
            }
        );
        await StopAsync(before);
        Clock.Advance(TimeSpan.FromMinutes(2));
        file.Write(new RollbackNotice(Clock.GetUtcNow(), catchUp, paused));
        return StartScheduler();
    }

    private sealed class WitnessingExecutor : ReceiveActor
    {
        public WitnessingExecutor(StoreWitness seen) =>
            Receive<Hello>(m => Sender.Tell(new LedgerReport(m.Term, m.To, 1, [], m.Session) { Witness = seen }));
    }
}
