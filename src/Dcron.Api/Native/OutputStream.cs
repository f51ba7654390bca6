namespace Dcron.Api.Native;

/// <summary>Streams an attempt's output as plain text, or as server-sent events if the client accepts them. An event's
/// id is the offset of the next event, so a client can resume from it.</summary>
internal sealed class OutputStream(
    AttemptId attempt,
    IAsyncEnumerable<OutputPart> outputParts,
    TimeProvider clock,
    CancellationToken cancellationToken
) : IResult
{
    private const string EventStreamMediaType = "text/event-stream";

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(15);

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        var accept = httpContext.Request.Headers.Accept.ToString();
        var events = accept.Contains(EventStreamMediaType, StringComparison.OrdinalIgnoreCase);
        await using var reader = outputParts.GetAsyncEnumerator(cancellationToken);
        var next = reader.MoveNextAsync().AsTask();
        try
        {
            SetHeaders(response, events);
            await response.Body.FlushAsync(cancellationToken);
            while (await WaitForNextPartAsync(response, next, events))
            {
                await WriteAndFlushAsync(response, events ? FormatEvent(reader.Current) : FormatText(reader.Current));
                next = reader.MoveNextAsync().AsTask();
            }

            if (events)
                await WriteAndFlushAsync(response, "event: end\ndata: {}\n\n");
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The client disconnected or the node is stopping.
        }
        finally
        {
            // The enumerator cannot be disposed while MoveNextAsync is pending.
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void SetHeaders(HttpResponse response, bool events)
    {
        response.ContentType = events ? EventStreamMediaType : "text/plain; charset=utf-8";
        response.Headers["X-Accel-Buffering"] = "no"; // Disables nginx buffering.
        var node = Uri.EscapeDataString(attempt.Node);
        response.Headers["X-Dcron-Attempt"] = string.Create(CultureInfo.InvariantCulture, $"{node}/{attempt.Number}");
    }

    private async Task<bool> WaitForNextPartAsync(HttpResponse response, Task<bool> next, bool events)
    {
        while (true)
        {
            try
            {
                return await next.WaitAsync(HeartbeatInterval, clock, cancellationToken);
            }
            // Treat only the heartbeat timeout as a keep-alive. Check for a fault, not for completion, because the next
            // part may arrive just as the timeout expires.
            catch (TimeoutException) when (!next.IsFaulted)
            {
                if (events)
                    await WriteAndFlushAsync(response, ": still here\n\n");
            }
        }
    }

    private static string FormatText(OutputPart part) =>
        part.Skipped > 0 ? RecordedOutput.FormatTruncationMarker(part.Skipped) + part.Text : part.Text;

    private static string FormatEvent(OutputPart part)
    {
        var output = new OutputEvent(part.Offset, part.Skipped, part.Text);
        var data = JsonSerializer.Serialize(output, ApiJson.Writer<OutputEvent>());
        return string.Create(CultureInfo.InvariantCulture, $"event: output\nid: {part.Next}\ndata: {data}\n\n");
    }

    private async Task WriteAndFlushAsync(HttpResponse response, string text)
    {
        await response.WriteAsync(text, cancellationToken);
        await response.Body.FlushAsync(cancellationToken);
    }
}
