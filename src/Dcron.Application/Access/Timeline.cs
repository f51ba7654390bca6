namespace Dcron.Application.Access;

/// <summary>Counts runs per time step: past ones from the history, future ones from schedules.</summary>
public sealed class Timeline(IDcronClient client, IJobProjection jobs, TimeProvider clock)
{
    // Each calendar costs a request. They rarely change, and a chart may be slightly stale.
    private static readonly TimeSpan CalendarCacheLifetime = TimeSpan.FromSeconds(30);

    private volatile CachedCalendars cachedCalendars = new(CalendarCatalogue.Empty, DateTimeOffset.MinValue);

    /// <param name="job">Null for all jobs.</param>
    /// <exception cref="ArgumentException">The range has no steps, or more than
    /// <see cref="HistoryChart.MaxSteps"/>.</exception>
    public async Task<TimelineView> ReadAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        TimeSpan step,
        JobId? job,
        CancellationToken cancel
    )
    {
        var past = await client.GetHistoryChartAsync(from, to, step, job, cancel);
        var now = clock.GetUtcNow();
        var plan =
            past.Steps[^1].From + step > now
                ? await CountFutureDueTimesAsync(past, job, now, cancel)
                : new DueTimeHistogram([.. new int[past.Steps.Length]], 0);
        var steps = past.Steps.Zip(plan.CountsPerStep, (s, due) => new TimelineStep(s, due));
        return new TimelineView(step, [.. steps], plan.OmittedJobCount);
    }

    /// <summary>Lists the jobs with a future due time in the half-open range, each once, earliest first.</summary>
    public async Task<ImmutableArray<JobDue>> ListDueJobsAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        JobId? job,
        int limit,
        CancellationToken cancel
    )
    {
        var now = clock.GetUtcNow();
        if (to <= now)
            return [];
        var planned = GetPlannedJobs(job, await GetCachedCalendarsAsync(now, cancel));
        return await Task.Run(() => DueTimeHistogram.FindJobsDue(planned, from, to, now, limit, cancel), cancel);
    }

    private async Task<DueTimeHistogram> CountFutureDueTimesAsync(
        HistoryChart past,
        JobId? job,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var planned = GetPlannedJobs(job, await GetCachedCalendarsAsync(now, cancel));
        return await Task.Run(
            () =>
                DueTimeHistogram.Compute(
                    planned,
                    past.Steps[0].From,
                    past.StepLength,
                    past.Steps.Length,
                    now,
                    cancel: cancel
                ),
            cancel
        );
    }

    private IEnumerable<(JobDefinition Job, Pause? Pause)> GetPlannedJobs(JobId? job, CalendarCatalogue known) =>
        SelectJobs(job)
            .Where(v => v.QuarantineReason is null)
            .Select(v => (v.Definition.BindCalendars(known), GetPauseIncludingCooldown(v)));

    // For planning, a cooldown is equivalent to a timed pause.
    private static Pause? GetPauseIncludingCooldown(JobView job) =>
        job.CooldownUntil is { } until && (job.Pause is null || job.Pause.Until < until)
            ? new Pause(job.UpdatedAt, "") { Until = until }
            : job.Pause;

    private IEnumerable<JobView> SelectJobs(JobId? job)
    {
        if (job is not { } name)
            return jobs.Current.Jobs;
        return jobs.Current.Find(name) is { } one ? [one] : [];
    }

    // Keeps the previous calendars while no scheduler is available.
    private async Task<CalendarCatalogue> GetCachedCalendarsAsync(DateTimeOffset now, CancellationToken cancel)
    {
        var before = cachedCalendars;
        if (now >= before.CachedAt && now - before.CachedAt < CalendarCacheLifetime)
            return before.Catalogue;
        try
        {
            var found = new List<CalendarDefinition>();
            foreach (var summary in await client.ListCalendarsAsync(cancel))
                if (await client.FindCalendarAsync(summary.Name, cancel) is { } calendar)
                    found.Add(calendar);
            cachedCalendars = new CachedCalendars(CalendarCatalogue.Create(0, found), now);
        }
        catch (SchedulerUnavailableException)
        {
            cachedCalendars = before with { CachedAt = now };
        }

        return cachedCalendars.Catalogue;
    }

    private sealed record CachedCalendars(CalendarCatalogue Catalogue, DateTimeOffset CachedAt);
}

/// <param name="OmittedJobCount">Jobs omitted from the future counts because there were too many due times.</param>
public sealed record TimelineView(TimeSpan StepDuration, ImmutableArray<TimelineStep> Steps, int OmittedJobCount);

public sealed record TimelineStep(ChartStep PastExecutions, int FutureDueTimeCount)
{
    public DateTimeOffset From => PastExecutions.From;
}
