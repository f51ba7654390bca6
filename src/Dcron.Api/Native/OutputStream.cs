using System.Globalization;
using System.Text.Json;
using Dcron.Core.Executions;

namespace Dcron.Api.Native;

/// <summary>
/// Streams an attempt's output as plain text, or as server-sent events if the client accepts them. An event's id is the
/// offset of the next event, so a client can resume from it.
/// </summary>
internal sealed class OutputStream(
    AttemptId attempt,
    IAsyncEnumerable<OutputPart> parts,
    TimeProvider clock,
    CancellationToken ended
) : IResult
{
    private const string EventStreamType = "text/event-stream";

    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        var events = httpContext
            .Request.Headers.Accept.ToString()
            .Contains(EventStreamType, StringComparison.OrdinalIgnoreCase);
        await using var reader = parts.GetAsyncEnumerator(ended);
        var next = reader.MoveNextAsync().AsTask();
        try
        {
            SetHeaders(response, events);
            await response.Body.FlushAsync(ended);
            while (await HasNextAsync(response, next, events))
            {
                await WriteAsync(response, events ? FormatEvent(reader.Current) : FormatText(reader.Current));
                next = reader.MoveNextAsync().AsTask();
            }

            if (events)
                await WriteAsync(response, "event: end\ndata: {}\n\n");
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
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
        response.ContentType = events ? EventStreamType : "text/plain; charset=utf-8";
        response.Headers["X-Accel-Buffering"] = "no"; // Disables nginx buffering.
        response.Headers["X-Dcron-Attempt"] = string.Create(
            CultureInfo.InvariantCulture,
            $"{Uri.EscapeDataString(attempt.Node)}/{attempt.Number}"
        );
    }

    private async Task<bool> HasNextAsync(HttpResponse response, Task<bool> next, bool events)
    {
        while (true)
        {
            try
            {
                return await next.WaitAsync(Heartbeat, clock, ended);
            }
            // The next part may arrive just as the timeout expires.
            catch (TimeoutException) when (!next.IsFaulted)
            {
                if (events)
                    await WriteAsync(response, ": still here\n\n");
            }
        }
    }

    private static string FormatText(OutputPart part) =>
        part.Skipped > 0 ? RecordedOutput.FormatTruncationMarker(part.Skipped) + part.Text : part.Text;

    private static string FormatEvent(OutputPart part)
    {
        var data = JsonSerializer.Serialize(
            new OutputEvent(part.Offset, part.Skipped, part.Text),
            ApiJson.Writer<OutputEvent>()
        );
        return string.Create(CultureInfo.InvariantCulture, $"event: output\nid: {part.Next}\ndata: {data}\n\n");
    }

    private async Task WriteAsync(HttpResponse response, string text)
    {
        await response.WriteAsync(text, ended);
        await response.Body.FlushAsync(ended);
    }
}
