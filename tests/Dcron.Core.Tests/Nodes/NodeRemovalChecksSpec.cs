using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Nodes;

public sealed class NodeRemovalChecksSpec
{
    [Theory]
    [InlineData("s1 s2", "s1", null)]
    [InlineData("s1 e2", "e2", null)]
    [InlineData("s1 e2", "s1", "'s1' is the only scheduler node that is up")]
    [InlineData("s1 s2!", "s1", "'s1' is the only scheduler node that is up")]
    public void Explains_why_a_node_should_not_leave(string cluster, string node, string? why) =>
        AssertReason(why, NodeRemovalChecks.WhyUnsafeToLeave(Find(cluster, node), Nodes(cluster)));

    [Theory]
    [InlineData("s1 s2 s3!", "s3", null)]
    [InlineData("s1 e2! e3!", "e2 e3", null)]
    [InlineData("s1 s2 s3", "s3", "'s3' is still reachable")]
    [InlineData("s1 s2! s3!", "s2", "2 of 3 scheduler nodes are unreachable")]
    [InlineData("s1 s2!", "s2", "1 of 2 scheduler nodes are unreachable")]
    [InlineData("s1 s2! e3!", "e3", null)]
    public void Explains_why_nodes_should_not_be_downed(string cluster, string down, string? why) =>
        AssertReason(
            why,
            NodeRemovalChecks.WhyUnsafeToDown([.. down.Split(' ').Select(n => Find(cluster, n))], Nodes(cluster))
        );

    [Theory]
    [InlineData("s1 s2", 0, null)]
    [InlineData("s1 s2", 2, "it has running attempts (2)")]
    [InlineData("s1 e2", 0, "No standby scheduler node")]
    [InlineData("s1 s2!", 0, "No standby scheduler node")]
    public void Explains_why_the_scheduler_should_not_hand_over(string cluster, int running, string? why) =>
        AssertReason(
            why,
            NodeRemovalChecks.WhyUnsafeToHandOver(Find(cluster, "s1") with { Running = running }, Nodes(cluster))
        );

    [Theory]
    [InlineData(3, null)]
    [InlineData(2, "it has running attempts (1)")]
    public void Adoptable_commands_do_not_block_a_handover(int adoptable, string? why) =>
        AssertReason(
            why,
            NodeRemovalChecks.WhyUnsafeToHandOver(
                Find("s1 s2", "s1") with
                {
                    Running = 3,
                    Adoptable = adoptable,
                },
                Nodes("s1 s2")
            )
        );

    private static void AssertReason(string? expected, string? actual)
    {
        if (expected is null)
            Assert.Null(actual);
        else
            Assert.Contains(expected, actual);
    }

    // "s1" is a scheduler node, and "e2!" is an unreachable executor.
    private static ImmutableArray<NodeView> Nodes(string cluster) =>
        [
            .. cluster
                .Split(' ')
                .Select(text => new NodeView(
                    text.TrimEnd('!'),
                    "",
                    [text[0] == 's' ? NodeRoles.Scheduler : NodeRoles.Executor],
                    ImmutableSortedDictionary<string, string>.Empty,
                    text.EndsWith('!') ? NodeStatus.Unreachable : NodeStatus.Up,
                    0,
                    0,
                    0,
                    null
                )),
        ];

    private static NodeView Find(string cluster, string name) => Nodes(cluster).Single(n => n.Name == name);
}
