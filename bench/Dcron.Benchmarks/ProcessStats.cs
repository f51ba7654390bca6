using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>Reads process and machine statistics from <c>/proc</c>. A node's figures include its shims.</summary>
internal static class ProcessStats
{
    // USER_HZ: the unit of times in /proc, the same on every architecture that .NET runs on.
    private const double TicksPerSecond = 100;

    private const string ShimName = "dcron-shim";

    /// <summary>User and system CPU time of all of a process's threads. Excludes the commands that it runs.</summary>
    public static double ReadCpuSeconds(int process) =>
        GetProcessAndShimIds(process).Sum(one => ReadStatFields(one)[11..13].Sum()) / TicksPerSecond;

    /// <summary>Like <see cref="ReadCpuSeconds"/>, but includes child processes that have exited.</summary>
    public static double ReadCpuSecondsWithChildren(int process) =>
        GetProcessAndShimIds(process).Sum(one => ReadStatFields(one)[11..15].Sum()) / TicksPerSecond;

    public static double ReadResidentMiB(int process) => SumProcFieldMiB(process, "status", "VmRSS:");

    /// <summary>The proportional set size (PSS), which divides each shared page among the processes that map
    /// it.</summary>
    public static double ReadProportionalSetMiB(int process) => SumProcFieldMiB(process, "smaps_rollup", "Pss:");

    /// <summary>The peak RSS. For a node with a shim, the sum of both peaks.</summary>
    public static double ReadPeakResidentMiB(int process) => SumProcFieldMiB(process, "status", "VmHWM:");

    /// <summary>RSS without file-backed pages, which processes share and the kernel can reclaim.</summary>
    public static double ReadPrivateResidentMiB(int process) =>
        ReadResidentMiB(process) - SumProcFieldMiB(process, "status", "RssFile:");

    /// <summary>Bytes written to disk by a process and its exited children.</summary>
    public static double ReadBytesWritten(int process) => SumProcField(process, "io", "write_bytes:");

    /// <summary>Voluntary and involuntary context switches so far, by the path of each running thread.</summary>
    public static Dictionary<string, double> ReadContextSwitchesByThread(int process)
    {
        var switches = new Dictionary<string, double>(StringComparer.Ordinal);
        foreach (
            var thread in GetProcessAndShimIds(process).SelectMany(one => Directory.GetDirectories($"/proc/{one}/task"))
        )
        {
            try
            {
                switches[thread] = File.ReadLines($"{thread}/status")
                    .Where(line => line.Contains("voluntary_ctxt_switches:", StringComparison.Ordinal))
                    .Sum(line => double.Parse(line.Split(':')[1], CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                // The thread has exited in the meantime.
            }
        }

        return switches;
    }

    public static int CountOpenFiles(int process) =>
        GetProcessAndShimIds(process).Sum(one => Directory.EnumerateFileSystemEntries($"/proc/{one}/fd").Count());

    /// <summary>Empty for a Dcron release that has no shim, and for a process that is not a node.</summary>
    public static IReadOnlyList<int> FindShims(int node) =>
        [.. FindChildren(node).Where(child => child.Name == ShimName).Select(child => child.Id)];

    public static IReadOnlyList<(int Id, string Name)> FindChildren(int parent)
    {
        List<(int, string)> children = [];
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                if (
                    int.TryParse(Path.GetFileName(folder), out var process)
                    && (int)ReadStatFields(process)[1] == parent
                )
                    children.Add((process, File.ReadAllText($"{folder}/comm").TrimEnd()));
            }
            catch (IOException)
            {
                // The process has exited in the meantime.
            }
        }

        return children;
    }

    /// <summary>Non-idle CPU time of the whole machine, including time stolen by other virtual machines.</summary>
    public static double ReadMachineBusyCpuSeconds()
    {
        var fields = File.ReadLines("/proc/stat")
            .First()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Skip(1)
            .Select(f => double.Parse(f, CultureInfo.InvariantCulture))
            .ToArray();
        // user, nice, system, idle, iowait, irq, softirq, steal
        return (fields[0] + fields[1] + fields[2] + fields[5] + fields[6] + fields[7]) / TicksPerSecond;
    }

    /// <param name="sorted">Ascending, not empty.</param>
    /// <param name="part">Between 0 and 1.</param>
    public static double Percentile(IReadOnlyList<double> sorted, double part) =>
        sorted[Math.Clamp((int)Math.Ceiling(part * sorted.Count) - 1, 0, sorted.Count - 1)];

