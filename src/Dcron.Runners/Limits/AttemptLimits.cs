namespace Dcron.Runners.Limits;

/// <summary>Per-attempt resource limits on this node (<c>dcron.executor.limits</c>). Zero means unlimited.</summary>
/// <param name="CpuPercent">Percentage of one core.</param>
public sealed record AttemptLimits(long MaxMemoryBytes, int CpuPercent, TimeSpan MaxCpuTime, int MaxProcesses)
{
    public const string ConfigSection = "dcron.executor.limits";

    public static readonly AttemptLimits None = new(0, 0, TimeSpan.Zero, 0);

    /// <summary>The parent of the per-attempt cgroups, or null to fall back to rlimits.</summary>
    public Cgroups? Cgroups { get; init; }

    public long MaxCpuSeconds => (long)Math.Ceiling(MaxCpuTime.TotalSeconds);

    /// <summary>The cgroup controllers that enforce these limits.</summary>
    public IReadOnlyList<string> RequiredCgroupControllers =>
        [
            .. new (string Name, long Limit)[]
            {
                ("memory", MaxMemoryBytes),
                ("cpu", CpuPercent),
                ("pids", MaxProcesses),
            }
                .Where(c => c.Limit > 0)
                .Select(c => c.Name),
        ];

    /// <param name="folder">The parent cgroup, <c>auto</c> or <c>off</c>.</param>
    /// <param name="warn">Receives a warning if the limits fall back to rlimits.</param>
    public AttemptLimits WithCgroupsIfAvailable(string folder, Action<string> warn)
    {
        if (RequiredCgroupControllers is not [_, ..] controllers)
            return this;

        // The operator chose rlimits, and no configured limit loses its effect.
        if (folder == "off" && controllers is ["memory"])
            return this;

        var why = $"{ConfigSection}.cgroup is off";
        try
        {
            if (folder == "auto")
            {
                var delegated = CgroupDelegation.EnsureDelegated(Cgroups.FindCurrentFolder());
                return this with { Cgroups = Cgroups.Open(delegated, controllers, isOfThisProcess: true) };
            }
            if (folder != "off")
                return this with { Cgroups = Cgroups.Open(folder, controllers) };
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            why = $"no cgroup can be used ({fault.Message.TrimEnd('.')}; under systemd, set Delegate=yes)";
        }

        var warning = $"Resource limits are enforced with rlimits, because {why}.";
        if (CpuPercent > 0)
            warning += $" {ConfigSection}.cpu-percent has no effect; use cpu-time instead.";
        if (MaxProcesses > 0)
            warning += $" {ConfigSection}.processes counts all processes of a job's user and does not apply to root.";
        warn(warning);
        return this;
    }

    /// <summary>Returns the memory limit that the node must enforce by monitoring, given the job's own limit.</summary>
    public long? GetMonitoredMemoryLimit(long? jobLimit) =>
        MaxMemoryBytes == 0 || Cgroups is not null || jobLimit <= MaxMemoryBytes ? jobLimit : MaxMemoryBytes;

    /// <summary>Shell commands that apply the limits before the job's command starts.</summary>
    /// <param name="keepsLower">A PAM session may have set a lower hard limit, which the job's user cannot
    /// raise.</param>
    public IEnumerable<string> GetLimitShellCommands(bool keepsLower = false)
    {
        // Wait for the line that the node sends once the shell is in its cgroup.
        if (Cgroups is not null)
            yield return "read -r _";
        foreach (var step in GetUlimitCommands())
            yield return keepsLower ? $"{{ {step} || true; }} 2>/dev/null" : step;
    }

    private IEnumerable<string> GetUlimitCommands()
    {
        // The soft limit sends SIGXCPU, which identifies the cause. The hard limit sends SIGKILL.
        if (MaxCpuSeconds > 0)
            yield return $"ulimit -t {MaxCpuSeconds + 5} && ulimit -S -t {MaxCpuSeconds}";
        if (Cgroups is not null)
            yield break;
        // Limit the data segment, because runtimes reserve far more address space than they use.
        if (MaxMemoryBytes > 0)
            yield return $"ulimit -d {MaxMemoryBytes / 1024}";
        // dash uses -p instead of -u.
        if (MaxProcesses > 0)
            yield return $"{{ ulimit -u {MaxProcesses} 2>/dev/null || ulimit -p {MaxProcesses}; }}";
    }
}
