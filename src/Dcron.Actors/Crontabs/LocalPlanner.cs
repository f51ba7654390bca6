using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Crontabs;

/// <summary>Plans a node's per-node crontab lines with its own partition, so they follow the same rules as all jobs. It
/// arms nothing ahead, because there is no failover to bridge. It uses no clock or I/O, and is not
/// thread-safe.</summary>
internal sealed class LocalPlanner
{
    private const string NodeWasDownReason = "its node was not running";

    private readonly Partition partition;
    private readonly Dictionary<JobId, DateTimeOffset> lastResultTimeByJob = [];
    private readonly string bootId;
    private readonly string savedBootId;
    private readonly DateTimeOffset? savedAt;

    // Lines that the scheduler does not know yet. The scheduler's orders must not clear the pauses that these lines
    // inherited in a rename, or regained when they were put back.
    private readonly HashSet<JobId> jobsUnknownToScheduler = [];
    private readonly HashSet<ExecutionId> acceptedManualRuns;
    private readonly DateTimeOffset? startedWithoutStateAt;
    private readonly HashSet<ExecutionId> openInOutdatedState;
    private ImmutableArray<DeclaredLine> onceLines;

    // Attempts that were open in an outdated saved state. The start ledger may be outdated too, so it cannot prove that
    // they never started.
    private List<AttemptId> inDoubtAttempts = [];
    private bool hasReceivedScan;
    private bool isStopping;

    /// <param name="saved">The saved state, or null to start all lines from now.</param>
    public LocalPlanner(
        DcronSettings settings,
        LocalState? saved,
        string boot,
        DateTimeOffset clock,
        ILoggingAdapter log
    )
    {
        var own = settings with
        {
            ArmAhead = TimeSpan.Zero,
            // The local executor always starts eventually, so wait for it indefinitely. An @reboot line then still runs
            // if the boot is slow or the clock is changed meanwhile.
            NoEligibleNodeGrace = TimeSpan.FromDays(100 * 365),
            UnconfirmedAttemptGrace = TimeSpan.Zero,
            ConcurrencyLimits = SlotLimits.None,
            RunawayProtection = RunawayLimits.Disabled,
            AcceptsLinkedExecutors = false,
        };
        bootId = boot;
        savedBootId = saved?.Boot ?? boot;
        savedAt = saved?.Cursor;
        DuplicateLines = saved?.Duplicates ?? [];
        onceLines = saved?.OnceLines ?? [];
        acceptedManualRuns = [.. saved?.ManualRuns ?? []];
        if (saved is null or { Boot: LocalState.OutdatedBootId })
            startedWithoutStateAt = clock;
        Now = Instants.Later(clock, saved?.Cursor ?? clock);
        partition = new Partition(own, log);
        partition.Recover(new PartitionSnapshot(saved?.Jobs ?? [], [], []) { DeletedJobs = saved?.Removed ?? [] });
        partition.BeginTerm(Now);
        if (savedBootId == LocalState.OutdatedBootId)
            inDoubtAttempts =
            [
                .. saved!.Jobs.SelectMany(job => job.Open).SelectMany(o => o.Attempts).Select(a => a.Id),
            ];
        openInOutdatedState = [.. inDoubtAttempts.Select(id => id.Execution)];
    }

    /// <summary>The time of the last <see cref="RunRound"/>. It does not follow the clock backwards, except on a clock
    /// reset.</summary>
    public DateTimeOffset Now { get; private set; }

    public bool IsClockSetBack { get; private set; }

    public ImmutableArray<InactiveLine> InactiveLines { get; private set; } = [];

    public DateTimeOffset? NextWakeAt => partition.DueQueue.NextWakeAt;

    public ImmutableArray<DuplicateLine> DuplicateLines { get; private set; }

    /// <summary>Has no earlier commands, so that a password goes when it is removed from its line.</summary>
    public LocalState State =>
        new(
            Now,
            inDoubtAttempts.Count > 0 ? LocalState.OutdatedBootId : bootId,
            [.. partition.Jobs.Snapshot().Select(job => job with { EarlierDefinitions = [] })],
            DuplicateLines,
            [
                .. partition
                    .DeletedJobs.Snapshot(Now)
                    .Where(job => job.Pause is not null)
                    .Select(job => job.WithOnlyLabels()),
            ]
        )
        {
            OnceLines = onceLines,
            ManualRuns = [.. acceptedManualRuns],
        };

