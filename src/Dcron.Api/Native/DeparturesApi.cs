using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Contracts.Errors;
using Dcron.Core.Identity;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Api.Native;

/// <summary>Nodes that leave the cluster or count as dead, and a scheduler that moves. What would do harm is refused, unless it is forced.</summary>
internal static class DeparturesApi
{
    private static readonly Parameter Force = Parameter.Flag("force", "Do it although it does the harm for which it is refused.");

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/cluster/leave", LeaveAsync).Needs(Right.Administer)
            .Describe("leaveCluster", """
                Makes a node stop in order and leave the cluster, as SIGTERM does. Answers when it has begun. Its process ends with
                exit code 0; whether it starts again is for its service manager. Refused for the last node with role scheduler that is
                up, and for one that does not answer.
                """)
            .Takes(Force)
            .Body("LeaveRequest")
            .Answers(202, "NodesNamed")
            .Refuses(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/cluster/down", DownAsync).Needs(Right.Administer)
            .Describe("downNode", """
                Lets an unreachable node count as dead at once: what it had started is `Lost`, what was planned there moves. Should it
                live, it ends itself when it hears of it. The cluster does this by itself after a few seconds; this is for when it
                cannot decide. Refused for a node that answers, and where half or more of the nodes with role scheduler do not: then
                these may be the part of a split cluster that lives on.
                """)
            .Takes(Force)
            .Body("DownRequest")
            .Answers(200, "NodesNamed")
            .Refuses(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/cluster/down-unreachable", DownUnreachableAsync).Needs(Right.Administer)
            .Describe("downUnreachableNodes", "Lets every unreachable node count as dead at once. Refused where that is refused for one node.")
            .Takes(Force)
            .MayHaveBody("OperationReason")
            .Answers(200, "NodesNamed")
            .Refuses(ProblemKind.ClusterRefused);
        api.MapPost("/cluster/handover", HandOverAsync).Needs(Right.Administer)
            .Describe("handOverScheduler", """
                Moves the scheduler to another node, the one that has been up longest of the others. Its own node leaves the cluster
                for that and joins it again, in the same process: for some seconds its HTTP is away and its executor starts nothing.
                Answers when that has begun; a higher `term` in `/api/cluster` tells that it is done. Refused where no other node with
                role scheduler is up, and while the node runs work.
                """)
            .Takes(Force)
            .MayHaveBody("OperationReason")
            .Answers(202, "HandedOver")
            .Refuses(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> LeaveAsync(HttpContext http, IDcronClient client)
    {
        var (request, refusal) = await Request.ReadAsync(http, client, "node");
        if (refusal is not null) return refusal;
        if (request.Node is not { } node) return request.NoNode();
        if (request.Refuses(Departures.WhyNotLeave(node, request.Nodes)) is { } harm) return harm;
        return await client.LeaveAsync(node.Name, rejoin: false, request.Why, http.RequestAborted)
            ? new JsonAnswer(StatusCodes.Status202Accepted, json => Write(json, [node.Name]))
            : new ApiProblem(ProblemKind.ClusterRefused, $"Node '{node.Name}' does not answer, so it cannot leave in order. If it is dead, let it count as such: dcron cluster down {node.Name}, or POST /api/cluster/down.");
    }

    private static async Task<IResult> DownAsync(HttpContext http, IDcronClient client)
    {
        var (request, refusal) = await Request.ReadAsync(http, client, "node");
        if (refusal is not null) return refusal;
        return request.Node is { } node ? await DownAllAsync(http, client, request, [node]) : request.NoNode();
    }

    private static async Task<IResult> DownUnreachableAsync(HttpContext http, IDcronClient client)
    {
        var (request, refusal) = await Request.ReadAsync(http, client);
        return refusal ?? await DownAllAsync(http, client, request, [.. request.Nodes.Where(n => n.Status == "unreachable")]);
    }

    private static async Task<IResult> DownAllAsync(HttpContext http, IDcronClient client, Request request, NodeView[] down)
    {
        if (down.Length > 0)
        {
            if (request.Refuses(Departures.WhyNotDown(down, request.Nodes)) is { } harm) return harm;
            await client.DownAsync([.. down.Select(n => n.Name)], request.Why, http.RequestAborted);
        }

        return new JsonAnswer(StatusCodes.Status200OK, json => Write(json, down.Select(n => n.Name)));
    }

    private static async Task<IResult> HandOverAsync(HttpContext http, IDcronClient client)
    {
        var (request, refusal) = await Request.ReadAsync(http, client);
        if (refusal is not null) return refusal;
        var cluster = await client.ShowClusterAsync(http.RequestAborted);
        if (cluster.Members.FirstOrDefault(n => n.Name == cluster.SchedulerNode) is not { } node) return NodesApi.NotFound(cluster.SchedulerNode, cluster.Members);
        if (request.Refuses(Departures.WhyNotHandOver(node, cluster.Members)) is { } harm) return harm;
        if (!await client.LeaveAsync(node.Name, rejoin: true, request.Why, http.RequestAborted))
            return new ApiProblem(ProblemKind.ClusterRefused, $"Node '{node.Name}' schedules, but does not answer otherwise; its log may tell why.");
        return new JsonAnswer(StatusCodes.Status202Accepted, json =>
        {
            json.WriteStartObject();
            json.WriteString("from"u8, node.Name);
            json.WriteNumber("term"u8, cluster.Term);
            json.WriteEndObject();
        });
    }

    private static void Write(Utf8JsonWriter json, IEnumerable<string> nodes)
    {
        json.WriteStartObject();
        ViewJsonJobs.WriteNames(json, "nodes"u8, nodes);
        json.WriteEndObject();
    }

    /// <summary>What is asked, and the cluster at that moment.</summary>
    private sealed record Request(string? Name, bool Force, string Why, ImmutableArray<NodeView> Nodes)
    {
        public NodeView? Node => Nodes.FirstOrDefault(n => n.Name == Name);

        public static async Task<(Request Request, ApiProblem? Refusal)> ReadAsync(HttpContext http, IDcronClient client, params string[] fields)
        {
            var none = new Request(null, false, "", []);
            var query = new QueryReader(http.Request, "force");
            var force = query.Flag("force");
            if (query.Refusal is { } refusal) return (none, refusal);
            var body = await ReasonBody.ReadAsync(http.Request, fields);
            return body.Refusal is { } badBody ? (none, badBody) : (new Request(body.Node, force, body.Sentence, await client.ListNodesAsync(http.RequestAborted)), null);
        }

        public ApiProblem NoNode() => Name is null ? ApiProblem.InvalidDocument([new Problem("node", "is missing; it is the name of a node as GET /api/nodes lists it", "worker-3")]) : NodesApi.NotFound(Name, Nodes);

        public ApiProblem? Refuses(string? harm) => harm is null || Force ? null : new ApiProblem(ProblemKind.ClusterRefused, harm + " To do it all the same, add ?force=true.");
    }
}
