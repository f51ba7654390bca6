using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Dcron.SystemTests.EndToEnd;
using Microsoft.Win32.SafeHandles;

namespace Dcron.SystemTests.Network;

/// <summary>A simulated machine: a network namespace with an address and its own home directory.</summary>
internal sealed record Machine(string Name, string Address, string NetworkNamespace, string Home)
{
    public string DataDir => Path.Combine(Home, "data");

    /// <summary>The command prefix that runs a program on this machine.</summary>
    public string[] CommandPrefix =>
        ["ip", "netns", "exec", NetworkNamespace, "env", $"HOME={Home}", $"XDG_CONFIG_HOME={Home}"];
}

/// <summary>Simulated machines on one network bridge. Needs root. The bridge has its own namespace, because Chromium
/// aborts the requests of concurrent UI tests whenever an address of the host changes.</summary>
internal sealed partial class Machines : IAsyncDisposable
{
    // Part of the range that is reserved for network tests.
    private const string Subnet = "198.18.0";

    private readonly string bridge = $"dcm{Environment.ProcessId}";
    private readonly List<Machine> all = [];

    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-machines-").FullName;

    public async Task<Machine> AddAsync(string name)
    {
        if (all.Count == 0)
            await IpAsync(
                $"netns add {bridge}",
                $"-n {bridge} link add br0 up type bridge",
                $"-n {bridge} addr add {Subnet}.254/24 dev br0"
            );
        var space = $"{bridge}-{all.Count + 1}";
        var machine = new Machine(
            name,
            $"{Subnet}.{all.Count + 1}",
            space,
            Directory.CreateDirectory(Path.Combine(Folder, name)).FullName
        );
        await IpAsync($"netns add {space}");
        all.Add(machine);
        await IpAsync(
            $"-n {bridge} link add {space} up master br0 type veth peer name eth0 netns {space}",
            $"-n {space} addr add {machine.Address}/24 dev eth0",
            $"-n {space} link set eth0 up",
            $"-n {space} link set lo up"
        );
        return machine;
    }

    /// <summary>Connects an HTTP client to a machine, from the bridge's namespace.</summary>
    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext request, CancellationToken cancel)
    {
        // A socket belongs to the namespace of the thread that creates it. A long-running task gets a dedicated thread.
        var socket = await Task.Factory.StartNew(
            CreateSocket,
            cancel,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(request.DnsEndPoint.Host), request.DnsEndPoint.Port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Kills every process on the machine with SIGKILL.</summary>
    public static Task KillAsync(Machine machine) => Until.TrueAsync($"nothing runs on {machine.Name}", async () =>
        {
            var processes = (await ProgramRun.RunAsync(["ip", "netns", "pids", machine.NetworkNamespace])).OutLines;
            if (processes.Length > 0)
                await ProgramRun.RunAsync(["kill", "-KILL", .. processes]);
            return processes.Length == 0;
        });

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in all)
        {
            await KillAsync(machine);
            await IpAsync($"netns del {machine.NetworkNamespace}");
        }

        if (all.Count > 0)
            await IpAsync($"netns del {bridge}");
        await Folders.DeleteAsync(Folder);
    }

    private Socket CreateSocket()
    {
        using var host = File.OpenHandle("/proc/thread-self/ns/net");
        using var space = File.OpenHandle($"/run/netns/{bridge}");
        Assert.Equal(0, SetNamespace(space, 0));
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        // Switch this thread back to the host's network namespace, or threads that it starts would inherit the bridge's
        // namespace.
        Assert.Equal(0, SetNamespace(host, 0));
        return socket;
    }

    [LibraryImport("libc", EntryPoint = "setns")]
    private static partial int SetNamespace(SafeFileHandle space, int kind);

    private static async Task IpAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            var run = await ProgramRun.RunAsync(["ip", .. command.Split(' ')]);
            Assert.True(run.ExitCode == 0, $"ip {command}: {run.Error}");
        }
    }
}
