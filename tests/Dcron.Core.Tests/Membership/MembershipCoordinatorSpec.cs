using System.Collections.Immutable;
using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Tests the decisions of a single node and their timing. The simulation covers whole clusters.</summary>
public sealed class MembershipCoordinatorSpec
{
    private static readonly ListedNode A = Node("a"),
        B = Node("b"),
        C = Node("c");

    [Fact]
    public void Founds_a_cluster_immediately_on_a_new_store_after_writing_the_table()
    {
        var story = new MembershipStory(A);

        Assert.Equal([A], ExpectWrite(story, within: 0).Nodes);
        Assert.IsType<MembershipStep.FoundCluster>(story.RunUntilStep(1)?.Step);
    }

    [Fact]
    public void Joins_only_nodes_with_an_advancing_heartbeat()
    {
        var story = new MembershipStory(A) { Table = TableWith(B, C) }
            .SetHeartbeat(B, moves: true)
            .SetHeartbeat(C, moves: false);

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.RunUntilStep(2)?.Step).Addresses);
    }

    [Fact]
    public void Retries_the_join_promptly_when_the_heartbeat_of_another_node_resumes()
    {
        var story = new MembershipStory(A) { Table = TableWith(B, C) }
            .SetHeartbeat(B, moves: true)
            .SetHeartbeat(C, moves: false);
        Assert.NotNull(story.RunUntilStep(2));

        story.SetHeartbeat(C, moves: true);

        Assert.Equal(
            [B.Address, C.Address],
            Assert.IsType<MembershipStep.Join>(story.RunUntilStep(1.5)?.Step).Addresses
        );
    }

    [Fact]
    public void Does_not_join_a_downed_node_that_still_sends_heartbeats()
    {
        var list = TableWith(B, C).WithChange(new ListChange("out", ListChangeKind.TakenOut, B.Name, "", default, [C]));
        var story = new MembershipStory(A) { Table = list }
            .SetHeartbeat(B, moves: true)
            .SetHeartbeat(C, moves: true);

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.RunUntilStep(2)?.Step).Addresses);
    }

    [Fact]
    public void Founds_a_cluster_instead_of_joining_a_node_that_was_never_added_to_the_table()
    {
        var story = new MembershipStory(A) { Table = TableWith(B) }
            .SetHeartbeat(B, moves: false)
            .SetHeartbeat(C, moves: true);

        var next = story.RunUntilStep(30);

        Assert.Equal(
            ListChangeKind.Founded,
            Assert.IsType<MembershipStep.Write>(next?.Step).NextTable.Changes[^1].Kind
        );
        Assert.InRange(next.Value.Seconds, 10, 11);
    }

    [Fact]
    public void Confirms_leases_as_soon_as_it_is_in_the_membership_table()
    {
        var joining = new GossipMember(A, IsScheduler: true, UsesMembershipTable: true, GossipMemberStatus.Joining);
        var story = new MembershipStory(A)
        {
            Table = TableWith(B),
            Gossip = new GossipView([joining, .. GossipWith(B).Nodes], []),
        };
        story.RunUntilStep(1);
        Assert.Null(story.GetLeaseVerdict(B).ObservationAge);

        story.Table = story.Table.WithChange(new ListChange("in", ListChangeKind.Joined, B.Name, "", default, [A]));
        story.RunUntilStep(1);

        Assert.NotNull(story.GetLeaseVerdict(B).ObservationAge);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waits_for_reconnection_before_downing_others_after_its_own_isolation(bool executorJoinsAfterTheCut)
    {
        var story = new MembershipStory(A) { Table = TableWith(A, B), Gossip = GossipWith(A, B) };
        story.RunUntilStep(1);

        story.SimulateStoreOutage(10);
        story.Gossip = story.Gossip with { PersistentlyUnreachable = [B.Process] };
        var executor = new GossipMember(
            Node("e"),
            IsScheduler: false,
            UsesMembershipTable: false,
            GossipMemberStatus.Joining
        );
        if (executorJoinsAfterTheCut)
            story.Gossip = story.Gossip with { Nodes = [.. story.Gossip.Nodes, executor] };

        Assert.Null(story.RunUntilStep(3.5));
        Assert.IsType<MembershipStep.Write>(story.RunUntilStep(1)?.Step);
    }

    [Fact]
    public void Delays_downing_an_unreachable_executor_after_its_own_isolation()
    {
        var executor = new GossipMember(
            Node("e"),
            IsScheduler: false,
            UsesMembershipTable: false,
            GossipMemberStatus.Up
        );
        var story = new MembershipStory(A)
        {
            Table = TableWith(A, B),
            Gossip = new([.. GossipWith(A, B).Nodes, executor], []),
        };
        story.RunUntilStep(1);

        story.SimulateStoreOutage(8);
        story.Gossip = story.Gossip with { PersistentlyUnreachable = [executor.Node.Process] };
        story.RefuseConnections(B, isCertain: true);

        Assert.Equal([B], ExpectWrite(story, within: 1, notBefore: 0).Nodes);
        story.Gossip = story.Gossip with { Nodes = [.. GossipWith(A).Nodes, executor] };
        Assert.Equal([executor.Node], ExpectWrite(story, within: 7, notBefore: 6).Nodes);
    }

    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, 3)] // the other nodes have restarted, so their old processes are gone
    public void Founds_a_new_cluster_when_no_member_is_alive(bool othersAreBack, double after)
    {
        var story = new MembershipStory(Node("a", 2)) { Table = TableWith(A, B) }
            .SetHeartbeat(A, moves: false)
            .SetHeartbeat(B, moves: false);
        if (othersAreBack)
            story.SetHeartbeat(Node("b", 2), moves: true, belongs: false);

        Assert.Equal([Node("a", 2)], ExpectWrite(story, within: after + 1, notBefore: after).Nodes);
        Assert.IsType<MembershipStep.FoundCluster>(story.RunUntilStep(1)?.Step);
    }

    [Fact]
    public void Waits_for_the_heartbeat_of_a_node_that_just_founded_a_cluster()
    {
        var other = Node("b", 2);
        var story = new MembershipStory(Node("a", 2)) { Table = TableWith(A, B) }.SetHeartbeat(
            other,
            moves: true,
            belongs: false
        );
        Assert.Null(story.RunUntilStep(2.5));

        story.Table = story.Table!.WithChange(
            new ListChange("x", ListChangeKind.Founded, "b", "none of its scheduler nodes was left", default, [other])
        );
        Assert.Null(story.RunUntilStep(2));
        story.SetHeartbeat(other, moves: true, belongs: true);

        Assert.Equal([other.Address], Assert.IsType<MembershipStep.Join>(story.RunUntilStep(2)?.Step).Addresses);
    }

    [Fact]
    public void Tries_the_seed_nodes_before_founding_a_cluster_if_a_used_store_has_no_membership_table()
    {
        var story = new MembershipStory(A, B.Address) { HasTerms = true };

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.RunUntilStep(0)?.Step).Addresses);
        var next = story.RunUntilStep(30);
        while (next?.Step is MembershipStep.Join)
            next = story.RunUntilStep(30);
        Assert.Equal(
            ListChangeKind.Founded,
            Assert.IsType<MembershipStep.Write>(next?.Step).NextTable.Changes[^1].Kind
        );
    }

    [Fact]
    public void Downs_both_peers_when_their_ports_close_and_heartbeats_stop()
    {
        var story = CreateMember(A, B, C).SetHeartbeat(B, moves: true).SetHeartbeat(C, moves: true);
        Assert.Null(story.RunUntilStep(5));

        story.SetHeartbeat(B, moves: false).SetHeartbeat(C, moves: false).RefuseConnections(B);
        story.RefuseConnections(C);

        var change = ExpectWrite(story, within: 1.5, notBefore: 0.7);
        Assert.Equal((ListChangeKind.TakenOut, "it has crashed", true), (change.Kind, change.Why, change.Free));
        Assert.Equal([B, C], change.Nodes);
    }

    [Fact]
    public void Stops_if_its_peers_crash_before_they_add_it_to_the_table()
    {
        var story = new MembershipStory(A) { Table = TableWith(B, C), Gossip = GossipWith(A, B, C) };
        story.SetHeartbeat(B, moves: false).SetHeartbeat(C, moves: false).RefuseConnections(B);
        story.RefuseConnections(C);

        Assert.Null(story.RunUntilStep(9));
        Assert.IsType<MembershipStep.StopProcess>(story.RunUntilStep(2)?.Step);
    }

    [Fact]
    public void Keeps_a_node_that_refuses_connections_but_still_sends_heartbeats()
    {
        var story = CreateMember(A, B, C).SetHeartbeat(B, moves: true).SetHeartbeat(C, moves: true);
        story.RefuseConnections(B);
        story.RefuseConnections(C);

        Assert.Null(story.RunUntilStep(30));
    }

    [Fact]
    public void Downs_a_node_immediately_when_a_majority_finds_its_port_closed()
    {
        var story = CreateMember(A, B, C).SetHeartbeat(B, moves: true).SetHeartbeat(C, moves: true);
        Assert.Null(story.RunUntilStep(5));

        story.RefuseConnections(C, isCertain: true);

        Assert.Equal([C], ExpectWrite(story, within: 0).Nodes);
    }

    [Theory]
    [InlineData("a", true, 0)] // the majority acts immediately
    [InlineData("c", true, 4)] // the minority lets the majority act first
    [InlineData("c", false, 0)] // the majority cannot reach the store either
    public void After_a_partition_the_minority_waits_for_a_live_majority_to_act(
        string self,
        bool othersReachTheStore,
        double after
    )
    {
        var story = CreateMember(self == "a" ? [A, B, C] : [C, A, B], TableWith(A, B, C))
            .SetHeartbeat(A, othersReachTheStore)
            .SetHeartbeat(B, othersReachTheStore)
            .SetHeartbeat(C, othersReachTheStore);
        Assert.Null(story.RunUntilStep(5));

        story.Gossip = story.Gossip with
        {
            PersistentlyUnreachable = self == "a" ? [C.Process] : [A.Process, B.Process],
        };

        var change = ExpectWrite(story, within: after + 0.5, notBefore: after);
        Assert.Equal("it lost contact with other nodes", change.Why);
    }

    [Fact]
    public void Downs_no_node_while_it_is_itself_unreachable()
    {
        var story = CreateMember(A, B, C);
        story.Gossip = story.Gossip with { PersistentlyUnreachable = null };

        Assert.Null(story.RunUntilStep(30));
    }

    [Fact]
    public void Records_joining_nodes_and_removes_a_replaced_incarnation()
    {
        var story = CreateMember(A, B);
        var again = Node("b", 2);

        story.Gossip = GossipWith(A, again, C);

        Assert.Equal(
            (ListChangeKind.Left, "b"),
            (ExpectWrite(story, within: 0) is var left ? left.Kind : default, Assert.Single(left.Nodes).Name)
        );
        Assert.Equal([again, C], ExpectWrite(story, within: 0).Nodes);
    }

    [Fact]
    public void Stops_when_downed_and_reports_by_which_node_and_why()
    {
        var story = CreateMember(A, B);
        story.RunUntilStep(1);

        story.Table = story.Table!.WithChange(
            new ListChange("x", ListChangeKind.TakenOut, "b", "it has crashed", default, [A])
        );

        Assert.Equal(
            "node b removed it from the cluster: it has crashed",
            Assert.IsType<MembershipStep.StopProcess>(story.RunUntilStep(0)?.Step).Reason
        );
    }

    [Fact]
    public void Stops_when_the_membership_table_reverts_to_an_older_version()
    {
        var story = CreateMember(A, B);
        var older = story.Table;
        story.Table = older!.WithChange(new ListChange("x", ListChangeKind.Joined, "b", "", default, [C]));
        story.Gossip = GossipWith(A, B, C);
        Assert.Null(story.RunUntilStep(1));

        story.Table = older;

        Assert.StartsWith(
            "the store has reverted to an older state",
            Assert.IsType<MembershipStep.StopProcess>(story.RunUntilStep(0)?.Step).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Refuses_the_store_of_a_cluster_with_another_name()
    {
        var story = new MembershipStory(A) { Table = TableWith(B) with { Name = "reports" } };

        var why = Assert.IsType<MembershipStep.StopProcess>(story.RunUntilStep(0)?.Step).Reason;

        Assert.Contains(
            "belongs to cluster 'reports', but this node belongs to 'payroll'",
            why,
            StringComparison.Ordinal
        );
        Assert.Contains("key-prefix", why, StringComparison.Ordinal);
    }

    [Fact]
    public void Removes_itself_from_the_table_after_leaving()
    {
        var story = CreateMember(A);
        story.Coordinator.BeginLeaving();
        Assert.Null(story.RunUntilStep(3));

        story.Gossip = GossipView.None;
        story.Coordinator.MarkLeft();

        Assert.Equal(ListChangeKind.Left, ExpectWrite(story, within: 0).Kind);
        Assert.Empty(story.Table!.Members);
        Assert.Null(story.RunUntilStep(3));
    }

    [Theory]
    [InlineData(GossipMemberStatus.Up, true)]
    [InlineData(GossipMemberStatus.Leaving, true)]
    [InlineData(GossipMemberStatus.Leaving, false)]
    [InlineData(GossipMemberStatus.Down, false)]
    public void A_stopping_node_keeps_the_members_that_vanish_from_its_gossip(GossipMemberStatus own, bool isLeaving)
    {
        var story = new MembershipStory(A) { Table = TableWith(A, B), Gossip = GossipWith(A, B) };
        Assert.Null(story.SetHeartbeat(B, moves: true).RunUntilStep(1));

        if (isLeaving)
            story.Coordinator.BeginLeaving();
        story.Gossip = new GossipView([GossipWith(A).Nodes[0] with { Status = own }], []);

        Assert.Null(story.RunUntilStep(1));
    }

    private static MembershipStory CreateMember(params ImmutableArray<ListedNode> nodes) =>
        CreateMember(nodes, TableWith(nodes));

    // The first node is the one under test.
    private static MembershipStory CreateMember(ImmutableArray<ListedNode> nodes, MemberList list) =>
        new(nodes[0]) { Table = list, Gossip = GossipWith(nodes) };

    private static ListChange ExpectWrite(MembershipStory story, double within, double notBefore = 0)
    {
        var (seconds, step) = Assert.NotNull(story.RunUntilStep(within));
        Assert.InRange(seconds, notBefore, within);
        return Assert.IsType<MembershipStep.Write>(step).NextTable.Changes[^1];
    }
}
