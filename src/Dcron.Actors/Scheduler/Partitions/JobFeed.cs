using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Scheduler to its partitions: a projection's forwarded <see cref="FollowJobs"/>.</summary>
internal sealed record ProjectionSubscribed(
    IActorRef Projection,
    int PartitionCount,
    bool NeedsFullReload,
    long AwaitedChangeNumber
);

/// <summary>Streams a partition's jobs to the projections of API nodes: first all jobs, then batches of changes. It
/// works in small parts, so that it never delays due jobs, and costs nothing without subscribers.</summary>
internal sealed class JobFeed(int partitionIndex)
{
    public static readonly TimeSpan BatchInterval = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan SubscriptionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Large batches are sent less often. A lagging scheduler has more open executions, and would otherwise
    /// fall further behind by sending their views. A reader that waits for a change still gets it at once.</summary>
    public static readonly TimeSpan IntervalPerOpenExecution = TimeSpan.FromMilliseconds(2),
        MaxBatchInterval = TimeSpan.FromSeconds(5);

    // For the interval, this many attempts of a large group count as one more execution.
    private const int AttemptsPerExecution = 5;

    public const int MaxJobsPerMessage = 250;

    /// <summary>With more fast-path jobs than this, their runs are sent only on request, because building a view costs
    /// more than a run.</summary>
    public const int MaxStreamedFastPathJobs = 50;

    private readonly Dictionary<IActorRef, Listener> listeners = [];
    private readonly HashSet<JobId> changedJobs = [];
    private DateTimeOffset lastBatchSentAt = DateTimeOffset.MinValue;
    private TimeSpan currentInterval = BatchInterval;
    private int openExecutionsInBatch;
    private bool sendImmediately;
    private bool isRefreshRequested;
    private int deferredJobCount;

    /// <summary>Null if nothing has changed.</summary>
    public DateTimeOffset? NextBatchAt => changedJobs.Count == 0 ? null : lastBatchSentAt + currentInterval;

    public void MarkChanged(JobId job)
    {
        if (listeners.Count > 0)
            changedJobs.Add(job);
    }

    /// <summary>Marks a fast-path job as changed, unless there are so many fast-path jobs that their updates are sent
    /// only on request.</summary>
    public void MarkFastPathJobChanged(JobId job)
    {
        if (deferredJobCount == 0)
            MarkChanged(job);
    }

    /// <param name="jobs">The partition's own jobs. Needed because the scheduler sends the dependents of all jobs to
    /// every partition.</param>
    public void MarkChangedDependents(
        JobTable jobs,
        ImmutableDictionary<JobId, ImmutableArray<JobId>> before,
        DependentsKnown known
    )
    {
        if (listeners.Count == 0 || ReferenceEquals(before, known.DependentsByParent))
            return;
        foreach (
            var job in (IEnumerable<JobId>?)known.ChangedParents ?? before.Keys.Concat(known.DependentsByParent.Keys)
        )
        {
            if (jobs.Find(job) is null)
                continue;
            if (!before.GetValueOrDefault(job, []).SequenceEqual(known.DependentsByParent.GetValueOrDefault(job, [])))
                changedJobs.Add(job);
        }
    }

    public void Subscribe(ProjectionSubscribed request, DateTimeOffset now)
    {
        if (request.NeedsFullReload || !listeners.TryGetValue(request.Projection, out var listener))
            listeners[request.Projection] = listener = new Listener(request.Projection);
        listener.ExpiresAt = now + SubscriptionTimeout;
        listener.AwaitsReply = true;
        listener.PartitionCount = request.PartitionCount;
        if (request.AwaitedChangeNumber > listener.AwaitedChangeNumber)
        {
            sendImmediately = true;
            isRefreshRequested = true;
        }
        listener.AwaitedChangeNumber = Math.Max(listener.AwaitedChangeNumber, request.AwaitedChangeNumber);
    }

