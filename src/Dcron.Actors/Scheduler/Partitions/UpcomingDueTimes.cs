namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Computes the next due times for job views. Jobs with the same schedule share one list.</summary>
internal sealed class UpcomingDueTimes
{
    public const int Count = 5;

    private const int MaxSchedules = 1000;

    // Equal schedules can have different due times, if those depend on the job's name.
    private readonly Dictionary<Schedule, (DateTimeOffset After, ImmutableArray<DateTimeOffset> Run)> bySchedule = new(
        ReferenceEqualityComparer.Instance
    );

    public void Clear() => bySchedule.Clear();

    /// <inheritdoc cref="DueTimes.GetUpcoming"/>
    public (ImmutableArray<DateTimeOffset> Run, ImmutableArray<ExcludedDue> Excluded) Get(
        JobDefinition job,
        DateTimeOffset after
    )
    {
        if (job is not { Schedule: CronSchedule, StartsAt: null, ExpiresAt: null, AppliedCalendars.IsEmpty: true })
            return DueTimes.GetUpcoming(job, after, Count);
        if (
            bySchedule.TryGetValue(job.Schedule, out var known)
            && known.After <= after
            && after < known.Run.FirstOrDefault()
        )
            return (known.Run, []);
        if (bySchedule.Count >= MaxSchedules)
            bySchedule.Clear();
        var upcoming = DueTimes.GetUpcoming(job, after, Count);
        bySchedule[job.Schedule] = (after, upcoming.Run);
        return upcoming;
    }
}
