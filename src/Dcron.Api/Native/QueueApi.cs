using Dcron.Api.Description;
using Dcron.Api.Http;

namespace Dcron.Api.Native;

/// <summary>Shows the concurrency limits and the executions that are waiting for a slot.</summary>
internal static class QueueApi
{
    public static void Map(IEndpointRouteBuilder api) =>
        api.MapGet("/queue", ShowAsync)
            .Needs(Right.See)
            .Describe(
                "showQueue",
                "Returns the concurrency limits and the executions that are waiting for a slot, in queue order."
            )
            .WithParameters(Parameter.Limit)
            .Returns(200, "Queue");

    private static async Task<IResult> ShowAsync(HttpContext http, IDcronClient client)
    {
        var query = new QueryReader(http.Request, "limit");
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        if (query.ValidationError is { } refusal)
            return refusal;
        var queue = await client.GetQueueAsync(limit, http.RequestAborted);
        var limits = queue.Limits.Select(one => new QueueLimit(one.Name, one.Max, one.Taken, one.Waiting));
        var waiting = queue.Waiting.Select(one => new QueueItem(
            one.Position,
            $"{one.Execution}",
            one.Execution.Job.Value,
            one.Priority,
            one.Since,
            one.Reason
        ));
        return JsonReply.CreateStreamed(new QueueResponse([.. limits], [.. waiting], Next: null));
    }
}
