using Dcron.Chaos.Checker;

namespace Dcron.Chaos;

/// <summary>Prints the summary at the end of a run.</summary>
internal static class Report
{
    private const int MaxViolationsShown = 20;

    public static void Write(Action<string> writeLine, Evidence evidence, IReadOnlyList<Violation> violations, Run run)
    {
        var starts = evidence.Ledger.Where(l => l.IsStart).ToList();
        var attempts = evidence.History.SelectMany(e => e.Attempts).ToList();
        writeLine(
            $"jobs       {evidence.Jobs.Count}, {evidence.Calls.Count} requests, {evidence.Calls.Count(c => !c.Acknowledged && !c.Refused)} of them without an answer"
        );
        writeLine($"requests   {FormatCounts(evidence.Calls.Select(c => c.Kind.ToString().ToLowerInvariant()))}");
        writeLine($"triggers   {FormatCounts(evidence.History.Select(e => e.Trigger))}");
        writeLine(
            $"launches   {starts.Count} in the ledger; {evidence.History.Count} executions, {attempts.Count} attempts in the history"
        );
        writeLine($"outcomes   {FormatCounts(attempts.Select(a => a.Outcome ?? "none"))}");
        writeLine(
            $"due times  {evidence.Accounting.Count}: {FormatCounts(evidence.Accounting.Select(a => a.Outcome))}"
        );
        writeLine($"faults     {evidence.Faults.Count}: {FormatCounts(evidence.Faults.Select(f => f.Kind))}");
        foreach (var probe in evidence.Probes)
            writeLine($"isolation  {probe}");
        writeLine($"node ends  {evidence.Deaths.Count}: {FormatCounts(evidence.Deaths.Select(d => d.How))}");
        var (steady, inFaults) = Lateness.Measure(evidence);
        writeLine($"lateness   steady: {steady}");
        writeLine($"           in and 15 s after faults: {inFaults}");
        var launches = Lateness.GetLaunches(evidence);
        var losses = Losses.Classify(evidence).ToList();
        writeLine(
            $"           on nodes that nothing had struck: {Lateness.FromLaunches(launches.Where(l => l.Impact != FaultImpact.OnStruck))}"
        );
        writeLine(
            $"             their own work: {Lateness.FromLaunches(launches.Where(l => l.Impact == FaultImpact.OnLiving))}"
        );
        writeLine(
            $"             taken over from struck nodes: {Lateness.FromLaunches(launches.Where(l => l.Impact == FaultImpact.Moved))}"
        );
        writeLine($"           {Lateness.FormatLongDelays(launches)}");
        writeLine($"scheduler  {SchedulerAbsence.Measure(evidence, run.SchedulerNodes)}");
        writeLine($"lost       {FormatPercentage(losses.Count, attempts.Count)} of {attempts.Count} attempts");
        foreach (var cause in Enum.GetValues<LossCause>())
            writeLine(
                $"             {FormatPercentage(losses.Count(l => l.Cause == cause), attempts.Count)} {DescribeCause(cause)}"
            );
        if (evidence.ReturnGrace is not null)
            writeLine($"survival   {DescribeSurvivors(new EvidenceIndex(evidence))}");
        WriteLateAndLostFiles(launches, losses, run);
        if (violations.Count > 0)
            ReportFirstViolation(writeLine, evidence, violations[0], run);
        writeLine(
            $"violations {violations.Count}{(violations.Count == 0 ? "" : ": " + FormatCounts(violations.Select(v => v.Rule)))}"
        );
        foreach (var violation in violations.Take(MaxViolationsShown))
            writeLine($"  {violation}");
        if (violations.Count > MaxViolationsShown)
            writeLine(
                $"  and {violations.Count - MaxViolationsShown} more in {Path.Combine(run.OutputDirectory, "violations.txt")}"
            );
    }

