using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Shim;

/// <summary>The systemd service whose main process is this node. By default, systemd kills everything in its cgroup
/// when it stops.</summary>
internal sealed record SystemdService(string Unit, bool IsUserUnit)
{
    private static readonly string[] ProgramSearchFolders = ["/usr/bin", "/bin"];

    /// <summary>Returns null if systemd did not start this process directly. Descendants inherit its variables, so a
    /// node started by a job does not count.</summary>
    public static SystemdService? FindCurrent() =>
        OperatingSystem.IsLinux() && Directory.Exists("/run/systemd/system") && IsMainProcess()
            ? FindInCgroupLines(File.ReadLines("/proc/self/cgroup"))
            : null;

    /// <param name="memberships">The lines of /proc/self/cgroup.</param>
    public static SystemdService? FindInCgroupLines(IEnumerable<string> memberships)
    {
        // A container on a cgroup v1 host has both hierarchies, and its systemd may use either.
        var path = memberships
            .Where(line => line.StartsWith("0::", StringComparison.Ordinal) || line.Contains(":name=systemd:"))
            .FirstOrDefault(line => line.Contains(".service", StringComparison.Ordinal));
        var services = path?.Split('/').Where(part => part.EndsWith(".service", StringComparison.Ordinal)).ToList()
            ?? [];
        return services.Count == 0 ? null : new(services[^1], IsUserUnit: services.Count > 1);
    }

    /// <summary>
    /// The command prefix that runs a program in a new scope. The scope stops after the service, so that a reboot still
    /// drains the node first.
    /// </summary>
    /// <param name="withOomPolicy">Whether to set OOMPolicy, which older systemd versions reject for a scope. Without
    /// it, newer ones stop the scope after one OOM kill.</param>
    /// <exception cref="CannotStartException"/>
    public IEnumerable<string> GetScopeCommandPrefix(bool withOomPolicy)
    {
        if (!IsUserUnit && !Environment.IsPrivilegedProcess)
            throw new CannotStartException("only root may create one");
        var run = FindProgram("systemd-run") ?? throw new CannotStartException("systemd-run is not installed");
        return
        [
            run,
            UserOrSystemOption,
            "--scope",
            "--quiet",
            "--collect",
            $"--unit={ShimProgram.ProcessName}-{Guid.NewGuid():n}",
            $"--description=Commands of {Unit}",
            "--property=Delegate=yes",
            $"--property=Before={Unit}",
            .. withOomPolicy ? ["--property=OOMPolicy=continue"] : Array.Empty<string>(),
            "--",
        ];
    }

    public bool KeepsChildrenOnStop() =>
        FindProgram("systemctl") is { } control
        && RunAndReadOutput(control, UserOrSystemOption, "show", "--property=KillMode", "--", Unit).Trim()
            is "KillMode=process"
                or "KillMode=none";

    private string UserOrSystemOption => IsUserUnit ? "--user" : "--system";

    // SYSTEMD_EXEC_PID exists since systemd 248.
    private static bool IsMainProcess() =>
        Environment.GetEnvironmentVariable("SYSTEMD_EXEC_PID") is { } main
            ? main == $"{Environment.ProcessId}"
            : Environment.GetEnvironmentVariable("INVOCATION_ID") is not null
                && File.ReadLines("/proc/self/status").Contains("PPid:\t1");

    private static string? FindProgram(string name) =>
        ProgramSearchFolders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    private static string RunAndReadOutput(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { UseShellExecute = false, RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        return process.StandardOutput.ReadToEnd();
    }
}
