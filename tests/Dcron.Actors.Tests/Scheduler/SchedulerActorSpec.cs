using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Tests;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>End-to-end tests of the scheduler and its children, from a job's definition to its outcome.</summary>
public sealed class SchedulerActorSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Fact]
    public async Task Runs_a_due_job_and_records_its_outcome()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job("a", DueOnce()));

        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");
        var run = await Runner.WaitForStartAsync();
        Assert.Equal(run.Run.Attempt.Id.Execution, Assert.Single((await FindAsync(scheduler, "a"))!.OpenExecutions).Id);
        run.Complete(RunEnd.Failed("exit code 3", 3));

        await AdvanceUntilAsync(
            scheduler,
            async () => !(await FindAsync(scheduler, "a"))!.LastOutcomes.IsEmpty,
            "its outcome is known"
        );
        var last = (await FindAsync(scheduler, "a"))!.LastOutcomes[0];
        Assert.Equal((run.Run.Attempt.Id.Execution, Outcome.Failed), (last.Execution, last.Outcome));
    }

    [Fact]
    public async Task Runs_every_due_time_of_many_jobs_once()
    {
        var scheduler = await StartAllAsync();
        for (var i = 0; i < 20; i++)
            await PutAsync(scheduler, Job($"a{i}", "@every 1s", new NoopWork()));

        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(Enumerable.Range(0, 20).All(i => EndedExecutions($"a{i}").Count >= 8)),
            "every job has run eight times"
        );

        for (var i = 0; i < 20; i++)
        {
            var ended = EndedExecutions($"a{i}");
            Assert.Equal(ended.Distinct().Count(), ended.Count);
            Assert.All(ended.Zip(ended.Skip(1)), pair =>
                Assert.Equal(TimeSpan.FromSeconds(1), pair.Second.Due - pair.First.Due)
            );
        }
    }

    [Fact]
    public async Task Increments_the_term_on_each_start()
    {
        var scheduler = await StartAllAsync();
        Assert.Equal(1, (await GetSchedulerStatusAsync(scheduler)).Term);

        for (var term = 2; term <= 4; term++)
        {
            await StopAsync(scheduler);
            scheduler = StartScheduler();
            Assert.Equal(term, (await GetSchedulerStatusAsync(scheduler)).Term);
        }
    }

    [Fact]
    public async Task Keeps_the_partition_count_that_the_cluster_was_created_with()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job("a", "@every 10s"));
        await StopAsync(scheduler);
        Settings = Settings with { PartitionCount = 8 };

        scheduler = StartScheduler();

        Assert.Equal(3, (await GetSchedulerStatusAsync(scheduler)).Partitions);
        Assert.NotNull(await FindAsync(scheduler, "a"));
    }

    [Fact]
    public async Task Adopts_running_attempts_after_a_failover()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job("a", DueOnce()));
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");
        var run = await Runner.WaitForStartAsync();
        await StopAsync(scheduler);

        scheduler = StartScheduler();
        await AdvanceUntilAsync(
            scheduler,
            async () =>
                (await FindAsync(scheduler, "a"))!.OpenExecutions is [{ Attempts: [{ StartedAt: not null }] }, ..],
            "it knows that the job runs"
        );
        run.Complete(RunEnd.Succeeded(0));
        await AdvanceUntilAsync(
            scheduler,
            async () => !(await FindAsync(scheduler, "a"))!.LastOutcomes.IsEmpty,
            "its outcome is known"
        );

        Assert.Single(EndedExecutions("a"), run.Run.Attempt.Id.Execution);
    }

    [Fact]
    public async Task Runs_reboot_jobs_at_cluster_start_but_not_after_a_failover()
    {
        // Save the job while the cluster has no executor, then restart the cluster with one.
        await JoinAsync();
        var directory = await StartDirectoryAsync();
        var scheduler = StartScheduler();
        await PutAsync(scheduler, Job("boot", "@reboot"));
        await StopAsync(scheduler);
        await StopAsync(directory);

        await StartDirectoryAsync();
        StartExecutor();
        scheduler = StartScheduler();
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");
        (await Runner.WaitForStartAsync()).Complete(RunEnd.Succeeded(0));
        await StopAsync(scheduler);
        scheduler = StartScheduler();
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(10));

        Assert.Equal(1, Runner.StartedCount);
    }

    [Fact]
    public async Task Runs_reboot_jobs_even_if_the_partitions_start_after_the_executor()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        StartFakeExecutor();
        Journal.Hold("partition-");
        var scheduler = StartScheduler();
        await Journal.WaitForHeldWriteAsync();
        var created = scheduler.Ask<JobReply>(new JobCommand.Put(Job("boot", "@reboot")));
        var hello = await ExpectMsgAsync<Hello>();
        LastSender.Tell(new LedgerReport(hello.Term, hello.To, 0, [], hello.Session), TestActor);
        Journal.ReleaseWrites();
        await created;

        // The link requests the ledger again for each partition that starts. By then the executor knows the term.
        for (var i = 0; i < 3; i++)
        {
            hello = await ExpectMsgAsync<Hello>();
            LastSender.Tell(new LedgerReport(hello.Term, hello.To, hello.Term, [], hello.Session), TestActor);
            await LastSender.Ask<ActorIdentity>(new Identify(null));
        }

        await GetSchedulerStatusAsync(scheduler);
        Clock.Advance(TimeSpan.FromSeconds(3));

        var batch = await ExpectMsgAsync<OrderBatch>();
        Assert.Equal("boot", Assert.IsType<Order.Arm>(Assert.Single(batch.Orders)).Attempt.Id.Execution.Job.Value);
    }

    [Fact]
    public async Task Begins_its_term_after_a_failed_write()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        Journal.FailNext();
        var scheduler = StartSupervisedScheduler();

        await AwaitAssertAsync(
            async () =>
                Assert.Equal(
                    1,
                    (await scheduler.Ask<SchedulerShown>(new ShowScheduler(), TimeSpan.FromSeconds(1))).Term
                ),
            TimeSpan.FromSeconds(60)
        );
    }

    [Fact]
    public async Task Marks_attempts_of_a_removed_node_lost_only_after_one_lease_period()
    {
        var scheduler = await StartAllAsync();
        await RunAsync(scheduler, "a");

        RemoveNode(scheduler);
        await AdvanceAsync(scheduler, Settings.LeaseDuration - TimeSpan.FromMilliseconds(200));
        Assert.Single((await FindAsync(scheduler, "a"))!.OpenExecutions);
        await AdvanceAsync(scheduler, TimeSpan.FromMilliseconds(500));

        Assert.Equal(
            Outcome.Lost,
            (await FindAsync(scheduler, "a"))!.LastOutcomes.Single(l => l.Execution.Suffix == "m1").Outcome
        );
    }

    [Fact]
    public async Task Marks_attempts_lost_immediately_on_removal_if_the_crash_is_certain()
    {
        var scheduler = await StartAllAsync();
        await RunAsync(scheduler, "a");

        Sys.EventStream.Publish(
            new NodeDied(new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid), Clock.GetUtcNow())
        );
        await AdvanceAsync(scheduler, TimeSpan.FromMilliseconds(100));
        Assert.Single((await FindAsync(scheduler, "a"))!.OpenExecutions);
        RemoveNode(scheduler);
        await AdvanceAsync(scheduler, TimeSpan.FromMilliseconds(200));

        Assert.Equal(
            Outcome.Lost,
            (await FindAsync(scheduler, "a"))!.LastOutcomes.Single(l => l.Execution.Suffix == "m1").Outcome
        );
    }

    [Fact]
    public async Task Asks_the_crash_detector_for_crashes_confirmed_before_the_failover()
    {
        var scheduler = await StartAllAsync();
        await RunAsync(scheduler, "a");
        await StopAsync(scheduler);
        var dead = new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid);
        var detector = CreateTestProbe();
        Sys.ActorOf(Props.Create(() => new Forwarder(detector.Ref)), ClusterPeers.CrashDetectorName);

        scheduler = StartScheduler();
        await detector.ExpectMsgAsync<AskDead>(cancellationToken: TestContext.Current.CancellationToken);
        await AdvanceUntilAsync(
            scheduler,
            async () => (await FindAsync(scheduler, "a"))!.OpenExecutions is [{ Attempts: [{ StartedAt: not null }] }],
            "it knows that the job runs"
        );
        // Send the crash detector's reply only now. The test's executor is in fact alive, and an earlier reply would
        // race with the executor's ledger report.
        detector.Reply(new NodeDied(dead, null));
        RemoveNode(scheduler);
        await AdvanceAsync(scheduler, TimeSpan.FromMilliseconds(200));

        Assert.Equal(
            Outcome.Lost,
            (await FindAsync(scheduler, "a"))!.LastOutcomes.Single(l => l.Execution.Suffix == "m1").Outcome
        );
    }

    // The case in which reportsStop is false simulates a node of release 0.2.0, which does not report its stop time.
    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Keeps_pending_attempts_of_a_stopped_member_despite_a_delayed_revocation(
        bool reportsStop,
        bool failover
    )
    {
        Settings = Settings with { UnconfirmedAttemptGrace = TimeSpan.FromSeconds(1) };
        var scheduler = await StartAllAsync();
        var watch = Sys.ActorOf(
            Props.Create(() => new CrashDetector(null, TimeProvider.System)),
            ClusterPeers.CrashDetectorName
        );
        var executor = await Sys.ActorSelection($"/user/{ClusterPeers.ExecutorName}").ResolveOne(Patience);
        await RunAsync(scheduler, "running");
        await PutAsync(scheduler, Job("armed", $"@at {Instants.Format(Clock.GetUtcNow().AddSeconds(2))}"));
        await AdvanceUntilAsync(
            scheduler,
            async () => !(await FindAsync(scheduler, "armed"))!.OpenExecutions.IsEmpty,
            "the attempt is armed"
        );

        Journal.Hold($"partition-{JobId.Parse("armed").GetPartition(Settings.PartitionCount)}");
        executor.Tell(StopWork.Instance, ActorRefs.NoSender);
        await Journal.WaitForHeldWriteAsync();
        Clock.Advance(TimeSpan.FromSeconds(3));
        var self = new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid);
        if (reportsStop)
            await ShutdownDrain.ReportStopAsync(
                Sys,
                self,
                await executor.Ask<DateTimeOffset>(AskStopTime.Instance, Patience)
            );
        await StopAsync(executor);
        Journal.ReleaseWrites();
        await FindAsync(scheduler, "armed");
        if (failover)
        {
            await StopAsync(scheduler);
            scheduler = StartScheduler();
            await FindAsync(scheduler, "armed");
        }

        await watch.Ask<ActorIdentity>(new Identify(null), Patience);
        RemoveNode(scheduler);
        await AdvanceUntilAsync(
            scheduler,
            async () => (await FindAsync(scheduler, "running"))!.LastOutcomes is [{ Outcome: Outcome.Lost }],
            "what had started is lost"
        );

        if (!reportsStop)
            await AdvanceUntilAsync(
                scheduler,
                async () => (await FindAsync(scheduler, "armed"))!.OpenExecutions.IsEmpty,
                "the wait for the attempt in doubt is over"
            );
        var armed = (await FindAsync(scheduler, "armed"))!;
        Assert.Equal(reportsStop ? [] : [Outcome.Lost], armed.LastOutcomes.Select(last => last.Outcome));
        Assert.Equal(reportsStop ? 1 : 0, armed.OpenExecutions.Length);
        Assert.Equal(reportsStop, Events().Any(e => e is JobEvent.AttemptMoved { Job.Value: "armed" }));
        Assert.Equal(1, Runner.StartedCount);
    }

    [Fact]
    public async Task Lists_the_jobs_of_all_partitions_in_order_of_name_and_in_pages()
    {
        var scheduler = await StartAllAsync();
        var names = Enumerable.Range(10, 25).Select(i => $"a{i}").ToList();
        foreach (var name in names)
            await PutAsync(scheduler, Job(name, "@every 1h"));

        var listed = new List<string>();
        JobsListed page;
        do
        {
            page = await scheduler.Ask<JobsListed>(
                new ListJobs(listed.Count == 0 ? null : JobId.Parse(listed[^1]), 10)
            );
            listed.AddRange(page.Items.Select(j => j.Definition.Name.Value));
        } while (page.More);

        Assert.Equal(names, listed);
        Assert.Equal(5, page.Items.Length);
    }

    private async Task<IActorRef> StartAllAsync()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        var scheduler = StartScheduler();
        await WaitForExecutorAsync(scheduler);
        return scheduler;
    }

    // Members join in real time. Without this wait, all earlier due times would be planned at once when the node joins.
    private async Task WaitForExecutorAsync(IActorRef scheduler)
    {
        await PutAsync(scheduler, Job("first", "@manually", new NoopWork()));
        await AdvanceUntilAsync(
            scheduler,
            async () =>
                await scheduler.Ask<JobReply>(new JobCommand.Run(JobId.Parse("first"), "m1")) is JobReply.RunAccepted,
            "a run is accepted"
        );
        await scheduler.Ask<JobReply>(new JobCommand.Delete(JobId.Parse("first")));
    }

    private async Task RunAsync(IActorRef scheduler, string job)
    {
        await PutAsync(scheduler, Job(job, "@every 1h"));
        Assert.IsType<JobReply.RunAccepted>(await scheduler.Ask<JobReply>(new JobCommand.Run(JobId.Parse(job), "m1")));
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");
        await AdvanceUntilAsync(
            scheduler,
            async () => (await FindAsync(scheduler, job))!.OpenExecutions is [{ Attempts: [{ StartedAt: not null }] }],
            "it knows that the job runs"
        );
    }

    private void RemoveNode(IActorRef scheduler) =>
        scheduler.Tell(
            new ClusterEvent.MemberRemoved(
                Cluster.Get(Sys).State.Members.Single().Copy(MemberStatus.Down).Copy(MemberStatus.Removed),
                MemberStatus.Down
            )
        );

    private IEnumerable<JobEvent> Events() =>
        Enumerable
            .Range(0, 3)
            .SelectMany(p => Journal.Entries($"partition-{p}"))
            .OfType<PartitionEvents>()
            .SelectMany(e => e.Events);

    private List<ExecutionId> EndedExecutions(string job) =>
        [.. Events().OfType<JobEvent.ExecutionEnded>().Where(e => e.Job.Value == job).Select(e => e.Execution)];

    private static JobDefinition Job(string name, string schedule, WorkSpec? work = null) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = work ?? new ShellWork { Command = "true" },
        };
}
