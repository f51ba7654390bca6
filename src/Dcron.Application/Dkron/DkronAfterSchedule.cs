using System.Xml;

namespace Dcron.Application.Dkron;

/// <summary>Dkron's <c>@after TIME &lt;DURATION</c> schedule. It is due once, and still runs if it is saved up to
/// DURATION late.</summary>
internal sealed record DkronAfterSchedule(DateTimeOffset DueAt, TimeSpan GracePeriod)
{
    public const string Prefix = "@after ";

    /// <summary>The misfire policy that applies the grace period to a due time that was missed during an
    /// outage.</summary>
    public MisfirePolicy Misfire =>
        new(
            CatchUp.Latest,
            TimeSpan.FromSeconds(Math.Min(Math.Ceiling(GracePeriod.TotalSeconds), MaxMisfireWindow.TotalSeconds))
        );

    // The limit of misfire.window in a job document.
    private static TimeSpan MaxMisfireWindow => TimeSpan.FromDays(366);

    /// <summary>Returns null for other schedules, and for a job with a parent, whose schedule Dkron ignores.</summary>
    /// <exception cref="FormatException">The job has not been validated, and its schedule is invalid.</exception>
    public static DkronAfterSchedule? FromJob(DkronJob? job) =>
        job is { ParentJob.Length: 0 } && job.Schedule.StartsWith(Prefix, StringComparison.Ordinal)
            ? Parse(job.Schedule)
            : null;

    /// <exception cref="FormatException">The message says which part is invalid.</exception>
    public static DkronAfterSchedule Parse(string schedule)
    {
        var words = schedule.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        if (words is not [_, var time, ['<', .. var duration]])
            throw new FormatException(
                $"'{schedule}' must have a time and a grace period, as in '@after 2027-01-01T09:00:00Z <PT30M'"
            );
        if (!GoTime.TryParse(time, out var at) || at is null)
            throw new FormatException(
                $"'{time}' after @after is not an RFC 3339 timestamp, such as 2027-01-01T09:00:00Z"
            );
        var grace = ReadDuration(duration);
        return grace > TimeSpan.Zero
            ? new DkronAfterSchedule(DateTimeOffset.FromUnixTimeSeconds(at.Value.ToUnixTimeSeconds()), grace)
            : throw new FormatException(
                $"the grace period '{duration}' is not a positive ISO 8601 duration without weeks, such as PT30M or P1D"
            );
    }

    /// <summary>Whether the job, which was just saved with this schedule, is late but within the grace period, and has
    /// not run here or in Dkron.</summary>
    public bool ShouldRunNow(JobView job, DateTimeOffset now)
    {
        var definition = job.Definition;
        var migrated = DkronExtraFields.FromDefinition(job.Definition).FieldValues;
        var hasRun = migrated.LastSuccessAt >= DueAt || migrated.LastErrorAt >= DueAt;
        var isBarred =
            job.Pause is not null
            || definition.StartsAt > now
            || definition.ExpiresAt <= now
            || definition.WhyExcluded(now) is not null;
        return OneOffs.IsMissed(job) && now - DueAt <= GracePeriod && !hasRun && !isBarred;
    }

    // XML Schema's durations are those of ISO 8601 without weeks. As in Dkron, a month has 30 days and a year 365.
    private static TimeSpan ReadDuration(string text)
    {
        try
        {
            return XmlConvert.ToTimeSpan(text);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return TimeSpan.Zero;
        }
    }
}
