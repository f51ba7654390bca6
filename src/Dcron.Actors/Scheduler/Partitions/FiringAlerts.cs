namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Alerts feature to a partition, so that job views carry their alerts. It is not stored.</summary>
/// <param name="ChangedJobs">The jobs whose alerts changed. Null if any may have.</param>
internal sealed record FiringAlerts(
    ImmutableDictionary<string, Watch> AlertStatesByKey,
    IReadOnlyList<JobId>? ChangedJobs
) : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly FiringAlerts None = new(ImmutableDictionary<string, Watch>.Empty, []);

    public bool IsFiring(JobId job) =>
        !AlertStatesByKey.IsEmpty && AlertStatesByKey.GetValueOrDefault(job.Value) is { HasAlerts: true };

    public bool HasClosedAlert(JobId job) => AlertStatesByKey.GetValueOrDefault(job.Value) is { Closed.IsEmpty: false };

    public ImmutableArray<JobAlert> GetAlertsForJob(JobState job) =>
        AlertStatesByKey.GetValueOrDefault(job.Name.Value) is { Open.IsEmpty: false } watch
            ? ToJobAlerts(watch, job.CreatedAt)
            : [];

    private static ImmutableArray<JobAlert> ToJobAlerts(Watch watch, DateTimeOffset since) =>
        [
            .. from alert in watch.Open
            where alert.At >= since
            select new JobAlert(alert.Kind.ToName(), alert.At, AlertFormatter.FormatCurrentCause(alert))
            {
                Reason = alert.Reason,
            },
        ];

    public void ApplyTo(Partition partition)
    {
        var before = partition.Alerts;
        partition.Alerts = this;
        var watches = AlertStatesByKey.Values.Concat(before.AlertStatesByKey.Values);
        var names = ChangedJobs ?? watches.Where(watch => watch.IsOfJob).Select(watch => JobId.Parse(watch.Key));
        foreach (var name in names)
            if (
                partition.Jobs.Find(name) is { Deleted: false } job
                && (before.HasClosedAlert(name) || !GetAlertsForJob(job).SequenceEqual(before.GetAlertsForJob(job)))
            )
                partition.JobFeed.MarkChanged(name);
    }
}
