using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Access;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Node.Access;

/// <summary>Things as a caller sees them. Null: not at all.</summary>
internal static class Seen
{
    public static JobView? Sees(this Caller caller, JobView? job) =>
        job is null || !caller.Covers(job.Definition) ? null : caller.May(Right.SeeValues) ? job : Masking.Of(job);

    /// <param name="job">Its job as the caller sees it; not looked at where the caller is not limited.</param>
    public static ExecutionView? Sees(this Caller caller, ExecutionView? run, JobView? job)
    {
        if (run is null || (caller.IsLimited && (job is null || !IsOf(job, run)))) return null;
        return caller.May(Right.SeeValues) ? run : Masking.Of(run);
    }

    public static ImmutableArray<EarlierDefinition> Sees(this Caller caller, ImmutableArray<EarlierDefinition> earlier) =>
        [.. earlier.Where(one => caller.Covers(one)).Select(one => caller.May(Right.SeeValues) ? one : Masking.Of(one)).OfType<EarlierDefinition>()];

    public static DeletedJob? Sees(this Caller caller, DeletedJob? job) =>
        job is not null && caller.Covers(job.Definitions[0]) && caller.Sees(job.Definitions) is { IsEmpty: false } seen
            ? job with { Definitions = seen }
            : null;

    public static JobRemains? Sees(this Caller caller, JobRemains remains, bool seesJob) =>
        caller.IsLimited && !seesJob ? null : remains with { Left = [.. remains.Left.Select(run => caller.Sees(run, job: null)).OfType<ExecutionView>()] };

    public static ImmutableArray<AccountingEntry> Sees(this Caller caller, ImmutableArray<AccountingEntry> entries, JobView job) =>
        caller.IsLimited ? [.. entries.Where(entry => IsSince(job, entry.Due))] : entries;

    // The history goes by names, and a job of this name before it may have been another's. A backfill is due before its job was there.
    private static bool IsOf(JobView job, ExecutionView run) =>
        IsSince(job, run.Id.Due) || job.Open.Any(open => open.Id == run.Id) || run.Attempts.Any(attempt => attempt.Since >= job.CreatedAt);

    // Due times are whole seconds.
    private static bool IsSince(JobView job, DateTimeOffset due) => due.ToUnixTimeSeconds() >= job.CreatedAt.ToUnixTimeSeconds();
}
