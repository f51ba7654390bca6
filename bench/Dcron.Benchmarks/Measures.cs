using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>What Linux says of processes and of the machine. The figures of a node include its shims.</summary>
internal static class Measures
{
    // USER_HZ: the unit of times in /proc, the same on every architecture that .NET runs on.
    private const double TicksPerSecond = 100;

    private const string ShimName = "dcron-shim";

    /// <summary>CPU seconds of a process so far, all threads, user and system. Commands are not included.</summary>
    public static double CpuSeconds(int process) => WithShims(process).Sum(one => Stat(one)[11..13].Sum()) / TicksPerSecond;

    /// <summary>The same, with its children that have ended.</summary>
    public static double CpuSecondsWithChildren(int process) => WithShims(process).Sum(one => Stat(one)[11..15].Sum()) / TicksPerSecond;

    /// <summary>Memory of a process that is in RAM now, in MiB.</summary>
    public static double ResidentMiB(int process) => MiB(process, "status", "VmRSS:");

    /// <summary>The same, with each shared page divided among the processes that map it (PSS).</summary>
    public static double ProportionalMiB(int process) => MiB(process, "smaps_rollup", "Pss:");

    /// <summary>The most that was in RAM at any time. For a node with a shim, the sum of both peaks.</summary>
    public static double PeakResidentMiB(int process) => MiB(process, "status", "VmHWM:");

    /// <summary>Of what is in RAM, all but the pages of files, which processes share and the system takes back when it needs them.</summary>
    public static double OwnMiB(int process) => ResidentMiB(process) - MiB(process, "status", "RssFile:");

    /// <summary>Bytes that a process has had written to the disk, with its children that have ended.</summary>
    public static double Written(int process) => Sum(process, "io", "write_bytes:");

    public static int OpenFiles(int process) => WithShims(process).Sum(one => Directory.EnumerateFileSystemEntries($"/proc/{one}/fd").Count());

    /// <summary>Empty for a release without a shim, and for any other program.</summary>
    public static IReadOnlyList<int> ShimsOf(int node) => [.. ChildrenOf(node).Where(child => child.Name == ShimName).Select(child => child.Id)];

    public static IReadOnlyList<(int Id, string Name)> ChildrenOf(int parent)
    {
        List<(int, string)> children = [];
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                if (int.TryParse(Path.GetFileName(folder), out var process) && (int)Stat(process)[1] == parent)
                    children.Add((process, File.ReadAllText($"{folder}/comm").TrimEnd()));
            }
            catch (IOException)
            {
                // It has ended meanwhile.
            }
        }

        return children;
    }

    /// <summary>Seconds in which the cores of the machine did something for anybody, another virtual machine included.</summary>
    public static double BusySeconds()
    {
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(f => double.Parse(f, CultureInfo.InvariantCulture)).ToArray();
        // user, nice, system, idle, iowait, irq, softirq, steal
        return (fields[0] + fields[1] + fields[2] + fields[5] + fields[6] + fields[7]) / TicksPerSecond;
    }

    /// <param name="sorted">Ascending, not empty.</param>
    /// <param name="part">Between 0 and 1.</param>
    public static double Percentile(IReadOnlyList<double> sorted, double part) => sorted[Math.Clamp((int)Math.Ceiling(part * sorted.Count) - 1, 0, sorted.Count - 1)];

    // The fields from the third on: the second is the program's name, which may hold blanks and brackets.
    private static double[] Stat(int process)
    {
        var text = File.ReadAllText($"/proc/{process}/stat");
        return [.. text[(text.LastIndexOf(')') + 2)..].Split(' ').Select(f => double.TryParse(f, CultureInfo.InvariantCulture, out var number) ? number : 0)];
    }

    private static IEnumerable<int> WithShims(int process) => [process, .. ShimsOf(process)];

    private static double MiB(int process, string file, string name) => Sum(process, file, name) / 1024;

    private static double Sum(int process, string file, string name) => WithShims(process)
        .SelectMany(one => File.ReadLines($"/proc/{one}/{file}").Where(line => line.StartsWith(name, StringComparison.Ordinal)))
        .Sum(line => double.Parse(line[name.Length..].Replace("kB", "").Trim(), CultureInfo.InvariantCulture));
}

/// <summary>CPU seconds, and bytes written to the disk.</summary>
internal readonly record struct Spent(double CpuSeconds, double Written)
{
    public static Spent By(int process) => new(Measures.CpuSecondsWithChildren(process), Measures.Written(process));

    /// <summary>With its children that still run, as PostgreSQL has one for each connection.</summary>
    public static Spent ByFamily(int parent)
    {
        List<Spent> all = [By(parent)];
        foreach (var (child, _) in Measures.ChildrenOf(parent))
        {
            try
            {
                all.Add(By(child));
            }
            catch (IOException)
            {
                // It has ended meanwhile.
            }
        }

        return new(all.Sum(one => one.CpuSeconds), all.Sum(one => one.Written));
    }

    public static Spent operator +(Spent a, Spent b) => new(a.CpuSeconds + b.CpuSeconds, a.Written + b.Written);

    /// <summary>For each of so many fires.</summary>
    public Spent Since(Spent before, long fires) => new((CpuSeconds - before.CpuSeconds) / fires, (Written - before.Written) / fires);
}

/// <summary>CPU seconds between two moments.</summary>
internal sealed class CpuMeter(int process)
{
    private readonly double before = Measures.CpuSeconds(process);
    private readonly long since = TimeProvider.System.GetTimestamp();

    public double Seconds => Measures.CpuSeconds(process) - before;

    /// <summary>Cores in use, on average.</summary>
    public double Cores => Seconds / TimeProvider.System.GetElapsedTime(since).TotalSeconds;
}

/// <summary>Watches how much CPU others use while something is measured: neither this program, nor what it starts.</summary>
internal sealed class Disturbance
{
    private readonly NodeUnderTest node;
    private readonly double busy;
    private readonly double own;
    private readonly long since;

    public Disturbance(NodeUnderTest node)
    {
        this.node = node;
        (busy, own, since) = (Measures.BusySeconds(), Own(), TimeProvider.System.GetTimestamp());
    }

    /// <summary>Above this the figures say more about the neighbours than about Dcron.</summary>
    public const double Tolerable = 0.1;

    public double OtherCores => Math.Max(0, Measures.BusySeconds() - busy - (Own() - own)) / TimeProvider.System.GetElapsedTime(since).TotalSeconds;

    private double Own() => Measures.CpuSecondsWithChildren(Environment.ProcessId) + (node.ProcessId is { } running ? Measures.CpuSecondsWithChildren(running) : 0);
}
