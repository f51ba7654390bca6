using Dcron.Core.Causes;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Rules;

namespace Dcron.Core.RunReports;

/// <summary>Why a due time failed or did not run.</summary>
/// <param name="IsGroupableAcrossJobs">Whether the same text from other jobs implies the same cause. That is not true of "exit code
/// 1".</param>
public sealed record Diagnosis(string Text, bool IsGroupableAcrossJobs)
{
    private const int MaxCauses = 3;

    /// <summary>Names the most common causes in a fixed order, so that runs with the same causes form one group. Null
    /// if the summary says no more than the recorded reason.</summary>
    public static Diagnosis? FromSummary(ExecutionSummary? summary)
    {
        var causes = (summary?.Groups ?? [])
            .Where(group => group.Outcome == Outcome.Failed)
            .Select(group => group.Cause)
            .Distinct()
            .Take(MaxCauses)
            .Order(StringComparer.Ordinal)
            .ToList();
        if (causes.Count > 1)
            return new(string.Join("; ", causes), IsGroupableAcrossJobs: false) { HasSeveralCauses = true };
        return summary?.Groups[0].Error is { Length: > 0 } error
            ? new(error, !CauseExtractor.IsGenericFailureLine(error))
            : null;
    }

    public bool HasSeveralCauses { get; private init; }

    /// <param name="attempt">The attempt that determined the outcome, with its output.</param>
    /// <param name="isHttp">The output is an HTTP response, so its last line does not indicate the cause.</param>
    public static Diagnosis FromAttempt(AttemptView attempt, bool isHttp) =>
        !isHttp && OutputLines.FindCause(OutputLines.SplitAndSanitize(attempt.Output)) is { } line
            ? new Diagnosis(line, IsGroupableAcrossJobs: !CauseExtractor.IsGenericFailureLine(line))
            : new Diagnosis(attempt.Reason, IsGroupableAcrossJobs: attempt.Result?.ExitCode is null);
}

/// <summary>Traces blocked due times to their upstream failures, and groups failures with the same cause.</summary>
public static class RootCauses
{
    /// <summary>Failures first, ordered by how many jobs they block and then by how many jobs failed.</summary>
    /// <param name="diagnose">Returns null if only the recorded reason is known.</param>
    public static List<RunReportGroup> GroupByCause(
        IReadOnlyList<DueFate> notable,
        VisibleJobGraph chains,
        Func<DueFate, Diagnosis?> diagnose
    )
    {
        var known = new Dictionary<(JobId, DateTimeOffset), DueFate>(notable.Count);
        foreach (var due in notable)
            known.TryAdd((due.Job, due.Due), due);
        var anyDownstream = notable.Any(due => due.IsBlockedByUpstream);
        var traced = known.Values.Select(due => (Due: due, Root: FindRootCause(due, known, chains))).ToList();
        var downstream = traced
            .Where(one => !ReferenceEquals(one.Due, one.Root))
            .ToLookup(one => one.Root.RerunTarget, one => one.Due);
        var shapes = new Dictionary<string, string>();
        var groups = traced
            .Where(one => ReferenceEquals(one.Due, one.Root))
            .Select(one => one.Due)
            .OrderByDescending(root => anyDownstream ? downstream[root.RerunTarget].Count() : 0)
            .ThenByDescending(root => root.Due)
            .ThenBy(root => root.Job)
            .GroupBy(KeyOf)
            .Select(roots => new RunReportGroup(CauseOf(roots), [.. roots], anyDownstream ? [.. BlockedBy(roots)] : []))
            .Select(group => anyDownstream ? WithBlockedSteps(group, known, chains) : group)
            .OrderBy(GetSortRank)
            .ThenByDescending(group => group.BlockedJobs.Count())
            .ThenByDescending(group => group.Jobs.Length);
        return [.. groups];

        IEnumerable<DueFate> BlockedBy(IEnumerable<DueFate> roots) =>
            roots
                .SelectMany(root => downstream[root.RerunTarget])
                .OrderBy(due => chains.GetDependencyDepth(due.Job))
                .ThenBy(due => due.Job);

        Diagnosis Diagnose(DueFate root) =>
            diagnose(root)
            ?? root.Fate switch
            {
                Fate.Ran or Fate.Open => new Diagnosis(
                    root.Entry.StartedAt is null && !root.IsRerun ? root.Entry.Reason : "",
                    chains.IsStandalone(root.Job)
                ),
                Fate.Marked => new(StoredReason.GetMarkedSucceededNote(root.Entry.Reason), IsGroupableAcrossJobs: true),
                _ => new Diagnosis(
                    root.Entry.Reason,
                    root.Entry.Outcome != DueTimeOutcome.TimedOut && !StoredReason.IsOverlap(root.Entry.Reason)
                ),
            };

        // Overlap skips that different runs of a job caused form one group, so the group's cause must not name a single
        // run.
        string CauseOf(IEnumerable<DueFate> roots)
        {
            var cause = Diagnose(roots.First()).Text;
            var blamesOneOfMany =
                StoredReason.Classify(cause) == MissReason.Overlap && roots.Any(root => root.Entry.Reason != cause);
            return blamesOneOfMany ? "overlap: earlier runs were still running or queued" : cause;
        }

        (string, bool, string, JobId?) KeyOf(DueFate root)
        {
            var diagnosis = Diagnose(root);
            var (text, isShared) = diagnosis;
            // The note of a run marked as succeeded is user text, so compare it verbatim.
            if (root.Fate == Fate.Marked)
                return (RunReportFormatter.FormatState(root), false, text, null);

            // Compare these reasons verbatim. The usual grouping key ignores digits, so it would merge reasons about
            // nodes web1 and web2.
            if (UnreportedDueTimes.IsUnreportedReason(text) || StoredReason.IsUnrecorded(text))
                return (RunReportFormatter.FormatState(root), false, text, null);
            var withoutJob = text.Replace($"'{root.Job}'", "", StringComparison.Ordinal);
            if (!shapes.TryGetValue(withoutJob, out var shape))
                shapes[withoutJob] = shape = diagnosis.HasSeveralCauses
                    ? string.Join(';', withoutJob.Split("; ").Select(OutputLines.ToGroupingKey))
                    : OutputLines.ToGroupingKey(withoutJob);
            var isBeingRerun = root is { Fate: Fate.Open, IsRerun: true };
            return (
                RunReportFormatter.FormatState(root),
                isBeingRerun || root.HasMissedNodes,
                shape,
                isShared ? null : root.Job
            );
        }
    }

