using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.ListStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Node b joined through a node that died before gossiping the join to the others.</summary>
public sealed class GossipSplitSpec
{
    private static readonly ListedNode A = Node("a"), B = Node("b");

    [Fact]
    public void The_first_node_downs_a_node_missing_from_gossip_without_releasing_its_work()
    {
        var story = new ListStory(A) { List = ListOf(A, B), Gossip = Sees(A) }.Beats(B, moves: true);

        Assert.Null(story.Until(10));

        var list = Assert.IsType<MembershipStep.Write>(story.Until(2)?.Step).Next;
        Assert.Equal([A], list.Members);
        Assert.Equal(ListChange.LostContact, list.TakingOut(B.Process)?.Why);
        Assert.False(list.IsFree(B.Process));
    }

    [Fact]
    public void A_node_stops_if_its_gossip_lacks_the_first_node()
    {
        var story = new ListStory(A) { List = ListOf(B, A), Gossip = Sees(A) }.Beats(B, moves: true);

        Assert.Null(story.Until(10));

        Assert.StartsWith("the cluster has split", Assert.IsType<MembershipStep.End>(story.Until(2)?.Step).Why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_appears_late_in_gossip_stays_a_member()
    {
        var story = new ListStory(A) { List = ListOf(A, B), Gossip = Sees(A) }.Beats(B, moves: true);
        Assert.Null(story.Until(9));

        story.Gossip = Sees(A, B);

        Assert.Null(story.Until(60));
    }

    [Fact]
    public void A_node_stuck_joining_among_reachable_members_stops()
    {
        var story = JoiningBesideAnExecutor();

        Assert.Null(story.Until(29));

        Assert.StartsWith("it is still joining", Assert.IsType<MembershipStep.End>(story.Until(2)?.Step).Why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_joining_node_waits_while_the_network_is_faulty()
    {
        var story = JoiningBesideAnExecutor();

        story.Gossip = story.Gossip with { Silent = null };

        Assert.Null(story.Until(60));
    }

    [Fact]
    public void The_joining_timeout_restarts_after_a_store_outage()
    {
        var story = JoiningBesideAnExecutor();
        Assert.Null(story.Until(20));

        story.WithoutStore(60);

        Assert.Null(story.Until(29));
    }

    private static ListStory JoiningBesideAnExecutor()
    {
        var self = new SeenNode(B, Schedules: true, KeepsList: true, SeenStatus.Joining);
        var executor = new SeenNode(Node("e"), Schedules: false, KeepsList: false, SeenStatus.Up);
        return new ListStory(B) { List = ListOf(B), Gossip = new([self, executor], []) };
    }
}
