using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Three real nodes (or two) with one store, on loopback.</summary>
public sealed class ThreeNodes : IAsyncDisposable
{
    /// <summary>A short arm-ahead interval, for specs that wait until a new scheduler has planned runs. Specs that
    /// check that a scheduler failure does not delay armed attempts (guarantee P3) need the default.</summary>
    public const string ShortArmAheadSetting = "dcron.scheduler.arm-ahead=3s";

    /// <summary>Longer than <see cref="ShortArmAheadSetting"/>: a run that is due this long after a fault was planned
    /// after it.</summary>
    public static readonly TimeSpan BeyondArmAhead = TimeSpan.FromSeconds(5);

    // On a busy machine, a new scheduler may be slow to find the nodes.
    private const string LongNodeGraceSetting = "dcron.scheduler.no-node-grace=1m";

    private readonly TestNode?[] nodes;

    private ThreeNodes(string directory, int count)
    {
        Directory = directory;
        nodes = new TestNode?[count];
    }

    public string Directory { get; }

    /// <summary>The started nodes, in seed list order.</summary>
    public IReadOnlyList<TestNode> Nodes => [.. nodes.OfType<TestNode>()];

    public string AllLogs => string.Join("\n", Nodes.Select(n => $"===== {n.Name}\n{n.Log}"));

    /// <summary>
    /// Starts three nodes on PostgreSQL, without seeds, and waits until each sees three members up. The first is the
    /// active scheduler.
    /// </summary>
    /// <param name="settings">Additional HOCON for all nodes.</param>
    /// <param name="processes">How many nodes, counted from the first, are separate processes. The others run in the
    /// test process.</param>
    public static Task<ThreeNodes> StartAsync(string connectionString, string settings, int processes) =>
        StartAsync(
            "postgresql.conf",
            $"{ConnectionStringSetting(connectionString)}\n{settings}",
            withSeeds: false,
            [0, 1, 2],
            processes,
            node => node.UntilReadyAsync()
        );

    /// <summary>Starts three processes with the same seed list.</summary>
    /// <param name="order">The start order, as positions in the seed list.</param>
    /// <param name="beforeNext">Awaited after each node starts, before the next one does.</param>
    public static Task<ThreeNodes> StartAsync(
        string connectionString,
        string settings,
        int[] order,
        Func<TestNode, Task> beforeNext
    ) =>
        StartAsync(
            "postgresql.conf",
            $"{ConnectionStringSetting(connectionString)}\n{settings}",
            withSeeds: true,
            order,
            order.Length,
            beforeNext
        );

    /// <summary>Starts any number of nodes on etcd. The first has the lowest address.</summary>
    /// <param name="more">An additional configuration file that ships with dcrond.</param>
    /// <param name="settings">Settings in <c>--set</c> syntax.</param>
    public static Task<ThreeNodes> StartOnEtcdAsync(EtcdServers etcd, int count, string more, string[] settings) =>
        StartAsync(
            "etcd.conf",
            $"include \"{TestNode.ConfigPath(more)}\"\n{etcd.EndpointsSetting}",
            withSeeds: more != "etcd.conf",
            [.. Enumerable.Range(0, count)],
            processes: count,
            _ => Task.CompletedTask,
            settings
        );

    private static string ConnectionStringSetting(string connectionString) =>
        $"dcron.postgresql.connection-string = {JsonSerializer.Serialize(connectionString)}";

    private static async Task<ThreeNodes> StartAsync(
        string store,
        string settings,
        bool withSeeds,
        int[] order,
        int processes,
        Func<TestNode, Task> beforeNext,
        params string[] overrides
    )
    {
        var count = order.Length;
        var cluster = new ThreeNodes(System.IO.Directory.CreateTempSubdirectory("dcron-three-").FullName, count);
        try
        {
            var ports = FreePorts.Next(2 * count);
            Array.Sort(ports);
            var seeds = string.Join(",", ports[..count].Select(p => $"\"akka.tcp://dcron@127.0.0.1:{p}\""));
            string[] more = withSeeds
                ? [LongNodeGraceSetting, $"akka.cluster.seed-nodes=[{seeds}]"]
                : [LongNodeGraceSetting];
            var file = Path.Combine(cluster.Directory, "store.conf");
            await File.WriteAllTextAsync(file, settings);
            foreach (var i in order)
            {
                var node = TestNode.Start(
                    i < processes ? TestNode.AsProcess : InProcessNode.FromCommand,
                    $"n{i + 1}",
                    ports[i],
                    ports[count + i],
                    Path.Combine(cluster.Directory, $"n{i + 1}"),
                    [.. more, .. overrides, $"dcron.node.tags.node=n{i + 1}"],
                    TestNode.ConfigPath(store),
                    file
                );
                cluster.nodes[i] = node;
                await beforeNext(node);
            }

            foreach (var node in cluster.Nodes)
                await node.UntilReadyAsync();
            await cluster.UntilAllUpAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public Task UntilAllUpAsync() =>
        Until.TrueAsync(
            "all members are up, as each of them sees it",
            async () =>
            {
                foreach (var node in Nodes)
                {
                    var members = (await node.GetAsync("/api/cluster"))
                        .GetProperty("members")
                        .EnumerateArray()
                        .ToList();
                    if (members.Count != nodes.Length || members.Any(m => m.GetProperty("status").GetString() != "up"))
                        return false;
                }

                return true;
            },
            () => AllLogs
        );

    /// <summary>Returns the active scheduler, as reported by the first running node.</summary>
    public async Task<TestNode> GetActiveSchedulerAsync()
    {
        var living = Nodes.First(n => !n.HasExited);
        var name = (await living.GetAsync("/api/cluster")).GetProperty("scheduler").GetProperty("node").GetString();
        return Nodes.Single(n => n.Name == name);
    }

    public async Task<long> GetTermAsync(TestNode asked) =>
        (await asked.GetAsync("/api/cluster")).GetProperty("scheduler").GetProperty("term").GetInt64();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));
        await Folders.DeleteAsync(Directory);
    }
}
