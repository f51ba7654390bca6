using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Contracts.Errors;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Api.Native;

/// <summary>Nodes taken out of work and given back.</summary>
internal static class DrainsApi
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(24);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(500);

    public static async Task<IResult> DrainAsync(HttpContext http, string name, IDcronClient client, IJobProjection jobs, TimeProvider clock, IHostApplicationLifetime lifetime)
    {
        var query = new QueryReader(http.Request, "wait");
        var wait = query.DurationUpTo("wait", LongestWait);
        if (query.Refusal is { } refusal) return refusal;
        var body = await ReasonBody.ReadAsync(http.Request);
        if (body.Refusal is { } badBody) return badBody;
        var nodes = await client.ListNodesAsync(http.RequestAborted);
        if (nodes.FirstOrDefault(n => n.Name == name) is not { } node) return NodesApi.NotFound(name, nodes);
        if (!node.Roles.Contains(NodeRoles.Executor)) return new ApiProblem(ProblemKind.ClusterRefused, $"Node '{name}' has no role executor: it runs no work that could be drained.");

        // This node may be the one that is to stop: it does not wait for whoever waits.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        var until = clock.GetUtcNow() + wait;
        var answer = await client.DrainNodeAsync(new DrainNode(name, body.Reason, body.By), http.RequestAborted);
        var tied = jobs.Current is { Complete: true } all ? TiedJobs.To(node, nodes, all.Jobs) : null;
        var left = await client.ShowAttemptsAsync(name, http.RequestAborted);
        while (left is not { IsEmpty: true } && clock.GetUtcNow() < until)
        {
            await Task.Delay(LookEvery, clock, stop.Token);
            left = await client.ShowAttemptsAsync(name, http.RequestAborted);
        }

        return new JsonAnswer(StatusCodes.Status200OK, json => Write(json, name, answer, left, tied));
    }

    public static async Task<IResult> UndrainAsync(HttpContext http, string name, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        var answer = await client.UndrainNodeAsync(name, http.RequestAborted);
        // One that is away may be given back too, and repeating it is no fault.
        if (answer.Drain is null && await client.ListNodesAsync(http.RequestAborted) is var nodes && nodes.All(n => n.Name != name)) return NodesApi.NotFound(name, nodes);
        return new JsonAnswer(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteString("node"u8, name);
            json.WriteString("change"u8, ViewJsonPauses.Word(answer.Change));
            json.WriteEndObject();
        });
    }

    private static void Write(Utf8JsonWriter json, string name, DrainAnswer answer, NodeAttempts? left, IReadOnlyList<JobId>? tied)
    {
        json.WriteStartObject();
        json.WriteString("node"u8, name);
        json.WriteString("change"u8, ViewJsonPauses.Word(answer.Change));
        json.WritePropertyName("drained"u8);
        ViewJsonNodes.Write(json, answer.Drain);
        ViewJsonNodes.WriteCount(json, "running"u8, left?.Running);
        ViewJsonNodes.WriteCount(json, "queued"u8, left?.Queued);
        ViewJsonNodes.WriteCount(json, "armed"u8, left?.Armed);
        json.WriteBoolean("empty"u8, left is { IsEmpty: true });
        if (tied is null) json.WriteNull("tiedJobs"u8);
        else ViewJsonJobs.WriteNames(json, "tiedJobs"u8, tied.Select(job => job.Value));
        json.WriteEndObject();
    }
}
