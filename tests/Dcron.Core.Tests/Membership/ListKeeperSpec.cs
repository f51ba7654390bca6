using System.Collections.Immutable;
using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.ListStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Tests the decisions of a single node and their timing. The simulation covers whole clusters.</summary>
public sealed class ListKeeperSpec
{
    private static readonly ListedNode A = Node("a"), B = Node("b"), C = Node("c");

    [Fact]
    public void Begins_a_cluster_at_once_where_the_store_is_new_and_writes_that_first()
    {
        var story = new ListStory(A);

        Assert.Equal([A], Written(story, within: 0).Nodes);
        Assert.IsType<MembershipStep.Begin>(story.Until(1)?.Step);
    }

    [Fact]
    public void Joins_whoever_shows_signs_of_life()
    {
        var story = new ListStory(A) { List = ListOf(B, C) }.Beats(B, moves: true).Beats(C, moves: false);

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.Until(2)?.Step).Addresses);
    }

    [Fact]
    public void Soon_asks_one_more_that_shows_signs_of_life()
    {
        var story = new ListStory(A) { List = ListOf(B, C) }.Beats(B, moves: true).Beats(C, moves: false);
        Assert.NotNull(story.Until(2));

        story.Beats(C, moves: true);

        Assert.Equal([B.Address, C.Address], Assert.IsType<MembershipStep.Join>(story.Until(1.5)?.Step).Addresses);
    }

    [Fact]
    public void Does_not_join_one_that_has_not_read_yet_that_it_was_taken_out()
    {
        var list = ListOf(B, C).With(new ListChange("out", ListChangeKind.TakenOut, B.Name, "", default, [C]));
        var story = new ListStory(A) { List = list }.Beats(B, moves: true).Beats(C, moves: true);

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.Until(2)?.Step).Addresses);
    }

    [Fact]
    public void Gives_leave_as_soon_as_it_is_on_the_list()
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
    public void Lets_its_connections_come_back_when_it_was_cut_off_from_everything_itself(bool executorJoinsAfterTheCut)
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
    public void Does_not_blame_an_executor_for_the_silence_that_its_own_cut_has_left()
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
    public void Begins_the_cluster_anew_when_nobody_who_belongs_is_left(bool othersAreBack, double after)
    {
        var story = new ListStory(Node("a", 2)) { List = ListOf(A, B) }.Beats(A, moves: false).Beats(B, moves: false);
        if (othersAreBack) story.Beats(Node("b", 2), moves: true, belongs: false);

        Assert.Equal([Node("a", 2)], Written(story, within: after + 1, notBefore: after).Nodes);
        Assert.IsType<MembershipStep.Begin>(story.Until(1)?.Step);
    }

    [Fact]
    public void Leaves_one_that_has_just_begun_the_cluster_anew_time_to_show_that_it_lives()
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
    public void Gives_a_cluster_that_keeps_no_list_yet_time_to_let_it_in()
    {
        var story = new ListStory(A, B.Address) { HasTerms = true };

        Assert.Equal([B.Address], Assert.IsType<MembershipStep.Join>(story.Until(0)?.Step).Addresses);
        var next = story.Until(30);
        while (next?.Step is MembershipStep.Join) next = story.Until(30);
        Assert.Equal(ListChangeKind.Founded, Assert.IsType<MembershipStep.Write>(next?.Step).Next.Changes[^1].Kind);
    }

    [Fact]
    public void Goes_on_alone_when_the_ports_of_both_others_are_closed_and_their_beats_stand_still()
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
    public void Takes_nobody_out_whose_port_refuses_while_its_beat_moves()
    {
        var story = Member(A, B, C).Beats(B, moves: true).Beats(C, moves: true);
        story.Refuses(B);
        story.Refuses(C);

        Assert.Null(story.Until(30));
    }

    [Fact]
    public void Takes_one_out_at_once_when_most_find_its_port_closed()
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
    public void Goes_on_after_a_cut_at_once_or_when_the_others_have_had_their_turn(string self, bool othersReachTheStore, double after)
    {
        var story = Member(self == "a" ? [A, B, C] : [C, A, B], ListOf(A, B, C)).Beats(A, othersReachTheStore).Beats(B, othersReachTheStore).Beats(C, othersReachTheStore);
        Assert.Null(story.Until(5));

        story.Gossip = story.Gossip with { Silent = self == "a" ? [C.Process] : [A.Process, B.Process] };

        var change = Written(story, within: after + 0.5, notBefore: after);
        Assert.Equal("it lost contact with other nodes", change.Why);
    }

    [Fact]
    public void Takes_nobody_out_when_it_is_the_one_whom_others_do_not_hear()
    {
        var story = Member(A, B, C);
        story.Gossip = story.Gossip with { Silent = null };

        Assert.Null(story.Until(30));
    }

    [Fact]
    public void Notes_who_joins_and_strikes_off_whose_place_is_taken()
    {
        var story = Member(A, B);
        var again = Node("b", 2);

        story.Gossip = Sees(A, again, C);

        Assert.Equal((ListChangeKind.Left, "b"), (Written(story, within: 0) is var left ? left.Kind : default, Assert.Single(left.Nodes).Name));
        Assert.Equal([again, C], Written(story, within: 0).Nodes);
    }

    [Fact]
    public void Ends_when_another_has_taken_it_out_and_says_who_and_why()
    {
        var story = Member(A, B);
        story.Until(1);

        story.List = story.List!.With(new ListChange("x", ListChangeKind.TakenOut, "b", "it has crashed", default, [A]));

        Assert.Equal("node b removed it from the cluster: it has crashed", Assert.IsType<MembershipStep.End>(story.Until(0)?.Step).Why);
    }

    [Fact]
    public void Ends_when_the_store_holds_an_older_list_than_before()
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
    public void Ends_when_the_store_was_restored_though_the_list_is_the_same(int lostBeats, bool ends)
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
    public void Strikes_itself_off_when_it_has_left()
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