    private static string DescribeSurvivors(EvidenceIndex file)
    {
        var commands = file.Survival.ProtectedCommands.ToList();
        var spanning = commands.Count(start =>
            file.FindEndTime(start) is { } end && file.DiedBetween(start.Node, start.ProcessCreatedAt, end)
        );
        return $"{commands.Count} commands checked; {spanning} of them ran to their end after their node's process had ended";
    }

    private static string FormatPercentage(int part, int all) =>
        FormattableString.Invariant($"{part} ({100.0 * part / Math.Max(1, all):0.00} %)");

    private static string DescribeCause(LossCause cause) =>
        cause switch
        {
            LossCause.Killed => "ran on a node whose process was killed or restarted",
            LossCause.MachineLost => "were running when they were killed with their machine",
            LossCause.ResultLost => "had ended, but their result was lost with the machine",
            LossCause.Terminated => "ran on a node that got SIGTERM",
            LossCause.AwayTooLong => "ran on a node that was not back within the return grace",
            LossCause.TakenOut => "ran on a node that the cluster went on without",
            LossCause.InDoubt =>
                "never started, but their struck node could not know that or did not report it in time",
            _ => "were on a node that nothing had struck",
        };

    private static void WriteLateAndLostFiles(IEnumerable<Launch> launches, IEnumerable<Loss> losses, Run run)
    {
        var late = launches.Where(l => l.MillisecondsLate > 1000).OrderBy(l => l.Start.Due);
        File.WriteAllLines(
            Path.Combine(run.OutputDirectory, "late.txt"),
            late.Select(l => $"{l.Impact} {l.MillisecondsLate:0} ms {l.Start}")
        );
        File.WriteAllLines(
            Path.Combine(run.OutputDirectory, "lost.txt"),
            losses.OrderBy(l => l.Attempt.FinishedAt).Select(l => $"{l.Cause} {l.Execution} {l.Attempt}")
        );
    }

    private static void ReportFirstViolation(Action<string> writeLine, Evidence evidence, Violation first, Run run)
    {
        File.WriteAllLines(
            Path.Combine(run.OutputDirectory, "violations.txt"),
            [first.ToString(), .. GetEventsAround(evidence, first, run)]
        );
        writeLine($"around the first violation, {first.Job} at {first.At:HH:mm:ss.fff}:");
        foreach (var line in GetEventsAround(evidence, first, run))
            writeLine($"  {line}");
    }

    private static IEnumerable<string> GetEventsAround(Evidence evidence, Violation first, Run run)
    {
        var near = TimeSpan.FromSeconds(20);
        var ledger = evidence
            .Ledger.Where(l => l.Job == first.Job && (l.At - first.At).Duration() < near)
            .Select(l => (l.At, "ledger  " + l));
        var client = evidence
            .Calls.Where(c =>
                evidence.Jobs.TryGetValue(first.Job, out var job)
                && c.AppliesTo(job)
                && (c.Sent - first.At).Duration() < 3 * near
            )
            .Select(c => (At: c.Sent, "client  " + c));
        foreach (var (_, text) in ledger.Concat(client).OrderBy(l => l.At))
            yield return text;
        foreach (var line in run.FaultLog.GetLinesAround(first.At, near))
            yield return "nemesis " + line;
        foreach (
            var execution in evidence.History.Where(e =>
                Workload.ExecutionName.GetJob(e.Id) == first.Job
                && (Workload.ExecutionName.GetDueTime(e.Id) - first.At).Duration() < near
            )
        )
            yield return $"history {execution.Id} {execution.Trigger} {execution.Outcome}: {string.Join("; ", execution.Attempts)}";
        foreach (
            var due in evidence
                .Accounting.Where(a => a.Job == first.Job && (a.Due - first.At).Duration() < near)
                .OrderBy(a => a.Due)
        )
            yield return $"account {due.Due:HH:mm:ss} {due.Outcome} {due.Reason}";
    }

    private static string FormatCounts(IEnumerable<string> values) =>
        string.Join(", ", values.GroupBy(v => v).OrderByDescending(g => g.Count()).Select(g => $"{g.Count()} {g.Key}"));
}
