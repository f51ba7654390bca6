using System.Collections;

namespace Dcron.Core.Nodes;

/// <summary>Executors sorted by unique name, and indexed so that the cost of choosing one does not grow with their
/// number. Not thread-safe.</summary>
public sealed class NodeList : IReadOnlyList<NodeInfo>
{
    private readonly Group allNodes = new([]);
    private readonly Dictionary<string, Entry> byName = [];
    private readonly Dictionary<Incarnation, Entry> byProcess = [];
    private readonly Dictionary<(string, string), Group> groupsByTag = [];
    private readonly Dictionary<ImmutableSortedDictionary<string, string>, Group> groupCacheByTagSet = new(
        EqualityComparer<ImmutableSortedDictionary<string, string>>.Create(
            (a, b) => a!.Count == b!.Count && Targeting.HasAllTags(a, b),
            ComputeTagsHash
        )
    );

    public int Count => allNodes.Count;

    public NodeInfo this[int index] => allNodes[index];

    public NodeInfo? Find(string name) => byName.GetValueOrDefault(name)?.Node;

    public NodeInfo? Find(Incarnation process) => byProcess.GetValueOrDefault(process)?.Node;

    /// <summary>Adds the node, or replaces the node with the same name.</summary>
    public void AddOrReplace(NodeInfo node)
    {
        if (byProcess.TryGetValue(node.Incarnation, out var seat) && ReferenceEquals(seat.Node.Tags, node.Tags))
        {
            seat.Node = node;
            return;
        }

        Remove(node.Name);
        byName[node.Name] = byProcess[node.Incarnation] = seat = new Entry { Node = node };
        allNodes.Add(seat);
        foreach (var (key, value) in node.Tags)
            (groupsByTag.GetValueOrDefault((key, value)) ?? (groupsByTag[(key, value)] = new Group([]))).Add(seat);
        groupCacheByTagSet.Clear();
    }

    public void Remove(string name)
    {
        if (!byName.Remove(name, out var seat))
            return;
        byProcess.Remove(seat.Node.Incarnation);
        allNodes.Remove(seat);
        foreach (var (key, value) in seat.Node.Tags)
        {
            groupsByTag[(key, value)].Remove(seat);
            if (groupsByTag[(key, value)].Count == 0)
                groupsByTag.Remove((key, value));
        }

        groupCacheByTagSet.Clear();
    }

    /// <summary>The nodes that have all these tags. The result is valid until the next change.</summary>
    public IReadOnlyList<NodeInfo> WithTags(ImmutableSortedDictionary<string, string> tags)
    {
        if (tags.IsEmpty)
            return allNodes;
        if (tags.Count > 1 && groupCacheByTagSet.TryGetValue(tags, out var known))
            return known;
        var fewest = allNodes;
        foreach (var (key, value) in tags)
        {
            if (!groupsByTag.TryGetValue((key, value), out var group))
                return [];
            if (group.Count < fewest.Count)
                fewest = group;
        }

        return tags.Count == 1 ? fewest : groupCacheByTagSet[tags] = fewest.WithTags(tags);
    }

    public IEnumerator<NodeInfo> GetEnumerator() => allNodes.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>One node as a single-element list. Allocates nothing if the nodes come from this index.</summary>
    internal static IReadOnlyList<NodeInfo> AsSingleNodeList(IReadOnlyList<NodeInfo> nodes, int index) =>
        nodes is Group group ? group.AsSingleNodeList(index) : [nodes[index]];

    private static int ComputeTagsHash(ImmutableSortedDictionary<string, string> tags)
    {
        var hash = 0;
        foreach (var (key, value) in tags)
            hash ^= HashCode.Combine(key, value);
        return hash;
    }

    private sealed class Entry
    {
        public static readonly Comparer<Entry> ByName = Comparer<Entry>.Create(
            (a, b) => string.CompareOrdinal(a.Node.Name, b.Node.Name)
        );

        public NodeInfo[] SingleNodeArray { get; } = new NodeInfo[1];

        public required NodeInfo Node
        {
            get => SingleNodeArray[0];
            set => SingleNodeArray[0] = value;
        }
    }

    private sealed class Group(List<Entry> entries) : IReadOnlyList<NodeInfo>
    {
        public int Count => entries.Count;

        public NodeInfo this[int index] => entries[index].Node;

        public NodeInfo[] AsSingleNodeList(int index) => entries[index].SingleNodeArray;

        public void Add(Entry seat) => entries.Insert(~entries.BinarySearch(seat, Entry.ByName), seat);

        public void Remove(Entry seat) => entries.RemoveAt(entries.BinarySearch(seat, Entry.ByName));

        public Group WithTags(ImmutableSortedDictionary<string, string> tags) =>
            new(entries.FindAll(seat => Targeting.HasAllTags(seat.Node.Tags, tags)));

        public IEnumerator<NodeInfo> GetEnumerator() => entries.Select(seat => seat.Node).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
