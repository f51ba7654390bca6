using Dcron.Chaos.Checker;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class CrontabRulesSpec
{
    [Theory]
    [InlineData("e1", "Succeeded", null)]
    [InlineData("e1", "Lost", null)]
    [InlineData("e1 e2", "Succeeded", "a.1 started on e1 and e2")]
    [InlineData("e2", "Succeeded", "a.1 ran on e2 from the file of e1")]
    [InlineData("e1", "Skipped", "a.1 ran on e1, but the history does not say so")]
    public void Reports_duplicate_misplaced_and_unrecorded_starts_of_a_crontab_line(
        string nodes,
        string outcome,
        string? expected
    )
    {
        var violations = CrontabRules.Check(
            [.. nodes.Split(' ').Select(node => new LineRun("a.1", node, "e1"))],
            [new RecordedExecution("a.1", "schedule", outcome, [])],
            default
        );

        Assert.Equal(expected, violations.SingleOrDefault()?.Text);
    }

    [Fact]
    public void Expects_only_the_latest_runs_of_a_line_in_the_history() =>
        Assert.Equal(
            500,
            CrontabRules
                .Check([.. Enumerable.Range(0, 1200).Select(i => new LineRun($"a.{i}", "e1", "e1"))], [], default)
                .Count()
        );
}
