using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Actors.Wire;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Alerting;

/// <summary>A daily job on the node a and the absent node b, which is due after a minute.</summary>
public sealed class AbsentNodeAlertsSpec : IDisposable
{
    private static readonly JobId Job = JobId.Parse("j");
    private readonly CrontabWorld world = new();

    public AbsentNodeAlertsSpec()
    {
        world.Health = new HealthObserver(world.Now);
        world.AddMachine("a");
        SetStateOfB(NodeState.Absent);
    }

    public void Dispose() => world.Dispose();

    [Fact]
    public void A_failure_alerts_once_while_the_execution_waits()
    {
        Put("fail", TimeSpan.FromMinutes(5));

        world.Run(130, step: 1);
        Assert.Single(world.FindJob(Job)!.Open);
        Assert.Equal(AlertKind.Failed, Assert.Single(world.Health!.Received).Kind);
        Assert.Equal(AlertKind.Failed, world.Health.GetFinding(Job, world.Now)?.Code.Alert);

        world.FailOver();
        SetStateOfB(NodeState.Absent);
        world.Run(400, step: 1);
        Assert.Single(world.Health.Received);
        var stored = world.FindJob(Job)!.ToProto().ToCore().NodesToRepair!;
        Assert.Equal(("a", "b"), (Assert.Single(stored.Failed), Assert.Single(stored.Missed)));
    }

    [Fact]
    public void Retiring_the_skipped_node_ends_the_finding_and_its_alert()
    {
        Put("work", wait: null);
        world.Run(130, step: 1);
        Assert.Equal(MissReason.NodesSkipped, Assert.Single(world.Health!.Firing).Reason);

        SetStateOfB(NodeState.Retired);
        world.Run(30, step: 1);

        Assert.Empty(world.Health.Firing);
        Assert.Null(world.Health.GetFinding(Job, world.Now));
    }

    private void SetStateOfB(NodeState state)
    {
        var a = new NodeRecord("a", default, "", [NodeRoles.Executor], Target.AnyOneNode.Tags);
        NodeRecord[] nodes = [a, a with { Name = "b", State = state }];
        world.Scheduler.Tell(
            new NodeRecordsChanged(All: nodes.ToImmutableDictionary(node => node.Name), Changed: [.. nodes])
        );
    }

    private void Put(string command, TimeSpan? wait) =>
        world.SendCommand(
            new JobCommand.Put(
                new JobDefinition
                {
                    Name = Job,
                    Schedule = ScheduleParser.Parse("1 10 * * *", null, Job),
                    Work = new ShellWork { Command = command },
                    Target = Target.AnyOneNode with { Nodes = null, Wait = wait },
                }
            )
        );
}
