using System.Collections.Immutable;
using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>What a job that runs after others durably knows of them.</summary>
/// <param name="Joins">Due times for which a parent has ended and another has not, or for which the job is still to run. Oldest due time first, as all of these.</param>
/// <param name="Heard">Up to where each parent has been heard.</param>
/// <param name="Floor">A due time up to here that no join stands for is over: it was settled, and its join is forgotten.</param>
/// <param name="PlannedThrough">The latest due time that the job ran for after its parents.</param>
public sealed record DependencyInbox(ImmutableArray<Join> Joins, ImmutableArray<ParentOffset> Heard, DateTimeOffset Floor, DateTimeOffset PlannedThrough)
{
    /// <summary>At most this many joins are remembered; the oldest gives way.</summary>
    public const int MaxJoins = 100;

    /// <summary>At most this many due times that were skipped can be brought back; the oldest gives way.</summary>
    public const int MaxMissed = 50;

    public static readonly DependencyInbox None = new([], [], DateTimeOffset.MinValue, DateTimeOffset.MinValue);

    /// <summary>Due times for which the job was skipped: when somebody runs a parent again for one of them, the job runs for it too.</summary>
    public ImmutableArray<Join> Missed { get; init; } = [];

    public Join? Find(DateTimeOffset due, string suffix) => Find(Joins, due, suffix);

    public Join? FindMissed(DateTimeOffset due, string suffix) => Find(Missed, due, suffix);

    private static Join? Find(ImmutableArray<Join> joins, DateTimeOffset due, string suffix)
    {
        foreach (var join in joins)
            if (join.Is(due, suffix)) return join;
        return null;
    }

    /// <summary>Whether nothing new can begin for a due time: it is over, or it would be the first to give way.</summary>
    public bool IsTooLate(DateTimeOffset due, string suffix) =>
        Find(due, suffix) is null && (due <= Floor || (Joins.Length >= MaxJoins && !Joins[0].IsBefore(due, suffix)));

    /// <summary>Whether an end with this number has been heard before.</summary>
    public bool HasHeard(JobId parent, long epoch, long number)
    {
        foreach (var heard in Heard)
            if (heard.Parent == parent) return heard.Epoch == epoch && heard.Number >= number;
        return false;
    }
}

/// <summary>The parents' executions of one due time (and one suffix, where a person's run or a backfill began the chain).</summary>
/// <param name="At">When the latest of them was heard.</param>
/// <param name="Settled">The job has run for it, or it was skipped; kept so that a parent that ends later starts nothing.</param>
public sealed record Join(DateTimeOffset Due, string Suffix, DateTimeOffset At, bool Settled, ImmutableArray<ParentEnd> Ends)
{
    /// <summary>It was skipped before, and what comes after the job has heard so.</summary>
    public bool Again { get; init; }

    /// <summary>The inputs that the parents have passed on; null: none.</summary>
    public RunOverrides? Inputs { get; init; }

    /// <summary>The same once a parent has said how it ended, for the first time or anew.</summary>
    internal Join With(ParentEnd end, DateTimeOffset at) => this with { At = at, Ends = Ends.RemoveAll(e => e.Parent == end.Parent).Add(end) };

    /// <summary>Since when it may run, as far as time goes: not before its due time, also where a parent ended before that.</summary>
    public DateTimeOffset ReadyAt => Instants.Later(At, Due);

    public bool Is(DateTimeOffset due, string suffix) => Due == due && Suffix == suffix;

    /// <summary>The order in which joins are kept, and give way.</summary>
    public bool IsBefore(DateTimeOffset due, string suffix) => Due != due ? Due < due : string.CompareOrdinal(Suffix, suffix) < 0;
}

public readonly record struct ParentEnd(JobId Parent, Outcome Outcome)
{
    /// <summary>Why it was skipped; null: it was not, or that is not known.</summary>
    public Cause? Cause { get; init; }

    /// <summary>It has not said so itself: it was found to have nothing to say. One that is paused may yet tell that it was skipped.</summary>
    public bool Silent { get; init; }

    /// <summary>Whether it, or something before it, has run.</summary>
    public bool Ran => Outcome != Outcome.Skipped || Cause is { Ran: true };
}

/// <param name="Epoch">A parent that was deleted and made anew counts its ends in another epoch.</param>
/// <param name="Number">Of the last of its ends that was heard.</param>
public sealed record ParentOffset(JobId Parent, long Epoch, long Number);
