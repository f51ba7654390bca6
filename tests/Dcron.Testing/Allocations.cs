namespace Dcron.Testing;

public static class Allocations
{
    /// <summary>The exact number of bytes that an action allocates on the current thread.</summary>
    public static long Measure(Action action)
    {
        // Empty the thread's allocation buffer, because a background collection counts its unused part as allocated.
        GC.Collect(0);
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
