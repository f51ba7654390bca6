using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Nodes;

public sealed class NodeProblemsSpec
{
    [Fact]
    public void Crontab_problems_are_listed_one_by_one_with_their_nodes()
    {
        var many = NodeProblems.Join([
            "a:1: bad minute; fix it",
            "a:2: bad hour",
            new string('x', NodeProblems.MaxTextLength),
        ]);

        var listed = NodeProblems.GroupNodesByProblem([
            ("n1", many),
            ("n2", NodeProblems.Join(["a:2: bad hour"])),
            ("n3", null),
        ]);

        Assert.Equal(
            ["n1 a:1: bad minute; fix it", "n1,n2 a:2: bad hour", "n1 1 more in the node's log"],
            listed.Select(same => $"{string.Join(',', same)} {same.Key}")
        );
    }

    [Fact]
    public void A_cause_is_one_short_line_without_control_characters()
    {
        var cause = NodeProblems.Create(shim: null, profile: null, crontabs: "a\n\e[2J" + new string('x', 5000))[
            "crontabs"
        ];

        Assert.Matches(@"\Aa  \[2Jx+\.\.\.\z", cause);
        Assert.Equal(NodeProblems.MaxTextLength, cause.Length);
    }

    [Fact]
    public void A_long_node_list_keeps_all_problems_but_limits_how_many_include_their_cause()
    {
        var healthy = new NodeView(
            "n",
            "127.0.0.1:4053",
            [],
            NodeRoles.DecodeTags([]),
            NodeStatus.Up,
            null,
            null,
            null,
            null
        );
        var affected = healthy with { Problems = NodeProblems.Create(shim: "bad", profile: null) };

        var listed = NodeProblems.LimitProblemDetails([
            .. Enumerable.Repeat(healthy, 100),
            .. Enumerable.Repeat(affected, 100),
        ]);

        Assert.Equal(
            [(null, 100), ("bad", NodeProblems.MaxNodesWithDetails), ("", 100 - NodeProblems.MaxNodesWithDetails)],
            listed.GroupBy(node => node.Problems.GetValueOrDefault("shim")).Select(group => (group.Key, group.Count()))
        );
    }
}
