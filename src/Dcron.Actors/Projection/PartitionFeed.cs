using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>Tracks the stream of updates from one partition and detects gaps in it.</summary>
internal sealed class PartitionFeed(DateTimeOffset createdAt)
{
    private IActorRef? partitionActor;
    private long term;
    private long lastUpdateNumber;
    private HashSet<JobId> jobsNotYetReceived = [];

    /// <summary>True after a missed update. Updates are ignored until the stream restarts.</summary>
    public bool HasMissedUpdate { get; private set; }

    /// <summary>Whether the partition has sent all of its jobs since the stream last restarted.</summary>
    public bool HasAllJobs { get; private set; }

    /// <summary>Whether the partition has sent all of its jobs at least once.</summary>
    public bool HasEverLoadedAllJobs { get; private set; }

    /// <summary>When the last update of a complete stream arrived.</summary>
    public DateTimeOffset LastCompleteUpdateAt { get; private set; } = createdAt;

    public long ConfirmedChangeNumber { get; private set; }

    /// <inheritdoc cref="JobsUpdate.Withheld"/>
    public int DeferredJobCount { get; private set; }

    /// <param name="known">Lists the partition's jobs in the read model. Called only when the stream restarts.</param>
    /// <returns>The jobs that the update removes. Null if the update must be ignored.</returns>
    public IReadOnlyCollection<JobId>? AcceptUpdate(
        JobsUpdate update,
        IActorRef sender,
        Func<IEnumerable<JobId>> known,
        DateTimeOffset now
    )
    {
        // Ignore late updates from a replaced scheduler.
        if (update.Term < term)
            return null;
        if (update.Number == 1)
            RestartStream(update, sender, known());
        else if (HasMissedUpdate || !sender.Equals(partitionActor) || update.Number != lastUpdateNumber + 1)
        {
            HasMissedUpdate = true;
            return null;
        }

        lastUpdateNumber = update.Number;
        DeferredJobCount = update.Withheld;
        ConfirmedChangeNumber = Math.Max(ConfirmedChangeNumber, update.Mark);
        if (!HasAllJobs)
            foreach (var job in update.Jobs)
                jobsNotYetReceived.Remove(job.Definition.Name);
        if (!update.Whole)
            return update.Gone;

        LastCompleteUpdateAt = now;
        if (HasAllJobs)
            return update.Gone;
        HasAllJobs = true;
        HasEverLoadedAllJobs = true;
        var gone = jobsNotYetReceived;
        jobsNotYetReceived = [];
        gone.UnionWith(update.Gone);
        return gone;
    }

    private void RestartStream(JobsUpdate update, IActorRef sender, IEnumerable<JobId> known)
    {
        partitionActor = sender;
        term = update.Term;
        HasMissedUpdate = false;
        HasAllJobs = false;
        jobsNotYetReceived = [.. known];
    }
}