    public ImmutableArray<JobId> PausedJobs =>
        [.. partition.Jobs.AllJobs.Where(job => job is { Pause: not null, IsRevoking: false }).Select(job => job.Name)];

    public IEnumerable<LocalRun> UnfinishedRuns =>
        partition
            .Jobs.AllJobs.SelectMany(job => job.Open)
            .Select(open => new LocalRun(
                open,
                partition.AttemptStartTimes.TryGetValue(open.Attempts[^1].Id, out var at) ? at : null,
                FinalOutcome: null
            ))
            .Select(MarkIfOutdated);

    public ImmutableArray<AttemptView> UnfinishedAttempts =>
        [
            .. partition
                .Jobs.GetJobsWithOpenExecutions(DateTimeOffset.MaxValue)
                .SelectMany(job => JobViews.CreateOpenExecutionViews(job, partition, Now))
                .SelectMany(open => open.Attempts)
                .Where(one => one.Result is null),
        ];

    public IEnumerable<string> QuarantineMessages =>
        partition.Quarantine.Jobs.Select(id =>
            $"The job {id} cannot be planned: {StoredReason.ToDisplayText(partition.Quarantine.GetQuarantineReason(id)!)}"
        );

    /// <param name="reportedSince">The time of the oldest unreported result.</param>
    public ImmutableArray<DeclaredLine> BuildLineDeclarations(DateTimeOffset reportedSince)
    {
        jobsUnknownToScheduler.Clear();
        var local = partition.Jobs.AllJobs.Where(job => !job.Deleted).Select(Declare);
        return [.. local, .. onceLines.ExceptBy(InactiveLines.Select(line => line.Job), line => line.Job.Name)];

        DeclaredLine Declare(JobState job)
        {
            var since = Instants.Later(job.CreatedAt, Instants.Earlier(job.Cursor, reportedSince));
            return new(WithIsLocal(job.Definition, true), since, job.Pause);
        }
    }

    /// <summary>Call about once a second. The first call must include a scan, because the crontabs may have changed
    /// while the node was down.</summary>
    /// <param name="messages">Scans, the scheduler's orders, and the local executor link's messages to the
    /// partition.</param>
    public LocalRound RunRound(IReadOnlyList<object> messages, DateTimeOffset clock)
    {
        var jump = clock - Now;
        var duplicates = DuplicateLines;
        var once = onceLines;
        var isFirst = !hasReceivedScan;
        var resets =
            ClockResets.IsTooFarAhead(Now, clock)
            && messages.Any(message => message is CrontabOrders { ResetsClock: true });
        Now = resets ? clock : Instants.Later(Now, clock);
        IsClockSetBack = ClockResets.IsTooFarAhead(Now, clock);
        var round = new PartitionRound(partition, Now);
        if (resets)
            RewindAfterClockReset(round);
        if (!isFirst && jump > MisfirePolicy.MisfireThreshold)
            ApplyToAllJobs(round, decision => CatchUpAfterClockJump(decision, jump));
        isStopping |= messages.Any(message => message is NodeLeaving);
        foreach (var message in messages)
        {
            switch (message)
            {
                case WatchedCrontabs scan:
                    HandleScan(round, scan);
                    break;
                case CrontabOrders orders:
                    HandleOrders(round, orders);
                    break;
                case NodeReady ready:
                    HandleNodeReady(round, ready);
                    break;
                default:
                    round.TryHandleMessage(message);
                    break;
            }
        }

        round.ProcessNodeWaits();
        var due = partition.DueQueue.TakeDueJobs(Now);
        if (!isStopping)
            round.PlanDueJobs(due);
        else
            foreach (var id in due)
                round.ApplyRuleToJob(id, decision => Planning.PlanDueTimes(decision, "its node was stopping"));
        var linesChanged = !duplicates.SequenceEqual(DuplicateLines) || !once.SequenceEqual(onceLines);
        var hasChanged = isFirst || resets || round.Events.Count > 0 || linesChanged;
        return new LocalRound(round, TakeResults(round), hasChanged);
    }

