using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>A dependent job's persisted state about the results of its upstream jobs.</summary>
/// <param name="Joins">The due times that still wait for an upstream result or for the job to run, oldest
/// first.</param>
/// <param name="UpstreamOffsets">The last result received from each upstream job.</param>
/// <param name="Floor">Due times up to this one that have no join are settled, and their joins were dropped.</param>
/// <param name="PlannedThrough">The latest due time for which upstream results triggered the job.</param>
public sealed record DependencyInbox(
    ImmutableArray<Join> Joins,
    ImmutableArray<ParentOffset> UpstreamOffsets,
    DateTimeOffset Floor,
    DateTimeOffset PlannedThrough
)
{
    /// <summary>The maximum number of joins. The oldest is evicted first.</summary>
    public const int MaxJoins = 100;

    /// <summary>The maximum number of skipped due times that can be revived. The oldest is evicted first.</summary>
    public const int MaxMissed = 50;

    public static readonly DependencyInbox None = new([], [], DateTimeOffset.MinValue, DateTimeOffset.MinValue);

    /// <summary>
    /// The due times for which the job was skipped, oldest first. If an upstream job is rerun for one of them, this job
    /// runs too.
    /// </summary>
    public ImmutableArray<Join> Missed { get; init; } = [];

    public Join? Find(DateTimeOffset due, string suffix) => Find(Joins, due, suffix);

    public Join? FindMissed(DateTimeOffset due, string suffix) => Find(Missed, due, suffix);

    private static Join? Find(ImmutableArray<Join> joins, DateTimeOffset due, string suffix)
    {
        foreach (var join in joins)
            if (join.Matches(due, suffix))
                return join;
        return null;
    }

    /// <summary>
    /// Whether no join can be created for a due time, because it is settled or would be evicted at once.
    /// </summary>
    public bool IsTooLate(DateTimeOffset due, string suffix) =>
        Find(due, suffix) is null && (due <= Floor || (Joins.Length >= MaxJoins && !Joins[0].IsBefore(due, suffix)));

    /// <summary>Whether the upstream result with this number was already received.</summary>
    public bool HasReceived(JobId parent, long epoch, long number)
    {
        foreach (var heard in UpstreamOffsets)
            if (heard.Parent == parent)
                return heard.Epoch == epoch && heard.Number >= number;
        return false;
    }
}

/// <summary>
/// The upstream results for one due time. The suffix identifies a workflow that a manual run or backfill started.
/// </summary>
/// <param name="At">When the latest result was received.</param>
/// <param name="Settled">Whether the job has run or was skipped. A settled join is kept so that a late upstream result
/// starts nothing.</param>
public sealed record Join(
    DateTimeOffset Due,
    string Suffix,
    DateTimeOffset At,
    bool Settled,
    ImmutableArray<ParentEnd> Ends
)
{
    /// <summary>Whether the due time was skipped before, and dependent jobs were already notified of that.</summary>
    public bool Again { get; init; }

    /// <summary>The inputs passed on by upstream jobs, if any.</summary>
    public RunOverrides? Inputs { get; init; }

    /// <summary>Adds or replaces an upstream job's result.</summary>
    internal Join WithResult(ParentEnd end, DateTimeOffset at) =>
        this with
        {
            At = at,
            Ends = Ends.RemoveAll(e => e.Parent == end.Parent).Add(end),
        };

    /// <summary>The earliest start: the time of the latest result, but not before the due time.</summary>
    public DateTimeOffset ReadyAt => Instants.Later(At, Due);

    public bool Matches(DateTimeOffset due, string suffix) => Due == due && Suffix == suffix;

    /// <summary>Defines the order in which joins are stored and evicted.</summary>
    public bool IsBefore(DateTimeOffset due, string suffix) =>
        Due != due ? Due < due : string.CompareOrdinal(Suffix, suffix) < 0;
}

public readonly record struct ParentEnd(JobId Parent, Outcome Outcome)
{
    /// <summary>Why the upstream job was skipped. Null if it was not, or the cause is unknown.</summary>
    public Cause? Cause { get; init; }

    /// <summary>
    /// Whether the result was inferred because the upstream job had none to report. A paused job may still report a
    /// skip later.
    /// </summary>
    public bool Silent { get; init; }

    /// <summary>Whether the upstream job, or one of its own upstream jobs, ran.</summary>
    public bool Ran => Outcome != Outcome.Skipped || Cause is { Ran: true };
}

/// <param name="Epoch">Changes when the upstream job is deleted and recreated, which restarts its numbering.</param>
/// <param name="Number">The sequence number of the last result received.</param>
public sealed record ParentOffset(JobId Parent, long Epoch, long Number);
