namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Jobs whose rules threw an exception, or that this node cannot interpret. Their due times are not planned,
/// and other jobs are not affected. Not durable: a job that fails again after a failover is quarantined again.</summary>
internal sealed class Quarantine(ILoggingAdapter log)
{
    private readonly Dictionary<JobId, string> reasonsByJob = [];
    private readonly Dictionary<JobId, string> faultsByJob = [];

    public int Count => Jobs.Count();

    public IEnumerable<JobId> Jobs => reasonsByJob.Keys.Union(faultsByJob.Keys);

    /// <summary>Null if the job is not quarantined.</summary>
    public string? GetQuarantineReason(JobId job) =>
        faultsByJob.GetValueOrDefault(job) ?? reasonsByJob.GetValueOrDefault(job);

    public void Add(JobId job, Exception cause)
    {
        log.Error(
            cause,
            "Job {0} is quarantined: its due times could not be evaluated. It will not run until it is updated; other jobs are not affected.",
            job
        );
        // This becomes the stored reason of skipped due times; StoredReason rewords it for display.
        reasonsByJob[job] =
            $"what is due could not be decided ({cause.GetType().Name}: {cause.Message}); the job runs no more until it is changed";
    }

    /// <summary>Quarantines the job for as long as its definition cannot be interpreted.</summary>
    public void CheckDefinition(JobId id, JobState? job)
    {
        // A per-node line is planned by its own node, which may have the time zone.
        if (
            job is not { Deleted: false, Definition.IsLocal: false }
            || job.Definition.WhyUninterpretable() is not { } fault
        )
        {
            faultsByJob.Remove(id);
            return;
        }

        if (faultsByJob.GetValueOrDefault(id) != fault)
            log.Error("Job {0} is quarantined: {1}. Other jobs are not affected.", id, fault);
        faultsByJob[id] = fault;
    }

    /// <summary>Ends a quarantine that an exception caused.</summary>
    public void Release(JobId job) => reasonsByJob.Remove(job);
}
