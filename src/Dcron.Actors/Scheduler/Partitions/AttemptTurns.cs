namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The <see cref="Turns"/> that were sent to executors, so that an open execution shows the lateness that its
/// record will have. Not durable.</summary>
internal sealed class AttemptTurns(Partition partition)
{
    private readonly Dictionary<JobId, Dictionary<ExecutionId, Entry>> entriesByJob = [];

    /// <summary>Determines and remembers the turn of an attempt that is being armed.</summary>
    public DateTimeOffset? Assign(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt armed,
        bool hasWaited
    )
    {
        var waits = new KnownWaits(
            hasWaited && NodeGroups.IsBoundToNode(job, open, armed.Id),
            partition.RecentRunEnds.Find(job, armed.Id.Node),
            Find(open.Id)?.UpstreamEndedAt
        );
        var turn = Turns.GetTurn(job, context, open, armed, waits);
        if (turn is not null || partition.SlotState.HasConcurrencyLimit(job.Definition))
            FindOrAdd(open.Id).Turns[armed.Id] = turn ?? armed.StartAt;
        else
            Find(open.Id)?.Turns.Remove(armed.Id);
        return turn;
    }

    public DateTimeOffset? FindTurn(AttemptId id) =>
        Find(id.Execution)?.Turns.TryGetValue(id, out var turn) == true ? turn : null;

    /// <summary>After a failover, the end of a wait for a slot is known only from the attempt's placement.</summary>
    public DateTimeOffset GetExpectedStart(JobState job, OpenAttempt started)
    {
        if (FindTurn(started.Id) is { } turn)
            return turn;
        return partition.SlotState.HasConcurrencyLimit(job.Definition) && started.PlannedAt > started.StartAt
            ? started.PlannedAt.Value
            : started.StartAt;
    }

    /// <param name="job">The job before the event, which removes the join of a dependent execution.</param>
    public void Apply(JobState job, JobEvent e)
    {
        if (
            e is JobEvent.ExecutionPlanned { Trigger: Trigger.After, Execution: var id }
            && job.DependentInbox.FindJoin(id.Due, id.Suffix) is { } join
            && Turns.GetLateUpstreamEnd(join) is { } endedAt
        )
            FindOrAdd(id).UpstreamEndedAt = endedAt;
    }

    public void RemoveEnded(JobId name, JobState? job)
    {
        if (!entriesByJob.TryGetValue(name, out var entries))
            return;
        foreach (var id in entries.Keys)
            if (job?.FindOpenExecution(id) is null)
                entries.Remove(id);
        if (entries.Count == 0)
            entriesByJob.Remove(name);
    }

    private Entry? Find(ExecutionId id) => entriesByJob.GetValueOrDefault(id.Job)?.GetValueOrDefault(id);

    private Entry FindOrAdd(ExecutionId id)
    {
        if (!entriesByJob.TryGetValue(id.Job, out var entries))
            entriesByJob[id.Job] = entries = [];
        return entries.TryGetValue(id, out var entry) ? entry : entries[id] = new();
    }

    private sealed class Entry
    {
        public DateTimeOffset? UpstreamEndedAt { get; set; }

        public Dictionary<AttemptId, DateTimeOffset> Turns { get; } = [];
    }
}