    // Sets IsLocal, which stops the scheduler from planning a per-node line. The local partition gets the line without
    // the flag, so that it plans it as an ordinary job.
    private static JobDefinition WithIsLocal(JobDefinition job, bool isLocal) =>
        job with
        {
            Crontab = job.Crontab! with { IsLocal = isLocal },
        };

    private static void CatchUpAfterClockJump(Decision decision, TimeSpan jump)
    {
        const string cause = "its machine was suspended, or its clock jumped forward";
        LocalJobs.CatchUpAfterClockJump(decision, jump, cause);
        Planning.PlanDueTimes(decision, cause);
    }

    private void HandleScan(PartitionRound round, WatchedCrontabs scan)
    {
        // apt stops cron some time before it starts the node. An outdated state cannot prove that this node has not
        // caught up already.
        var catchesUp = !hasReceivedScan && savedBootId != LocalState.OutdatedBootId;
        var inChargeSince = catchesUp ? Instants.Earlier(scan.CronStoppedAt ?? Now, Now) : Now;
        var followsSwap = inChargeSince < Now;
        var mayHaveRunMeanwhile = scan.HasCronDaemonRunSinceLastLock || (!hasReceivedScan && !catchesUp);
        var lines = scan.Lines.Select(line => line.SanitizedJob).ToLookup(job => job.IsLocal);
        // The due times of a swap are planned last, because the saved lines may have been edited under cron.
        if (followsSwap)
            foreach (var job in partition.Jobs.Snapshot())
                round.ApplyRuleWithoutPlanning(job.Name, HandleDowntime);
        else if (!hasReceivedScan)
            ApplyToAllJobs(round, HandleDowntime);
        hasReceivedScan = true;
        var inherited = FindInheritedPauses([.. lines[true], .. lines[false]], scan.InactiveLines);
        var known = onceLines.ToDictionary(line => line.Job.Name);
        InactiveLines = scan.InactiveLines;
        var inactiveJobs = InactiveLines.Select(line => line.Job).ToList();
        onceLines = [.. lines[false].Select(ToOnceLine), .. onceLines.IntersectBy(inactiveJobs, line => line.Job.Name)];
        var added = lines[true].Select(job => job.Name).Where(id => partition.Jobs.Find(id) is not { Deleted: false });
        jobsUnknownToScheduler.UnionWith(inherited.Keys.Concat(added));
        var scannedJobs = lines[true].Select(job => job.Name).Concat(inactiveJobs);
        var gone = partition.Jobs.AllJobs.Select(job => job.Name).Except(scannedJobs).ToList();
        foreach (var id in lastResultTimeByJob.Keys.Where(id => partition.Jobs.Find(id) is null))
            lastResultTimeByJob.Remove(id);
        foreach (var id in gone)
            round.DeleteJob(id);
        foreach (var job in lines[true])
        {
            // The node may have run the line of a file that cron does not read, even after cron stopped.
            var planned = followsSwap ? partition.Jobs.Find(job.Name)?.Cursor : null;
            var since = Instants.Later(inChargeSince, planned ?? inChargeSince);
            round.SaveCrontabLineJob(WithIsLocal(job, false), since, inherited.GetValueOrDefault(job.Name));
        }
        if (followsSwap)
            ApplyToAllJobs(round, decision =>
            {
                CronSwaps.CatchUp(decision, inChargeSince);
                Planning.PlanDueTimes(decision, NodeWasDownReason);
            });
        foreach (var id in scan.RebootJobsToStart)
            round.RunRebootJob(id);

        void HandleDowntime(Decision decision) => HandleMissedDueTimes(decision, scan, inChargeSince);

        DeclaredLine ToOnceLine(JobDefinition job)
        {
            var line = known.GetValueOrDefault(job.Name) ?? new(job, Now, inherited.GetValueOrDefault(job.Name));
            if (followsSwap)
                return new(job, inChargeSince, line.Pause) { IsSinceCronStopped = true };
            // The due times of a new schedule were not missed in the swap.
            var isStillOwed = line.IsSinceCronStopped && !mayHaveRunMeanwhile && line.Job.Schedule.Equals(job.Schedule);
            return new(job, line.Since, line.Pause) { IsSinceCronStopped = isStillOwed };
        }
    }

