namespace Dcron.Runners.Platform;

/// <summary>A monotonic clock that keeps counting while the machine is suspended. It measures only elapsed
/// time.</summary>
public interface IBootClock
{
    /// <summary>Milliseconds since a fixed instant, which changes only on reboot.</summary>
    long ElapsedMilliseconds { get; }
}

/// <summary>The operating system's time since boot. <see cref="Environment.TickCount64"/> and
/// <see cref="TimeProvider.GetTimestamp"/> stop during suspend on Linux and macOS, so a resumed node would consider its
/// execution lease still valid.</summary>
public sealed partial class BootClock : IBootClock
{
    public long ElapsedMilliseconds
    {
        get
        {
            if (OperatingSystem.IsLinux())
                return ReadLinuxBootTime();
            if (OperatingSystem.IsMacOS())
                return (long)(clock_gettime_nsec_np(MacMonotonicRawClockId) / 1_000_000);
            if (OperatingSystem.IsWindows())
                return (long)GetTickCount64();
            throw new PlatformNotSupportedException(
                "This operating system has no supported clock that keeps counting during suspend."
            );
        }
    }

    private const int LinuxBootTimeClockId = 7;
    private const int MacMonotonicRawClockId = 4; // mach_continuous_time

    private static long ReadLinuxBootTime()
    {
        if (clock_gettime(LinuxBootTimeClockId, out var time) != 0)
            throw new PlatformNotSupportedException(
                "This kernel has no CLOCK_BOOTTIME; Dcron needs Linux 2.6.39 or later."
            );
        return (time.Seconds * 1000L) + (time.Nanoseconds / 1_000_000);
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public nint Seconds;
        public nint Nanoseconds;
    }

    [LibraryImport("libc")]
    private static partial int clock_gettime(int clock, out TimeSpec time);

    [LibraryImport("libc")]
    private static partial ulong clock_gettime_nsec_np(int clock);

    [LibraryImport("kernel32")]
    private static partial ulong GetTickCount64();
}
