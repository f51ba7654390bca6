using System.Globalization;

namespace Dcron.Chaos.Failover;

/// <summary>One measurement, aggregated over all rounds of a fault.</summary>
/// <param name="Limit">The exclusive upper bound for the worst value, or null if there is no target.</param>
internal sealed record Metric(string Name, double Median, double Worst, string Unit, double? Limit = null)
{
    public override string ToString()
    {
        var verdict = Limit is { } limit ? $"  < {FormatValue(limit)}: {(Worst < limit ? "met" : "MISSED")}" : "";
        return $"{Name, -38} {FormatValue(Median), 8} {FormatValue(Worst), 8} {Unit, -2}{verdict}".TrimEnd();
    }

    /// <summary>Aggregates values in any order. Returns null if there are none.</summary>
    public static Metric? FromValues(string name, IEnumerable<double> values, string unit, double? limit = null)
    {
        var sorted = values.Order().ToList();
        if (sorted.Count == 0)
            return null;
        var middle = sorted.Count / 2;
        var median = sorted.Count % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Metric(name, median, sorted[^1], unit, limit);
    }

    private string FormatValue(double value) =>
        value.ToString(Unit == "s" ? "0.00" : "#,0", CultureInfo.InvariantCulture);
}

/// <summary>The results of all rounds of one fault.</summary>
internal sealed record Summary(FailoverFault Strike, IReadOnlyList<RoundResult> Rounds)
{
    private const double NewTermSeconds = 1.5;
    private const double MaxLateMilliseconds = 2000;
    private const double LaterThanSteadyMilliseconds = 50;

    /// <summary>Returns one summary per fault, in the order in which the faults are declared.</summary>
    public static IReadOnlyList<Summary> FromRounds(IEnumerable<RoundResult> rounds) =>
        [
            .. rounds
                .GroupBy(r => r.Strike)
                .OrderBy(g => FailoverFault.All.ToList().IndexOf(g.Key))
                .Select(g => new Summary(g.Key, [.. g])),
        ];

    public IReadOnlyList<Metric> Metrics => [.. CandidateMetrics.OfType<Metric>()];

    public string NewTermSummary =>
        $"{Rounds.Count(r => r.Round.TimeToNewTerm is not null)} of {Rounds.Count} rounds had a new term";

    private IReadOnlyList<Metric?> CandidateMetrics =>
        [
            Metric.FromValues(
                "until the new term began",
                Rounds
                    .Where(r => r.Round.TimeToNewTerm is not null)
                    .Select(r => r.Round.TimeToNewTerm!.Value.TotalSeconds),
                "s",
                Strike.Kind == FailoverFaultKind.Kill ? NewTermSeconds : null
            ),
            Metric.FromValues("steady state: lateness p50", Rounds.Select(r => r.Steady.Median), "ms"),
            Metric.FromValues("steady state: lateness p99", Rounds.Select(r => r.Steady.P99), "ms"),
            .. GetLatenessMetrics("armed on other nodes", ArmingState.ArmedElsewhere),
            Metric.FromValues(
                "armed on other nodes: p99 above steady",
                Rounds
                    .Where(r => r.GetLateness(ArmingState.ArmedElsewhere).Count > 0)
                    .Select(r => r.GetLateness(ArmingState.ArmedElsewhere).P99 - r.Steady.P99),
                "ms",
                Strike.IsSingleKill ? LaterThanSteadyMilliseconds : null
            ),
            .. GetLatenessMetrics("armed on the struck node", ArmingState.ArmedThere),
            .. GetLatenessMetrics("not armed", ArmingState.NotArmed),
        ];

    /// <summary>Summarizes the outcomes of the due times in one line.</summary>
    public string FormatCounts()
    {
        var due = Rounds.Sum(r => r.Round.Due.Count);
        var ran = Rounds.Sum(r =>
            r.Round.Due.Count - r.Missing.Count - r.Skipped.Count - r.Lost.Count(l => !l.Started)
        );
        return $"{due} due times: {ran} ran, {Rounds.Sum(r => r.StartedTwice.Count)} of them twice; {Rounds.Sum(r => r.Missing.Count)} without a trace; "
            + $"{Rounds.Sum(r => r.Lost.Count)} recorded as Lost, {Rounds.Sum(r => r.Lost.Count(l => l.Started))} of which ran; {Rounds.Sum(r => r.Skipped.Count)} skipped";
    }

    // Only the maximum lateness has a limit. A round lasts only seconds, so on a busy machine its p99 depends on just
    // one or two launches.
    private IEnumerable<Metric?> GetLatenessMetrics(string name, ArmingState standing)
    {
        var all = Rounds.Select(r => r.GetLateness(standing)).Where(l => l.Count > 0).ToList();
        yield return Metric.FromValues($"{name}: lateness p50", all.Select(l => l.Median), "ms");
        yield return Metric.FromValues($"{name}: p99", all.Select(l => l.P99), "ms");
        yield return Metric.FromValues(
            $"{name}: most",
            all.Select(l => l.Max),
            "ms",
            Strike.IsSingleKill ? MaxLateMilliseconds : null
        );
    }
}
