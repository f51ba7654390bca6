using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Changes;

/// <summary>Predicts how a change affects the next day's runs, by comparing each job before and after it.</summary>
public sealed class Forecast
{
    public static readonly TimeSpan Horizon = TimeSpan.FromDays(1);

    private readonly SortedDictionary<ImpactKind, List<(ImpactedJob Job, double Runs)>> impactsByKind = [];
    private readonly Dictionary<
        (DateTimeOffset[], DateTimeOffset[]),
        (DateTimeOffset[] Gone, DateTimeOffset[] New)
    > dueTimeDifferenceCache = [];
    private readonly Dictionary<(HashSet<string>, HashSet<string>), int> lostNodeCountCache = [];
    private readonly DateTimeOffset now;
    private readonly ForecastWindow windowBeforeChange;
    private readonly ForecastWindow windowAfterChange;

    private Forecast(ForecastInput present, ForecastInput wanted, DateTimeOffset now, int maxDueTimes)
    {
        this.now = now;
        windowBeforeChange = new ForecastWindow(present, now, now + Horizon, maxDueTimes);
        windowAfterChange = new ForecastWindow(wanted, now, now + Horizon, maxDueTimes);
    }

    /// <summary>Returns the impacts, most severe first. Empty if no runs change.</summary>
    /// <param name="maxDueTimes">The maximum number of due times to examine, applied separately before and after the
    /// change.</param>
    /// <exception cref="OperationCanceledException">The caller cancelled the forecast.</exception>
    public static ImmutableArray<Impact> Compute(
        ForecastInput present,
        Proposal proposal,
        DateTimeOffset now,
        int maxDueTimes = DueTimeHistogram.MaxDueTimes,
        CancellationToken cancel = default
    )
    {
        var wanted = present.WithStepsApplied(proposal.Steps);
        var forecast = new Forecast(present, wanted, now, maxDueTimes);
        var dependents = wanted
            .Jobs.SelectMany(
                job => (job.Value.Definition.Schedule as AfterSchedule)?.Jobs ?? [],
                (job, parent) => (Parent: parent, Dependent: job.Key)
            )
            .ToLookup(link => link.Parent, link => link.Dependent);
        var touched = present.Jobs.Keys.Union(wanted.Jobs.Keys).Where(forecast.IsAffected).ToHashSet();
        for (var open = new Queue<JobId>(touched); open.TryDequeue(out var job); )
        {
            cancel.ThrowIfCancellationRequested();
            forecast.CompareJob(job);
            foreach (var dependent in dependents[job].Where(touched.Add))
                open.Enqueue(dependent);
        }

        return
        [
            .. forecast.impactsByKind.Select(kind => new Impact(
                kind.Key,
                kind.Value.Count,
                (long)Math.Ceiling(Math.Round(kind.Value.Sum(one => one.Runs), 3)),
                [.. kind.Value.Select(one => one.Job).OrderBy(job => job.Name).Take(Impact.MaxListedJobs)]
            )),
        ];
    }

    private bool IsAffected(JobId job)
    {
        if (windowBeforeChange.FindEntry(job) is not { } current)
            return true;
        if (windowAfterChange.FindEntry(job) is not { } proposed || current.RunnableFrom != proposed.RunnableFrom)
            return true;
        if (current.EligibleNodes.Count != proposed.EligibleNodes.Count)
            return true;
        if (!current.Job.AppliedCalendars.SequenceEqual(proposed.Job.AppliedCalendars))
            return true;

        return !ReferenceEquals(current.Job, proposed.Job) && !current.Job.Equals(proposed.Job);
    }

    private void CompareJob(JobId job)
    {
        var was = windowBeforeChange.FindEntry(job);
        var will = windowAfterChange.FindEntry(job);
        var old = windowBeforeChange.GetDueTimes(was);
        var runs = windowAfterChange.GetDueTimes(will);
        if (was?.EligibleNodes.Count > 0 && will?.EligibleNodes.Count == 0)
            AddImpact(ImpactKind.LosesNode, old?.Length ?? 0, new(job, FirstOrNull(old), null));
        else if (was?.EligibleNodes.Count == 0 && will?.EligibleNodes.Count > 0)
            AddImpact(ImpactKind.GainsNode, runs?.Length ?? 0, new(job, null, FirstOrNull(runs)));
        else if (old is null || runs is null)
            AddImpact(ImpactKind.Uncounted, 0, new(job, null, null));
        else if (old.Length + runs.Length > 0)
            CompareRuns(job, was, will, old, runs);
        else if (FindNextRunTime(was) != FindNextRunTime(will))
            AddImpact(ImpactKind.Later, 0, new(job, FindNextRunTime(was), FindNextRunTime(will)));
    }

