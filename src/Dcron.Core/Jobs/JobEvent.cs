using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>A durable fact about one job. <paramref name="At"/> is the scheduler's clock when it decided.</summary>
public abstract record JobEvent(JobId Job, DateTimeOffset At)
{
    /// <summary>Created, or replaced. Due times up to <c>At</c> belong to the definition before it.</summary>
    public sealed record Put(JobId Job, DateTimeOffset At, JobDefinition Definition, long Revision) : JobEvent(Job, At)
    {
        /// <summary>It was deleted, and has been brought back.</summary>
        public bool Restored { get; init; }

        /// <summary>What a job that is brought back was defined as before.</summary>
        public ImmutableArray<EarlierDefinition> Earlier { get; init; } = [];

        /// <summary>How the runs of a job that is brought back had ended; null: it had none.</summary>
        public TrackRecord? Record { get; init; }

        /// <summary>The state with which it comes from a backup; null: it comes from none.</summary>
        public JobState? Saved { get; init; }
    }

    /// <summary>The calendars that apply to it are others, or say something else. Due times up to <c>At</c> belong to what they said before.</summary>
    public sealed record CalendarsChanged(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    public sealed record Deleted(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    /// <summary>Paused, or paused in another way than before.</summary>
    public sealed record Paused(JobId Job, DateTimeOffset At, string Reason) : JobEvent(Job, At)
    {
        public string By { get; init; } = "";

        public DateTimeOffset? Until { get; init; }

        /// <summary>The rule that holds the job; null: the pause is the job's own.</summary>
        public string? Rule { get; init; }

        /// <summary>As in <see cref="Pause.ByAdministrator"/>.</summary>
        public bool ByAdministrator { get; init; }
    }

    public sealed record Resumed(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    /// <summary>An execution exists, and where it will run. For what a schedule made, the cursor moves to its due time.</summary>
    public sealed record ExecutionPlanned(JobId Job, DateTimeOffset At, ExecutionId Execution, Trigger Trigger, ImmutableArray<PlannedAttempt> Attempts) : JobEvent(Job, At)
    {
        /// <summary>Asked for whatever the overlap policy says.</summary>
        public bool Forced { get; init; }

        /// <summary>Null: none.</summary>
        public RunOverrides? Overrides { get; init; }

        /// <summary>Who asked for a run by hand; empty: not said.</summary>
        public string By { get; init; } = "";

        /// <summary>As in <see cref="OpenExecution.InPlaceOf"/>.</summary>
        public string? InPlaceOf { get; init; }
    }

    /// <summary>What runs of it is to be ended, and nothing more of it starts.</summary>
    public sealed record ExecutionKilled(JobId Job, DateTimeOffset At, ExecutionId Execution, string Reason) : JobEvent(Job, At);

    /// <summary>One more attempt of an open execution: a retry, or a rerun of a lost one.</summary>
    public sealed record AttemptPlanned(JobId Job, DateTimeOffset At, ExecutionId Execution, PlannedAttempt Attempt) : JobEvent(Job, At);

    /// <summary>An attempt that never started leaves its lost node; <paramref name="To"/> null: no node is eligible yet.</summary>
    public sealed record AttemptMoved(JobId Job, DateTimeOffset At, AttemptId From, PlannedAttempt? To) : JobEvent(Job, At);

    /// <summary>Every due time after <paramref name="After"/> and through <paramref name="Through"/> is skipped; the cursor moves there.</summary>
    public sealed record DueTimesSkipped(JobId Job, DateTimeOffset At, DateTimeOffset After, DateTimeOffset Through, string Reason) : JobEvent(Job, At)
    {
        /// <summary>Jobs that run after this one and are owed the news.</summary>
        public ImmutableArray<JobId> Followers { get; init; } = [];

        /// <summary>The due times of which they are told: the latest of those that are skipped.</summary>
        public ImmutableArray<DateTimeOffset> Told { get; init; } = [];

        /// <summary>It was no pause, calendar or edit that stopped them, but an outage, a missing node or an overlap. The first release did not note it.</summary>
        public bool Unintended { get; init; }
    }

    /// <summary>These armed attempts must not start; each is answered by <see cref="AttemptDisarmed"/> or <see cref="RevocationRefused"/>.</summary>
    public sealed record AttemptsRevoked(JobId Job, DateTimeOffset At, ImmutableArray<AttemptId> Attempts, string Reason) : JobEvent(Job, At);

    /// <summary>It has not started and never will.</summary>
    public sealed record AttemptDisarmed(JobId Job, DateTimeOffset At, AttemptId Attempt) : JobEvent(Job, At);

    /// <summary>The revocation came too late: the attempt started and goes on.</summary>
    public sealed record RevocationRefused(JobId Job, DateTimeOffset At, AttemptId Attempt) : JobEvent(Job, At);

    public sealed record AttemptFinished(JobId Job, DateTimeOffset At, AttemptId Attempt, AttemptResult Result) : JobEvent(Job, At);

    /// <summary>No attempt of it is left.</summary>
    public sealed record ExecutionEnded(JobId Job, DateTimeOffset At, ExecutionId Execution, Outcome Outcome, string Reason) : JobEvent(Job, At)
    {
        /// <summary>It belongs to a deleted job whose name has been reused.</summary>
        public bool IsOrphan { get; init; }

        /// <summary>Jobs that run after this one and are owed the news.</summary>
        public ImmutableArray<JobId> Followers { get; init; } = [];
    }

    /// <summary>A due time counts as succeeded, although no command ran. Needs storage format 3.</summary>
    /// <param name="Execution">Records the mark in the history.</param>
    /// <param name="InPlaceOf">As in <see cref="OpenExecution.InPlaceOf"/>.</param>
    /// <param name="Reason">As the history stores it.</param>
    public sealed record MarkedSucceeded(JobId Job, DateTimeOffset At, ExecutionId Execution, string InPlaceOf, string By, string Reason) : JobEvent(Job, At)
    {
        /// <summary>As in <see cref="JobCommand.MarkSucceeded.BackfillId"/>.</summary>
        public string BackfillId { get; init; } = "";

        /// <summary>The dependent jobs to notify.</summary>
        public ImmutableArray<JobId> Followers { get; init; } = [];
    }

    /// <summary>An execution of a job that this one runs after has ended.</summary>
    /// <param name="Epoch">With <paramref name="Number"/>, which of the parent's ends it is; 0: of none, the parent has nothing to say of this due time.</param>
    public sealed record ParentEnded(JobId Job, DateTimeOffset At, ExecutionId Parent, Outcome Outcome, long Epoch, long Number) : JobEvent(Job, At)
    {
        /// <summary>Why it was skipped; null: it was not, or the first release told of it.</summary>
        public Cause? Cause { get; init; }

        /// <summary>As in <see cref="UndeliveredEnd.Again"/>.</summary>
        public bool Again { get; init; }

        /// <summary>A due time that was skipped can come true after all, and is looked at anew.</summary>
        public bool Revives { get; init; }

        /// <summary>As in <see cref="UndeliveredEnd.Inputs"/>.</summary>
        public RunOverrides? Inputs { get; init; }
    }

    /// <summary><paramref name="Follower"/> durably knows of every end through <paramref name="Number"/>, or is gone.</summary>
    public sealed record FollowerTold(JobId Job, DateTimeOffset At, JobId Follower, long Number) : JobEvent(Job, At);

    /// <summary>The job does not run for what its parents ran for.</summary>
    public sealed record JoinSkipped(JobId Job, DateTimeOffset At, DateTimeOffset Due, string Suffix, string Reason) : JobEvent(Job, At)
    {
        /// <summary>What its own followers are told; null: the first release told them nothing.</summary>
        public Cause? Cause { get; init; }

        /// <summary>Jobs that run after this one and are owed the news.</summary>
        public ImmutableArray<JobId> Followers { get; init; } = [];

        /// <summary>As in <see cref="UndeliveredEnd.Again"/>.</summary>
        public bool Again { get; init; }

        /// <summary>It is an execution of the job, with the outcome Skipped.</summary>
        public bool IsExecution => Cause is { Expected: false };

        public ExecutionId Execution => new(Job, Due, Suffix);
    }

    /// <summary>Due times of the past are run, a few at a time.</summary>
    public sealed record BackfillBegan(JobId Job, DateTimeOffset At, Backfill Backfill) : JobEvent(Job, At);

    /// <summary>What of the backfill has not begun never will.</summary>
    public sealed record BackfillCancelled(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    /// <summary>Successes and failures are counted from nought.</summary>
    public sealed record TallyRestarted(JobId Job, DateTimeOffset At) : JobEvent(Job, At);
}

/// <summary>An attempt with its place and time.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="On">The process it is armed on; a restarted node is another.</param>
/// <param name="Number">1, 2, ... per execution and node slot.</param>
public sealed record PlannedAttempt(string Node, Incarnation On, int Number, DateTimeOffset StartAt);
