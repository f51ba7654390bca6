namespace Dcron.Api.Native;

/// <summary>Streams server-sent events to one client until it disconnects or the node stops. Resumes after
/// <c>Last-Event-ID</c> if the later events are still buffered; otherwise a <c>missed</c> event tells the client to
/// reload.</summary>
/// <param name="visibilityFilter">Null if the client may see all jobs.</param>
internal sealed class EventStream(
    UpdateRing updateBuffer,
    TimeProvider clock,
    EventFilter filter,
    UpdateVisibilityFilter? visibilityFilter,
    CancellationToken shutdownToken
) : IResult
{
    /// <summary>Keep-alive lines stop clients and proxies from closing an idle stream.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(15);

    // Updates arrive in bursts. Batching them saves packets.
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(20);

    private const int MaxBatchSize = 500;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(httpContext.RequestAborted, shutdownToken);
        var response = httpContext.Response;
        response.ContentType = "text/event-stream";
        response.Headers["X-Accel-Buffering"] = "no"; // Disables nginx buffering.
        try
        {
            var (position, missed) = GetStartPosition(httpContext.Request);
            await WriteAndFlushAsync(response, "retry: 1000\n: events of dcron\n\n", ended.Token);
            await SendEventsAsync(response, position, missed, ended.Token);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The client disconnected or the node is stopping. The stream always ends this way.
        }
    }

    private (long Place, bool Missed) GetStartPosition(HttpRequest request)
    {
        var last = request.Headers["Last-Event-ID"].ToString();
        if (last.Length == 0)
            return (updateBuffer.LastSequenceNumber, false);
        return
            EventPosition.ParseOrNull(updateBuffer.Generation, last) is { } number
            && number <= updateBuffer.LastSequenceNumber
            ? (number, false)
            : (updateBuffer.LastSequenceNumber, true);
    }

    private async Task SendEventsAsync(HttpResponse response, long place, bool missed, CancellationToken ended)
    {
        var lastWrite = clock.GetTimestamp();
        while (true)
        {
            var found = updateBuffer.ReadAfter(place, MaxBatchSize, out var gap, out var changed);
            if (found.Count > 0)
                place = found[^1].Number;
            var visible = visibilityFilter is null ? found : await visibilityFilter.FilterAsync(found, ended);
            var text = FormatEvents(visible, place, missed || gap);
            if (text.Length > 0)
            {
                await WriteAndFlushAsync(response, text, ended);
                lastWrite = clock.GetTimestamp();
            }

            missed = false;
            if (found.Count == MaxBatchSize && clock.GetElapsedTime(lastWrite) < HeartbeatInterval)
                continue;
            // Filtered-out events do not postpone the heartbeat, because this client never receives them.
            var untilHeartbeat = HeartbeatInterval - clock.GetElapsedTime(lastWrite);
            if (untilHeartbeat > TimeSpan.Zero && await WaitForUpdateAsync(changed, untilHeartbeat, ended))
            {
                await Task.Delay(BatchDelay, clock, ended);
                continue;
            }

            await WriteAndFlushAsync(response, ": still here\n\n", ended);
            lastWrite = clock.GetTimestamp();
        }
    }

    // Returns false on timeout.
    private async Task<bool> WaitForUpdateAsync(Task changed, TimeSpan within, CancellationToken ended)
    {
        try
        {
            await changed.WaitAsync(within, clock, ended);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private string FormatEvents(IReadOnlyList<NumberedUpdate> found, long place, bool missed)
    {
        var text = new StringBuilder();
        if (missed)
            text.Append("event: missed\nid: ")
                .Append(EventPosition.Format(updateBuffer.Generation, found.Count > 0 ? found[0].Number - 1 : place))
                .Append("\ndata: {\"type\":\"missed\"}\n\n");
        foreach (var one in found)
        {
            if (!filter.Matches(one))
                continue;
            text.Append("event: ")
                .Append(UpdateJson.GetEventTypeName(one.Update))
                .Append("\nid: ")
                .Append(EventPosition.Format(updateBuffer.Generation, one.Number))
                .Append("\ndata: ")
                .Append(one.Json)
                .Append("\n\n");
        }

        return text.ToString();
    }

    private static async Task WriteAndFlushAsync(HttpResponse response, string text, CancellationToken ended)
    {
        await response.WriteAsync(text, ended);
        await response.Body.FlushAsync(ended);
    }
}
