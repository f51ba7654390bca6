namespace Dcron.Node.Tests.EndToEnd.Network;

/// <summary>A network namespace with an address, and a home folder that no other machine is told of.</summary>
internal sealed record Machine(string Name, string Address, string Space, string Home)
{
    public string DataDir => Path.Combine(Home, "data");

    /// <summary>What comes before a command that is to run there.</summary>
    public string[] Inside => ["ip", "netns", "exec", Space, "env", $"HOME={Home}", $"XDG_CONFIG_HOME={Home}"];
}

/// <summary>Machines at one bridge, by which the test reaches them, too. Needs root.</summary>
internal sealed class Machines : IAsyncDisposable
{
    private readonly string bridge = $"dcm{Environment.ProcessId}";

    // Of the addresses that are set aside for tests of networks.
    private readonly string subnet = $"198.18.{Environment.ProcessId % 256}";
    private readonly List<Machine> all = [];

    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-machines-").FullName;

    public async Task<Machine> AddAsync(string name)
    {
        if (all.Count == 0) await IpAsync($"link add {bridge} up type bridge", $"addr add {subnet}.254/24 dev {bridge}");
        var space = $"{bridge}-{all.Count + 1}";
        var machine = new Machine(name, $"{subnet}.{all.Count + 1}", space, Directory.CreateDirectory(Path.Combine(Folder, name)).FullName);
        await IpAsync($"netns add {space}");
        all.Add(machine);
        await IpAsync(
            $"link add {space} up master {bridge} type veth peer name eth0 netns {space}",
            $"-n {space} addr add {machine.Address}/24 dev eth0", $"-n {space} link set eth0 up", $"-n {space} link set lo up");
        return machine;
    }

    /// <summary>kill -9 of all that runs there.</summary>
    public static Task KillAsync(Machine machine) => Until.TrueAsync($"nothing runs on {machine.Name}", TimeSpan.FromSeconds(60), async () =>
    {
        var processes = (await ProgramRun.OfAsync(["ip", "netns", "pids", machine.Space])).OutLines;
        if (processes.Length > 0) await ProgramRun.OfAsync(["kill", "-KILL", .. processes]);
        return processes.Length == 0;
    });

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in all)
        {
            await KillAsync(machine);
            await IpAsync($"netns del {machine.Space}");
        }

        await ProgramRun.OfAsync(["ip", "link", "del", bridge]);
        await Folders.DeleteAsync(Folder);
    }

    private static async Task IpAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            var run = await ProgramRun.OfAsync(["ip", .. command.Split(' ')]);
            Assert.True(run.ExitCode == 0, $"ip {command}: {run.Error}");
        }
    }
}
