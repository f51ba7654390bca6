using System.Collections.Immutable;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Membership;

/// <summary>Drives one node's membership coordinator with a fake clock, gossip view and store.</summary>
internal sealed class ListStory
{
    public const string Name = "payroll";

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(350);
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly ListedNode self;
    private readonly Dictionary<ListedNode, (long Count, bool Belongs, bool Moves)> beats = [];
    private readonly TimeSpan beginning = TimeSpan.FromHours(1);
    private TimeSpan now;
    private int ids;

    public ListStory(ListedNode self, params ImmutableArray<string> seeds)
    {
        (this.self, now) = (self, beginning);
        Keeper = new MembershipCoordinator(self, Name, seeds, () => $"id{++ids}");
    }

    public MembershipCoordinator Keeper { get; }

    public MemberList? List { get; set; }

    public long OwnBeats { get; set; }

    public GossipView Gossip { get; set; } = GossipView.None;

    /// <summary>Whether a scheduler has used the store before, even if it has no membership table.</summary>
    public bool HasTerms { get; init; }

    /// <summary>Creates an incarnation of a node. The node's name is also its host name.</summary>
    public static ListedNode Node(string name, long process = 1) => new(new Incarnation((1000 * process) + name[0]), name, $"{name}:4053");

    public static MemberList ListOf(params ImmutableArray<ListedNode> nodes) =>
        MemberList.First("c1", Name, new ListChange("first", ListChangeKind.Founded, nodes[0].Name, "", Noon, nodes) { Free = true });

    public static GossipView Sees(params ImmutableArray<ListedNode> up) =>
        new([.. up.Select(n => new SeenNode(n, Schedules: true, KeepsList: true, SeenStatus.Up))], []);

    public ListStory Beats(ListedNode node, bool moves, bool belongs = true)
    {
        beats[node] = (beats.GetValueOrDefault(node).Count, belongs, moves);
        return this;
    }

    public void Refuses(ListedNode node, bool isCertain = false) => Keeper.NoteRefusal(node.Process, isCertain, now);

    /// <summary>Advances the clock without polling the store.</summary>
    public void WithoutStore(double seconds) => now += TimeSpan.FromSeconds(seconds);

    public MembershipVerdict WordOn(ListedNode executor) => Keeper.WordOn(executor.Process, now);

    /// <summary>Advances the clock until the coordinator takes a step. Null if it takes none in that time.</summary>
    public (double Seconds, MembershipStep Step)? Until(double seconds)
    {
        var from = now;
        while (now - from <= TimeSpan.FromSeconds(seconds))
        {
            if (Look() is [var step, ..])
            {
                var passed = (now - from).TotalSeconds;
                now += BetweenLooks;
                return (passed, step);
            }

            now += BetweenLooks;
        }

        return null;
    }

    private ImmutableArray<MembershipStep> Look()
    {
        foreach (var (node, beat) in beats.ToList())
            if (beat.Moves) beats[node] = beat with { Count = beat.Count + 1 };
        Keeper.Note(Gossip, now);
        var stored = beats.Select(b => new ListBeat(b.Key, b.Value.Count, b.Value.Belongs));
        Keeper.Note(new MembershipObservation(List, [.. stored], now, TimeSpan.Zero, List is null && !HasTerms, ++OwnBeats));
        var steps = Keeper.Decide(now, Noon + (now - beginning));
        foreach (var write in steps.OfType<MembershipStep.Write>())
        {
            List = write.Next;
            Keeper.NoteWritten(true);
        }

        return steps;
    }
}
