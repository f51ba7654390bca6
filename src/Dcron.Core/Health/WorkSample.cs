using Dcron.Core.Executor;

namespace Dcron.Core.Health;

/// <summary>What one partition knows about the progress of its jobs' work.</summary>
public sealed record WorkSample(DateTimeOffset SampledAt)
{
    /// <summary>Attempts that have been in their state for at least <see cref="StallThresholds.LateThreshold"/>, and
    /// failed starts.</summary>
    public ImmutableArray<WorkItem> Items { get; init; } = [];

    /// <summary>The nodes on which the partition can place work.</summary>
    public HashSet<string> NodesAcceptingWork { get; init; } = [];

    /// <summary>The nodes and slot pools in which a waiting attempt recently started.</summary>
    public ImmutableHashSet<(string Node, SlotPool Pool)> ProgressingQueues { get; init; } = [];

    /// <summary>When each node last started a process, by its own clock.</summary>
    public ImmutableDictionary<string, DateTimeOffset> LastProcessStarts { get; init; } =
        ImmutableDictionary<string, DateTimeOffset>.Empty;

    public ImmutableArray<JobId> QuarantinedJobs { get; init; } = [];

    /// <summary>All findings of <see cref="OutcomeCheck"/>, including transient ones. The node is set only for a
    /// per-node line.</summary>
    public ImmutableArray<(string? Node, JobId Job, MissReason Reason)> MissedRuns { get; init; } = [];
}

/// <summary>One attempt in a <see cref="WorkSample"/>.</summary>
/// <param name="StateSince">When it could have started, started, or failed to start.</param>
/// <param name="StartFailureReason">Empty unless the start failed.</param>
public readonly record struct WorkItem(
    string Node,
    JobId Job,
    WorkState State,
    DateTimeOffset StateSince,
    string StartFailureReason = ""
)
{
    /// <summary>The slot pool of a waiting or running attempt.</summary>
    public SlotPool Pool { get; init; }
}

public enum WorkState
{
    /// <summary>The attempt is due and not blocked by a policy, but its node has not reported a start.</summary>
    Waiting,

    Running,

    /// <summary>The attempt is still running after its timeout and kill grace period.</summary>
    RunningPastTimeout,

    /// <summary>The job's latest attempt on the node failed to start because of the node.</summary>
    FailedToStart,
}
