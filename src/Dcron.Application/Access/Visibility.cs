namespace Dcron.Application.Access;

/// <summary>Filters and masks data for a caller. Null means that the caller may not see the item.</summary>
public static class Visibility
{
    public static JobView? FilterVisible(this Caller caller, JobView? job)
    {
        if (job is null || !caller.CanAccess(job.Definition))
            return null;
        var own = job;
        if (caller.IsLimitedToLabels && job.OpenExecutions.Any(open => !ExecutionBelongsToJob(job, open)))
            own = job with { OpenExecutions = job.OpenExecutions.RemoveAll(open => !ExecutionBelongsToJob(job, open)) };
        return caller.HasRight(Right.SeeValues) ? own : Masking.Apply(own);
    }

    /// <summary>Whether an open execution belongs to a job in the caller's read model, which may not list the execution
    /// yet.</summary>
    public static bool IncludesOpenExecution(this JobReadModel seen, ExecutionId id) =>
        seen.Find(id.Job) is { } job && job.IncludesOpenExecution(id);

    /// <summary>Whether an open execution belongs to this job and not to an earlier job with the same name. It returns
    /// false for this job's own run if that run has finished and was due before the job was created.</summary>
    public static bool IncludesOpenExecution(this JobView job, ExecutionId id) =>
        id.Due > job.CreatedAt || job.OpenExecutions.Any(open => open.Id == id);

    /// <param name="job">The execution's job as the caller sees it. Ignored unless the caller is
    /// label-restricted.</param>
    public static ExecutionView? FilterVisible(this Caller caller, ExecutionView? run, JobView? job)
    {
        if (run is null || (caller.IsLimitedToLabels && (job is null || !ExecutionBelongsToJob(job, run))))
            return null;
        return caller.HasRight(Right.SeeValues) ? run : Masking.Apply(run);
    }

    public static ImmutableArray<EarlierDefinition> FilterVisible(
        this Caller caller,
        ImmutableArray<EarlierDefinition> earlier
    ) =>
        [
            .. earlier
                .Where(one => caller.CanAccessRevision(one))
                .Select(one => caller.HasRight(Right.SeeValues) ? one : Masking.Apply(one))
                .OfType<EarlierDefinition>(),
        ];

    public static DeletedJob? FilterVisible(this Caller caller, DeletedJob? job) =>
        job?.FlattenWithPredecessors().FirstOrDefault(one => caller.CanAccessRevision(one.Definitions[0])) is { } own
        && caller.FilterVisible(own.Definitions) is { IsEmpty: false } seen
            ? own with
            {
                Definitions = seen,
            }
            : null;

    public static LeftoverExecutions? FilterVisible(this Caller caller, LeftoverExecutions remains, bool seesJob)
    {
        if (caller.IsLimitedToLabels && !seesJob)
            return null;
        var running = remains.RunningAfterDeletion.Select(run => caller.FilterVisible(run, job: null));
        return remains with { RunningAfterDeletion = [.. running.OfType<ExecutionView>()] };
    }

    public static ImmutableArray<AccountingEntry> FilterVisible(
        this Caller caller,
        ImmutableArray<AccountingEntry> entries,
        JobView job
    ) => caller.IsLimitedToLabels ? [.. entries.Where(entry => JobExistedAt(job, entry.Due))] : entries;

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
            summary.SuccessfulDueTimes.All(series => series.FirstUnixSeconds >= job.CreatedAt.ToUnixTimeSeconds())
            && summary.OtherRecords.Executions.All(run => run.Id.Due > job.CreatedAt)
            && summary.OtherRecords.Skips.All(skip => JobExistedAt(job, skip.After));
        return isOwn ? summary : JobSummary.Omitted(summary.Job);
    }

    /// <summary>Crontab problems name every team's files and jobs, and have no labels to filter by.</summary>
    public static ImmutableArray<NodeView> FilterVisible(this Caller caller, ImmutableArray<NodeView> nodes) =>
        caller.IsLimitedToLabels ? [.. nodes.Select(WithoutRestrictedProblems)] : nodes;

    private static NodeView WithoutRestrictedProblems(NodeView node) =>
        node with
        {
            Problems = node.Problems.RemoveRange(["crontabs", NodeProblems.SecurityKey]),
        };

    // History is keyed by job name, and an earlier job of this name may be another team's.
    private static bool ExecutionBelongsToJob(JobView job, ExecutionView run) =>
        run.BelongsToJobCreatedAt(job.CreatedAt);

    // Compare in whole seconds, because due times have no fractional part.
    private static bool JobExistedAt(JobView job, DateTimeOffset due) =>
        due.ToUnixTimeSeconds() >= job.CreatedAt.ToUnixTimeSeconds();
}
