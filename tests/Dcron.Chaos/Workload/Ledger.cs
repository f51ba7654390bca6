using System.Globalization;

namespace Dcron.Chaos.Workload;

/// <summary>A directory with one file per node, to which job commands append their starts and ends.</summary>
internal sealed class Ledger
{
    private readonly Dictionary<string, long> counted = [];
    private long starts;

    public Ledger(string folder)
    {
        Folder = Directory.CreateDirectory(folder).FullName;
        Boot = MeasureBoot();
    }

    public string Folder { get; }

    /// <summary>The wall-clock time at which the machine's uptime was zero.</summary>
    public DateTimeOffset Boot { get; }

    public IReadOnlyList<LedgerLine> Read() =>
        [.. Directory.EnumerateFiles(Folder).SelectMany(File.ReadLines).Select(l => LedgerLine.Parse(l, Boot)).OrderBy(l => l.Born)];

    /// <summary>Returns the total number of starts so far, reading only new lines.</summary>
    public long CountStarts()
    {
        foreach (var path in Directory.EnumerateFiles(Folder))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.Position = counted.GetValueOrDefault(path);
            using var reader = new StreamReader(file, leaveOpen: true);
            while (reader.ReadLine() is { } line)
                if (line.Contains(" start ", StringComparison.Ordinal)) starts++;
            counted[path] = file.Position;
        }

        return starts;
    }

    // The kernel truncates uptime to centiseconds, so the earliest of many estimates is the most accurate.
    private static DateTimeOffset MeasureBoot()
    {
        var earliest = DateTimeOffset.MaxValue;
        for (var i = 0; i < 2000; i++)
        {
            var uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
            var boot = TimeProvider.System.GetUtcNow().AddSeconds(-uptime);
            if (boot < earliest) earliest = boot;
        }

        return earliest;
    }
}