    private static bool IsBlocking(DueFate due) => due is { IsFailure: true, CanRunAgain: true };

    private static int GetSortRank(RunReportGroup group)
    {
        if (group.PrimaryFailure.IsFailure)
            return 0;
        if (group.NeedsAttention)
            return 1;
        return group.PrimaryFailure.Fate is Fate.Ran or Fate.Marked ? 2 : 3;
    }

    // Finds the skipped downstream steps, then every other upstream failure that blocks them.
    private static RunReportGroup WithBlockedSteps(
        RunReportGroup group,
        Dictionary<(JobId, DateTimeOffset), DueFate> known,
        VisibleJobGraph chains
    )
    {
        var blocked = new List<DueFate>();
        var others = new List<DueFate>();
        var latest = RunReportGroup.SelectLatestPerJob(group.RootFailures);
        foreach (var roots in latest.GroupBy(root => root.Due, root => root.Job))
        {
            var skipped = VisibleJobGraph
                .TraverseBreadthFirst(roots, job => chains.GetVisibleDependents(job).Where(IsSkipped))
                .ToList();
            var upstream = VisibleJobGraph.TraverseBreadthFirst(skipped, job =>
                IsSkipped(job) ? chains.GetVisibleParents(job) : []
            );
            blocked.AddRange(chains.SortByRunOrder(skipped).Select(job => known[(job, roots.Key)]));
            others.AddRange(upstream.Except(roots).Select(FateOf).OfType<DueFate>().Where(IsBlocking));

            DueFate? FateOf(JobId job) => known.GetValueOrDefault((job, roots.Key));

            bool IsSkipped(JobId job) => FateOf(job) is { IsBlockedByUpstream: true };
        }

        if (blocked.Count == 0)
            return group;
        return group with { BlockedSteps = [.. blocked], OtherBlockingFailures = [.. others] };
    }

    // The skip reason names the job that first failed. If that job has since been repaired, the root cause is another
    // upstream job that is still failing.
    private static DueFate FindRootCause(
        DueFate due,
        Dictionary<(JobId, DateTimeOffset), DueFate> known,
        VisibleJobGraph chains
    )
    {
        if (!due.IsBlockedByUpstream)
            return due;
        var blamed = due.BlockingJob is { } name ? known.GetValueOrDefault((name, due.Due)) : null;
        if (blamed is not null && IsBlocking(blamed))
            return blamed;
        var before = chains
            .GetAncestors([due.Job])
            .Select(job => known.GetValueOrDefault((job, due.Due)))
            .OfType<DueFate>()
            .ToList();
        return before.Find(IsBlocking)
            ?? before.Find(one => one is { IsRerun: true, IsBlockedByUpstream: false })
            ?? before.Where(one => one.IsBlockedByUpstream).MinBy(one => chains.GetDependencyDepth(one.Job))
            ?? due;
    }
}
