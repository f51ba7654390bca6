using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Node b joined through a node that died before gossiping the join to the others.</summary>
public sealed class GossipSplitDetectorSpec
{
    private static readonly ListedNode A = Node("a"),
        B = Node("b"),
        C = Node("c"),
        ExecutorOfB = Node("e");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_listed_member_downs_a_node_missing_from_gossip_without_reassigning_its_work(bool hasStore)
    {
        var story = new MembershipStory(A) { Table = TableWith(A, B), Gossip = GossipWith(A) }.SetHeartbeat(
            B,
            moves: hasStore
        );

        Assert.Null(story.RunUntilStep(10));

        var list = Assert.IsType<MembershipStep.Write>(story.RunUntilStep(2)?.Step).NextTable;
        Assert.Equal([A], list.Members);
        Assert.Equal(ListChange.SplitReason, list.FindDowningChange(B.Process)?.Why);
        Assert.False(list.CanReassignWork(B.Process));
        Assert.False(list.CanReassignWork(ExecutorOfB.Process));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_crash_only_an_unseen_node_that_may_be_running_keeps_its_work(bool isReplaced)
    {
        var (d, f) = (Node("d"), Node("f"));
        var gossip = isReplaced ? GossipWith(A, C, d, f, Node("b", 2)) : GossipWith(A, C, d, f);
        var story = new MembershipStory(A) { Table = TableWith(A, B, C, d, f), Gossip = gossip };
        story.RefuseConnections(C, isCertain: true);

        story.RunUntilStep(0);
        story.RunUntilStep(0);

        Assert.False(story.Table.Contains(B.Process));
        Assert.Equal(isReplaced, story.Table.CanReassignWork(B.Process));
        Assert.Equal(isReplaced, story.Table.CanReassignWork(ExecutorOfB.Process));
        Assert.True(story.Table.FindDowningChange(C.Process) is { Why: ListChange.CrashedReason, Free: true });
    }

    [Fact]
    public void An_unseen_node_has_the_whole_timeout_from_when_it_is_listed_even_if_its_heartbeat_stops()
    {
        var story = new MembershipStory(A) { Table = TableWith(A), Gossip = GossipWith(A) };
        Assert.Null(story.RunUntilStep(30));
        story.Table = story.Table.WithChange(new ListChange("2", ListChangeKind.Joined, "c", "", default, [B]));

        Assert.Null(story.SetHeartbeat(B, moves: false).RunUntilStep(2));
        Assert.Null(story.SetHeartbeat(B, moves: true).RunUntilStep(2));
        Assert.Null(story.SetHeartbeat(B, moves: false).RunUntilStep(5));
        story.Table = story.Table.WithChange(new ListChange("3", ListChangeKind.Joined, "b", "", default, [C]));

        var list = Assert.IsType<MembershipStep.Write>(story.RunUntilStep(2)?.Step).NextTable;
        Assert.Equal([A, C], list.Members);
    }

    [Fact]
    public void A_node_stops_if_the_first_listed_member_is_missing_from_its_gossip()
    {
        var story = new MembershipStory(A) { Table = TableWith(B, A), Gossip = GossipWith(A) }.SetHeartbeat(
            B,
            moves: true
        );

        Assert.Null(story.RunUntilStep(10));

        Assert.StartsWith(
            "the cluster has split",
            Assert.IsType<MembershipStep.StopProcess>(story.RunUntilStep(2)?.Step).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_node_that_appears_late_in_gossip_stays_a_member()
    {
        var story = new MembershipStory(A) { Table = TableWith(A, B), Gossip = GossipWith(A) }.SetHeartbeat(
            B,
            moves: true
        );
        Assert.Null(story.RunUntilStep(9));

        story.Gossip = GossipWith(A, B);

        Assert.Null(story.RunUntilStep(60));
    }

    [Fact]
    public void A_node_stuck_joining_among_reachable_members_stops()
    {
        var story = JoiningBesideAnExecutor();

        Assert.Null(story.RunUntilStep(29));

        Assert.StartsWith(
            "it is still joining",
            Assert.IsType<MembershipStep.StopProcess>(story.RunUntilStep(2)?.Step).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_joining_node_waits_while_the_network_is_faulty()
    {
        var story = JoiningBesideAnExecutor();

        story.Gossip = story.Gossip with { PersistentlyUnreachable = null };

        Assert.Null(story.RunUntilStep(60));
    }

    [Fact]
    public void The_joining_timeout_restarts_after_a_store_outage()
    {
        var story = JoiningBesideAnExecutor();
        Assert.Null(story.RunUntilStep(20));

        story.SimulateStoreOutage(60);

        Assert.Null(story.RunUntilStep(29));
    }

    private static MembershipStory JoiningBesideAnExecutor()
    {
        var self = new GossipMember(B, IsScheduler: true, UsesMembershipTable: true, GossipMemberStatus.Joining);
        var executor = new GossipMember(
            Node("e"),
            IsScheduler: false,
            UsesMembershipTable: false,
            GossipMemberStatus.Up
        );
        return new MembershipStory(B) { Table = TableWith(B), Gossip = new([self, executor], []) };
    }
}
