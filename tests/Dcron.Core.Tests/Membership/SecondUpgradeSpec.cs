using Dcron.Core.Membership;
using static Dcron.Core.Tests.Membership.MembershipStory;

namespace Dcron.Core.Tests.Membership;

/// <summary>Tests upgrading again after a rollback to a release without a membership table. The rolled-back cluster is
/// alive, although it writes no heartbeats to the table.</summary>
public sealed class SecondUpgradeSpec
{
    private static readonly ListedNode A = Node("a"),
        Restarted = Node("a", 2),
        LegacyNode = Node("b");

    [Fact]
    public void The_first_upgraded_node_joins_the_seeds_and_takes_over_the_table()
    {
        var story = new MembershipStory(Restarted, LegacyNode.Address) { Table = TableAfterRollback() };

        Assert.Equal([LegacyNode.Address], Assert.IsType<MembershipStep.Join>(story.RunUntilStep(1)?.Step).Addresses);
        story.Gossip = GossipWithLegacyNode(Restarted);

        Assert.Equal([Restarted], Assert.IsType<MembershipStep.Write>(story.RunUntilStep(1)?.Step).NextTable.Members);
    }

    [Fact]
    public void Founds_a_cluster_only_after_repeated_unanswered_joins()
    {
        var story = new MembershipStory(Restarted, LegacyNode.Address) { Table = TableAfterRollback() };

        for (var asked = 0; asked < 4; asked++)
            Assert.IsType<MembershipStep.Join>(story.RunUntilStep(6)?.Step);

        Assert.IsType<MembershipStep.Write>(story.RunUntilStep(6)?.Step);
    }

    [Fact]
    public void Tries_the_seeds_even_if_all_nodes_were_stopped_for_the_rollback()
    {
        var adopted = MemberList.CreateInitial(
            "c1",
            Name,
            new ListChange("1", ListChangeKind.Founded, "a", MemberList.CreatedAfterUpgradeReason, default, [A])
        );
        var story = new MembershipStory(Restarted, LegacyNode.Address)
        {
            Table = adopted.WithChange(new ListChange("2", ListChangeKind.Left, "a", "", default, [A])),
        };

        Assert.IsType<MembershipStep.Join>(story.RunUntilStep(1)?.Step);
    }

    private static GossipView GossipWithLegacyNode(ListedNode node) =>
        new(
            [
                .. GossipWith(node).Nodes,
                new(LegacyNode, IsScheduler: true, UsesMembershipTable: false, GossipMemberStatus.Up),
            ],
            []
        );

    private static MemberList TableAfterRollback()
    {
        var last = new MembershipStory(A) { Table = TableWith(A, LegacyNode), Gossip = GossipWithLegacyNode(A) };
        last.RunUntilStep(1);
        last.Coordinator.MarkLeft();
        last.Gossip = GossipView.None;
        return Assert.IsType<MembershipStep.Write>(last.RunUntilStep(1)?.Step).NextTable;
    }
}
