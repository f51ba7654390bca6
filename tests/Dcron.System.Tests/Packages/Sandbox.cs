using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages;

/// <summary>An isolated machine without .NET, which sandbox.sh builds from Linux namespaces.</summary>
internal sealed class Sandbox : IAsyncDisposable
{
    private const string StartedMarker = "process 1 is ";

    private readonly Scratch scratch = new();
    private readonly string[] commandPrefix;
    private string? initPid;

    /// <param name="fill">A shell command that puts the machine's files into the working directory.</param>
    /// <param name="environment">Arguments of <c>env</c> for every program in the sandbox.</param>
    public Sandbox(string fill, string[] environment, params string[] program)
    {
        // These settings make short-lived programs cheaper: see tune_runtime in build.sh.
        commandPrefix =
        [
            "chroot",
            ".",
            "/usr/bin/env",
            "-i",
            .. environment,
            "DOTNET_TieredPGO=0",
            "DOTNET_EnableWriteXorExecute=0",
        ];
        InitProcess = new Command(
            "bash",
            [
                Repository.PathOf("tests/Dcron.System.Tests/Packages/sandbox.sh"),
                scratch.Folder,
                fill,
                .. commandPrefix,
                .. program,
            ]
        ).Start();
    }

    /// <summary>The sandbox's PID 1, with its output and exit code.</summary>
    public RunningCommand InitProcess { get; }

    public static void SkipUnlessPossible() =>
        Assert.SkipUnless(
            Environment.IsPrivilegedProcess && File.Exists("/usr/bin/apt-get"),
            "Packages are installed in namespaces, which takes root on Debian or Ubuntu."
        );

    /// <summary>Runs shell lines in the sandbox, and fails the test if one of them fails.</summary>
    /// <returns>Output and errors as a terminal would show them.</returns>
    public Task<string> RunScriptAsync(string lines) => RunAsync(lines, succeeds: true);

    public Task<string> RunFailingScriptAsync(string lines) => RunAsync(lines, succeeds: false);

    public async Task UntilAsync(string lines) =>
        await Until.SeenAsync($"'{lines}'", (await CreateShellCommandAsync(lines)).RunAsync, ended =>
            ended.ExitCode == 0
        );

    /// <summary>Connects the machines as host1, host2 and so on. The bridge is inside the last one.</summary>
    public static async Task ConnectAsync(params Sandbox[] machines)
    {
        var hub = $"nsenter --net --target {await machines[^1].GetInitPidAsync()} ip link";
        await new Command("sh", "-ec", $"{hub} add lan up type bridge").OutputAsync();
        var hosts = string.Concat(machines.Select((_, i) => $"10.71.0.{i + 1} host{i + 1}\n"));
        foreach (var (index, machine) in machines.Index())
        {
            var pid = await machine.GetInitPidAsync();
            var inside = $"nsenter --net --uts --target {pid}";
            string[] lines =
            [
                $"{hub} add port{index} up master lan type veth peer name eth0 netns {pid}",
                $"{inside} ip address add 10.71.0.{index + 1}/24 dev eth0",
                $"{inside} ip link set eth0 up",
                $"{inside} hostname host{index + 1}",
            ];
            await new Command("sh", "-ec", string.Join('\n', lines)).OutputAsync();
            await machine.RunScriptAsync($"echo '{hosts}' >>/etc/hosts");
        }
    }

    public async Task<ProcessResult> StopAsync(string signal)
    {
        await new Command("sh", "-c", $"kill -{signal} {await GetInitPidAsync()}").RunAsync();
        return await InitProcess.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!InitProcess.HasEnded)
            await StopAsync("KILL");
        await InitProcess.DisposeAsync();
        scratch.Dispose();
    }

    private async Task<string> RunAsync(string lines, bool succeeds)
    {
        var ended = await (await CreateShellCommandAsync(lines) with { ExitTimeout = Until.Patience * 2 }).RunAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"# {lines}\n{ended.CombinedOutput}");
        Assert.True((ended.ExitCode == 0) == succeeds, $"Ended with {ended.ExitCode}: {lines}\n{ended.CombinedOutput}");
        return ended.CombinedOutput.Trim();
    }

    // The host name check ensures that a script meant for the sandbox never runs on the test machine.
    private async Task<Command> CreateShellCommandAsync(string lines) =>
        new(
            "nsenter",
            [
                "--target",
                await GetInitPidAsync(),
                "--mount",
                "--pid",
                "--net",
                "--uts",
                "--ipc",
                "/usr/sbin/chroot",
                .. commandPrefix[1..],
                "bash",
                "-ec",
                $"exec 2>&1; grep -qx sandbox /etc/hostname\n{lines}",
            ]
        );

    private async Task<string> GetInitPidAsync()
    {
        if (initPid is not null)
            return initPid;
        await InitProcess.WaitForOutputAsync(StartedMarker);
        return initPid = InitProcess.CombinedOutput.Split(StartedMarker)[1].Split('\n')[0];
    }
}
