using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Which nodes' signs of life move, as one's own looks at the store show it.</summary>
internal sealed class HeartbeatMonitor
{
    private const int MaxLooks = 100;

    private readonly Dictionary<Incarnation, (ListBeat Beat, TimeSpan? MovedAt)> seen = [];
    private readonly List<TimeSpan> looks = [];
    private TimeSpan? answeredAt;

    /// <summary>The first look after this node last went without any for a while; null: it never has.</summary>
    public TimeSpan? BackAt { get; private set; }

    public IEnumerable<ListBeat> All => seen.Values.Select(s => s.Beat);

    /// <summary>Names of the nodes whose beats have not moved for as long as this one remembers.</summary>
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

    /// <summary>The look that found it moved; null: none has.</summary>
    public TimeSpan? MovedAt(Incarnation process) => seen.TryGetValue(process, out var known) ? known.MovedAt : null;

    /// <summary>Whether looks have shown for at least this long that it does not move, the first of them asked for no earlier than an instant.</summary>
    public bool StandsStill(Incarnation process, TimeSpan from, TimeSpan length)
    {
        // What that first look has found moved may have moved before the instant.
        var first = looks.FindIndex(l => l >= from);
        return first >= 0 && looks[^1] - looks[first] >= length && !(MovedAt(process) > looks[first]);
    }
}
