namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies <see cref="OutcomeCheck"/> to all jobs of a partition, and keeps the problems that persist. The
/// delay prevents false alarms from a failover, a clock jump or a report in flight. Not durable: a successor finds the
/// problems again.</summary>
internal sealed class OutcomeMonitor(Partition partition) : IOutcomeContext
{
    private readonly StallThresholds stallThresholds = new(partition.Settings.StallThreshold);

    // Caches each job's next due time. Most jobs are rarely due, and evaluating every schedule in every pass would keep
    // an idle node busy.
    private readonly Dictionary<JobId, (long CursorTicks, long UpdatedTicks, CompactInstant Due)> firstDueTimeCache =
    [];
    private Dictionary<JobId, DateTimeOffset> problemFirstSeenAt = [];
    private Dictionary<JobId, JobProblem> confirmedProblems = [];
    private readonly HashSet<JobId> jobsWithEarlyFailures = [];
    private HashSet<(JobId Job, bool Missed, bool Failed)> jobsWithRetiredNodes = [];
    private bool wasFullScan;

    public DateTimeOffset Now { get; private set; }

    public DateTimeOffset PlanningHorizon => Now + partition.Settings.ArmAhead;

    public IReadOnlyCollection<JobId> JobsWithProblems => confirmedProblems.Keys;

    /// <summary>See <see cref="EarlyFailures"/>.</summary>
    public IReadOnlyCollection<JobId> JobsWithEarlyFailures => jobsWithEarlyFailures;

    /// <summary>False shortly after a failover, when an ongoing problem may not have been detected yet. See
    /// <see cref="JobAlertFacts.IsProblemDetectionComplete"/>.</summary>
    public bool IsWarmUpOver { get; private set; }

    /// <summary>Checks the job again, so that its view shows at once that a problem is resolved.</summary>
    public JobProblem? GetCurrentProblem(JobState job, DateTimeOffset now)
    {
        if (!confirmedProblems.ContainsKey(job.Name))
            return null;
        Now = now;
        return DetectProblem(job);
    }

    /// <summary>A hung run is detected at once, as soon as its node has reported to this scheduler.</summary>
    public bool IsHangRuledOutDuringWarmUp(JobState job, DateTimeOffset now)
    {
        if (IsWarmUpOver)
            return false;
        Now = now;
        var placed = job
            .Open.SelectMany(open => open.Attempts)
            .Where(one => one.Phase is AttemptPhase.Armed or AttemptPhase.Revoking);
        var nodes = partition.Nodes;
        return placed.All(one => nodes.ContainsProcess(one.On) || nodes.HasSuccessor(one.On))
            && DetectProblem(job) is null;
    }

    /// <summary>Returns all current misses, confirmed or not, as in <see cref="WorkSample.MissedRuns"/>.</summary>
    public ImmutableArray<(string? Node, JobId Job, MissReason Reason)> ScanForMisses(DateTimeOffset now)
    {
        Now = now;
        IsWarmUpOver = (now - partition.ActiveSince).Duration() >= 2 * stallThresholds.StallAfter;
        if (firstDueTimeCache.Count > 2 * partition.Jobs.Count)
            firstDueTimeCache.Clear();
        if (partition.SlotState.HasLimitsOrUsage)
            RecordSlotHolders();
        var since = new Dictionary<JobId, DateTimeOffset>();
        var lasting = new Dictionary<JobId, JobProblem>();
        var misses = ImmutableArray.CreateBuilder<(string?, JobId, MissReason)>();
        // Scanning all jobs is memory-bound, so every second pass checks only known problems.
        wasFullScan = !wasFullScan;
        var late = stallThresholds.LateThreshold;
        var jobs = wasFullScan
            ? partition.Jobs.GetPossiblyLateJobs(now - late, PlanningHorizon + late)
            : problemFirstSeenAt.Keys.Select(partition.Jobs.Find).OfType<JobState>();
        List<JobState> groupJobs = [];
        foreach (var job in jobs)
        {
            if (job.Definition.Target.Nodes is null)
                groupJobs.Add(job);
            if (DetectProblem(job) is not { } problem)
                continue;
            var first = since[job.Name] = Instants.Earlier(problemFirstSeenAt.GetValueOrDefault(job.Name, now), now);
            misses.Add((job.Definition.IsLocal ? job.Definition.Crontab!.Nodes[0] : null, job.Name, problem.Reason));
            if (now - first >= stallThresholds.ConfirmationPeriod || problem.Reason == MissReason.LineInactive)
                lasting[job.Name] = problem;
        }

        if (wasFullScan)
            ScanGroupJobs(groupJobs);
        foreach (var job in lasting.Keys.Union(confirmedProblems.Keys))
            if (lasting.GetValueOrDefault(job) != confirmedProblems.GetValueOrDefault(job))
                partition.JobFeed.MarkChanged(job);
        problemFirstSeenAt = since;
        confirmedProblems = lasting;
        return misses.DrainToImmutable();
    }

    public bool AreFailedNodesSettled(JobState job) =>
        job.Definition.Target.Nodes is null && RepairedNodes.CoverAllFailures(job, CreateDepartureCheck(job));

    public bool AreMissedNodesRetired(JobState job) =>
        job.NodesToRepair is { Missed: [_, ..] missed } && missed.All(CreateDepartureCheck(job));

