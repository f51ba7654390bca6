using Dcron.Core.Causes;
using Dcron.Core.Executions;

namespace Dcron.Core.Alerts;

/// <summary>Machine-readable names and human-readable texts for alerts.</summary>
public static class AlertFormatter
{
    private const int MaxOutputLength = 1500;
    private const int MaxCausesPerRun = 10;

    public static string ToName(this DeliveryState state) => state.ToString().ToLowerInvariant();

    /// <summary>The headline for <paramref name="count"/> jobs or nodes with the same alert.</summary>
    public static string FormatHeadline(Alert alert, int count = 1)
    {
        var others = alert.Troubles[0] == AlertKind.Degraded ? "problems" : "jobs";
        var noun = alert.Troubles[0] is AlertKind.NodeGone or AlertKind.Stalled ? "nodes" : others;
        return FormatHeadline(alert, count == 1 ? alert.DisplayName : $"{count} {noun}", count > 1);
    }

    /// <param name="subject">The text that names the jobs or nodes.</param>
    public static string FormatHeadline(Alert alert, string subject, bool isPlural)
    {
        var job = subject;
        var node = isPlural ? subject : "Node " + subject;
        var (are, were, have, their) = isPlural ? ("are", "were", "have", "their") : ("is", "was", "has", "its");
        if (alert.IsClosed)
            return $"The alerts of {job} were closed";
        return (alert.Troubles[0], Over: alert.Kind == AlertKind.Recovered) switch
        {
            (_, false) when alert.Reason == MissReason.MayHaveRun => $"{job} may have run before a store rollback",
            (_, false) when alert.Reason == MissReason.NodesSkipped => $"{job} did not run on every node",
            (AlertKind.Failed, false) => $"{job} failed",
            (AlertKind.Lost, false) => $"{job} {were} lost",
            (AlertKind.NoNode, false) => $"{job} {have} no eligible node",
            (AlertKind.Skipped, false) when alert.IsOngoing => $"{job} {are} not running",
            (AlertKind.Skipped, false) when alert.Reason == MissReason.NoRecord => $"{job} may not have run",
            (AlertKind.Skipped, false) => $"{job} did not run",
            (AlertKind.Paused, false) => $"{job} {were} paused automatically",
            (AlertKind.Paused, true) => $"{job} {were} resumed",
            (AlertKind.Overdue, false) => $"{job} missed {their} deadline",
            (AlertKind.Overdue, true) => $"{job} {have} now finished",
            (AlertKind.Late, false) => $"{job} {are} late",
            (AlertKind.Late, true) => $"{job} {are} starting on time again",
            (AlertKind.TooLong, false) => $"{job} {are} taking too long",
            (AlertKind.TooShort, false) => $"{job} finished too quickly",
            (AlertKind.TooLong or AlertKind.TooShort, true) => $"{job} {are} back to {their} expected duration",
            (AlertKind.NodeGone, false) => $"{node} {are} down",
            (AlertKind.NodeGone, true) => $"{node} {are} back up",
            (AlertKind.Stalled, false) => $"{node} {are} stalled",
            (AlertKind.Stalled, true) => $"{node} {are} no longer stalled",
            (AlertKind.NoScheduler, false) => "No scheduler is responding",
            (AlertKind.NoScheduler, true) => "The scheduler recovered",
            (AlertKind.StoreTrouble, false) => "The store is unhealthy",
            (AlertKind.StoreTrouble, true) => "The store recovered",
            (AlertKind.Degraded, false) => $"The cluster is degraded ({subject})",
            (AlertKind.Degraded, true) => $"The cluster recovered ({subject})",
            (AlertKind.Test, _) => alert.Subject.Length == 0 ? "Test alert" : $"Test alert for {job}",
            _ => $"{job} recovered",
        };
    }

    /// <summary>A one-line title for a message with these alerts, ordered by kind.</summary>
    public static string FormatTitle(IReadOnlyList<Alert> alerts, int omitted)
    {
        var kinds = alerts
            .OrderBy(a => a.Kind)
            .GroupBy(a => FormatHeadline(a, 2))
            .Select(same => FormatHeadline(same.First(), same.DistinctBy(a => a.Subject).Count()));
        return Excerpt.TakeAndAppendEllipsis(string.Join("; ", kinds), 200) + (omitted > 0 ? $"; {omitted} more" : "");
    }

    internal static Delivery WithTitle(Delivery delivery, IReadOnlyList<Alert> alerts) =>
        delivery with
        {
            Title = (delivery.IsReminder ? "Reminder: " : "") + FormatTitle(alerts, delivery.Omitted),
        };

