using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Nodes;

public sealed class NodeStatusSpec
{
    [Fact]
    public void Released_status_names_round_trip_unchanged()
    {
        string[] names = ["joining", "weaklyup", "up", "leaving", "exiting", "down", "removed", "unreachable"];

        Assert.Equal(names, names.Select(name => NodeStatusNames.Parse(name).ToWireName()));
    }

    [Fact]
    public void Reads_a_status_of_a_later_release_as_unknown() =>
        Assert.Equal(NodeStatus.Unknown, NodeStatusNames.Parse("hibernating"));
}
