using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Tracks which nodes' heartbeats advance, based on this node's reads of the store.</summary>
internal sealed class HeartbeatMonitor
{
    private const int MaxLooks = 100;

    private readonly Dictionary<Incarnation, (ListBeat Beat, TimeSpan? MovedAt)> seen = [];
    private readonly List<TimeSpan> looks = [];
    private TimeSpan? answeredAt;

    /// <summary>The time of the first observation after the latest gap, or null if there has been no gap.</summary>
    public TimeSpan? BackAt { get; private set; }

    public IEnumerable<ListBeat> All => seen.Values.Select(s => s.Beat);

    /// <summary>The nodes whose heartbeats have not advanced in any retained observation.</summary>
    public IEnumerable<string> Lifeless => looks.Count < MaxLooks ? [] : seen.Values.Where(s => !(s.MovedAt > looks[0])).Select(s => s.Beat.Node.Name);

    public void Note(MembershipObservation look)
    {
        var before = new Dictionary<Incarnation, (ListBeat Beat, TimeSpan? MovedAt)>(seen);
        seen.Clear();
        foreach (var beat in look.Beats)
        {
            var isKnown = before.TryGetValue(beat.Node.Process, out var known);
            var hasMoved = isKnown && known.Beat.Count != beat.Count;
            seen[beat.Node.Process] = (beat, hasMoved ? look.StartedAt : isKnown ? known.MovedAt : null);
        }

        if (look.StartedAt - answeredAt > MembershipCoordinator.LookCounts) BackAt = look.StartedAt;
        answeredAt = look.StartedAt + look.Took;
        looks.Add(look.StartedAt);
        if (looks.Count > MaxLooks) looks.RemoveAt(0);
    }

    /// <summary>The time of the last observation in which the heartbeat had advanced, or null if there is none.</summary>
    public TimeSpan? MovedAt(Incarnation process) => seen.TryGetValue(process, out var known) ? known.MovedAt : null;

    /// <summary>Whether observations that began at or after <paramref name="from"/> show no heartbeat for at least <paramref name="length"/>.</summary>
    public bool StandsStill(Incarnation process, TimeSpan from, TimeSpan length)
    {
        // A heartbeat seen in the first observation may predate `from`, so it does not count.
        var first = looks.FindIndex(l => l >= from);
        return first >= 0 && looks[^1] - looks[first] >= length && !(MovedAt(process) > looks[first]);
    }
}
