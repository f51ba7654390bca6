using Dcron.Actors.Projection;

namespace Dcron.Application.Access;

/// <summary>Filters and masks data for a caller. Null means that the caller may not see the item.</summary>
public static class Visibility
{
    public static JobView? FilterVisible(this Caller caller, JobView? job)
    {
        if (job is null || !caller.CanAccess(job.Definition))
            return null;
        var own =
            caller.IsLimitedToLabels && job.Open.Any(open => !OwnsRun(job, open))
                ? job with
                {
                    Open = job.Open.RemoveAll(open => !OwnsRun(job, open)),
                }
                : job;
        return caller.HasRight(Right.SeeValues) ? own : Masking.Apply(own);
    }

    /// <summary>
    /// Whether an open execution belongs to a job in the caller's read model, which may not list the execution yet.
    /// </summary>
    public static bool Includes(this JobReadModel seen, ExecutionId id) =>
        seen.Find(id.Job) is { } job && job.Includes(id);

    /// <summary>
    /// Whether an open execution belongs to this job. Also false for the job's own finished runs that were due before
    /// it was created.
    /// </summary>
    public static bool Includes(this JobView job, ExecutionId id) =>
        id.Due > job.CreatedAt || job.Open.Any(open => open.Id == id);

    /// <param name="job">The execution's job as the caller sees it. Ignored unless the caller is
    /// label-restricted.</param>
    public static ExecutionView? FilterVisible(this Caller caller, ExecutionView? run, JobView? job)
    {
        if (run is null || (caller.IsLimitedToLabels && (job is null || !OwnsRun(job, run))))
            return null;
        return caller.HasRight(Right.SeeValues) ? run : Masking.Apply(run);
    }

    public static ImmutableArray<EarlierDefinition> FilterVisible(
        this Caller caller,
        ImmutableArray<EarlierDefinition> earlier
    ) =>
        [
            .. earlier
                .Where(one => caller.Covers(one))
                .Select(one => caller.HasRight(Right.SeeValues) ? one : Masking.Apply(one))
                .OfType<EarlierDefinition>(),
        ];

    public static DeletedJob? FilterVisible(this Caller caller, DeletedJob? job) =>
        job?.Entries().FirstOrDefault(one => caller.Covers(one.Definitions[0])) is { } own
        && caller.FilterVisible(own.Definitions) is { IsEmpty: false } seen
            ? own with
            {
                Definitions = seen,
            }
            : null;

    public static JobRemains? FilterVisible(this Caller caller, JobRemains remains, bool seesJob) =>
        caller.IsLimitedToLabels && !seesJob
            ? null
            : remains with
            {
                Left = [.. remains.Left.Select(run => caller.FilterVisible(run, job: null)).OfType<ExecutionView>()],
            };

    public static ImmutableArray<AccountingEntry> FilterVisible(
        this Caller caller,
        ImmutableArray<AccountingEntry> entries,
        JobView job
    ) => caller.IsLimitedToLabels ? [.. entries.Where(entry => ExistedAt(job, entry.Due))] : entries;

    /// <summary>Omits a summary with data from before the job's creation, which may belong to an earlier job of that
    /// name.
    /// <inheritdoc cref="FilterVisible(Caller, ExecutionView?, JobView?)"/></summary>
    public static JobSummary? FilterVisible(this Caller caller, JobSummary summary, JobView? job)
    {
        if (!caller.IsLimitedToLabels)
            return summary;
        if (job is null)
            return null;
        var isOwn =
            summary.Successes.All(series => series.First >= job.CreatedAt.ToUnixTimeSeconds())
            && summary.Others.Executions.All(run => run.Id.Due > job.CreatedAt)
            && summary.Others.Skips.All(skip => ExistedAt(job, skip.After));
        return isOwn ? summary : JobSummary.Omitted(summary.Job);
    }

    /// <summary>Crontab problems name every team's files and jobs, and have no labels to filter by.</summary>
    public static ImmutableArray<NodeView> FilterVisible(this Caller caller, ImmutableArray<NodeView> nodes) =>
        caller.IsLimitedToLabels
            ?
            [
                .. nodes.Select(node =>
                    node with
                    {
                        Problems = node.Problems.RemoveRange(["crontabs", NodeProblems.Security]),
                    }
                ),
            ]
            : nodes;

    // History is keyed by job name, and an earlier job of this name may be another team's.
    private static bool OwnsRun(JobView job, ExecutionView run) => run.BelongsToJobCreatedAt(job.CreatedAt);

    // Due times are whole seconds.
    private static bool ExistedAt(JobView job, DateTimeOffset due) =>
        due.ToUnixTimeSeconds() >= job.CreatedAt.ToUnixTimeSeconds();
}
