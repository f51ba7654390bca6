using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Job dependencies, tested through the whole scheduler.</summary>
public sealed class AfterSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    // One job name per partition.
    private static readonly string[] Names =
    [
        .. Enumerable
            .Range(0, 3)
            .Select(p => Enumerable.Range(0, 100).Select(i => $"j{i}").First(n => JobId.Parse(n).GetPartition(3) == p)),
    ];

    [Fact]
    public async Task Runs_a_chain_and_a_join_with_the_due_time_of_the_root_job()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job(Names[0], ScheduleParser.Parse("@every 10s", null, JobId.Parse(Names[0]))));
        await PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])));
        await PutAsync(scheduler, Job(Names[2], RunAfter(Names[0], Names[1])));

        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(EndedExecutions(Names[2]).Count >= 2),
            "the join has run twice"
        );

        Assert.Equal(
            EndedExecutions(Names[0]).Take(2).Select(e => e.Due),
            EndedExecutions(Names[2]).Take(2).Select(e => e.Due)
        );
        Assert.Equal(EndedExecutions(Names[1]).Count, EndedExecutions(Names[1]).Distinct().Count());
        Assert.Equal(
            [JobId.Parse(Names[1]), JobId.Parse(Names[2])],
            (await FindAsync(scheduler, Names[0]))!.Dependents.Order()
        );
    }

    [Fact]
    public async Task A_dependent_job_inherits_the_suffix_of_a_manual_run()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job(Names[0], ScheduleParser.Parse("@manually", null, JobId.Parse(Names[0]))));
        await PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])));

        await RunAsync(scheduler, Names[0]);
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(EndedExecutions(Names[1]).Count == 1),
            "the follower has run"
        );

        Assert.Equal("m1", EndedExecutions(Names[1])[0].Suffix);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(1, false)]
    public async Task Runs_a_dependent_job_once_if_a_failover_interrupts_a_journal_write(int held, bool written)
    {
        var scheduler = await StartAllAsync();
        await PutAsync(
            scheduler,
            Job(Names[0], ScheduleParser.Parse("@manually", null, JobId.Parse(Names[0]))) with
            {
                Work = new ShellWork { Command = "true" },
            }
        );
        await PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])));
        await RunAsync(scheduler, Names[0]);
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the parent runs");

        // The scheduler stops while it writes the parent's result (partition 0) or the dependent job's plan (1).
        Journal.Hold($"partition-{held}");
        (await Runner.WaitForStartAsync()).Complete(RunEnd.Succeeded(0));
        await Journal.WaitForHeldWriteAsync();
        await StopAsync(scheduler);
        if (written)
            Journal.ReleaseWrites();
        else
            Journal.FailHeld();

        scheduler = StartScheduler();
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(EndedExecutions(Names[1]).Count > 0),
            "the follower has run"
        );
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(6));

        Assert.Single(EndedExecutions(Names[1]));
        Assert.Single(Events(Names[1]).OfType<JobEvent.ExecutionPlanned>());
        Assert.Single(Events(Names[0]).OfType<JobEvent.DependentNotified>());
    }

    [Fact]
    public async Task Rejects_and_names_a_cycle_even_if_both_jobs_are_saved_concurrently()
    {
        var scheduler = await StartAllAsync();

        var halves = await Task.WhenAll(
            PutAsync(scheduler, Job(Names[0], RunAfter(Names[1]))),
            PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])))
        );

        Assert.Single(halves.OfType<JobReply.Accepted>());
        Assert.Contains(
            $"{Names[1]} -> {Names[0]} -> {Names[1]}",
            Assert.Single(halves.OfType<JobReply.Refused>()).Reason
        );
    }

    [Fact]
    public async Task Detects_a_dependency_cycle_after_a_failover()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])));
        await StopAsync(scheduler);
        scheduler = StartScheduler();

        Assert.IsType<JobReply.Refused>(await PutAsync(scheduler, Job(Names[0], RunAfter(Names[1]))));

        await PutAsync(scheduler, Job(Names[1], ScheduleParser.Parse("@manually", null, JobId.Parse(Names[1]))));
        Assert.IsType<JobReply.Accepted>(await PutAsync(scheduler, Job(Names[0], RunAfter(Names[1]))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_save_that_waits_for_the_partitions_does_not_undo_a_later_request(bool deletes)
    {
        await JoinAsync();
        await StartDirectoryAsync();
        Journal.Hold("partition-2");
        var scheduler = StartScheduler();
        await Journal.WaitForHeldWriteAsync();

        var waits = PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])));
        var later = deletes
            ? scheduler.Ask<JobReply>(new JobCommand.Delete(JobId.Parse(Names[1])))
            : PutAsync(scheduler, Job(Names[1], ScheduleParser.Parse("@manually", null, JobId.Parse(Names[1]))));
        Assert.Contains("changed by a later request", Assert.IsType<JobReply.Refused>(await waits).Reason);
        Journal.ReleaseWrites();
        await later;

        Assert.Equal(deletes ? null : "@manually", (await FindAsync(scheduler, Names[1]))?.Definition.Schedule.Text);
    }

    // The save must be dropped, because its client has already timed out and may have sent a newer request.
    [Fact]
    public async Task Drops_a_save_that_still_waits_for_the_partitions_after_the_client_timeout()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        Journal.Hold("partition-2");
        var scheduler = StartScheduler();
        await Journal.WaitForHeldWriteAsync();
        scheduler.Tell(new JobCommand.Put(Job(Names[1], RunAfter(Names[0]))), ActorRefs.Nobody);
        await scheduler.Ask<ActorIdentity>(new Identify(null));

        Clock.Advance(Settings.ClientTimeout);
        Journal.ReleaseWrites();
        await GetSchedulerStatusAsync(scheduler);
        await PutAsync(scheduler, Job(Names[2], RunAfter(Names[0])));

        Assert.Null(await FindAsync(scheduler, Names[1]));
    }

    // The test keeps one partition down by blocking its journal writes, so that it cannot write the first entry of the
    // new term.
    [Fact]
    public async Task Dependent_jobs_run_while_another_partition_is_down_and_that_partition_catches_up_later()
    {
        var scheduler = await StartAllAsync();
        await PutAsync(scheduler, Job(Names[0], ScheduleParser.Parse("@every 10s", null, JobId.Parse(Names[0]))));
        await PutAsync(scheduler, Job(Names[1], RunAfter(Names[0])));
        await PutAsync(scheduler, Job(Names[2], RunAfter(Names[0])));
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(EndedExecutions(Names[2]).Count > 0),
            "the followers have run"
        );
        await StopAsync(scheduler);
        var before = EndedExecutions(Names[1]).Count;

        Journal.Hold("partition-2");
        scheduler = StartScheduler();
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(EndedExecutions(Names[1]).Count > before + 1),
            "the chain in the other partitions has run again",
            syncJob: Names[0]
        );
        Assert.True(EndedExecutions(Names[2]).Count < EndedExecutions(Names[1]).Count);

        Journal.ReleaseWrites();
        await AdvanceUntilAsync(
            scheduler,
            async () => (await GetSchedulerStatusAsync(scheduler)).PartitionsDown == 0,
            "the other partition has recovered",
            syncJob: Names[0]
        );
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(EndedExecutions(Names[2]).Count > before + 1),
            "the follower in the partition that was away has run for what ended meanwhile"
        );
        Assert.Equal(
            EndedExecutions(Names[0]).Take(before + 2),
            EndedExecutions(Names[2]).Take(before + 2).Select(e => e with { Job = JobId.Parse(Names[0]) })
        );
    }

    private async Task<IActorRef> StartAllAsync()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        var scheduler = StartScheduler();
        await GetSchedulerStatusAsync(scheduler);
        return scheduler;
    }

    // Starts a manual run of the job. The request is repeated until the node is up and the run is accepted.
    private async Task RunAsync(IActorRef scheduler, string job)
    {
        var run = new JobCommand.Run(JobId.Parse(job), "m1");
        await AdvanceUntilAsync(
            scheduler,
            async () => await scheduler.Ask<JobReply>(run) is JobReply.RunAccepted,
            "the run is accepted"
        );
    }

    private static AfterSchedule RunAfter(params string[] parents) =>
        new([.. parents.Select(JobId.Parse)], AfterOn.Success, AfterJoin.All);

    private static JobDefinition Job(string name, Schedule schedule) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = schedule,
            Work = new NoopWork(),
        };

    private IEnumerable<JobEvent> Events(string job) =>
        Journal
            .Entries($"partition-{JobId.Parse(job).GetPartition(3)}")
            .OfType<PartitionEvents>()
            .SelectMany(e => e.Events)
            .Where(e => e.Job.Value == job);

    private List<ExecutionId> EndedExecutions(string job) =>
        [.. Events(job).OfType<JobEvent.ExecutionEnded>().Select(e => e.Execution)];
}
