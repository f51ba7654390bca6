using System.Runtime.InteropServices;

namespace Dcron.Runners.Platform;

/// <summary>The C library's <c>struct rusage</c>: what a process used, with those that it has waited for.</summary>
[StructLayout(LayoutKind.Explicit, Size = 272)] // that of musl, which is the largest
public readonly struct Rusage
{
    // Linux counts pages on each processor and adds them up lazily, so two readings of one peak differ.
    private const long Inexact = 16 << 20;

    private static long nodesPeak;

    [FieldOffset(0)] private readonly long userSeconds;
    [FieldOffset(8)] private readonly int userMicroseconds;
    [FieldOffset(16)] private readonly long systemSeconds;
    [FieldOffset(24)] private readonly int systemMicroseconds;
    [FieldOffset(32)] private readonly long maxResident;

    /// <summary>In whole milliseconds.</summary>
    public TimeSpan Cpu => TimeSpan.FromSeconds(userSeconds + systemSeconds, (userMicroseconds + systemMicroseconds + 500) / 1000);

    /// <summary>
    /// Bytes that the largest of a child's processes held at most; 0: not known. On Linux a child begins in the memory of its parent and
    /// inherits that peak, so that <c>true</c> would seem as large as the node: only what is larger is the child's own.
    /// </summary>
    public long PeakOfChild(Unix unix)
    {
        if (unix.PeakIsOwnBytes) return maxResident;
        var bytes = maxResident * 1024;
        if (bytes > nodesPeak + Inexact && LibC.getrusage(0, out var node) == 0) nodesPeak = node.maxResident * 1024;
        return bytes > nodesPeak + Inexact ? bytes : 0;
    }
}
