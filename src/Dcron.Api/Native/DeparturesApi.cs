using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Errors;
using Dcron.Application.Nodes;
using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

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

    private static async Task<IResult> LeaveAsync(HttpContext http, NodeService nodes)
    {
        var (node, note, force) = await ReadAsync(http, "node");
        await nodes.LeaveAsync(node!, note, force, http.RequestAborted);
        return JsonAnswer.Of(new NodesNamedResponse([node!]), StatusCodes.Status202Accepted);
    }

    private static Task<IResult> DownAsync(HttpContext http, NodeService nodes) => DownAllAsync(http, nodes, "node");

    private static Task<IResult> DownUnreachableAsync(HttpContext http, NodeService nodes) => DownAllAsync(http, nodes);

    private static async Task<IResult> DownAllAsync(HttpContext http, NodeService nodes, params string[] fields)
    {
        var (node, note, force) = await ReadAsync(http, fields);
        var downed = await nodes.DownAsync(node, note, force, http.RequestAborted);
        return JsonAnswer.Of(new NodesNamedResponse([.. downed]));
    }

    private static async Task<IResult> HandOverAsync(HttpContext http, NodeService nodes)
    {
        var (_, note, force) = await ReadAsync(http);
        var cluster = await nodes.HandOverAsync(note, force, http.RequestAborted);
        return JsonAnswer.Of(new HandedOverResponse(cluster.SchedulerNode, cluster.Term), StatusCodes.Status202Accepted);
    }

    /// <param name="fields"><c>node</c>, which is then required, or none.</param>
    private static async Task<(string? Node, OperatorNote Note, bool Force)> ReadAsync(HttpContext http, params string[] fields)
    {
        var query = new QueryReader(http.Request, "force");
        var force = query.Flag("force");
        if (query.Refusal is { } refusal) throw new RefusalException(refusal.Kind, refusal.Detail) { Fields = refusal.Fields };
        var (note, body) = await NoteBody.ReadAsync(http.Request, [.. fields, "reason", "by"]);
        if (fields.Length > 0 && body["node"] is null)
            throw RefusalException.Invalid(new Problem("node", "is missing; it is the name of a node as GET /api/nodes lists it", "worker-3"));
        return (body["node"], note, force);
    }
}
