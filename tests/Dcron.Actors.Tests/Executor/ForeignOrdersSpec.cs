using Akka.Actor;
using Akka.TestKit.Xunit;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Executor;

/// <summary>Orders and results of another process of a node are ignored, and logged without secrets.</summary>
public sealed class ForeignOrdersSpec(ITestOutputHelper output)
    : TestKit(
        LongTimeouts.Settings
            + "akka.loglevel = INFO\nakka.loggers = [\"Akka.TestKit.TestEventListener, Akka.TestKit\"]",
        "foreign",
        output
    )
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly Incarnation Old = new(0xa1);
    private static readonly Incarnation Self = new(0xb2);
    private static readonly AttemptId Attempt = new(ExecutionId.Scheduled(JobId.Parse("payroll"), Noon), "n1", 1);

    private readonly FakeTimeProvider clock = new(Noon);

    [Fact]
    public async Task An_executor_ignores_the_orders_for_an_earlier_process_of_its_node()
    {
        var settings = DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with { NodeName = "n1" };
        var time = clock;
        var boot = new SteppedBootClock(clock);
        var executor = Sys.ActorOf(
            Props.Create(() =>
                new ExecutorActor(settings, Self, new NoPeers(), RunnerSet.CreateWithAllRunners(), time, boot)
            )
        );
        var armed = new ArmedAttempt(
            Attempt,
            Noon,
            Trigger.Schedule,
            1,
            new ShellWork { Command = "hush" },
            null,
            TimeSpan.Zero,
            HistoryPolicy.Default
        );

        await EventFilter
            .Info(
                "Ignoring orders addressed to another process of this node (incarnation a1; this is b2): "
                    + $"arm {Attempt}, kill {Attempt}, disarm {Attempt} and 1 more."
            )
            .ExpectOneAsync(() =>
            {
                executor.Tell(
                    new OrderBatch(
                        1,
                        Old,
                        1,
                        [
                            new Order.Arm(armed),
                            new Order.Kill(Attempt, ""),
                            new Order.Disarm(Attempt),
                            new Order.Acknowledge(Attempt),
                        ]
                    ),
                    TestActor
                );
                return Task.CompletedTask;
            });

        await EventFilter
            .Info(contains: $"cut off {Attempt}, SyncCrontabs.")
            .ExpectOneAsync(() =>
            {
                executor.Tell(
                    new OrderBatch(1, Old, 2, [new Order.CutOff(Attempt), new Order.SyncCrontabs()]),
                    TestActor
                );
                return Task.CompletedTask;
            });
        await ExpectNoMsgAsync(TimeSpan.Zero);
    }

    [Fact]
    public async Task An_executor_link_drops_and_logs_results_from_a_different_process_of_the_same_node()
    {
        var partition = CreateTestProbe();
        var executor = CreateTestProbe();
        var time = clock;
        var node = new NodeInfo(
            "n1",
            Self,
            System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty
        );
        IReadOnlyList<IActorRef> partitions = [partition.Ref];
        var link = Sys.ActorOf(Props.Create(() => new ExecutorLink(1, node, executor.Ref, partitions, time)));
        await executor.ExpectMsgAsync<Hello>();

        await EventFilter
            .Warning(
                $"Ignoring a result for attempt {Attempt} from another process of node n1 (incarnation a1; "
                    + "current is b2), which reported Succeeded."
            )
            .ExpectOneAsync(() =>
            {
                link.Tell(
                    new ReportBatch(
                        1,
                        Old,
                        [new Report.Finished(Attempt, new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon))]
                    )
                );
                return Task.CompletedTask;
            });

        await partition.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    private sealed class NoPeers : IPeers
    {
        public IReadOnlyList<ICanTell> GetNodeDirectories() => [];

        public IReadOnlyList<ICanTell> GetLeaseConfirmers() => [];

        public IReadOnlyList<ICanTell> GetHistoryActors() => [];

        public ICanTell? FindNodeDirectory(string node) => null;

        public ICanTell? FindExecutor(string node) => null;

        public ICanTell? FindLiveOutputActor(string node) => null;
    }
}
