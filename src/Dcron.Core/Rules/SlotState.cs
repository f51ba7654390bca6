using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>
/// A partition's view of concurrency slots. It need not be durable: placed attempts imply used slots, and waiting
/// attempts request theirs again.
/// </summary>
public sealed class SlotState(SlotLimits limits)
{
    private readonly HashSet<AttemptId> granted = [];
    private readonly Dictionary<AttemptId, DateTimeOffset> asked = [];
    private readonly Dictionary<JobId, JobSlots> reported = [];

    /// <summary>After a change, call <see cref="UpdateUsage"/> for each job whose limits differ.</summary>
    public SlotLimits Limits { get; set; } = limits;

    /// <summary>False if no limit is set and no job is still counted under a removed limit.</summary>
    public bool IsInUse => Limits.Cluster > 0 || !Limits.Labels.IsEmpty || reported.Count > 0;

    /// <summary>The latest <see cref="UpdateUsage"/> of each job that holds a slot or waits for one.</summary>
    public IEnumerable<JobSlots> Reported => reported.Values;

    /// <summary>A job under a limit is not armed ahead, because slots are granted at the due time.</summary>
    public bool IsLimited(JobDefinition job) => !Limits.GetLimitNames(job).IsEmpty;

    public ImmutableArray<string> LimitsOf(JobDefinition job) => Limits.GetLimitNames(job);

    public bool IsGranted(AttemptId attempt) => granted.Contains(attempt);

    /// <summary>
    /// When the attempt last had an eligible node and waited only for a slot, or null if it never did.
    /// </summary>
    public DateTimeOffset? GetLastRequestTime(AttemptId attempt) => asked.TryGetValue(attempt, out var at) ? at : null;

    public void Grant(AttemptId attempt) => granted.Add(attempt);

    /// <summary>Grants last for one planning round. An attempt that was not placed requests a slot again.</summary>
    public void ClearGrants() => granted.Clear();

    /// <summary>
    /// Records and returns the job's slot usage if it differs from the last report, or else returns null.
    /// </summary>
    /// <param name="after">The job's current state, or null if it no longer exists.</param>
    /// <param name="isSuspended">Whether the job's placement is suspended, so it should request no slots. The same
    /// applies during a revocation.</param>
    public JobSlots? UpdateUsage(JobId id, JobState? after, PlanningContext context, bool isSuspended = false)
    {
        var slots = ComputeUsage(id, after, context);
        if (isSuspended || after is { IsRevoking: true })
            slots = slots with { Waiting = [] };
        if (
            reported.TryGetValue(id, out var before)
                ? before.Equals(slots)
                : slots.Limits.IsEmpty || slots is { Taken: 0, Waiting.IsEmpty: true }
        )
            return null;
        if (slots is { Taken: 0, Waiting.IsEmpty: true })
            reported.Remove(id);
        else
            reported[id] = slots;
        foreach (var request in before?.Waiting ?? [])
            if (!IsUnplaced(after, request.Attempt))
                asked.Remove(request.Attempt);
        return slots;
    }

    private static bool IsUnplaced(JobState? job, AttemptId id) =>
        job?.Find(id.Execution)?.Attempts.Any(a => a.Id == id && a.Phase == AttemptPhase.Unplaced) == true;

    private JobSlots ComputeUsage(JobId id, JobState? job, PlanningContext context)
    {
        if (job is null || Limits.GetLimitNames(job.Definition) is not { IsEmpty: false } names)
            return new JobSlots(id, [], 0, 0, []);
        var taken = 0;
        var waiting = ImmutableArray.CreateBuilder<SlotRequest>();
        foreach (var open in job.Open)
        {
            foreach (var attempt in open.Attempts)
            {
                if (attempt.Phase is AttemptPhase.Armed or AttemptPhase.Revoking)
                    taken++;
                // Before its start time, the attempt would hold a slot without running.
                if (attempt.Phase != AttemptPhase.Unplaced || attempt.StartAt > context.Now)
                    continue;
                if (OverlapRules.GetPlacementConstraint(job, context, open, attempt.Id).WaitsFor is not null)
                    continue;
                if (PendingPlacement.CountAttemptsWhenPlaced(job, context, open, attempt) is not (> 0 and var weight))
                    continue;
                asked[attempt.Id] = context.Now;
                waiting.Add(new SlotRequest(attempt.Id, attempt.StartAt, weight));
            }
        }

        return new JobSlots(id, names, job.Definition.Priority, taken, waiting.ToImmutable());
    }
}
