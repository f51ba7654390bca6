using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

/// <summary>A job as shown to users: its definition and its runtime state.</summary>
/// <param name="ScheduleCursor">Every due time up to and including this time is settled or has an execution.</param>
/// <param name="NextDueTimes">The next few due times that will run. Empty if the job is paused or has no more due
/// times.</param>
/// <param name="OpenExecutions">Executions that are armed, running or waiting for a retry.</param>
public sealed record JobView(
    JobDefinition Definition,
    long Revision,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt,
    Pause? Pause,
    DateTimeOffset ScheduleCursor,
    ImmutableArray<DateTimeOffset> NextDueTimes,
    ImmutableArray<ExecutionView> OpenExecutions,
    LastOutcomeList LastOutcomes
)
{
    private readonly RareFields rare = RareFields.None;
    private readonly long createdTicks = CreatedAt.UtcTicks,
        updatedTicks = UpdatedAt.UtcTicks,
        cursorTicks = ScheduleCursor.UtcTicks;

    /// <summary>All values of <see cref="State"/>, most urgent first.</summary>
    public static readonly ImmutableArray<string> StateNames = ["quarantined", "running", "active", "paused", "idle"];

    public DateTimeOffset CreatedAt
    {
        get => new(createdTicks, TimeSpan.Zero);
        init => createdTicks = value.UtcTicks;
    }

    public DateTimeOffset UpdatedAt
    {
        get => new(updatedTicks, TimeSpan.Zero);
        init => updatedTicks = value.UtcTicks;
    }

    public DateTimeOffset ScheduleCursor
    {
        get => new(cursorTicks, TimeSpan.Zero);
        init => cursorTicks = value.UtcTicks;
    }

    public Counters Counters { get; init; } = Counters.None;

    /// <summary>The recent outcomes. <see cref="LastOutcomes"/> has details for the latest few.</summary>
    public RecentOutcomes RecentOutcomes { get; init; } = RecentOutcomes.None;

    /// <inheritdoc cref="JobState.ConsecutiveFailures"/>
    public int ConsecutiveFailures { get; init; }

    /// <summary>The problem found by comparing the schedule with actual runs, if any.</summary>
    public JobProblem? Problem
    {
        get => rare.Problem;
        init => rare = ReferenceEquals(value, Problem) ? rare : rare with { Problem = value };
    }

    /// <summary>The job's firing alerts.</summary>
    public ImmutableArray<JobAlert> Alerts
    {
        get => rare.Alerts;
        init => rare = value == Alerts ? rare : rare with { Alerts = value };
    }

    /// <summary>If true, a failed run is a problem only while it has a firing alert.</summary>
    public bool HasClosedAlert { get; init; }

    /// <summary>Whether its latest run missed nodes, all of which have since been retired.</summary>
    public bool AreMissedNodesRetired { get; init; }

    /// <inheritdoc cref="RepairedNodes.CoverAllFailures"/>
    public bool AreFailedNodesSettled { get; init; }

    /// <summary>Whether its recent failures may only mean that it had nothing to do.</summary>
    public bool HasExpectedFailures =>
        HasClosedAlert || LastOutcomes.Any(end => StoredReason.IsUnmetCondition(end.Reason));

    public bool IsFlapping => RecentOutcomes.IsFlapping() && !HasExpectedFailures;

    /// <summary>The first few due times that calendars exclude, up to the last of <see cref="NextDueTimes"/>.</summary>
    public ImmutableArray<ExcludedDue> NextExcludedDueTimes
    {
        get => rare.NextExcludedDueTimes;
        init => rare = value == NextExcludedDueTimes ? rare : rare with { NextExcludedDueTimes = value };
    }

    /// <summary>As in <see cref="JobState.CooldownUntil"/>. The time may already be in the past.</summary>
    public DateTimeOffset? CooldownUntil
    {
        get => rare.CooldownUntil.Value;
        init => rare = value == CooldownUntil ? rare : rare with { CooldownUntil = new(value) };
    }

    /// <summary>The dependent jobs, sorted by name.</summary>
    public ImmutableArray<JobId> Dependents
    {
        get => rare.Dependents;
        init => rare = value == Dependents ? rare : rare with { Dependents = value };
    }

    /// <summary>The latest few due times that have some upstream results but have not run yet.</summary>
    public ImmutableArray<WaitingJoin> WaitingJoins
    {
        get => rare.WaitingJoins;
        init => rare = value == WaitingJoins ? rare : rare with { WaitingJoins = value };
    }

    /// <summary>The latest backfill, running or finished. Null if there has been none.</summary>
    public Backfill? Backfill
    {
        get => rare.Backfill;
        init => rare = ReferenceEquals(value, Backfill) ? rare : rare with { Backfill = value };
    }

    /// <summary>Why the job is quarantined and therefore no longer planned. Null if it is not quarantined.</summary>
    public string? QuarantineReason
    {
        get => rare.QuarantineReason;
        init => rare = value == QuarantineReason ? rare : rare with { QuarantineReason = value };
    }

    public bool IsRunning
    {
        get
        {
            foreach (var execution in OpenExecutions)
            foreach (var attempt in execution.Attempts)
                if (attempt.State == AttemptState.Running)
                    return true;
            return false;
        }
    }

    /// <summary>The job's state in one word. A pause takes precedence over running attempts, and running attempts take
    /// precedence over future runs.</summary>
    public string State
    {
        get
        {
            if (QuarantineReason is not null)
                return "quarantined";
            if (Pause is not null)
                return "paused";
            if (IsRunning)
                return "running";

            var hasNoUpcomingRuns =
                NextDueTimes.IsEmpty && OpenExecutions.IsEmpty && Definition.Schedule is not AfterSchedule;
            return hasNoUpcomingRuns ? "idle" : "active";
        }
    }

    /// <summary>The fields that most jobs never set. Those jobs share one instance, as in <see cref="JobState"/>.</summary>
    private sealed record RareFields
    {
        public static readonly RareFields None = new();

        public JobProblem? Problem { get; init; }
        public ImmutableArray<JobAlert> Alerts { get; init; } = [];
        public ImmutableArray<ExcludedDue> NextExcludedDueTimes { get; init; } = [];
        public ImmutableArray<JobId> Dependents { get; init; } = [];
        public ImmutableArray<WaitingJoin> WaitingJoins { get; init; } = [];
        public Backfill? Backfill { get; init; }
        public string? QuarantineReason { get; init; }
        public CompactInstant CooldownUntil { get; init; }
    }
}

/// <summary>A due time that is skipped, and why.</summary>
public sealed record ExcludedDue(DateTimeOffset Due, string Reason);

/// <summary>A due time for which a dependent job has not run yet.</summary>
/// <param name="Missing">The upstream jobs that have not ended. Empty if the job is waiting for a node or is
/// paused.</param>
public sealed record WaitingJoin(
    DateTimeOffset Due,
    string Suffix,
    ImmutableArray<ParentEnd> Ends,
    ImmutableArray<JobId> Missing
);
