using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.History;

public sealed class PartialRerunsSpec
{
    [Theory]
    [InlineData("a", DueTimeOutcome.Failed, "b c")]
    [InlineData("a b", DueTimeOutcome.Succeeded, "c")]
    [InlineData("c a", DueTimeOutcome.Failed, "b")]
    [InlineData("a b c", DueTimeOutcome.Succeeded, "")]
    public void A_rerun_repairs_only_its_own_nodes(string repaired, DueTimeOutcome outcome, string left)
    {
        var original = new AccountingEntry(default, DueTimeOutcome.Failed, "exit code 1", "a", null)
        {
            Summary = new ExecutionSummary(
                3,
                [
                    new(Outcome.Failed, "exit code 1", "", ["a", "b"]),
                    new(Outcome.Skipped, StoredReason.FormatAbsent("c"), "", ["c"]),
                ]
            ),
        };
        var reruns = repaired
            .Split(' ')
            .Select(node => (new AccountingEntry(default, DueTimeOutcome.Succeeded, "", node, null), true));

        var entry = PartialReruns.Combine(reruns.Append((original, false)));

        Assert.Equal((outcome, left), (entry.Outcome, string.Join(' ', entry.Summary?.GetNodesToRerun() ?? [])));
    }
}
