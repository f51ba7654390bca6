using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Endpoints for nodes, as this node sees them. Reads need no active scheduler.</summary>
internal static class NodesApi
{
    private static readonly Parameter[] FilterParameters =
    [
        Parameter.FreeText(
            "q",
            "Search for nodes with all of these words in the name, address, version or tags. Case-insensitive.",
            "eu"
        ),
        Parameter.FreeText(
            "tag",
            "Filter by tag: `name=value`, `name` for any value, or `name=` for no value. Can be repeated.",
            "dc=eu"
        ),
        Parameter.Choice("role", "Filter by role.", NodeRoles.All),
        Parameter.Choice(
            "status",
            "Filter by status. `warned`: the node has a `warning`. `busy`: it has running attempts. "
                + "`absent` and recently `retired` nodes are listed only with that filter, which needs an active scheduler.",
            NodeQuery.Statuses
        ),
    ];

    private static readonly Parameter ByParameter = Parameter.FreeText("by", "The tag to group by.", "dc");

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/nodes", ListAsync)
            .Needs(Right.See)
            .Describe(
                "listNodes",
                "Lists the nodes by name, as seen by the responding node. Works without an active scheduler."
            )
            .WithParameters(FilterParameters)
            .ReturnsList("Node");
        api.MapGet("/node-groups", GroupByTagAsync)
            .Needs(Right.See)
            .Describe("groupNodes", "Returns node totals grouped by the value of a tag.")
            .WithParameters([ByParameter with { IsRequired = true }, .. FilterParameters])
            .ReturnsList("NodeGroup");
        api.MapGet("/nodes/{name}", ShowAsync)
            .Needs(Right.See)
            .Describe("showNode", "Returns a node with its running, queued and armed attempts.")
            .Returns(200, "NodeWithAttempts")
            .ReturnsProblems(ProblemKind.NodeNotFound);
        api.MapPost("/nodes/{name}/drain", DrainsApi.DrainAsync)
            .Needs(Right.Administer)
            .Describe(
                "drainNode",
                """
                Drains the node. It gets no new work, running attempts are allowed to finish, and armed or queued attempts move to other nodes. It
                stays drained across restarts and scheduler failovers until it is undrained. Rejected for a node without the executor role.
                """
            )
            .WithParameters(
                Parameter.FreeText("wait", "Wait up to this long for the node to become empty. At most `24h`.", "10m")
            )
            .WithOptionalBody("OperationReason")
            .Returns(200, "NodeDrained")
            .ReturnsProblems(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/nodes/{name}/retire", RetireAsync)
            .Needs(Right.Administer)
            .Describe(
                "retireNode",
                "Retires an absent node. Its alerts and its drain end, its crontab lines move to the trash, and neither jobs nor a CA rotation wait for it. "
                    + "Its certificate stays valid. Rejected for a node that is still in the cluster."
            )
            .WithOptionalBody("OperationReason")
            .Returns(200, "NodesNamed")
            .ReturnsProblems(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/nodes/{name}/undrain", DrainsApi.UndrainAsync)
            .Needs(Right.Administer)
            .Describe(
                "undrainNode",
                "Undrains the node so that it gets work again. The node does not have to be online."
            )
            .Returns(200, "NodeUndrained")
            .ReturnsProblems(ProblemKind.NodeNotFound);
    }

    private static async Task<IResult> ListAsync(HttpContext http, NodeService nodes)
    {
        var query = new QueryReader(http.Request, repeatable: ["tag"], "q", "role", "status");
        var wanted = ReadNodeQuery(query, http.Request);
        if (query.ValidationError is { } refusal)
            return refusal;
        var found = await nodes.ListAsync(wanted, http.RequestAborted);
        return JsonReply.CreateList(found.Select(node => node.ToResponse()));
    }

    private static async Task<IResult> GroupByTagAsync(HttpContext http, NodeService nodes)
    {
        var query = new QueryReader(http.Request, repeatable: ["tag"], "q", "role", "status", "by");
        var wanted = ReadNodeQuery(query, http.Request);
        var by = query.GetRequiredText("by", "dc");
        if (query.ValidationError is { } refusal)
            return refusal;
        var found = await nodes.ListAsync(wanted, http.RequestAborted);
        return JsonReply.CreateList(NodeGroup.GroupByTag(by, found).Select(group => group.ToResponse()));
    }

    private static NodeQuery ReadNodeQuery(QueryReader query, HttpRequest request) =>
        new(
            query.GetText("q"),
            [.. request.Query["tag"].OfType<string>()],
            query.GetChoice("role", NodeRoles.All),
            query.GetChoice("status", NodeQuery.Statuses)
        );

    private static async Task<IResult> ShowAsync(HttpContext http, string name, IDcronClient client, NodeService nodes)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var node = await nodes.GetAsync(name, http.RequestAborted);
        var attempts = await client.GetNodeAttemptsAsync(name, http.RequestAborted);
        return JsonReply.Create(node.ToResponse(attempts));
    }

    private static async Task<IResult> RetireAsync(HttpContext http, string name, NodeService nodes)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, ["reason", "by"]);
        await nodes.RetireAsync(name, note, http.RequestAborted);
        return JsonReply.Create(new NodesNamedResponse([name]));
    }
}
