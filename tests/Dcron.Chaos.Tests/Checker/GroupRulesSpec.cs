namespace Dcron.Chaos.Tests.Checker;

public sealed class GroupRulesSpec
{
    private readonly EvidenceBuilder run = EvidenceBuilder.Clean(j => j with { Nodes = null, Attempts = 2 });

    [Theory]
    [InlineData("a", "twice")]
    [InlineData("b", "")]
    public void Only_the_node_that_failed_may_retry(string node, string violated)
    {
        run.WithRun(20, 20, 21, node: "b", outcome: "Failed").WithRun(20, 23, 24, node, attempt: 2);

        Assert.Equal(violated, string.Concat(run.GetViolatedRules()));
    }

    [Fact]
    public void A_known_node_needs_a_record_in_later_executions()
    {
        Assert.Equal(["node missing"], run.WithRun(10, 10, 11, node: "b").GetViolatedRules());
        Assert.Empty(run.WithRun(30, 30, 31, node: "b").GetViolatedRules());
    }
}
