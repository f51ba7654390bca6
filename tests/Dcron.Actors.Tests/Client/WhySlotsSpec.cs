using Akka.Actor;
using Akka.TestKit.Xunit;
using Dcron.Actors.Client;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Client;

/// <summary>The "why" explanation for a job whose attempts wait on a node with no free slots.</summary>
public sealed class WhySlotsSpec(ITestOutputHelper output)
    : TestKit(LongTimeouts.Settings + "akka.loggers = []", "why", output)
{
    private const string NoFreeSlotReason = "waiting for a free slot on n1, 200 of 200 in use";

    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Name = JobId.Parse("a");

    [Theory]
    [InlineData(NoFreeSlotReason, NoFreeSlotReason)]
    [InlineData(null, "waiting for a free slot on n1, 200 of 200 in use, 3 queued")] // an executor of release 0.2.0
    public async Task Summarizes_a_backlogs_wait_reason_in_one_line(string? executorSays, string expected)
    {
        var definition = new JobDefinition
        {
            Name = Name,
            Schedule = ScheduleParser.Parse("* * * * *", null, Name),
            Work = new NoopWork(),
        };
        var job = new JobView(
            definition,
            1,
            Noon,
            Noon,
            null,
            Noon.AddMinutes(3),
            [Noon.AddMinutes(4)],
            [Armed(1), Armed(2), Armed(3)],
            []
        );
        var node = new NodeView(
            "n1",
            "",
            ["executor"],
            System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty,
            NodeStatus.Up,
            3,
            200,
            3,
            null
        )
        {
            MaxRunning = 200,
        };
        var cluster = Sys.ActorOf(Props.Create(() => new FakeCluster(job, node, executorSays)));
        var client = new DcronClient(
            cluster,
            cluster,
            new Peers(cluster),
            TimeSpan.FromSeconds(60),
            new FakeTimeProvider(Noon.AddSeconds(190))
        );

        var answer = (await client.ExplainRunsAsync(Name, new WhyQuestion(null, null, null), CancellationToken.None))!;

        Assert.Equal($"a.20261124T120100Z and 2 more have not started: {expected}.", answer.CurrentBlockers[0]);
        Assert.Equal(3, answer.Entries.Count(entry => entry.Reason == $"queued: {expected}"));
    }

    private static ExecutionView Armed(int minute)
    {
        var id = ExecutionId.Scheduled(Name, Noon.AddMinutes(minute));
        return new ExecutionView(
            id,
            Trigger.Schedule,
            1,
            [new AttemptView(new AttemptId(id, "n1", 1), AttemptState.Armed, id.Due, null, null)]
        );
    }

    private sealed class FakeCluster : ReceiveActor
    {
        public FakeCluster(JobView job, NodeView node, string? reason)
        {
            Receive<FindJob>(_ => Sender.Tell(new JobFound(job)));
            Receive<AskNodes>(_ => Sender.Tell(new NodesShown([node])));
            Receive<ReadRange>(_ => Sender.Tell(new RangeRead(new RecordedRange([], []))));
            Receive<AskAttempts>(ask =>
                Sender.Tell(new NodeAttempts([], 0, 3, 0) { WaitReason = ask.Job == Name ? reason : null })
            );
        }
    }

    private sealed record Peers(IActorRef Cluster) : IPeers
    {
        public IReadOnlyList<ICanTell> GetNodeDirectories() => [Cluster];

        public IReadOnlyList<ICanTell> GetLeaseConfirmers() => [Cluster];

        public IReadOnlyList<ICanTell> GetHistoryActors() => [Cluster];

        public ICanTell? FindNodeDirectory(string node) => null;

        public ICanTell? FindExecutor(string node) => Cluster;

        public ICanTell? FindLiveOutputActor(string node) => null;
    }
}
