using Dcron.Actors.Protocol;

namespace Dcron.Actors.Watchdog;

/// <summary>Computes the due times that passed while a scheduler was unresponsive.</summary>
internal static class MissedDueTimes
{
    /// <summary>The most missed due times that are counted per job. An alarm needs no exact count.</summary>
    private const int MaxCountPerJob = 1000;

    /// <summary>Counts each job's due times from its last expected one through <paramref name="now"/>. Jobs without any
    /// are omitted.</summary>
    public static ImmutableArray<(JobId Job, int DueTimes)> CountByJob(
        IEnumerable<ExpectedDue> expected,
        DateTimeOffset now
    ) => [.. expected.Select(e => (e.Job, DueTimes: CountForJob(e, now))).Where(x => x.DueTimes > 0)];

    private static int CountForJob(ExpectedDue expected, DateTimeOffset now)
    {
        if (expected.Due > now)
            return 0;
        if (!ScheduleParser.TryParse(expected.Schedule, expected.TimeZone, expected.Job, out var schedule, out _))
            return 1;
        var count = 1;
        for (
            var due = schedule.GetNextDueTime(expected.Due);
            due <= now && count < MaxCountPerJob;
            due = schedule.GetNextDueTime(due.Value)
        )
            count++;
        return count;
    }
}
