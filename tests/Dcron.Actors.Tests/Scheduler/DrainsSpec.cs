using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Node drains, tested from the request through to the executor.</summary>
public sealed class DrainsSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Fact]
    public async Task A_node_stays_drained_across_a_failover_until_it_is_undrained()
    {
        await JoinAsync();
        var directory = await StartDirectoryAsync();
        StartExecutor();
        var scheduler = StartScheduler();
        var drained = await scheduler.Ask<DrainAnswer>(new DrainNode("n1", "new disk", "ada"), Patience);
        Assert.Equal(JobChange.Created, drained.Change);
        Assert.Equal(
            JobChange.None,
            (await scheduler.Ask<DrainAnswer>(new DrainNode("n1", "new disk", "ada"), Patience)).Change
        );
        Assert.Equal(
            JobChange.Updated,
            (await scheduler.Ask<DrainAnswer>(new DrainNode("n1", "new disks", "ada"), Patience)).Change
        );

        await StopAsync(scheduler);
        scheduler = StartScheduler();
        await PutAsync(
            scheduler,
            new JobDefinition
            {
                Name = JobId.Parse("a"),
                Schedule = ScheduleParser.Parse("@every 1s", null, JobId.Parse("a")),
                Work = new ShellWork { Command = "true" },
            }
        );
        await AdvanceAsync(scheduler, TimeSpan.FromSeconds(5));
        Assert.Equal(0, Runner.StartedCount);
        await AwaitAssertAsync(
            async () => Assert.Equal("new disks", (await GetDrainAsync(directory))?.Reason),
            Patience
        );

        Assert.Equal(JobChange.Deleted, (await scheduler.Ask<DrainAnswer>(new UndrainNode("n1"), Patience)).Change);
        Assert.Equal(
            new DrainAnswer(JobChange.None, null),
            await scheduler.Ask<DrainAnswer>(new UndrainNode("n1"), Patience)
        );
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount > 0), "the job runs");
        await AwaitAssertAsync(async () => Assert.Null(await GetDrainAsync(directory)), Patience);
    }

    private static async Task<Drain?> GetDrainAsync(IActorRef directory) =>
        Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes).Drain;
}
