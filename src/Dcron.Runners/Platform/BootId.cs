using System.Globalization;

namespace Dcron.Runners.Platform;

/// <summary>
/// Identifies the current boot. Process ids in a file, and the file's latest writes, are reliable only within one boot.
/// </summary>
public static class BootId
{
    private const string LinuxPath = "/proc/sys/kernel/random/boot_id";

    // Without a kernel boot id, the boot time is used instead. It shifts slightly whenever the clock is set.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    public static string Current(TimeProvider clock, IBootClock bootClock, Unix? unix = null) =>
        (unix ?? Unix.Current).HasProc
            ? File.ReadAllText(LinuxPath).Trim()
            : (clock.Now() - TimeSpan.FromMilliseconds(bootClock.Milliseconds))
                .ToUnixTimeSeconds()
                .ToString(CultureInfo.InvariantCulture);

    public static bool AreSame(string a, string b) =>
        a == b
        || (
            long.TryParse(a, NumberStyles.None, CultureInfo.InvariantCulture, out var x)
            && long.TryParse(b, NumberStyles.None, CultureInfo.InvariantCulture, out var y)
            && Math.Abs(x - y) <= Tolerance.TotalSeconds
        );
}
