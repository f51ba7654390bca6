namespace Akka.Persistence.Etcd.Snapshot;

/// <summary>Runs tasks with the same name in arrival order, and those with different names concurrently.</summary>
internal sealed class KeyedTaskQueue
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, Queue> queues = [];

    public Task RunAsync(string name, Func<Task> work)
    {
        lock (gate)
        {
            if (!queues.TryGetValue(name, out var queue))
                queues.Add(name, queue = new Queue());
            queue.PendingTaskCount++;
            return queue.LastTask = RunAfterAsync(queue.LastTask, name, queue, work);
        }
    }

    private async Task RunAfterAsync(Task before, string name, Queue queue, Func<Task> work)
    {
        // The previous task's caller handles its failure. Yield, to run the work outside the lock.
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        try
        {
            await work();
        }
        finally
        {
            lock (gate)
                if (--queue.PendingTaskCount == 0)
                    queues.Remove(name);
        }
    }

    private sealed class Queue
    {
        public Task LastTask { get; set; } = Task.CompletedTask;
        public int PendingTaskCount { get; set; }
    }
}
