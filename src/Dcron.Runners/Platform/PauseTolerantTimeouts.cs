namespace Dcron.Runners.Platform;

/// <summary>Timeouts that count timer ticks. A pause of the process or machine counts as only one tick, so it does not
/// use up the timeout.</summary>
internal static class PauseTolerantTimeouts
{
    private const int TicksPerTimeout = 20;

    /// <summary>Completes when the task ends, even with an error, or when the timeout expires.</summary>
    public static async Task WaitWithPauseTolerantTimeoutAsync(this Task task, TimeSpan timeout, TimeProvider clock)
    {
        if (task.IsCompleted)
            return;
        var left = TicksPerTimeout;
        var expired = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var timer = clock.CreateTimer(_ => Count(), null, timeout / TicksPerTimeout, timeout / TicksPerTimeout);
        await Task.WhenAny(task, expired.Task);

        void Count()
        {
            if (Interlocked.Decrement(ref left) == 0)
                expired.SetResult();
        }
    }
}
