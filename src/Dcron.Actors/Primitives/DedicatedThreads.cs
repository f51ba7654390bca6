using Akka.Dispatch;

namespace Dcron.Actors.Primitives;

/// <summary>The executor of the dispatchers that carry heartbeats. Its threads sleep as soon as they have no work.
/// Those of Akka's fork-join executor first yield the processor many times, which doubles their CPU time on an idle
/// cluster node.</summary>
internal sealed class DedicatedThreads(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id)
    {
        var threadType = Config.GetString("dedicated-thread-pool.threadtype", "");
        var isBackground = !threadType.Equals("foreground", StringComparison.OrdinalIgnoreCase);
        var threads = Config.GetInt("dedicated-thread-pool.thread-count", 1);
        return new Pool(id, threads, isBackground, Prerequisites.EventStream);
    }

    private sealed class Pool : ExecutorService
    {
        private readonly Queue<IRunnable> taskQueue = new();
        private readonly EventStream log;
        private bool isShutDown;

        public Pool(string id, int threads, bool isBackground, EventStream log)
            : base(id)
        {
            this.log = log;
            for (var i = 0; i < threads; i++)
                new Thread(RunWorkerLoop) { IsBackground = isBackground, Name = id }.UnsafeStart();
        }

        public override void Execute(IRunnable run)
        {
            lock (taskQueue)
            {
                if (isShutDown)
                    throw new RejectedExecutionException($"The dispatcher {Id} has shut down.");
                taskQueue.Enqueue(run);
                Monitor.Pulse(taskQueue);
            }
        }

        public override void Shutdown()
        {
            lock (taskQueue)
            {
                isShutDown = true;
                Monitor.PulseAll(taskQueue);
            }
        }

        private void RunWorkerLoop()
        {
            while (WaitForNextTask() is { } run)
            {
                try
                {
                    run.Run();
                }
                catch (Exception e)
                {
                    // Log the exception, because an unhandled one would end the process.
                    log.Publish(new Error(e, Id, typeof(DedicatedThreads), $"A task of the dispatcher {Id} failed."));
                }
            }
        }

        private IRunnable? WaitForNextTask()
        {
            lock (taskQueue)
            {
                while (taskQueue.Count == 0 && !isShutDown)
                    Monitor.Wait(taskQueue);
                return taskQueue.TryDequeue(out var run) ? run : null;
            }
        }
    }
}
