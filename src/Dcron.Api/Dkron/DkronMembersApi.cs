using Dcron.Api.Http;

namespace Dcron.Api.Dkron;

/// <summary>Cluster endpoints of the Dkron API.</summary>
internal static class DkronMembersApi
{
    private static readonly string[] SerfCountersReportedAsZero =
    [
        "health_score",
        "member_time",
        "event_time",
        "query_time",
        "intent_queue",
        "event_queue",
        "query_queue",
        "coordinate_resets",
    ];

    public static void Map(IEndpointRouteBuilder v1)
    {
        v1.MapGet("/", GetStatusAsync).Needs(Right.See);
        v1.MapGet("/members", ListMembersAsync).Needs(Right.See);
        v1.MapGet("/leader", GetLeaderAsync).Needs(Right.See);
        v1.MapGet("/isleader", IsLeaderAsync).Needs(Right.See);
        v1.MapPost("/leave", LeaveAsync).Needs(Right.Administer);
    }

    private static async Task<IResult> GetStatusAsync(HttpContext http, IDcronClient client, DkronSettings settings)
    {
        var nodes = await client.ListNodesAsync(http.RequestAborted);
        return DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteStartObject("agent"u8);
            json.WriteString("name"u8, settings.NodeName);
            json.WriteString("version"u8, DkronSettings.Version);
            json.WriteEndObject();
            json.WriteStartObject("serf"u8);
            json.WriteString("members"u8, FormatNumber(nodes.Length));
            json.WriteString("failed"u8, FormatNumber(nodes.Count(n => GetSerfStatus(n).Number == 4)));
            json.WriteString("left"u8, FormatNumber(nodes.Count(n => GetSerfStatus(n).Number == 3)));
            json.WriteString("encrypted"u8, "false");
            foreach (var name in SerfCountersReportedAsZero)
                json.WriteString(name, "0");
            json.WriteEndObject();
            json.WriteStartObject("tags"u8);
            if (nodes.FirstOrDefault(n => n.Name == settings.NodeName) is { } self)
                WriteTags(json, self);
            json.WriteEndObject();
            json.WriteEndObject();
        });
    }

    private static async Task<IResult> ListMembersAsync(HttpContext http, IDcronClient client) =>
        DkronReply.List(await client.ListNodesAsync(http.RequestAborted), static (json, node) =>
            WriteMember(json, node, inList: true)
        );

    private static async Task<IResult> GetLeaderAsync(HttpContext http, IDcronClient client) =>
        await FindLeaderAsync(client, http.RequestAborted) is { } leader
            ? DkronReply.Json(StatusCodes.Status200OK, json => WriteMember(json, leader, inList: false))
            : DkronReply.Json(StatusCodes.Status500InternalServerError, json => json.WriteNullValue());

    private static async Task<IResult> IsLeaderAsync(HttpContext http, IDcronClient client, DkronSettings settings) =>
        (await FindLeaderAsync(client, http.RequestAborted))?.Name == settings.NodeName
            ? DkronReply.Json(StatusCodes.Status200OK, json => json.WriteStringValue("I am a leader"))
            : DkronReply.Json(StatusCodes.Status404NotFound, json => json.WriteStringValue("I am a follower"));

    private static async Task<IResult> LeaveAsync(
        HttpContext http,
        IDcronClient client,
        NodeService service,
        DkronSettings settings
    )
    {
        var nodes = await client.ListNodesAsync(http.RequestAborted);
        // As in Dkron, skip the safety checks, and send the response before the node leaves the cluster.
        var note = new OperatorNote("asked for through the Dkron API", "");
        http.Response.OnCompleted(() =>
            service.LeaveAsync(settings.NodeName, note, force: true, CancellationToken.None)
        );
        return DkronReply.Json(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteStartArray("global"u8);
            foreach (var node in nodes)
                WriteMember(json, node, inList: false);
            json.WriteEndArray();
            json.WriteEndObject();
        });
    }

    private static async Task<NodeView?> FindLeaderAsync(IDcronClient client, CancellationToken cancel)
    {
        try
        {
            var cluster = await client.GetClusterStatusAsync(cancel);
            return cluster.Members.FirstOrDefault(n => n.Name == cluster.SchedulerNode);
        }
        catch (SchedulerUnavailableException)
        {
            return null;
        }
    }

    private static void WriteMember(Utf8JsonWriter json, NodeView node, bool inList)
    {
        var (number, word) = GetSerfStatus(node);
        var (host, port) = ParseAddress(node);
        json.WriteStartObject();
        json.WriteString("Name"u8, node.Name);
        json.WriteString("Addr"u8, host);
        json.WriteNumber("Port"u8, port);
        json.WriteStartObject("Tags"u8);
        WriteTags(json, node);
        json.WriteEndObject();
        json.WriteNumber("Status"u8, number);
        json.WriteNumber("ProtocolMin"u8, 1);
        json.WriteNumber("ProtocolMax"u8, 5);
        json.WriteNumber("ProtocolCur"u8, 2);
        json.WriteNumber("DelegateMin"u8, 2);
        json.WriteNumber("DelegateMax"u8, 5);
        json.WriteNumber("DelegateCur"u8, 4);
        if (inList)
        {
            json.WriteString("id"u8, ComputeStableId(node));
            json.WriteString("statusText"u8, word);
        }

        json.WriteEndObject();
    }

    // A node's own tags override these defaults; no tag name is reserved.
    private static void WriteTags(Utf8JsonWriter json, NodeView node)
    {
        var tags = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["role"] = "dkron",
            ["dc"] = "dc1",
            ["region"] = "global",
            ["version"] = DkronSettings.Version,
            ["rpc_addr"] = node.Address,
            ["port"] = FormatNumber(ParseAddress(node).Port),
        };
        if (node.Roles.Contains(NodeRoles.Scheduler))
            tags["server"] = "true";
        foreach (var (name, value) in node.Tags)
            tags[name] = value;
        foreach (var (name, value) in tags)
            json.WriteString(name, value);
    }

    private static (int Number, string Word) GetSerfStatus(NodeView node) =>
        node.Status switch
        {
            NodeStatus.Up => (1, "alive"),
            NodeStatus.Leaving or NodeStatus.Exiting => (2, "leaving"),
            NodeStatus.Removed => (3, "left"),
            NodeStatus.Down or NodeStatus.Unreachable => (4, "failed"),
            _ => (0, "none"),
        };

    private static (string Host, int Port) ParseAddress(NodeView node)
    {
        var colon = node.Address.LastIndexOf(':');
        var portText = node.Address.AsSpan(colon + 1);
        return colon > 0 && int.TryParse(portText, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? (node.Address[..colon], port)
            : (node.Address, 0);
    }

    // Dkron's UI uses this as the row key, so it must not change between requests.
    private static Guid ComputeStableId(NodeView node)
    {
        Span<byte> bytes = stackalloc byte[16];
        BitConverter.TryWriteBytes(bytes, StableHash.Compute(node.Name));
        BitConverter.TryWriteBytes(bytes[8..], StableHash.Compute(node.Address));
        return new Guid(bytes);
    }

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);
}
