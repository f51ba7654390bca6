using System.ComponentModel;
using System.Diagnostics;

namespace Dcron.Node.Setup;

/// <summary>The files and programs of a machine with systemd. Tests replace both.</summary>
[SupportedOSPlatform("linux")]
internal class SystemdMachine(TimeProvider clock, string fileSystemRoot = "/")
{
    public DateTimeOffset Now => clock.GetUtcNow();

    public string FileSystemRoot => fileSystemRoot;

    /// <summary>A minimal environment for root, without the home directory and settings of the user who ran
    /// sudo.</summary>
    public Dictionary<string, string> RootUserEnvironment { get; } =
        new() { ["PATH"] = "/usr/sbin:/usr/bin:/sbin:/bin", ["HOME"] = Account.Find("root")?.Home ?? "/root" };

    public string TokenFile => Path.Join(RootUserEnvironment["HOME"], ".config/dcron/contexts.json");

    private bool HasToken => File.Exists(ResolvePath(TokenFile));

    public string ResolvePath(string absolute) => Path.Join(fileSystemRoot, absolute.TrimStart('/'));

    /// <summary>Succeeds even if the unit does not exist.</summary>
    public async Task<ILookup<string, string>> GetUnitPropertiesAsync(string unit)
    {
        string[] command = ["systemctl", "show", "--property=Id,LoadState,ActiveState,FragmentPath", unit];
        var shown = await RunCommandAsync(command, CancellationToken.None);
        return shown.Split('\n').Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1]);
    }

    /// <returns>False after the timeout.</returns>
    public async Task<bool> WaitUntilAsync(Func<bool> condition, int timeoutSeconds, CancellationToken cancel)
    {
        for (var waited = 0; !condition(); waited++)
        {
            if (waited == timeoutSeconds)
                return false;
            await WaitOneSecondAsync(cancel);
        }

        return true;
    }

    public async Task RunSystemctlAsync(CancellationToken cancel, params string[][] calls)
    {
        foreach (var arguments in calls)
            await RunCommandAsync(["systemctl", .. arguments], cancel);
    }

    /// <returns>The command's standard output.</returns>
    /// <exception cref="IOException">The command did not start, or failed.</exception>
    public virtual async Task<string> RunCommandAsync(string[] command, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        foreach (var (name, value) in RootUserEnvironment)
            start.Environment[name] = value;
        try
        {
            using var process = Process.Start(start)!;
            var streams = await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(cancel),
                process.StandardError.ReadToEndAsync(cancel)
            );
            await process.WaitForExitAsync(cancel);
            return process.ExitCode == 0
                ? streams[0]
                : throw new IOException($"'{string.Join(' ', command)}' failed: {streams[1].Trim()}");
        }
        catch (Win32Exception e)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <returns>The trimmed output, or null if the command failed.</returns>
    public async Task<string?> TryRunCommandAsync(string[] command, CancellationToken cancel)
    {
        try
        {
            return (await RunCommandAsync(command, cancel)).Trim();
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Waits for the API, which responds shortly after the service starts, so that a script can use it at
    /// once. Skipped if root has no token.</summary>
    /// <exception cref="IOException">The API did not respond in time.</exception>
    public async Task WaitForApiAsync(string cli, CancellationToken cancel)
    {
        for (var triesLeft = 30; HasToken; triesLeft--)
        {
            try
            {
                await ListJobsAsync(cli, cancel);
                return;
            }
            catch (IOException) when (triesLeft > 0)
            {
                await WaitOneSecondAsync(cancel);
            }
        }
    }

    /// <summary>Waits for the crontabs' jobs, which appear a few seconds after cron stops. A timeout is not an error,
    /// because the crontabs may have no jobs.</summary>
    public async Task WaitForCrontabJobsAsync(string cli, CancellationToken cancel)
    {
        try
        {
            for (var triesLeft = 10; HasToken && triesLeft > 0 && await ListJobsAsync(cli, cancel) is ""; triesLeft--)
                await WaitOneSecondAsync(cancel);
        }
        catch (IOException)
        {
            // The lines run even if the API is slow.
        }
    }

    public virtual Task WaitOneSecondAsync(CancellationToken cancel) =>
        Task.Delay(TimeSpan.FromSeconds(1), clock, cancel);

    private Task<string> ListJobsAsync(string cli, CancellationToken cancel) =>
        RunCommandAsync([ResolvePath(cli), "job", "list", "--output", "name", "--timeout", "5s"], cancel);
}
