using System.Globalization;

namespace Dcron.Suite;

/// <summary>A reading of the CPU ticks of the whole machine, or zero outside Linux. Per-process counts would miss nodes
/// and servers that outlive their parent processes.</summary>
internal readonly record struct CpuTicks(long Busy, long All)
{
    public static CpuTicks Read()
    {
        if (!OperatingSystem.IsLinux())
            return default;
        var columns = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ticks = columns[1..9].Select(column => long.Parse(column, CultureInfo.InvariantCulture)).ToList();
        var idle = ticks[3];
        var waitingForDisk = ticks[4];
        return new CpuTicks(ticks.Sum() - idle - waitingForDisk, ticks.Sum());
    }

    /// <summary>The CPU usage since this reading, or null if it is unknown.</summary>
    public long? BusyPercentSince()
    {
        var now = Read();
        return now.All > All ? 100 * (now.Busy - Busy) / (now.All - All) : null;
    }
}
