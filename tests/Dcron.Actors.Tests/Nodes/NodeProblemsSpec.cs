using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Nodes;

public sealed class NodeProblemsSpec
{
    [Fact]
    public void A_cause_is_one_short_line_without_control_characters()
    {
        var cause = NodeProblems.Of(shim: null, reload: "a\n\e[2J" + new string('x', 5000))["reload"];

        Assert.Matches(@"\Aa  \[2Jx+\.\.\.\z", cause);
        Assert.Equal(NodeProblems.MaxLength, cause.Length);
    }

    [Fact]
    public void In_a_large_list_every_affected_node_keeps_its_problem_but_only_the_first_keep_the_cause()
    {
        var healthy = new NodeView("n", "127.0.0.1:4053", [], NodeRoles.TagsOf([]), "up", null, null, null, null);
        var affected = healthy with { Problems = NodeProblems.Of(shim: null, reload: "bad") };

        var listed = NodeProblems.LimitCauses([.. Enumerable.Repeat(healthy, 100), .. Enumerable.Repeat(affected, 100)]);

        Assert.Equal(
            [(null, 100), ("bad", NodeProblems.MaxCauses), ("", 100 - NodeProblems.MaxCauses)],
            listed.GroupBy(node => node.Problems.GetValueOrDefault("reload")).Select(group => (group.Key, group.Count())));
    }
}
