using System.Collections.Immutable;
using System.IO.Enumeration;
using Dcron.Core.Definitions;

namespace Dcron.Core.Alerts;

/// <summary>What has changed. The numbers are a wire and storage contract: append only.</summary>
public enum AlertKind
{
    Failed = 1,
    Lost = 2,
    NoNode = 3,
    Skipped = 4,
    Overdue = 5,
    Late = 6,
    TooLong = 7,
    TooShort = 8,
    NodeGone = 9,
    NoScheduler = 10,
    StoreTrouble = 11,
    Recovered = 12,
    Test = 13,
    Stalled = 14,
    Paused = 15,
}

/// <summary>The news that a trouble has begun, or is over.</summary>
/// <param name="Subject">The name of the job, the node or the cluster.</param>
public sealed record Alert(AlertKind Kind, string Subject, DateTimeOffset At, string Cause)
{
    /// <summary>Given when it enters an <see cref="AlertState"/>; later ones sort after it.</summary>
    public string Id { get; init; } = "";

    /// <summary>Of a watched job: its name without the hash, by which filters match it too. Empty if another job has that name.</summary>
    public string ShortName { get; init; } = "";

    /// <summary>Of a recovery: what is over.</summary>
    public ImmutableArray<AlertKind> Was { get; init; } = [];

    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    public Owner Owner { get; init; } = Owner.None;

    /// <summary>Empty: it is about none.</summary>
    public string Execution { get; init; } = "";

    /// <summary>Where that ran, or the node that is gone or back; empty: none, or it is not known.</summary>
    public string Node { get; init; } = "";

    /// <summary>Its last lines.</summary>
    public string Output { get; init; } = "";

    /// <summary>Jobs that run after this one, however far down the chain; the nearest of them.</summary>
    public ImmutableArray<string> Downstream { get; init; } = [];

    /// <summary>The start of the job's description, or else its crontab line.</summary>
    public string Description { get; init; } = "";

    /// <summary>A URL; empty: the job has none.</summary>
    public string Runbook { get; init; } = "";

    /// <summary>Of a recovery: nothing was repaired, but the job or its SLA no longer exists.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Why a due time did not run, for an alert about that.</summary>
    public MissReason Reason { get; init; }

    /// <summary>It reports a <see cref="Jobs.JobProblem"/>, and so ends with that condition instead of with the next success.</summary>
    public bool IsOngoing { get; init; }

    /// <summary>Of a firing alert.</summary>
    public Acknowledgement? Acknowledged { get; init; }

    /// <summary>Of a firing alert: its condition ended at this time, and flap damping delays the recovery.</summary>
    public DateTimeOffset? ClearedAt { get; init; }

    /// <summary>Of a firing alert as it is shown. It is not stored.</summary>
    public DateTimeOffset? SilencedUntil { get; init; }

    /// <summary>What begins, or what ends.</summary>
    public ImmutableArray<AlertKind> Troubles => Was.IsEmpty ? [Kind] : Was;

    public bool IsAboutJob =>
        Troubles[0] is not (AlertKind.NodeGone or AlertKind.Stalled or AlertKind.NoScheduler or AlertKind.StoreTrouble or AlertKind.Test);

    /// <summary>Empty: it is about none.</summary>
    public string Job => IsAboutJob || Kind == AlertKind.Test ? Subject : "";

    /// <summary>The page of the web UI that tells more.</summary>
    public string Page =>
        Execution.Length > 0 ? "executions/" + Uri.EscapeDataString(Execution)
        : IsAboutJob ? "jobs/" + Uri.EscapeDataString(Subject)
        : Troubles[0] switch { AlertKind.NodeGone => "nodes", AlertKind.Test => "alerts", _ => "cluster" };

    internal string WatchKey => Troubles[0] switch
    {
        AlertKind.NodeGone => ClusterIncidents.NodePrefix + Subject,
        AlertKind.Stalled => ClusterIncidents.StallPrefix + Subject,
        var kind when !IsAboutJob => ClusterIncidents.ClusterPrefix + kind.Word(),
        _ => Subject,
    };

