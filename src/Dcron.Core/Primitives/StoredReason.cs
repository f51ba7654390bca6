namespace Dcron.Core.Primitives;

/// <summary>The only place that interprets reason texts. The history stores nothing else about why a run was skipped or
/// failed, and older releases still report these texts, so they must not change. <see cref="ToDisplayText"/> rewords
/// them for users.</summary>
public static class StoredReason
{
    internal const string NotAllowedPrefix = "not allowed on node ";
    internal const string UnmetConditionSuffix = " (condition not met)";
    public const string CronWasInCharge = "cron was in charge of this line, and may have run it";
    public const string DeclinedAfterCron = DeclinedPrefix + CronWasInCharge;

    internal const string RolledBack =
        "the store was rolled back to an earlier state; this may have run before the rollback";
    internal const string NodeShutdownSuffix = " was stopped while it ran";
    internal const string CooldownPrefix = "cooldown: ";
    internal const string DuplicatePrefix = "duplicate: ";

    private const string AbsentPrefix = "absent: ";
    private const string LeftTargetPrefix = "left the target: ";
    private const string DependencyPrefix = "after: ";
    private const string DeclinedPrefix = "declined: ";
    private const string InactiveLinePrefix = "the line is inactive on node ";
    private const string MarkedSucceededPrefix = "marked as succeeded";
    private const string NotStartedPrefix = "not started: ";
    private const string SkippedNodesPrefix = "nodes were skipped: ";
    private const string BusyNodesPrefix = "nodes were still busy: ";
    private const string StoppedByPausePrefix = "stopped by a pause: ";
    private const string UnrecordedSuffix = " has no record of this due time; it may have run";

    // Real reasons nest about four deep. The limit bounds the work on text that a job or a user supplied.
    private const int MaxNestingDepth = 8;

    private static readonly (string Prefix, MissReason Reason)[] ReasonsByPrefix =
    [
        ("calendar '", MissReason.Calendar),
        ("blackout '", MissReason.Calendar),
        ("the job was paused", MissReason.Paused),
        ("misfire: the job was paused", MissReason.Paused),
        (CooldownPrefix, MissReason.Cooldown),
        ("overlap:", MissReason.Overlap),
        (DuplicatePrefix, MissReason.Duplicate),
        ("no eligible node:", MissReason.NoNode),
        (AbsentPrefix, MissReason.NoNode),
        (LeftTargetPrefix, MissReason.Drained),
        ("misfire:", MissReason.Misfire),
        (DependencyPrefix, MissReason.Upstream),
        ("quarantined: ", MissReason.Quarantined),
        (DeclinedPrefix, MissReason.LineInactive),
        (InactiveLinePrefix, MissReason.LineInactive),
    ];

    /// <summary>The templates in order of precedence: the first match wins.</summary>
    internal static readonly ReasonTemplate[] Templates = [.. SchedulerReasons.All, .. RunnerReasons.All];

    /// <summary>Rewords a reason for display. Do not use it for JSON fields or piped output. Unknown text is returned
    /// unchanged.</summary>
    [return: NotNullIfNotNull(nameof(reason))]
    public static string? ToDisplayText(string? reason) =>
        string.IsNullOrEmpty(reason) || HasPrefix(reason, MarkedSucceededPrefix)
            ? reason
            : Reword(reason, MaxNestingDepth);

    /// <summary>Classifies the reason text of a skipped due time.</summary>
    public static MissReason Classify(string reason)
    {
        if (reason.Contains(RolledBack, StringComparison.Ordinal))
            return MissReason.MayHaveRun;
        if (
            IsUnrecorded(reason)
            || (reason.Contains(CronWasInCharge, StringComparison.Ordinal) && !IsDependencySkip(reason))
        )
            return MissReason.NoRecord;
        if (reason.Contains(", and no more may", StringComparison.Ordinal))
            return MissReason.QueueFull;
        if (IsNotPartOfWorkflowRun(reason) || reason.EndsWith("startsAt and expiresAt", StringComparison.Ordinal))
            return MissReason.NotRequired;
        foreach (var (prefix, found) in ReasonsByPrefix)
            if (HasPrefix(reason, prefix))
                return found;
        return MissReason.Unclassified;
    }

    /// <summary>The test or lock at the start of a crontab line found nothing to do.</summary>
    public static bool IsUnmetCondition(string reason) =>
        reason is "exit code 1" + UnmetConditionSuffix or "exit code 127" + UnmetConditionSuffix;

