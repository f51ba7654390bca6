using System.Runtime.CompilerServices;
using Dcron.Cli.Api;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Events;

/// <summary>
/// Reads a node's event stream, reconnecting and resuming if the connection breaks. Only the first connection must
/// succeed.
/// </summary>
/// <param name="openStream">Opens the stream after the given event ID, or at the beginning if it is null.</param>
internal sealed class EventFeed(Func<string?, Task<HttpResponseMessage>> openStream, Terminal terminal)
{
    // The server sends a keep-alive line every 15 s.
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(45);

    private string? lastEventId;

    /// <exception cref="Failure">The server rejected the request, or the first connection failed.</exception>
    public async IAsyncEnumerable<JsonElement> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var backoff = RetryWhileUnavailable.CreateBackoff();
        for (var first = true; ; first = false)
        {
            using var response = await OpenAsync(first);
            if (response is not null)
            {
                backoff.Clear();
                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
                while (await ReadEventAsync(lines, cancel) is { } next)
                    yield return next;
                terminal.PrintNote("Connection lost. Reconnecting.");
            }

            await backoff.WaitAsync(terminal.Clock, cancel);
        }
    }

    // Returns null if the server is unreachable during a reconnect.
    private async Task<HttpResponseMessage?> OpenAsync(bool first)
    {
        try
        {
            return await openStream(lastEventId);
        }
        catch (Failure failure) when (!first && failure.ExitCode == ExitCode.Unreachable)
        {
            return null;
        }
    }

    // Returns null at the end of the stream.
    private async Task<JsonElement?> ReadEventAsync(StreamReader lines, CancellationToken cancel)
    {
        var data = "";
        var id = lastEventId;
        while (await ReadLineAsync(lines, cancel) is { } line)
        {
            if (line.StartsWith("id: ", StringComparison.Ordinal))
                id = line[4..];
            else if (line.StartsWith("data: ", StringComparison.Ordinal))
                data = line[6..];
            else if (line.Length == 0)
            {
                // Record the ID only once the event is complete, so that an event that is cut off is requested again
                // after reconnecting.
                lastEventId = id;
                if (data.Length > 0)
                    return JsonElement.Parse(data);
            }
        }

        return null;
    }

    private async Task<string?> ReadLineAsync(StreamReader lines, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(IdleTimeout, terminal.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            return await lines.ReadLineAsync(either.Token);
        }
        catch (Exception e)
            when (e is IOException or HttpRequestException or OperationCanceledException
                && !cancel.IsCancellationRequested
            )
        {
            return null;
        }
    }
}
