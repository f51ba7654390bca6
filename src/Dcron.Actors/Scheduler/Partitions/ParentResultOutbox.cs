namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Tracks the parent results that dependent jobs have not acknowledged, and which are in flight. Can be
/// rebuilt from the job states.</summary>
internal sealed class ParentResultOutbox
{
    private static readonly TimeSpan AckTimeout = TimeSpan.FromSeconds(2);

    private readonly HashSet<JobId> parentsWithPendingResults = [];
    private readonly HashSet<(JobId Parent, JobId Dependent)> inFlightDeliveries = [];

    /// <summary>When unacknowledged results are resent. Null if all are acknowledged.</summary>
    public DateTimeOffset? NextResendAt { get; private set; }

    public void TrackParentJob(JobId id, JobState? job)
    {
        if (job is { ParentOutbox.Undelivered.IsEmpty: false })
            parentsWithPendingResults.Add(id);
        else if (parentsWithPendingResults.Remove(id))
            inFlightDeliveries.RemoveWhere(way => way.Parent == id);
    }

    public void Acknowledge(ParentResultsAcknowledged answer) =>
        inFlightDeliveries.Remove((answer.Parent, answer.Dependent));

    /// <summary>Returns the messages to send now. Each has all of a dependent job's unacknowledged results, so that a
    /// lost message leaves no gap.</summary>
    public List<ParentResults> TakeMessagesToSend(JobTable jobs, DateTimeOffset now)
    {
        if (NextResendAt is { } at && now.HasReachedDeadline(at, AckTimeout))
        {
            inFlightDeliveries.Clear();
            NextResendAt = null;
        }

        var due = new List<ParentResults>();
        foreach (var parent in parentsWithPendingResults)
        {
            var outbox = jobs.Find(parent)!.ParentOutbox;
            foreach (var dependent in outbox.Undelivered.SelectMany(u => u.Dependents).Distinct())
            {
                if (!inFlightDeliveries.Add((parent, dependent)))
                    continue;
                var results = outbox.Undelivered.RemoveAll(u => !u.Dependents.Contains(dependent));
                due.Add(new ParentResults(dependent, parent, outbox.Epoch, results));
            }
        }

        // New messages must not postpone the resend, or a lost message would never be repeated under constant traffic.
        if (due.Count > 0)
            NextResendAt ??= now + AckTimeout;
        else if (inFlightDeliveries.Count == 0)
            NextResendAt = null;
        return due;
    }
}
