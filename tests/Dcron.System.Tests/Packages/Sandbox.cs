using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages;

/// <summary>An isolated machine without .NET, which sandbox.sh builds from Linux namespaces.</summary>
internal sealed class Sandbox : IAsyncDisposable
{
    private const string Started = "process 1 is ";

    private readonly Scratch scratch = new();
    private readonly string[] within;
    private string? first;

    /// <param name="fill">A shell command that puts the machine's files into the working directory.</param>
    /// <param name="environment">Arguments of <c>env</c> for every program in the sandbox.</param>
    public Sandbox(string fill, string[] environment, params string[] program)
    {
        // These settings make short-lived programs cheaper: see tune_runtime in build.sh.
        within = ["chroot", ".", "/usr/bin/env", "-i", .. environment, "DOTNET_TieredPGO=0", "DOTNET_EnableWriteXorExecute=0"];
        First = new Command("bash", [Repository.PathOf("tests/Dcron.System.Tests/Packages/sandbox.sh"), scratch.Folder, fill, .. within, .. program]).Start();
    }

    /// <summary>The sandbox's process 1, with its output and exit code.</summary>
    public RunningCommand First { get; }

    public static void SkipUnlessPossible() => Assert.SkipUnless(
        Environment.IsPrivilegedProcess && File.Exists("/usr/bin/apt-get"), "Packages are installed in namespaces, which takes root on Debian or Ubuntu.");

    /// <summary>Runs shell lines in the sandbox, and fails the test if one of them fails.</summary>
    /// <returns>Output and errors as a terminal would show them.</returns>
    public Task<string> DoAsync(string lines) => RunAsync(lines, succeeds: true);

    public Task<string> FailAsync(string lines) => RunAsync(lines, succeeds: false);

    public async Task UntilAsync(string lines) => await Until.SeenAsync($"'{lines}'", (await ShellAsync(lines)).RunAsync, ended => ended.ExitCode == 0);

    public async Task<Ended> StopAsync(string signal)
    {
        await new Command("sh", "-c", $"kill -{signal} {await FirstIdAsync()}").RunAsync();
        return await First.EndAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!First.HasEnded) await StopAsync("KILL");
        await First.DisposeAsync();
        scratch.Dispose();
    }

    private async Task<string> RunAsync(string lines, bool succeeds)
    {
        var ended = await (await ShellAsync(lines) with { Patience = Until.Patience * 2 }).RunAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"# {lines}\n{ended.Said}");
        Assert.True((ended.ExitCode == 0) == succeeds, $"Ended with {ended.ExitCode}: {lines}\n{ended.Said}");
        return ended.Said.Trim();
    }

    // The host name check ensures that a script meant for the sandbox never runs on the test machine.
    private async Task<Command> ShellAsync(string lines) => new("nsenter",
    [
        "--target", await FirstIdAsync(), "--mount", "--pid", "--net", "--uts", "--ipc", "/usr/sbin/chroot", .. within[1..],
        "bash", "-ec", $"exec 2>&1; grep -qx sandbox /etc/hostname\n{lines}",
    ]);

    private async Task<string> FirstIdAsync()
    {
        if (first is not null) return first;
        await First.SaysAsync(Started);
        return first = First.Said.Split(Started)[1].Split('\n')[0];
    }
}
