using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>Tracks the stream of updates from one partition and detects gaps in it.</summary>
internal sealed class PartitionFeed(DateTimeOffset since)
{
    private IActorRef? source;
    private long term;
    private long number;
    private HashSet<JobId> notYetReceived = [];

    /// <summary>True after a missed update. Updates are ignored until the stream restarts.</summary>
    public bool HasGap { get; private set; }

    /// <summary>Whether the partition has sent all of its jobs since the stream last restarted.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Whether the partition has sent all of its jobs at least once.</summary>
    public bool WasEverComplete { get; private set; }

    /// <summary>When the last update of a complete stream arrived.</summary>
    public DateTimeOffset LiveAt { get; private set; } = since;

    public long Mark { get; private set; }

    /// <inheritdoc cref="JobsUpdate.Withheld"/>
    public int Withheld { get; private set; }

    /// <param name="known">Lists the partition's jobs in the read model. Called only when the stream restarts.</param>
    /// <returns>The jobs that the update removes. Null if the update must be ignored.</returns>
    public IReadOnlyCollection<JobId>? Accept(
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
            Restart(update, sender, known());
        else if (HasGap || !sender.Equals(source) || update.Number != number + 1)
        {
            HasGap = true;
            return null;
        }

        number = update.Number;
        Withheld = update.Withheld;
        Mark = Math.Max(Mark, update.Mark);
        if (!IsComplete)
            foreach (var job in update.Jobs)
                notYetReceived.Remove(job.Definition.Name);
        if (!update.Whole)
            return update.Gone;

        LiveAt = now;
        if (IsComplete)
            return update.Gone;
        IsComplete = true;
        WasEverComplete = true;
        var gone = notYetReceived;
        notYetReceived = [];
        gone.UnionWith(update.Gone);
        return gone;
    }

    private void Restart(JobsUpdate update, IActorRef sender, IEnumerable<JobId> known)
    {
        source = sender;
        term = update.Term;
        HasGap = false;
        IsComplete = false;
        notYetReceived = [.. known];
    }
}
