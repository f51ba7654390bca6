using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>
/// Collects the <see cref="JobSummary"/> of every job. A store first records each attempt from its index, in any order,
/// and then adds the executions that <see cref="GetExecutionsToLoad"/> lists. Not thread-safe.
/// </summary>
/// <param name="after">The exclusive start of the range of due times.</param>
/// <param name="maxNonSuccessEntries">The maximum number of skips and other non-success due times to hold in memory. Jobs that
/// exceed it are omitted.</param>
public sealed class SummaryBuilder(DateTimeOffset after, DateTimeOffset through, int maxNonSuccessEntries = 200_000)
{
    private readonly Dictionary<string, JobAccumulator>.AlternateLookup<ReadOnlySpan<char>> jobs = new Dictionary<
        string,
        JobAccumulator
    >().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly List<(JobAccumulator Job, long Due)> dueTimesToLoad = [];
    private JobAccumulator? lastAccessedJob;
    private int nonSuccessCount;

    public DateTimeOffset StartExclusive => after;

    public DateTimeOffset EndInclusive => through;

    /// <summary>The due times whose executions must be read in full, as scheduled execution IDs.</summary>
    public List<ExecutionId> GetExecutionsToLoad() =>
        [
            .. dueTimesToLoad
                .Where(one => !one.Job.IsOmitted)
                .Select(one => ExecutionId.Scheduled(one.Job.Id, DateTimeOffset.FromUnixTimeSeconds(one.Due))),
        ];

    /// <summary>Records a successful attempt of an execution without a suffix.</summary>
    public void RecordSuccess(ReadOnlySpan<char> job, long due)
    {
        var found = GetOrAddJob(job);
        found.CountAttempt(due);
        found.AddSuccess(due);
    }

    /// <summary>Records any attempt that <see cref="RecordSuccess"/> does not cover.</summary>
    public void RecordOtherAttempt(ReadOnlySpan<char> job, long due)
    {
        var found = GetOrAddJob(job);
        found.CountAttempt(due);
        if (found.NonSuccessDueTimes?.Contains(due) == true || !TryReserveEntry(found))
            return;
        (found.NonSuccessDueTimes ??= []).Add(due);
        dueTimesToLoad.Add((found, due));
    }

    public void Add(RecordedExecution execution)
    {
        if (execution.Attempts.Any(a => a.Output.Length > 0 || a.ManualRunRequest is not null))
            execution = execution with { Attempts = [.. execution.Attempts.Select(StripOutputAndOverrides)] };
        (GetOrAddJob(execution.Id.Job.Value).Executions ??= []).Add(execution);

        static AttemptRecord StripOutputAndOverrides(AttemptRecord attempt) =>
            attempt with
            {
                Output = "",
                ManualRunRequest = attempt.ManualRunRequest is { } request
                    ? request with
                    {
                        Overrides = RunOverrides.None,
                    }
                    : null,
            };
    }

    /// <summary>A skip that does not overlap the range is ignored.</summary>
    public void Add(SkipRecord skip)
    {
        var overlaps = skip.Through > after && skip.After < through;
        if (overlaps && GetOrAddJob(skip.Job.Value) is var job && TryReserveEntry(job))
            (job.Skips ??= []).Add(skip);
    }

    /// <summary>Records a job's retention cutoff. A cutoff before the range is ignored.</summary>
    public void RecordTrimmedThrough(string job, DateTimeOffset trimmed)
    {
        if (trimmed > after && GetOrAddJob(job) is var found)
            found.TrimmedThrough = Instants.Latest(found.TrimmedThrough, trimmed);
    }

    /// <summary>Returns the summaries in no particular order.</summary>
    public ImmutableArray<JobSummary> Build()
    {
        var built = ImmutableArray.CreateBuilder<JobSummary>(jobs.Dictionary.Count);
        foreach (var job in jobs.Dictionary.Values)
            built.Add(job.Build());
        return built.MoveToImmutable();
    }

