using Dcron.Api.Description;
using Dcron.Api.Http;

namespace Dcron.Api.Native;

/// <summary>Endpoints for node removal and scheduler handover. Unsafe requests require <c>force</c>.</summary>
internal static class MembershipApi
{
    private static readonly Parameter ForceParameter = Parameter.Flag(
        "force",
        "Override the safety check that would reject the request."
    );

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/cluster/leave", LeaveAsync)
            .Needs(Right.Administer)
            .Describe(
                "leaveCluster",
                """
                Shuts a node down gracefully and retires it. Returns once the shutdown has started. The process exits
                with code 0, and its service manager decides whether to restart it. Rejected for the last scheduler node that is up, and for an
                unreachable node.
                """
            )
            .WithParameters(ForceParameter)
            .WithBody("LeaveRequest")
            .Returns(202, "NodesNamed")
            .ReturnsProblems(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/cluster/down", DownNamedNodeAsync)
            .Needs(Right.Administer)
            .Describe(
                "downNode",
                """
                Marks an unreachable node as down immediately. Attempts that it had started become `Lost`, and its planned attempts move to other
                nodes. If the node is still alive, it exits when it learns that it was downed. The cluster normally does this automatically after a
                few seconds; use this request when it cannot decide.

                It also ends the wait for the node's running attempts (`awaitedUntil`), even if the node has already been removed from the cluster.
                Do that only if the machine is dead, because commands may still be running on it.

                Rejected for a reachable node. Also rejected if half or more of the scheduler nodes are unreachable, because they may be the surviving
                side of a network partition.
                """
            )
            .WithParameters(ForceParameter)
            .WithBody("DownRequest")
            .Returns(200, "NodesNamed")
            .ReturnsProblems(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
        api.MapPost("/cluster/down-unreachable", DownUnreachableAsync)
            .Needs(Right.Administer)
            .Describe(
                "downUnreachableNodes",
                "Marks all unreachable nodes as down immediately. The same safety checks apply as for a single node."
            )
            .WithParameters(ForceParameter)
            .WithOptionalBody("OperationReason")
            .Returns(200, "NodesNamed")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapPost("/cluster/handover", HandOverSchedulerAsync)
            .Needs(Right.Administer)
            .Describe(
                "handOverScheduler",
                """
                Moves the active scheduler to the standby node with the longest uptime. The current scheduler's node leaves and rejoins the cluster
                without restarting its process. For a few seconds, its HTTP API is unavailable and its executor starts nothing.

                Returns once the handover has started. It is complete when `/api/cluster` shows a higher `term`. Rejected if no other scheduler node
                is up, or while the node is running jobs.
                """
            )
            .WithParameters(ForceParameter)
            .WithOptionalBody("OperationReason")
            .Returns(202, "HandedOver")
            .ReturnsProblems(ProblemKind.NodeNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> LeaveAsync(HttpContext http, NodeService nodes)
    {
        var (node, note, force) = await ReadOperationRequestAsync(http, "node");
        await nodes.LeaveAsync(node!, note, force, http.RequestAborted);
        return JsonReply.Create(new NodesNamedResponse([node!]), StatusCodes.Status202Accepted);
    }

    private static Task<IResult> DownNamedNodeAsync(HttpContext http, NodeService nodes) =>
        DownNodesAsync(http, nodes, "node");

    private static Task<IResult> DownUnreachableAsync(HttpContext http, NodeService nodes) =>
        DownNodesAsync(http, nodes);

    private static async Task<IResult> DownNodesAsync(HttpContext http, NodeService nodes, params string[] fields)
    {
        var (node, note, force) = await ReadOperationRequestAsync(http, fields);
        var downed = await nodes.MarkDownAsync(node, note, force, http.RequestAborted);
        return JsonReply.Create(new NodesNamedResponse([.. downed]));
    }

    private static async Task<IResult> HandOverSchedulerAsync(HttpContext http, NodeService nodes)
    {
        var (_, note, force) = await ReadOperationRequestAsync(http);
        var cluster = await nodes.HandOverAsync(note, force, http.RequestAborted);
        var response = new HandedOverResponse(cluster.SchedulerNode, cluster.Term);
        return JsonReply.Create(response, StatusCodes.Status202Accepted);
    }

    /// <param name="fields">The body fields besides the operator note. Pass <c>node</c> to require a node name, or
    /// nothing.</param>
    private static async Task<(string? Node, OperatorNote Note, bool Force)> ReadOperationRequestAsync(
        HttpContext http,
        params string[] fields
    )
    {
        var query = new QueryReader(http.Request, "force");
        var force = query.GetFlag("force");
        if (query.ValidationError is { } refusal)
            throw new RefusalException(refusal.Kind, refusal.Detail) { FieldErrors = refusal.FieldErrors };
        var (note, body) = await NoteBody.ReadAsync(http.Request, [.. fields, "reason", "by"]);
        if (fields.Length > 0 && body["node"] is null)
            throw RefusalException.ValidationFailed(
                new Problem("node", "is missing; specify a node name from GET /api/nodes", "worker-3")
            );
        return (body["node"], note, force);
    }
}
