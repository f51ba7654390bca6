namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Jobs whose rules threw an exception. Each is left unchanged and is not evaluated until it is updated, so
/// that it cannot stop other jobs. Not durable: a job that fails again after a failover is quarantined again.</summary>
internal sealed class Quarantine(ILoggingAdapter log)
{
    private readonly Dictionary<JobId, string> reasonsByJob = [];

    public int Count => reasonsByJob.Count;

    public IReadOnlyCollection<JobId> Jobs => reasonsByJob.Keys;

    /// <summary>Null if the job is not quarantined.</summary>
    public string? GetQuarantineReason(JobId job) => reasonsByJob.GetValueOrDefault(job);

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

    public void Release(JobId job) => reasonsByJob.Remove(job);
}
