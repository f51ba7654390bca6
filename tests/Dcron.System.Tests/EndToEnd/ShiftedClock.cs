using System.Globalization;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Shifts the wall clock of a running process, but not its monotonic clocks. Needs libfaketime (<c>./build.sh
/// deps</c>).</summary>
internal sealed class ShiftedClock
{
    private readonly string file;

    public ShiftedClock(string file)
    {
        this.file = file;
        SetOffset(TimeSpan.Zero);
    }

    public IReadOnlyDictionary<string, string> Environment =>
        new Dictionary<string, string>
        {
            ["LD_PRELOAD"] = Library,
            ["FAKETIME_TIMESTAMP_FILE"] = file,
            ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
            // Without this setting, every wait in the runtime returns at once and the process spins.
            ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
            ["FAKETIME_CACHE_DURATION"] = "1",
        };

    private static string Library =>
        Directory
            .GetDirectories("/usr/lib", "*-linux-gnu")
            .Select(d => Path.Combine(d, "faketime", "libfaketimeMT.so.1"))
            .FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException("libfaketime is not installed: run ./build.sh deps.");

    /// <summary>Sets the offset from real time, and returns the current time as the process sees it.</summary>
    public DateTimeOffset SetOffset(TimeSpan offset)
    {
        File.WriteAllText(file, offset.TotalSeconds.ToString("+0;-0;+0", CultureInfo.InvariantCulture));
        return TimeProvider.System.GetUtcNow() + offset;
    }
}
