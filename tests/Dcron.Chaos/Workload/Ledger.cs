using System.Globalization;

namespace Dcron.Chaos.Workload;

/// <summary>A directory with one file per node, to which job commands append their starts and ends.</summary>
internal sealed class Ledger
{
    private readonly Dictionary<string, long> readOffsets = [];
    private long starts;

    public Ledger(string folder)
    {
        DirectoryPath = Directory.CreateDirectory(folder).FullName;
        BootTime = MeasureBoot();
    }

    public string DirectoryPath { get; }

    /// <summary>The wall-clock time at which the machine's uptime was zero.</summary>
    public DateTimeOffset BootTime { get; }

    public IReadOnlyList<LedgerLine> Read() =>
        [
            .. Directory
                .EnumerateFiles(DirectoryPath)
                .SelectMany(File.ReadLines)
                .Select(l => LedgerLine.Parse(l, BootTime))
                .OrderBy(l => l.ProcessCreatedAt),
        ];

    /// <summary>Returns the total number of starts so far, reading only new lines.</summary>
    public long CountStarts()
    {
        foreach (var path in Directory.EnumerateFiles(DirectoryPath))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.Position = readOffsets.GetValueOrDefault(path);
            using var reader = new StreamReader(file, leaveOpen: true);
            while (reader.ReadLine() is { } line)
                if (line.Contains(" start ", StringComparison.Ordinal))
                    starts++;
            readOffsets[path] = file.Position;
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
            if (boot < earliest)
                earliest = boot;
        }

        return earliest;
    }
}
