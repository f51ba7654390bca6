namespace Dcron.Ui.Now;

/// <summary>Running, waiting and upcoming work: the first few of each, with totals.</summary>
/// <param name="RunningAttempts">Running attempts, longest first.</param>
/// <param name="WaitingAttempts">Attempts that should have started, longest wait first.</param>
/// <param name="NextDueTimes">The next due times. Each job appears once.</param>
/// <param name="JobsDueSoonCount">The number of jobs that are due within <see cref="Lookahead"/>.</param>
public sealed record CurrentActivity(
    ImmutableArray<ActiveAttemptRow> RunningAttempts,
    int RunningTotal,
    ImmutableArray<ActiveAttemptRow> WaitingAttempts,
    int WaitingTotal,
    ImmutableArray<DueTimeGroup> NextDueTimes,
    int JobsDueSoonCount
)
{
    public const int MaxShown = 8;
    public static readonly TimeSpan Lookahead = TimeSpan.FromHours(1);

    private static readonly AttemptState[] WaitingStates =
    [
        AttemptState.Waiting,
        AttemptState.Unplaced,
        AttemptState.Queued,
    ];

    /// <param name="ofDeletedJobs">Unfinished executions of deleted jobs.</param>
    public static CurrentActivity Create(
        IReadOnlyList<JobView> jobs,
        IEnumerable<ExecutionView> ofDeletedJobs,
        DateTimeOffset now
    )
    {
        var running = new List<ActiveAttemptRow>();
        var waiting = new List<ActiveAttemptRow>();
        var next = new List<(DateTimeOffset Due, JobId Job)>();
        foreach (var job in jobs)
        {
            foreach (var due in job.NextDueTimes)
            {
                if (due <= now)
                    continue;
                next.Add((due, job.Definition.Name));
                break;
            }
        }

        foreach (var execution in jobs.SelectMany(job => job.OpenExecutions).Concat(ofDeletedJobs))
        foreach (var attempt in execution.Attempts)
            if (attempt.State == AttemptState.Running)
                running.Add(new ActiveAttemptRow(execution.Id, attempt.Id, attempt.ActualOrPlannedStart, ""));
            // An overdue attempt also counts as waiting: it has reached its node, but has no slot there yet.
            else if (
                (execution.Id.Due <= now && WaitingStates.Contains(attempt.State))
                || ExecutionViews.IsOverdueToStart(attempt, now)
            )
                waiting.Add(new(execution.Id, attempt.Id, attempt.ActualOrPlannedStart, attempt.Reason));

        var together = next.GroupBy(n => n.Due, n => n.Job)
            .OrderBy(g => g.Key)
            .Take(MaxShown)
            .Select(g => new DueTimeGroup(g.Key, [.. g.Take(DueTimeGroup.MaxListedJobs)], g.Count()));
        var dueSoon = next.Count(one => one.Due <= now + Lookahead);
        return new(TakeOldest(running), running.Count, TakeOldest(waiting), waiting.Count, [.. together], dueSoon);
    }

    private static ImmutableArray<ActiveAttemptRow> TakeOldest(List<ActiveAttemptRow> attempts) =>
        [.. attempts.OrderBy(a => a.ActualOrPlannedStart).ThenBy(a => a.Execution.Job).Take(MaxShown)];
}

/// <param name="ActualOrPlannedStart">When the attempt started, or when a waiting attempt should have started.</param>
/// <param name="WaitReason">Why the attempt is waiting.</param>
public sealed record ActiveAttemptRow(
    ExecutionId Execution,
    AttemptId Attempt,
    DateTimeOffset ActualOrPlannedStart,
    string WaitReason
);

/// <param name="Jobs">The first few of the jobs that are due at this time.</param>
public sealed record DueTimeGroup(DateTimeOffset DueTime, ImmutableArray<JobId> Jobs, int JobCount)
{
    public const int MaxListedJobs = 3;
}
