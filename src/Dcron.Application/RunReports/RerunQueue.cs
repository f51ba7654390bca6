using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.RunReports;

/// <param name="DueTime">The due time to rerun.</param>
/// <param name="Execution">The ID that the rerun gets.</param>
/// <param name="StartAsync">Checks the due time again and starts it as the original caller. Returns an error, or null
/// on success.</param>
public sealed record QueuedRerun(
    ExecutionId DueTime,
    ExecutionId Execution,
    Func<CancellationToken, Task<string?>> StartAsync
)
{
    /// <summary>The identity of the caller, if that caller is restricted to labels and so gets only a share of the
    /// queue. Null for other callers.</summary>
    public string? QuotaSubject { get; init; }
}

/// <summary>
/// Starts a workflow's reruns one due time at a time, oldest first. The queue is in this node's memory, so it survives
/// the request and a scheduler failover, but not a restart. Queued and dropped reruns are logged. A dropped due time
/// stays failed in the report, where it can be rerun again.
/// </summary>
/// <param name="allJobs">A workflow must also wait for steps that the caller cannot see.</param>
public sealed class RerunQueue(
    [FromKeyedServices(Unguarded.ServiceKey)] IJobProjection allJobs,
    TimeProvider clock,
    ILogger<RerunQueue> log
) : IDisposable
{
    public const int MaxQueued = 5000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock gate = new();
    private readonly Dictionary<ExecutionId, QueuedRerun> queuedByDueTime = [];

    // Reruns that were sent but are not in the read model yet.
    private readonly Dictionary<ExecutionId, DateTimeOffset> unconfirmedStartTimes = [];
    private readonly CancellationTokenSource shutdownSource = new();
    private bool isPolling;

    public bool Contains(ExecutionId dueTime)
    {
        lock (gate)
            return queuedByDueTime.ContainsKey(dueTime);
    }

    /// <summary>Starts the oldest due time of each workflow that is ready, and queues the others.</summary>
    public async Task<List<Rerun>> SubmitAsync(IReadOnlyList<QueuedRerun> reruns, CancellationToken cancel)
    {
        if (reruns.Count == 0)
            return [];
        var workflows = new Workflows(await allJobs.GetWithLocalChangesAsync(cancel));
        var results = new List<Rerun>();
        var first = new List<QueuedRerun>();
        lock (gate)
        {
            var busy = queuedByDueTime.Keys.Select(place => workflows.GetWorkflow(place.Job)).ToHashSet();
            foreach (var same in reruns.GroupBy(rerun => workflows.GetWorkflow(rerun.DueTime.Job)))
            {
                var oldest = SelectOldestReruns(same);
                var startsNow =
                    !busy.Contains(same.Key) && (oldest.Count == same.Count() || IsWorkflowReady(same.Key, oldest));
                if (startsNow)
                    first.AddRange(oldest);
                results.AddRange((startsNow ? same.Except(oldest) : same).Select(Enqueue));
            }

            first.ForEach(rerun => unconfirmedStartTimes[rerun.Execution] = clock.GetUtcNow());
        }

        try
        {
            foreach (var some in first.Chunk(DueTimeCounter.MaxParallelRequests))
            {
                var refusals = await Task.WhenAll(some.Select(rerun => StartRerunAsync(rerun, cancel)));
                foreach (var (rerun, refusal) in some.Zip(refusals))
                    results.Add(new Rerun(rerun.DueTime, refusal is null ? rerun.Execution : null, refusal));
            }
        }
        catch
        {
            // The caller gets an error and will not learn of the reruns that this request queued, so remove them from
            // the queue.
            lock (gate)
                results.FindAll(result => result.IsQueued).ForEach(result => queuedByDueTime.Remove(result.DueTime));
            throw;
        }

        LogQueuedReruns(results);
        lock (gate)
        {
            if (queuedByDueTime.Count > 0 && !isPolling)
            {
                isPolling = true;
                _ = Task.Run(PollUntilEmptyAsync, CancellationToken.None);
            }
        }

        return results;
    }

    internal async Task StartReadyRerunsAsync(CancellationToken cancel)
    {
        var jobs = await allJobs.GetWithLocalChangesAsync(cancel);
        if (jobs is not { IsFullyLoaded: true, StaleSince: null })
            return;
        var workflows = new Workflows(jobs);
        var next = new List<QueuedRerun>();
        lock (gate)
        {
            foreach (var rerun in queuedByDueTime.Values.ToList())
                if (jobs.Find(rerun.DueTime.Job) is not { Pause: null })
                    Drop(rerun, "the job was paused or deleted");
            foreach (var same in queuedByDueTime.Values.GroupBy(rerun => workflows.GetWorkflow(rerun.DueTime.Job)))
                if (SelectOldestReruns(same) is var oldest && IsWorkflowReady(same.Key, oldest))
                    next.AddRange(oldest);
        }

        foreach (var rerun in next)
        {
            string? refusal;
            try
            {
                refusal = await StartRerunAsync(rerun, cancel);
            }
            catch (RefusalException e)
            {
                refusal = e.Message;
            }

            lock (gate)
            {
                if (refusal is null)
                    queuedByDueTime.Remove(rerun.DueTime);
                else
                    Drop(rerun, refusal);
            }
        }
    }

    public void Dispose()
    {
        shutdownSource.Cancel();
        DropAll("this node is stopping");
    }

    private static List<QueuedRerun> SelectOldestReruns(IEnumerable<QueuedRerun> reruns) =>
        [.. reruns.GroupBy(rerun => rerun.DueTime.Due).MinBy(same => same.Key)!];

    private Rerun Enqueue(QueuedRerun rerun)
    {
        if (shutdownSource.IsCancellationRequested)
            return Rejected("this node is stopping; try again on another node");
        if (queuedByDueTime.Count >= MaxQueued)
            return Rejected($"this node already has {MaxQueued:N0} queued reruns; try again later");
        if (!HasRoomFor(rerun.QuotaSubject))
            return Rejected("you have used your share of this node's queued reruns; try again later");
        if (!queuedByDueTime.TryAdd(rerun.DueTime, rerun))
            return Rejected("it is already queued");
        return new Rerun(rerun.DueTime, rerun.Execution, null) { IsQueued = true };

        Rerun Rejected(string reason) => new(rerun.DueTime, null, reason);
    }

    private bool HasRoomFor(string? owner) =>
        owner is null
        || FairShare.AllowsOneMore(
            queuedByDueTime.Values.Count(one => one.QuotaSubject == owner),
            queuedByDueTime.Count,
            MaxQueued
        );

    private bool IsWorkflowReady(IReadOnlyList<JobView> workflow, List<QueuedRerun> next)
    {
        var now = clock.GetUtcNow();
        var due = next[0].DueTime.Due;
        foreach (var job in workflow)
        foreach (
            var id in job.OpenExecutions.Select(open => open.Id).Concat(job.LastOutcomes.Select(last => last.Execution))
        )
            unconfirmedStartTimes.Remove(id);
        foreach (var (id, sentAt) in unconfirmedStartTimes)
            if (now - sentAt > RerunReadiness.DependentStartTimeout)
                unconfirmedStartTimes.Remove(id);
        var awaited = unconfirmedStartTimes.Keys.Where(id => id.Due < due).Select(id => id.Job).ToHashSet();
        var starting = next.Select(one => one.DueTime.Job).ToHashSet();
        return RerunReadiness.IsWorkflowReadyForRerun(workflow, due, now)
            && !workflow.Any(job =>
                awaited.Contains(job.Definition.Name)
                || (starting.Contains(job.Definition.Name) && RerunReadiness.WouldOverlap(job, now))
            );
    }

    private async Task<string?> StartRerunAsync(QueuedRerun rerun, CancellationToken cancel)
    {
        var refusal = await rerun.StartAsync(cancel);
        lock (gate)
        {
            if (refusal is null && queuedByDueTime.Count > 0)
                unconfirmedStartTimes[rerun.Execution] = clock.GetUtcNow();
            else
                unconfirmedStartTimes.Remove(rerun.Execution);
        }

        return refusal;
    }

    private async Task PollUntilEmptyAsync()
    {
        while (true)
        {
            try
            {
                await Task.Delay(PollInterval, clock, shutdownSource.Token);
                await StartReadyRerunsAsync(shutdownSource.Token);
            }
            catch (SchedulerUnavailableException e)
            {
                // A rerun keeps its ID, so sending it again cannot start it twice.
                log.LogDebug("Queued reruns are waiting for a scheduler: {Reason}", e.Message);
            }
            catch (Exception e)
            {
                if (shutdownSource.IsCancellationRequested)
                    return;
                log.LogError(e, "Could not start the queued reruns.");
                DropAll(e.Message);
            }

            lock (gate)
            {
                isPolling = queuedByDueTime.Count > 0;
                if (!isPolling)
                    return;
            }
        }
    }

    // After a crash, this log line is the only trace of the queue.
    private void LogQueuedReruns(List<Rerun> results)
    {
        var queued = results.Where(result => result.IsQueued).Select(result => result.DueTime);
        foreach (var job in queued.GroupBy(id => id.Job, id => id.Due))
        {
            log.LogInformation(
                "Queued {Count} reruns of {Job}, due {First} to {Last}. If this node stops before they start, rerun them from the run report.",
                job.Count(),
                job.Key,
                Instants.Format(job.Min()),
                Instants.Format(job.Max())
            );
        }
    }

    private void DropAll(string reason)
    {
        lock (gate)
            queuedByDueTime.Values.ToList().ForEach(rerun => Drop(rerun, reason));
    }

    private void Drop(QueuedRerun rerun, string reason)
    {
        if (queuedByDueTime.Remove(rerun.DueTime))
            log.LogWarning("Cancelled the queued rerun of {DueTime}: {Reason}", rerun.DueTime, reason);
    }

    /// <summary>Returns the same list instance for all jobs of a workflow, so that it can serve as a key.</summary>
    private sealed class Workflows(JobReadModel jobs)
    {
        private readonly VisibleJobGraph chains = new(jobs.Find);
        private readonly Dictionary<JobId, IReadOnlyList<JobView>> workflowByJob = [];

        public IReadOnlyList<JobView> GetWorkflow(JobId job)
        {
            if (workflowByJob.TryGetValue(job, out var workflow))
                return workflow;
            var members = chains.GetWorkflowJobs(job).ToList();
            workflow = members.Select(jobs.Find).OfType<JobView>().ToList();
            members.ForEach(member => workflowByJob[member] = workflow);
            return workflow;
        }
    }
}
