using Dcron.Actors.Protocol;

namespace Dcron.Actors.Nodes;

/// <summary>Recent reports of refused ports. A process is certainly dead when a majority of the scheduler nodes, or of
/// all nodes, report it within a few seconds. The suspect counts towards the totals. The majority of all nodes is for
/// clusters with two scheduler nodes, where the survivor alone is no majority.</summary>
internal sealed class CrashVotes
{
    /// <summary>Nodes that see the same connection break report it within a second of each other.</summary>
    public static readonly TimeSpan VoteLifetime = TimeSpan.FromSeconds(5);

    private const int MaxRememberedDeaths = 20;

    private readonly Dictionary<
        (Incarnation Of, Incarnation By),
        (DateTimeOffset At, DateTimeOffset? StoppedBy)
    > votes = [];
    private readonly Queue<NodeDied> confirmedDeaths = new();

    /// <summary>The most recent certain deaths. For older ones, a new scheduler waits one lease period, as for any node
    /// that left.</summary>
    public IReadOnlyCollection<NodeDied> ConfirmedDeaths => confirmedDeaths;

    /// <summary>
    /// Counts a vote. Returns the death if this vote makes it certain, and null if it is uncertain or already known.
    /// </summary>
    /// <param name="schedulers">The current scheduler nodes. A suspect cannot vote on itself.</param>
    /// <param name="members">All current members, including the scheduler nodes.</param>
    public NodeDied? CountVote(
        PortRefused vote,
        IReadOnlyCollection<Incarnation> schedulers,
        IReadOnlyCollection<Incarnation> members,
        DateTimeOffset now
    )
    {
        if (vote.Of == vote.By || confirmedDeaths.Any(d => d.Node == vote.Of))
            return null;
        foreach (var (id, old) in votes)
            if (now - old.At >= VoteLifetime)
                votes.Remove(id);
        votes[(vote.Of, vote.By)] = (now, vote.StoppedBy);
        var voters = members.Where(m => votes.ContainsKey((vote.Of, m))).ToList();
        if (schedulers.Count(voters.Contains) * 2 <= schedulers.Count && voters.Count * 2 <= members.Count)
            return null;
        // Prefer the stop times from scheduler nodes: only they receive lease requests, and so have measured the
        // suspect's clock.
        var measured = voters.Where(schedulers.Contains).ToList();
        var witnesses = measured.Count > 0 ? measured : voters;
        return new NodeDied(vote.Of, GetLatestStopTime([.. witnesses.Select(s => votes[(vote.Of, s)].StoppedBy)]));
    }

    public void RecordDeath(NodeDied died)
    {
        confirmedDeaths.Enqueue(died);
        if (confirmedDeaths.Count > MaxRememberedDeaths)
            confirmedDeaths.Dequeue();
    }

    // Each estimate is only as accurate as the voter's clock, so the latest is the safe one.
    private static DateTimeOffset? GetLatestStopTime(IReadOnlyCollection<DateTimeOffset?> instants) =>
        instants.Contains(null) ? null : instants.Max();
}
