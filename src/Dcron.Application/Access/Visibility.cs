using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Access;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Application.Access;

/// <summary>Filters and masks data for a caller. A null result means that the caller may not see the item.</summary>
public static class Visibility
{
    public static JobView? Sees(this Caller caller, JobView? job)
    {
        if (job is null || !caller.Covers(job.Definition)) return null;
        var own = caller.IsLimited && job.Open.Any(open => !IsOf(job, open)) ? job with { Open = job.Open.RemoveAll(open => !IsOf(job, open)) } : job;
        return caller.May(Right.SeeValues) ? own : Masking.Of(own);
    }

    /// <summary>Whether an open execution belongs to a job in the caller's read model, which may not list the execution yet.</summary>
    public static bool Includes(this JobReadModel seen, ExecutionId id) => seen.Find(id.Job) is { } job && job.Includes(id);

    /// <summary>Whether an open execution belongs to this job. Also false for the job's own finished runs that were due before it was created.</summary>
    public static bool Includes(this JobView job, ExecutionId id) => id.Due > job.CreatedAt || job.Open.Any(open => open.Id == id);

    /// <param name="job">The execution's job as the caller sees it. Ignored unless the caller is label-restricted.</param>
    public static ExecutionView? Sees(this Caller caller, ExecutionView? run, JobView? job)
    {
        if (run is null || (caller.IsLimited && (job is null || !IsOf(job, run)))) return null;
        return caller.May(Right.SeeValues) ? run : Masking.Of(run);
    }

    public static ImmutableArray<EarlierDefinition> Sees(this Caller caller, ImmutableArray<EarlierDefinition> earlier) =>
        [.. earlier.Where(one => caller.Covers(one)).Select(one => caller.May(Right.SeeValues) ? one : Masking.Of(one)).OfType<EarlierDefinition>()];

    public static DeletedJob? Sees(this Caller caller, DeletedJob? job) =>
        job?.Entries().FirstOrDefault(one => caller.Covers(one.Definitions[0])) is { } own && caller.Sees(own.Definitions) is { IsEmpty: false } seen
            ? own with { Definitions = seen }
            : null;

    public static JobRemains? Sees(this Caller caller, JobRemains remains, bool seesJob) =>
        caller.IsLimited && !seesJob ? null : remains with { Left = [.. remains.Left.Select(run => caller.Sees(run, job: null)).OfType<ExecutionView>()] };

    public static ImmutableArray<AccountingEntry> Sees(this Caller caller, ImmutableArray<AccountingEntry> entries, JobView job) =>
        caller.IsLimited ? [.. entries.Where(entry => IsSince(job, entry.Due))] : entries;

    /// <summary>A summary that reaches back before its job was created is omitted: it may describe an earlier job of that name.</summary>
    /// <inheritdoc cref="Sees(Caller, ExecutionView?, JobView?)"/>
    public static JobSummary? Sees(this Caller caller, JobSummary summary, JobView? job)
    {
        if (!caller.IsLimited) return summary;
        if (job is null) return null;
        var isOwn = summary.Successes.All(series => series.First >= job.CreatedAt.ToUnixTimeSeconds())
            && summary.Others.Executions.All(run => run.Id.Due > job.CreatedAt) && summary.Others.Skips.All(skip => IsSince(job, skip.After));
        return isOwn ? summary : JobSummary.Omitted(summary.Job);
    }

    /// <summary>Crontab problems name the files and jobs of every team, and a broken line has no labels to filter by.</summary>
    public static ImmutableArray<NodeView> Sees(this Caller caller, ImmutableArray<NodeView> nodes) =>
        caller.IsLimited ? [.. nodes.Select(node => node with { Problems = node.Problems.RemoveRange(["crontabs", NodeProblems.Security]) })] : nodes;

    // The history is keyed by job name, and an earlier job with this name may have belonged to another team.
    private static bool IsOf(JobView job, ExecutionView run) => run.BelongsToJobCreatedAt(job.CreatedAt);

    // Due times are whole seconds.
    private static bool IsSince(JobView job, DateTimeOffset due) => due.ToUnixTimeSeconds() >= job.CreatedAt.ToUnixTimeSeconds();
}
