using System.Runtime.InteropServices;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>A private Wine prefix with Dcron installed. Disposing it kills the Wine server and all of its
/// processes.</summary>
internal sealed class Wine : IAsyncDisposable
{
    public const string InstallDirectory = @"C:\Program Files\Dcron";

    /// <summary>The working directory of commands.</summary>
    public const string Home = @"C:\Büro Nord";

    // WriteXorExecute crashes the runtime under Wine, and services get their variables only from the registry. The
    // service timeouts are raised because a busy machine needs more than 10 s.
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

    private Dictionary<string, string?> Variables =>
        new()
        {
            ["WINEPREFIX"] = scratch.Folder,
            ["WINEDEBUG"] = "-all",
            // Disable appwiz.cpl, which would download Mono and Gecko. Disabling mscoree, as is usual, would stop .NET
            // assemblies from loading.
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
        await Until.TrueAsync("wine's server", () =>
            Task.FromResult(Directory.EnumerateFiles(scratch.Folder, "socket", SearchOption.AllDirectories).Any())
        );
        // Discard the output, or the services that Wine starts would keep the pipe open.
        await new Command("sh", "-c", "wine winecfg -v win10 >/dev/null 2>&1") { Variables = Variables }.OutputAsync();
        Directory.CreateDirectory(PathOf(Home));
        Directory.CreateSymbolicLink(PathOf(InstallDirectory), await BuiltPackages.GetLayoutDirectoryAsync("win-x64"));
    }

    /// <summary>Maps a path on drive C to its Linux path.</summary>
    public string PathOf(string path) => scratch.PathOf("drive_c" + path[2..].Replace('\\', '/'));

    // Reset SIGINT to its default, or Ctrl+C is ignored when the tests run in the background.
    public Command CreateCommand(string program, params string[] arguments) =>
        new("env", ["--default-signal=INT", "wine", program, .. arguments])
        {
            Folder = PathOf(Home),
            Variables = Variables,
        };

    public Command Dcrond(params string[] arguments) => CreateCommand($@"{InstallDirectory}\dcrond.exe", arguments);

    /// <summary>The Linux PIDs of this prefix's processes whose command line contains the text. NUL separates
    /// arguments.</summary>
    public int[] FindProcesses(string text) =>
        [
            .. Directory
                .GetDirectories("/proc")
                .Select(folder => int.TryParse(Path.GetFileName(folder), out var pid) ? pid : 0)
                .Where(pid =>
                    pid > 0
                    && ReadProcFile(pid, "cmdline").Contains(text)
                    && ReadProcFile(pid, "environ").Contains($"WINEPREFIX={scratch.Folder}")
                ),
        ];

    public Task KillAsync(string text) =>
        new Command("sh", "-c", $"kill -KILL {Assert.Single(FindProcesses(text))}").OutputAsync();

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
        {
            await new Command("wineserver", "--kill") { Variables = Variables }.RunAsync();
            await server.DisposeAsync();
        }

        scratch.Dispose();
    }

    private static string ReadProcFile(int pid, string file)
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
