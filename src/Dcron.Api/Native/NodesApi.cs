using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Contracts.Errors;
using Dcron.Core.Identity;
using Dcron.Core.Nodes;

namespace Dcron.Api.Native;

/// <summary>The nodes, as the node asked sees them. All views answer without a scheduler.</summary>
internal static class NodesApi
{
    private static readonly Parameter[] Filters =
    [
        Parameter.OfText("q", "Only with all of these words, in any case, in the name, the address, the version or the tags.", "eu"),
        Parameter.OfText("tag", "Only with this tag: `name=value`, `name` for any value, `name=` for none. May be given more than once.", "dc=eu"),
        Parameter.Word("role", "Only with this role.", NodeRoles.All),
        Parameter.Word("status", "Only those that are so. `warned`: it has a `warning`; `busy`: something runs there.", NodeQuery.Statuses),
    ];

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/nodes", ListAsync).Needs(Right.See)
            .Describe("listNodes", "The nodes by name, as the node that is asked sees them. It answers without a scheduler.")
            .Takes(Filters)
            .AnswersList("Node");
        api.MapGet("/node-groups", GroupAsync).Needs(Right.See)
            .Describe("groupNodes", "The nodes counted together by the values of a tag.")
            .Takes([Parameter.OfText("by", "The name of the tag.", "dc") with { Required = true }, .. Filters])
            .AnswersList("NodeGroup");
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
        var query = new QueryReader(http.Request, repeatable: ["tag"], "q", "role", "status");
        var wanted = Read(query, http.Request);
        if (query.Refusal is { } refusal) return refusal;
        return JsonAnswer.List(wanted.Select(await client.ListNodesAsync(http.RequestAborted)).Select(node => node.ToResponse()));
    }

    private static async Task<IResult> GroupAsync(HttpContext http, IDcronClient client)
    {
        var query = new QueryReader(http.Request, repeatable: ["tag"], "q", "role", "status", "by");
        var (wanted, by) = (Read(query, http.Request), query.RequiredText("by", "dc"));
        if (query.Refusal is { } refusal) return refusal;
        var found = wanted.Select(await client.ListNodesAsync(http.RequestAborted));
        return JsonAnswer.List(NodeGroup.By(by, found).Select(group => group.ToResponse()));
    }

    private static NodeQuery Read(QueryReader query, HttpRequest request) =>
        new(query.Text("q"), [.. request.Query["tag"].OfType<string>()], query.Word("role", NodeRoles.All), query.Word("status", NodeQuery.Statuses));

    private static async Task<IResult> ShowAsync(HttpContext http, string name, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var node = (await client.ListNodesAsync(http.RequestAborted)).Named(name);
        var attempts = await client.ShowAttemptsAsync(name, http.RequestAborted);
        return JsonAnswer.Of(node.ToResponse(attempts));
    }
}
