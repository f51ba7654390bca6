using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Reloaded limits and tags, with the real scheduler, link and executor.</summary>
public sealed class ReloadedSchedulerSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private ReloadedSettings Reloaded => ReloadedSettings.For(Sys);

    [Fact]
    public async Task Raises_lowers_and_removes_a_limit_while_still_counting_running_attempts()
    {
        Settings = Settings with { ConcurrencyLimits = new SlotLimits(1, []) };
        var scheduler = await StartAsync();
        for (var i = 0; i < 5; i++)
            await PutAsync(scheduler, Job($"a{i}", DueOnce()));
        await UntilLimitAsync(scheduler, new LimitView("cluster", 1, 1, 4));

        Reloaded.ConcurrencyLimits.Set(new SlotLimits(3, []));
        await UntilLimitAsync(scheduler, new LimitView("cluster", 3, 3, 2));
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 3), "three run");
        Reloaded.ConcurrencyLimits.Set(new SlotLimits(2, []));
        (await Runner.WaitForStartAsync()).Complete(RunEnd.Succeeded(0));
        await UntilLimitAsync(scheduler, new LimitView("cluster", 2, 2, 2));
        Assert.Equal(3, Runner.StartedCount);
        Reloaded.ConcurrencyLimits.Set(SlotLimits.None);

        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 5), "the rest run");
        Assert.Equal(1, (await GetSchedulerStatusAsync(scheduler)).Term);
    }

    [Fact]
    public async Task A_new_limit_applies_to_armed_attempts_and_survives_a_failover()
    {
        Settings = Settings with { ArmAhead = TimeSpan.FromSeconds(15) };
        var scheduler = await StartAsync();
        await PutAsync(scheduler, Job("frequent", "* * * * * *"));
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount > 0), "it runs");

        // Do not advance the clock until the armed attempts are revoked. Otherwise they could become due before the
        // revocation.
        Reloaded.ConcurrencyLimits.Set(new SlotLimits(1, []));
        var started = Assert
            .Single(
                await Until.SeenAsync(
                    "only what runs takes a slot",
                    () => GetLimitsAsync(scheduler),
                    limits => limits is [var limit] && limit.Taken == Runner.StartedCount
                )
            )
            .Taken;
        await AdvanceUntilAsync(
            scheduler,
            async () => await GetLimitsAsync(scheduler) is [{ Waiting: > 0 }],
            "it waits"
        );
        await StopAsync(scheduler);
        scheduler = StartScheduler();
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(5));

        Assert.Equal((started, 1), (Runner.StartedCount, Assert.Single(await GetLimitsAsync(scheduler)).Max));
    }

    [Fact]
    public async Task Plans_with_reloaded_tags_before_and_after_a_failover()
    {
        var scheduler = await StartAsync();
        var job = Job("a", "* * * * * *");
        await PutAsync(scheduler, job with { Target = job.Target with { Tags = NodeRoles.DecodeTags(["tag:dc=us"]) } });
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(2));
        Assert.Equal(0, Runner.StartedCount);

        Reloaded.Profile.Set(new NodeProfile(1, NodeRoles.DecodeTags(["tag:dc=us"]), NodeRoles.DecodeSettings([])));
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount > 0), "the node has the tag");
        await StopAsync(scheduler);
        scheduler = StartScheduler();

        var beyondArmed = Runner.StartedCount + 6;
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(Runner.StartedCount > beyondArmed),
            "the next scheduler plans there"
        );
    }

    private async Task<IActorRef> StartAsync()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        return StartScheduler();
    }

    private Task UntilLimitAsync(IActorRef scheduler, LimitView limit) =>
        AdvanceUntilAsync(
            scheduler,
            async () => await GetLimitsAsync(scheduler) is [var shown] && shown == limit,
            limit.ToString()
        );

    private static async Task<LimitView[]> GetLimitsAsync(IActorRef scheduler) =>
        [.. (await scheduler.Ask<QueueShown>(new AskQueue(1), Until.Patience)).Limits];

    private static JobDefinition Job(string name, string schedule) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = new ShellWork { Command = "true" },
        };
}
