using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>
/// Collects the <see cref="JobSummary"/> of every job. A store first records each attempt from its index, in any order,
/// and then adds the executions that <see cref="GetExecutionsToLoad"/> lists. Not thread-safe.
/// </summary>
/// <param name="after">The exclusive start of the range of due times.</param>
/// <param name="maxOthers">The maximum number of skips and other non-success due times to hold in memory. Jobs that
/// exceed it are omitted.</param>
public sealed class SummaryBuilder(DateTimeOffset after, DateTimeOffset through, int maxOthers = 200_000)
{
    private readonly Dictionary<string, JobAccumulator>.AlternateLookup<ReadOnlySpan<char>> jobs = new Dictionary<
        string,
        JobAccumulator
    >().GetAlternateLookup<ReadOnlySpan<char>>();
    private readonly List<(JobAccumulator Job, long Due)> dueTimesToLoad = [];
    private JobAccumulator? previous;
    private int otherCount;

    public DateTimeOffset After => after;

    public DateTimeOffset Through => through;

    /// <summary>The due times whose executions must be read in full, as scheduled execution IDs.</summary>
    public List<ExecutionId> GetExecutionsToLoad() =>
        [
            .. dueTimesToLoad
                .Where(one => !one.Job.IsOmitted)
                .Select(one => ExecutionId.Scheduled(one.Job.Id, DateTimeOffset.FromUnixTimeSeconds(one.Due))),
        ];

    /// <summary>Records a successful attempt of an execution without a suffix.</summary>
    public void RecordSuccess(ReadOnlySpan<char> job, long due) => GetOrAddJob(job).Add(due);

    /// <summary>Records any attempt that <see cref="RecordSuccess"/> does not cover.</summary>
    public void RecordOther(ReadOnlySpan<char> job, long due)
    {
        var found = GetOrAddJob(job);
        if (found.OtherDueTimes?.Contains(due) == true || !TryReserveEntry(found))
            return;
        (found.OtherDueTimes ??= []).Add(due);
        dueTimesToLoad.Add((found, due));
    }

    public void Add(RecordedExecution execution)
    {
        if (execution.Attempts.Any(a => a.Output.Length > 0 || a.Request is not null))
            execution = execution with { Attempts = [.. execution.Attempts.Select(StripOutputAndOverrides)] };
        (GetOrAddJob(execution.Id.Job.Value).Executions ??= []).Add(execution);

        static AttemptRecord StripOutputAndOverrides(AttemptRecord attempt) =>
            attempt with
            {
                Output = "",
                Request = attempt.Request is { } request ? request with { Overrides = RunOverrides.None } : null,
            };
    }

    /// <summary>A skip that does not overlap the range is ignored.</summary>
    public void Add(SkipRecord skip)
    {
        if (
            skip.Through > after
            && skip.After < through
            && GetOrAddJob(skip.Job.Value) is var job
            && TryReserveEntry(job)
        )
            (job.Skips ??= []).Add(skip);
    }

    /// <summary>Records a job's retention cutoff. A cutoff before the range is ignored.</summary>
    public void RecordTrimmedThrough(string job, DateTimeOffset trimmed)
    {
        if (trimmed > after && GetOrAddJob(job) is var found)
            found.Trimmed = Instants.Latest(found.Trimmed, trimmed);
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
        job.IsOmitted = job.IsOmitted || ++otherCount > maxOthers;
        return !job.IsOmitted;
    }

    // Jobs that are due together arrive in the same order each time. Predicting the next one avoids most cache-missing
    // dictionary lookups.
    private JobAccumulator GetOrAddJob(ReadOnlySpan<char> name)
    {
        if (previous?.Successor is { } likely && name.SequenceEqual(likely.Id.Value))
            return previous = likely;
        if (!jobs.TryGetValue(name, out var job))
        {
            job = new JobAccumulator(JobId.Of(name.ToString()));
            jobs.Dictionary.Add(job.Id.Value, job);
        }

        previous?.Successor = job;
        return previous = job;
    }

    private sealed class JobAccumulator(JobId id)
    {
        private DueSeries latest;
        private List<DueSeries>? earlier;

        public JobId Id => id;
        public JobAccumulator? Successor { get; set; }
        public bool IsOmitted { get; set; }
        public HashSet<long>? OtherDueTimes { get; set; }
        public List<RecordedExecution>? Executions { get; set; }
        public List<SkipRecord>? Skips { get; set; }
        public DateTimeOffset? Trimmed { get; set; }

        public void Add(long due)
        {
            if (DueSeries.TryExtend(ref latest, due))
                return;
            (earlier ??= []).Add(latest);
            latest = new DueSeries(due, 0, 1);
        }

        public JobSummary Build()
        {
            if (IsOmitted)
                return JobSummary.Omitted(id);
            if (Executions is null && Skips is null && Trimmed is null)
                return new JobSummary(id, BuildSuccessSeries(), JobSummary.NoOthers);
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
            return new JobSummary(
                id,
                BuildSuccessSeries(),
                new RecordedRange([.. Executions ?? []], [.. skips], Trimmed)
            );
        }

        private ImmutableArray<DueSeries> BuildSuccessSeries()
        {
            if (latest.Count == 0)
                return [];
            if (earlier is null && OtherDueTimes is null)
                return [latest.Step < 0 ? new DueSeries(latest.Last, -latest.Step, latest.Count) : latest];

            var dueTimes = new List<long>();
            foreach (var series in earlier ?? [])
                series.CopyTo(dueTimes);
            latest.CopyTo(dueTimes);
            dueTimes.Sort();
            earlier = null;
            latest = default;
            foreach (var due in dueTimes)
                if (OtherDueTimes?.Contains(due) != true)
                    Add(due);
            return latest.Count == 0 ? [] : [.. earlier ?? [], latest];
        }
    }
}
