using Dcron.Core.Executions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

/// <summary>A dependent job's persisted state about the results of its upstream jobs. A join collects the upstream
/// results for one due time.</summary>
/// <param name="Joins">The due times that still wait for an upstream result or for the job to run, oldest
/// first.</param>
/// <param name="UpstreamOffsets">The last result received from each upstream job.</param>
/// <param name="Floor">A due time at or before this time that has no join is already settled, and its join was
/// dropped.</param>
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

    /// <summary>The maximum number of skipped due times that can be reopened. The oldest is evicted first.</summary>
    public const int MaxMissedJoins = 50;

    // The limit leaves room for the upstream jobs of earlier definitions, so that adding such a job back does not
    // replay its results.
    private const int MaxUpstreamOffsets = 5 * AfterSchedule.MaxParentJobs;

    public static readonly DependencyInbox None = new([], [], DateTimeOffset.MinValue, DateTimeOffset.MinValue);

    /// <summary>The due times for which the job was skipped, oldest first. If an upstream job is rerun for one of them,
    /// this job runs too.</summary>
    public ImmutableArray<Join> Missed { get; init; } = [];

    public Join? FindJoin(DateTimeOffset due, string suffix) => FindJoin(Joins, due, suffix);

    public Join? FindMissedJoin(DateTimeOffset due, string suffix) => FindJoin(Missed, due, suffix);

    /// <summary>The suffix of the workflow that the rerun of a scheduled due time continues. That is a backfill's, if
    /// only a backfill has brought the due time to this job.</summary>
    internal string GetSuffixForRerun(DateTimeOffset due) =>
        (FindJoin(due, "") ?? FindMissedJoin(due, "")) is null
            ? Missed.FirstOrDefault(join => join.Due == due && FillsDueTime(join.Suffix))?.Suffix ?? ""
            : "";

    private static Join? FindJoin(ImmutableArray<Join> joins, DateTimeOffset due, string suffix)
    {
        foreach (var join in joins)
            if (join.Matches(due, suffix))
                return join;
        return null;
    }

    /// <summary>Whether no join can be created for a due time, because it is settled or would be evicted at
    /// once.</summary>
    public bool IsTooLateForJoin(DateTimeOffset due, string suffix) =>
        FindJoin(due, suffix) is null
        && (due <= Floor || (Joins.Length >= MaxJoins && !Joins[0].IsBefore(due, suffix)));

    /// <summary>Whether the upstream result with this number was already received.</summary>
    public bool HasReceived(JobId parent, long epoch, long number)
    {
        foreach (var offset in UpstreamOffsets)
            if (offset.Parent == parent)
                return offset.Epoch == epoch && offset.Number >= number;
        return false;
    }

    internal DependencyInbox RecordUpstreamResult(JobEvent.ParentEnded e, ImmutableArray<JobId> parents)
    {
        var due = e.Parent.Due;
        var suffix = e.Parent.Suffix ?? "";
        var inbox = e.Epoch == 0 ? this : WithUpstreamOffset(new ParentOffset(e.Parent.Job, e.Epoch, e.Number));
        if (FindMissedJoin(due, suffix) is { } missed)
        {
            inbox = inbox with { Missed = Missed.Remove(missed) };
            var updated = missed.WithResult(e);
            return e.Revives
                ? inbox.WithJoin(updated with { Settled = false, Again = true }, parents).EvictOldestJoins()
                : inbox.WithMissedJoin(updated, parents);
        }

        var join = FindJoin(due, suffix);
        // Ignore a repeated result for a due time without a join: the job has already run for it, or it is too old.
        if (join is null && (e.Again || due <= Floor))
            return inbox;
        join ??= new Join(due, suffix, e.At, Settled: false, []);
        return inbox.WithJoin(join.WithResult(e), parents).EvictOldestJoins();
    }

    /// <summary>Settles the join for which this execution was planned.</summary>
    internal DependencyInbox RecordPlanned(ExecutionId id, ImmutableArray<JobId> parents)
    {
        var inbox = FindJoin(id.Due, id.Suffix) is { } join ? WithJoin(join with { Settled = true }, parents) : this;
        inbox = inbox.CloseMissedJoins(id.Due, id.Suffix ?? "", parents);
        return id.Due > PlannedThrough ? inbox with { PlannedThrough = id.Due } : inbox;
    }

    internal DependencyInbox RecordSkipped(Join join, bool runsOnFailure, ImmutableArray<JobId> parents)
    {
        var inbox = this with { Joins = Joins.Remove(join) };
        // An on-failure job whose upstream jobs all succeeded had nothing to do, so the due time need not be kept for a
        // later rerun.
        var hadNothingToDo = runsOnFailure && join.Ends.All(end => end.Outcome == Outcome.Succeeded);
        return hadNothingToDo && join.HasAllResults(parents)
            ? inbox
            : inbox.WithMissedJoin(join with { Settled = true }, parents);
    }

    /// <summary>Settles a due time that was run manually, so that later upstream results for it start
    /// nothing.</summary>
    internal DependencyInbox SettleJoinForManualRun(
        DateTimeOffset due,
        string suffix,
        DateTimeOffset at,
        ImmutableArray<JobId> parents
    )
    {
        var join = FindMissedJoin(due, suffix) ?? FindJoin(due, suffix);
        if (parents.IsEmpty || (join is null && due <= Floor))
            return this;
        join ??= new Join(due, suffix, at, Settled: true, []);
        return CloseMissedJoins(due, suffix, parents)
            .WithJoin(join with { Settled = true }, parents)
            .EvictOldestJoins();
    }

    // Due times that ran or waited under the previous upstream jobs must not run again under the new ones.
    internal DependencyInbox ClearJoins()
    {
        var floor = Joins.Concat(Missed).Select(join => join.Due).Append(PlannedThrough).Append(Floor).Max();
        return this with { Joins = [], Missed = [], Floor = floor };
    }

    private DependencyInbox WithJoin(Join join, ImmutableArray<JobId> parents)
    {
        var others = Joins.RemoveAll(other => other.Matches(join.Due, join.Suffix));
        var isObsolete = join.Settled && join.HasAllResults(parents);
        return this with { Joins = isObsolete ? others : InsertInOrder(others, join) };
    }

    // A scheduled due time and its backfills are the same work. Once the job runs for one, no rerun may reopen any.
    private DependencyInbox CloseMissedJoins(DateTimeOffset due, string suffix, ImmutableArray<JobId> parents)
    {
        var inbox = this;
        foreach (var join in Missed)
            if (join.Due == due && (join.Suffix == suffix || (FillsDueTime(join.Suffix) && FillsDueTime(suffix))))
                inbox = (inbox with { Missed = inbox.Missed.Remove(join) }).WithJoin(join, parents).EvictOldestJoins();
        return inbox;
    }

    /// <summary>Whether a workflow is that of the schedule or of a backfill, rather than of a manual run.</summary>
    public static bool FillsDueTime(string suffix) =>
        suffix is "" || suffix.StartsWith(Backfill.IdPrefix, StringComparison.Ordinal);

    private DependencyInbox WithMissedJoin(Join join, ImmutableArray<JobId> parents)
    {
        var missed = InsertInOrder(Missed, join);
        if (missed.Length <= MaxMissedJoins)
            return this with { Missed = missed };
        // Raise the floor, so that an outstanding upstream result does not recreate the evicted join.
        var floor = missed[0].HasAllResults(parents) ? Floor : Instants.Later(Floor, missed[0].Due);
        return this with { Missed = missed.RemoveAt(0), Floor = floor };
    }

    private static ImmutableArray<Join> InsertInOrder(ImmutableArray<Join> joins, Join join)
    {
        var index = 0;
        foreach (var other in joins)
            if (other.IsBefore(join.Due, join.Suffix))
                index++;
        return joins.Insert(index, join);
    }

    private DependencyInbox EvictOldestJoins()
    {
        var inbox = this;
        while (inbox.Joins is { Length: > MaxJoins } joins)
            inbox = inbox with { Joins = joins.RemoveAt(0), Floor = Instants.Later(inbox.Floor, joins[0].Due) };
        return inbox;
    }

    private DependencyInbox WithUpstreamOffset(ParentOffset offset)
    {
        var others = UpstreamOffsets.RemoveAll(other => other.Parent == offset.Parent);
        var kept = others.Length < MaxUpstreamOffsets ? others : others.RemoveAt(0);
        return this with { UpstreamOffsets = kept.Add(offset) };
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

    internal Join WithResult(JobEvent.ParentEnded e) =>
        WithResult(
            new ParentEnd(e.Parent.Job, e.Outcome)
            {
                Cause = e.Cause,
                Silent = e.Epoch == 0,
                RanUntilMs = e.RanUntilMs,
                EndedAtMs = e.EndedAtMs,
            },
            e.At
        ) with
        {
            Inputs = InputInheritance.Merge(Inputs, e.Inputs),
        };

    // A join can be dropped only when this is true, because a result for an unknown due time would create a new join.
    internal bool HasAllResults(ImmutableArray<JobId> parents) =>
        parents.All(parent => Ends.Any(end => end.Parent == parent && !end.Silent));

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

    /// <inheritdoc cref="UndeliveredEnd.RanUntilMs"/>
    public long RanUntilMs { get; init; }

    /// <inheritdoc cref="UndeliveredEnd.EndedAtMs"/>
    public long EndedAtMs { get; init; }

    /// <summary>Whether the result was inferred because the upstream job had no result to report. A paused upstream job
    /// may still report a skip later.</summary>
    public bool Silent { get; init; }

    /// <summary>Whether the upstream job, or one of its own upstream jobs, ran.</summary>
    public bool Ran => Outcome != Outcome.Skipped || Cause is { Ran: true };
}

/// <param name="Epoch">Changes when the upstream job is deleted and recreated, which restarts its numbering.</param>
/// <param name="Number">The sequence number of the last result received.</param>
public sealed record ParentOffset(JobId Parent, long Epoch, long Number);
