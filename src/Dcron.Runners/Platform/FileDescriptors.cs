using Dcron.Core.Executor;

namespace Dcron.Runners.Platform;

/// <summary>Measures open files against the limit, for the node and its shim. The runtime aborts the process if it
/// cannot get a descriptor.</summary>
public static class FileDescriptors
{
    private const string LimitLinePrefix = "Max open files",
        TableSizeLinePrefix = "FDSize:";

    /// <summary>This process's current open file limit, or <see cref="int.MaxValue"/> if it has none.</summary>
    public static unsafe int GetLimit()
    {
        var resource = OperatingSystem.IsLinux() ? 7 : 8; // RLIMIT_NOFILE
        var limits = stackalloc ulong[2];
        return OperatingSystem.IsWindows() || LibC.getrlimit(resource, limits) != 0
            ? int.MaxValue
            : (int)Math.Min(limits[0], int.MaxValue);
    }

    /// <summary>Returns null if the limit is not at risk or the system has no /proc. The limit is read each time,
    /// because prlimit can change it.</summary>
    public static OpenFiles? MeasureIfNearLimit(long needed) => MeasureIfNearLimit(needed, "self");

    /// <summary>Measures this process and the shim that holds its commands' pipes, and returns the one with fewer free
    /// descriptors.</summary>
    public static OpenFiles? MeasureNodeAndShim(int? shim, long needed) =>
        (MeasureIfNearLimit(needed), shim is null ? null : MeasureIfNearLimit(needed, $"{shim}")) switch
        {
            ({ } own, { } its) => its.Limit - its.OpenCount < own.Limit - own.OpenCount ? its : own,
            var (own, its) => own ?? its,
        };

    private static OpenFiles? MeasureIfNearLimit(long needed, string process)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        try
        {
            return
                ParseSoftLimit(File.ReadLines($"/proc/{process}/limits")) is { } limit
                && limit - ReadDescriptorTableSize(process) < ExecutorCapacity.ReservedFileDescriptors + needed
                ? new OpenFiles(limit, Directory.EnumerateFileSystemEntries($"/proc/{process}/fd").Count())
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // A cheap upper bound on the open descriptors. Counting them costs one system call each.
    private static long ReadDescriptorTableSize(string process) =>
        File.ReadLines($"/proc/{process}/status")
            .FirstOrDefault(line => line.StartsWith(TableSizeLinePrefix, StringComparison.Ordinal))
            is { } found
            ? long.Parse(found.AsSpan(TableSizeLinePrefix.Length), CultureInfo.InvariantCulture)
            : int.MaxValue;

    internal static long? ParseSoftLimit(IEnumerable<string> limits) =>
        limits.FirstOrDefault(line => line.StartsWith(LimitLinePrefix, StringComparison.Ordinal)) is { } found
        && found[LimitLinePrefix.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var soft, ..]
        && long.TryParse(soft, NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
            ? limit
            : null;
}