    /// <param name="pattern">In which <c>*</c> is a wildcard.</param>
    internal bool IsNamed(string pattern) =>
        FileSystemName.MatchesSimpleExpression(pattern, Subject) || (ShortName.Length > 0 && FileSystemName.MatchesSimpleExpression(pattern, ShortName));

    internal bool Has(ImmutableArray<JobLabel> labels) => labels.All(label => Labels.GetValueOrDefault(label.Name) == label.Value);

    internal bool HasAudienceOf(Alert other) => Owner == other.Owner && Labels.SequenceEqual(other.Labels);

    /// <summary>As it is stored: a job's labels alone may be megabytes.</summary>
    internal Alert Shortened()
    {
        var room = 2000;
        var beyond = Labels.OrderBy(label => label.Value.Length).Where(label => (room -= label.Key.Length + label.Value.Length) < 0);
        return this with { Cause = Excerpt.Head(Cause, 500), Labels = Labels.RemoveRange([.. beyond.Select(label => label.Key)]) };
    }
}

/// <summary>What has been told of one job, node or letter, so that it is not told again.</summary>
/// <param name="Key">The name of a job; all others have a slash.</param>
/// <param name="Seen">Whatever happened up to here has been judged.</param>
/// <param name="Open">The troubles that have begun and are not over.</param>
public sealed record Watch(string Key, DateTimeOffset Seen, ImmutableArray<Alert> Open)
{
    /// <summary>What the channels believe to be firing. Null: an earlier release wrote the watch.</summary>
    public ImmutableArray<Notice>? Notices { get; init; }

    public bool IsOfJob => !Key.Contains('/', StringComparison.Ordinal);

    public Alert? Find(AlertKind kind) => Open.FirstOrDefault(alert => alert.Kind == kind);
}

/// <summary>A change of an <see cref="AlertState"/>, or all of it. Each item takes the place of the one with its key or id.</summary>
public sealed record AlertEntry
{
    public ImmutableArray<Watch> Watches { get; init; } = [];

    /// <summary>Keys of watches and silences.</summary>
    public ImmutableArray<string> Forgotten { get; init; } = [];

    public ImmutableArray<Alert> Alerts { get; init; } = [];

    public ImmutableArray<Delivery> Deliveries { get; init; } = [];

    public ImmutableArray<Silence> Silences { get; init; } = [];

    /// <summary>Null: it stays.</summary>
    public DateTimeOffset? Floor { get; init; }

    public bool IsEmpty => Watches.IsEmpty && Forgotten.IsEmpty && Alerts.IsEmpty && Deliveries.IsEmpty && Silences.IsEmpty && Floor is null;

    /// <summary>Replaces its alerts with ones that have their output. Their firing copies get the cause and the node, but no output.</summary>
    public AlertEntry WithExplained(ImmutableArray<Alert> explained)
    {
        var found = explained.ToLookup(alert => (alert.WatchKey, alert.Kind, alert.At));
        Alert Explain(Alert open) => found[(open.WatchKey, open.Kind, open.At)].LastOrDefault() is { } same
            ? (open with { Cause = same.Cause, Node = same.Node }).Shortened()
            : open;
        return this with { Alerts = explained, Watches = [.. Watches.Select(watch => watch with { Open = [.. watch.Open.Select(Explain)] })] };
    }

    public static AlertEntry Of(IReadOnlyCollection<AlertEntry> parts) => new()
    {
        Watches = [.. parts.SelectMany(part => part.Watches)],
        Forgotten = [.. parts.SelectMany(part => part.Forgotten)],
        Alerts = [.. parts.SelectMany(part => part.Alerts)],
        Deliveries = [.. parts.SelectMany(part => part.Deliveries)],
        Silences = [.. parts.SelectMany(part => part.Silences)],
        Floor = parts.Max(part => part.Floor),
    };
}