    /// <summary>Sends one part of the pending updates. Requires all of the partition's state to be durable.</summary>
    /// <returns>Whether more is ready to be sent at once.</returns>
    public bool SendUpdates(Partition partition, long term, DateTimeOffset now, IActorRef self)
    {
        if (listeners.Count == 0)
            return false;
        foreach (var (projection, listener) in listeners)
            if (listener.ExpiresAt <= now)
                listeners.Remove(projection);
        UpdateDeferredJobs(partition.Jobs.FastPathJobIds);
        if (listeners.Count == 0)
            changedJobs.Clear();

        var changes =
            changedJobs.Count > 0
            && (sendImmediately || now.HasReachedDeadline(lastBatchSentAt + currentInterval, currentInterval))
                ? TakeChangedJobs(partition, now)
                : Part.None;
        if (changes != Part.None)
            PlanNextBatch(changes, now);
        sendImmediately = changes != Part.None && changedJobs.Count > 0;
        foreach (var listener in listeners.Values)
        {
            if (changes != Part.None || listener.AwaitsReply)
                Send(listener, changes);
            if (!listener.HasAllJobs)
                Send(listener, TakeNextFullLoadPart(listener, partition, now));
        }

        return sendImmediately || listeners.Values.Any(l => !l.HasAllJobs);

        void Send(Listener listener, Part part)
        {
            listener.AwaitsReply = false;
            var reachedMark = listener.HasAllJobs && changedJobs.Count == 0 ? listener.AwaitedChangeNumber : 0;
            var update = new JobsUpdate(
                term,
                partitionIndex,
                listener.PartitionCount,
                ++listener.LastUpdateNumber,
                part.Jobs,
                part.DeletedJobIds
            )
            {
                Withheld = deferredJobCount,
                Left = part.RunningAfterDeletion,
                Unrecorded = part.NotYetInHistory,
                Whole = listener.HasAllJobs,
                Mark = reachedMark,
            };
            if (listener.IsRemote && part.EncodedBytes > MessageSize.MaxBytes)
                update = ResponseSizeLimiter.FitToMessageSize(update, partition.Log);
            listener.Projection.Tell(update, self);
        }
    }

    private void PlanNextBatch(Part sent, DateTimeOffset now)
    {
        lastBatchSentAt = now;
        openExecutionsInBatch += sent.Jobs.Sum(job =>
            job.OpenExecutions.Sum(open => 1 + (open.Attempts.Length / AttemptsPerExecution))
        );
        var ticks = openExecutionsInBatch * IntervalPerOpenExecution.Ticks;
        currentInterval = TimeSpan.FromTicks(Math.Clamp(ticks, BatchInterval.Ticks, MaxBatchInterval.Ticks));
        if (changedJobs.Count == 0)
            openExecutionsInBatch = 0;
    }

    private void UpdateDeferredJobs(IReadOnlyCollection<JobId> steady)
    {
        var areMany = steady.Count > MaxStreamedFastPathJobs;
        if (deferredJobCount > 0 && (isRefreshRequested || !areMany))
            changedJobs.UnionWith(steady);
        deferredJobCount = areMany ? steady.Count : 0;
        isRefreshRequested = false;
    }

    private Part TakeChangedJobs(Partition partition, DateTimeOffset now)
    {
        var part = new PartBuilder(partition, now, listeners.Values.Any(l => l.IsRemote));
        foreach (var job in changedJobs)
        {
            if (part.IsFull || !part.TryAdd(job))
                break;
            // A HashSet allows removal during enumeration.
            changedJobs.Remove(job);
        }

        return part.Build();
    }

    private Part TakeNextFullLoadPart(Listener listener, Partition partition, DateTimeOffset now)
    {
        var part = new PartBuilder(partition, now, listener.IsRemote);
        var more = false;
        foreach (var job in partition.Jobs.ListAfter(listener.LastSentJob, MaxJobsPerMessage))
        {
            if (more = part.IsFull || !part.TryAdd(job.Name))
                break;
            listener.LastSentJob = job.Name;
        }

        listener.HasAllJobs = !more;
        // Deleted jobs that do not fit are sent later as changes.
        if (!more)
            changedJobs.UnionWith(FindDeletedJobsWithLeftovers(partition).Where(job => !part.TryAdd(job)));
        return part.Build();
    }