    /// <summary>Returns the pauses of renamed lines, keyed by their new job names.</summary>
    private Dictionary<JobId, Pause> FindInheritedPauses(
        List<JobDefinition> lines,
        ImmutableArray<InactiveLine> inactive
    )
    {
        var before = partition
            .Jobs.AllJobs.Where(job => !job.Deleted)
            .Select(job => new DeclaredLine(job.Definition, Now, job.Pause))
            .Concat(onceLines)
            .ToDictionary(line => line.Job.Name);
        var scannedJobs = lines.Select(job => job.Name).Concat(inactive.Select(line => line.Job));
        var removed = before.Keys.Except(scannedJobs).Select(id => before[id].Job);
        return RenamedLines
            .MapToPreviousJobs(removed, lines.Where(job => !before.ContainsKey(job.Name)))
            .Where(pair => before[pair.Value].Pause is not null)
            .ToDictionary(pair => pair.Key, pair => before[pair.Value].Pause!);
    }

    private void HandleMissedDueTimes(Decision decision, WatchedCrontabs scan, DateTimeOffset inChargeSince)
    {
        if (savedBootId != LocalState.OutdatedBootId)
            CronSwaps.SkipExpiredCatchUps(decision, hasRebooted: savedBootId != bootId, NodeWasDownReason);
        // A reboot also removes the lock file, so after one only a trace of cron counts.
        var hasTrace = scan.CronStoppedAt is not null || scan.CronRanUntil > savedAt;
        var cronHasRun = scan.HasCronDaemonRunSinceLastLock && (savedBootId == bootId || hasTrace);
        if (cronHasRun && decision.State is { } job && scan.IsReadByCron(job.Definition))
            LocalJobs.SkipOverdueDueTimes(decision, StoredReason.CronWasInCharge, inChargeSince);
        else if (savedBootId == LocalState.OutdatedBootId)
            LocalJobs.SkipUnrecordedDueTimes(decision);
        else if (savedBootId != bootId)
            LocalJobs.SkipOverdueDueTimes(decision, NodeWasDownReason);
        else
            Planning.PlanDueTimes(decision, NodeWasDownReason);
    }

    private void HandleOrders(PartitionRound round, CrontabOrders orders)
    {
        var pauses = orders.Pauses.DistinctBy(line => line.Job).ToDictionary(line => line.Job, line => line.Pause);
        bool NeedsSync(JobState job) =>
            (job.Pause is not null && !jobsUnknownToScheduler.Contains(job.Name)) || pauses.ContainsKey(job.Name);
        foreach (var id in partition.Jobs.AllJobs.Where(NeedsSync).Select(job => job.Name).ToList())
            round.ApplyRuleToJob(id, decision => LocalJobs.SyncPauseFromMirror(decision, pauses.GetValueOrDefault(id)));
        // The scheduler now has the line's job. If it loses that job, the new one must not catch up again.
        DeclaredLine Sync(DeclaredLine line) =>
            line with
            {
                Pause = pauses.GetValueOrDefault(line.Job.Name),
                IsSinceCronStopped = false,
            };
        onceLines = [.. onceLines.Select(line => jobsUnknownToScheduler.Contains(line.Job.Name) ? line : Sync(line))];
        acceptedManualRuns.RemoveWhere(id =>
            Now - id.Due > MisfirePolicy.MisfireThreshold && !orders.Executions.Any(wanted => wanted.Id == id)
        );
        // Apply kill orders immediately, but ignore requests to run until the executor is ready. The scheduler resends
        // them.
        foreach (var wanted in orders.Executions)
            if (wanted.KillReason is not null || partition.Nodes.EligibleNodes.Count > 0)
                SyncExecution(round, wanted);
        if (!orders.IsProvisional)
            DuplicateLines = orders.Duplicates;
    }

