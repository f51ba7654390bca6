using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.ListStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>A cluster that was rolled back to a release without a membership table is alive, although its table has no heartbeats.</summary>
public sealed class SecondUpgradeSpec
{
    private static readonly ListedNode A = Node("a"), Again = Node("a", 2), Old = Node("b");

    [Fact]
    public void The_first_upgraded_node_joins_the_seeds_and_takes_over_the_table()
    {
        var story = new ListStory(Again, Old.Address) { List = LeftToTheOld() };

        Assert.Equal([Old.Address], Assert.IsType<MembershipStep.Join>(story.Until(1)?.Step).Addresses);
        story.Gossip = BesideTheOld(Again);

        Assert.Equal([Again], Assert.IsType<MembershipStep.Write>(story.Until(1)?.Step).Next.Members);
    }

    [Fact]
    public void Founds_a_cluster_only_after_repeated_unanswered_joins()
    {
        var story = new ListStory(Again, Old.Address) { List = LeftToTheOld() };

        for (var asked = 0; asked < 4; asked++) Assert.IsType<MembershipStep.Join>(story.Until(6)?.Step);

        Assert.IsType<MembershipStep.Write>(story.Until(6)?.Step);
    }

    [Fact]
    public void Tries_the_seeds_even_if_all_nodes_were_stopped_for_the_rollback()
    {
        var adopted = MemberList.First("c1", Name, new ListChange("1", ListChangeKind.Founded, "a", MemberList.Adopted, default, [A]));
        var story = new ListStory(Again, Old.Address) { List = adopted.With(new ListChange("2", ListChangeKind.Left, "a", "", default, [A])) };

        Assert.IsType<MembershipStep.Join>(story.Until(1)?.Step);
    }

    private static GossipView BesideTheOld(ListedNode node) => new([.. Sees(node).Nodes, new(Old, Schedules: true, KeepsList: false, SeenStatus.Up)], []);

    private static MemberList LeftToTheOld()
    {
        var last = new ListStory(A) { List = ListOf(A, Old), Gossip = BesideTheOld(A) };
        last.Until(1);
        last.Keeper.HasLeft();
        last.Gossip = GossipView.None;
        return Assert.IsType<MembershipStep.Write>(last.Until(1)?.Step).Next;
    }
}
