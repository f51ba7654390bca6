using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>A watched line must start each due time at most once and from its node's own file. The history must have
/// every start.</summary>
internal static class CrontabRules
{
    // Only this many of a line's latest runs must be in the history. A line cannot set its retention, and a long chaos
    // run exceeds the default of 1,000 executions, which also counts executions that never started.
    private const int RunsInHistory = 500;

    public static IEnumerable<Violation> Check(EvidenceIndex file) =>
        Check(file.Evidence.LineRuns, file.Evidence.LineHistory, file.Evidence.End);

    public static IEnumerable<Violation> Check(
        IReadOnlyList<LineRun> runs,
        IReadOnlyList<RecordedExecution> history,
        DateTimeOffset at
    )
    {
        var ended = history
            .Where(execution => execution.Outcome is not (null or "Skipped"))
            .Select(execution => execution.Id)
            .ToHashSet();
        ended.UnionWith(
            runs.GroupBy(run => run.Job).SelectMany(ofJob => ofJob.SkipLast(RunsInHistory)).Select(run => run.Execution)
        );
        return from starts in runs.GroupBy(run => run.Execution)
            let first = starts.First()
            let fault = FindFault(starts, first)
            where fault is not null
            select new Violation("crontab", first.Job, at, $"{first.Execution} {fault}");

        string? FindFault(IEnumerable<LineRun> attempts, LineRun earliest)
        {
            if (attempts.Count() > 1)
                return $"started on {string.Join(" and ", attempts.Select(run => run.Node))}";
            if (earliest.File != earliest.Node)
                return $"ran on {earliest.Node} from the file of {earliest.File}";
            return ended.Contains(earliest.Execution)
                ? null
                : $"ran on {earliest.Node}, but the history does not say so";
        }
    }
}
