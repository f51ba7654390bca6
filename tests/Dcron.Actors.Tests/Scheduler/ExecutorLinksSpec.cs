using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Settings;
using Dcron.Actors.Wire;
using Dcron.Core.Links;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ExecutorLinksSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Theory]
    [InlineData(0, -6)]
    [InlineData(-5, -6)]
    [InlineData(8, 2)]
    [InlineData(null, null)]
    public async Task A_silent_linked_executor_is_in_doubt_until_its_lease_ended_by_its_own_clock(
        int? clockLead,
        int? seconds
    )
    {
        var node = new LinkedNode(
            new(1),
            "web",
            "",
            ImmutableSortedDictionary<string, string>.Empty,
            "1",
            TimeSpan.FromSeconds(3)
        );
        var partitions = new PartitionRouter();
        partitions.Start(1, _ => TestActor);
        var links = Sys.ActorOf(Props.Create(() => new Host(Settings, partitions, Clock)));
        var registry = ExecutorRegistry.Empty.WithChange(new(0, 1, [node], [], []));
        var second = TimeSpan.FromSeconds(1);
        var reported = new Absence(node.Process)
        {
            LeaseAge = 10 * second,
            ExecutorClock = Clock.GetUtcNow() + (clockLead * second),
        };
        var removal = new ConnectionsReport(new(2), 1, [], [reported], []).ToProto().ToCore().Absent[0];

        links.Tell(new RegistryPersisted(registry, []));
        links.Tell(new RegistryPersisted(registry.WithChange(new(1, 2, [], [], [node.Process])), [removal]));

        var gone = await FishForMessageAsync<NodeGone>(_ => true);
        Assert.Equal(Clock.GetUtcNow() + (seconds * second), gone.StoppedNoLaterThan);
    }

    private sealed class Host(DcronSettings settings, PartitionRouter partitions, TimeProvider clock) : UntypedActor
    {
        private readonly ExecutorLinks links = new(
            Context,
            settings,
            new SchedulerState(),
            partitions,
            () => { },
            clock
        );

        protected override void OnReceive(object message) => links.HandleRegistryPersisted((RegistryPersisted)message);
    }
}
