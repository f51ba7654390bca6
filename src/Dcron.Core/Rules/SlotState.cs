using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>A partition's view of concurrency slots. It need not be durable: placed attempts imply used slots, and
/// waiting attempts request theirs again.</summary>
public sealed class SlotState(SlotLimits limits)
{
    // A job's requests are computed and reported after each result, so only the next nodes of a rolling run ask.
    private const int MaxNodeRequests = 32;

    private readonly Dictionary<AttemptId, int> grantedSlotCounts = [];
    private readonly Dictionary<JobId, SlotWaits> waitsByJob = [];
    private readonly Dictionary<JobId, JobSlots> reportedUsageByJob = [];

    /// <summary>After a change, call <see cref="UpdateUsage"/> for each job whose limits differ.</summary>
    public SlotLimits Limits { get; set; } = limits;

    /// <summary>False if no limit is set and no job is still counted under a removed limit.</summary>
    public bool HasLimitsOrUsage =>
        Limits.ClusterLimit > 0 || !Limits.LabelLimits.IsEmpty || reportedUsageByJob.Count > 0;

    /// <summary>The latest <see cref="UpdateUsage"/> of each job that holds a slot or waits for one.</summary>
    public IEnumerable<JobSlots> ReportedUsage => reportedUsageByJob.Values;

    /// <summary>A job under a limit is not armed ahead, because slots are granted at the due time.</summary>
    public bool HasConcurrencyLimit(JobDefinition job) => !Limits.GetLimitNames(job).IsEmpty;

    public ImmutableArray<string> GetLimitNames(JobDefinition job) => Limits.GetLimitNames(job);

    internal IEnumerable<AttemptId> GrantedAttempts => grantedSlotCounts.Keys;

    internal int CountGrantedSlots(AttemptId attempt) => grantedSlotCounts.GetValueOrDefault(attempt);

    /// <summary>When the attempt last had an eligible node and waited only for a slot, if ever.</summary>
    public DateTimeOffset? GetLastRequestTime(AttemptId attempt) =>
        waitsByJob.GetValueOrDefault(attempt.Execution.Job)?.GetLastRequestTime(attempt);

    /// <inheritdoc cref="SlotWaits.GetEnd"/>
    internal DateTimeOffset? GetEndOfWait(ExecutionId execution, DateTimeOffset now) =>
        waitsByJob.GetValueOrDefault(execution.Job)?.GetEnd(execution, now);

    public void GrantSlot(AttemptId attempt, int count = 1) => grantedSlotCounts[attempt] = count;

    /// <summary>Grants last for one planning round. An attempt that was not placed requests a slot again.</summary>
    public void ClearGrants() => grantedSlotCounts.Clear();

    /// <summary>Records and returns the job's slot usage. Returns null if it equals the last report.</summary>
    /// <param name="after">The job's current state, or null if it no longer exists.</param>
    /// <param name="isSuspended">Whether the job's placement is suspended, so it should request no slots. The same
    /// applies during a revocation.</param>
    public JobSlots? UpdateUsage(JobId id, JobState? after, PlanningContext context, bool isSuspended = false)
    {
        if (after?.HasAttemptInPhase(AttemptPhase.Unplaced) != true)
            waitsByJob.Remove(id);
        var slots = ComputeUsage(id, after, context);
        if (isSuspended || after is { IsRevoking: true })
            slots = slots with { WaitingRequests = [], LaterRequestCount = 0 };
        var isIdle = slots is { UsedSlots: 0, WaitingRequests.IsEmpty: true };
        if (
            reportedUsageByJob.TryGetValue(id, out var before)
                ? before.Equals(slots)
                : slots.LimitNames.IsEmpty || isIdle
        )
            return null;
        if (isIdle)
            reportedUsageByJob.Remove(id);
        else
            reportedUsageByJob[id] = slots;
        if (after is not null)
            waitsByJob.GetValueOrDefault(id)?.RemovePlaced(after);
        return slots;
    }

    private SlotWaits GetOrAddWaits(JobId job) =>
        waitsByJob.TryGetValue(job, out var waits) ? waits : waitsByJob[job] = new();

    private JobSlots ComputeUsage(JobId id, JobState? job, PlanningContext context)
    {
        if (job is null || Limits.GetLimitNames(job.Definition) is not { IsEmpty: false } names)
            return new JobSlots(id, [], 0, 0, []);
        var taken = 0;
        var nodeRequests = 0;
        var later = 0;
        var waiting = ImmutableArray.CreateBuilder<SlotRequest>();
        foreach (var open in job.Open)
        {
            taken += open.Attempts.PlacedCount;
            var left = open.Attempts.CountInPhase(AttemptPhase.Unplaced);
            foreach (var attempt in open.Attempts.Unplaced)
            {
                // An attempt requests no slot before its start time, because it would hold the slot without running.
                if (attempt.StartAt > context.Now)
                    break;
                var isBound = NodeGroups.IsBoundToNode(job, open, attempt.Id);
                if (isBound && nodeRequests == MaxNodeRequests)
                {
                    later += left;
                    break;
                }

                left--;
                if (OverlapRules.GetPlacementConstraint(job, context, open, attempt.Id).BlockingExecution is not null)
                {
                    GetOrAddWaits(id).RecordOverlapWait(attempt, context.Now);
                    continue;
                }

                if (PendingPlacement.CountSlotsNeeded(job, context, open, attempt) is not (> 0 and var weight))
                    continue;
                if (isBound)
                    nodeRequests++;
                GetOrAddWaits(id).RecordRequest(attempt, isBound, context.Now);
                waiting.Add(new SlotRequest(attempt.Id, attempt.StartAt, weight));
            }
        }

        return new JobSlots(id, names, job.Definition.Priority, taken, waiting.ToImmutable())
        {
            LaterRequestCount = later,
        };
    }
}