    // Returns the fields from the third on, because the second is the program name, which may contain spaces and
    // parentheses.
    private static double[] ReadStatFields(int process)
    {
        var text = File.ReadAllText($"/proc/{process}/stat");
        return
        [
            .. text[(text.LastIndexOf(')') + 2)..]
                .Split(' ')
                .Select(f => double.TryParse(f, CultureInfo.InvariantCulture, out var number) ? number : 0),
        ];
    }

    private static IEnumerable<int> GetProcessAndShimIds(int process) => [process, .. FindShims(process)];

    private static double SumProcFieldMiB(int process, string file, string name) =>
        SumProcField(process, file, name) / 1024;

    private static double SumProcField(int process, string file, string name) =>
        GetProcessAndShimIds(process)
            .SelectMany(one =>
                File.ReadLines($"/proc/{one}/{file}").Where(line => line.StartsWith(name, StringComparison.Ordinal))
            )
            .Sum(line => double.Parse(line[name.Length..].Replace("kB", "").Trim(), CultureInfo.InvariantCulture));
}

internal readonly record struct ProcessResourceUsage(double CpuSeconds, double BytesWritten)
{
    public static ProcessResourceUsage ForProcess(int process) =>
        new(ProcessStats.ReadCpuSecondsWithChildren(process), ProcessStats.ReadBytesWritten(process));

    /// <summary>Includes running child processes, because PostgreSQL has one per connection.</summary>
    public static ProcessResourceUsage ForProcessAndChildren(int parent)
    {
        List<ProcessResourceUsage> all = [ForProcess(parent)];
        foreach (var (child, _) in ProcessStats.FindChildren(parent))
        {
            try
            {
                all.Add(ForProcess(child));
            }
            catch (IOException)
            {
                // The process has exited in the meantime.
            }
        }

        return new(all.Sum(one => one.CpuSeconds), all.Sum(one => one.BytesWritten));
    }

    public static ProcessResourceUsage operator +(ProcessResourceUsage a, ProcessResourceUsage b) =>
        new(a.CpuSeconds + b.CpuSeconds, a.BytesWritten + b.BytesWritten);

    public static ProcessResourceUsage operator -(ProcessResourceUsage a, ProcessResourceUsage b) =>
        new(a.CpuSeconds - b.CpuSeconds, a.BytesWritten - b.BytesWritten);
}

/// <summary>Measures a process's CPU time since the meter was created.</summary>
internal sealed class CpuMeter(int processId)
{
    private readonly double cpuSecondsAtStart = ProcessStats.ReadCpuSeconds(processId);
    private readonly long startTimestamp = TimeProvider.System.GetTimestamp();

    public double CpuSecondsUsed => ProcessStats.ReadCpuSeconds(processId) - cpuSecondsAtStart;

    public double AverageCoresUsed => CpuSecondsUsed / TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds;
}

/// <summary>Measures the CPU used by processes other than the benchmark and its children.</summary>
internal sealed class BackgroundLoadMeter
{
    private readonly NodeUnderTest node;
    private readonly double machineCpuSecondsAtStart;
    private readonly double ownCpuSecondsAtStart;
    private readonly long startTimestamp;

    public BackgroundLoadMeter(NodeUnderTest node)
    {
        this.node = node;
        (machineCpuSecondsAtStart, ownCpuSecondsAtStart, startTimestamp) = (
            ProcessStats.ReadMachineBusyCpuSeconds(),
            GetOwnCpuSeconds(),
            TimeProvider.System.GetTimestamp()
        );
    }

    /// <summary>Above this background load, the results are unreliable.</summary>
    public const double MaxBackgroundCores = 0.1;

    public double AverageBackgroundCores =>
        Math.Max(
            0,
            ProcessStats.ReadMachineBusyCpuSeconds()
                - machineCpuSecondsAtStart
                - (GetOwnCpuSeconds() - ownCpuSecondsAtStart)
        ) / TimeProvider.System.GetElapsedTime(startTimestamp).TotalSeconds;

    private double GetOwnCpuSeconds() =>
        ProcessStats.ReadCpuSecondsWithChildren(Environment.ProcessId)
        + (node.ProcessId is { } running ? ProcessStats.ReadCpuSecondsWithChildren(running) : 0);
}
