using Dcron.Actors.History.Packs;

namespace Dcron.Actors.History;

/// <summary>From the scheduler to its local history: trim these jobs even if they have no new records.</summary>
internal sealed record TrimJobs(IReadOnlyDictionary<JobId, HistoryPolicy> Jobs) : INoSerializationVerificationNeeded;

/// <summary>From the scheduler to its local history: apply the cluster's default age limit to all other jobs.</summary>
internal sealed record TrimDeletedJobs(ImmutableHashSet<JobId> ExistingJobs) : INoSerializationVerificationNeeded;

/// <summary>Schedules history trimming for jobs with new records. A job is queued once its new records reach a tenth of
/// its retention count, or an hour after the first of them, so that a job due every second is not trimmed every minute.
/// For a job with a short maximum age, the delay is a tenth of that age instead of an hour.</summary>
internal sealed class TrimPlan
{
    private static readonly TimeSpan MaxTrimDelay = TimeSpan.FromHours(1);
    private static readonly TimeSpan IdleJobRetention = TimeSpan.FromDays(1);

    private readonly Dictionary<JobId, JobWrites> jobWrites = [];
    private readonly Queue<JobId> queue = new();
    private bool isOrderedByBucket;

    public bool HasQueuedJobs => queue.Count > 0;

    public void RecordAttempt(AttemptRecord attempt, DateTimeOffset now)
    {
        var entry = GetOrAddWrites(attempt.Id.Execution.Job);
        entry.RetentionPolicy = attempt.RetentionPolicy;
        entry.LatestDueTicks = attempt.Id.Execution.Due.UtcTicks;
        entry.CountWrite(now);
    }

    /// <summary>A skip that an upstream job wrote for its dependent has no retention policy, so it counts only once
    /// another record has supplied one.</summary>
    public void RecordSkip(SkipRecord skip, DateTimeOffset now)
    {
        if (skip.Keep is null && !jobWrites.ContainsKey(skip.Job))
            return;
        var entry = GetOrAddWrites(skip.Job);
        entry.RetentionPolicy = skip.Keep ?? entry.RetentionPolicy;
        entry.CountWrite(now);
    }

    /// <summary>Makes the next <see cref="QueueJobsDueForTrim"/> queue these jobs.</summary>
    public void RequestTrim(IReadOnlyDictionary<JobId, HistoryPolicy> jobs)
    {
        foreach (var (job, keep) in jobs)
        {
            var entry = GetOrAddWrites(job);
            entry.RetentionPolicy = keep;
            entry.MarkDueForTrim();
        }
    }

    /// <summary>Queues the jobs that are due for trimming, and forgets long-idle ones.</summary>
    /// <param name="shouldPostpone">Which jobs have to wait for a later plan.</param>
    /// <param name="hasPacks">Orders jobs by bucket. Without packs, jobs that are due together are trimmed together,
    /// since their rows share pages.</param>
    public void QueueJobsDueForTrim(DateTimeOffset now, Func<JobId, bool>? shouldPostpone = null, bool hasPacks = false)
    {
        isOrderedByBucket = hasPacks;
        var due = new List<JobId>();
        foreach (var (job, entry) in jobWrites)
        {
            if (entry.IsQueued)
                continue;
            if (entry.RecordsSinceLastTrim == 0 && now - entry.FirstUntrimmedWriteAt > IdleJobRetention)
                jobWrites.Remove(job);
            else if (entry.RecordsSinceLastTrim > 0 && IsTrimDue(entry, now))
                due.Add(job);
        }

        var ready = due.Where(job => shouldPostpone?.Invoke(job) != true);
        var ordered = hasPacks
            ? ready.OrderBy(PackBuckets.BucketOf)
            : ready.OrderBy(job => (jobWrites[job].LatestDueTicks, job));
        foreach (var job in ordered)
            Enqueue(job, jobWrites[job]);
    }

    /// <summary>Dequeues this many jobs. With packs, it adds the rest of the last job's bucket, so that the bucket is
    /// read only once.</summary>
    public Dictionary<JobId, HistoryPolicy> DequeueJobBatch(int jobs)
    {
        if (!isOrderedByBucket)
            return Dequeue(jobs);
        var bucket = PackBuckets.BucketOf(queue.Take(jobs).Last());
        return Dequeue(jobs + queue.Skip(jobs).TakeWhile(job => PackBuckets.BucketOf(job) == bucket).Count());
    }

    public Dictionary<JobId, HistoryPolicy> Dequeue(int most)
    {
        var taken = new Dictionary<JobId, HistoryPolicy>();
        while (taken.Count < most && queue.TryDequeue(out var job))
        {
            var entry = jobWrites[job];
            entry.IsQueued = false;
            entry.RecordsSinceLastTrim = 0;
            taken[job] = entry.RetentionPolicy;
        }

        return taken;
    }

    /// <summary>Puts unfinished jobs at the back of the queue.</summary>
    public void Requeue(IEnumerable<JobId> jobs)
    {
        foreach (var job in jobs)
            if (jobWrites.TryGetValue(job, out var entry) && !entry.IsQueued)
                Enqueue(job, entry);
    }

    /// <summary>Defers these jobs and all queued ones to the next <see cref="QueueJobsDueForTrim"/>.</summary>
    public void Postpone(IEnumerable<JobId> jobs)
    {
        foreach (var job in jobs.Concat(queue))
        {
            if (!jobWrites.TryGetValue(job, out var entry))
                continue;
            entry.IsQueued = false;
            entry.MarkDueForTrim();
        }

        queue.Clear();
    }

    private JobWrites GetOrAddWrites(JobId job) =>
        jobWrites.TryGetValue(job, out var entry) ? entry : jobWrites[job] = new JobWrites();

    private static bool IsTrimDue(JobWrites entry, DateTimeOffset now) =>
        entry.RecordsSinceLastTrim >= entry.RetentionPolicy.Keep / 10
        || now - entry.FirstUntrimmedWriteAt >= GetMaxTrimDelay(entry.RetentionPolicy);

    private static TimeSpan GetMaxTrimDelay(HistoryPolicy keep) =>
        keep.MaxAge / 10 is { } tenth && tenth < MaxTrimDelay ? tenth : MaxTrimDelay;

    private void Enqueue(JobId job, JobWrites entry)
    {
        entry.IsQueued = true;
        queue.Enqueue(job);
    }

    private sealed class JobWrites
    {
        public HistoryPolicy RetentionPolicy { get; set; } = HistoryPolicy.Default;

        public int RecordsSinceLastTrim { get; set; }

        public DateTimeOffset FirstUntrimmedWriteAt { get; private set; }

        public long LatestDueTicks { get; set; }

        public bool IsQueued { get; set; }

        public void MarkDueForTrim() =>
            RecordsSinceLastTrim = Math.Max(RecordsSinceLastTrim, Math.Max(1, RetentionPolicy.Keep / 10));

        public void CountWrite(DateTimeOffset now)
        {
            if (RecordsSinceLastTrim++ == 0)
                FirstUntrimmedWriteAt = now;
        }
    }
}
