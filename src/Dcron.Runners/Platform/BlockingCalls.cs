namespace Dcron.Runners.Platform;

/// <summary>Runs calls that cannot be canceled and may never return, such as a lookup on an unresponsive NFS mount or
/// LDAP server. They run outside the thread pool, so a blocked call delays no other job and a stopped attempt can
/// abandon it.</summary>
public static class BlockingCalls
{
    /// <summary>How long a call may continue after its attempt was stopped.</summary>
    public static readonly TimeSpan StopGracePeriod = TimeSpan.FromSeconds(1);

    /// <summary>Limit per job. Each abandoned call holds a thread, so a frequent job could otherwise exhaust the node's
    /// threads.</summary>
    public const int MaxAbandonedCallsPerJob = 8;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private static readonly ConcurrentDictionary<Task, JobId> AbandonedCalls = [];
    private static readonly Queue<Action> QueuedCalls = new();
    private static int idleThreads;

    /// <exception cref="CannotStartException">The call was abandoned, or too many of this job's calls are still
    /// blocked.</exception>
    public static async Task<T> RunAsync<T>(JobId job, TimeProvider clock, Func<T> call, CancellationToken stop)
    {
        if (!AbandonedCalls.IsEmpty && AbandonedCalls.Count(one => one.Value == job) >= MaxAbandonedCallsPerJob)
            throw new CannotStartException(
                "earlier attempts of this job are still blocked; check the file systems and the account that it uses"
            );

        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(() =>
        {
            try
            {
                result.SetResult(call());
            }
            catch (Exception fault)
            {
                result.SetException(fault);
            }
        });
        if (await result.Task.CompletesWithinGracePeriodAsync(StopGracePeriod, clock, stop))
            return await result.Task;

        AbandonedCalls[result.Task] = job;
        _ = result.Task.ContinueWith(ended => AbandonedCalls.TryRemove(ended, out _), TaskScheduler.Default);
        throw new CannotStartException("a file system or the account database did not respond");
    }

    /// <summary>
    /// Waits for the task, but at most <paramref name="grace"/> after <paramref name="stop"/>. Returns whether it has
    /// ended.
    /// </summary>
    public static async Task<bool> CompletesWithinGracePeriodAsync(
        this Task task,
        TimeSpan grace,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        await task.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await task.WaitAsync(grace, clock, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (task.IsCompleted)
            return true;
        _ = task.ContinueWith(
            static late => late.Exception,
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default
        );
        return false;
    }

    /// <summary>Runs a fire-and-forget call, which must not throw.</summary>
    internal static void Enqueue(Action call)
    {
        lock (QueuedCalls)
        {
            QueuedCalls.Enqueue(call);
            if (QueuedCalls.Count <= idleThreads)
            {
                Monitor.Pulse(QueuedCalls);
                return;
            }
        }

        new Thread(RunWorker) { IsBackground = true, Name = "dcron set-up" }.UnsafeStart();
    }

    private static void RunWorker()
    {
        while (WaitForNextCall() is { } call)
            call();
    }

    private static Action? WaitForNextCall()
    {
        lock (QueuedCalls)
        {
            while (QueuedCalls.Count == 0)
            {
                idleThreads++;
                var woken = Monitor.Wait(QueuedCalls, IdleTimeout);
                idleThreads--;
                if (!woken && QueuedCalls.Count == 0)
                    return null;
            }

            return QueuedCalls.Dequeue();
        }
    }
}
