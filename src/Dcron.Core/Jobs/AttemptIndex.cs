using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>The immutable content of a long <see cref="AttemptList"/>. Lookups and changes take logarithmic
/// time.</summary>
internal sealed class AttemptIndex
{
    private ImmutableDictionary<string, ImmutableArray<int>> positionsByNode = [];
    private ImmutableDictionary<Incarnation, string> nodesByProcess = [];
    private ImmutableSortedSet<(long StartTicks, int Position)> unplaced = [];
    private int[] countsByPhase = new int[(int)AttemptPhase.Ended + 1];

    public ImmutableList<OpenAttempt> Attempts { get; private set; } = [];

    public int BegunCount { get; private set; }

    public IEnumerable<OpenAttempt> Unplaced => unplaced.Select(entry => Attempts[entry.Position]);

    public static AttemptIndex Create(OpenAttempt[] attempts)
    {
        var index = new AttemptIndex
        {
            Attempts = ImmutableList.CreateRange(attempts),
            positionsByNode = Enumerable
                .Range(0, attempts.Length)
                .GroupBy(i => attempts[i].Id.Node)
                .ToImmutableDictionary(node => node.Key, node => node.ToImmutableArray()),
            nodesByProcess = attempts.DistinctBy(a => a.On).ToImmutableDictionary(a => a.On, a => a.Id.Node),
        };
        for (var i = 0; i < attempts.Length; i++)
            index.CountAttempt(i, attempts[i], 1);
        return index;
    }

    public int CountInPhase(AttemptPhase phase) => countsByPhase[(int)phase];

    public int PositionOf(AttemptId id)
    {
        foreach (var position in GetPositions(id.Node))
            if (Attempts[position].Id == id)
                return position;
        return -1;
    }

    public IEnumerable<OpenAttempt> OnNode(string node) => GetPositions(node).Select(position => Attempts[position]);

    public IEnumerable<OpenAttempt> OnNodeOfProcess(Incarnation on) =>
        nodesByProcess.TryGetValue(on, out var node) ? OnNode(node) : [];

    public AttemptIndex Add(OpenAttempt attempt)
    {
        var next = Copy(Attempts.Add(attempt), attempt);
        next.AddPosition(attempt.Id.Node, Attempts.Count);
        next.CountAttempt(Attempts.Count, attempt, 1);
        return next;
    }

    public AttemptIndex Replace(int position, OpenAttempt attempt)
    {
        var old = Attempts[position];
        var next = Copy(Attempts.SetItem(position, attempt), attempt);
        if (old.Id.Node != attempt.Id.Node)
        {
            next.positionsByNode = positionsByNode.SetItem(old.Id.Node, GetPositions(old.Id.Node).Remove(position));
            next.AddPosition(attempt.Id.Node, position);
        }

        next.CountAttempt(position, old, -1);
        next.CountAttempt(position, attempt, 1);
        return next;
    }

    private AttemptIndex Copy(ImmutableList<OpenAttempt> attempts, OpenAttempt changed)
    {
        var copy = (AttemptIndex)MemberwiseClone();
        copy.Attempts = attempts;
        copy.countsByPhase = [.. countsByPhase];
        if (!nodesByProcess.ContainsKey(changed.On))
            copy.nodesByProcess = nodesByProcess.Add(changed.On, changed.Id.Node);
        return copy;
    }

    private ImmutableArray<int> GetPositions(string node) => positionsByNode.GetValueOrDefault(node, []);

    private void AddPosition(string node, int position) =>
        positionsByNode = positionsByNode.SetItem(node, GetPositions(node).Add(position).Sort());

    private void CountAttempt(int position, OpenAttempt attempt, int sign)
    {
        countsByPhase[(int)attempt.Phase] += sign;
        if (attempt.HasBegun)
            BegunCount += sign;
        var entry = (attempt.StartAt.UtcTicks, position);
        if (attempt.Phase == AttemptPhase.Unplaced)
            unplaced = sign > 0 ? unplaced.Add(entry) : unplaced.Remove(entry);
    }
}
