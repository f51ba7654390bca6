using System.Text.Json;
using System.Text.Json.Serialization;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Storage.Formats;

/// <summary>The JSON form of a <see cref="MemberList"/> in etcd and PostgreSQL. Properties may only be added.</summary>
internal sealed record StoredList(
    string Cluster,
    string Name,
    long Number,
    IReadOnlyList<StoredNode> Members,
    IReadOnlyList<StoredChange> Changes
)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    public static string Write(MemberList list) =>
        JsonSerializer.Serialize(
            new StoredList(
                list.Cluster,
                list.Name,
                list.Number,
                [.. list.Members.Select(StoredNode.From)],
                [.. list.Changes.Select(StoredChange.From)]
            ),
            Json
        );

    public static MemberList Read(string text)
    {
        var stored = JsonSerializer.Deserialize<StoredList>(text, Json)
            ?? throw new JsonException("The membership table is null.");
        return new MemberList(
            stored.Cluster,
            stored.Name,
            stored.Number,
            StoredNode.Read(stored.Members),
            [.. stored.Changes.Select(c => c.Read())]
        );
    }

    public static string WriteHeartbeat(StoreHeartbeat beat) =>
        JsonSerializer.Serialize(new StoredBeat(StoredNode.From(beat.Node), beat.Count, beat.IsInCluster), Json);

    public static StoreHeartbeat ReadHeartbeat(string text)
    {
        var stored = JsonSerializer.Deserialize<StoredBeat>(text, Json)
            ?? throw new JsonException("A scheduler node's heartbeat is null.");
        return new StoreHeartbeat(stored.Node.Read(), stored.Count, stored.Belongs);
    }
}

/// <param name="Process">Distinguishes successive processes of the same node.</param>
internal sealed record StoredNode(long Process, string Name, string Address)
{
    public static StoredNode From(ListedNode node) => new(node.Process.Value, node.Name, node.Address);

    public static ImmutableArray<ListedNode> Read(IEnumerable<StoredNode>? nodes) =>
        [.. (nodes ?? []).Select(n => n.Read())];

    public ListedNode Read() => new(new Incarnation(Process), Name, Address);
}

internal sealed record StoredChange(
    string Id,
    int Kind,
    string By,
    string? Why,
    DateTimeOffset At,
    IReadOnlyList<StoredNode>? Nodes,
    long Number,
    bool Free
)
{
    public static StoredChange From(ListChange change) =>
        new(
            change.Id,
            (int)change.Kind,
            change.By,
            change.Why,
            change.At,
            [.. change.Nodes.Select(StoredNode.From)],
            change.Number,
            change.Free
        );

    public ListChange Read() =>
        new(Id, (ListChangeKind)Kind, By, Why ?? "", At, StoredNode.Read(Nodes)) { Number = Number, Free = Free };
}

internal sealed record StoredBeat(StoredNode Node, long Count, bool Belongs);