    private void SyncExecution(PartitionRound round, OpenExecution wanted)
    {
        var id = wanted.Id;
        var hasLine = partition.Jobs.Find(id.Job) is { Deleted: false };
        if (wanted.IsManual && hasLine && acceptedManualRuns.Add(id) && !MayHaveRunInEarlierProcess(id))
            round.ApplyRuleToJob(id.Job, decision => LocalJobs.SyncExecution(decision, wanted));
        else
            round.ApplyRuleToJob(id.Job, decision => LocalJobs.SyncKill(decision, wanted));
    }

    // An ID's time is rounded down to the second. The scheduler asks for a run only until it is a misfire, so the doubt
    // ends then, even if this node's clock is far ahead.
    private bool MayHaveRunInEarlierProcess(ExecutionId manualRun) =>
        startedWithoutStateAt is { } start
        && manualRun.Due.AddSeconds(1) <= start
        && (Now - start).Duration() <= MisfirePolicy.MisfireThreshold;

    // An earlier process that is not among the executor's predecessors ran before a reboot. It is unknown which
    // attempts that process started, regardless of their due times.
    private void HandleNodeReady(PartitionRound round, NodeReady ready)
    {
        foreach (var id in inDoubtAttempts.Except(ready.LedgerEntries.Select(entry => entry.Id)))
            round.ApplyRuleToJob(id.Execution.Job, decision => LocalJobs.MarkUnrecordedAttemptLost(decision, id));
        inDoubtAttempts = [];
        round.TryHandleMessage(ready);
        var processes = partition.Jobs.OpenAttemptPlacements.Select(placed => placed.On);
        foreach (var process in processes.Except(ready.Predecessors.Add(ready.Node.Incarnation)).ToList())
            round.TryHandleMessage(NodeGone.CreateUnfenced(process));
    }

    private void RewindAfterClockReset(PartitionRound round)
    {
        lastResultTimeByJob.Clear();
        ApplyToAllJobs(round, decision => ClockResets.RewindTimestamps(decision, Now));
    }

    private void ApplyToAllJobs(PartitionRound round, Action<Decision> rule)
    {
        foreach (var job in partition.Jobs.Snapshot())
            round.ApplyRuleToJob(job.Name, rule);
    }

    private LocalResults TakeResults(PartitionRound round)
    {
        // Take only the skips from the history outbox. For attempts that never started, the scheduler's mirror job
        // derives the records from the runs below.
        var skips = ImmutableArray.CreateBuilder<SkipRecord>();
        while (partition.HistoryOutbox.Count > 0)
            foreach (var send in partition.HistoryOutbox.TakeBatchesToSend(Now))
                skips.AddRange(partition.HistoryOutbox.Acknowledge(send.Batch.Number)!.Skips);
        var runs =
            from end in round.Events.OfType<JobEvent.ExecutionEnded>()
            let execution = partition.ClosedExecutions.Find(end.Execution, Now)
            where execution is not null
            select new LocalRun(
                execution,
                StartedAt: null,
                new LastOutcome(end.Execution, end.Outcome, end.Reason, GetUniqueTimestamp(end))
            );
        return new LocalResults([.. runs.Select(MarkIfOutdated)], skips.ToImmutable(), []);
    }

    // A running command or a real result is news, whatever the state's age.
    private LocalRun MarkIfOutdated(LocalRun run) =>
        openInOutdatedState.Contains(run.Execution.Id)
        && run is { StartedAt: null, FinalOutcome: null or { Outcome: Outcome.Lost } }
            ? run with
            {
                MayHaveEndedEarlier = true,
            }
            : run;

    // The scheduler's mirror job detects duplicate results by timestamp, so each result of a job needs a distinct
    // timestamp.
    private DateTimeOffset GetUniqueTimestamp(JobEvent.ExecutionEnded end) =>
        lastResultTimeByJob[end.Job] = Instants.Later(
            end.At,
            lastResultTimeByJob.GetValueOrDefault(end.Job).AddMilliseconds(1)
        );
}

/// <summary>The outcome of one planning pass of the <see cref="LocalPlanner"/>.</summary>
/// <param name="Round">Must be completed only after the results and the state are on disk, because completing it sends
/// its orders to the executor.</param>
internal sealed record LocalRound(PartitionRound Round, LocalResults Results, bool HasStateChanged);
