using System.Collections.Immutable;
using Dcron.Core.Nodes;
using Dcron.Ui.Nodes;

namespace Dcron.Ui.Tests.Nodes;

public sealed class NodeFormatterSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Shows_a_drained_node_as_drained_rather_than_healthy()
    {
        var node = Node("n1") with { Drain = new Drain("n1", "new disk", "Ada", Noon) };

        Assert.Equal(("stopped", "drained"), (NodeFormatter.GetCssClass(node), NodeFormatter.GetStateLabel(node)));
        Assert.Equal(("ok", "up"), (NodeFormatter.GetCssClass(Node("n2")), NodeFormatter.GetStateLabel(Node("n2"))));
        Assert.Equal("unreachable", NodeFormatter.GetStateLabel(node with { Status = NodeStatus.Unreachable }));
    }

    private static NodeView Node(string name) =>
        new(
            name,
            "127.0.0.1:1",
            [NodeRoles.Executor],
            ImmutableSortedDictionary<string, string>.Empty,
            NodeStatus.Up,
            Armed: 0,
            Running: 0,
            Queued: 0,
            ClockOffset: null
        );
}
