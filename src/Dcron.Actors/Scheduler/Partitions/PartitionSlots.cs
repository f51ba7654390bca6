namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies slot grants and concurrency limits, and reports the changes in slot usage after each
/// <see cref="PartitionRound"/>.</summary>
internal sealed class PartitionSlots(SlotLimits limits, JobTable jobs, Quarantine quarantine, JobFeed feed)
{
    // These three fields are reset in each PartitionRound.
    private readonly List<JobSlots> slotUsageChanges = [];
    private long lastAppliedGrantNumber;
    private bool needsFullReport;

    public SlotState State { get; } = new(limits);

    public void BeginRound()
    {
        slotUsageChanges.Clear();
        lastAppliedGrantNumber = 0;
        needsFullReport = false;
    }

    /// <summary>Builds the slot usage report of the current <see cref="PartitionRound"/>. Null if there is nothing to
    /// report.</summary>
    public SlotsReported? BuildReport(int partition, long startSequenceNr)
    {
        if (needsFullReport)
            return new(partition, startSequenceNr, lastAppliedGrantNumber, [.. State.ReportedUsage])
            {
                Limits = State.Limits,
            };
        if (slotUsageChanges.Count > 0 || lastAppliedGrantNumber > 0)
            return new(partition, StartSequenceNr: null, lastAppliedGrantNumber, [.. slotUsageChanges])
            {
                Limits = State.Limits,
            };
        return null;
    }

    public void UpdateJobUsage(JobId id, JobState? after, PlanningContext context)
    {
        if (!State.HasLimitsOrUsage)
            return;
        var isSuspended = quarantine.GetQuarantineReason(id) is not null;
        if (State.UpdateUsage(id, after, context, isSuspended: isSuspended) is { } changed)
            slotUsageChanges.Add(changed);
    }

    /// <summary>Places the attempts that were granted a slot. Those that cannot be placed wait again.</summary>
    public void HandleSlotsGranted(PartitionRound round, SlotsGranted granted)
    {
        lastAppliedGrantNumber = granted.LastGrantNumber;
        var requests = granted.Entries.Where(CoversCurrentLimits).Select(entry => entry.Request).ToList();
        foreach (var request in requests)
            State.GrantSlot(request.Attempt, request.SlotCount);
        round.PlanDueJobs(requests.Select(request => request.Attempt.Execution.Job).Distinct().ToList());
        State.ClearGrants();
    }

    // An edit may have changed the job's labels since it requested the slot.
    private bool CoversCurrentLimits(SlotQueue.QueueEntry entry) =>
        jobs.Find(entry.Request.Attempt.Execution.Job) is { } job
        && State.GetLimitNames(job.Definition).All(entry.LimitNames.Contains);

    public void HandleLimitsChanged(PartitionRound round, LimitsChanged changed)
    {
        var before = State.Limits;
        var after = changed.Limits;
        if (ReferenceEquals(before, after))
            return;
        State.Limits = after;
        // Grant numbers start again in the scheduler's new queue.
        lastAppliedGrantNumber = 0;
        needsFullReport = true;
        var affected = jobs.AllJobs.Where(job =>
            !before.GetLimitNames(job.Definition).SequenceEqual(after.GetLimitNames(job.Definition))
        );
        foreach (var job in affected.ToList())
        {
            jobs.LeaveFastPath(job.Name);
            feed.MarkChanged(job.Name);
            var earlierNames = before.GetLimitNames(job.Definition);
            round.ApplyRuleToJob(job.Name, decision => AttemptResultRules.HandleLimitsChanged(decision, earlierNames));
        }
    }
}
