using Dcron.Core.Definitions;
using Dcron.Core.History;

namespace Dcron.Core.RunReports;

/// <summary>Counts the due times in a window, and collects those that the report describes individually.</summary>
public sealed class RunReportTally
{
    private const int MaxTimeBuckets = 64;

    // An execution that is running or waiting is described individually only after this long.
    private static readonly TimeSpan LongRunningThreshold = TimeSpan.FromMinutes(15);
    private static readonly int[] BucketSizesInMinutes = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440];

    private readonly RunReportQuery query;
    private readonly DateTimeOffset now;
    private readonly long bucketSizeTicks;

    public RunReportTally(RunReportQuery question, DateTimeOffset now)
    {
        query = question;
        this.now = now;
        var from = question.Window.From;
        var length = question.Window.To - question.Window.From;
        bucketSizeTicks =
            TimeSpan.TicksPerMinute
            * BucketSizesInMinutes.FirstOrDefault(minutes => length.TotalMinutes <= minutes * MaxTimeBuckets, 7 * 1440);
        // Buckets are aligned to round times in the report's time zone.
        var first = from.AddTicks(-(question.Window.Zone.ToLocal(from).Ticks % bucketSizeTicks));
        var count = 1 + (int)(Math.Max(0, (question.Window.LastIncludedSecond - first).Ticks) / bucketSizeTicks);
        var starts = Enumerable.Range(0, count).Select(i => first.AddTicks(i * bucketSizeTicks));
        TimeBuckets = [.. starts.Select(start => new RunReportBucket(start, new RunReportCounts()))];
    }

    public RunReportCounts Counts { get; } = new();

    public ImmutableArray<RunReportBucket> TimeBuckets { get; }

    /// <summary>Includes jobs outside the query, because they may have blocked a job within it.</summary>
    public List<DueFate> DueTimesToDescribe { get; } = [];

    public HashSet<JobId> JobsWithTrimmedHistory { get; } = [];

    public HashSet<JobId> UncountedJobs { get; } = [];

    /// <param name="dueTimes">In Unix seconds, ascending.</param>
    internal void AddSuccesses(JobDefinition job, ReadOnlySpan<long> dueTimes)
    {
        if (query.MatchesJob(job))
            AddToCounts(dueTimes, Fate.Ran);
    }

    /// <inheritdoc cref="AddSuccesses"/>
    internal void AddTrimmedDueTimes(JobDefinition job, ReadOnlySpan<long> dueTimes)
    {
        if (dueTimes.IsEmpty || !query.MatchesJob(job))
            return;
        AddToCounts(dueTimes, Fate.Unknown);
        JobsWithTrimmedHistory.Add(job.Name);
    }

    public void Add(JobDefinition job, IEnumerable<DueFate> dueTimes)
    {
        var covered = query.MatchesJob(job);
        foreach (var due in dueTimes.Where(due => due.Due >= query.Window.From && due.Due < query.Window.To))
        {
            if (covered)
                AddToCounts(due.Due, due.Fate);
            if (covered && due.Entry.Outcome == DueTimeOutcome.Trimmed)
                JobsWithTrimmedHistory.Add(job.Name);
            if (ShouldDescribeIndividually(job, due))
                DueTimesToDescribe.Add(due);
        }
    }

    // With per-node offsets, the last node may start up to the jitter later than the first.
    private static TimeSpan GetLongRunningThreshold(JobDefinition job) =>
        job.HasNodeOffsets ? LongRunningThreshold + job.Jitter : LongRunningThreshold;

    internal bool ShouldDescribeIndividually(JobDefinition job, DueFate due) =>
        due.Fate switch
        {
            Fate.Ran => due.IsRerun || due.HasMissedNodes,
            Fate.Open => due.IsRerun
                || now - (due.Entry.StartedAt ?? Instants.Latest(due.Entry.DecidedAt, job.GetPlannedStart(due.Due)))
                    > GetLongRunningThreshold(job),
            Fate.LeftOut => !StoredReason.IsDependencySkip(due.Entry.Reason)
                && !StoredReason.IsCooldown(due.Entry.Reason),
            _ => due.Entry.Outcome != DueTimeOutcome.Trimmed,
        };

    private void AddToCounts(ReadOnlySpan<long> dueTimes, Fate fate)
    {
        Counts.Add(fate, dueTimes.Length);
        var first = TimeBuckets[0].From.ToUnixTimeSeconds();
        var seconds = bucketSizeTicks / TimeSpan.TicksPerSecond;
        for (int from = 0, to = 0; from < dueTimes.Length; from = to)
        {
            var number = (dueTimes[from] - first) / seconds;
            while (to < dueTimes.Length && dueTimes[to] < first + ((number + 1) * seconds))
                to++;
            TimeBuckets[(int)number].Counts.Add(fate, to - from);
        }
    }

    private void AddToCounts(DateTimeOffset due, Fate fate)
    {
        Counts.Add(fate);
        TimeBuckets[(int)((due - TimeBuckets[0].From).Ticks / bucketSizeTicks)].Counts.Add(fate);
    }
}
