using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

/// <summary>A job as it is shown: what the user wrote and what the system knows.</summary>
/// <param name="Cursor">Every due time up to here is settled or has an execution.</param>
/// <param name="Next">The next due times after now that run, at most a few; empty when paused or exhausted.</param>
/// <param name="Open">Executions that are armed, running or waiting for a retry.</param>
public sealed record JobView(
    JobDefinition Definition,
    long Revision,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt,
    Pause? Pause,
    DateTimeOffset Cursor,
    ImmutableArray<DateTimeOffset> Next,
    ImmutableArray<ExecutionView> Open,
    ImmutableArray<LastOutcome> Last)
{
    /// <summary>Every word that <see cref="State"/> can be, in order of what needs a look first.</summary>
    public static readonly ImmutableArray<string> States = ["quarantined", "running", "active", "paused", "idle"];

    public Counters Counters { get; init; } = Counters.None;

    /// <summary>How the last executions ended, of which <see cref="Last"/> tells more.</summary>
    public RecentOutcomes Recent { get; init; } = RecentOutcomes.None;

    /// <inheritdoc cref="JobState.ConsecutiveFailures"/>
    public int ConsecutiveFailures { get; init; }

    /// <summary>What the comparison of its schedule with its outcomes found; null: nothing.</summary>
    public JobProblem? Problem { get; init; }

    /// <summary>Its firing alerts.</summary>
    public ImmutableArray<JobAlert> Alerts { get; init; } = [];

    /// <summary>The next due times that calendars exclude, before the last of <see cref="Next"/>, at most a few.</summary>
    public ImmutableArray<ExcludedDue> NextExcluded { get; init; } = [];

    /// <summary>As in <see cref="JobState.CooldownUntil"/>; it may have passed.</summary>
    public DateTimeOffset? CooldownUntil { get; init; }

    /// <summary>Jobs that run after this one, by name.</summary>
    public ImmutableArray<JobId> Followers { get; init; } = [];

    /// <summary>Due times for which some of its parents have ended, and it has not run yet; the latest few.</summary>
    public ImmutableArray<WaitingJoin> Waiting { get; init; } = [];

    /// <summary>The latest one, under way or over; null: there has been none.</summary>
    public Backfill? Backfill { get; init; }

    /// <summary>Why the job is quarantined, and so is not looked at; null: it is not.</summary>
    public string? Fault { get; init; }

    /// <summary>An attempt of it runs.</summary>
    public bool Runs
    {
        get
        {
            foreach (var execution in Open)
                foreach (var attempt in execution.Attempts)
                    if (attempt.State == AttemptState.Running) return true;
            return false;
        }
    }

    /// <summary>The job in one word: a pause outweighs what still runs, and what runs outweighs what is to come.</summary>
    public string State =>
        Fault is not null ? "quarantined"
        : Pause is not null ? "paused"
        : Runs ? "running"
        : Next.IsEmpty && Open.IsEmpty && Definition.Schedule is not AfterSchedule ? "idle"
        : "active";
}

/// <summary>A due time that is skipped, and why.</summary>
public sealed record ExcludedDue(DateTimeOffset Due, string Reason);

/// <summary>A due time that waits.</summary>
/// <param name="Missing">Parents that have not ended; empty where it waits for a node, or for the end of a pause.</param>
public sealed record WaitingJoin(DateTimeOffset Due, string Suffix, ImmutableArray<ParentEnd> Ends, ImmutableArray<JobId> Missing);
