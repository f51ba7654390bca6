namespace Dcron.Core.Schedules;

/// <summary>
/// Cron schedules that were read before. Many jobs have few schedules, and a copy for each is a sixth of a job's memory. Nobody can tell a
/// shared one from another; one that takes the place of an earlier one costs only that the earlier is read again.
/// </summary>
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
