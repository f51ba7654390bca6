namespace Dcron.Core.Schedules;

/// <summary>A cache of parsed cron schedules. Many jobs share few schedules, and a private copy is a sixth of a job's memory. Schedules are immutable, so sharing is safe, and a hash collision only causes the evicted one to be parsed again.</summary>
internal static class SharedSchedules
{
    private static readonly CronSchedule?[] Places = new CronSchedule?[1 << 16];

    public static CronSchedule? Find(string text, string? timeZone) =>
        PlaceOf(text, timeZone) is { } known && known.Text == text && known.TimeZone == timeZone ? known : null;

    public static void Offer(Schedule? read)
    {
        if (read is CronSchedule { Spreads: false } cron) PlaceOf(cron.Text, cron.TimeZone) = cron;
    }

    private static ref CronSchedule? PlaceOf(string text, string? timeZone) => ref Places[(ushort)(StableHash.Of(text) + StableHash.Of(timeZone ?? ""))];
}
