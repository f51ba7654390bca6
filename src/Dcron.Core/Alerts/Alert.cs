using System.IO.Enumeration;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Findings;

namespace Dcron.Core.Alerts;

/// <summary>A notification that an incident has started or been resolved.</summary>
/// <param name="Subject">The name of the job, the node or the cluster, or the code of a degraded alert.</param>
public sealed record Alert(AlertKind Kind, string Subject, DateTimeOffset At, string Cause) : IOpenFinding
{
    /// <summary>Assigned when the alert is added to an <see cref="AlertState"/>. IDs sort chronologically.</summary>
    public string Id { get; init; } = "";

    /// <summary>The name of a watched crontab job without its hash suffix. Filters match this name as well as the full
    /// one. Empty if another job has this name.</summary>
    public string ShortName { get; init; } = "";

    /// <summary>The node of a per-node crontab line. Empty for other subjects.</summary>
    public string LineNode { get; init; } = "";

    /// <summary>The subject as people read it: a per-node line's hash is replaced by its node.</summary>
    public string DisplayName => LineNode.Length == 0 ? Subject : WatchedNames.GetNameOnNode(Subject, LineNode);

    /// <summary>For a recovery, the kinds of alert that were resolved.</summary>
    public ImmutableArray<AlertKind> Was { get; init; } = [];

    public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    public Owner Owner { get; init; } = Owner.None;

    /// <summary>Empty if the alert is not about an execution.</summary>
    public string Execution { get; init; } = "";

    /// <summary>The node that ran the execution, or that went down or came back. Empty if there is none or it is
    /// unknown.</summary>
    public string Node { get; init; } = "";

    /// <summary>The last lines of the execution's output.</summary>
    public string Output { get; init; } = "";

    /// <summary>The nearest direct and indirect dependent jobs.</summary>
    public ImmutableArray<string> Downstream { get; init; } = [];

    /// <summary>The start of the job's description, or else its crontab line.</summary>
    public string Description { get; init; } = "";

    /// <summary>The job's runbook URL, or empty.</summary>
    public string Runbook { get; init; } = "";

    /// <summary>True for a recovery that occurs because the alert was closed, or its subject no longer exists.</summary>
    public bool IsClosed { get; init; }

    /// <summary>The reason for a missed run.</summary>
    public MissReason Reason { get; init; }

    /// <summary>True if the alert reports a <see cref="Jobs.JobProblem"/>. It then resolves with that condition, not
    /// with the next success.</summary>
    public bool IsOngoing { get; init; }

    /// <summary>Set only on a firing alert.</summary>
    public Acknowledgement? Acknowledged { get; init; }

    /// <summary>When the alert was closed, or its condition ended while flap damping delays the recovery.</summary>
    public DateTimeOffset? ClearedAt { get; init; }

    /// <summary>Set on a firing alert for display only. It is not stored.</summary>
    public DateTimeOffset? SilencedUntil { get; init; }

    /// <summary>Hashes of the causes that channels have heard of during this incident.</summary>
    public ImmutableArray<long> KnownCauses { get; init; } = [];

    /// <summary>How many nodes were affected at the latest notification. 0 for a job that runs on one node.</summary>
    public int NodeCount { get; init; }

    /// <summary>Tells an edit of a crontab line from a move within its file. 0 for other jobs.</summary>
    public long CommandHash { get; init; }

    public bool IsFromEarlierRelease => KnownCauses.IsEmpty;

    /// <summary>The kinds of incident that this alert starts or resolves.</summary>
    public ImmutableArray<AlertKind> Troubles => Was.IsEmpty ? [Kind] : Was;

    public bool IsAboutJob => Troubles[0] is <= AlertKind.TooShort or AlertKind.Paused;

    /// <summary>Empty if the alert is not about a job.</summary>
    public string Job => IsAboutJob || Kind == AlertKind.Test ? Subject : "";

    /// <summary>The relative URL of the web UI page with details.</summary>
    public string Page =>
        Troubles[0] switch
        {
            _ when Execution.Length > 0 => "executions/" + Uri.EscapeDataString(Execution),
            _ when IsAboutJob => "jobs/" + Uri.EscapeDataString(Subject),
            AlertKind.NodeGone => "nodes",
            AlertKind.Test or AlertKind.Degraded => "alerts",
            _ => "cluster",
        };

    internal string SubjectKey => IsAboutJob ? Subject : GetSubjectKey(Troubles[0], Subject);

