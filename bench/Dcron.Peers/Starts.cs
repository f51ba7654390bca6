using System.Collections.Concurrent;

namespace Dcron.Peers;

/// <summary>Records each run's lateness in whole milliseconds, the resolution of Dcron's history.</summary>
internal static class Starts
{
    private static readonly ConcurrentQueue<(uint Due, int Late)> All = new();

    public static void Note(DateTimeOffset due)
    {
        var second = due.ToUnixTimeSeconds();
        All.Enqueue(((uint)second, (int)(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - (second * 1000))));
    }

    public static IEnumerable<int> Lateness(long from, long to) =>
        All.Where(run => run.Due >= from && run.Due < to).Select(run => run.Late);
}
