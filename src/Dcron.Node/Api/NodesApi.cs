using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Core.Access;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Node.Access;
using Dcron.Node.Api.Description;
using Dcron.Node.Api.Http;
using Dcron.Node.Api.Views;

namespace Dcron.Node.Api;

/// <summary>The nodes, as the node asked sees them. Both views answer without a scheduler.</summary>
internal static class NodesApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/nodes", ListAsync).Needs(Right.See)
            .Describe("listNodes", "The nodes by name, as the node that is asked sees them. It answers without a scheduler.")
            .AnswersList("Node");
        api.MapGet("/nodes/{name}", ShowAsync).Needs(Right.See)
            .Describe("showNode", "One node, with what it runs, has queued and has armed.")
            .Answers(200, "NodeWithAttempts")
            .Refuses(ProblemKind.NodeNotFound);
        api.MapPost("/nodes/{name}/drain", DrainsApi.DrainAsync).Needs(Right.Administer)
            .Describe("drainNode", """
                Takes the node out of work: it gets nothing new, and what runs may end. What is armed or queued there moves to other
                nodes. It stays drained, also when it starts again and when another node takes over as scheduler, until it is
                undrained. Refused for a node without role executor.
                """)
            .Takes(Parameter.OfText("wait", "Answer when nothing is left there, or after this time; at most `24h`.", "10m"))
            .MayHaveBody("OperationReason")
            .Answers(200, "NodeDrained")
            .Refuses(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/nodes/{name}/undrain", DrainsApi.UndrainAsync).Needs(Right.Administer)
            .Describe("undrainNode", "Lets the node work again; it may be away.")
            .Answers(200, "NodeUndrained")
            .Refuses(ProblemKind.NodeNotFound);
    }

    private static async Task<IResult> ListAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        return new JsonList<NodeView>(await client.ListNodesAsync(http.RequestAborted), next: null, ViewJsonNodes.Write);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string name, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var nodes = await client.ListNodesAsync(http.RequestAborted);
        if (nodes.FirstOrDefault(n => n.Name == name) is not { } node) return NotFound(name, nodes);
        var attempts = await client.ShowAttemptsAsync(name, http.RequestAborted);
        return new JsonAnswer(StatusCodes.Status200OK, json => ViewJsonNodes.Write(json, node, attempts));
    }

    public static ApiProblem NotFound(string name, ImmutableArray<NodeView> nodes)
    {
        var near = NearestWord.Of(name, [.. nodes.Select(n => n.Name)]);
        var remedy = near is null ? "dcron node list, or GET /api/nodes, lists those that are" : $"did you mean '{near}'?";
        return new ApiProblem(ProblemKind.NodeNotFound, $"No node '{ApiProblem.Shown(name)}' is in the cluster; {remedy}");
    }
}
