using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Identity;

namespace Dcron.Core.Jobs;

/// <summary>A client's command for one job. The <see cref="JobReply"/> is sent once the change is persisted and any
/// affected launches are revoked.</summary>
public abstract record JobCommand(JobId Job)
{
    /// <summary>The sender, whose labels limit the command's scope. Null for the node itself, or if authentication is
    /// disabled.</summary>
    public Caller? Caller { get; init; }

    /// <summary>Creates or replaces the job. An identical definition changes nothing.</summary>
    public sealed record Put(JobDefinition Definition) : JobCommand(Definition.Name)
    {
        /// <summary>The version that the job must have, or null for any. It is ignored if the job already has this
        /// definition.</summary>
        public JobVersion? Expected { get; init; }

        /// <summary>A pause to apply together with the definition, unless the job is already paused. Null leaves the
        /// pause unchanged.</summary>
        public Definitions.Pause? Paused { get; init; }

        /// <summary>The deleted job that this command restores, if any.</summary>
        public DeletedJob? Restores { get; init; }

        /// <summary>The job's state from a backup, if this command restores one.</summary>
        public JobState? Saved { get; init; }

        /// <summary>Whether due times since the backup follow the misfire policy instead of being skipped.</summary>
        public bool CatchesUp { get; init; }
    }

    public sealed record Delete(JobId Job) : JobCommand(Job)
    {
        /// <summary>The version that the job must have, or null for any.</summary>
        public JobVersion? Expected { get; init; }
    }

    /// <summary>Pauses the job, or changes its existing pause. An identical pause changes nothing.</summary>
    public sealed record Pause(JobId Job, string Reason) : JobCommand(Job)
    {
        /// <summary>The self-reported name of the requester, or empty if none was given.</summary>
        public string By { get; init; } = "";

        /// <summary>When the pause expires, or null if it lasts until the job is resumed.</summary>
        public DateTimeOffset? Until { get; init; }

        /// <summary>If true, the command is refused when the job's own pause already lasts at least as long. Bulk
        /// pauses set it, because their author has not looked at each job.</summary>
        public bool OnlyExtends { get; init; }
    }

    public sealed record Resume(JobId Job) : JobCommand(Job)
    {
        /// <summary>Whether due times during the pause are skipped, regardless of the misfire policy.</summary>
        public bool SkipsMissed { get; init; }
    }

    /// <summary>Starts a manual run. The client generates the suffix, which makes the request idempotent.</summary>
    public sealed record Run(JobId Job, string Suffix) : JobCommand(Job)
    {
        /// <summary>Whether to run regardless of the overlap policy.</summary>
        public bool Force { get; init; }

        public RunOverrides Overrides { get; init; } = RunOverrides.None;

        /// <summary>The failed or missing execution that this run replaces. The run uses its due time and triggers
        /// dependent jobs from there. Null for an independent run that is due now.</summary>
        public ExecutionId? InPlaceOf { get; init; }

        /// <summary>The self-reported name of the requester, or empty if none was given.</summary>
        public string By { get; init; } = "";
    }

    /// <summary>Marks a due time as succeeded without running a command, because it was repaired elsewhere. The client
    /// must check that it failed, which only the history records.</summary>
    /// <param name="ReplacedExecution">As in <see cref="Run.InPlaceOf"/>.</param>
    /// <param name="Suffix">The suffix of the execution that records the mark. The client generates it, which makes the
    /// request idempotent.</param>
    public sealed record MarkSucceeded(ExecutionId ReplacedExecution, string Suffix, string Reason)
        : JobCommand(ReplacedExecution.Job)
    {
        /// <summary>Empty if unknown.</summary>
        public string RequestedBy { get; init; } = "";

        /// <summary>The ID of the backfill that ran the failed execution, or empty. Dependent jobs know the failure by
        /// this suffix.</summary>
        public string BackfillId { get; init; } = "";

        /// <summary>The time of the job's latest result when the client checked, or null if it had none. A later result
        /// for the due time invalidates the check.</summary>
        public DateTimeOffset? LatestCheckedResultAt { get; init; }
    }

    /// <summary>Stops an execution's running attempts and cancels its pending ones, even for a deleted job.</summary>
    /// <param name="Reason">The reason to record in the history.</param>
    public sealed record Kill(ExecutionId Execution, string Reason) : JobCommand(Execution.Job)
    {
        /// <param name="by">The requester's name, or empty if none was given.</param>
        /// <param name="why">The reason, or empty if none was given.</param>
        public static Kill FromRequest(ExecutionId execution, string by, string why)
        {
            var author = by.Length > 0 ? $" by {by}" : "";
            var reason = why.Length > 0 ? $": {why}" : "";
            return new Kill(execution, $"killed{author}{reason}");
        }
    }

    /// <summary>Runs past due times. The client selects them, because only the history knows which have run.</summary>
    /// <param name="Id">The suffix of the backfill's executions. The client generates it, which makes the request
    /// idempotent.</param>
    /// <param name="Revision">The revision of the definition that the due times were computed from.</param>
    /// <param name="From">The start of the requested period, for display.</param>
    public sealed record Backfill(
        JobId Job,
        string Id,
        long Revision,
        DateTimeOffset From,
        DateTimeOffset To,
        ImmutableArray<DateTimeOffset> DueTimes,
        int MaxParallel
    ) : JobCommand(Job);

    /// <summary>Cancels the pending due times of the current backfill. Running executions continue.</summary>
    public sealed record CancelBackfill(JobId Job) : JobCommand(Job);

    /// <summary>Resets the success and failure counters after the counted runs were deleted from the history.</summary>
    public sealed record ResetCounters(JobId Job) : JobCommand(Job);

    /// <summary>Resets the job's schedule position to the present time, if a wrong clock has moved that position far
    /// into the future.</summary>
    public sealed record ResetClock(JobId Job) : JobCommand(Job);
}

/// <summary>The answer to a <see cref="JobCommand"/>.</summary>
public abstract record JobReply
{
    /// <summary>The command succeeded and is persisted.</summary>
    /// <param name="Revision">The current revision of the definition.</param>
    /// <param name="Unreached">The nodes that did not confirm the revocation in time. They may still start the old work
    /// until they respond or leave.</param>
    public sealed record Accepted(JobChange Change, long Revision, IReadOnlyList<string> Unreached) : JobReply;

    /// <summary>The manual run was created, now or by an earlier identical request.</summary>
    public sealed record RunAccepted(ExecutionId Execution) : JobReply;

    /// <summary>The kill is persisted.</summary>
    /// <param name="Nodes">The nodes that must stop the execution. Empty if it had not started.</param>
    public sealed record KillAccepted(ExecutionId Execution, IReadOnlyList<string> Nodes) : JobReply;

    /// <summary>The job does not exist or, for a kill, the execution is not open.</summary>
    public sealed record NotFound(JobId Job) : JobReply;

    /// <summary>The job does not have the expected version, so nothing was changed.</summary>
    /// <param name="Present">The current version, or <see cref="JobVersion.Absent"/> if the job does not exist.</param>
    public sealed record Changed(JobId Job, JobVersion Present) : JobReply;

    /// <summary>The job's current state does not allow the command.</summary>
    public sealed record Refused(string Reason) : JobReply;
}

/// <summary>The effect of a command. The values are a wire contract, so only append new ones.</summary>
public enum JobChange
{
    None = 1,
    Created = 2,
    Updated = 3,
    Deleted = 4,
}
