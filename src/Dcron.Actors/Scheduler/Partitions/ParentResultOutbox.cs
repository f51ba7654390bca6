using Dcron.Actors.Primitives;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Tracks the parent results that dependent jobs have not acknowledged, and which are in flight. Can be
/// rebuilt from the job states.</summary>
internal sealed class ParentResultOutbox
{
    private static readonly TimeSpan MaxResendBackoff = TimeSpan.FromSeconds(8);

    private readonly HashSet<JobId> parentsWithPendingResults = [];
    private readonly Dictionary<(JobId Parent, JobId Dependent), ResendBackoff> inFlightDeliveries = [];

    // Seeded, so that simulations are repeatable.
    private readonly Random jitter = new(0);

    /// <summary>When unacknowledged results are resent. Null if all are acknowledged.</summary>
    public DateTimeOffset? NextResendAt { get; private set; }

    public void TrackParentJob(JobId id, JobState? job)
    {
        if (job is { ParentOutbox.Undelivered.IsEmpty: false })
            parentsWithPendingResults.Add(id);
        else if (parentsWithPendingResults.Remove(id))
            foreach (var way in inFlightDeliveries.Keys)
                if (way.Parent == id)
                    inFlightDeliveries.Remove(way);
    }

    public void Acknowledge(ParentResultsAcknowledged answer) =>
        inFlightDeliveries.Remove((answer.Parent, answer.Dependent));

    /// <summary>Returns the messages to send now. Each has all of a dependent job's unacknowledged results, so that a
    /// lost message leaves no gap.</summary>
    public List<ParentResults> TakeMessagesToSend(JobTable jobs, DateTimeOffset now)
    {
        NextResendAt = null;
        var due = new List<ParentResults>();
        foreach (var parent in parentsWithPendingResults)
        {
            var outbox = jobs.Find(parent)!.ParentOutbox;
            foreach (var dependent in outbox.Undelivered.SelectMany(u => u.Dependents).Distinct())
            {
                if (!inFlightDeliveries.TryGetValue((parent, dependent), out var backoff))
                    inFlightDeliveries[(parent, dependent)] = backoff = new(MaxResendBackoff, jitter);
                if (backoff.IsDue(now))
                {
                    backoff.RecordSend(now);
                    var results = outbox.Undelivered.RemoveAll(u => !u.Dependents.Contains(dependent));
                    due.Add(new ParentResults(dependent, parent, outbox.Epoch, results));
                }

                NextResendAt = Instants.Earliest(NextResendAt, backoff.NextResendAt);
            }
        }

        return due;
    }
}
