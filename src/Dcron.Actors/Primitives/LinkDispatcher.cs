using Akka.Configuration;
using Akka.Dispatch;

namespace Dcron.Actors.Primitives;

/// <summary>Queues the work for linked executors, and passes it to the thread pool a few items at a time. A failover
/// wakes thousands of links at once. In the pool's own queue, they would delay the cluster's heartbeats and the store's
/// answers until a healthy node is downed.</summary>
internal sealed class LinkDispatcher(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public const string DispatcherId = "akka.actor.link-dispatcher";

    public static readonly Config Hocon = ConfigurationFactory.ParseString(
        $$"""{{DispatcherId}} { type = Dispatcher, executor = "{{typeof(LinkDispatcher).FullName}}, Dcron.Actors" }"""
    );

    private const int MaxItemsPerTurn = 32;

    private static readonly TaskScheduler Queue = new ConcurrentExclusiveSchedulerPair(
        TaskScheduler.Default,
        Environment.ProcessorCount,
        MaxItemsPerTurn
    ).ConcurrentScheduler;

    public static Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.HideScheduler, Queue);

    public override ExecutorService Produce(string id) => new Service(id);

    private sealed class Service(string id) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) =>
            _ = Task.Factory.StartNew(run.Run, CancellationToken.None, TaskCreationOptions.HideScheduler, Queue);

        // The queue owns no threads.
        public override void Shutdown() { }
    }
}
