using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Concurrency limits across partitions and failovers.</summary>
public sealed class LimitsSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Fact]
    public async Task Enforces_the_limit_and_starts_higher_priorities_first()
    {
        var scheduler = await StartAsync(new SlotLimits(2, []));
        for (var i = 0; i < 6; i++)
            await PutAsync(scheduler, Job($"a{i}") with { Priority = i });

        var order = new List<string>();
        for (var i = 0; i < 6; i += 2)
        {
            await AdvanceUntilAsync(
                scheduler,
                () => Task.FromResult(Runner.StartedCount == i + 2),
                $"{i + 2} have been started"
            );
            await AdvanceAsync(scheduler, TimeSpan.FromSeconds(1));
            Assert.Equal(i + 2, Runner.StartedCount);
            Assert.Equal([new LimitView("cluster", 2, 2, 4 - i)], (await GetQueueAsync(scheduler)).Limits);
            var runs = new[] { await Runner.WaitForStartAsync(), await Runner.WaitForStartAsync() };
            order.AddRange(runs.Select(r => r.Run.Attempt.Id.Execution.Job.Value));
            foreach (var run in runs)
                run.Complete(RunEnd.Succeeded(0));
        }

        await AdvanceUntilAsync(
            scheduler,
            async () => (await GetQueueAsync(scheduler)).Limits.Single().Taken == 0,
            "all slots are free"
        );
        // Each partition requests its slots separately, so only the last four jobs are sure to start by priority.
        Assert.Equal(["a0", "a1", "a2", "a3", "a4", "a5"], order.Order());
        Assert.True(AveragePriority(order[2..4]) > AveragePriority(order[4..]));
    }

    [Fact]
    public async Task A_label_limit_does_not_affect_jobs_without_the_label()
    {
        var scheduler = await StartAsync(new SlotLimits(0, [(new JobLabel("pool", "db"), 1)]));
        await PutAsync(scheduler, Job("free"));
        for (var i = 0; i < 3; i++)
            await PutAsync(scheduler, Job($"db{i}") with { Labels = Job("x").Labels.Add("pool", "db") });

        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(Runner.StartedCount == 2),
            "one of the pool and the other run"
        );
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(1));

        Assert.Equal(2, Runner.StartedCount);
        var shown = await GetQueueAsync(scheduler);
        Assert.Equal([1, 2], shown.Waiting.Select(w => w.Position));
        Assert.All(shown.Waiting, w =>
            Assert.Equal("waiting for a slot under the concurrency limit pool=db (1 of 1 in use)", w.Reason)
        );
        var waiting = shown.Waiting[0].Execution;
        Assert.Equal(
            "waiting for a slot under the concurrency limit pool=db",
            (await FindAsync(scheduler, waiting.Job.Value))!
                .OpenExecutions.Single(o => o.Id == waiting)
                .Attempts.Single()
                .Reason
        );
    }

    [Fact]
    public async Task Restores_used_slots_and_the_queue_after_a_failover()
    {
        var scheduler = await StartAsync(new SlotLimits(1, []));
        for (var i = 0; i < 3; i++)
            await PutAsync(scheduler, Job($"a{i}"));
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "one runs");
        await AdvanceUntilAsync(
            scheduler,
            async () => (await GetQueueAsync(scheduler)).Waiting.Length == 2,
            "two wait"
        );
        await StopAsync(scheduler);

        scheduler = StartScheduler();
        await AdvanceUntilAsync(
            scheduler,
            async () => (await GetQueueAsync(scheduler)).Limits.Single() is { Taken: 1, Waiting: 2 },
            "it knows who runs and who waits"
        );
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(1));
        Assert.Equal(1, Runner.StartedCount);
        (await Runner.WaitForStartAsync()).Complete(RunEnd.Succeeded(0));

        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 2), "the next one runs");
    }

    private async Task<IActorRef> StartAsync(SlotLimits limits)
    {
        Settings = Settings with { ConcurrencyLimits = limits };
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        var scheduler = StartScheduler();
        await AdvanceUntilAsync(
            scheduler,
            async () => (await scheduler.Ask<QueueShown>(new AskQueue(1), Patience)).Limits.Length > 0,
            "it is there"
        );
        return scheduler;
    }

    private static Task<QueueShown> GetQueueAsync(IActorRef scheduler) =>
        scheduler.Ask<QueueShown>(new AskQueue(100), Patience);

    private static double AveragePriority(IEnumerable<string> names) => names.Average(n => n[1] - '0');

    private JobDefinition Job(string name) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(DueOnce(), null, JobId.Parse(name)),
            Work = new ShellWork { Command = "true" },
        };
}
