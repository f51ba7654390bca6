using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Failover;

/// <summary>The workload for failover measurements: jobs due every second, less frequent jobs, and jobs edited or
/// created just before a fault.</summary>
internal static class FailoverJobs
{
    private const int EditedCount = 3;
    private const int FreshCount = 2;

    private static readonly int[] Periods = [2, 5, 10, 15, 20, 30, 60];

    /// <summary>The jobs that exist for the whole run. Half of the less frequent jobs forbid overlap.</summary>
    public static IReadOnlyList<ChaosJob> CreatePermanentJobs(int everySecond) =>
        [
            .. Enumerable.Range(0, everySecond).Select(i => CreateJob($"second-{i}", new PeriodicSchedule(1, 0))),
            .. Enumerable
                .Range(0, 2 * Periods.Length)
                .Select(i =>
                    CreateJob($"beat-{i}", CreateStaggeredSchedule(i)) with
                    {
                        Overlap = i % 2 == 1 ? "skip" : "allow",
                    }
                ),
        ];

    /// <summary>The jobs that are updated just before each fault.</summary>
    public static IReadOnlyList<ChaosJob> CreateEditedJobs(int edition) =>
        [
            .. Enumerable
                .Range(0, EditedCount)
                .Select(i => CreateJob($"edited-{i}", new PeriodicSchedule(1, 0)) with { Edition = edition }),
        ];

    /// <summary>The jobs that are created just before this round's fault, and deleted after it.</summary>
    public static IReadOnlyList<ChaosJob> CreateTemporaryJobs(int round) =>
        [.. Enumerable.Range(0, FreshCount).Select(i => CreateJob($"fresh-{round}-{i}", new PeriodicSchedule(1, 0)))];

    // Uses the default policies.
    private static ChaosJob CreateJob(string name, PeriodicSchedule beat) => new() { Name = name, Schedule = beat };

    private static PeriodicSchedule CreateStaggeredSchedule(int i)
    {
        var period = Periods[i % Periods.Length];
        return new PeriodicSchedule(period, 7 * i % period);
    }
}
