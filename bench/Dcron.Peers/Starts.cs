using System.Collections.Concurrent;

namespace Dcron.Peers;

/// <summary>How late each run was, in whole milliseconds, as Dcron's history has it.</summary>
internal static class Starts
{
    private static readonly ConcurrentQueue<(uint Due, int Late)> All = new();

    public static void Note(DateTimeOffset due)
    {
        var second = due.ToUnixTimeSeconds();
        All.Enqueue(((uint)second, (int)(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - (second * 1000))));
    }

    public static IEnumerable<int> Lateness(long from, long to) => All.Where(run => run.Due >= from && run.Due < to).Select(run => run.Late);
}
