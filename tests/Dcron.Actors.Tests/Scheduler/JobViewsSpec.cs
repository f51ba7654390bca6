using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class JobViewsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Shows_long_run_overrides_only_in_the_execution_view()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "@manually"));
        var few = RunOverrides.None with { Arguments = ["--full"] };
        var many = RunOverrides.None with { Arguments = [new string('x', 100_000)] };
        await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m1") { Overrides = few }
        );
        var run = await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m2") { Overrides = many }
        );

        var open = (await FindAsync(partition, "a"))!.OpenExecutions;
        Assert.Equal(
            ["--full", "(too long to be shown here)"],
            open.Select(o => Assert.Single(o.Request.Overrides.Arguments))
        );
        Assert.Equal(many, (await FindAsync(partition, run.Execution))!.Request.Overrides);
    }

    private async Task<ExecutionView?> FindAsync(IActorRef partition, ExecutionId execution)
    {
        var asker = CreateTestProbe();
        partition.Tell(new PartitionQuery(new AskOpen(execution).Evaluate, asker.Ref));
        return (await asker.ExpectMsgAsync<OpenFound>()).Execution;
    }
}
