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
public sealed class ReloadedSchedulerSpec(ITestOutputHelper output) : OneNode(output)
{
    private ReloadedSettings Reloaded => ReloadedSettings.Of(Sys);

    [Fact]
    public async Task Raises_lowers_and_removes_a_limit_while_still_counting_running_attempts()
    {
        Settings = Settings with { Limits = new SlotLimits(1, []) };
        var scheduler = await StartAsync();
        for (var i = 0; i < 5; i++) await PutAsync(scheduler, Job($"a{i}", "0 * * * * *"));
        await UntilLimitAsync(scheduler, new LimitView("cluster", 1, 1, 4));

        Reloaded.Limits.Set(new SlotLimits(3, []));
        await UntilLimitAsync(scheduler, new LimitView("cluster", 3, 3, 2));
        await UntilAsync(scheduler, () => Task.FromResult(Runner.Count == 3), "three run");
        Reloaded.Limits.Set(new SlotLimits(2, []));
        (await Runner.StartedAsync()).End(RunEnd.Succeeded(0));
        await UntilLimitAsync(scheduler, new LimitView("cluster", 2, 2, 2));
        Assert.Equal(3, Runner.Count);
        Reloaded.Limits.Set(SlotLimits.None);

        await UntilAsync(scheduler, () => Task.FromResult(Runner.Count == 5), "the rest run");
        Assert.Equal(1, (await ShowAsync(scheduler)).Term);
    }

    [Fact]
    public async Task A_new_limit_applies_to_armed_attempts_and_survives_a_failover()
    {
        Settings = Settings with { ArmAhead = TimeSpan.FromSeconds(15) };
        var scheduler = await StartAsync();
        await PutAsync(scheduler, Job("frequent", "* * * * * *"));
        await UntilAsync(scheduler, () => Task.FromResult(Runner.Count > 0), "it runs");

        // The clock stands still until the armed attempts are revoked. Otherwise they could become due first.
        Reloaded.Limits.Set(new SlotLimits(1, []));
        var started = Assert.Single(await Until.SeenAsync(
            "only what runs takes a slot", () => LimitsAsync(scheduler), limits => limits is [var limit] && limit.Taken == Runner.Count)).Taken;
        await UntilAsync(scheduler, async () => await LimitsAsync(scheduler) is [{ Waiting: > 0 }], "it waits");
        await StopAsync(scheduler);
        scheduler = StartScheduler();
        await PassAsync(scheduler, TimeSpan.FromSeconds(5));

        Assert.Equal((started, 1), (Runner.Count, Assert.Single(await LimitsAsync(scheduler)).Max));
    }

    [Fact]
    public async Task Plans_with_reloaded_tags_before_and_after_a_failover()
    {
        var scheduler = await StartAsync();
        var job = Job("a", "* * * * * *");
        await PutAsync(scheduler, job with { Target = job.Target with { Tags = NodeRoles.TagsOf(["tag:dc=us"]) } });
        await PassAsync(scheduler, TimeSpan.FromSeconds(2));
        Assert.Equal(0, Runner.Count);

        Reloaded.Profile.Set(new NodeProfile(1, NodeRoles.TagsOf(["tag:dc=us"]), NodeRoles.SettingsOf([])));
        await UntilAsync(scheduler, () => Task.FromResult(Runner.Count > 0), "the node has the tag");
        await StopAsync(scheduler);
        scheduler = StartScheduler();

        var beyondArmed = Runner.Count + 6;
        await UntilAsync(scheduler, () => Task.FromResult(Runner.Count > beyondArmed), "the next scheduler plans there");
    }

    private async Task<IActorRef> StartAsync()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        StartExecutor();
        return StartScheduler();
    }

    private Task UntilLimitAsync(IActorRef scheduler, LimitView limit) =>
        UntilAsync(scheduler, async () => await LimitsAsync(scheduler) is [var shown] && shown == limit, limit.ToString());

    private static async Task<LimitView[]> LimitsAsync(IActorRef scheduler) => [.. (await scheduler.Ask<QueueShown>(new AskQueue(1), Until.Patience)).Limits];

    private static JobDefinition Job(string name, string schedule) => new()
    {
        Name = JobId.Of(name),
        Schedule = ScheduleParser.Parse(schedule, null, JobId.Of(name)),
        Work = new ShellWork { Command = "true" },
    };
}
