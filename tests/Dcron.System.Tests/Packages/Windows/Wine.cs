using System.Runtime.InteropServices;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>A Windows of the tests' own, with Dcron unpacked. Disposing ends its server, and so all that runs in it.</summary>
internal sealed class Wine : IAsyncDisposable
{
    public const string Programs = @"C:\Program Files\Dcron";

    /// <summary>Where commands are typed.</summary>
    public const string Home = @"C:\Büro Nord";

    // The runtime crashes under wine with WriteXorExecute, and services get their variables from here alone. A busy machine needs more than 10 s.
    private const string Registry = """
        WINE REGISTRY Version 2
        #arch=win64

        [System\\CurrentControlSet\\Control]
        "ServicesPipeTimeout"="240000"
        "WaitToKillServiceTimeout"="240000"

        [System\\CurrentControlSet\\Control\\Session Manager\\Environment]
        "DOTNET_EnableWriteXorExecute"="0"
        "DOTNET_TieredPGO"="0"

        """;

    private readonly Scratch scratch = new();
    private RunningCommand? server;

    public static bool CanRun => OperatingSystem.IsLinux() && RuntimeInformation.OSArchitecture == Architecture.X64;

    private Dictionary<string, string?> Variables => new()
    {
        ["WINEPREFIX"] = scratch.Folder,
        ["WINEDEBUG"] = "-all",
        // appwiz.cpl is what would fetch Mono and Gecko. Without mscoree, the usual way, no assembly of .NET loads.
        ["WINEDLLOVERRIDES"] = "appwiz.cpl,mshtml,winemenubuilder.exe,winedbg.exe=",
        ["HOME"] = scratch.Folder,
        ["TMPDIR"] = scratch.Folder,
        ["DISPLAY"] = null,
        ["LC_ALL"] = "C.UTF-8",
        ["TZ"] = "America/New_York",
    };

    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(scratch.PathOf("system.reg"), Registry);
        server = new Command("wineserver", "--foreground", "--persistent") { Variables = Variables }.Start();
        await Until.TrueAsync("wine's server", () => Task.FromResult(Directory.EnumerateFiles(scratch.Folder, "socket", SearchOption.AllDirectories).Any()));
        // The services that it starts would keep a pipe open.
        await new Command("sh", "-c", "wine winecfg -v win10 >/dev/null 2>&1") { Variables = Variables }.OutputAsync();
        Directory.CreateDirectory(PathOf(Home));
        Directory.CreateSymbolicLink(PathOf(Programs), await Packed.LayoutAsync("win-x64"));
    }

    /// <summary>Where a path of drive C is for the tests.</summary>
    public string PathOf(string path) => scratch.PathOf("drive_c" + path[2..].Replace('\\', '/'));

    // Where the tests were started in the background, Ctrl+C would be ignored.
    public Command Call(string program, params string[] arguments) =>
        new("env", ["--default-signal=INT", "wine", program, .. arguments]) { Folder = PathOf(Home), Variables = Variables };

    public Command Dcrond(params string[] arguments) => Call($@"{Programs}\dcrond.exe", arguments);

    /// <summary>The numbers that Linux has for processes of this Windows with this in their command line, in which NUL ends a word.</summary>
    public int[] Processes(string text) =>
    [
        .. Directory.GetDirectories("/proc").Select(folder => int.TryParse(Path.GetFileName(folder), out var pid) ? pid : 0)
            .Where(pid => pid > 0 && Read(pid, "cmdline").Contains(text) && Read(pid, "environ").Contains($"WINEPREFIX={scratch.Folder}")),
    ];

    public Task KillAsync(string text) => new Command("sh", "-c", $"kill -KILL {Assert.Single(Processes(text))}").OutputAsync();

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
        {
            await new Command("wineserver", "--kill") { Variables = Variables }.RunAsync();
            await server.DisposeAsync();
        }

        scratch.Dispose();
    }

    private static string Read(int pid, string file)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/{file}");
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
