using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Takeover;

/// <summary>The workload for failover measurements: jobs due every second, less frequent jobs, and jobs edited or created just before a fault.</summary>
internal static class TakeoverJobs
{
    private const int EditedCount = 3;
    private const int FreshCount = 2;

    private static readonly int[] Periods = [2, 5, 10, 15, 20, 30, 60];

    /// <summary>The jobs that exist for the whole run. Every second one of the less frequent jobs forbids overlap.</summary>
    public static IReadOnlyList<ChaosJob> Lasting(int everySecond) =>
    [
        .. Enumerable.Range(0, everySecond).Select(i => Job($"second-{i}", new Beat(1, 0))),
        .. Enumerable.Range(0, 2 * Periods.Length).Select(i => Job($"beat-{i}", Spread(i)) with { Overlap = i % 2 == 1 ? "skip" : "allow" }),
    ];

    /// <summary>The jobs that are updated just before each fault.</summary>
    public static IReadOnlyList<ChaosJob> Edited(int edition) =>
        [.. Enumerable.Range(0, EditedCount).Select(i => Job($"edited-{i}", new Beat(1, 0)) with { Edition = edition })];

    /// <summary>The jobs that are created just before this round's fault, and deleted after it.</summary>
    public static IReadOnlyList<ChaosJob> Fresh(int round) =>
        [.. Enumerable.Range(0, FreshCount).Select(i => Job($"fresh-{round}-{i}", new Beat(1, 0)))];

    // Uses the default policies.
    private static ChaosJob Job(string name, Beat beat) => new() { Name = name, Beat = beat };

    private static Beat Spread(int i)
    {
        var period = Periods[i % Periods.Length];
        return new Beat(period, 7 * i % period);
    }
}