    /// <summary>The due time was missed, and the misfire policy skipped it.</summary>
    public static bool IsMisfire(string reason) => HasPrefix(reason, "misfire:");

    /// <summary>The execution was killed on request, and neither the requester nor a reason was recorded.</summary>
    internal static bool IsUnexplainedKill(string reason) => reason == "killed";

    /// <summary>The node refused the attempt or could not start it, so there is no output.</summary>
    public static bool IsNotStarted(string reason) =>
        IsForbiddenByPolicy(reason) || HasPrefix(reason, NotStartedPrefix);

    /// <summary>A job for all nodes skipped this node, because it was not connected.</summary>
    public static bool IsAbsent(string reason) =>
        HasPrefix(reason, AbsentPrefix)
        || reason.EndsWith(" left the cluster before the due time", StringComparison.Ordinal);

    public static string FormatAbsent(string node) => $"{AbsentPrefix}node {node} was not connected";

    public static string FormatAwaited(string node) => $"waiting for node {node} to become available";

    public static string FormatDeclined(string node) =>
        $"{DeclinedPrefix}the crontab line has changed on node {node}, or cannot be read there";

    public static string FormatInactiveLine(string node, string cause) => $"{InactiveLinePrefix}{node}: {cause}";

    /// <summary>The reason with which a node declines an attempt of an inactive <c>once</c> crontab line. Another node
    /// may still run the line.</summary>
    public static string FormatDeclinedAsInactive(string node, string cause) =>
        DeclinedPrefix + FormatInactiveLine(node, cause);

    internal static string FormatLeftTarget(string node) =>
        $"{LeftTargetPrefix}node {node} was drained or retired, or lacks the tags";

    internal static string FormatPausedNode(JobId job, string node) =>
        $"pauseAfterFailures: node {node} is paused; fix the cause, then run 'dcron job resume {job}'";

    public static string FormatOverlap(ExecutionId open) => $"overlap: {open} was still open";

    public static string FormatDuplicate(JobId imported) =>
        $"{DuplicatePrefix}the job {imported} runs this line; delete that job to let the line run";

    /// <param name="by">Empty if unknown.</param>
    public static string FormatMarkedSucceeded(string by, string why) =>
        $"{MarkedSucceededPrefix}{(by.Length > 0 ? $" by {by}" : "")}: {why}";

    /// <summary>Whether the due time was marked as succeeded. The mark is stored as Skipped in the history, but as
    /// Succeeded in the job's last outcomes.</summary>
    public static bool IsMarkedSucceeded(Outcome? outcome, string? reason) =>
        outcome is Outcome.Skipped or Outcome.Succeeded && HasPrefix(reason ?? "", MarkedSucceededPrefix);

    /// <summary>Why and by whom a due time was marked, such as <c>loaded manually (by ada)</c>.</summary>
    internal static string GetMarkedSucceededNote(string reason)
    {
        if (reason.Split(": ", 2) is not [var head, var why] || !HasPrefix(head, MarkedSucceededPrefix))
            return reason;
        var hasAuthor = head.Length > MarkedSucceededPrefix.Length;
        return hasAuthor ? $"{why} ({head[(MarkedSucceededPrefix.Length + 1)..]})" : why;
    }

    /// <summary>The execution succeeded, but did not run on all of its nodes.</summary>
    public static bool HasSkippedNodes(string reason) => HasNodesToRerun(reason) || HasPrefix(reason, BusyNodesPrefix);

    /// <summary>As <see cref="HasSkippedNodes"/>, and not only because of the overlap policy.</summary>
    public static bool HasNodesToRerun(string reason) =>
        HasMissedNodes(reason) || HasPrefix(reason, StoppedByPausePrefix);

    /// <summary>As <see cref="HasNodesToRerun"/>, and not only because of a pause.</summary>
    public static bool HasMissedNodes(string reason) => HasPrefix(reason, SkippedNodesPrefix);

    internal static string FormatStoppedByPause(string counts) => StoppedByPausePrefix + counts;

    internal static string FormatSkippedNodes(string summary, bool isOverlapOnly) =>
        (isOverlapOnly ? BusyNodesPrefix : SkippedNodesPrefix) + summary;

    internal static bool IsProcessExit(string reason) =>
        HasPrefix(reason, "exit code ") || HasPrefix(reason, "killed by ");

