namespace Dcron.Runners.Platform;

/// <summary>Timeouts that count timer ticks. A pause of the process or machine counts as only one tick, so it does not
/// use up the timeout.</summary>
internal static class CountedTimeouts
{
    private const int Ticks = 20;

    /// <summary>Completes when the task ends, even with an error, or when the timeout expires.</summary>
    public static async Task WaitCountedAsync(this Task task, TimeSpan timeout, TimeProvider clock)
    {
        if (task.IsCompleted)
            return;
        var left = Ticks;
        var expired = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var timer = clock.CreateTimer(_ => Count(), null, timeout / Ticks, timeout / Ticks);
        await Task.WhenAny(task, expired.Task);

        void Count()
        {
            if (Interlocked.Decrement(ref left) == 0)
                expired.SetResult();
        }
    }
}
