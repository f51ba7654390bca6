using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>Tracks the stream of updates from one partition and detects gaps in it.</summary>
internal sealed class PartitionFeed(DateTimeOffset since)
{
    private IActorRef? from;
    private long term;
    private long number;
    private HashSet<JobId> untold = [];

    /// <summary>True after a missed update. Updates are ignored until the stream restarts.</summary>
    public bool Broken { get; private set; }

    /// <summary>Whether the partition has sent all of its jobs since the stream last restarted.</summary>
    public bool Whole { get; private set; }

    /// <summary>Whether the partition has sent all of its jobs at least once.</summary>
    public bool Known { get; private set; }

    /// <summary>When the last update of a complete stream arrived.</summary>
    public DateTimeOffset LiveAt { get; private set; } = since;

    public long Mark { get; private set; }

    /// <inheritdoc cref="JobsUpdate.Withheld"/>
    public int Withheld { get; private set; }

    /// <param name="known">Lists the partition's jobs in the read model. Called only when the stream restarts.</param>
    /// <returns>The jobs that the update removes. Null if the update must be ignored.</returns>
    public IReadOnlyCollection<JobId>? Take(JobsUpdate told, IActorRef sender, Func<IEnumerable<JobId>> known, DateTimeOffset now)
    {
        // Ignore late updates from a replaced scheduler.
        if (told.Term < term) return null;
        if (told.Number == 1) Begin(told, sender, known());
        else if (Broken || !sender.Equals(from) || told.Number != number + 1)
        {
            Broken = true;
            return null;
        }

        (number, Withheld) = (told.Number, told.Withheld);
        Mark = Math.Max(Mark, told.Mark);
        if (!Whole) foreach (var job in told.Jobs) untold.Remove(job.Definition.Name);
        if (!told.Whole) return told.Gone;

        LiveAt = now;
        if (Whole) return told.Gone;
        (Whole, Known) = (true, true);
        var gone = untold;
        untold = [];
        gone.UnionWith(told.Gone);
        return gone;
    }

    private void Begin(JobsUpdate told, IActorRef sender, IEnumerable<JobId> known)
    {
        (from, term, Broken, Whole) = (sender, told.Term, false, false);
        untold = [.. known];
    }
}
