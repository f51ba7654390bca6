namespace Dcron.Runners.Platform;

/// <summary>The C library's <c>struct rusage</c>: the resource usage of a process and the children that it has waited
/// for.</summary>
[StructLayout(LayoutKind.Explicit, Size = 272)] // musl's size, which is the largest
public readonly struct Rusage
{
    // Two readings of the same memory peak can differ by this much, because Linux counts pages per CPU and sums them
    // lazily.
    private const long PeakMemoryToleranceBytes = 16 << 20;

    private static long nodePeakMemoryBytes;

    [FieldOffset(0)]
    private readonly long userSeconds;

    [FieldOffset(8)]
    private readonly int userMicroseconds;

    [FieldOffset(16)]
    private readonly long systemSeconds;

    [FieldOffset(24)]
    private readonly int systemMicroseconds;

    [FieldOffset(32)]
    private readonly long maxResident;

    /// <summary>In whole milliseconds.</summary>
    public TimeSpan CpuTime =>
        TimeSpan.FromSeconds(userSeconds + systemSeconds, (userMicroseconds + systemMicroseconds + 500) / 1000);

    /// <summary>Peak memory in bytes of the child's largest process, or 0 if unknown. On Linux a child inherits its
    /// parent's peak, so even <c>true</c> would seem as large as the node. Only a higher value is the child's
    /// own.</summary>
    public long GetChildPeakMemory(Unix unix)
    {
        if (unix.IsMaxRssPerChildInBytes)
            return maxResident;
        var bytes = maxResident * 1024;
        if (bytes > nodePeakMemoryBytes + PeakMemoryToleranceBytes && LibC.getrusage(0, out var node) == 0)
            nodePeakMemoryBytes = node.maxResident * 1024;
        return bytes > nodePeakMemoryBytes + PeakMemoryToleranceBytes ? bytes : 0;
    }
}
