using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Changes;

/// <summary>
/// Evens out a busy hour by moving its jobs, longest first, to the least loaded minutes. A job stays within its hour
/// and never starts earlier, because its input may not be ready.
/// </summary>
/// <param name="LoadPerMinuteBefore">The number of running jobs in each minute of this hour and the next.</param>
/// <param name="UnknownDurationJobCount">The number of jobs in the hour without a recent success. Each is assumed to take
/// one minute.</param>
/// <param name="OmittedJobCount">The number of jobs omitted from both curves because there were too many due
/// times.</param>
public sealed record LoadSpreadPlan(
    DateTimeOffset HourStart,
    ImmutableArray<int> LoadPerMinuteBefore,
    ImmutableArray<int> LoadPerMinuteAfter,
    Proposal Proposal,
    int UnknownDurationJobCount,
    int OmittedJobCount
)
{
    public const int MinutesPerHour = 60;
    public const int LoadCurveLengthMinutes = 2 * MinutesPerHour;

    /// <summary>The highest number of running jobs in any minute of the hour.</summary>
    public int PeakLoadBefore => LoadPerMinuteBefore[..MinutesPerHour].Max();

    public int PeakLoadAfter => LoadPerMinuteAfter[..MinutesPerHour].Max();

    /// <param name="jobs">All jobs, because those that stay in place also add load.</param>
    /// <param name="mayMove">Selects the jobs that may be moved.</param>
    public static LoadSpreadPlan Compute(
        ForecastInput situation,
        IReadOnlyList<JobView> jobs,
        Func<JobDefinition, bool> mayMove,
        DateTimeOffset from,
        DateTimeOffset now
    )
    {
        var windowStart = from.AddMinutes(-MinutesPerHour).AddTicks(-1);
        var windowEnd = from.AddMinutes(LoadCurveLengthMinutes).AddTicks(-1);
        var outlook = new ForecastWindow(situation, windowStart, windowEnd, DueTimeHistogram.MaxDueTimes);
        var load = new LoadHistogram();
        var joined = FindJobsUpstreamOfJoins(situation);
        var movable = new List<(JobDefinition Job, int[] Busy, int Minute, int Room)>();
        var left = new List<Remark>();
        var unknown = 0;
        var uncounted = 0;
        foreach (var view in jobs.Where(view => view.Definition.Schedule is not AfterSchedule))
        {
            var job = view.Definition;
            var runs = outlook.GetDueTimes(outlook.FindEntry(view.Definition.Name));
            if (runs is null)
                uncounted++;
            if (runs is null or [])
                continue;
            var length = MedianDuration(view);
            var starts = FirstRunPerMinute(runs)
                .Select(due => (int)Math.Floor((job.GetPlannedStart(due) - from).TotalMinutes))
                .Order()
                .ToList();
            var takes = Math.Max(1, (int)Math.Ceiling(length?.TotalMinutes ?? 0));
            var busy = LoadHistogram.GetBusyMinutes(starts, takes);
            load.AddToBusyMinutes(busy, 0, 1);
            if (starts.FindAll(start => start is >= 0 and < MinutesPerHour) is not [var first, ..])
                continue;
            if (length is null)
                unknown++;
            if (!mayMove(job))
                continue;
            if (CronMinute.ParseNumber(CronMinute.FromSchedule(job.Schedule)) is not { } minute)
                left.Add(new Remark(job.Name.Value, CronMinute.NoSingleMinuteReason));
            else if (WhyNotMovable(job, joined, now) is { } why)
                left.Add(new Remark(job.Name.Value, why));
            else
                movable.Add((job, busy, minute, MaxDelayMinutes(minute, first, takes)));
        }

        var before = load.RunningJobsPerMinute;
        var steps = new List<ChangeStep>();
        foreach (var one in movable)
            load.AddToBusyMinutes(one.Busy, 0, -1);
        var longestFirst = movable.OrderByDescending(one => one.Busy.Length).ThenBy(one => one.Room);
        foreach (var (job, busy, minute, room) in longestFirst.ThenBy(one => one.Job.Name))
        {
            var delay = load.FindBestDelay(busy, room);
            if (delay > 0 && new JobEdit { CronMinuteField = $"{minute + delay}" }.TryApply(job, out var moved, out _))
                steps.Add(new ChangeStep.Job(job.Name, job, moved));
            else
                delay = 0;
            load.AddToBusyMinutes(busy, delay, 1);
        }

        var helps =
            load.RunningJobsPerMinute[..MinutesPerHour].Max() < before[..MinutesPerHour].Max()
            && load.RunningJobsPerMinute.Max() <= before.Max();
        var proposal = Proposal.ForJobs("Spread", helps ? steps : []) with { SkippedJobs = [.. left] };
        return new LoadSpreadPlan(
            from,
            before,
            helps ? load.RunningJobsPerMinute : before,
            proposal,
            unknown,
            uncounted
        );
    }

    /// <summary>Why the proposal is too stale to apply, or null if it is still valid.</summary>
    public string? WhyStale(DateTimeOffset now) =>
        Proposal.Steps.FirstOrDefault(step => step is ChangeStep.Job { Before: { } job } && WasRecentlyDue(job, now))
            is { } late
            ? $"No changes were made: '{late.Subject}' was due since the preview and would run twice this hour. Cancel to get a new proposal."
            : null;

    // The maximum delay still lets a job finish within the hour, or start in the first half of the hour if the job is
    // long. Otherwise the peak would only move to the next hour.
    private static int MaxDelayMinutes(int minute, int start, int takes) =>
        Math.Clamp(MinutesPerHour - Math.Min(takes, MinutesPerHour / 2) - start, 0, MinutesPerHour - 1 - minute);

    // Each duration is measured from the planned start, so it includes any wait for a slot. Backfills end days after
    // their due time and are ignored.
    private static TimeSpan? MedianDuration(JobView job)
    {
        var durations = job
            .LastOutcomes.Where(last => last.Outcome == Outcome.Succeeded)
            .Where(last => !StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason))
            .Select(last => last.At - PlannedStart(last.Execution))
            .Where(duration => duration >= TimeSpan.Zero && duration < Forecast.Horizon)
            .Order()
            .ToList();
        return durations.Count == 0 ? null : durations[(durations.Count - 1) / 2];

        DateTimeOffset PlannedStart(ExecutionId id) =>
            id.Suffix is "" ? job.Definition.GetPlannedStart(id.Due) : id.Due;
    }

    // Uses binary search because thousands of jobs may share the same ten thousand due times.
    private static IEnumerable<DateTimeOffset> FirstRunPerMinute(DateTimeOffset[] runs)
    {
        for (
            var i = 0;
            i < runs.Length;
            i = ~Array.BinarySearch(runs, runs[i].AddSeconds(60 - runs[i].Second).AddTicks(-1))
        )
            yield return runs[i];
    }

    private static string? WhyNotMovable(JobDefinition job, HashSet<JobId> joined, DateTimeOffset now)
    {
        if (WatchedJobs.WhyReadOnly(job) is { } watched)
            return watched;
        if (job.Jitter > TimeSpan.Zero)
            return "it is already spread by its jitter";
        if (job.Expect.DoneBy is not null)
            return "it has an SLA deadline";
        if (joined.Contains(job.Name))
            return "it is one of several upstream jobs of a dependent job, which must all be due at the same time";
        return WasRecentlyDue(job, now) ? "it was just due and would run twice this hour" : null;
    }

    // Whether the job was due so recently that moving it would make it run twice this hour. Always false for a job that
    // runs every hour, which could otherwise never be moved.
    private static bool WasRecentlyDue(JobDefinition job, DateTimeOffset now) =>
        CronMinute.ParseNumber(CronMinute.FromSchedule(job.Schedule)) is { } minute
        && job.NextDue(now.AddMinutes(minute - MinutesPerHour)) is { } due
        && due <= now
        && !Enumerable
            .Range(0, TimeSpan.HoursPerDay)
            .All(hours => job.NextDue(due.AddHours(hours)) <= due.AddHours(hours + 1));

    private static HashSet<JobId> FindJobsUpstreamOfJoins(ForecastInput situation)
    {
        var joins = situation.Jobs.Keys.Select(Parents).Where(parents => parents.Length > 1);
        var joined = joins.SelectMany(parents => parents).ToHashSet();
        for (var open = new Queue<JobId>(joined); open.TryDequeue(out var job); )
            foreach (var parent in Parents(job).Where(joined.Add))
                open.Enqueue(parent);
        return joined;

        ImmutableArray<JobId> Parents(JobId job) =>
            (situation.Jobs.GetValueOrDefault(job).Definition?.Schedule as AfterSchedule)?.Jobs ?? [];
    }

    /// <summary>The number of running jobs per minute, from an hour before the curve until an hour after it.</summary>
    private sealed class LoadHistogram
    {
        private readonly int[] jobCountByMinute = new int[MinutesPerHour + LoadCurveLengthMinutes + MinutesPerHour];

        public ImmutableArray<int> RunningJobsPerMinute =>
            [.. jobCountByMinute.AsSpan(MinutesPerHour, LoadCurveLengthMinutes)];

        /// <summary>The distinct minutes in which a job is running.</summary>
        public static int[] GetBusyMinutes(List<int> starts, int length)
        {
            var busy = new List<int>();
            var minute = -MinutesPerHour;
            foreach (var start in starts)
                for (
                    minute = Math.Max(minute, start);
                    minute < Math.Min(start + length, LoadCurveLengthMinutes);
                    minute++
                )
                    busy.Add(minute);
            return [.. busy];
        }

        public void AddToBusyMinutes(int[] busy, int delay, int count)
        {
            foreach (var minute in busy)
                jobCountByMinute[MinutesPerHour + minute + delay] += count;
        }

        /// <summary>The shortest delay that minimizes the overlap with other jobs.</summary>
        public int FindBestDelay(int[] busy, int maxDelay) =>
            Enumerable.Range(0, maxDelay + 1).MinBy(delay => CountOverlaps(busy, delay));

        private long CountOverlaps(int[] busy, int delay)
        {
            var met = 0L;
            foreach (var minute in busy)
                met += jobCountByMinute[MinutesPerHour + minute + delay];
            return met;
        }
    }
}
