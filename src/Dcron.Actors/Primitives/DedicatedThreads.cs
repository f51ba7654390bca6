using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Dcron.Actors.Primitives;

/// <summary>
/// The executor of the dispatchers that carry heartbeats. Its threads sleep as soon as they have no work. Those of
/// Akka's fork-join executor first yield the processor many times, which doubles their CPU time on an idle cluster
/// node.
/// </summary>
internal sealed class DedicatedThreads(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id)
    {
        var isBackground = !Config
            .GetString("dedicated-thread-pool.threadtype", "")
            .Equals("foreground", StringComparison.OrdinalIgnoreCase);
        return new Pool(
            id,
            Config.GetInt("dedicated-thread-pool.thread-count", 1),
            isBackground,
            Prerequisites.EventStream
        );
    }

    private sealed class Pool : ExecutorService
    {
        private readonly Queue<IRunnable> waiting = new();
        private readonly EventStream log;
        private bool isShutDown;

        public Pool(string id, int threads, bool isBackground, EventStream log)
            : base(id)
        {
            this.log = log;
            for (var i = 0; i < threads; i++)
                new Thread(Work) { IsBackground = isBackground, Name = id }.UnsafeStart();
        }

        public override void Execute(IRunnable run)
        {
            lock (waiting)
            {
                if (isShutDown)
                    throw new RejectedExecutionException($"The dispatcher {Id} has shut down.");
                waiting.Enqueue(run);
                Monitor.Pulse(waiting);
            }
        }

        public override void Shutdown()
        {
            lock (waiting)
            {
                isShutDown = true;
                Monitor.PulseAll(waiting);
            }
        }

        private void Work()
        {
            while (WaitForNext() is { } run)
            {
                try
                {
                    run.Run();
                }
                catch (Exception e)
                {
                    // An unhandled exception would end the process.
                    log.Publish(new Error(e, Id, typeof(DedicatedThreads), $"A task of the dispatcher {Id} failed."));
                }
            }
        }

        private IRunnable? WaitForNext()
        {
            lock (waiting)
            {
                while (waiting.Count == 0 && !isShutDown)
                    Monitor.Wait(waiting);
                return waiting.TryDequeue(out var run) ? run : null;
            }
        }
    }
}
