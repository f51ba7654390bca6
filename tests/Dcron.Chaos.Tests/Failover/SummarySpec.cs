using Dcron.Chaos.Failover;

namespace Dcron.Chaos.Tests.Failover;

public sealed class SummarySpec
{
    [Fact]
    public void Reports_the_median_and_worst_value_across_rounds()
    {
        var figure = GetMetric(
            "until the new term began",
            RoundBuilder.Clean().Evaluate(newTerm: 0.8),
            RoundBuilder.Clean().Evaluate(newTerm: 1.6),
            RoundBuilder.Clean().Evaluate(newTerm: 0.9)
        );

        Assert.Equal((0.9, 1.6), (figure.Median, figure.Worst));
        Assert.EndsWith("< 1.50: MISSED", figure.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_median_of_an_even_count_averages_the_middle_values() =>
        Assert.Equal(
            0.75,
            GetMetric(
                "until the new term began",
                RoundBuilder.Clean().Evaluate(newTerm: 0.5),
                RoundBuilder.Clean().Evaluate(newTerm: 1)
            ).Median
        );

    [Fact]
    public void Omits_metrics_that_no_round_measured() =>
        Assert.DoesNotContain(Summary.FromRounds([RoundBuilder.Clean().Evaluate()])[0].Metrics, f =>
            f.Name.StartsWith("armed on", StringComparison.Ordinal)
            || f.Name.StartsWith("until", StringComparison.Ordinal)
        );

    [Fact]
    public void Compares_lateness_on_other_nodes_with_the_steady_state_of_the_round() =>
        Assert.Equal(
            30,
            GetMetric(
                "armed on other nodes: p99 above steady",
                RoundBuilder.Clean().WithLateRun(22, 40).WithArmedAttempt(22, "b").Evaluate()
            ).Worst
        );

    [Fact]
    public void Applies_time_limits_only_to_kill_faults()
    {
        Assert.Equal(2000, GetMetric("not armed: most", RoundBuilder.Clean().Evaluate()).Limit);
        Assert.Null(GetMetric("not armed: most", RoundBuilder.Clean().Evaluate("cut")).Limit);
    }

    [Fact]
    public void Counts_the_outcomes_of_due_times()
    {
        var summary = Summary.FromRounds([
            RoundBuilder
                .Clean()
                .WithoutRun(21, "Lost")
                .WithOutcome(22, "Lost")
                .WithoutRun(23, "Skipped")
                .WithoutRun(24)
                .WithRun(25, 900)
                .Evaluate("cut"),
        ])[0];

        Assert.Equal(
            "21 due times: 18 ran, 1 of them twice; 1 without a trace; 2 recorded as Lost, 1 of which ran; 1 skipped",
            summary.FormatCounts()
        );
        Assert.Equal("0 of 1 rounds had a new term", summary.NewTermSummary);
    }

    [Fact]
    public void Lists_faults_in_their_declared_order() =>
        Assert.Equal(
            ["kill", "term", "stop 25 s"],
            Summary
                .FromRounds([
                    RoundBuilder.Clean().Evaluate("stop 25 s"),
                    RoundBuilder.Clean().Evaluate("kill"),
                    RoundBuilder.Clean().Evaluate("term"),
                ])
                .Select(s => s.Strike.Name)
        );

    private static Metric GetMetric(string name, params RoundResult[] rounds) =>
        Summary.FromRounds(rounds).Single().Metrics.Single(f => f.Name == name);
}
