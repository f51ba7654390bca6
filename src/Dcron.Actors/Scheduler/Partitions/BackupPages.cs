using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Splits the state of a partition or of the alerts actor into backup pages.</summary>
internal static class BackupPages
{
    // A restore sends all jobs of a page at once. They must fit in the buffer that holds up to 1,000 messages during a
    // failover.
    private const int MaxJobsPerPage = 500;

    private const int MaxInProgressExecutionsPerJob = 2000;

    public static object BuildPage(this ReadBackup asked, Partition partition, DateTimeOffset now)
    {
        if (asked.Part == BackupPart.Trash)
        {
            var (listed, more) = partition.DeletedJobs.ListAfter(asked.AfterJob, MaxJobsPerPage, now);
            var deleted = TakeWhileFits(listed.Select(job => partition.DeletedJobs.Find(job.Name, now)!), job =>
                job.FlattenWithPredecessors()
                    .Sum(one =>
                        JobBackupRules.CreateBackupStateOfDeletedJob(one) is { } saved ? MessageSize.Of(saved) : 0
                    )
            );
            var states = deleted
                .SelectMany(job => job.FlattenWithPredecessors().Reverse())
                .Select(JobBackupRules.CreateBackupStateOfDeletedJob)
                .OfType<JobState>();
            var hasMore = more || deleted.Length < listed.Length;
            return new BackupPage { Jobs = [.. states], Next = hasMore ? deleted[^1].Name : null };
        }

        var all = partition.Jobs.ListAfter(asked.AfterJob, MaxJobsPerPage).ToList();
        var jobs = TakeWhileFits(
            all.Select(job => (Saved: JobBackupRules.CreateBackupState(job, now), UnderWay: GetUnderWay(job))),
            job => MessageSize.Of(job.Saved) + job.UnderWay.Sum(id => MessageSize.Of(id.ToString()))
        );
        return new BackupPage
        {
            Jobs = [.. jobs.Select(job => job.Saved)],
            UnderWay = [.. jobs.SelectMany(job => job.UnderWay)],
            Next = jobs.Length < all.Count ? jobs[^1].Saved.Name : null,
        };

        List<ExecutionId> GetUnderWay(JobState job) =>
            [.. JobBackupRules.GetPossiblyStartedExecutions(job, now).Take(MaxInProgressExecutionsPerJob)];
    }

    public static BackupPage BuildIncidentPage(AlertState state, JobId? after)
    {
        var left = state.StatesBySubject.Values.Where(watch =>
            watch is { IsOfJob: true, Open.IsEmpty: false } && string.CompareOrdinal(watch.Key, after?.Value) > 0
        );
        var next = left.OrderBy(watch => watch.Key, StringComparer.Ordinal)
            .Take(AlertsShown.MaxAlertsShown + 1)
            .ToList();
        var page = TakeWhileFits(next.Take(AlertsShown.MaxAlertsShown), watch => watch.Open.Sum(MessageSize.Of));
        return new BackupPage { Troubles = page, Next = page.Length < next.Count ? JobId.Parse(page[^1].Key) : null };
    }

    private static ImmutableArray<T> TakeWhileFits<T>(IEnumerable<T> jobs, Func<T, int> size) =>
        MessageBudget.TakeWhileFits(jobs.Take(MaxJobsPerPage), size, MessageSize.TargetBatchBytes);
}
