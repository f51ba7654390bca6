namespace Dcron.Contracts.Responses;

public sealed record ClusterResponse(
    ClusterScheduler Scheduler,
    IReadOnlyList<NodeResponse> Members,
    int Partitions,
    IReadOnlyList<PauseResponse> Pauses,
    [
        OmitEmpty,
        Description(
            "Nodes on which due work does not start or results do not arrive; the oldest 100. Absent while the active scheduler runs a "
                + "release without stall detection."
        )
    ]
        IReadOnlyList<ClusterStall>? Stalls,
    [Description(
        "The last 20, oldest first. A term begins at a failover, and when the scheduler restarts after a journal failure."
    )]
        IReadOnlyList<ClusterTerm> Terms,
    [Description("Journal statistics for the scheduler and each of its partitions.")]
        IReadOnlyList<ClusterJournal> Journals,
    [Description("The cluster members as seen by each scheduler node. The views should agree.")]
        IReadOnlyList<ClusterObserver> Seen,
    [Description(
        "The membership table of scheduler nodes. Null if the store has none, as with a file journal, which supports a single scheduler node."
    )]
        ClusterMembership? Membership
)
{
    [
        OmitEmpty,
        Description("Offline nodes whose commands may still be running. Counts only jobs that the caller can view.")
    ]
    public IReadOnlyList<ClusterAwaitedNode>? Awaited { get; init; }

    [OmitEmpty, Description("Nodes that are neither connected nor retired. They are not among `members`.")]
    public IReadOnlyList<NodeResponse>? Absent { get; init; }
}

public sealed record ClusterAwaitedNode(
    string Node,
    [Description("Unless the node returns by then, its attempts become `Lost`.")] DateTimeOffset Until,
    int Attempts
);

public sealed record ClusterScheduler(
    string Node,
    string Address,
    [Description("The current term number.")] long Term,
    DateTimeOffset Since
);

public sealed record ClusterStall(
    string Node,
    [Description("Such as `slots-full` or `unresponsive`. Later releases may add causes.")] string Cause,
    [Description("When the symptom was first observed.")] DateTimeOffset Since,
    string Detail,
    [Description("Up to ten responsible or affected jobs, omitting any that the caller cannot view.")]
        IReadOnlyList<string> Jobs,
    string Remedy
);

public sealed record ClusterTerm(long Term, string Node, DateTimeOffset Since);

public sealed record ClusterJournal(
    string Id,
    [Description("The sequence number of the last entry.")] long SequenceNr,
    [Description("The last entry covered by the latest snapshot.")] long Snapshot,
    [Description("How long the last write took, such as `3ms`.")] string? LastWrite
);

public sealed record ClusterObserver(
    string By,
    [Description("Null if the node did not respond.")] IReadOnlyDictionary<string, string>? Members
);

public sealed record ClusterMembership(
    [Description("Incremented on every change.")] long Number,
    IReadOnlyList<string> Schedulers,
    [Description("The last 20, oldest first.")] IReadOnlyList<ClusterMembershipChange> Changes
);

public sealed record ClusterMembershipChange(
    long Number,
    DateTimeOffset At,
    [Description("`founded`: the cluster was formed, or re-formed after all of its scheduler nodes were gone.")]
    [AllowedValues("founded", "joined", "left", "taken-out")]
        string Change,
    IReadOnlyList<string> Nodes,
    [Description("The node that made the change.")] string By,
    string Reason
);

public sealed record HandedOverResponse(
    [Description("The outgoing active scheduler.")] string From,
    [Description("The term that is ending.")] long Term
);

[Description("A pause of every job with a label, or of all jobs.")]
public sealed record PauseResponse(
    [Description("`all` for the cluster-wide pause.")] string Id,
    [Description("As `name=value`; null for the cluster-wide pause.")] string? Label,
    DateTimeOffset At,
    string Reason,
    string By,
    [Description("When the pause expires.")] DateTimeOffset? Until,
    [OmitEmpty, AllowedValues("none", "created", "updated", "deleted"), Description("Only after a change.")]
        string? Change,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached
);

/// <summary>The response to resuming a cluster that is not paused. It can be read as a
/// <see cref="PauseResponse"/>.</summary>
public sealed record NotPaused(string Change = "none");

public sealed record HealthResponse(
    [AllowedValues("ok", "failed")] string Status,
    [Description(
        "`cluster`, `scheduler` and `journal` decide readiness. `settings` (mismatch between nodes), `history` (failing writes), `work` (jobs "
            + "are not running) and `store` (etcd needs attention) only warn. `format` says whether an upgrade can be rolled back."
    )]
        IReadOnlyDictionary<string, HealthCheckItem> Checks
);

public sealed record HealthCheckItem(
    [AllowedValues("ok", "warning", "failed")] string Status,
    string Detail,
    [OmitEmpty, Description("True if the warning means that jobs are not running.")] bool Critical
);

[Description("The results of all health checks, as far as the caller may see them.")]
public sealed record FindingsResponse(
    [
        AllowedValues("healthy", "degraded", "unhealthy"),
        Description("`degraded` with a warning, `unhealthy` with a critical finding.")
    ]
        string Status,
    [Description("The release of the node that responded.")] string Version,
    [Description("The critical finding that best explains the others; null if there is none.")]
        FindingResponse? RootCause,
    [Description("At most ten jobs for each code; a finding with the code `more-jobs` stands for the rest.")]
        IReadOnlyList<FindingResponse> Findings
);

public sealed record FindingResponse(
    [Description("The check of `dcron doctor`, such as `work`.")] string Check,
    [Description("Such as `line-inactive`. Later releases may add codes.")] string Code,
    [AllowedValues("ok", "advice", "warning", "critical")] string Severity,
    [Description("`cluster`, `node/NAME`, `job/NAME` or `channel/NAME`.")] string Subject,
    string Cause,
    [Description("Empty if nothing needs doing, or if the cause says what.")] string Remedy,
    DateTimeOffset? Since
);

public sealed record StoreAcceptedResponse(
    [property: Description("What was accepted. Empty if the store had no open incident.")] string Incident
);

public sealed record ClockResetResponse(
    [Description("The jobs that are scheduled from the present time again.")] IReadOnlyList<string> Jobs
);

[Description("A group of operator commands.")]
public sealed record OpsPaletteResponse(string Name, string Description, IReadOnlyList<OpsCommandItem> Commands);

public sealed record OpsCommandItem(
    string Name,
    string Description,
    [Description("Runs until the client disconnects.")] bool Endless,
    IReadOnlyList<OpsArgumentItem> Arguments
);

public sealed record OpsArgumentItem(
    string Name,
    [Description("The option that precedes the value. Without it, values are positional.")] string Switch,
    string Description,
    bool Required
);

[Description("The number of items of each kind in a backup.")]
public sealed record BackupContentsResponse(
    int Jobs,
    int DeletedJobs,
    int Calendars,
    [Description("Label and cluster-wide pauses. A job's own pause is part of the job.")] int Pauses,
    int DrainedNodes,
    int Tokens,
    int OpenAlerts
)
{
    [OmitEmpty, Description("Managed notification channels.")]
    public int? Channels { get; init; }
}

public sealed record BackupRestoredResponse(
    bool DryRun,
    BackupContentsResponse Contents,
    [Description("Notes for the operator.")] IReadOnlyList<string> Notes
);
