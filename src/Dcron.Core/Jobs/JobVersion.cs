namespace Dcron.Core.Jobs;

/// <summary>Identifies one revision of one job. The creation time distinguishes it from an earlier job with the same
/// name, whose revisions also began at 1.</summary>
public readonly record struct JobVersion(long Revision, DateTimeOffset CreatedAt)
{
    /// <summary>The version of a job that does not exist.</summary>
    public static readonly JobVersion Absent = new(0, DateTimeOffset.UnixEpoch);

    public static JobVersion FromState(JobState? job) =>
        job is { Deleted: false } ? new JobVersion(job.Revision, job.CreatedAt) : Absent;

    public static JobVersion FromView(JobView job) => new(job.Revision, job.CreatedAt);
}
