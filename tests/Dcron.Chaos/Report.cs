using Dcron.Chaos.Checker;

namespace Dcron.Chaos;

/// <summary>Prints the summary at the end of a run.</summary>
internal static class Report
{
    private const int Shown = 20;

    public static void Write(Action<string> say, Evidence evidence, IReadOnlyList<Violation> violations, Run run)
    {
        var starts = evidence.Ledger.Where(l => l.IsStart).ToList();
        var attempts = evidence.History.SelectMany(e => e.Attempts).ToList();
        say($"jobs       {evidence.Jobs.Count}, {evidence.Calls.Count} requests, {evidence.Calls.Count(c => !c.Acknowledged && !c.Refused)} of them without an answer");
        say($"requests   {Counts(evidence.Calls.Select(c => c.Kind.ToString().ToLowerInvariant()))}");
        say($"triggers   {Counts(evidence.History.Select(e => e.Trigger))}");
        say($"launches   {starts.Count} in the ledger; {evidence.History.Count} executions, {attempts.Count} attempts in the history");
        say($"outcomes   {Counts(attempts.Select(a => a.Outcome ?? "none"))}");
        say($"due times  {evidence.Accounting.Count}: {Counts(evidence.Accounting.Select(a => a.Outcome))}");
        say($"faults     {evidence.Faults.Count}: {Counts(evidence.Faults.Select(f => f.Kind))}");
        foreach (var probe in evidence.Probes) say($"isolation  {probe}");
        say($"node ends  {evidence.Deaths.Count}: {Counts(evidence.Deaths.Select(d => d.How))}");
        var (steady, inFaults) = Lateness.Of(evidence);
        say($"lateness   steady: {steady}");
        say($"           in and 15 s after faults: {inFaults}");
        var (launches, losses) = (Lateness.Launches(evidence), Losses.Of(evidence).ToList());
        say($"           on nodes that nothing had struck: {Lateness.Among(launches.Where(l => l.Way != Way.OnStruck))}");
        say($"             their own work: {Lateness.Among(launches.Where(l => l.Way == Way.OnLiving))}");
        say($"             taken over from struck nodes: {Lateness.Among(launches.Where(l => l.Way == Way.Moved))}");
        say($"scheduler  {Absence.Of(evidence, run.SchedulerNodes)}");
        say($"lost       {Share(losses.Count, attempts.Count)} of {attempts.Count} attempts");
        foreach (var cause in Enum.GetValues<LossCause>()) say($"             {Share(losses.Count(l => l.Cause == cause), attempts.Count)} {TextOf(cause)}");
        if (evidence.ReturnGrace is not null) say($"survival   {Survivors(new CaseFile(evidence))}");
        List(launches, losses, run);
        if (violations.Count > 0) Explain(say, evidence, violations[0], run);
        say($"violations {violations.Count}{(violations.Count == 0 ? "" : ": " + Counts(violations.Select(v => v.Rule)))}");
        foreach (var violation in violations.Take(Shown)) say($"  {violation}");
        if (violations.Count > Shown) say($"  and {violations.Count - Shown} more in {Path.Combine(run.Folder, "violations.txt")}");
    }

    private static string Survivors(CaseFile file)
    {
        var commands = file.Survival.Protected.ToList();
        var spanning = commands.Count(start => file.EndOf(start) is { } end && file.Died(start.Node, start.Born, end));
        return $"{commands.Count} commands checked; {spanning} of them ran to their end after their node's process had ended";
    }

    private static string Share(int part, int all) => FormattableString.Invariant($"{part} ({100.0 * part / Math.Max(1, all):0.00} %)");

    private static string TextOf(LossCause cause) => cause switch
    {
        LossCause.Killed => "ran on a node whose process was killed or restarted",
        LossCause.MachineLost => "were running when they were killed with their machine",
        LossCause.ResultLost => "had ended, but their result was lost with the machine",
        LossCause.Terminated => "ran on a node that got SIGTERM",
        LossCause.AwayTooLong => "ran on a node that was not back within the return grace",
        LossCause.TakenOut => "ran on a node that the cluster went on without",
        LossCause.InDoubt => "never started, but their struck node could not know that or did not report it in time",
        _ => "were on a node that nothing had struck",
    };

    private static void List(IEnumerable<Launch> launches, IEnumerable<Loss> losses, Run run)
    {
        var late = launches.Where(l => l.MillisecondsLate > 1000).OrderBy(l => l.Start.Due);
        File.WriteAllLines(Path.Combine(run.Folder, "late.txt"), late.Select(l => $"{l.Way} {l.MillisecondsLate:0} ms {l.Start}"));
        File.WriteAllLines(Path.Combine(run.Folder, "lost.txt"), losses.OrderBy(l => l.Attempt.FinishedAt).Select(l => $"{l.Cause} {l.Execution} {l.Attempt}"));
    }

    private static void Explain(Action<string> say, Evidence evidence, Violation first, Run run)
    {
        File.WriteAllLines(Path.Combine(run.Folder, "violations.txt"), [first.ToString(), .. Around(evidence, first, run)]);
        say($"around the first violation, {first.Job} at {first.At:HH:mm:ss.fff}:");
        foreach (var line in Around(evidence, first, run)) say($"  {line}");
    }

    private static IEnumerable<string> Around(Evidence evidence, Violation first, Run run)
    {
        var near = TimeSpan.FromSeconds(20);
        var ledger = evidence.Ledger.Where(l => l.Job == first.Job && (l.At - first.At).Duration() < near).Select(l => (l.At, "ledger  " + l));
        var client = evidence.Calls
            .Where(c => evidence.Jobs.TryGetValue(first.Job, out var job) && c.Concerns(job) && (c.Sent - first.At).Duration() < 3 * near)
            .Select(c => (At: c.Sent, "client  " + c));
        foreach (var (_, text) in ledger.Concat(client).OrderBy(l => l.At)) yield return text;
        foreach (var line in run.Faulted.Around(first.At, near)) yield return "nemesis " + line;
        foreach (var execution in evidence.History.Where(e => Workload.ExecutionName.Job(e.Id) == first.Job && (Workload.ExecutionName.Due(e.Id) - first.At).Duration() < near))
            yield return $"history {execution.Id} {execution.Trigger} {execution.Outcome}: {string.Join("; ", execution.Attempts)}";
        foreach (var due in evidence.Accounting.Where(a => a.Job == first.Job && (a.Due - first.At).Duration() < near).OrderBy(a => a.Due))
            yield return $"account {due.Due:HH:mm:ss} {due.Outcome} {due.Reason}";
    }

    private static string Counts(IEnumerable<string> values) => string.Join(", ", values.GroupBy(v => v).OrderByDescending(g => g.Count()).Select(g => $"{g.Count()} {g.Key}"));
}
