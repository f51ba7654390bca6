using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Work;

namespace Dcron.Core.Health;

/// <summary>The partition's state, other than its jobs, at the time of a sample.</summary>
/// <param name="PartitionActiveSince">When the partition became active. It knows of no starts until the executors report
/// again.</param>
/// <param name="Nodes">The nodes that can accept work.</param>
/// <param name="IsInLossGracePeriod">Whether a process is gone and its work awaits confirmation of the loss, or adoption. That
/// wait ends by itself.</param>
public sealed record SampleContext(
    DateTimeOffset Now,
    DateTimeOffset PartitionActiveSince,
    IReadOnlyDictionary<AttemptId, DateTimeOffset> AttemptStartTimes,
    IReadOnlyList<NodeInfo> Nodes,
    Func<JobId, JobState?> FindJob,
    Func<Incarnation, bool> IsInLossGracePeriod
);

/// <summary>Makes the <see cref="WorkSample"/> of one partition. It compares what the scheduler ordered with what
/// executors reported, so it needs no cooperation from a node that is stuck. Not thread-safe, and not
/// durable.</summary>
public sealed class WorkSampler(StallThresholds stallThresholds)
{
    private readonly Dictionary<
        (string Node, SlotPool Pool),
        (DateTimeOffset At, DateTimeOffset LatestReady)
    > lastProgressByQueue = [];
    private readonly Dictionary<string, DateTimeOffset> lastProcessStartByNode = [];
    private readonly Dictionary<(Incarnation On, JobId Job), WorkItem> failedStarts = [];
    private Dictionary<AttemptId, (SlotPool Pool, DateTimeOffset Ready)> queuedAttempts = [];

    /// <summary>A sample needs only the jobs with an attempt that was to start by this instant, or that is being
    /// revoked.</summary>
    /// <remarks>The cutoff is more recent than <see cref="StallThresholds.LateThreshold"/>, so that an attempt is seen
    /// as queued before it becomes a symptom.</remarks>
    public DateTimeOffset GetSamplingCutoff(DateTimeOffset now) => now - (stallThresholds.LateThreshold / 2);

    /// <summary>Called for every attempt, so it does almost nothing for work that is on time.</summary>
    public void RecordReport(Incarnation on, Report report, DateTimeOffset now)
    {
        var id = report.Attempt;
        if (
            queuedAttempts.Count > 0
            && report is Report.Started or Report.Finished { Result.StartedAt: not null }
            && queuedAttempts.Remove(id, out var left)
        )
        {
            var queue = (id.Node, left.Pool);
            var latestReady = Instants.Later(left.Ready, lastProgressByQueue.GetValueOrDefault(queue).LatestReady);
            lastProgressByQueue[queue] = (now, latestReady);
        }

        if (report is not Report.Finished { Result: { StartedAt: { } startedAt } result })
            return;

        var job = id.Execution.Job;
        if (result is { Outcome: Outcome.Failed, ExitCode: null } && StoredReason.IsNodeFault(result.Reason))
        {
            var reason = StoredReason.ToDisplayText(StoredReason.WithoutNotStartedPrefix(result.Reason)).TrimEnd('.');
            failedStarts[(on, job)] = new WorkItem(id.Node, job, WorkState.FailedToStart, startedAt, reason);
        }
        else if (failedStarts.Count > 0)
            failedStarts.Remove((on, job));
        if (result.Usage is not null)
            RecordProcessStart(id.Node, startedAt);
    }

    /// <inheritdoc cref="IOutcomeContext.IsInProgressingQueue"/>
    public bool IsInProgressingQueue(string node, SlotPool pool, DateTimeOffset ready) =>
        lastProgressByQueue.TryGetValue((node, pool), out var moved)
        && moved.LatestReady <= ready + stallThresholds.LateThreshold;

    public WorkSample TakeSample(IEnumerable<JobState> jobs, SampleContext context)
    {
        // Allocate a new set instead of clearing the old one, so that the memory of a large backlog is released.
        queuedAttempts = [];
        List<WorkItem> items = [];
        foreach (var job in jobs)
        foreach (var open in job.Open)
        foreach (var attempt in open.Attempts)
            if (ToWorkItem(job, open, attempt, context) is { } item)
                items.Add(item with { Pool = SlotPools.ForWork(job.Definition.Work) });

        var accepting = context.Nodes.Select(node => node.Name).ToHashSet();
        RemoveStaleEntries(context, accepting);
        return new WorkSample(context.Now)
        {
            Items = [.. items, .. failedStarts.Values],
            NodesAcceptingWork = accepting,
            ProgressingQueues = [.. lastProgressByQueue.Keys],
            LastProcessStarts = lastProcessStartByNode.ToImmutableDictionary(),
        };
    }

