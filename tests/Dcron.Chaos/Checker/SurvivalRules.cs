using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks guarantee P11: a running command survives a crash or restart of its node's process, if the node is
/// back within the return grace.</summary>
internal static class SurvivalRules
{
    /// <summary>The command must not be Lost, and the history must have its true exit code and output.</summary>
    public static IEnumerable<Violation> NotSurvived(EvidenceIndex file) =>
        from start in file.Survival.ProtectedCommands
        let record = file.FindAttempt(start)
        // Missing or unfinished records are skipped here, because HistoryRules reports them.
        where record is { Outcome: not null }
        let problem = FindResultProblem(file, start, record) ?? FindOutputProblem(file, start)
        where problem is not null
        select new Violation(
            "survival",
            start.Job,
            record.FinishedAt ?? start.ProcessCreatedAt,
            $"only its node's process ended, but {problem}: {start}"
        );

    private static string? FindResultProblem(EvidenceIndex file, LedgerLine start, RecordedAttempt record)
    {
        var job = file.GetJob(start);
        if (record.Outcome == "Lost")
            return $"it is Lost ({record.Reason})";
        // A cancelled or timed-out command is accepted here. StopRules and OverlapRules check that its termination was
        // requested and took effect.
        if (record.Outcome == "Cancelled" || (record.Outcome == "TimedOut" && job.Timeout is not null))
            return null;
        if (file.FindEndTime(start) is null)
            return $"it did not run to its end ({record.Outcome}: {record.Reason})";
        var code = job.GetExpectedExitCode(start);
        return (record.Outcome, record.ExitCode) == (code == 0 ? "Succeeded" : "Failed", code)
            ? null
            : $"it exited with {code} and is recorded as {record.Outcome} with exit code '{record.ExitCode}'";
    }

    private static string? FindOutputProblem(EvidenceIndex file, LedgerLine start)
    {
        var output = file.Evidence.Outputs.GetValueOrDefault((start.Execution, start.Node, start.Attempt), "");
        var (first, last) = ChaosJob.GetExpectedOutput(start);
        var isCorrect = output == first + last || (output == first && file.FindEndTime(start) is null);
        return isCorrect || (output.Length == 0 && file.Survival.MayHaveLostOutput(start))
            ? null
            : $"its output is '{output.ReplaceLineEndings("\\n")}'";
    }
}
