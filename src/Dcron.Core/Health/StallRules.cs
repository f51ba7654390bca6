using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using static Dcron.Core.Primitives.DisplayText;

namespace Dcron.Core.Health;

/// <summary>The result of asking an executor for its attempts.</summary>
/// <param name="ReportedAttempts">Null if the executor did not respond.</param>
public sealed record ExecutorProbe(DateTimeOffset SentAt, NodeAttempts? ReportedAttempts);

/// <summary>Everything that is known about the work of one node, from all partitions.</summary>
internal sealed record NodeEvidence(string Node, IReadOnlyList<WorkItem> WorkItems)
{
    /// <summary>Whether the node is an executor that is up and not drained, yet the scheduler cannot place work on
    /// it.</summary>
    public bool RefusesWork { get; init; }

    public IReadOnlyList<SlotPool> ProgressingPools { get; init; } = [];
    public DateTimeOffset? LastProcessStartedAt { get; init; }
    public NodeView? NodeStatus { get; init; }
    public ExecutorProbe? Probe { get; init; }

    /// <summary>Set only for the active scheduler's node.</summary>
    public IReadOnlyList<int> UnresponsivePartitions { get; init; } = [];

    /// <inheritdoc cref="UnresponsivePartitions"/>
    public IReadOnlyList<JobId> QuarantinedJobs { get; init; } = [];

    public ILookup<MissReason, JobId> MissedJobsByReason { get; init; } =
        Array.Empty<JobId>().ToLookup(_ => MissReason.Unclassified);

    public List<WorkItem> ItemsInState(params WorkState[] states) =>
        [.. WorkItems.Where(item => states.Contains(item.State))];

    public NodeEvidence ForPool(SlotPool pool) =>
        this with
        {
            WorkItems = [.. WorkItems.Where(item => item.Pool == pool)],
            ProgressingPools = [.. ProgressingPools.Where(moving => moving == pool)],
        };
}

/// <summary>Diagnoses one node. Observed results determine whether it has a symptom, and its own reports only identify
/// the cause.</summary>
internal static class StallRules
{
    private const int MaxReasonLength = 200;

    /// <summary>Null if the node is idle or making progress. Root causes are checked before their effects.</summary>
    public static Stall? Diagnose(NodeEvidence node, StallThresholds times, DateTimeOffset now)
    {
        const string ClockSetBack = "the clock was set back, so jobs are suspended";
        const string NotPlanning = "the scheduler neither starts nor skips due times";
        const string NotReporting = "it is connected, but does not report the runs of its crontab lines";
        var found = CheckStuckPartitions(node)
            ?? CheckMissedRuns(node, MissReason.ClockSetBack, StallCauses.ClockSetBack, ClockSetBack)
            ?? CheckUnresponsive(node)
            ?? CheckMissingResults(node, times)
            ?? CheckTimeoutOverruns(node)
            ?? CheckBlockedQueues(node)
            ?? CheckFailedStarts(node)
            ?? CheckRefusedWork(node)
            ?? CheckMissedRuns(node, MissReason.NoRecord, StallCauses.NotPlanning, NotPlanning)
            ?? CheckMissedRuns(node, MissReason.Unreported, StallCauses.ResultsMissing, NotReporting)
            ?? CheckQuarantinedJobs(node);
        return found is null ? null : new(node.Node, found.Cause, now, found.Detail, TopJobsByAttempts(found.Jobs));
    }

    private static Symptom? CheckMissedRuns(NodeEvidence node, MissReason reason, string cause, string detail) =>
        node.MissedJobsByReason.Contains(reason) ? new(cause, detail, node.MissedJobsByReason[reason]) : null;

    private static Symptom? CheckStuckPartitions(NodeEvidence node)
    {
        if (node.UnresponsivePartitions.Count == 0)
            return null;
        var partitions = NameList.Summarize([.. node.UnresponsivePartitions.Select(index => $"{index}")]);
        return new(StallCauses.PartitionStuck, $"the scheduler is not planning the jobs of partition {partitions}", []);
    }

    private static Symptom? CheckUnresponsive(NodeEvidence node)
    {
        if (node.Probe is not { ReportedAttempts: null })
            return null;
        var waiting = node.ItemsInState(WorkState.Waiting);
        var running = node.ItemsInState(WorkState.Running, WorkState.RunningPastTimeout);
        if (waiting.Count + running.Count == 0 && !node.RefusesWork)
            return null;
        var counts = $"{Pluralize(waiting.Count, "attempt")} overdue and {running.Count} running";
        var jobs = SelectJobs(waiting.Concat(running));
        return new(StallCauses.Unresponsive, $"its executor does not respond, with {counts}", jobs);
    }

