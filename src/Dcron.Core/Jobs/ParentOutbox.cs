using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>The results that an upstream job has yet to deliver to its dependent jobs.</summary>
/// <param name="Epoch">Distinguishes this job's sequence numbers from those of a deleted job with its name. Zero until
/// it has dependent jobs.</param>
/// <param name="Number">The sequence number of the latest result.</param>
/// <param name="Undelivered">Oldest first.</param>
public sealed record ParentOutbox(long Epoch, long Number, ImmutableArray<UndeliveredEnd> Undelivered)
{
    /// <summary>The maximum number of results kept for unreachable dependents. The oldest is evicted first.</summary>
    public const int MaxUndeliveredResults = 1000;

    public static readonly ParentOutbox None = new(0, 0, []);

    /// <summary>The results that would be evicted by adding this many new ones.</summary>
    public ImmutableArray<UndeliveredEnd> GetResultsToEvict(int ends) =>
        Undelivered[..Math.Clamp(Undelivered.Length + ends - MaxUndeliveredResults, 0, Undelivered.Length)];

    /// <summary>Adds a result under the next sequence number, unless it has no dependent jobs.</summary>
    internal ParentOutbox Enqueue(UndeliveredEnd result)
    {
        if (result.Dependents.IsEmpty)
            return this;
        var epoch = Epoch == 0 ? result.At.UtcTicks : Epoch;
        var kept = Undelivered.RemoveRange(0, GetResultsToEvict(1).Length);
        return new ParentOutbox(epoch, Number + 1, kept.Add(result with { Number = Number + 1 }));
    }

    /// <param name="open">The execution before it ended, or null if it was never open.</param>
    internal ParentOutbox EnqueueResult(JobEvent.ExecutionEnded e, OpenExecution? open, bool runsAtMostOnce)
    {
        if (e.Dependents.IsEmpty)
            return this;
        var inputs = InputInheritance.Merge(open?.ChainInputs, open?.Overrides);
        var upstreamRan = open?.Trigger == Trigger.After;
        var suffix = open?.InPlaceOf ?? e.Execution.Suffix ?? "";
        var result = new UndeliveredEnd(0, e.Execution.Due, suffix, e.Outcome, e.At, e.Dependents)
        {
            Cause = e.Outcome == Outcome.Skipped ? Cause.FromSkip(e.Job, e.Reason) with { Ran = upstreamRan } : null,
            Again = open?.InPlaceOf is not null,
            RanUntilMs = runsAtMostOnce && open is not null ? GetEndOfRun(open) : 0,
            EndedAtMs = open?.Attempts.Max(attempt => attempt.Result?.FinishedAt.ToUnixTimeMilliseconds()) ?? 0,
            // If the execution belongs to a deleted job whose name has been reused, the current dependent jobs may
            // belong to another team, so mask the values.
            Inputs = e.BelongsToDeletedJob ? InputInheritance.MaskAllValues(inputs) : inputs,
        };
        return Enqueue(result);
    }

    private static long GetEndOfRun(OpenExecution open) =>
        open.Attempts.Select(attempt => attempt.Result)
            .Where(result => result is { StartedAt: not null, Outcome: not Outcome.Lost })
            .Max(result => result?.FinishedAt.ToUnixTimeMilliseconds())
        ?? 0;

    internal ParentOutbox EnqueueSkips(JobEvent.DueTimesSkipped e)
    {
        if (e.NotifiedDueTimes.IsEmpty)
            return this;
        var cause = Cause.FromSkip(e.Job, e.Reason) with { Expected = !e.IsUnintended };
        return e.NotifiedDueTimes.Aggregate(this, (outbox, due) =>
            outbox.Enqueue(new UndeliveredEnd(0, due, "", Outcome.Skipped, e.At, e.Dependents) { Cause = cause })
        );
    }

    /// <summary>Records that a dependent job has acknowledged all results up to a sequence number.</summary>
    internal ParentOutbox RecordDelivery(JobId dependent, long number)
    {
        var results = Undelivered.Select(result =>
            result.Number <= number ? result with { Dependents = result.Dependents.Remove(dependent) } : result
        );
        return this with { Undelivered = [.. results.Where(result => !result.Dependents.IsEmpty)] };
    }
}

/// <summary>The result of an execution or a skipped due time, with the dependent jobs that have not acknowledged
/// it.</summary>
public sealed record UndeliveredEnd(
    long Number,
    DateTimeOffset Due,
    string Suffix,
    Outcome Outcome,
    DateTimeOffset At,
    ImmutableArray<JobId> Dependents
)
{
    /// <summary>Why the due time was skipped. Null if it was not, or if the first release recorded it.</summary>
    public Cause? Cause { get; init; }

    /// <summary>Whether this replaces an earlier result for the same due time.</summary>
    public bool Again { get; init; }

    /// <summary>The inputs of this run or an upstream run, if any.</summary>
    public RunOverrides? Inputs { get; init; }

    /// <summary>When an at-most-once job's run ended on its executor, in Unix milliseconds, or else 0. No dependent job can
    /// have had this result earlier, whatever the store has lost.</summary>
    public long RanUntilMs { get; init; }

    /// <summary>When the last attempt ended, in Unix milliseconds, or 0 if unknown. An outage delays
    /// <see cref="At"/>, but not this time.</summary>
    public long EndedAtMs { get; init; }
}
