namespace Dcron.Ui.Live;

/// <summary>Notifies components of new read model versions, no faster than they can render.</summary>
internal static class ReadModelWatch
{
    /// <summary>Subscribes until the result is disposed.</summary>
    public static IDisposable Watch(this IJobProjection jobs, Func<Task> changed)
    {
        var ended = new CancellationTokenSource();
        _ = NotifyChangesAsync(jobs, changed, ended.Token);
        return new Subscription(ended);
    }

    public static IDisposable CombineWith(this IDisposable one, IDisposable other) =>
        new CombinedSubscription(one, other);

    private static async Task NotifyChangesAsync(IJobProjection jobs, Func<Task> changed, CancellationToken ended)
    {
        try
        {
            for (var seen = jobs.Current; ; await changed())
                seen = await jobs.WaitForNewerAsync(seen, ended);
        }
        catch (OperationCanceledException)
        {
            // The subscription was disposed.
        }
    }

    private sealed class Subscription(CancellationTokenSource cancellation) : IDisposable
    {
        public void Dispose()
        {
            cancellation.Cancel();
            cancellation.Dispose();
        }
    }

    private sealed class CombinedSubscription(IDisposable first, IDisposable second) : IDisposable
    {
        public void Dispose()
        {
            first.Dispose();
            second.Dispose();
        }
    }
}
