namespace Dcron.Runners.Platform;

/// <summary>Identifies the current boot. Process ids in a file, and the file's latest writes, are reliable only within
/// one boot.</summary>
public static class BootId
{
    private const string LinuxBootIdPath = "/proc/sys/kernel/random/boot_id";

    // Without a kernel boot id, the boot time is used instead. It shifts slightly whenever the clock is set.
    private static readonly TimeSpan BootTimeTolerance = TimeSpan.FromSeconds(30);

    public static string GetCurrent(TimeProvider clock, IBootClock bootClock, Unix? unix = null) =>
        (unix ?? Unix.Current).HasProcFileSystem
            ? File.ReadAllText(LinuxBootIdPath).Trim()
            : (clock.Now() - TimeSpan.FromMilliseconds(bootClock.ElapsedMilliseconds))
                .ToUnixTimeSeconds()
                .ToString(CultureInfo.InvariantCulture);

    public static bool AreSame(string a, string b) =>
        a == b
        || (
            long.TryParse(a, NumberStyles.None, CultureInfo.InvariantCulture, out var x)
            && long.TryParse(b, NumberStyles.None, CultureInfo.InvariantCulture, out var y)
            && Math.Abs(x - y) <= BootTimeTolerance.TotalSeconds
        );
}