    public void ClearDueTimes() => firstDueTimeCache.Clear();

    public DateTimeOffset? GetFirstDueTimeAfterCursor(JobState job)
    {
        if (
            firstDueTimeCache.TryGetValue(job.Name, out var known)
            && (known.CursorTicks, known.UpdatedTicks) == (job.Cursor.UtcTicks, job.UpdatedAt.UtcTicks)
            && !(known.Due.Value <= Now)
        )
            return known.Due.Value;
        var due = job.Definition.IsLocal ? job.Definition.NextDue(job.Cursor) : job.NextDue;
        firstDueTimeCache[job.Name] = (job.Cursor.UtcTicks, job.UpdatedAt.UtcTicks, new(due));
        return due;
    }

    public DateTimeOffset? FindStartTime(AttemptId attempt) =>
        partition.AttemptStartTimes.TryGetValue(attempt, out var at) ? at : null;

    public bool IsNodeActive(string node) => Targeting.FindNode(partition.Nodes.EligibleNodes, node) is not null;

    public bool IsInProgressingQueue(string node, SlotPool pool, DateTimeOffset ready) =>
        partition.WorkSampler.IsInProgressingQueue(node, pool, ready);

    public bool HasConcurrencyLimit(JobDefinition job) => partition.SlotState.HasConcurrencyLimit(job);

    // A run that became due later has overtaken the waiting one, so its start is no progress.
    public DateTimeOffset? GetSlotDeadline(JobDefinition job, DateTimeOffset ready) =>
        partition
            .SlotState.GetLimitNames(job)
            .Min(limit => FindSlotHolder(limit, FindSlotHolder(limit, isLatest: true)?.Due <= ready)?.Deadline);

    public TimeSpan GetMaxWaitForEligibleNode(JobState job) =>
        Targeting.GetEligibleNodes(job.Definition.EffectiveTarget, partition.Nodes.EligibleNodes).Count > 0
            ? TimeSpan.Zero
            : partition.Settings.NoEligibleNodeGrace;

    public string? GetInactiveLineReason(JobState job) => partition.Crontabs.GetInactiveReason(job.Definition);

    public DateTimeOffset? GetClockSuspensionEnd(string node) => partition.Crontabs.FindNode(node)?.SuspendedUntil;

    public string GetWaitReason(JobState job, OpenExecution open, OpenAttempt attempt) =>
        StoredReason.ToDisplayText(JobViews.CreateAttemptView(job, open, attempt, partition, Now).Reason);

    public bool IsStartInDoubt(JobState job, OpenExecution open, OpenAttempt attempt) =>
        ExecutionViews.IsStartInDoubt(JobViews.CreateAttemptView(job, open, attempt, partition, Now));

    // A separate method, so that the views of other jobs do not allocate its closure.
    private Func<string, bool> CreateDepartureCheck(JobState job) =>
        node => partition.ExpectedNodes.HasLeftTarget(job, node);

    // Neither condition begins with an event of the job.
    private void ScanGroupJobs(List<JobState> jobs)
    {
        jobsWithEarlyFailures.Clear();
        jobsWithEarlyFailures.UnionWith(
            jobs.Where(job => !EarlyFailures.Find(job, Now).IsEmpty).Select(job => job.Name)
        );

        var changed = jobsWithRetiredNodes;
        jobsWithRetiredNodes =
        [
            .. jobs.Where(job => job.NodesToRepair is not null)
                .Select(job => (job.Name, AreMissedNodesRetired(job), AreFailedNodesSettled(job))),
        ];
        changed.SymmetricExceptWith(jobsWithRetiredNodes);
        foreach (var (job, _, _) in changed)
            partition.JobFeed.MarkChanged(job);
    }

    private SlotHolder? FindSlotHolder(string limit, bool isLatest) =>
        partition.Options.SlotHolders.TryGetValue((limit, isLatest), out var holder)
        && (Now - holder.SeenAt).Duration() <= stallThresholds.StallAfter
            ? holder
            : null;

    private void RecordSlotHolders()
    {
        foreach (var (attempt, at) in partition.AttemptStartTimes)
            if (partition.Jobs.Find(attempt.Execution.Job) is { } job)
                foreach (var limit in partition.SlotState.GetLimitNames(job.Definition))
                    Record(limit, new(attempt.Execution.Due, at, at + WaitRules.GetMaxStandstill(job), Now));

        void Record(string limit, SlotHolder holder)
        {
            if (!(FindSlotHolder(limit, isLatest: true)?.StartedAt > holder.StartedAt))
                partition.Options.SlotHolders[(limit, true)] = holder;
            if (!(FindSlotHolder(limit, isLatest: false)?.Deadline < holder.Deadline))
                partition.Options.SlotHolders[(limit, false)] = holder;
        }
    }

    // Quarantined jobs have their own finding, and their schedule may throw.
    private JobProblem? DetectProblem(JobState job)
    {
        try
        {
            return partition.Quarantine.GetQuarantineReason(job.Name) is null
                ? OutcomeCheck.FindProblem(job, this, stallThresholds.LateThreshold)
                : null;
        }
        catch (Exception e)
        {
            return new JobProblem(MissReason.Unclassified, $"its due times cannot be checked: {e.Message}");
        }
    }
}
