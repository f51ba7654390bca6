using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>The results that an upstream job has yet to deliver to its dependent jobs.</summary>
/// <param name="Epoch">Distinguishes this job's sequence numbers from those of a deleted job with its name. Zero until
/// it has dependent jobs.</param>
/// <param name="Number">The sequence number of the latest result.</param>
/// <param name="Undelivered">Oldest first.</param>
public sealed record ParentOutbox(long Epoch, long Number, ImmutableArray<UndeliveredEnd> Undelivered)
{
    /// <summary>
    /// The maximum number of results kept for unreachable dependent jobs. The oldest is evicted first.
    /// </summary>
    public const int MaxUndelivered = 1000;

    public static readonly ParentOutbox None = new(0, 0, []);

    /// <summary>The results that would be evicted by adding this many new ones.</summary>
    public ImmutableArray<UndeliveredEnd> GetEvictedBy(int ends) =>
        Undelivered[..Math.Clamp(Undelivered.Length + ends - MaxUndelivered, 0, Undelivered.Length)];
}

/// <summary>
/// The result of an execution or a skipped due time, with the dependent jobs that have not acknowledged it.
/// </summary>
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
}
