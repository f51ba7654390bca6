namespace Dcron.Chaos.Failover;

internal static class FailoverReport
{
    private const int WorstShown = 12;
    private const double MinReportedLatenessMilliseconds = 500;
    private const int ViolationsShown = 20;

    // The window of node logs kept around a fault, long enough to cover the recovery.
    private static readonly TimeSpan LogBefore = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LogAfter = TimeSpan.FromSeconds(45);

    /// <summary>Prints the summary table.</summary>
    public static void Write(
        Action<string> writeLine,
        IReadOnlyList<RoundResult> rounds,
        (double All, double Others) cores
    )
    {
        foreach (var summary in Summary.FromRounds(rounds))
        {
            writeLine($"{summary.Strike}: {summary.NewTermSummary}");
            writeLine($"  {"", -38} {"median", 8} {"worst", 8}");
            foreach (var figure in summary.Metrics)
                writeLine($"  {figure}");
            writeLine($"  {summary.FormatCounts()}");
        }

        writeLine(
            $"the machine used {cores.All:0.0} of {Environment.ProcessorCount} cores, {cores.Others:0.00} of them for other programs"
                + (cores.Others > MachineLoad.MaxOtherCores ? ": DISTURBED, measure again on a quiet machine" : "")
        );
        var violations = rounds.SelectMany(r => r.Violations).ToList();
        writeLine($"violations {violations.Count}");
        foreach (var violation in violations.Take(ViolationsShown))
            writeLine($"  {violation}");
        if (violations.Count > ViolationsShown)
            writeLine($"  and {violations.Count - ViolationsShown} more in the files of the rounds");
    }

    /// <summary>Summarizes one round in one line.</summary>
    public static string FormatSummaryLine(RoundResult result)
    {
        var term = result.Round.TimeToNewTerm is { } took
            ? $"new term after {took.TotalSeconds:0.00} s"
            : "no new term";
        return $"{result.Strike} of {string.Join(", ", result.Round.TargetNodes)} at {result.Round.FaultTime:HH:mm:ss.fff}: {term}; latest: steady {result.Steady.Max:0}, armed elsewhere {FormatMaxLateness(result, ArmingState.ArmedElsewhere)}, "
            + $"there {FormatMaxLateness(result, ArmingState.ArmedThere)}, not armed {FormatMaxLateness(result, ArmingState.NotArmed)} ms; lost {result.Lost.Count}, skipped {result.Skipped.Count}, violations {result.Violations.Count}";
    }

    /// <summary>Lists a round's late, lost and skipped runs, and the node logs around its fault.</summary>
    public static IEnumerable<string> FormatDetails(RoundResult result, IEnumerable<LogLine> log)
    {
        var round = result.Round;
        yield return FormatSummaryLine(result);
        yield return $"steady state: {result.Steady}";
        foreach (var standing in Enum.GetValues<ArmingState>())
            yield return $"{standing}: {result.GetLateness(standing)}";
        foreach (var violation in result.Violations)
            yield return $"VIOLATION {violation}";
        foreach (
            var late in result
                .LaunchesAfterFault.Where(l => l.LateMilliseconds >= MinReportedLatenessMilliseconds)
                .OrderByDescending(l => l.LateMilliseconds)
                .Take(WorstShown)
        )
            yield return $"late {late}";
        foreach (var (due, started, reason) in result.Lost)
            yield return $"lost {due}, {(started ? "ran" : "did not run")}: {reason}";
        foreach (var (due, reason) in result.Skipped)
            yield return $"skipped {due}: {reason}";
        foreach (
            var line in log.Where(l => l.At >= round.FaultTime - LogBefore && l.At <= round.FaultTime + LogAfter)
                .OrderBy(l => l.At)
        )
            yield return line.ToString();
    }

    private static string FormatMaxLateness(RoundResult result, ArmingState standing) =>
        result.GetLateness(standing) is { Count: > 0 } lateness ? $"{lateness.Max:0}" : "-";
}
