using Dcron.Core.Definitions;

namespace Dcron.Core.Rules;

/// <summary>Chooses the definition of a <c># dcron: once</c> line while its nodes disagree, as in a rolling deploy. The
/// variant on the most working nodes wins, and a tie keeps the current one. Choosing the newest would let one stale
/// machine decide.</summary>
public static class OnceLines
{
    /// <summary>The longest time for which a large group's change waits for further ones.</summary>
    public static readonly TimeSpan MaxElectionDelay = TimeSpan.FromMinutes(5);

    private const int MaxNodesForImmediateElection = 32;
    private const int NodesPerChange = 8;

    /// <summary>Whether enough nodes have changed since the last election. Waiting for a fixed share keeps the cost per
    /// change constant, and leaves most of the elected nodes working.</summary>
    /// <param name="workingNodes">The nodes that could run the line after the last election.</param>
    public static bool NeedsElection(int changedNodes, int workingNodes) =>
        changedNodes > 0
        && (workingNodes <= MaxNodesForImmediateElection || changedNodes * NodesPerChange >= workingNodes);

    /// <param name="current">Null if the job does not exist yet.</param>
    /// <param name="holders">Each connected node's version of the line.</param>
    /// <param name="hasDeclared">Whether a node has reported its lines.</param>
    /// <param name="awaitsNodes">The scheduler has just become active, so a node that has not reported probably still
    /// has the line.</param>
    /// <returns>Null if no node has the line.</returns>
    public static JobDefinition? ChooseDefinitionByMajority(
        JobDefinition? current,
        IReadOnlyDictionary<string, JobDefinition> holders,
        Func<string, bool> hasDeclared,
        Func<string, bool> isWorking,
        bool awaitsNodes
    )
    {
        var active = current?.Crontab;
        var variants = holders.ToLookup(holder => holder.Value.Crontab!.Digest, holder => holder.Key);
        var silent = active?.Nodes.RemoveAll(node => hasDeclared(node)) ?? [];
        // A node restart alone must not create a new revision of the job, so absent nodes are dropped from the line's
        // node list only when that list changes anyway. They stay if no other node has the line, or its job would go.
        if (
            active is not null
            && !awaitsNodes
            && holders.Count > 0
            && !NodesOf(active.Digest).SequenceEqual(active.Nodes)
        )
            silent = [];

        var winner = variants
            .Select(variant => variant.Key)
            .Concat(silent.IsEmpty ? [] : [active!.Digest])
            .OrderByDescending(Votes)
            .ThenByDescending(digest => digest == active?.Digest)
            .ThenBy(digest => digest, StringComparer.Ordinal)
            .FirstOrDefault();
        if (winner is null)
            return null;
        var nodes = NodesOf(winner);
        var elected = holders.GetValueOrDefault(nodes[0]) ?? current!;
        return elected with { Crontab = elected.Crontab! with { Nodes = nodes } };

        ImmutableArray<string> NodesOf(string digest) =>
            [.. variants[digest].Concat(digest == active?.Digest ? silent : []).Order(StringComparer.Ordinal)];

        int Votes(string digest) =>
            variants[digest].Count(isWorking) + (awaitsNodes && digest == active?.Digest ? silent.Length : 0);
    }
}
