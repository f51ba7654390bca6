using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.ListStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Node b joined through a node that died before gossiping the join to the others.</summary>
public sealed class GossipSplitSpec
{
    private static readonly ListedNode A = Node("a"), B = Node("b");

    [Fact]
    public void The_first_node_downs_a_live_node_that_its_gossip_never_shows_and_does_not_free_its_work()
    {
        var story = new ListStory(A) { List = ListOf(A, B), Gossip = Sees(A) }.Beats(B, moves: true);

        Assert.Null(story.Until(10));

        var list = Assert.IsType<MembershipStep.Write>(story.Until(2)?.Step).Next;
        Assert.Equal([A], list.Members);
        Assert.Equal(ListChange.LostContact, list.TakingOut(B.Process)?.Why);
        Assert.False(list.IsFree(B.Process));
    }

    [Fact]
    public void A_node_that_does_not_know_the_first_node_ends()
    {
        var story = new ListStory(A) { List = ListOf(B, A), Gossip = Sees(A) }.Beats(B, moves: true);

        Assert.Null(story.Until(10));

        Assert.StartsWith("the cluster has split", Assert.IsType<MembershipStep.End>(story.Until(2)?.Step).Why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_gossip_shows_late_stays()
    {
        var story = new ListStory(A) { List = ListOf(A, B), Gossip = Sees(A) }.Beats(B, moves: true);
        Assert.Null(story.Until(9));

        story.Gossip = Sees(A, B);

        Assert.Null(story.Until(60));
    }

    [Fact]
    public void A_node_that_stays_joining_among_reachable_members_ends()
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
    public void A_joining_node_starts_counting_again_after_a_store_outage()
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
