using Dcron.HttpHandlers;

namespace Dcron.Application.Notifications;

/// <summary>Posts webhook notifications with limited concurrency, and retries transient failures.</summary>
public sealed partial class WebhookSender(HttpClient http, TimeProvider clock, ILogger<WebhookSender> log) : IDisposable
{
    /// <summary>How long after the first try a notification is abandoned.</summary>
    public static readonly TimeSpan TriedFor = TimeSpan.FromMinutes(10);

    private const int AtOnce = 16;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim places = new(AtOnce);

    public static HttpClient Client()
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) };
        return new HttpClient(new ConnectionResetHandler(handler)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>Completes when the notification is answered or abandoned. HTTP errors are final, except for 408, 429 and 5xx.</summary>
    /// <param name="beforeRetry">Lets the caller refresh the notification's content.</param>
    public async Task SendAsync(Func<HttpRequestMessage> notice, ExecutionId execution, CancellationToken cancel, Func<Task>? beforeRetry = null)
    {
        var since = clock.GetTimestamp();
        for (var delay = TimeSpan.FromSeconds(1); await TryAsync(notice, execution, cancel) is { } failure; delay = delay * 2 < LongestDelay ? delay * 2 : LongestDelay)
        {
            if (clock.GetElapsedTime(since) + delay > TriedFor)
            {
                GivenUp(log, execution, TriedFor.TotalMinutes, failure);
                return;
            }

            await Task.Delay(delay, clock, cancel);
            if (beforeRetry is not null) await beforeRetry();
        }
    }

    public void Dispose() => places.Dispose();

    // Returns the reason for a retry, or null if none is needed.
    private async Task<string?> TryAsync(Func<HttpRequestMessage> notice, ExecutionId execution, CancellationToken cancel)
    {
        await places.WaitAsync(cancel);
        try
        {
            using var patience = new CancellationTokenSource(AnswerWithin, clock);
            using var both = CancellationTokenSource.CreateLinkedTokenSource(cancel, patience.Token);
            using var request = notice();
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, both.Token);
            var status = (int)answer.StatusCode;
            if (status is >= 500 or 408 or 429) return $"it returned HTTP {status}";
            if (!answer.IsSuccessStatusCode) Refused(log, execution, status);
            return null;
        }
        catch (HttpRequestException e)
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"it timed out after {AnswerWithin.TotalSeconds:0} s";
        }
        finally
        {
            places.Release();
        }
    }

    [LoggerMessage(LogLevel.Warning, "Gave up sending the webhook notification for {Execution} after {Minutes} minutes: {Failure}")]
    private static partial void GivenUp(ILogger log, ExecutionId execution, double minutes, string failure);

    [LoggerMessage(LogLevel.Warning, "The webhook returned HTTP {Status} for {Execution}; the notification will not be retried")]
    private static partial void Refused(ILogger log, ExecutionId execution, int status);
}