    // Attempts that wait for a cluster or label limit, or for a node, are unplaced and ignored.
    private WorkItem? ToWorkItem(JobState job, OpenExecution open, OpenAttempt attempt, SampleContext context)
    {
        if (attempt.Phase is not (AttemptPhase.Armed or AttemptPhase.Revoking))
            return null;
        var cutoff = GetSamplingCutoff(context.Now);
        if (
            (attempt.Phase == AttemptPhase.Armed && attempt.StartAt > cutoff) || context.IsInLossGracePeriod(attempt.On)
        )
            return null;

        var late = context.Now - stallThresholds.LateThreshold;
        if (context.AttemptStartTimes.TryGetValue(attempt.Id, out var startedAt))
        {
            if (startedAt > late)
                return null;
            if (job.Definition.Work is ShellWork)
                RecordProcessStart(attempt.Id.Node, startedAt);
            var state = HasOverrunTimeout(job, open, late - startedAt)
                ? WorkState.RunningPastTimeout
                : WorkState.Running;
            return new WorkItem(attempt.Id.Node, job.Name, state, startedAt);
        }

        if (GetReadyTime(job, open, attempt, context) is not { } ready)
            return null;
        var since = Instants.Later(ready, context.PartitionActiveSince);
        if (since <= cutoff)
            queuedAttempts[attempt.Id] = (SlotPools.ForWork(job.Definition.Work), ready);
        return since <= late ? new WorkItem(attempt.Id.Node, job.Name, WorkState.Waiting, since) : null;
    }

    // An execution of an earlier revision may have been started with another timeout.
    private static bool HasOverrunTimeout(JobState job, OpenExecution open, TimeSpan ran) =>
        open.Revision == job.Revision
        && job.Definition.Timeout is { } timeout
        && ran > timeout
        && ran - timeout >= job.Definition.KillGrace;

    /// <summary>The time since which the attempt has been waiting only for its node. Null if something else blocks
    /// it.</summary>
    private static DateTimeOffset? GetReadyTime(
        JobState job,
        OpenExecution open,
        OpenAttempt attempt,
        SampleContext context
    )
    {
        if (attempt.Phase == AttemptPhase.Revoking)
        {
            // No run of the job is planned until the node confirms the revocation.
            if (job is not { Pause: null, Deleted: false })
                return null;
            return Instants.Earliest(job.Definition.NextDue(job.Cursor), open.Withdrawn ? null : attempt.StartAt);
        }

        var ready = Instants.Later(attempt.StartAt, attempt.PlannedAt ?? attempt.StartAt);
        if (job.Definition.Overlap == OverlapPolicy.Allow || open.Forced)
            return ready;
        var waitsForTurn =
            OverlapRules.WhyWaiting(job, open, attempt, context.Now) is not null
            || job.Open.Any(other =>
                other.Id != open.Id
                && OverlapRules
                    .GetRivals(job, other, attempt.Id.Node)
                    .Any(a => context.AttemptStartTimes.ContainsKey(a.Id))
            );
        return waitsForTurn
            ? null
            : PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked: null, ready) ?? ready;
    }

    private void RecordProcessStart(string node, DateTimeOffset startedAt)
    {
        if (!lastProcessStartByNode.TryGetValue(node, out var known) || known < startedAt)
            lastProcessStartByNode[node] = startedAt;
    }

    // A failed start stops counting when its node is restarted or drained, or its job is paused or deleted.
    private void RemoveStaleEntries(SampleContext context, HashSet<string> accepting)
    {
        foreach (var (queue, moved) in lastProgressByQueue)
            if ((context.Now - moved.At).Duration() > stallThresholds.LateThreshold)
                lastProgressByQueue.Remove(queue);
        foreach (var node in lastProcessStartByNode.Keys)
            if (!accepting.Contains(node))
                lastProcessStartByNode.Remove(node);
        foreach (var key in failedStarts.Keys)
            if (
                Targeting.FindNode(context.Nodes, key.On) is null
                || context.FindJob(key.Job) is not { Pause: null, Deleted: false }
            )
                failedStarts.Remove(key);
    }
}
