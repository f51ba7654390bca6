using System.ComponentModel;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Sidecars;

/// <summary>A server that runs alongside the node. It has its own session, so that Ctrl-C reaches only the node, which
/// needs it during shutdown. It logs to a file, so that it survives a node crash, and the node's next process finds it
/// through a pid file.</summary>
public sealed class SidecarProcess
{
    // The script starts the server only after the node has written the pid file, so that a node crash cannot leave an
    // untracked server.
    private const string WaitThenExecScript = """read -r noted && exec "$@" >>"$0" 2>&1 </dev/null""";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ProcessIdentity identity;
    private readonly string pidFile;

    private SidecarProcess(ProcessIdentity identity, string pidFile, string mark)
    {
        this.identity = identity;
        this.pidFile = pidFile;
        ConfigurationFingerprint = mark;
    }

    public int Pid => identity.Pid;

    public bool IsAlive => identity.IsAlive;

    /// <summary>A caller-defined value that lets a later node process detect an outdated configuration.</summary>
    public string ConfigurationFingerprint { get; }

    private static string CurrentBootId => BootId.GetCurrent(TimeProvider.System, new BootClock());

    /// <summary>Returns the server that an earlier process left running, or null.</summary>
    public static SidecarProcess? Find(string pidFile)
    {
        if (!File.Exists(pidFile))
            return null;
        if (File.ReadAllText(pidFile).Split(' ', 4) is not [var number, var time, var boot, var mark])
            return null;
        if (!int.TryParse(number, out var pid) || !long.TryParse(time, out var started))
            return null;
        var identity = new ProcessIdentity(pid, started);
        return BootId.AreSame(boot, CurrentBootId) && identity.IsAlive ? new(identity, pidFile, mark) : null;
    }

    /// <param name="logFile">The file that receives the server's output. It is ignored on Windows, where the caller
    /// must tell the server to write its own log.</param>
    /// <exception cref="IOException">The server could not be started.</exception>
    public static SidecarProcess Start(ProcessStartInfo start, string logFile, string pidFile, string mark)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                start.CreateNoWindow = true;
                using var process = Process.Start(start)!;
                return WritePidFile(process.Id, pidFile, mark);
            }

            var environment = start.Environment.ToDictionary(e => e.Key, e => e.Value ?? "");
            string[] arguments = ["-c", WaitThenExecScript, logFile, start.FileName, .. start.ArgumentList];
            var launch = new Launch("/bin/sh", [.. arguments], null, start.WorkingDirectory, environment, Stdin: "");
            var child = ChildProcess.Start(launch);
            using var output = child.Output[0];
            using var input = child.Input!;
            var sidecar = WritePidFile(child.Pid, pidFile, mark);
            input.WriteByte((byte)'\n');
            return sidecar;
        }
        catch (Exception e) when (e is CannotStartException or Win32Exception)
        {
            throw new IOException($"{start.FileName} cannot be started: {e.Message}", e);
        }
    }

    /// <summary>Terminates the server, and kills it if it has not exited within the grace period.</summary>
    public async Task StopAsync(TimeSpan grace, TimeProvider clock)
    {
        var began = clock.GetTimestamp();
        SendSignal(LibC.SigTerm);
        while (IsAlive && clock.GetElapsedTime(began) < grace)
            await Task.Delay(PollInterval, clock);
        SendSignal(LibC.SigKill);
        while (IsAlive)
            await Task.Delay(PollInterval, clock);
        File.Delete(pidFile);
    }

    private static SidecarProcess WritePidFile(int pid, string pidFile, string mark)
    {
        var identity = ProcessIdentity.Find(pid) ?? new ProcessIdentity(pid, 0);
        PrivateFile.Write(pidFile, $"{pid} {identity.StartTicks} {CurrentBootId} {mark}");
        return new SidecarProcess(identity, pidFile, mark);
    }

    private void SendSignal(int signal)
    {
        if (!IsAlive)
            return;
        if (!OperatingSystem.IsWindows())
        {
            if (LibC.kill(Pid, signal) != 0 && IsAlive)
                throw new IOException($"Process {Pid} of {pidFile} belongs to another user. Stop it as that user.");
            return;
        }

        try
        {
            using var process = Process.GetProcessById(Pid);
            process.Kill();
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            // The process has already exited.
        }
    }
}
