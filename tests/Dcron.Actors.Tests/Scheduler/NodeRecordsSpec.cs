using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Links;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Node records, from the executor registry through to the status and the partitions.</summary>
public sealed class NodeRecordsSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private IActorRef scheduler = ActorRefs.Nobody;

    [Fact]
    public async Task An_absent_node_is_expected_across_a_failover_until_it_is_drained_or_retired()
    {
        await StartAsync();
        var pod = Linked(2, "pod") with { ForgetAfter = TimeSpan.FromMinutes(5) };
        var registry = ExecutorRegistry.Empty.WithChange(new(0, 1, [Linked(1, "web"), pod], [], []));
        scheduler.Tell(new RegistryPersisted(registry, []));
        await ExpectAsync("n1 pod web", "");

        registry = registry.WithChange(new(1, 2, [], [new(new(2), "it was silent")], [new(1)]));
        scheduler.Tell(new RegistryPersisted(registry, [new(new(1), Clock.GetUtcNow(), HasLeft: true)]));
        const string Absent = "pod Absent it was silent, web Absent it was shut down";
        await ExpectAsync("n1 web", Absent);
        await StopAsync(scheduler);
        scheduler = StartScheduler();
        await ExpectAsync("n1 web", Absent);

        await scheduler.Ask<DrainAnswer>(new DrainNode("web", "", ""), Patience);
        await ExpectAsync("n1", Absent);
        await scheduler.Ask<DrainAnswer>(new UndrainNode("web"), Patience);
        await ExpectAsync("n1 web", Absent);

        await scheduler.Ask<RetireAnswer>(new RetireNode("web", "sold"), Patience);
        Assert.Equal(1, Journal.Entries("nodes").OfType<NodeRecordEntry>().Last().Count);
        Clock.Advance(pod.ForgetAfter);
        await ExpectAsync("n1", "pod Retired it was absent for 5m, web Retired sold");
    }

    [Fact]
    public async Task A_node_that_is_offline_during_the_upgrade_gets_a_record()
    {
        await StartAsync();

        scheduler.Tell(new ImportNodes([("n1", Clock.GetUtcNow()), ("old", Clock.GetUtcNow())]));

        await ExpectAsync("n1", "old Absent it has not connected since the upgrade");
    }

    [Fact]
    public async Task A_drain_survives_leaving_and_ends_when_the_node_is_retired()
    {
        await StartAsync();
        var registry = ExecutorRegistry.Empty.WithChange(new(0, 1, [Linked(1, "web")], [], []));
        scheduler.Tell(new RegistryPersisted(registry, []));
        await ExpectAsync("n1 web", "");
        await scheduler.Ask<DrainAnswer>(new DrainNode("web", "", ""), Patience);
        await scheduler.Ask<RetireAnswer>(new RetireNode("web", "patching", IsLeaving: true), Patience);
        registry = registry.WithChange(new(1, 2, [], [], [new(1)]));
        scheduler.Tell(new RegistryPersisted(registry, [new(new(1), Clock.GetUtcNow(), HasLeft: true)]));
        await ExpectAsync("n1", "web Retired patching");
        Assert.NotNull((await GetSchedulerStatusAsync(scheduler)).OfflineNodes!.Value[0].Drain);

        await scheduler.Ask<RetireAnswer>(new RetireNode("web", "sold"), Patience);
        scheduler.Tell(new RegistryPersisted(registry.WithChange(new(2, 3, [Linked(2, "web")], [], [])), []));

        await ExpectAsync("n1 web", "");
    }

    private static LinkedNode Linked(int process, string name) =>
        new(new(process), name, "", NodeRoles.DecodeTags([]), "", TimeSpan.Zero);

    private async Task StartAsync()
    {
        Features.Clear();
        Features.Add(NodeRecordActor.CreateFeature(() => null));
        await JoinAsync();
        scheduler = StartScheduler();
        await ExpectAsync("n1", "");
    }

    private Task ExpectAsync(string expected, string offline) =>
        AwaitAssertAsync(
            async () =>
            {
                var shown = (await GetSchedulerStatusAsync(scheduler)).OfflineNodes;
                Assert.Equal(
                    offline,
                    string.Join(", ", Assert.NotNull(shown).Select(node => $"{node.Name} {node.State} {node.Reason}"))
                );
                Sys.ActorSelection(scheduler.Path / "partition-0")
                    .Tell(
                        new PartitionQuery(
                            (partition, now) =>
                                string.Join(
                                    ' ',
                                    partition
                                        .CreatePlanningContext(now)
                                        .ExpectedNodes.Select(node => node.Name)
                                        .Order(StringComparer.Ordinal)
                                ),
                            TestActor
                        )
                    );
                Assert.Equal(expected, await ExpectMsgAsync<string>());
            },
            Patience
        );
}