    private void CompareRuns(
        JobId job,
        ForecastWindow.ForecastEntry? was,
        ForecastWindow.ForecastEntry? will,
        DateTimeOffset[] old,
        DateTimeOffset[] runs
    )
    {
        if (!dueTimeDifferenceCache.TryGetValue((old, runs), out var times))
            dueTimeDifferenceCache[(old, runs)] = times = ([.. old.Except(runs)], [.. runs.Except(old)]);
        var moved = Math.Min(times.Gone.Length, times.New.Length);
        if (times.Gone.Length > moved)
            AddImpact(ImpactKind.Dropped, times.Gone.Length - moved, new(job, times.Gone[moved], null));
        if (times.New.Length > moved)
            AddImpact(ImpactKind.Added, times.New.Length - moved, new(job, null, times.New[moved]));
        if (was is null || will is null)
            return;

        if (!was.Job.Schedule.Equals(will.Job.Schedule))
        {
            if (FindRepeatedDueTime(was.Job, will.Job, FirstOrNull(runs)) is { } last)
                AddImpact(ImpactKind.Repeated, 1, new(job, last, runs[0]));
            if (FindRepeatedDueTime(will.Job, was.Job, FirstOrNull(old)) is not null)
                AddImpact(ImpactKind.Missed, 1, new(job, old[0], FindNextRunTime(will)));
        }

        var staying = Math.Min(old.Length, runs.Length);
        if (staying == 0)
            return;
        var isJitterChanged = was.Job.Jitter != will.Job.Jitter || was.Job.HasNodeOffsets != will.Job.HasNodeOffsets;
        if (isJitterChanged)
            AddImpact(
                ImpactKind.Moved,
                staying,
                new(job, was.Job.GetPlannedStart(old[0]), will.Job.GetPlannedStart(runs[0]))
            );
        else if (moved > 0)
            AddImpact(ImpactKind.Moved, moved, new(job, times.Gone[0], times.New[0]));
        if (!JobFields.AffectingWhatRuns.AreEqual(was.Job, will.Job))
            AddImpact(ImpactKind.Altered, runs.Length, new(job, null, runs[0]));
        ComparePlacement(new ImpactedJob(job, null, null), was, will, staying);
    }

    private void ComparePlacement(
        ImpactedJob job,
        ForecastWindow.ForecastEntry was,
        ForecastWindow.ForecastEntry will,
        int runs
    )
    {
        var key = (was.EligibleNodes, will.EligibleNodes);
        if (!lostNodeCountCache.TryGetValue(key, out var lost))
            lostNodeCountCache[key] = lost = was.EligibleNodes.Except(will.EligibleNodes).Count();
        var gained = will.EligibleNodes.Count - was.EligibleNodes.Count + lost;
        // Estimate the share of runs that move to another node. Each run's nodes are chosen shortly before it starts,
        // and every eligible node is equally likely.
        var turnover = Math.Max((double)lost / was.EligibleNodes.Count, (double)gained / will.EligibleNodes.Count);
        var share = Math.Min(1, UsedNodeCount(was) * turnover);
        if (UsedNodeCount(will) < UsedNodeCount(was))
            AddImpact(ImpactKind.FewerNodes, runs, job);
        else if (UsedNodeCount(will) > UsedNodeCount(was))
            AddImpact(ImpactKind.MoreNodes, runs, job);
        else if (share > 0)
            AddImpact(ImpactKind.OtherNode, runs * share, job);

        static int UsedNodeCount(ForecastWindow.ForecastEntry one) =>
            Math.Min(one.Job.Target.Nodes ?? int.MaxValue, one.EligibleNodes.Count);
    }

    // Returns the last past due time of <paramref name="one"/>, if the next due time of <paramref name="other"/> is
    // close enough to count as the same run. For example, at 02:10 a daily job is moved from 02:00 to 02:30.
    private DateTimeOffset? FindRepeatedDueTime(JobDefinition one, JobDefinition other, DateTimeOffset? coming) =>
        coming is { } next
        && DueTimes.LatestRunnable(one, now - Horizon, now, 1) is [var last]
        && 2 * (next - last) < one.NextDue(last) - last
        && 2 * (next - last) < other.NextDue(next) - next
            ? last
            : null;

    private DateTimeOffset? FindNextRunTime(ForecastWindow.ForecastEntry? job) =>
        job is null || job.RunnableFrom == DateTimeOffset.MaxValue
            ? null
            : FirstOrNull(DueTimes.GetUpcoming(job.Job, Instants.Later(now, job.RunnableFrom.AddTicks(-1)), 1).Run);

    private void AddImpact(ImpactKind kind, double runs, ImpactedJob job)
    {
        if (!impactsByKind.TryGetValue(kind, out var jobs))
            impactsByKind[kind] = jobs = [];
        jobs.Add((job, runs));
    }

    private static DateTimeOffset? FirstOrNull(IReadOnlyList<DateTimeOffset>? times) =>
        times is [var first, ..] ? first : null;
}
