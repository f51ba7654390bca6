using System.Text;
using Dcron.Application.Events;

namespace Dcron.Api.Native;

/// <summary>Streams server-sent events to one client until it disconnects or the node stops. It resumes after <c>Last-Event-ID</c> if the ring buffer still has the later events. Otherwise a <c>missed</c> event tells the client to reload its state.</summary>
/// <param name="seen">Null if the client may see all jobs.</param>
internal sealed class EventStream(UpdateRing ring, TimeProvider clock, EventFilter filter, VisibleUpdates? seen, CancellationToken stopping) : IResult
{
    /// <summary>Interval of keep-alive lines on an idle stream, so that both ends and any proxy see a live connection.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(15);

    // Updates arrive in bursts. Batching them saves packets.
    private static readonly TimeSpan Gather = TimeSpan.FromMilliseconds(20);

    private const int MaxAtOnce = 500;

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(httpContext.RequestAborted, stopping);
        var response = httpContext.Response;
        response.ContentType = "text/event-stream";
        response.Headers["X-Accel-Buffering"] = "no"; // Disables nginx buffering.
        try
        {
            var (place, missed) = Begin(httpContext.Request);
            await WriteAsync(response, "retry: 1000\n: events of dcron\n\n", ended.Token);
            await SendAsync(response, place, missed, ended.Token);
        }
        catch (OperationCanceledException) when (ended.IsCancellationRequested)
        {
            // The client disconnected or the node is stopping. The stream always ends this way.
        }
    }

    private (long Place, bool Missed) Begin(HttpRequest request)
    {
        var last = request.Headers["Last-Event-ID"].ToString();
        if (last.Length == 0) return (ring.Last, false);
        return EventPlace.Read(ring.Generation, last) is { } number && number <= ring.Last ? (number, false) : (ring.Last, true);
    }

    private async Task SendAsync(HttpResponse response, long place, bool missed, CancellationToken ended)
    {
        var wrote = clock.GetTimestamp();
        while (true)
        {
            var found = ring.After(place, MaxAtOnce, out var gap, out var changed);
            if (found.Count > 0) place = found[^1].Number;
            if (Text(seen is null ? found : await seen.PickAsync(found, ended), place, missed || gap) is { Length: > 0 } text)
            {
                await WriteAsync(response, text, ended);
                wrote = clock.GetTimestamp();
            }

            missed = false;
            if (found.Count == MaxAtOnce && clock.GetElapsedTime(wrote) < Heartbeat) continue;
            // Filtered-out events do not postpone the heartbeat, because this client never receives them.
            var quiet = Heartbeat - clock.GetElapsedTime(wrote);
            if (quiet > TimeSpan.Zero && await HappensAsync(changed, quiet, ended))
            {
                await Task.Delay(Gather, clock, ended);
                continue;
            }

            await WriteAsync(response, ": still here\n\n", ended);
            wrote = clock.GetTimestamp();
        }
    }

    // Returns false on timeout.
    private async Task<bool> HappensAsync(Task changed, TimeSpan within, CancellationToken ended)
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

    private string Text(IReadOnlyList<NumberedUpdate> found, long place, bool missed)
    {
        var text = new StringBuilder();
        if (missed)
            text.Append("event: missed\nid: ").Append(EventPlace.Write(ring.Generation, found.Count > 0 ? found[0].Number - 1 : place))
                .Append("\ndata: {\"type\":\"missed\"}\n\n");
        foreach (var one in found)
        {
            if (!filter.Takes(one)) continue;
            text.Append("event: ").Append(UpdateJson.TypeOf(one.Update)).Append("\nid: ").Append(EventPlace.Write(ring.Generation, one.Number))
                .Append("\ndata: ").Append(one.Json).Append("\n\n");
        }

        return text.ToString();
    }

    private static async Task WriteAsync(HttpResponse response, string text, CancellationToken ended)
    {
        await response.WriteAsync(text, ended);
        await response.Body.FlushAsync(ended);
    }
}
