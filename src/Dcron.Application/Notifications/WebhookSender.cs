using Dcron.HttpHandlers;

namespace Dcron.Application.Notifications;

/// <summary>Posts webhook notifications with limited concurrency, and retries transient failures.</summary>
public sealed partial class WebhookSender(HttpClient http, TimeProvider clock, ILogger<WebhookSender> log) : IDisposable
{
    /// <summary>How long after the first try a notification is abandoned.</summary>
    public static readonly TimeSpan MaxRetryDuration = TimeSpan.FromMinutes(10);

    private const int MaxConcurrentRequests = 16;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim requestSlots = new(MaxConcurrentRequests);

    public static HttpClient CreateHttpClient()
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        };
        return new HttpClient(new ConnectionResetHandler(handler)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>
    /// Completes when the notification is answered or abandoned. HTTP errors are final, except for 408, 429 and 5xx.
    /// </summary>
    /// <param name="beforeRetry">Lets the caller refresh the notification's content.</param>
    public async Task SendAsync(
        Func<HttpRequestMessage> createRequest,
        ExecutionId execution,
        CancellationToken cancel,
        Func<Task>? beforeRetry = null
    )
    {
        var since = clock.GetTimestamp();
        var delay = TimeSpan.FromSeconds(1);
        while (await TrySendAsync(createRequest, execution, cancel) is { } failure)
        {
            if (clock.GetElapsedTime(since) + delay > MaxRetryDuration)
            {
                LogRetriesExhausted(log, execution, MaxRetryDuration.TotalMinutes, failure);
                return;
            }

            await Task.Delay(delay, clock, cancel);
            if (beforeRetry is not null)
                await beforeRetry();
            delay = delay * 2 < MaxRetryDelay ? delay * 2 : MaxRetryDelay;
        }
    }

    public void Dispose() => requestSlots.Dispose();

    // Returns the reason for a retry, or null if none is needed.
    private async Task<string?> TrySendAsync(
        Func<HttpRequestMessage> createRequest,
        ExecutionId execution,
        CancellationToken cancel
    )
    {
        await requestSlots.WaitAsync(cancel);
        try
        {
            using var timeout = new CancellationTokenSource(RequestTimeout, clock);
            using var both = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
            using var request = createRequest();
            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, both.Token);
            var status = (int)answer.StatusCode;
            if (status is >= 500 or 408 or 429)
                return $"it returned HTTP {status}";
            if (!answer.IsSuccessStatusCode)
                LogPermanentHttpError(log, execution, status);
            return null;
        }
        catch (HttpRequestException e)
        {
            return e.Message;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"it timed out after {RequestTimeout.TotalSeconds:0} s";
        }
        finally
        {
            requestSlots.Release();
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Gave up sending the webhook notification for {Execution} after {Minutes} minutes: {Failure}"
    )]
    private static partial void LogRetriesExhausted(ILogger log, ExecutionId execution, double minutes, string failure);

    [LoggerMessage(
        LogLevel.Warning,
        "The webhook returned HTTP {Status} for {Execution}; the notification will not be retried"
    )]
    private static partial void LogPermanentHttpError(ILogger log, ExecutionId execution, int status);
}
