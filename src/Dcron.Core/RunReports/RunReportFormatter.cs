using Dcron.Core.History;

namespace Dcron.Core.RunReports;

/// <summary>Report sentences shared by the web UI, the email digest and the CLI. Job names are in backticks.</summary>
public static class RunReportFormatter
{
    private const int MaxNamedJobs = 4;

    public static string DisplayName(this Fate fate) =>
        fate switch
        {
            Fate.Ran => StatusWords.Succeeded,
            Fate.Failed => StatusWords.Failed,
            Fate.NeverRan => StatusWords.DidNotRun,
            Fate.Open => "running or queued",
            Fate.LeftOut => StatusWords.Skipped,
            Fate.Marked => StatusWords.Marked,
            _ => StatusWords.NotRecorded,
        };

    public static string FormatState(DueFate due) =>
        (due.Fate, due.Entry.Outcome) switch
        {
            (Fate.Failed, DueTimeOutcome.TimedOut) => StatusWords.TimedOut,
            (Fate.Failed, DueTimeOutcome.Lost) => StatusWords.Lost,
            (Fate.Failed, DueTimeOutcome.Cancelled) => StatusWords.Cancelled,
            (Fate.Open, _) => due.Entry.StartedAt is null ? StatusWords.Waiting : StatusWords.Running,
            _ => due.Fate.DisplayName(),
        };

    /// <summary>The group's title, such as <c>`transform` failed</c>.</summary>
    public static string FormatTitle(this RunReportGroup group)
    {
        var root = group.PrimaryFailure;
        var many = group.Jobs.Length > 1;
        var (was, @is) = many ? ("were", "are") : ("was", "is");
        var verb = root.Fate switch
        {
            Fate.Ran when root.HasMissedNodes => "did not run on every node",
            Fate.Ran => "succeeded on rerun",
            Fate.Open => root.IsRerun ? $"{@is} being rerun" : $"{@is} still {FormatState(root)}",
            Fate.NeverRan => StatusWords.DidNotRun,
            Fate.Unknown => $"{(many ? "have" : "has")} no recorded result",
            _ => root.Entry.Outcome is DueTimeOutcome.Failed or DueTimeOutcome.TimedOut
                ? FormatState(root)
                : $"{was} {FormatState(root)}",
        };
        var runs = group.RootFailures.Length;
        return $"{FormatJobNames(group.Jobs)} {verb}"
            + (runs > group.Jobs.Length ? $" ({runs:N0} scheduled runs)" : "");
    }

    /// <summary>A sentence that lists the blocked jobs, such as <c>As a result, `load` and `report` did not run.</c>
    /// Empty if no job was blocked.</summary>
    public static string DescribeBlockedJobs(this RunReportGroup group)
    {
        List<JobId> jobs = [.. group.DownstreamDueTimes.Select(due => due.Job).Distinct()];
        if (jobs.Count == 0)
            return "";
        return group.PrimaryFailure.IsFailure
            ? $"As a result, {FormatJobNames(jobs)} did not run."
            : $"{FormatJobNames(jobs)} {(jobs.Count > 1 ? "have" : "has")} not run yet.";
    }

    public static string FormatSummary(this RunReportGroup group)
    {
        // Omit the cause of an unexplained kill, because the title already says "was cancelled".
        var hasCause = group.Cause.Length > 0 && !StoredReason.IsUnexplainedKill(group.Cause);
        var cause = hasCause ? ": " + StoredReason.ToDisplayText(group.Cause).TrimEnd('.') : "";
        return $"{group.FormatTitle()}{cause}. {group.DescribeBlockedJobs()}".TrimEnd();
    }

    /// <summary>The group's due times, rerun time, node and failure reason.</summary>
    public static string FormatRunDetails(this RunReportGroup group, RunReportWindow window)
    {
        var first = window.FormatTime(group.RootFailures.Min(root => root.Due));
        var last = window.FormatTime(group.RootFailures.Max(root => root.Due));
        var entry = group.PrimaryFailure.Entry;
        var node =
            entry.Node is { } name && group.RootFailures.All(root => root.Entry.Node == name) ? $" · on {name}" : "";
        var reason =
            group.PrimaryFailure.Fate == Fate.Failed && entry.Reason.Length > 0 && entry.Reason != group.Cause
                ? $" · {StoredReason.ToDisplayText(entry.Reason)}"
                : "";
        // Show the rerun time, or a rerun that fails at once would look as if it never started.
        var again = group.PrimaryFailure is { IsRerun: true, Entry.StartedAt: { } at }
            ? $" · rerun {window.FormatTime(at)}"
            : "";
        var result = group.NodeSummary is { } summary ? $" · {summary.Describe()}" : node + reason;
        return $"Due {first}{(first == last ? "" : $" to {last}")}{again}{result}";
    }

    public static string FormatJobNames(IReadOnlyList<JobId> jobs) => FormatJobNames(jobs, jobs.Count);

    /// <summary>Names the first jobs in alphabetical order, without sorting the others.</summary>
    public static string FormatJobNameSet(IReadOnlySet<JobId> jobs) => FormatJobNames(jobs.Order(), jobs.Count);

    private static string FormatJobNames(IEnumerable<JobId> jobs, int count)
    {
        var names = jobs.Take(count > MaxNamedJobs ? MaxNamedJobs - 1 : MaxNamedJobs)
            .Select(job => $"`{job}`")
            .ToList();
        if (count > MaxNamedJobs)
            names.Add($"{count - names.Count:N0} more jobs");
        return names.Count == 1 ? names[0] : $"{string.Join(", ", names.SkipLast(1))} and {names[^1]}";
    }
}
