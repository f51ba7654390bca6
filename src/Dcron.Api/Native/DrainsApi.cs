using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Nodes;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Api.Native;

/// <summary>Nodes taken out of work and given back.</summary>
internal static class DrainsApi
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(24);

    public static async Task<IResult> DrainAsync(HttpContext http, string name, NodeService nodes, TimeProvider clock, IHostApplicationLifetime lifetime)
    {
        var query = new QueryReader(http.Request, "wait");
        var wait = query.DurationUpTo("wait", LongestWait);
        if (query.Refusal is { } refusal) return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by");

        // This node may be the one that is to stop: it does not wait for whoever waits.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        var until = clock.GetUtcNow() + wait;
        var (answer, tied) = await nodes.DrainAsync(name, note, http.RequestAborted);
        var left = await nodes.WaitUntilEmptyAsync(name, until, stop.Token);
        return new JsonAnswer(StatusCodes.Status200OK, json => Write(json, name, answer, left, tied));
    }

    public static async Task<IResult> UndrainAsync(HttpContext http, string name, NodeService nodes)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        var answer = await nodes.UndrainAsync(name, http.RequestAborted);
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
