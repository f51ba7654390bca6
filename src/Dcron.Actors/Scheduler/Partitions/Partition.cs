using Dcron.Actors.Executor;
using Dcron.Actors.History;
using Dcron.Actors.Notices;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The state of a partition, and the components that own parts of it. Only a <see cref="PartitionRound"/> and
/// recovery change it.</summary>
internal sealed class Partition(
    DcronSettings settings,
    ILoggingAdapter log,
    int index = 0,
    PartitionOptions? options = null
)
{
    private long lastRevocationNumber;
    private int timeZoneVersion = TimeZones.Version;

    public int Index { get; } = index;

    /// <summary>The sequence number of the partition's first journal entry since it started. It is used to recognize
    /// and ignore messages that were meant for the partition before a restart.</summary>
    public long StartSequenceNr { get; set; }

    public DcronSettings Settings { get; } = settings;

    public PartitionOptions Options { get; } = options ?? new();

    public ILoggingAdapter Log { get; } = log;

    public JobTable Jobs { get; } = new();

    public CrontabTable Crontabs => field ??= new(Jobs);

    public CrontabReconciler CrontabReconciler => field ??= new(this, Crontabs);

    public KnownNodes Nodes { get; } = new();

    public StoppedNodes StoppedNodes { get; } = new(ShutdownDrain.GetMaxDuration(settings));

    public NodeRoster Roster { get; } = new();

    public DueQueue DueQueue { get; } = new();

    public UpcomingDueTimes UpcomingDueTimes { get; } = new();

    /// <summary>Start times of the attempts reported as running. Not durable, because ledgers restore it.</summary>
    public Dictionary<AttemptId, DateTimeOffset> AttemptStartTimes { get; } = [];

    public AnnouncedResults AnnouncedResults => field ??= new(this);

    public AttemptTurns AttemptTurns => field ??= new(this);

    public RecentRunEnds RecentRunEnds { get; } = new();

    /// <summary>Records that the history still needs: attempts that ended without a known start, and skipped due times.
    /// They are derived from events and kept in snapshots. Resending them after a recovery is harmless.</summary>
    public HistoryOutbox HistoryOutbox { get; } = new();

    public ClosedExecutions ClosedExecutions { get; } = new();

    public DeletedJobs DeletedJobs { get; } = new(settings.DeletedJobRetention);

    /// <summary>Results that still need an external notification.</summary>
    public PendingNotifications PendingNotifications { get; } = new();

    /// <summary>The latest revocation number of each attempt being revoked, to recognize answers to earlier
    /// revocations.</summary>
    public Dictionary<AttemptId, long> RevocationNumbers { get; } = [];

    /// <summary>When this scheduler took over.</summary>
    public DateTimeOffset ActiveSince { get; private set; } = DateTimeOffset.MinValue;

    /// <summary>Whether the partition has, or has had, a job that is placed by load.</summary>
    public bool NeedsNodeLoads { get; private set; }

    /// <summary>Slot usage under concurrency limits.</summary>
    public PartitionSlots SlotUsage => field ??= new(Settings.ConcurrencyLimits, Jobs, Quarantine, JobFeed);

    public SlotState SlotState => SlotUsage.State;

    public HeldReplies HeldReplies { get; } = new();

    /// <summary>The stream of job changes to API nodes.</summary>
    public JobFeed JobFeed { get; } = new(index);

    /// <summary>Null if there has never been a calendar.</summary>
    public CalendarEntry? CalendarSnapshot =>
        Jobs.Calendars.Version == 0 ? null : CalendarEntry.FromCatalogue(Jobs.Calendars);

    public PartitionCalendars CalendarHandler => field ??= new(this);

    /// <summary>The latest pause rules that this partition has received.</summary>
    public PauseRules PauseRules { get; set; } = PauseRules.None;

    public PartitionDependencies Dependencies => field ??= new(Jobs, Quarantine);

    public ParentResultOutbox UndeliveredParentResults => Dependencies.UndeliveredParentResults;

    public UpstreamProbeTracker UpstreamProbes => Dependencies.UpstreamProbes;

    public ImmutableDictionary<JobId, ImmutableArray<JobId>> DependentsByParent
    {
        get => Dependencies.DependentsByParent;
        set => Dependencies.DependentsByParent = value;
    }

    public FiringAlerts Alerts { get; set; } = FiringAlerts.None;

    public Quarantine Quarantine { get; } = new(log);

    public PartitionAdoption Adoption =>
        field ??= new(Nodes, Settings.UnconfirmedAttemptGrace, Options.ReturnGraceLog, Log);

    public ReturnGraces ReturnGraces => Adoption.ReturnGraces;

    public WorkSampler WorkSampler { get; } = new(new StallThresholds(settings.StallThreshold));

    public OutcomeMonitor OutcomeMonitor => field ??= new(this);

    public AttemptReports AttemptReports => field ??= new(this);

    /// <summary>Jobs that are overdue only because no node could run them. A new node wakes them.</summary>
    public HashSet<JobId> JobsWaitingForNode { get; } = [];

    public HashSet<JobId> JobsWithNodeFailures { get; } = [];

    public ExpectedNodes ExpectedNodes { get; } = new();

    private static readonly TimeSpan ExpectedDueHorizon = TimeSpan.FromMinutes(1);

    // Attempts start on whole seconds, so planning is offset by half a second to avoid competing with them.
    private static readonly TimeSpan PlanningOffset = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromSeconds(8);

    // A damaged stream of node records raises its own alert, and must not stop the jobs of the connected nodes.
    private static readonly TimeSpan NodeRecordTimeout = TimeSpan.FromMinutes(1);

    public PlanningContext CreatePlanningContext(DateTimeOffset now)
    {
        var armAhead = Settings.ArmAhead > TimeSpan.Zero ? Settings.ArmAhead + PlanningOffset : TimeSpan.Zero;
        var lacksRecords = Options.AwaitsNodeRecords && !ExpectedNodes.AreKnown;
        return new PlanningContext(now, armAhead, Settings.NoEligibleNodeGrace, Nodes.EligibleNodes)
        {
            SchedulerActiveSince = ActiveSince,
            IsAwaitingExecutorReports =
                ((Settings.AcceptsLinkedExecutors && Nodes.MissingLedgerCount != 0) || lacksRecords)
                && !now.HasReachedDeadline(ActiveSince + LedgerTimeout, LedgerTimeout),
            AreReportsMissing = Nodes.MissingLedgerCount > 0 || lacksRecords,
            ExpectedNodes = ExpectedNodes.All,
            IsNodeRetired = ExpectedNodes.HasRetiredRecord,
            IsAwaitingExpectedNodes =
                lacksRecords && !now.HasReachedDeadline(ActiveSince + NodeRecordTimeout, NodeRecordTimeout),
            HasAttemptStarted = IsAttemptStarted,
            GetAnnouncedResults = AnnouncedResults.GetForJob,
            StoppedNodes = StoppedNodes.GetStoppedNodes(now),
            Calendars = Jobs.Calendars,
            PauseRules = PauseRules,
            LatestStoreRollback = Options.Rollback,
            RunawayLimits = Settings.RunawayProtection,
            Slots = SlotState,
            Dependents = DependentsByParent,
        };
    }

    /// <summary>Activates the partition after recovery.</summary>
    public void BeginTerm(DateTimeOffset now)
    {
        ActiveSince = now;
        Roster.BeginTerm(now);
        // Based on the clock, so that the numbers keep increasing if the partition restarts within a term.
        lastRevocationNumber = now.UtcTicks;
        var context = CreatePlanningContext(now);
        foreach (var job in Jobs.AllJobs)
        {
            RescheduleJob(job.Name, job, context);
            Crontabs.UpdateIndexes(null, job.Definition);
        }
    }

    /// <summary>The nodes that may still start what a pause, an edit or a delete has stopped.</summary>
    public IEnumerable<string> GetNodesWithUnconfirmedRevocations(JobState? job)
    {
        if (Crontabs.FindNodeWithUnconfirmedPause(job) is { } node)
            return [node];
        if (job is not { IsRevoking: true })
            return [];
        return job
            .Open.SelectMany(open => open.Attempts)
            .Where(attempt => attempt.Phase == AttemptPhase.Revoking)
            .Select(attempt => attempt.Id.Node);
    }

    public long NextRevocationNumber() => ++lastRevocationNumber;

    public bool IsAttemptStarted(AttemptId id) => AttemptStartTimes.ContainsKey(id);

    /// <summary>Builds the journal entry for the events, including the state that must be durable no later than they
    /// are.</summary>
    public PartitionEvents CreateJournalEntry(ImmutableArray<JobEvent> events) =>
        new(events)
        {
            RosterChanges = Roster.TakeUnsavedChanges(),
            ReturnGraceChanges = ReturnGraces.TakeUnsavedRecords(),
            NeedsNotification = Settings.HasNotifier,
        };

    /// <summary>Replays one journal entry, and queues the records that the history may have missed.</summary>
    /// <param name="followsGap">True if earlier entries are missing. Events that depend on them are skipped, so that
    /// recovery can continue.</param>
    public void Recover(PartitionEvents entry, bool followsGap = false)
    {
        Roster.Recover(entry.RosterChanges);
        ReturnGraces.Recover(entry.ReturnGraceChanges);
        PendingNotifications.Apply(entry);
        foreach (var e in entry.Events)
        {
            var before = Jobs.Find(e.Job);
            try
            {
                Jobs.Apply(e);
            }
            catch (InvalidOperationException misfit) when (followsGap)
            {
                Log.Warning(
                    "Job {0}: ignoring {1} of {2:u} because earlier journal entries are missing, for example after a restore while nodes were running. {3}",
                    e.Job,
                    e.GetType().Name,
                    e.At,
                    misfit.Message
                );
                continue;
            }

            if (before is not null)
                ClosedExecutions.Apply(before, e);
            DeletedJobs.Apply(before, e);
            if (before is not null)
                Effects.QueueHistoryRecords(this, e, before);
        }
    }

    public void Recover(CalendarEntry entry)
    {
        Jobs.Calendars = entry.ApplyTo(Jobs.Calendars);
        Jobs.BindAllToCalendars();
    }

    public void Recover(PartitionSnapshot snapshot)
    {
        if (snapshot.Calendars is { } calendars)
            Jobs.Calendars = calendars.ApplyTo(CalendarCatalogue.Empty);
        foreach (var job in snapshot.Jobs)
            Jobs.SetJobState(job.Name, job);
        foreach (var attempt in snapshot.UnrecordedAttempts)
            HistoryOutbox.Add(attempt);
        foreach (var skip in snapshot.UnrecordedSkips)
            HistoryOutbox.Add(skip);
        foreach (var job in snapshot.DeletedJobs)
            DeletedJobs.Add(job);
        foreach (var ended in snapshot.RecentlyEndedExecutions)
            ClosedExecutions.Add(ended.Execution, ended.EndedAt);
        PauseRules = snapshot.PauseRules;
        Roster.Recover(snapshot.Roster);
        ReturnGraces.Recover(snapshot.ReturnGraces);
        PendingNotifications.Recover(snapshot.PendingNotifications);
    }

    public void Redact(JobId id)
    {
        if (Jobs.Find(id) is { } job)
            Jobs.SetJobState(id, job with { EarlierDefinitions = [] });
        DeletedJobs.Remove(id, _ => true);
        ClosedExecutions.MaskOverrides(id);
    }

    public PartitionSnapshot Snapshot(long term, DateTimeOffset now)
    {
        var unrecorded = HistoryOutbox.UnacknowledgedRecords;
        return new PartitionSnapshot(Jobs.Snapshot(), unrecorded.Attempts, unrecorded.Skips)
        {
            Calendars = CalendarSnapshot,
            PauseRules = PauseRules,
            Roster = Roster.SavedRoster,
            ReturnGraces = ReturnGraces.Snapshot(Nodes, Jobs),
            RecentlyEndedExecutions = ClosedExecutions.Snapshot(now),
            DeletedJobs = DeletedJobs.Snapshot(now),
            PendingNotifications = Settings.HasNotifier ? PendingNotifications.AllPendingResults : [],
            Term = term,
        };
    }

    /// <summary>The partition's next due time. Null if nothing is due within a minute.</summary>
    public ExpectedDue? GetNextExpectedDue(DateTimeOffset now)
    {
        if (DueQueue.NextJob is not { } id || Jobs.Find(id) is not { } job)
            return null;
        if (Quarantine.GetQuarantineReason(id) is not null || (job.CooldownUntil is { } until && job.NextDue < until))
            return null;
        if (job.NextDue is not { } due || due >= now + ExpectedDueHorizon)
            return null;
        if (job.Definition.WhyExcluded(due) is not null)
            return null;
        return new ExpectedDue(id, due, job.Definition.Schedule.Text, job.Definition.Schedule.TimeZone);
    }

    public WorkSample SampleWork(DateTimeOffset now)
    {
        var jobs = Jobs.GetJobsWithOpenExecutions(WorkSampler.GetSamplingCutoff(now))
            .Where(job =>
                job.Definition.Crontab is not { IsLocal: true } line || OutcomeMonitor.IsNodeActive(line.Nodes[0])
            )
            .Where(job => Quarantine.GetQuarantineReason(job.Name) is null);
        var context = new SampleContext(
            now,
            ActiveSince,
            AttemptStartTimes,
            Nodes.EligibleNodes,
            Jobs.Find,
            Adoption.IsAwaitingReturn
        );
        return WorkSampler.TakeSample(jobs, context) with
        {
            QuarantinedJobs = [.. Quarantine.Jobs.Where(id => Jobs.Find(id) is { Pause: null, Deleted: false })],
            MissedRuns = OutcomeMonitor.ScanForMisses(now),
        };
    }

    /// <summary>Computes due times again if the rules of a time zone have changed.</summary>
    public void FollowTimeZoneChanges(PlanningContext context)
    {
        if (timeZoneVersion == TimeZones.Version)
            return;
        timeZoneVersion = TimeZones.Version;
        UpcomingDueTimes.Clear();
        OutcomeMonitor.ClearDueTimes();
        var zoned = Jobs.AllJobs.Where(job =>
            job.Definition is not { Schedule.TimeZone: null, Expect.TimeZone: null, AppliedCalendars.IsEmpty: true }
        );
        foreach (var job in zoned.ToList())
        {
            Jobs.LeaveFastPath(job.Name);
            RescheduleJob(job.Name, job, context);
            SlotUsage.UpdateJobUsage(job.Name, job, context);
            JobFeed.MarkChanged(job.Name);
        }
    }

    public void RescheduleJob(JobId id, JobState? job, PlanningContext context)
    {
        JobsWaitingForNode.Remove(id);
        if (job?.FailuresByNode is null)
            JobsWithNodeFailures.Remove(id);
        else
            JobsWithNodeFailures.Add(id);
        Quarantine.CheckDefinition(id, job);
        Dependencies.TrackJob(id, job, context.Now);
        if (job is null)
        {
            DueQueue.SetWakeTime(id, null);
            return;
        }

        NeedsNodeLoads |= job.Definition.Target.Place == PlacementPolicy.LeastRunning;
        try
        {
            var next = job.NextDue;
            var wake = Planning.GetNextPlanningTime(job, next, context);
            // A stream of results must not keep postponing the check of the job's unplaced attempts.
            if (wake is not null && job.HasAttemptInPhase(AttemptPhase.Unplaced))
                wake = Instants.Earliest(wake, DueQueue.GetWakeTime(id));
            DueQueue.SetWakeTime(id, wake);
            if (next <= context.PlanningHorizon && !job.IsRevoking)
                JobsWaitingForNode.Add(id);
        }
        catch (Exception e)
        {
            DueQueue.SetWakeTime(id, null);
            Quarantine.Add(id, e);
        }
    }
}
