namespace Dcron.Runners.Limits;

/// <summary>What the processes of each attempt may use on this node: <c>dcron.executor.limits</c>. Zero is no limit.</summary>
/// <param name="CpuPercent">Of one core.</param>
public sealed record AttemptLimits(long Memory, int CpuPercent, TimeSpan CpuTime, int Processes)
{
    public const string Section = "dcron.executor.limits";

    public static readonly AttemptLimits None = new(0, 0, TimeSpan.Zero, 0);

    /// <summary>Where each attempt gets a cgroup; null: rlimits have to do.</summary>
    public Cgroups? Cgroups { get; init; }

    public long CpuSeconds => (long)Math.Ceiling(CpuTime.TotalSeconds);

    /// <summary>The cgroup controllers that enforce these limits.</summary>
    public IReadOnlyList<string> Controllers =>
        [.. new (string Name, long Limit)[] { ("memory", Memory), ("cpu", CpuPercent), ("pids", Processes) }.Where(c => c.Limit > 0).Select(c => c.Name)];

    /// <param name="folder">The parent cgroup, <c>auto</c> or <c>off</c>.</param>
    /// <param name="warn">Told where limits hold less well than they could.</param>
    public AttemptLimits Open(string folder, Action<string> warn)
    {
        if (Controllers is not [_, ..] controllers) return this;

        var why = $"{Section}.cgroup is off";
        try
        {
            if (folder == "auto")
                return this with { Cgroups = Cgroups.Open(CgroupDelegation.Require(Cgroups.OfThisProcess()), controllers, isOfThisProcess: true) };
            if (folder != "off") return this with { Cgroups = Cgroups.Open(folder, controllers) };
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            why = $"no cgroup can be used ({fault.Message.TrimEnd('.')}; under systemd, set Delegate=yes)";
        }

        warn($"Resource limits are enforced with rlimits, because {why}."
            + (CpuPercent > 0 ? $" {Section}.cpu-percent has no effect; use cpu-time instead." : "")
            + (Processes > 0 ? $" {Section}.processes counts all processes of a job's user and does not apply to root." : ""));
        return this;
    }

    /// <summary>The limit of memory that the node has to watch over itself, given that of the job.</summary>
    public long? Watched(long? ofJob) => Memory == 0 || Cgroups is not null || ofJob <= Memory ? ofJob : Memory;

    /// <summary>What a shell has to do before it becomes the job.</summary>
    /// <param name="keepsLower">A PAM session may have set a lower hard limit, which the job's user cannot raise.</param>
    public IEnumerable<string> Steps(bool keepsLower = false)
    {
        // It waits for a line, which comes when the node has put it into its cgroup.
        if (Cgroups is not null) yield return "read -r _";
        foreach (var step in Rlimits()) yield return keepsLower ? $"{{ {step} || true; }} 2>/dev/null" : step;
    }

    private IEnumerable<string> Rlimits()
    {
        // At the soft limit comes a signal that says what it was; at the hard one, SIGKILL.
        if (CpuSeconds > 0) yield return $"ulimit -t {CpuSeconds + 5} && ulimit -S -t {CpuSeconds}";
        if (Cgroups is not null) yield break;
        // Not the address space: runtimes reserve far more of it than they use.
        if (Memory > 0) yield return $"ulimit -d {Memory / 1024}";
        // Dash has another letter for it.
        if (Processes > 0) yield return $"{{ ulimit -u {Processes} 2>/dev/null || ulimit -p {Processes}; }}";
    }
}
