using System.Text.Json.Serialization;

namespace Dcron.Storage.Formats;

/// <summary>The JSON form of a <see cref="MemberList"/> in etcd and PostgreSQL. Properties may only be added.</summary>
internal sealed record StoredMemberList(
    string Cluster,
    string Name,
    long Number,
    IReadOnlyList<StoredNode> Members,
    IReadOnlyList<StoredChange> Changes
)
{
    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    public static string Serialize(MemberList list)
    {
        var members = list.Members.Select(StoredNode.From).ToList();
        var changes = list.Changes.Select(StoredChange.From).ToList();
        return JsonSerializer.Serialize(
            new StoredMemberList(list.Cluster, list.Name, list.Number, members, changes),
            JsonOptions
        );
    }

    public static MemberList Deserialize(string text)
    {
        var stored = JsonSerializer.Deserialize<StoredMemberList>(text, JsonOptions)
            ?? throw new JsonException("The membership table is null.");
        var members = StoredNode.ToListedNode(stored.Members);
        var changes = stored.Changes.Select(change => change.ToListChange());
        return new MemberList(stored.Cluster, stored.Name, stored.Number, members, [.. changes]);
    }

    public static string SerializeHeartbeat(StoreHeartbeat beat) =>
        JsonSerializer.Serialize(
            new StoredBeat(
                StoredNode.From(beat.Node),
                beat.Count,
                beat.IsInCluster,
                beat.Interval,
                beat.LeaseTrace?.TableNumber,
                beat.LeaseTrace?.ConfirmationAge
            ),
            JsonOptions
        );

    public static StoreHeartbeat DeserializeHeartbeat(string text)
    {
        var stored = JsonSerializer.Deserialize<StoredBeat>(text, JsonOptions)
            ?? throw new JsonException("A scheduler node's heartbeat is null.");
        return new StoreHeartbeat(stored.Node.ToListedNode(), stored.Count, stored.Belongs, stored.Interval)
        {
            LeaseTrace = stored is { Table: { } table, ConfirmationAge: { } age } ? new LeaseTrace(table, age) : null,
        };
    }
}

/// <param name="Process">Distinguishes successive processes of the same node.</param>
internal sealed record StoredNode(long Process, string Name, string Address)
{
    public static StoredNode From(ListedNode node) => new(node.Process.Value, node.Name, node.Address);

    public static ImmutableArray<ListedNode> ToListedNode(IEnumerable<StoredNode>? nodes) =>
        [.. (nodes ?? []).Select(n => n.ToListedNode())];

    public ListedNode ToListedNode() => new(new Incarnation(Process), Name, Address);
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
    public static StoredChange From(ListChange change)
    {
        var nodes = change.Nodes.Select(StoredNode.From).ToList();
        return new(change.Id, (int)change.Kind, change.By, change.Why, change.At, nodes, change.Number, change.Free);
    }

    public ListChange ToListChange() =>
        new(Id, (ListChangeKind)Kind, By, Why ?? "", At, StoredNode.ToListedNode(Nodes))
        {
            Number = Number,
            Free = Free,
        };
}

internal sealed record StoredBeat(
    StoredNode Node,
    long Count,
    bool Belongs,
    TimeSpan? Interval,
    long? Table,
    TimeSpan? ConfirmationAge
);
