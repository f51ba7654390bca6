using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>What a projection has heard of one partition, and whether anything of it is missing.</summary>
internal sealed class PartitionFeed(DateTimeOffset since)
{
    private IActorRef? from;
    private long term;
    private long number;
    private HashSet<JobId> untold = [];

    /// <summary>Something has been missed: nothing more is taken before it begins anew.</summary>
    public bool Broken { get; private set; }

    /// <summary>It has told all of its jobs since it began.</summary>
    public bool Whole { get; private set; }

    /// <summary>It has done so once.</summary>
    public bool Known { get; private set; }

    /// <summary>When it was last heard and all of it known.</summary>
    public DateTimeOffset LiveAt { get; private set; } = since;

    public long Mark { get; private set; }

    /// <inheritdoc cref="JobsUpdate.Withheld"/>
    public int Withheld { get; private set; }

    /// <param name="known">The jobs of the partition that the picture has; asked for only when it begins anew.</param>
    /// <returns>What is gone by this message; null: it is not to be taken.</returns>
    public IReadOnlyCollection<JobId>? Take(JobsUpdate told, IActorRef sender, Func<IEnumerable<JobId>> known, DateTimeOffset now)
    {
        // The last words of a scheduler that has been replaced.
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