    internal static string FormatUnrecorded(string node) => $"node {node}{UnrecordedSuffix}";

    internal static bool IsUnrecorded(string reason) => reason.EndsWith(UnrecordedSuffix, StringComparison.Ordinal);

    internal static bool IsDeclined(string reason) => HasPrefix(reason, DeclinedPrefix);

    /// <summary>The job was skipped because of an upstream job.</summary>
    internal static bool IsDependencySkip(string reason) => HasPrefix(reason, DependencyPrefix);

    internal static string WithoutDependencyPrefix(string reason) =>
        IsDependencySkip(reason) ? reason[DependencyPrefix.Length..] : reason;

    /// <summary>The upstream job that a dependency skip names as its root cause, if any.</summary>
    internal static JobId? FindUpstreamJobInCause(string withoutPrefix) =>
        FindUpstreamJob(DependencyPrefix + withoutPrefix);

    /// <inheritdoc cref="FindUpstreamJobInCause"/>
    internal static JobId? FindUpstreamJob(string reason) =>
        reason.Split('\'') is [DependencyPrefix, var name, ..] && JobId.TryParse(name, out var job) ? job : null;

    /// <summary>Only one branch of a workflow was run, so a job that joins several branches was not part of the
    /// run.</summary>
    private static bool IsNotPartOfWorkflowRun(string reason) =>
        IsDependencySkip(reason) && reason.Contains("' has no part in this run", StringComparison.Ordinal);

    internal static bool IsOverlap(string reason) => HasPrefix(reason, "overlap:");

    internal static bool IsReplaced(string reason) => HasPrefix(reason, "replaced by ");

    internal static bool IsCooldown(string reason) => HasPrefix(reason, CooldownPrefix);

    /// <summary>Whether a skip without an execution can be omitted from a report. Single overlaps are intended, but
    /// still reported.</summary>
    internal static bool IsIntendedSkip(string reason) =>
        (Classify(reason) is not MissReason.Overlap and var found && found.IsIntended())
        || HasPrefix(reason, DependencyPrefix + "'");

    /// <summary>Whether a dependency skip names an upstream job that failed or was missed.</summary>
    internal static bool IsUpstreamFailure(string reason) =>
        reason.Split('\'', 3) is [DependencyPrefix, _, var result]
        && (
            result.Split('(', 2) is [" was skipped ", var why]
                ? !IsIntendedSkip(why)
                : result.Split(',')[0] is " failed" or " timed out" or " was lost" or " was cancelled"
        );

    /// <summary>The node's execution policy forbids the attempt.</summary>
    internal static bool IsForbiddenByPolicy(string reason) => HasPrefix(reason, NotAllowedPrefix);

    /// <summary>The attempt failed to start because of its node, not its job.</summary>
    internal static bool IsNodeFault(string reason) =>
        HasPrefix(reason, NotStartedPrefix + "the node ")
        || HasPrefix(reason, NotStartedPrefix + "the limits of dcron.executor.limits ");

    internal static string WithoutNotStartedPrefix(string reason) =>
        HasPrefix(reason, NotStartedPrefix) ? reason[NotStartedPrefix.Length..] : reason;

    /// <summary>A graceful shutdown of its node interrupted the attempt.</summary>
    internal static bool IsNodeShutdown(string reason) => reason.EndsWith(NodeShutdownSuffix, StringComparison.Ordinal);

    /// <summary>Release 0.1.0 reports this for an attempt that its node's shutdown interrupted.</summary>
    internal static bool IsLegacyNodeShutdown(string reason) => reason == "the node stopped before it had ended";

    private static bool HasPrefix(string reason, string prefix) => reason.StartsWith(prefix, StringComparison.Ordinal);

    // The templates for dependency reasons omit the dependency prefix, so that they also match an alert's cause, which
    // is such a reason without the prefix.
    private static string Reword(string reason, int depth)
    {
        if (depth == 0)
            return reason;
        if (IsDependencySkip(reason) && ApplyTemplates(WithoutDependencyPrefix(reason), depth) is { } text)
            return text;
        return ApplyTemplates(reason, depth) ?? reason;
    }

    private static string? ApplyTemplates(string reason, int depth)
    {
        Func<string, string> nested = inner => Reword(inner, depth - 1);
        foreach (var template in Templates)
            if (template.Reword(reason, nested) is { } text)
                return text;
        return null;
    }
}