    private static Symptom? CheckMissingResults(NodeEvidence node, StallThresholds times)
    {
        if (node.Probe is not { ReportedAttempts: { } answer } probe)
            return null;
        var expected = node.ItemsInState(WorkState.Running, WorkState.RunningPastTimeout)
            .FindAll(item => item.StateSince <= probe.SentAt - times.LateThreshold);
        if (expected.Count <= answer.Running)
            return null;
        var attempts = Pluralize(expected.Count - answer.Running, "attempt");
        var detail = $"{attempts} ended without a result reaching the scheduler";
        return new(StallCauses.ResultsMissing, detail, SelectJobs(expected));
    }

    private static Symptom? CheckTimeoutOverruns(NodeEvidence node)
    {
        if (node.ItemsInState(WorkState.RunningPastTimeout) is not { Count: > 0 } overrun)
            return null;
        var detail = $"{Pluralize(overrun.Count, "attempt")} still running after the timeout and the kill grace";
        return new(StallCauses.TimeoutOverrun, detail, SelectJobs(overrun));
    }

    // Each pool has its own queue, so requests that keep starting must not hide commands that do not.
    private static Symptom? CheckBlockedQueues(NodeEvidence node)
    {
        if (node.NodeStatus is not { MaxRequests: > 0 } view)
            return CheckBlockedQueue(node, "slot", node.Probe?.ReportedAttempts?.Running, node.NodeStatus?.MaxRunning);
        var runningCommands = view.Running - view.RunningRequests;
        return CheckBlockedQueue(node.ForPool(SlotPool.Commands), "slot", runningCommands, view.MaxRunning)
            ?? CheckBlockedQueue(
                node.ForPool(SlotPool.Requests),
                "request slot",
                view.RunningRequests,
                view.MaxRequests
            );
    }

    private static Symptom? CheckBlockedQueue(NodeEvidence node, string slot, int? running, int? limit)
    {
        if (node.ProgressingPools.Count > 0 || node.ItemsInState(WorkState.Waiting) is not { Count: > 0 } waiting)
            return null;
        var overdue = $"{Pluralize(waiting.Count, "attempt")} overdue";
        var holders = node.ItemsInState(WorkState.Running);
        var jobs = SelectJobs(waiting);
        if (node.Probe?.ReportedAttempts is not { } answer)
            return new(StallCauses.NotStarting, overdue, jobs);

        var isFull = running >= limit;
        if (!isFull && answer.Queued < waiting.Count)
            return new(StallCauses.OrdersUnconfirmed, $"{overdue}, and the executor has not received the orders", jobs);

        // An executor withholds its last slots from jobs that already hold many.
        var hasUsedShare = holders.Count > 0 && (2L * running >= limit || SelectJobs(holders).Intersect(jobs).Any());
        if (!isFull && !hasUsedShare)
            return new(
                StallCauses.NotStarting,
                $"{overdue}, although the executor has the orders and free slots",
                jobs
            );

        var inUse = limit is { } max ? $"{running} of {max} in use" : $"{running} in use";
        var detail = $"{overdue} and waiting for a free {slot}, {inUse}";
        return new(StallCauses.SlotsFull, detail, holders.Count > 0 ? SelectJobs(holders) : jobs);
    }

    // A process that started later shows that the node works again, whichever job it belonged to.
    private static Symptom? CheckFailedStarts(NodeEvidence node) =>
        node.ItemsInState(WorkState.FailedToStart).FindAll(item => !(node.LastProcessStartedAt > item.StateSince))
            is { Count: > 0 } failed
            ? new(
                StallCauses.StartFailures,
                $"attempts fail to start: {Excerpt.TakeAndAppendEllipsis(failed.MaxBy(item => item.StateSince).StartFailureReason, MaxReasonLength)}",
                SelectJobs(failed)
            )
            : null;

    // A node that is shutting down also refuses work, but only for as long as its attempts run.
    private static Symptom? CheckRefusedWork(NodeEvidence node) =>
        node is { RefusesWork: true, Probe.ReportedAttempts.Running: 0 }
            ? new(StallCauses.NoWorkAccepted, "it is up and not drained, but its executor accepts no work", [])
            : null;

    private static Symptom? CheckQuarantinedJobs(NodeEvidence node)
    {
        const string Detail = "the scheduler stopped planning jobs whose due times it cannot compute";
        return node.QuarantinedJobs.Count == 0 ? null : new(StallCauses.JobQuarantined, Detail, node.QuarantinedJobs);
    }

    private static IEnumerable<JobId> SelectJobs(IEnumerable<WorkItem> items) => items.Select(item => item.Job);

    private static ImmutableArray<JobId> TopJobsByAttempts(IEnumerable<JobId> jobs) =>
        [
            .. jobs.CountBy(job => job)
                .OrderByDescending(job => job.Value)
                .ThenBy(job => job.Key)
                .Take(Stall.MaxListedJobs)
                .Select(job => job.Key),
        ];

    /// <param name="Jobs">A job appears once for each of its attempts.</param>
    private sealed record Symptom(string Cause, string Detail, IEnumerable<JobId> Jobs);
}
