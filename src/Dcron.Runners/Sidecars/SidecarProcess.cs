using System.ComponentModel;
using System.Diagnostics;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Sidecars;

/// <summary>
/// A server that runs beside the node. It has a session of its own, so that Ctrl-C reaches the node alone, which needs it until the end; and it
/// writes into a file, so that it outlives a crash of the node, whose next process finds it by a pid file.
/// </summary>
public sealed class SidecarProcess
{
    // It begins only when the pid file is written: a crash in between leaves no server that nobody knows of.
    private const string OnceNoted = """read -r noted && exec "$@" >>"$0" 2>&1 </dev/null""";

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(50);

    private readonly ProcessIdentity identity;
    private readonly string pidFile;

    private SidecarProcess(ProcessIdentity identity, string pidFile, string mark) => (this.identity, this.pidFile, Mark) = (identity, pidFile, mark);

    public int Pid => identity.Pid;

    public bool IsAlive => identity.IsAlive;

    /// <summary>What its starter said of it, by which the next one knows whether it is still what is wanted.</summary>
    public string Mark { get; }

    private static string Boot => BootId.Current(TimeProvider.System, new BootClock());

    /// <summary>The one that an earlier process has left; null: none runs.</summary>
    public static SidecarProcess? Find(string pidFile) =>
        File.Exists(pidFile) && File.ReadAllText(pidFile).Split(' ', 4) is [var number, var time, var boot, var mark]
        && int.TryParse(number, out var pid) && long.TryParse(time, out var started) && BootId.AreSame(boot, Boot)
        && new ProcessIdentity(pid, started) is { IsAlive: true } identity
            ? new SidecarProcess(identity, pidFile, mark)
            : null;

    /// <param name="logFile">Gets what it writes; not on Windows, where the program must be told of the file.</param>
    /// <exception cref="IOException">It was not started.</exception>
    public static SidecarProcess Start(ProcessStartInfo start, string logFile, string pidFile, string mark)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                start.CreateNoWindow = true;
                using var process = Process.Start(start)!;
                return Note(process.Id, pidFile, mark);
            }

            var environment = start.Environment.ToDictionary(e => e.Key, e => e.Value ?? "");
            var child = ChildProcess.Start(
                new Launch("/bin/sh", ["-c", OnceNoted, logFile, start.FileName, .. start.ArgumentList], null, start.WorkingDirectory, environment, ""));
            using var output = child.Output[0];
            using var input = child.Input!;
            var sidecar = Note(child.Pid, pidFile, mark);
            input.WriteByte((byte)'\n');
            return sidecar;
        }
        catch (Exception e) when (e is CannotStartException or Win32Exception)
        {
            throw new IOException($"{start.FileName} cannot be started: {e.Message}", e);
        }
    }

    /// <summary>Asks it to end, and kills it when it has not within the grace.</summary>
    public async Task StopAsync(TimeSpan grace, TimeProvider clock)
    {
        var began = clock.GetTimestamp();
        Signal(LibC.SigTerm);
        while (IsAlive && clock.GetElapsedTime(began) < grace) await Task.Delay(LookAgain, clock);
        Signal(LibC.SigKill);
        while (IsAlive) await Task.Delay(LookAgain, clock);
        File.Delete(pidFile);
    }

    private static SidecarProcess Note(int pid, string pidFile, string mark)
    {
        var identity = ProcessIdentity.Of(pid) ?? new ProcessIdentity(pid, 0);
        PrivateFile.Write(pidFile, $"{pid} {identity.Started} {Boot} {mark}");
        return new SidecarProcess(identity, pidFile, mark);
    }

    private void Signal(int signal)
    {
        if (!IsAlive) return;
        if (!OperatingSystem.IsWindows())
        {
            if (LibC.kill(Pid, signal) != 0 && IsAlive) throw new IOException($"Process {Pid} of {pidFile} belongs to another user. Stop it as that user.");
            return;
        }

        try
        {
            using var process = Process.GetProcessById(Pid);
            process.Kill();
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            // It has ended meanwhile.
        }
    }
}
