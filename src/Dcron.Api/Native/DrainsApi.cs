using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

internal static class DrainsApi
{
    private static readonly TimeSpan MaxWaitForDrain = TimeSpan.FromHours(24);

    public static async Task<IResult> DrainAsync(
        HttpContext http,
        string name,
        NodeService nodes,
        TimeProvider clock,
        IHostApplicationLifetime lifetime
    )
    {
        var query = new QueryReader(http.Request, "wait");
        var wait = query.GetDurationUpTo("wait", MaxWaitForDrain);
        if (query.ValidationError is { } refusal)
            return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by");

        // The drained node may be this one. Stop waiting on shutdown, so as not to delay it.
        var cancel = http.RequestAborted;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, lifetime.ApplicationStopping);
        var until = clock.GetUtcNow() + wait;
        var (answer, tied) = await nodes.DrainAsync(name, note, cancel);
        var left = await nodes.WaitForAttemptsToEndAsync(name, until, stop.Token);
        return JsonReply.Create(
            new NodeDrainedResponse(
                name,
                answer.Change.ToApiName(),
                answer.Drain?.ToResponse(),
                left?.Running,
                left?.Queued,
                left?.Armed,
                left is { IsEmpty: true },
                tied?.ToNameArray()
            )
        );
    }

    public static async Task<IResult> UndrainAsync(HttpContext http, string name, NodeService nodes)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var answer = await nodes.UndrainAsync(name, http.RequestAborted);
        return JsonReply.Create(new NodeUndrainedResponse(name, answer.Change.ToApiName()));
    }
}
