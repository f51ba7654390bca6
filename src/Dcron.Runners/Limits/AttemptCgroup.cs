namespace Dcron.Runners.Limits;

public sealed class AttemptCgroup(string folder, AttemptLimits limits, Action<string> removeCgroup) : IDisposable
{
    private const long CpuPeriodMicroseconds = 100_000;

    /// <summary>Describes the limit that the attempt exceeded, or null if it exceeded none.</summary>
    public string? ExceededLimitMessage
    {
        get
        {
            if (HasEvent("memory.events", "oom"))
                return $"it needed more than the {ByteSizeText.Format(limits.MaxMemoryBytes)} of {AttemptLimits.ConfigSection}.memory";
            if (HasEvent("pids.events", "max"))
                return $"it wanted more than the {limits.MaxProcesses} of {AttemptLimits.ConfigSection}.processes";
            return null;
        }
    }

    public void CreateAndAttach(int pid)
    {
        Directory.CreateDirectory(folder);
        if (limits.MaxMemoryBytes > 0)
        {
            Cgroups.WriteControlFile(folder, "memory.max", $"{limits.MaxMemoryBytes}");
            // Prevent swapping and kill the whole group on OOM, so that a script cannot continue after losing a step.
            // Some kernels lack these files.
            WriteIfExists("memory.swap.max", "0");
            WriteIfExists("memory.oom.group", "1");
        }

        var cpuQuota = limits.CpuPercent * CpuPeriodMicroseconds / 100;
        if (limits.CpuPercent > 0)
            Cgroups.WriteControlFile(folder, "cpu.max", $"{cpuQuota} {CpuPeriodMicroseconds}");
        if (limits.MaxProcesses > 0)
            Cgroups.WriteControlFile(folder, "pids.max", $"{limits.MaxProcesses}");
        Cgroups.WriteControlFile(folder, "cgroup.procs", $"{pid}");
    }

    /// <summary>Kills all its processes, even those outside the attempt's session. No-op before Linux 5.14.</summary>
    public void Kill()
    {
        try
        {
            WriteIfExists("cgroup.kill", "1");
        }
        catch (IOException) when (!Directory.Exists(folder))
        {
            // The cgroup is already gone. Only an empty cgroup can be removed, so there is nothing to kill.
        }
    }

    public void Dispose() => removeCgroup(folder);

    private void WriteIfExists(string file, string value)
    {
        if (File.Exists(Path.Combine(folder, file)))
            Cgroups.WriteControlFile(folder, file, value);
    }

    private bool HasEvent(string file, string what) =>
        File.Exists(Path.Combine(folder, file))
        && File.ReadLines(Path.Combine(folder, file))
            .Any(line => line.Split(' ') is [var name, not "0"] && name == what);
}
