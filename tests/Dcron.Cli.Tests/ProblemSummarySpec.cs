using Dcron.Cli.Doctor;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Tests;

public sealed class ProblemSummarySpec
{
    [Fact]
    public void Shows_the_cluster_first_and_each_cause_once_and_counts_what_does_not_fit()
    {
        var cause = new CauseResponse(
            "failed",
            "disk\nfull",
            "Correct it, and run 'dcron rerun a'.",
            "https://wiki/a",
            ["a", "b"],
            ["c"]
        );
        List<CheckRow> rows =
        [
            new(new("jobs", "failed", "warning", "job/b", "disk full", "", null)),
            CheckRow.Create("nodes", "node-gone", "warning", "n1 has been absent since it crashed", "Start it."),
        ];

        var lines = ProblemSummary.Format(rows, [cause, cause], width: 40, height: 10);

        Assert.Equal(
            [
                "nodes: n1 has been absent since it",
                "  crashed. Start it.",
                "a, b (failed): disk full",
                "  Blocks c.",
                "  Correct it, and run:",
                "  dcron rerun a --same-cause",
                "  Runbook: https://wiki/a",
                "a, b (failed): disk full",
                "  dcron rerun a --same-cause",
                "Details did not fit. Run 'dcron doctor'.",
            ],
            lines
        );
        Assert.Equal(
            [.. lines[^3..^1], "1 problem did not fit. Run 'dcron doctor'."],
            ProblemSummary.Format(rows, [cause, cause], width: 40, height: 4)[1..]
        );
    }
}
