using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Settings;
using Dcron.Core.Nodes;
using Dcron.Runners.Crontabs;
using Dcron.Runners.Platform;

namespace Dcron.Benchmarks;

/// <summary>The watcher, local planner and local executor of a <see cref="SimulatedNode"/>.</summary>
internal sealed class SimulatedCrontab : IDisposable
{
    public const string FileName = "crontab";

    private static readonly ConcurrentDictionary<string, IActorRef> LocalExecutors = new();

    private readonly ActorSystem system;
    private readonly LocalStore store;
    private readonly CrontabWatcher watcher;

    public SimulatedCrontab(ActorSystem system, DcronSettings settings, string sharedFolder, SimulatedShell shell)
    {
        this.system = system;
        var folder = Path.Combine(sharedFolder, settings.NodeName);
        var clock = SimulatedNode.Clock;
        var self = new Incarnation(Random.Shared.NextInt64(1, long.MaxValue));
        var node = new NodeInfo(settings.NodeName, self, ImmutableSortedDictionary<string, string>.Empty);
        store = new LocalStore(folder, new FallbackFolder(folder), Console.Error.WriteLine);
        Shared = new NodeCrontabs { Settings = new() { StandaloneCrontabPath = Path.Combine(sharedFolder, FileName) } };
        Shared.Planner = system.ActorOf(
            Props.Create<LocalPlannerActor>(settings, node, Shared, store, "boot", clock),
            node.Name
        );
        var alone = settings with { IsOnlyScheduler = true, LeaseDuration = TimeSpan.FromDays(1) };
        LocalExecutors[node.Name] = SimulatedNode.StartExecutor(
            system,
            alone,
            self,
            new LocalPeers(Shared.Planner),
            shell,
            Shared
        );
        watcher = new CrontabWatcher(Shared.Settings, node.Name, folder, clock);
        Scan();
    }

    public NodeCrontabs Shared { get; }

    public static void StartRouter(ActorSystem system) =>
        system.ActorOf(Props.Create(() => new LocalExecutorRouter()), ClusterPeers.ExecutorName);

    public void Scan()
    {
        if (watcher.Scan() is { } scan)
            Shared.PublishScan(scan);
    }

    public void Dispose()
    {
        system.Stop(Shared.Planner);
        if (LocalExecutors.TryRemove(Shared.Planner.Path.Name, out var executor))
            system.Stop(executor);
        watcher.Dispose();
        store.Dispose();
        Shared.Dispose();
    }

    /// <summary>All planners use the same path for their executor. The sender's path tells their nodes apart.</summary>
    private sealed class LocalExecutorRouter : UntypedActor
    {
        protected override void OnReceive(object message) =>
            LocalExecutors.GetValueOrDefault(Sender.Path.Elements[1])?.Forward(message);
    }
}
