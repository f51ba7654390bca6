using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Nodes;

public sealed class NodeStatusSpec
{
    [Fact]
    public void Keeps_the_released_names_and_reads_them_back()
    {
        string[] names = ["joining", "weaklyup", "up", "leaving", "exiting", "down", "removed", "unreachable"];

        Assert.Equal(names, names.Select(name => NodeStatusNames.Parse(name).ToWireName()));
    }

    [Fact]
    public void Reads_a_status_of_a_later_release_as_unknown() =>
        Assert.Equal(NodeStatus.Unknown, NodeStatusNames.Parse("hibernating"));
}
