using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Node.Tests.Links;

public sealed class ManyNodesSpec : ApiSpec
{
    private static readonly ImmutableArray<NodeView> ManyNodes =
    [
        .. from i in Enumerable.Range(0, 5000)
        let tags = ImmutableSortedDictionary<string, string>
            .Empty.Add("dc", i % 2 == 0 ? "eu" : "us")
            .Add("rack", $"{i / 2}")
        select new NodeView(
            $"web-{i:0000}",
            "10.0.0.1:4053",
            ["executor"],
            tags,
            i == 7 ? NodeStatus.Unreachable : NodeStatus.Up,
            1,
            0,
            0,
            null
        )
        {
            IsLinked = true,
        },
    ];

    [Theory]
    [InlineData("q=WEB-001+dc=eu", "web-0010 web-0012 web-0014 web-0016 web-0018")]
    [InlineData("tag=rack=21&tag=dc=us", "web-0043")]
    [InlineData("tag=dc&tag=rack=", "a")]
    [InlineData("status=unreachable", "b web-0007")]
    [InlineData("status=member", "a b")]
    [InlineData("status=busy", "a")]
    [InlineData("role=api", "a")]
    [InlineData("q=nobody", "")]
    public async Task The_node_list_API_filters_thousands_of_nodes_by_query(string query, string names)
    {
        Client.Nodes = Client.Nodes.AddRange(ManyNodes);
        var found = (await Host.GetAsync($"/api/nodes?{query}"))
            .Json.GetProperty("items")
            .EnumerateArray()
            .Select(node => node.GetProperty("name"));
        Assert.Equal(names, string.Join(' ', found));
    }

    [Fact]
    public async Task Counts_nodes_grouped_by_a_tag()
    {
        Client.Nodes = Client.Nodes.AddRange(ManyNodes);
        var groups = (await Host.GetAsync("/api/node-groups?by=dc")).Json.GetProperty("items").EnumerateArray();
        Assert.Equal(
            ["eu 2501 2501 0 2501 2 0", "us 2500 2499 0 2500 0 0", " 1 0 0 0 0 0"],
            groups.Select(group => string.Join(' ', group.EnumerateObject().Select(member => member.Value)))
        );
    }
}
