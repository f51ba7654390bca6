using System.Threading.Channels;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Settings;

namespace Dcron.Actors;

/// <summary>Starts the actors for a node's per-node crontab lines, in a separate actor system that needs no cluster,
/// store or certificate.</summary>
public static class CrontabHosting
{
    private const string StuckScanMessage =
        "Reading the crontabs hangs, so changes have no effect. Check their file system and the user database";
    private const string FailedScanMessage =
        "The watched crontabs cannot be read, so changes have no effect. See the node's log";

    private static readonly TimeSpan StuckScanThreshold = TimeSpan.FromSeconds(30);

    /// <param name="folder">The directory for the planner's and the executor's files.</param>
    /// <param name="watch">Called once this process owns the directory.</param>
    public static AkkaConfigurationBuilder WithLocalJobs(
        this AkkaConfigurationBuilder builder,
        DcronSettings settings,
        NodeCrontabs crontabs,
        string folder,
        Func<ICrontabWatcher> watch,
        TimeProvider clock
    ) =>
        builder
            .AddHocon("akka { actor.provider = local, extensions = [] }", HoconAddMode.Prepend)
            .AddHocon(ShutdownDrain.CreateShutdownConfig(settings), HoconAddMode.Prepend)
            .WithActors(
                (system, registry) =>
                {
                    var own = WithLocalPaths(settings, folder);
                    var store = OpenStore(folder, own.DiskFailureFallback!, system.Log);
                    system.RegisterOnTermination(store.Dispose);
                    var self = new Incarnation(Random.Shared.NextInt64(1, long.MaxValue));
                    var node = new NodeInfo(settings.NodeName, self, ImmutableSortedDictionary<string, string>.Empty);
                    var boot = BootId.GetCurrent(clock, new BootClock());
                    crontabs.Planner = system.ActorOf(
                        Props.Create(() => new LocalPlannerActor(settings, node, crontabs, store, boot, clock)),
                        "planner"
                    );
                    // Local jobs never move to another node, so they need no fencing and no short lease.
                    var executorSettings = own with { IsOnlyScheduler = true, LeaseDuration = TimeSpan.FromDays(1) };
                    StartExecutor(system, executorSettings, self, crontabs, clock);
                    _ = Task.Run(() => RunScanLoopAsync(watch, crontabs, system, clock));
                }
            );

    /// <summary>Releases the shims of a node that no longer watches crontabs, which would otherwise wait for the node
    /// forever.</summary>
    /// <returns>Whether any shim was released.</returns>
    public static bool ReleaseLocalShims(DcronSettings settings, string folder)
    {
        if (!Directory.Exists(folder))
            return false;
        var released = 0;
        LocalStore.TryFileOperation(() =>
        {
            using var ownership = LocalStore.AcquireLock(folder);
            var own = WithLocalPaths(settings, folder);
            string?[] folders = [own.DiskFailureFallback!.FindExistingPath(), own.ShimFolder];
            released = folders.OfType<string>().Sum(Shims.ReleaseAll);
        });
        return released > 0;
    }

    private static DcronSettings WithLocalPaths(DcronSettings settings, string folder) =>
        settings with
        {
            StartLedgerPath = Path.Combine(folder, "local.starts"),
            DiskFailureFallback = new FallbackFolder(folder),
        };

    private static LocalStore OpenStore(string folder, FallbackFolder fallback, ILoggingAdapter log)
    {
        try
        {
            return new LocalStore(folder, fallback, text => log.Warning("{0}", text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"Cannot open {folder}: {e.Message} "
                    + "Check that no node with the same name and dcron.data-dir is already running, and that this user can write there."
            );
        }
    }

    private static void StartExecutor(
        ActorSystem system,
        DcronSettings settings,
        Incarnation self,
        NodeCrontabs crontabs,
        TimeProvider clock
    )
    {
        try
        {
            var peers = new LocalPeers(crontabs.Planner);
            DcronHosting.StartExecutor(system, settings, self, peers, traces: null, clock, crontabs);
        }
        catch (StartLedgerException e) when (settings.StartLedgerPath is not null)
        {
            system.Log.Warning(
                "Crontab lines run without a start ledger, so their commands will not survive a restart: {0}",
                e.InnerException?.Message
            );
            StartExecutor(system, settings with { StartLedgerPath = null }, self, crontabs, clock);
        }
    }

    internal static async Task RunScanLoopAsync(
        Func<ICrontabWatcher> watch,
        NodeCrontabs crontabs,
        ActorSystem system,
        TimeProvider clock
    )
    {
        ICrontabWatcher? watcher = null;
        var ticks = Channel.CreateBounded<bool>(capacity: 1);
        using var timer = clock.CreateTickTimer(() => ticks.Writer.TryWrite(true));
        system.RegisterOnTermination(() => ticks.Writer.TryComplete());
        do
        {
            try
            {
                TimerCallback reportStuck = _ => crontabs.ScanProblem = StuckScanMessage;
                using var stuck = clock.CreateTimer(reportStuck, null, StuckScanThreshold, Timeout.InfiniteTimeSpan);
                if ((watcher ??= watch()).Scan() is { } scan)
                    crontabs.PublishScan(scan);
                crontabs.ScanProblem = null;
            }
            catch (Exception e)
            {
                const string CannotRead =
                    "Cannot read the watched crontabs. The last lines that were read keep running.";
                if (crontabs.ScanProblem is null)
                    system.Log.Error(e, CannotRead);
                crontabs.ScanProblem = FailedScanMessage;
            }
        } while (await ticks.Reader.WaitToReadAsync() && ticks.Reader.TryRead(out _));
        watcher?.Dispose();
    }
}
