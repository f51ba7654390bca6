using Dcron.Runners.Platform;

namespace Dcron.Runners.Limits;

/// <summary>A cgroup v2 directory that the node manages, with one child cgroup per attempt.</summary>
public sealed class Cgroups
{
    private const string NodeCgroupName = "dcrond",
        AttemptPrefix = "attempt-";
    private const int MaxRemovalsPerCall = 4;

    private readonly string folder;

    // Cgroups that could not be removed yet, because a job's background processes still run in them.
    private readonly ConcurrentQueue<string> pendingRemovals;

    private Cgroups(string folder)
    {
        this.folder = folder;
        pendingRemovals = new(Directory.EnumerateDirectories(folder, AttemptPrefix + "*"));
    }

    public string Folder => folder;

    /// <summary>Whether this is the cgroup that the process started in, rather than a configured one.</summary>
    public bool IsInitialCgroupOfProcess { get; init; }

    /// <summary>Wraps a cgroup that the node has already opened, for use in a shim.</summary>
    public static Cgroups FromOpenedFolder(string folder) => new(folder);

    /// <exception cref="IOException"/>
    public static string FindCurrentFolder() =>
        ParseCgroupFolder(OperatingSystem.IsLinux() ? File.ReadLines("/proc/self/cgroup") : []);

    /// <param name="memberships">The lines of /proc/self/cgroup.</param>
    /// <exception cref="IOException"/>
    public static string ParseCgroupFolder(IEnumerable<string> memberships)
    {
        var line = memberships.FirstOrDefault(line => line.StartsWith("0::/", StringComparison.Ordinal))
            ?? throw new IOException("cgroup v2 is missing");
        var own = "/sys/fs/cgroup" + line[3..].TrimEnd('/');
        return Path.GetFileName(own) == NodeCgroupName ? own[..own.LastIndexOf('/')] : own;
    }

    /// <exception cref="IOException"/>
    /// <exception cref="UnauthorizedAccessException"/>
    public static Cgroups Open(string folder, IReadOnlyList<string> controllers, bool isOfThisProcess = false)
    {
        var offered = Path.Combine(folder, "cgroup.controllers");
        if (!File.Exists(offered))
            throw new IOException($"{folder} is not a cgroup v2 directory");
        if (controllers.Except(File.ReadAllText(offered).Split(' ', '\n')).FirstOrDefault() is { } lacking)
            throw new IOException($"{folder} lacks the controller '{lacking}'");

        // Move the node's processes into a child cgroup, because a cgroup with children must not contain processes.
        // Refuse a cgroup that has unrelated processes, such as those of a login session.
        var inside = File.ReadLines(Path.Combine(folder, "cgroup.procs"))
            .Select(line => int.Parse(line, CultureInfo.InvariantCulture))
            .ToList();
        if (!inside.TrueForAll(IsInNodeProcessTree))
            throw new IOException($"{folder} contains unrelated processes");
        var nodeCgroup = Path.Combine(folder, NodeCgroupName);
        foreach (var pid in inside)
            WriteControlFile(Directory.CreateDirectory(nodeCgroup).FullName, "cgroup.procs", $"{pid}");
        var cgroups = new Cgroups(folder) { IsInitialCgroupOfProcess = isOfThisProcess };
        cgroups.EnableControllers(controllers);
        return cgroups;
    }

    /// <summary>Writes the value in one call without preallocation, as the kernel requires.</summary>
    public static void WriteControlFile(string cgroup, string file, string value)
    {
        var path = Path.Combine(cgroup, file);
        using var handle = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(handle, System.Text.Encoding.ASCII.GetBytes(value), 0);
    }

    /// <summary>Puts a process into a new cgroup with these limits.</summary>
    /// <exception cref="CannotStartException"/>
    public AttemptCgroup MoveToNewCgroup(int pid, AttemptLimits limits)
    {
        var cgroup = new AttemptCgroup(Path.Combine(folder, $"{AttemptPrefix}{Guid.NewGuid():n}"), limits, Remove);
        try
        {
            EnableControllers(limits.RequiredCgroupControllers);
            cgroup.CreateAndAttach(pid);
            return cgroup;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            cgroup.Dispose();
            var message = $"the limits of {AttemptLimits.ConfigSection} could not be set in {folder}: {fault.Message}";
            throw new CannotStartException(message, fault);
        }
    }

    // This runs before each attempt, because another manager of the cgroup tree may have disabled the controllers.
    private void EnableControllers(IReadOnlyList<string> controllers)
    {
        const string Control = "cgroup.subtree_control";
        var path = Path.Combine(folder, Control);
        var enabled = File.Exists(path) ? File.ReadAllText(path).Split(' ', '\n') : [];
        if (controllers.Except(enabled).Any())
            WriteControlFile(folder, Control, string.Join(' ', controllers.Select(name => "+" + name)));
    }

    // All descendants count as the node's processes. Commands are its grandchildren, and may be running when a reload
    // enables limits.
    private static bool IsInNodeProcessTree(int pid)
    {
        while (pid > 1 && pid != Environment.ProcessId)
        {
            var parent = File.ReadLines($"/proc/{pid}/status")
                .First(line => line.StartsWith("PPid:", StringComparison.Ordinal));
            pid = int.Parse(parent.AsSpan("PPid:".Length), CultureInfo.InvariantCulture);
        }

        return pid == Environment.ProcessId;
    }

    private void Remove(string cgroup)
    {
        pendingRemovals.Enqueue(cgroup);
        var limit = Math.Min(pendingRemovals.Count, MaxRemovalsPerCall);
        for (var tried = 0; tried < limit && pendingRemovals.TryDequeue(out var next); tried++)
        {
            try
            {
                Directory.Delete(next);
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                if (Directory.Exists(next))
                    pendingRemovals.Enqueue(next);
            }
        }
    }
}
