using System.Globalization;

namespace Dcron.Chaos.Failover;

/// <summary>Measures the machine's CPU usage since construction, and how much of it is from processes outside this
/// run.</summary>
internal sealed class MachineLoad
{
    // USER_HZ: the unit of times in /proc, the same on every architecture that .NET runs on.
    private const double TicksPerSecond = 100;

    private readonly double busy = ReadTotalCpuSeconds();
    private readonly double own = ReadOwnCpuSeconds();
    private readonly long since = TimeProvider.System.GetTimestamp();

    /// <summary>If other programs use more cores than this, the measurements are unreliable.</summary>
    public const double MaxOtherCores = 0.1;

    /// <summary>The average number of cores in use: in total, and by programs that this process did not
    /// start.</summary>
    public (double All, double Others) GetAverageCores()
    {
        var seconds = TimeProvider.System.GetElapsedTime(since).TotalSeconds;
        var all = ReadTotalCpuSeconds() - busy;
        var mine = ReadOwnCpuSeconds() - own;
        return (all / seconds, Math.Max(0, all - mine) / seconds);
    }

    private static double ReadTotalCpuSeconds()
    {
        var fields = File.ReadLines("/proc/stat")
            .First()
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Skip(1)
            .Select(f => double.Parse(f, CultureInfo.InvariantCulture))
            .ToArray();
        // The fields of /proc/stat: user, nice, system, idle, iowait, irq, softirq, steal.
        return (fields[0] + fields[1] + fields[2] + fields[5] + fields[6] + fields[7]) / TicksPerSecond;
    }

    // Includes this process and its descendants, even those that have exited.
    private static double ReadOwnCpuSeconds()
    {
        var processes = Directory
            .EnumerateDirectories("/proc")
            .Select(d => int.TryParse(Path.GetFileName(d), out var id) ? ReadProcessStat(id) : null)
            .OfType<ProcessStat>()
            .ToList();
        var children = processes.ToLookup(p => p.Parent);
        var sum = 0.0;
        var open = new Stack<int>([Environment.ProcessId]);
        while (open.TryPop(out var id))
        {
            sum += processes.Find(p => p.Id == id)?.Ticks ?? 0;
            foreach (var child in children[id])
                open.Push(child.Id);
        }

        return sum / TicksPerSecond;
    }

    // Parses from the third field on, because the second is the program name, which may contain spaces and parentheses.
    private static ProcessStat? ReadProcessStat(int id)
    {
        try
        {
            var text = File.ReadAllText($"/proc/{id}/stat");
            var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
            return new ProcessStat(
                id,
                int.Parse(fields[1], CultureInfo.InvariantCulture),
                fields[11..15].Sum(f => double.Parse(f, CultureInfo.InvariantCulture))
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // The process has just exited.
        }
    }

    private sealed record ProcessStat(int Id, int Parent, double Ticks);
}
