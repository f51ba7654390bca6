using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Dcron.Actors;
using Dcron.Actors.Executor;
using Dcron.Actors.Links.Uplinks;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Core.Links;
using Dcron.Node.Configuration;
using Dcron.Runners;
using Dcron.Runners.Platform;

namespace Dcron.Benchmarks;

/// <summary>Simulates many linked executors in one child process. Each has the real actors and its own connections, but
/// no start ledger file and no port.</summary>
internal sealed class SimulatedExecutors(NodeUnderTest seedNode, int firstExecutorNumber, int executorCount)
    : IDisposable
{
    public const string ChildProcessCommand = "as-crowd";
    public const int PoolCount = 10;

    private readonly Process process = Process.Start(
        new ProcessStartInfo(
            "dotnet",
            [
                typeof(SimulatedExecutors).Assembly.Location,
                ChildProcessCommand,
                $"{firstExecutorNumber}",
                $"{executorCount}",
                $"akka.cluster.seed-nodes={seedNode.Address}",
                .. seedNode.Settings,
            ]
        )
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            // Minimize the process's CPU use, because real executors would run on other machines.
            Environment =
            {
                ["DOTNET_EnableWriteXorExecute"] = "0",
                ["DOTNET_HillClimbing_Disable"] = "1",
                ["DOTNET_GCgen0size"] = "10000000",
                ["DOTNET_TieredPGO"] = "0",
                ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
            },
        }
    )!;

    public int ProcessId => process.Id;

    /// <summary>Waits until every executor has received a scheduler's hello message.</summary>
    public async Task WaitForAllHellosAsync()
    {
        using var timeout = new CancellationTokenSource(Schedulers.WaitTimeout, TimeProvider.System);
        var line = await process.StandardOutput.ReadLineAsync(timeout.Token);
        if (line is not "")
            throw new BenchException(line ?? "a crowd has ended");
    }

    /// <summary>Discards the hello messages received so far, so that the next wait detects a new scheduler.</summary>
    public Task ResetHellosAsync() => process.StandardInput.WriteLineAsync();

    public void Dispose()
    {
        process.Kill();
        process.WaitForExit();
        process.Dispose();
    }

    /// <summary>The child process's entry point. Returns when standard input closes.</summary>
    public static int RunChildProcess(int first, int count, string[] set)
    {
        var config = NodeConfig.Load(["executor.conf"], set, new Hashtable());
        var system = ActorSystem.Create(
            "dcron",
            ConfigurationFactory
                .ParseString("akka { actor.provider = local, extensions = [], loglevel = ERROR }")
                .WithFallback(config.Hocon)
        );
        var common = DcronSettings.FromConfig(config.Hocon) with { StartLedgerPath = null };
        var greeted = new ConcurrentDictionary<int, bool>();
        var missing = count;
        var executorClock = new ThreadlessClock();
        foreach (var number in Enumerable.Range(first, count))
        {
            var settings = common with { NodeName = $"worker-{number:00000}" };
            var peers = new LinkedPeers();
            var clock = TimeProvider.System;
            var self = LinkHosting.CreateLinkedNodeIdentity(
                settings,
                config.Tags.Add("pool", $"p{number % PoolCount}").Add("rack", $"r{number / 40}")
            );
            // Reading /proc once a second for every executor would take a third of a core.
            var runners = new RunnerSet(new NoopRunner()) { MeasureOpenFiles = _ => null };
            var executor = system.ActorOf(
                Props.Create(() =>
                    new ExecutorActor(
                        settings,
                        self.Process,
                        peers,
                        runners,
                        executorClock,
                        new BootClock(),
                        null,
                        null
                    )
                )
            );
            var uplink = new UplinkDependencies(
                executor,
                peers,
                () => RecordHello(number),
                _ => Console.WriteLine($"{self.Name} was downed"),
                _ => { }
            );
            system.ActorOf(
                Props.Create<UplinkActor>(new ClusterContact(config.Seeds), new LinkCall(self, 0, 0), uplink, clock)
            );
        }

        while (Console.ReadLine() is not null)
        {
            missing = count;
            greeted.Clear();
        }

        return 0;

        void RecordHello(int number)
        {
            if (greeted.TryAdd(number, true) && Interlocked.Decrement(ref missing) == 0)
                Console.WriteLine();
        }
    }

    /// <summary>With the system clock, each executor would have its own timer thread. Thousands of those starve the
    /// scheduler nodes of CPU.</summary>
    private sealed class ThreadlessClock : TimeProvider;
}