    /// <summary>Groups alerts that differ only in their subject, ordered by kind. Each subject's alerts stay
    /// chronological, so that its last one is current.</summary>
    public static List<List<Alert>> GroupByReason(IEnumerable<Alert> alerts) =>
        [
            .. from ofSubject in alerts.GroupBy(alert => alert.Subject)
            from turn in ofSubject.Index()
            orderby turn.Index, turn.Item.Kind
            group turn.Item by (turn.Index, FormatHeadline(turn.Item, 2), GetGroupingKey(turn.Item)) into same
            select same.ToList(),
        ];

    /// <summary>
    /// Adds the last lines of the run's output to the alert, and the error that the run report would show.
    /// </summary>
    /// <param name="lines">If 0, no output may leave the cluster.</param>
    public static Alert WithOutput(Alert alert, string output, int lines, bool findsCause)
    {
        var wantsError = alert.Kind == AlertKind.Failed && lines > 0 && findsCause;
        var error = wantsError ? OutputLines.FindCause(OutputLines.SplitAndSanitize(output)) : null;
        return alert with
        {
            Output = GetLastLines(output, lines),
            Cause = error is null ? alert.Cause : $"{StoredReason.ToDisplayText(alert.Cause)}: {error}",
        };
    }

    /// <summary>Describes the failure of a job on several nodes by its summary, and tracks each cause separately, so
    /// that one broken node cannot hide a new failure of others.</summary>
    /// <param name="quotesOutput">False if no output may leave the cluster.</param>
    public static Alert WithSummary(Alert alert, ExecutionView run, bool quotesOutput)
    {
        if (alert.Kind != AlertKind.Failed)
            return alert;

        // A rerun on one node has no summary, but its cause must compare equal.
        var summary = run.Summary
            ?? new(1, ExecutionSummaries.GroupByCause([run.Attempts.MaxBy(a => a.Id.Number)!], known: null));
        if (!quotesOutput)
            summary = summary.WithoutErrors();
        var failed = summary.Groups.RemoveAll(group => group.Outcome is not (Outcome.Failed or Outcome.TimedOut));
        var causes = failed
            .OrderByDescending(group => group.Nodes.Length)
            .Take(MaxCausesPerRun)
            .Select(group => ExecutionSummaries.GetCauseKey(group.Nodes[0], group.Reason, group.Error));
        return alert with
        {
            Cause = run.Summary is null ? alert.Cause : summary.Describe(),
            NodeCount = failed.Sum(group => group.Nodes.Length),
            KnownCauses = [.. causes.Select(IncidentTracker.Hash)],
        };
    }

    /// <summary>Undoes <see cref="WithOutput"/>.</summary>
    internal static Alert WithoutOutput(Alert alert) =>
        alert with
        {
            Output = "",
            Cause = alert.Kind == AlertKind.Failed ? alert.Cause.Split(": ")[0] : alert.Cause,
        };

    /// <summary>The last lines of the output, without terminal control sequences.</summary>
    public static string GetLastLines(string output, int lines)
    {
        var rendered = OutputLines.RenderAsTerminalLines(Excerpt.Tail(output.TrimEnd(), 16 * MaxOutputLength));
        var plain = string.Join('\n', rendered).ReplaceLineEndings("\n");
        return Excerpt.Tail(string.Join('\n', plain.TrimEnd().Split('\n').TakeLast(lines)), MaxOutputLength);
    }

    /// <summary>Formats how long the alert was firing. Unlike in the cause of an SLA breach, a duration of a second or
    /// more is truncated to whole seconds.</summary>
    internal static string FormatRecoveryCause(TimeSpan firing) =>
        $"after {DurationText.FormatElapsed(firing.TotalSeconds < 1 ? firing : TimeSpan.FromSeconds((long)firing.TotalSeconds))}";

    /// <summary>The displayed cause of a firing alert. If the condition has ended but flap damping delays the recovery,
    /// the text says so.</summary>
    public static string FormatCurrentCause(Alert firing) =>
        firing.ClearedAt is { } at
            ? $"{firing.Cause}; this ended at {Instants.Format(at)}, and alerts.keepFiringFor delays the recovery"
            : firing.Cause;

    private static bool IsMarkedSucceeded(Alert recovery) =>
        StoredReason.IsMarkedSucceeded(Outcome.Succeeded, recovery.Cause);

    // The key by which alerts with the same cause are grouped. It ignores times and counts, which vary for the same
    // cause, but keeps exit codes.
    private static string GetGroupingKey(Alert alert)
    {
        var isPlainRecovery = alert is { Kind: AlertKind.Recovered, IsClosed: false } && !IsMarkedSucceeded(alert);
        if (isPlainRecovery || alert.Subject.Length == 0)
            return "";
        var words = alert.Cause.Split(' ').Where(word => word.Trim('\'', '"', '[', ']', ':', ',') != alert.Subject);
        return OutputLines.ToGroupingKey(string.Join(' ', words));
    }
}
