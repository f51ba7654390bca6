using System.Collections.Immutable;
using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.ListStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Tests the decisions of a single node and their timing. The simulation covers whole clusters.</summary>
public sealed class ListKeeperSpec
{
    private static readonly ListedNode A = Node("a"), B = Node("b"), C = Node("c");

    [Fact]
    public void Founds_a_cluster_immediately_on_a_new_store_after_writing_the_table()
    {
        var story = new ListStory(A);

        Assert.Equal([A], Written(story, within: 0).Nodes);
        Assert.IsType<MembershipStep.Begin>(story.Until(1)?.Step);
    }

    [Fact]
    public void Joins_only_nodes_with_an_advancing_heartbeat()
    {
        var story = new ListStory(A) { List = ListOf(B, C) }.Beats(B, moves: true).Beats(C, moves: false);

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.Until(2)?.Step).Addresses);
    }

    [Fact]
    public void Soon_retries_the_join_when_another_heartbeat_starts_advancing()
    {
        var story = new ListStory(A) { List = ListOf(B, C) }.Beats(B, moves: true).Beats(C, moves: false);
        Assert.NotNull(story.Until(2));

        story.Beats(C, moves: true);

        Assert.Equal([B.Address, C.Address], Assert.IsType<MembershipStep.Join>(story.Until(1.5)?.Step).Addresses);
    }

    [Fact]
    public void Does_not_join_a_downed_node_that_still_sends_heartbeats()
    {
        var list = ListOf(B, C).With(new ListChange("out", ListChangeKind.TakenOut, B.Name, "", default, [C]));
        var story = new ListStory(A) { List = list }.Beats(B, moves: true).Beats(C, moves: true);

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.Until(2)?.Step).Addresses);
    }

    [Fact]
    public void Confirms_leases_as_soon_as_it_is_in_the_membership_table()
    {
        var joining = new SeenNode(A, Schedules: true, KeepsList: true, SeenStatus.Joining);
        var story = new ListStory(A) { List = ListOf(B), Gossip = new GossipView([joining, .. Sees(B).Nodes], []) };
        story.Until(1);
        Assert.Null(story.WordOn(B).LookAge);

        story.List = story.List.With(new ListChange("in", ListChangeKind.Joined, B.Name, "", default, [A]));
        story.Until(1);

        Assert.NotNull(story.WordOn(B).LookAge);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waits_for_reconnection_before_downing_others_after_its_own_isolation(bool executorJoinsAfterTheCut)
    {
        var story = new ListStory(A) { List = ListOf(A, B), Gossip = Sees(A, B) };
        story.Until(1);

        story.WithoutStore(10);
        story.Gossip = story.Gossip with { Silent = [B.Process] };
        var executor = new SeenNode(Node("e"), Schedules: false, KeepsList: false, SeenStatus.Joining);
        if (executorJoinsAfterTheCut) story.Gossip = story.Gossip with { Nodes = [.. story.Gossip.Nodes, executor] };

        Assert.Null(story.Until(3.5));
        Assert.IsType<MembershipStep.Write>(story.Until(1)?.Step);
    }

    [Fact]
    public void Delays_downing_an_unreachable_executor_after_its_own_isolation()
    {
        var executor = new SeenNode(Node("e"), Schedules: false, KeepsList: false, SeenStatus.Up);
        var story = new ListStory(A) { List = ListOf(A, B), Gossip = new([.. Sees(A, B).Nodes, executor], []) };
        story.Until(1);

        story.WithoutStore(8);
        story.Gossip = story.Gossip with { Silent = [executor.Node.Process] };
        story.Refuses(B, isCertain: true);

        Assert.Equal([B], Written(story, within: 1, notBefore: 0).Nodes);
        story.Gossip = story.Gossip with { Nodes = [.. Sees(A).Nodes, executor] };
        Assert.Equal([executor.Node], Written(story, within: 7, notBefore: 6).Nodes);
    }

    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, 3)] // the other nodes have restarted, so their old processes are gone
    public void Founds_a_new_cluster_when_no_member_is_alive(bool othersAreBack, double after)
    {
        var story = new ListStory(Node("a", 2)) { List = ListOf(A, B) }.Beats(A, moves: false).Beats(B, moves: false);
        if (othersAreBack) story.Beats(Node("b", 2), moves: true, belongs: false);

        Assert.Equal([Node("a", 2)], Written(story, within: after + 1, notBefore: after).Nodes);
        Assert.IsType<MembershipStep.Begin>(story.Until(1)?.Step);
    }

    [Fact]
    public void Waits_for_the_heartbeat_of_a_node_that_just_founded_a_cluster()
    {
        var other = Node("b", 2);
        var story = new ListStory(Node("a", 2)) { List = ListOf(A, B) }.Beats(other, moves: true, belongs: false);
        Assert.Null(story.Until(2.5));

        story.List = story.List!.With(new ListChange("x", ListChangeKind.Founded, "b", "none of its scheduler nodes was left", default, [other]));
        Assert.Null(story.Until(2));
        story.Beats(other, moves: true, belongs: true);

        Assert.Equal([other.Address], Assert.IsType<MembershipStep.Join>(story.Until(2)?.Step).Addresses);
    }

    [Fact]
    public void Tries_to_join_a_cluster_without_a_table_before_founding_one()
    {
        var story = new ListStory(A, B.Address) { HasTerms = true };

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.Until(0)?.Step).Addresses);
        var next = story.Until(30);
        while (next?.Step is MembershipStep.Join) next = story.Until(30);
        Assert.Equal(ListChangeKind.Founded, Assert.IsType<MembershipStep.Write>(next?.Step).Next.Changes[^1].Kind);
    }

    [Fact]
    public void Downs_both_peers_when_their_ports_close_and_heartbeats_stop()
    {
        var story = Member(A, B, C).Beats(B, moves: true).Beats(C, moves: true);
        Assert.Null(story.Until(5));

        story.Beats(B, moves: false).Beats(C, moves: false).Refuses(B);
        story.Refuses(C);

        var change = Written(story, within: 1.5, notBefore: 0.7);
        Assert.Equal((ListChangeKind.TakenOut, "it has crashed", true), (change.Kind, change.Why, change.Free));
        Assert.Equal([B, C], change.Nodes);
    }

    [Fact]
    public void Keeps_a_node_that_refuses_connections_but_still_sends_heartbeats()
    {
        var story = Member(A, B, C).Beats(B, moves: true).Beats(C, moves: true);
        story.Refuses(B);
        story.Refuses(C);

        Assert.Null(story.Until(30));
    }

    [Fact]
    public void Downs_a_node_immediately_when_a_majority_finds_its_port_closed()
    {
        var story = Member(A, B, C).Beats(B, moves: true).Beats(C, moves: true);
        Assert.Null(story.Until(5));

        story.Refuses(C, isCertain: true);

        Assert.Equal([C], Written(story, within: 0).Nodes);
    }

    [Theory]
    [InlineData("a", true, 0)] // the majority acts immediately
    [InlineData("c", true, 4)] // the minority lets the majority act first
    [InlineData("c", false, 0)] // the majority cannot reach the store either
    public void After_a_partition_the_minority_waits_for_a_live_majority_to_act(string self, bool othersReachTheStore, double after)
    {
        var story = Member(self == "a" ? [A, B, C] : [C, A, B], ListOf(A, B, C)).Beats(A, othersReachTheStore).Beats(B, othersReachTheStore).Beats(C, othersReachTheStore);
        Assert.Null(story.Until(5));

        story.Gossip = story.Gossip with { Silent = self == "a" ? [C.Process] : [A.Process, B.Process] };

        var change = Written(story, within: after + 0.5, notBefore: after);
        Assert.Equal("it lost contact with other nodes", change.Why);
    }

    [Fact]
    public void Downs_no_node_while_it_is_itself_unreachable()
    {
        var story = Member(A, B, C);
        story.Gossip = story.Gossip with { Silent = null };

        Assert.Null(story.Until(30));
    }

    [Fact]
    public void Records_joining_nodes_and_removes_a_replaced_incarnation()
    {
        var story = Member(A, B);
        var again = Node("b", 2);

        story.Gossip = Sees(A, again, C);

        Assert.Equal((ListChangeKind.Left, "b"), (Written(story, within: 0) is var left ? left.Kind : default, Assert.Single(left.Nodes).Name));
        Assert.Equal([again, C], Written(story, within: 0).Nodes);
    }

    [Fact]
    public void Stops_when_downed_and_reports_by_which_node_and_why()
    {
        var story = Member(A, B);
        story.Until(1);

        story.List = story.List!.With(new ListChange("x", ListChangeKind.TakenOut, "b", "it has crashed", default, [A]));

        Assert.Equal("node b removed it from the cluster: it has crashed", Assert.IsType<MembershipStep.End>(story.Until(0)?.Step).Why);
    }

    [Fact]
    public void Stops_when_the_membership_table_reverts_to_an_older_version()
    {
        var story = Member(A, B);
        var older = story.List;
        story.List = older!.With(new ListChange("x", ListChangeKind.Joined, "b", "", default, [C]));
        story.Gossip = Sees(A, B, C);
        Assert.Null(story.Until(1));

        story.List = older;

        Assert.StartsWith("the store has reverted to an older state", Assert.IsType<MembershipStep.End>(story.Until(0)?.Step).Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, false)] // a crash of the store
    [InlineData(20, true)]
    public void Stops_when_lost_heartbeats_reveal_a_restored_store(int lostBeats, bool ends)
    {
        var story = new ListStory(A) { List = ListOf(A), Gossip = Sees(A) };
        Assert.Null(story.Until(10));

        story.OwnBeats -= lostBeats;

        Assert.Equal(ends, story.Until(1)?.Step is MembershipStep.End { StoreRolledBack: true });
    }

    [Fact]
    public void Refuses_the_store_of_a_cluster_with_another_name()
    {
        var story = new ListStory(A) { List = ListOf(B) with { Name = "reports" } };

        var why = Assert.IsType<MembershipStep.End>(story.Until(0)?.Step).Why;

        Assert.Contains("belongs to cluster 'reports', but this node belongs to 'payroll'", why, StringComparison.Ordinal);
        Assert.Contains("key-prefix", why, StringComparison.Ordinal);
    }

    [Fact]
    public void Removes_itself_from_the_table_after_leaving()
    {
        var story = Member(A);
        story.Keeper.Leave();
        Assert.Null(story.Until(3));

        story.Gossip = GossipView.None;
        story.Keeper.HasLeft();

        Assert.Equal(ListChangeKind.Left, Written(story, within: 0).Kind);
        Assert.Empty(story.List!.Members);
        Assert.Null(story.Until(3));
    }

    private static ListStory Member(params ImmutableArray<ListedNode> nodes) => Member(nodes, ListOf(nodes));

    // The first node is the one under test.
    private static ListStory Member(ImmutableArray<ListedNode> nodes, MemberList list) => new(nodes[0]) { List = list, Gossip = Sees(nodes) };

    private static ListChange Written(ListStory story, double within, double notBefore = 0)
    {
        var (seconds, step) = Assert.NotNull(story.Until(within));
        Assert.InRange(seconds, notBefore, within);
        return Assert.IsType<MembershipStep.Write>(step).Next.Changes[^1];
    }
}
