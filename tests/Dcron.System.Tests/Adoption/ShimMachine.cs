using Dcron.Core.Nodes;
using Dcron.Runners.Attempts;
using Dcron.Runners.Policy;
using Dcron.Runners.Shell.Shim;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Adoption;

/// <summary>A data directory with real <c>dcrond shim</c> processes. The test process simulates successive node
/// processes.</summary>
internal sealed class ShimMachine : IAsyncDisposable
{
    private readonly List<ShimClient> clients = [];

    public ShimMachine()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        Gates = new Gates(Directory.CreateTempSubdirectory("dcron-shim-").FullName);
        Options = new ShimOptions([], ShimClient.Node, default, Gates.PathOf("n1.shims"), IsAdoptionEnabled: true);
        Rules = new RunnerOptions
        {
            SecretsFolder = Directory.CreateDirectory(Gates.PathOf("secrets")).FullName,
            ParentCgroup = "off",
        };
    }

    public Gates Gates { get; }

    public TestShims Shims { get; } = new();

    /// <summary>The shim's command line. Like the options and rules, a change takes effect for the next
    /// <see cref="ShimClient"/> that is created.</summary>
    public string[] Program { get; set; } = ["dotnet", TestNode.Program, ShimProgram.SubcommandName];

    public ShimOptions Options { get; set; }

    public RunnerOptions Rules { get; set; }

    public string[] Sockets => Directory.GetFiles(Options.SocketFolder!);

    public void WriteSecret(string name, string value) =>
        File.WriteAllText(Path.Combine(Rules.SecretsFolder, name), value);

    /// <summary>Creates a simulated node process that has not attached yet.</summary>
    public ShimClient NewClient()
    {
        var options = Options with
        {
            ShimCommandLine = ["/usr/bin/env", $"{TestShims.Variable}={Shims.Value}", .. Program],
            OwnerIncarnation = new Incarnation(clients.Count + 1),
        };
        clients.Add(new ShimClient(options, NodeRules.Create(Rules, _ => null, _ => { })));
        return clients[^1];
    }

    /// <summary>Starts a client and waits for its shim, which could otherwise start after the test and recreate the
    /// directory.</summary>
    public async Task<ShimClient> StartAsync()
    {
        var client = NewClient();
        await client.OpenAsync();
        await client.Start(ShimClient.CreateRun("probe", "true") with { AdoptionInfo = null }).WaitForEndAsync();
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients)
            _ = client.Shims.DetachAsync();
        await Shims.DisposeAsync();
        await Folders.DeleteAsync(Gates.Folder);
    }
}