    private static IEnumerable<JobId> FindDeletedJobsWithLeftovers(Partition partition)
    {
        var running = partition.Jobs.SlowPathJobs.Where(j => j is { Deleted: true, Open.IsEmpty: false });
        var unrecorded = partition.ClosedExecutions.NotYetInHistory.Select(id => id.Job);
        var deletedUnrecorded = unrecorded.Where(job => partition.Jobs.Find(job) is not { Deleted: false });
        return running.Select(j => j.Name).Union(deletedUnrecorded);
    }

    private sealed class Listener(IActorRef projection)
    {
        public IActorRef Projection { get; } = projection;
        public bool IsRemote { get; } = ForwardingRef.IsRemote(projection);
        public DateTimeOffset ExpiresAt { get; set; }
        public int PartitionCount { get; set; }

        /// <summary>Whether the listener expects a reply even if nothing has changed.</summary>
        public bool AwaitsReply { get; set; }
        public long AwaitedChangeNumber { get; set; }
        public long LastUpdateNumber { get; set; }

        /// <summary>The last job sent during the initial load.</summary>
        public JobId? LastSentJob { get; set; }
        public bool HasAllJobs { get; set; }
    }

    private sealed record Part(
        ImmutableArray<JobView> Jobs,
        ImmutableArray<JobId> DeletedJobIds,
        ImmutableArray<ExecutionView> RunningAfterDeletion,
        ImmutableArray<ExecutionId> NotYetInHistory
    )
    {
        public static readonly Part None = new([], [], [], []);

        /// <summary>0 if there is no remote listener, because the size is then not measured.</summary>
        public int EncodedBytes { get; init; }
    }

    private sealed class PartBuilder(Partition partition, DateTimeOffset now, bool enforcesSizeLimit)
    {
        private readonly ImmutableArray<JobView>.Builder jobs = ImmutableArray.CreateBuilder<JobView>();
        private readonly ImmutableArray<JobId>.Builder deletedJobIds = ImmutableArray.CreateBuilder<JobId>();
        private readonly ImmutableArray<ExecutionView>.Builder runningAfterDeletion =
            ImmutableArray.CreateBuilder<ExecutionView>();
        private readonly ImmutableArray<ExecutionId>.Builder notYetInHistory =
            ImmutableArray.CreateBuilder<ExecutionId>();
        private readonly ILookup<JobId, ExecutionId> notYetInHistoryByJob =
            partition.ClosedExecutions.NotYetInHistory.ToLookup(id => id.Job);
        private readonly MessageBudget budget = new();

        public bool IsFull => jobs.Count >= MaxJobsPerMessage;

        public Part Build() =>
            new(
                jobs.DrainToImmutable(),
                deletedJobIds.DrainToImmutable(),
                runningAfterDeletion.DrainToImmutable(),
                notYetInHistory.DrainToImmutable()
            )
            {
                EncodedBytes = budget.UsedBytes,
            };

        /// <summary>Returns false if the job does not fit and belongs in the next part.</summary>
        public bool TryAdd(JobId job)
        {
            // A job whose view fails must not stop the other jobs.
            try
            {
                var state = partition.Jobs.Find(job);
                var view = state is { Deleted: false } ? JobViews.CreateJobView(state, partition, now) : null;
                var remains = state is { Deleted: true }
                    ? JobViews.CreateOpenExecutionViews(state, partition, now)
                    : [];
                if (enforcesSizeLimit && !budget.TryAdd(SizeOf(job, view, remains)))
                    return false;
                if (view is null)
                    deletedJobIds.Add(job);
                else
                    jobs.Add(view);
                runningAfterDeletion.AddRange(remains);
                notYetInHistory.AddRange(notYetInHistoryByJob[job]);
            }
            catch (Exception e)
            {
                partition.Log.Error(e, "Cannot build the view of job {0}: lists will omit it or show stale data.", job);
            }

            return true;
        }

        private int SizeOf(JobId job, JobView? view, ImmutableArray<ExecutionView> remains) =>
            (view is null ? MessageSize.Of(job.Value) : MessageSize.Of(view))
            + remains.Sum(MessageSize.Of)
            + notYetInHistoryByJob[job].Sum(MessageSize.Of);
    }
}
