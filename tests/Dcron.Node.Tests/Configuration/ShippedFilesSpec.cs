using System.Collections;
using Dcron.Actors.Primitives;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Configuration;

public sealed class ShippedFilesSpec
{
    // Akka passes the whole Dispatcher section to a dispatcher, but its reference configuration lists the valid keys
    // only under DispatcherReference.
    private const string Dispatcher = "akka.remote.default-remote-dispatcher";
    private const string DispatcherReference = "akka.actor.default-fork-join-dispatcher";

    public static TheoryData<string> Files =>
        [.. Directory.GetFiles(HoconFile.BundledConfigDirectory, "*.conf").Select(f => Path.GetFileName(f)).Order()];

    [Fact]
    public void The_expected_configuration_files_are_shipped() =>
        Assert.Equal(
            [
                "api.conf",
                "dcron.conf",
                "etcd-lease.conf",
                "etcd.conf",
                "executor.conf",
                "postgresql.conf",
                "scheduler.conf",
                "seed.conf",
                "single.conf",
            ],
            Files.Select(f => f.Data)
        );

    [Theory]
    [MemberData(nameof(Files))]
    public void Shipped_files_set_only_known_Akka_keys(string file)
    {
        var akka = KnownKeys.ForAkka();

        var unknown = HoconFile
            .Load(file)
            .Select(s => s.Path)
            .Where(p => p.StartsWith("akka.", StringComparison.Ordinal))
            .Where(p =>
                !akka.IsKnown(HoconPath.IsUnder(p, Dispatcher) ? DispatcherReference + p[Dispatcher.Length..] : p)
            )
            .ToList();

        Assert.Empty(unknown);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Shipped_files_load_without_warnings(string file)
    {
        string[] options =
        [
            "akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:4053",
            "dcron.postgresql.connection-string=Host=h",
        ];

        Assert.Empty(NodeConfig.Load([file], options, new Hashtable()).Warnings);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Shipped_files_do_not_disable_early_downing(string file) =>
        Assert.DoesNotContain(HoconFile.Load(file), s => s.Path.EndsWith(".stable-after", StringComparison.Ordinal));

    [Fact]
    public void Heartbeat_dispatchers_use_dedicated_threads()
    {
        var hocon = NodeConfig.Load([], [], new Hashtable()).Hocon;

        Assert.All([hocon.GetString("akka.cluster.use-dispatcher"), Dispatcher], dispatcher =>
            Assert.Equal(typeof(DedicatedThreads), Type.GetType(hocon.GetString($"{dispatcher}.executor")))
        );
    }
}
