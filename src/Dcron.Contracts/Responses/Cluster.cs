using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Dcron.Contracts.Responses;

public sealed record ClusterResponse(
    ClusterScheduler Scheduler,
    IReadOnlyList<NodeResponse> Members,
    int Partitions,
    IReadOnlyList<PauseResponse> Pauses,
    [OmitEmpty, Description("Nodes on which due work does not start or results do not arrive; the oldest 100. Absent while the active scheduler runs a "
        + "release without stall detection.")]
    IReadOnlyList<ClusterStall>? Stalls,
    [Description("The last 20, oldest first. A term begins at a failover, and when the scheduler restarts after a journal failure.")]
    IReadOnlyList<ClusterTerm> Terms,
    [Description("What the scheduler and each of its partitions have in the journal.")] IReadOnlyList<ClusterJournal> Journals,
    [Description("The members as each node with role scheduler sees them. They should agree.")] IReadOnlyList<ClusterObserver> Seen,
    [Description("The store's table of the nodes with role scheduler. Null: it keeps none, as with a journal in a file, where one node alone schedules.")]
    ClusterMembership? Membership);

public sealed record ClusterScheduler(string Node, string Address, [Description("The number of its term.")] long Term, DateTimeOffset Since);

public sealed record ClusterStall(
    string Node,
    [Description("Such as `slots-full` or `unresponsive`. Later releases may add causes.")] string Cause,
    [Description("When the symptom was first observed.")] DateTimeOffset Since,
    string Detail,
    [Description("Up to ten jobs that are responsible or affected, without those that the caller may not see.")] IReadOnlyList<string> Jobs,
    string Remedy);

public sealed record ClusterTerm(long Term, string Node, DateTimeOffset Since);

public sealed record ClusterJournal(
    string Id,
    [Description("The number of the last entry.")] long SequenceNr,
    [Description("The last entry that the last snapshot covers.")] long Snapshot,
    [Description("How long the last write took, such as `3ms`.")] string? LastWrite);

public sealed record ClusterObserver(string By, [Description("Null: it does not respond.")] IReadOnlyDictionary<string, string>? Members);

public sealed record ClusterMembership(
    [Description("Grows by one with every change.")] long Number,
    IReadOnlyList<string> Schedulers,
    [Description("The last 20, oldest first.")] IReadOnlyList<ClusterMembershipChange> Changes);

public sealed record ClusterMembershipChange(
    long Number,
    DateTimeOffset At,
    [Description("`founded`: the cluster was formed, or formed again when none of its scheduler nodes was left.")]
    [AllowedValues("founded", "joined", "left", "taken-out")] string Change,
    IReadOnlyList<string> Nodes,
    [Description("The node that decided it.")] string By,
    string Reason);

public sealed record HandedOverResponse([Description("The node that still schedules.")] string From, [Description("The term that ends.")] long Term);

[Description("A pause of every job with a label, or of all jobs.")]
public sealed record PauseResponse(
    [Description("`all` for that of all jobs.")] string Id,
    [Description("As `name=value`; null: all jobs.")] string? Label,
    DateTimeOffset At,
    string Reason,
    string By,
    [Description("When it ends by itself.")] DateTimeOffset? Until,
    [OmitEmpty, AllowedValues("none", "created", "updated", "deleted"), Description("Only after a change.")] string? Change,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached);

/// <summary>Sent in place of a <see cref="PauseResponse"/> when a cluster that is not paused is resumed. It can be read as one.</summary>
public sealed record NotPaused(string Change = "none");

public sealed record HealthResponse(
    [AllowedValues("ok", "failed")] string Status,
    [Description("`cluster`, `scheduler` and `journal` decide readiness. `settings` (that differ between nodes), `history` (that is not written), `work` (a "
        + "stall) and `store` (an etcd that needs attention) only warn. `format` says whether an upgrade can be rolled back.")]
    IReadOnlyDictionary<string, HealthCheckItem> Checks);

public sealed record HealthCheckItem(
    [AllowedValues("ok", "warning", "failed")] string Status,
    string Detail,
    [OmitEmpty, Description("True on a warning which means that jobs are not running.")] bool Critical);

[Description("A group of commands for operators.")]
public sealed record OpsPaletteResponse(string Name, string Description, IReadOnlyList<OpsCommandItem> Commands);

public sealed record OpsCommandItem(
    string Name, string Description, [Description("It runs until the client disconnects.")] bool Endless, IReadOnlyList<OpsArgumentItem> Arguments);

public sealed record OpsArgumentItem(
    string Name, [Description("Precedes the value; without it, values are positional.")] string Switch, string Description, bool Required);

[Description("The number of items of each kind in a backup.")]
public sealed record BackupContentsResponse(
    int Jobs,
    int DeletedJobs,
    int Calendars,
    [Description("Of a label's jobs or of all. A job's own pause is part of the job.")] int Pauses,
    int DrainedNodes,
    int Tokens,
    int OpenAlerts);

public sealed record BackupRestoredResponse(
    bool DryRun, BackupContentsResponse Contents, [Description("What the operator needs to know.")] IReadOnlyList<string> Notes);