    internal static string GetSubjectKey(AlertKind kind, string subject) =>
        kind switch
        {
            AlertKind.NodeGone => ClusterAlerts.NodeKeyPrefix + subject,
            // After a rollback, release 0.4.0 reads a degraded alert as a stall, and resolves it.
            AlertKind.Stalled or AlertKind.Degraded => $"stall/{subject}",
            _ => $"cluster/{kind.ToName()}",
        };

    /// <param name="pattern">A name in which <c>*</c> is a wildcard.</param>
    /// <remarks>Only a pattern with an <c>@</c> sees the node, so <c>*db*</c> selects no line by its node.</remarks>
    internal bool MatchesName(string pattern) =>
        FileSystemName.MatchesSimpleExpression(
            pattern,
            pattern.Contains(WatchedNames.NodeSeparator) ? DisplayName : Subject
        ) || (ShortName.Length > 0 && FileSystemName.MatchesSimpleExpression(pattern, ShortName));

    internal bool HasLabels(ImmutableArray<JobLabel> labels) =>
        labels.All(label => Labels.GetValueOrDefault(label.Name) == label.Value);

    internal bool HasSameOwnerAndLabels(Alert other) => Owner == other.Owner && Labels.SequenceEqual(other.Labels);

    /// <summary>Truncates the cause and labels for storage, because a job's labels alone may be megabytes.</summary>
    internal Alert TruncateForStorage()
    {
        var room = 2000;
        var beyond = Labels
            .OrderBy(label => label.Value.Length)
            .Where(label => (room -= label.Key.Length + label.Value.Length) < 0);
        return this with
        {
            Cause = Excerpt.TakeAndAppendEllipsis(Cause, Kind == AlertKind.Degraded ? 2500 : 500),
            Labels = Labels.RemoveRange([.. beyond.Select(label => label.Key)]),
        };
    }
}

/// <summary>The alert state of one job, node or email digest, which prevents duplicate notifications.</summary>
/// <param name="Key">A job's name. The keys of all other subjects contain a slash.</param>
/// <param name="Seen">Events up to this time have been evaluated.</param>
/// <param name="Open">The firing alerts.</param>
public sealed record Watch(string Key, DateTimeOffset Seen, ImmutableArray<Alert> Open)
{
    /// <summary>The alerts that each channel was notified of as firing. Null if an earlier release stored this
    /// record.</summary>
    public ImmutableArray<Notice>? Notices { get; init; }

    /// <summary>Alerts that an operator has closed. They do not fire again with the same cause.</summary>
    public ImmutableArray<Alert> Closed { get; init; } = [];

    public bool HasAlerts => !Open.IsEmpty || !Closed.IsEmpty;

    public bool IsOfJob => !Key.Contains('/', StringComparison.Ordinal);

    public Alert? FindFiringAlert(AlertKind kind) => Open.FirstOrDefault(alert => alert.Kind == kind);
}

/// <summary>A change to an <see cref="AlertState"/>, or a snapshot of it. Each item replaces the one with the same key
/// or ID.</summary>
public sealed record AlertEntry
{
    public ImmutableArray<Watch> Watches { get; init; } = [];

    /// <summary>The keys of watches and silences to remove.</summary>
    public ImmutableArray<string> Forgotten { get; init; } = [];

    public ImmutableArray<Alert> Alerts { get; init; } = [];

    public ImmutableArray<Delivery> Deliveries { get; init; } = [];

    public ImmutableArray<Silence> Silences { get; init; } = [];

    /// <summary>The new <see cref="AlertState.EvaluationWatermark"/>, or null to keep it.</summary>
    public DateTimeOffset? Floor { get; init; }

    public bool IsEmpty =>
        Watches.IsEmpty
        && Forgotten.IsEmpty
        && Alerts.IsEmpty
        && Deliveries.IsEmpty
        && Silences.IsEmpty
        && Floor is null;

    public static AlertEntry Merge(IReadOnlyCollection<AlertEntry> parts) =>
        new()
        {
            Watches = [.. parts.SelectMany(part => part.Watches)],
            Forgotten = [.. parts.SelectMany(part => part.Forgotten)],
            Alerts = [.. parts.SelectMany(part => part.Alerts)],
            Deliveries = [.. parts.SelectMany(part => part.Deliveries)],
            Silences = [.. parts.SelectMany(part => part.Silences)],
            Floor = parts.Max(part => part.Floor),
        };
}
