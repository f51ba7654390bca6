using System.Collections.Immutable;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Membership;

/// <summary>Drives one node's membership coordinator with a fake clock, gossip view and store.</summary>
internal sealed class MembershipStory
{
    public const string Name = "payroll";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(350);
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly ListedNode self;
    private readonly Dictionary<ListedNode, (long Count, bool Belongs, bool Moves)> heartbeats = [];
    private readonly TimeSpan startTime = TimeSpan.FromHours(1);
    private TimeSpan now;
    private int lastId;

    public MembershipStory(ListedNode self, params ImmutableArray<string> seeds)
    {
        this.self = self;
        now = startTime;
        Coordinator = new MembershipCoordinator(self, Name, seeds, () => $"id{++lastId}");
    }

    public MembershipCoordinator Coordinator { get; }

    public MemberList? Table { get; set; }

    public GossipView Gossip { get; set; } = GossipView.None;

    /// <summary>Whether a scheduler has used the store before, even if it has no membership table.</summary>
    public bool HasTerms { get; init; }

    /// <summary>Creates an incarnation of a node. The node's name is also its host name.</summary>
    public static ListedNode Node(string name, long process = 1) =>
        new(new Incarnation((1000 * process) + name[0]), name, $"{name}:4053");

    public static MemberList TableWith(params ImmutableArray<ListedNode> nodes) =>
        MemberList.CreateInitial(
            "c1",
            Name,
            new ListChange("first", ListChangeKind.Founded, nodes[0].Name, "", Noon, nodes) { Free = true }
        );

    public static GossipView GossipWith(params ImmutableArray<ListedNode> up) =>
        new(
            [
                .. up.Select(n => new GossipMember(
                    n,
                    IsScheduler: true,
                    UsesMembershipTable: true,
                    GossipMemberStatus.Up
                )),
            ],
            []
        );

    public MembershipStory SetHeartbeat(ListedNode node, bool moves, bool belongs = true)
    {
        heartbeats[node] = (heartbeats.GetValueOrDefault(node).Count, belongs, moves);
        return this;
    }

    public void RefuseConnections(ListedNode node, bool isCertain = false) =>
        Coordinator.RecordConnectionRefusal(node.Process, isCertain, now);

    /// <summary>Advances the clock without polling the store.</summary>
    public void SimulateStoreOutage(double seconds) => now += TimeSpan.FromSeconds(seconds);

    public MembershipVerdict GetLeaseVerdict(ListedNode executor) =>
        Coordinator.AnswerLeaseRequest(executor.Process, now);

    /// <summary>Advances the clock until the coordinator takes a step. Null if it takes none in that time.</summary>
    public (double Seconds, MembershipStep Step)? RunUntilStep(double seconds)
    {
        var from = now;
        while (now - from <= TimeSpan.FromSeconds(seconds))
        {
            if (Poll() is [var step, ..])
            {
                var passed = (now - from).TotalSeconds;
                now += PollInterval;
                return (passed, step);
            }

            now += PollInterval;
        }

        return null;
    }

    private ImmutableArray<MembershipStep> Poll()
    {
        foreach (var (node, beat) in heartbeats.ToList())
            if (beat.Moves)
                heartbeats[node] = beat with { Count = beat.Count + 1 };
        Coordinator.RecordGossip(Gossip, now);
        var stored = heartbeats.Select(b => new StoreHeartbeat(b.Key, b.Value.Count, b.Value.Belongs));
        Coordinator.RecordObservation(
            new MembershipObservation(Table, [.. stored], now, TimeSpan.Zero, Table is null && !HasTerms)
        );
        var steps = Coordinator.DecideNextSteps(now, Noon + (now - startTime));
        foreach (var write in steps.OfType<MembershipStep.Write>())
        {
            Table = write.NextTable;
            Coordinator.RecordWriteResult(true);
        }

        return steps;
    }
}