    private bool TryReserveEntry(JobAccumulator job)
    {
        job.IsOmitted = job.IsOmitted || ++nonSuccessCount > maxNonSuccessEntries;
        return !job.IsOmitted;
    }

    // Jobs that are due together arrive in the same order each time. Predicting the next one avoids most cache-missing
    // dictionary lookups.
    private JobAccumulator GetOrAddJob(ReadOnlySpan<char> name)
    {
        if (lastAccessedJob?.PredictedNextJob is { } likely && name.SequenceEqual(likely.Id.Value))
            return lastAccessedJob = likely;
        if (!jobs.TryGetValue(name, out var job))
        {
            job = new JobAccumulator(JobId.Parse(name.ToString()));
            jobs.Dictionary.Add(job.Id.Value, job);
        }

        lastAccessedJob?.PredictedNextJob = job;
        return lastAccessedJob = job;
    }

    private sealed class JobAccumulator(JobId id)
    {
        private const int MaxAttemptsPerDueTime = 100;

        private (long Due, int Attempts) current;
        private bool hasLargeExecution;
        private DueSeries currentSeries;
        private List<DueSeries>? completedSeries;

        public JobId Id => id;
        public JobAccumulator? PredictedNextJob { get; set; }

        // A separate read gets one row for each large execution, instead of all its attempts.
        public bool IsOmitted
        {
            get => field || (hasLargeExecution && NonSuccessDueTimes is not null);
            set;
        }
        public HashSet<long>? NonSuccessDueTimes { get; set; }
        public List<RecordedExecution>? Executions { get; set; }
        public List<SkipRecord>? Skips { get; set; }
        public DateTimeOffset? TrimmedThrough { get; set; }

        public void CountAttempt(long due)
        {
            current = (due, current.Due == due ? current.Attempts + 1 : 1);
            hasLargeExecution |= current.Attempts > MaxAttemptsPerDueTime;
        }

        public void AddSuccess(long due)
        {
            if (DueSeries.TryExtend(ref currentSeries, due))
                return;
            (completedSeries ??= []).Add(currentSeries);
            currentSeries = new DueSeries(due, 0, 1);
        }

        public JobSummary Build()
        {
            if (IsOmitted)
                return JobSummary.Omitted(id);
            if (Executions is null && Skips is null && TrimmedThrough is null)
                return new JobSummary(id, BuildSuccessSeries(), JobSummary.NoOtherRecords);
            Executions?.Sort(
                (a, b) =>
                    a.Id.Due != b.Id.Due
                        ? a.Id.Due.CompareTo(b.Id.Due)
                        : string.CompareOrdinal(a.Id.Suffix, b.Id.Suffix)
            );
            var skips = (Skips ?? [])
                .OrderBy(skip => skip.Through)
                .ThenBy(skip => skip.After)
                .ThenBy(skip => skip.Suffix, StringComparer.Ordinal);
            var others = new RecordedRange([.. Executions ?? []], [.. skips], TrimmedThrough);
            return new JobSummary(id, BuildSuccessSeries(), others);
        }

        private ImmutableArray<DueSeries> BuildSuccessSeries()
        {
            if (currentSeries.Count == 0)
                return [];
            if (completedSeries is null && NonSuccessDueTimes is null)
                return
                [
                    currentSeries.StepSeconds < 0
                        ? new DueSeries(currentSeries.LastUnixSeconds, -currentSeries.StepSeconds, currentSeries.Count)
                        : currentSeries,
                ];

            var dueTimes = new List<long>();
            foreach (var series in completedSeries ?? [])
                series.CopyTo(dueTimes);
            currentSeries.CopyTo(dueTimes);
            dueTimes.Sort();
            completedSeries = null;
            currentSeries = default;
            foreach (var due in dueTimes)
                if (NonSuccessDueTimes?.Contains(due) != true)
                    AddSuccess(due);
            return currentSeries.Count == 0 ? [] : [.. completedSeries ?? [], currentSeries];
        }
    }
}
