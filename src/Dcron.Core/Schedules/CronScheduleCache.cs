namespace Dcron.Core.Schedules;

/// <summary>Shares parsed cron schedules between jobs, because a private copy is a sixth of a job's memory. Schedules
/// are immutable, so sharing is safe. A hash collision only causes the evicted schedule to be parsed again.</summary>
internal static class CronScheduleCache
{
    private static readonly CronSchedule?[] Buckets = new CronSchedule?[1 << 16];

    public static CronSchedule? Find(string text, string? timeZone) =>
        GetBucket(text, timeZone) is { } known && known.Text == text && known.TimeZone == timeZone ? known : null;

    public static void AddIfShareable(Schedule? read)
    {
        if (read is CronSchedule { DependsOnJobName: false, Fault: null } cron)
            GetBucket(cron.Text, cron.TimeZone) = cron;
    }

    private static ref CronSchedule? GetBucket(string text, string? timeZone) =>
        ref Buckets[(ushort)(StableHash.Compute(text) + StableHash.Compute(timeZone ?? ""))];
}
