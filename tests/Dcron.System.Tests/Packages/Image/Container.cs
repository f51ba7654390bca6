using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Image;

/// <summary>Runs the image under runc, with a read-only root, a volume, /app, no capabilities and only a loopback
/// network.</summary>
internal sealed class Container : IAsyncDisposable
{
    private const UnixFileMode FullAccess = (UnixFileMode)0b111_111_111;

    private readonly Scratch scratch = new();
    private readonly string name = $"dcron-test-{Guid.NewGuid():N}";
    private readonly JsonNode spec;
    private RunningCommand? running;

    /// <param name="bundle">The bundle that umoci unpacked, including the runtime configuration that it derives from
    /// the image.</param>
    /// <param name="user">The uid to run as. Null uses the image's user.</param>
    public Container(string bundle, int? user = null)
    {
        spec = JsonNode.Parse(File.ReadAllText(Path.Combine(bundle, "config.json")))!;
        spec["root"] = new JsonObject { ["path"] = Path.Combine(bundle, "rootfs"), ["readonly"] = true };
        var process = spec["process"]!.AsObject();
        var mounts = spec["mounts"]!.AsArray();
        process["terminal"] = false;
        process["capabilities"] = new JsonObject();
        if (user is not null)
            process["user"] = new JsonObject { ["uid"] = user, ["gid"] = user };
        // These settings make short-lived programs cheaper: see tune_runtime in build.sh.
        process["env"]!.AsArray().Add("DOTNET_TieredPGO=0");
        process["env"]!.AsArray().Add("DOTNET_EnableWriteXorExecute=0");

        // The tests may themselves run in a container, which cannot delegate controllers.
        spec["linux"]!.AsObject().Remove("resources");
        mounts.RemoveAll(mount => $"{mount!["destination"]}" is "/sys/fs/cgroup" or "/var/lib/dcron");
        foreach (var destination in (string[])["/var/lib/dcron", "/tmp", "/app"])
        {
            var source = Directory.CreateDirectory(scratch.PathOf(Path.GetFileName(destination)));
            if (!OperatingSystem.IsWindows())
                source.UnixFileMode = FullAccess;
            string[] options = ["bind", destination == "/app" ? "ro" : "rw"];
            mounts.Add(
                JsonSerializer.SerializeToNode(
                    new
                    {
                        destination,
                        source = source.FullName,
                        options,
                    }
                )
            );
        }

        Entrypoint = [.. process["args"]!.AsArray().GetValues<string>()];
    }

    /// <summary>The directory that is mounted at /app.</summary>
    public string AppDirectory => scratch.PathOf("app");

    private string[] Entrypoint { get; }

    /// <summary>Runs the image with these arguments. The volume persists across runs.</summary>
    public async Task<RunningCommand> StartAsync(params string[] arguments)
    {
        if (running is not null)
            await running.DisposeAsync();
        spec["process"]!["args"] = JsonSerializer.SerializeToNode<string[]>([.. Entrypoint, .. arguments]);
        await File.WriteAllTextAsync(scratch.PathOf("config.json"), spec.ToJsonString());
        return running = Runc("run", "--bundle", scratch.Folder, name).Start();
    }

    public Command Exec(params string[] command) => Runc(["exec", name, .. command]);

    public Task SignalAsync(string signal) => Runc("kill", name, signal).OutputAsync();

    public async ValueTask DisposeAsync()
    {
        await Runc("delete", "--force", name).RunAsync();
        if (running is not null)
            await running.DisposeAsync();
        scratch.Dispose();
    }

    private Command Runc(params string[] arguments) => new("runc", ["--root", scratch.PathOf("state"), .. arguments]);
}
