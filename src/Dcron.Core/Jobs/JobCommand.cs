using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Identity;

namespace Dcron.Core.Jobs;

/// <summary>What a client asks of one job. Answered by a <see cref="JobReply"/> once it is durable and, where it stops launches, once they are stopped.</summary>
public abstract record JobCommand(JobId Job)
{
    /// <summary>Who gives it, and so within which labels it holds; null: the node itself, or somebody who was not asked.</summary>
    public Caller? Caller { get; init; }

    /// <summary>Create or replace. An identical definition changes nothing.</summary>
    public sealed record Put(JobDefinition Definition) : JobCommand(Definition.Name)
    {
        /// <summary>Only if the job is still this; null: whatever it is. Where it is already what is put, nothing has to be done and it does not matter.</summary>
        public JobVersion? Expected { get; init; }

        /// <summary>Unless it is paused already, the job is from the moment on at which it is put; null: that stays as it is.</summary>
        public Definitions.Pause? Paused { get; init; }

        /// <summary>The deleted job that comes back by this; null: none does.</summary>
        public DeletedJob? Restores { get; init; }

        /// <summary>The job as a backup has it; null: it comes from none.</summary>
        public JobState? Saved { get; init; }

        /// <summary>What was due since that backup is left to the misfire policy, and not skipped.</summary>
        public bool CatchesUp { get; init; }
    }

    public sealed record Delete(JobId Job) : JobCommand(Job)
    {
        /// <summary>Only if the job is still this; null: whatever it is.</summary>
        public JobVersion? Expected { get; init; }
    }

    /// <summary>Pause, or change the pause. An identical pause changes nothing.</summary>
    public sealed record Pause(JobId Job, string Reason) : JobCommand(Job)
    {
        /// <summary>Who asks, as they call themselves; empty: not said.</summary>
        public string By { get; init; } = "";

        /// <summary>When it ends by itself; null: when the job is resumed.</summary>
        public DateTimeOffset? Until { get; init; }

        /// <summary>Refuse if the job's own pause already lasts at least as long. Set by bulk pauses, whose author has not seen each job.</summary>
        public bool OnlyExtends { get; init; }
    }

    public sealed record Resume(JobId Job) : JobCommand(Job)
    {
        /// <summary>The due times of the pause are skipped, whatever the misfire policy says.</summary>
        public bool SkipsMissed { get; init; }
    }

    /// <summary>Run now. The client makes the suffix, so that a repeated request is the same run.</summary>
    public sealed record Run(JobId Job, string Suffix) : JobCommand(Job)
    {
        /// <summary>Whatever the overlap policy says.</summary>
        public bool Force { get; init; }

        public RunOverrides Overrides { get; init; } = RunOverrides.None;

        /// <summary>
        /// Run for the due time of this execution of the job, whether it failed or never was, and let what runs after the job go on from there;
        /// null: it is a run of its own, due now.
        /// </summary>
        public ExecutionId? InPlaceOf { get; init; }

        /// <summary>Who asks, as they call themselves; empty: not said.</summary>
        public string By { get; init; } = "";
    }

    /// <summary>A rerun that starts no command: the due time was repaired elsewhere. The client checks that it failed, which only the history knows.</summary>
    /// <param name="InPlaceOf">As in <see cref="Run.InPlaceOf"/>.</param>
    /// <param name="Suffix">Of the execution that records the mark. The client makes it, so that a repeated request is the same mark.</param>
    public sealed record MarkSucceeded(ExecutionId InPlaceOf, string Suffix, string Reason) : JobCommand(InPlaceOf.Job)
    {
        /// <summary>Who asks; empty: not known.</summary>
        public string By { get; init; } = "";

        /// <summary>The suffix under which dependent jobs know the failure, if a backfill ran it. Otherwise empty.</summary>
        public string BackfillId { get; init; } = "";

        /// <summary>The job's latest end when the client checked; null: it had none. A later end of the due time outdates that check.</summary>
        public DateTimeOffset? CheckedThrough { get; init; }
    }

    /// <summary>End an execution: what runs is stopped, what has not started never will. Also one of a job that has been deleted.</summary>
    /// <param name="Reason">As it will stand in the history.</param>
    public sealed record Kill(ExecutionId Execution, string Reason) : JobCommand(Execution.Job)
    {
        /// <param name="by">Who asks; empty: not said.</param>
        /// <param name="why">Empty: not said.</param>
        public static Kill Asked(ExecutionId execution, string by, string why) =>
            new(execution, "killed" + (by.Length > 0 ? $" by {by}" : "") + (why.Length > 0 ? $": {why}" : ""));
    }

    /// <summary>Run these due times of the past. The client finds them, since only the history knows what has run.</summary>
    /// <param name="Id">The client makes it, so that a repeated request is the same backfill; the suffix of its executions.</param>
    /// <param name="Revision">Of the definition whose due times they are.</param>
    /// <param name="From">What was asked for, to be shown.</param>
    public sealed record Backfill(
        JobId Job, string Id, long Revision, DateTimeOffset From, DateTimeOffset To, ImmutableArray<DateTimeOffset> Due, int MaxParallel) : JobCommand(Job);

    /// <summary>Begin nothing more of the backfill under way; what runs goes on.</summary>
    public sealed record CancelBackfill(JobId Job) : JobCommand(Job);

    /// <summary>Count what succeeded and failed from nought: what was counted is no longer in the history.</summary>
    public sealed record RestartTally(JobId Job) : JobCommand(Job);

    /// <summary>Schedule the job from the present time again, if a wrong clock has moved it far ahead.</summary>
    public sealed record ResetClock(JobId Job) : JobCommand(Job);
}

/// <summary>The answer to a <see cref="JobCommand"/>.</summary>
public abstract record JobReply
{
    /// <summary>Done, and durable.</summary>
    /// <param name="Revision">Of the definition as it now is.</param>
    /// <param name="Unreached">Nodes that did not confirm within the deadline that they will not start the old work; they may still do so until they answer or leave.</param>
    public sealed record Accepted(JobChange Change, long Revision, IReadOnlyList<string> Unreached) : JobReply;

    /// <summary>The run exists.</summary>
    public sealed record RunAccepted(ExecutionId Execution) : JobReply;

    /// <summary>It is recorded that the execution is to end.</summary>
    /// <param name="Nodes">Where it has to be stopped; empty: it had not started.</param>
    public sealed record KillAccepted(ExecutionId Execution, IReadOnlyList<string> Nodes) : JobReply;

    /// <summary>There is no such job; to a kill: no such execution is open.</summary>
    public sealed record NotFound(JobId Job) : JobReply;

    /// <summary>The job is not what the command expected; nothing was changed.</summary>
    /// <param name="Present">What it is; <see cref="JobVersion.Absent"/>: there is none.</param>
    public sealed record Changed(JobId Job, JobVersion Present) : JobReply;

    /// <summary>The job's present state forbids it.</summary>
    public sealed record Refused(string Reason) : JobReply;
}

/// <summary>What a command did. The numbers are a wire contract: append only.</summary>
public enum JobChange
{
    None = 1,
    Created = 2,
    Updated = 3,
    Deleted = 4,
}
