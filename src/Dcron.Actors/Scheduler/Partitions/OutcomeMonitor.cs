namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Applies <see cref="OutcomeCheck"/> to all jobs of a partition, and keeps the problems that persist. The delay
/// prevents false alarms from a failover, a clock jump or a report in flight. Not durable: a successor finds the
/// problems again.
/// </summary>
internal sealed class OutcomeMonitor(Partition partition) : IOutcomeContext
{
    private readonly StallTimes times = new(partition.Settings.StallAfter);

    // Most jobs are rarely due, and evaluating each schedule in each pass would keep an idle node busy.
    private readonly Dictionary<
        JobId,
        (DateTimeOffset Cursor, DateTimeOffset UpdatedAt, DateTimeOffset? Due)
    > firstDue = [];
    private Dictionary<JobId, DateTimeOffset> symptomSince = [];
    private Dictionary<JobId, JobProblem> problems = [];
    private bool wasFullPass;

    public DateTimeOffset Now { get; private set; }

    public DateTimeOffset Horizon => Now + partition.Settings.ArmAhead;

    public IReadOnlyCollection<JobId> Jobs => problems.Keys;

    /// <summary>As in <see cref="Core.Alerts.JobAlertFacts.IsSettled"/>.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Checks the job again, so that its view shows at once that a problem is resolved.</summary>
    public JobProblem? ProblemOf(JobState job, DateTimeOffset now)
    {
        if (!problems.ContainsKey(job.Name))
            return null;
        Now = now;
        return Check(job);
    }

    /// <summary>Returns all current misses, confirmed or not, as in <see cref="WorkSample.Misses"/>.</summary>
    public ImmutableArray<(string? Node, JobId Job, MissReason Reason)> Review(DateTimeOffset now)
    {
        Now = now;
        IsSettled = (now - partition.ActiveSince).Duration() >= 2 * times.StallAfter;
        if (firstDue.Count > 2 * partition.Jobs.Count)
            firstDue.Clear();
        var since = new Dictionary<JobId, DateTimeOffset>();
        var lasting = new Dictionary<JobId, JobProblem>();
        var misses = ImmutableArray.CreateBuilder<(string?, JobId, MissReason)>();
        // Scanning all jobs is memory-bound, so every second pass checks only known problems.
        wasFullPass = !wasFullPass;
        var jobs = wasFullPass
            ? partition.Jobs.GetPossiblyLate(now - times.LateThreshold, Horizon + times.LateThreshold)
            : symptomSince.Keys.Select(partition.Jobs.Find).OfType<JobState>();
        foreach (var job in jobs)
        {
            if (Check(job) is not { } problem)
                continue;
            var first = since[job.Name] = Instants.Earlier(symptomSince.GetValueOrDefault(job.Name, now), now);
            misses.Add((job.Definition.IsLocal ? job.Definition.Crontab!.Nodes[0] : null, job.Name, problem.Reason));
            if (now - first >= times.ConfirmationPeriod || problem.Reason == MissReason.LineInactive)
                lasting[job.Name] = problem;
        }

        foreach (var job in lasting.Keys.Union(problems.Keys))
            if (lasting.GetValueOrDefault(job) != problems.GetValueOrDefault(job))
                partition.Feed.MarkChanged(job);
        symptomSince = since;
        problems = lasting;
        return misses.DrainToImmutable();
    }

    public DateTimeOffset? FirstUnsettled(JobState job)
    {
        if (
            firstDue.TryGetValue(job.Name, out var known)
            && (known.Cursor, known.UpdatedAt) == (job.Cursor, job.UpdatedAt)
            && !(known.Due <= Now)
        )
            return known.Due;
        var due = job.Definition.IsLocal ? job.Definition.NextDue(job.Cursor) : job.NextDue;
        firstDue[job.Name] = (job.Cursor, job.UpdatedAt, due);
        return due;
    }

    public DateTimeOffset? FindStartTime(AttemptId attempt) =>
        partition.Started.TryGetValue(attempt, out var at) ? at : null;

    public bool IsWorking(string node) => Targeting.Find(partition.Nodes.Eligible, node) is not null;

    public bool IsInQueue(string node, SlotPool pool, DateTimeOffset ready) =>
        partition.Sampler.IsInQueue(node, pool, ready);

    public bool HasConcurrencyLimit(JobDefinition job) => partition.Slots.IsLimited(job);

    public TimeSpan NodeGrace(JobState job) =>
        partition.Nodes.Eligible.Any(node => Targeting.Matches(job.Definition.EffectiveTarget, node))
            ? TimeSpan.Zero
            : partition.Settings.NoNodeGrace;

    public string? WhyInactive(JobState job) => partition.Crontabs.WhyInactive(job.Definition);

    public DateTimeOffset? SuspendedUntil(string node) => partition.Crontabs.Find(node)?.SuspendedUntil;

    public string WhyWaiting(JobState job, OpenExecution open, OpenAttempt attempt) =>
        StoredReason.Display(JobViews.ForAttempt(job, open, attempt, partition, Now).Reason);

    // Quarantined jobs have their own finding, and their schedule may throw.
    private JobProblem? Check(JobState job)
    {
        try
        {
            return partition.Quarantine.FaultOf(job.Name) is null
                ? OutcomeCheck.Find(job, this, times.LateThreshold)
                : null;
        }
        catch (Exception e)
        {
            return new JobProblem(MissReason.Unclassified, $"its due times cannot be checked: {e.Message}");
        }
    }
}
