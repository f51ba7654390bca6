using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.History;
using Dcron.Actors.Notices;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// The state of a partition, and the components that own parts of it. Only a <see cref="PartitionRound"/> and recovery
/// change it.
/// </summary>
internal sealed class Partition(
    DcronSettings settings,
    ILoggingAdapter log,
    int index = 0,
    PartitionOptions? options = null
)
{
    private long lastRevocation;

    public int Index { get; } = index;

    /// <summary>
    /// Sequence number of its first journal entry in this term. Identifies messages meant for an earlier start, which
    /// are ignored.
    /// </summary>
    public long StartSequenceNr { get; set; }

    public DcronSettings Settings { get; } = settings;

    public PartitionOptions Options { get; } = options ?? new();

    public ILoggingAdapter Log { get; } = log;

    public JobTable Jobs { get; } = new();

    public CrontabTable Crontabs => field ??= new(Jobs);

    public CrontabReconciler CrontabReconciler => field ??= new(this, Crontabs);

    public KnownNodes Nodes { get; } = new();

    public StoppedNodes Stopped { get; } = new(Draining.GetMaxDuration(settings));

    public NodeRoster Roster { get; } = new();

    public DueQueue Queue { get; } = new();

    /// <summary>Start times of the attempts reported as running. Not durable, because ledgers restore it.</summary>
    public Dictionary<AttemptId, DateTimeOffset> Started { get; } = [];

    /// <summary>
    /// Records that the history still needs: attempts that ended without a known start, and skipped due times. They are
    /// derived from events and kept in snapshots. Resending them after a recovery is harmless.
    /// </summary>
    public HistoryOutbox Outbox { get; } = new();

    public ClosedExecutions Closed { get; } = new();

    public DeletedJobs Deleted { get; } = new(settings.TrashMaxAge);

    /// <summary>Results that still need an external notification.</summary>
    public PendingNotifications Notifications { get; } = new();

    /// <summary>
    /// The latest revocation number of each attempt being revoked, to recognize answers to earlier revocations.
    /// </summary>
    public Dictionary<AttemptId, long> Revocations { get; } = [];

    /// <summary>When this scheduler took over.</summary>
    public DateTimeOffset ActiveSince { get; private set; } = DateTimeOffset.MinValue;

    /// <summary>Whether the partition has, or has had, a job that is placed by load.</summary>
    public bool WantsLoads { get; private set; }

    /// <summary>Slot usage under concurrency limits.</summary>
    public PartitionSlots SlotUsage => field ??= new(Settings.Limits, Jobs, Quarantine, Feed);

    public SlotState Slots => SlotUsage.State;

    public HeldReplies HeldReplies { get; } = new();

    /// <summary>The stream of job changes to API nodes.</summary>
    public JobFeed Feed { get; } = new(index);

    /// <summary>Null if there has never been a calendar.</summary>
    public CalendarEntry? Calendars => Jobs.Calendars.Version == 0 ? null : CalendarEntry.FromCatalogue(Jobs.Calendars);

    public PartitionCalendars CalendarChanges => field ??= new(this);

    /// <summary>The latest pause rules that this partition has received.</summary>
    public PauseRules PauseRules { get; set; } = PauseRules.None;

    public PartitionDependencies Dependencies => field ??= new(Jobs, Quarantine);

    public UndeliveredEnds UndeliveredEnds => Dependencies.UndeliveredEnds;

    public Inquiries Inquiries => Dependencies.Inquiries;

    public ImmutableDictionary<JobId, ImmutableArray<JobId>> Dependents
    {
        get => Dependencies.Dependents;
        set => Dependencies.Dependents = value;
    }

    public FiringAlerts Alerts { get; set; } = FiringAlerts.None;

    public Quarantine Quarantine { get; } = new(log);

    public PartitionAdoption Adoption => field ??= new(Nodes, Settings.DoubtGrace, Options.ReturnGraceLog, Log);

    public ReturnGraces ReturnGraces => Adoption.ReturnGraces;

    public WorkSampler Sampler { get; } = new(new StallTimes(settings.StallAfter));

    public OutcomeMonitor Outcomes => field ??= new(this);

    public AttemptReports Reports => field ??= new(this);

    /// <summary>Jobs that are overdue only because no node could run them. A new node wakes them.</summary>
    public HashSet<JobId> Waiting { get; } = [];

    private static readonly TimeSpan ExpectedDueHorizon = TimeSpan.FromMinutes(1);

    // Attempts start on whole seconds, so planning is offset by half a second to avoid competing with them.
    private static readonly TimeSpan PlanningOffset = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromSeconds(8);

    public PlanningContext CreateContext(DateTimeOffset now)
    {
        var armAhead = Settings.ArmAhead > TimeSpan.Zero ? Settings.ArmAhead + PlanningOffset : TimeSpan.Zero;
        return new PlanningContext(now, armAhead, Settings.NoNodeGrace, Nodes.Eligible)
        {
            ActiveSince = ActiveSince,
            AwaitsNodes =
                Settings.AcceptsLinks
                && Nodes.AwaitedCount != 0
                && !now.HasReached(ActiveSince + LedgerTimeout, LedgerTimeout),
            HasStarted = HasStarted,
            Stopped = Stopped.GetStoppedAt(now),
            Calendars = Jobs.Calendars,
            PauseRules = PauseRules,
            Rollback = Options.Rollback,
            Runaway = Settings.Runaway,
            Slots = Slots,
            Dependents = Dependents,
        };
    }

    /// <summary>Activates the partition after recovery.</summary>
    public void BeginTerm(DateTimeOffset now)
    {
        ActiveSince = now;
        Roster.BeginTerm(now);
        // Based on the clock, so that the numbers keep increasing if the partition restarts within a term.
        lastRevocation = now.UtcTicks;
        var context = CreateContext(now);
        foreach (var job in Jobs.All)
        {
            Requeue(job.Name, job, context);
            Crontabs.UpdateIndexes(null, job.Definition);
        }
    }

    /// <summary>The nodes that may still start what a pause, an edit or a delete has stopped.</summary>
    public IEnumerable<string> GetUnconfirmedNodes(JobState? job)
    {
        if (Crontabs.UnconfirmedPause(job) is { } node)
            return [node];
        if (job is not { IsRevoking: true })
            return [];
        return job
            .Open.SelectMany(open => open.Attempts)
            .Where(attempt => attempt.Phase == AttemptPhase.Revoking)
            .Select(attempt => attempt.Id.Node);
    }

    public long NextRevocation() => ++lastRevocation;

    public bool HasStarted(AttemptId id) => Started.ContainsKey(id);

    /// <summary>
    /// Builds the journal entry for the events, including the state that must be durable no later than they are.
    /// </summary>
    public PartitionEvents NewEntry(ImmutableArray<JobEvent> events) =>
        new(events)
        {
            Roster = Roster.TakeUnsaved(),
            Adopting = ReturnGraces.TakeUnsaved(),
            NeedsNotification = Settings.HasNotifier,
        };

    /// <summary>Replays one journal entry, and queues the records that the history may have missed.</summary>
    /// <param name="followsGap">True if earlier entries are missing. Events that depend on them are skipped, so that
    /// recovery can continue.</param>
    public void Recover(PartitionEvents entry, bool followsGap = false)
    {
        Roster.Recover(entry.Roster);
        ReturnGraces.Recover(entry.Adopting);
        Notifications.Apply(entry);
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
                Closed.Apply(before, e);
            Deleted.Apply(before, e);
            if (before is not null)
                Effects.QueueHistoryRecords(this, e, before);
        }
    }

    public void Recover(CalendarEntry entry)
    {
        Jobs.Calendars = entry.ApplyTo(Jobs.Calendars);
        Jobs.BindAll();
    }

    public void Recover(PartitionSnapshot snapshot)
    {
        if (snapshot.Calendars is { } calendars)
            Jobs.Calendars = calendars.ApplyTo(CalendarCatalogue.Empty);
        foreach (var job in snapshot.Jobs)
            Jobs.Set(job.Name, job);
        foreach (var attempt in snapshot.UnrecordedAttempts)
            Outbox.Add(attempt);
        foreach (var skip in snapshot.UnrecordedSkips)
            Outbox.Add(skip);
        foreach (var job in snapshot.Deleted)
            Deleted.Add(job);
        foreach (var ended in snapshot.Ended)
            Closed.Add(ended.Execution, ended.At);
        PauseRules = snapshot.PauseRules;
        Roster.Recover(snapshot.Roster);
        ReturnGraces.Recover(snapshot.Adopting);
        Notifications.Recover(snapshot.PendingNotifications);
    }

    public PartitionSnapshot Snapshot(long term, DateTimeOffset now)
    {
        var unrecorded = Outbox.Unacknowledged;
        return new PartitionSnapshot(Jobs.Snapshot(), unrecorded.Attempts, unrecorded.Skips)
        {
            Calendars = Calendars,
            PauseRules = PauseRules,
            Roster = Roster.Saved,
            Adopting = ReturnGraces.Snapshot(Nodes, Jobs),
            Ended = Closed.Snapshot(now),
            Deleted = Deleted.Snapshot(now),
            PendingNotifications = Settings.HasNotifier ? Notifications.All : [],
            Term = term,
        };
    }

    /// <summary>The partition's next due time. Null if nothing is due within a minute.</summary>
    public ExpectedDue? GetNextExpectedDue(DateTimeOffset now)
    {
        if (Queue.NextJob is not { } id || Jobs.Find(id) is not { } job || Quarantine.FaultOf(id) is not null)
            return null;
        if (job.CooldownUntil is { } until && job.NextDue < until)
            return null;
        if (
            job.NextDue is not { } due
            || due >= now + ExpectedDueHorizon
            || job.Definition.WhyExcluded(due) is not null
        )
            return null;
        return new ExpectedDue(id, due, job.Definition.Schedule.Text, job.Definition.Schedule.TimeZone);
    }

    public WorkSample SampleWork(DateTimeOffset now)
    {
        var jobs = Jobs.OpenSince(Sampler.Cutoff(now))
            .Where(job => job.Definition.Crontab is not { IsLocal: true } line || Outcomes.IsWorking(line.Nodes[0]))
            .Where(job => Quarantine.FaultOf(job.Name) is null);
        var context = new SampleContext(now, ActiveSince, Started, Nodes.Eligible, Jobs.Find, Adoption.IsAwaited);
        return Sampler.Sample(jobs, context) with
        {
            Quarantined = [.. Quarantine.Jobs.Where(id => Jobs.Find(id) is { Pause: null, Deleted: false })],
            Misses = Outcomes.Review(now),
        };
    }

    public void Requeue(JobId id, JobState? job, PlanningContext context)
    {
        Waiting.Remove(id);
        Dependencies.Track(id, job, context.Now);
        if (job is null)
        {
            Queue.Set(id, null);
            return;
        }

        WantsLoads |= job.Definition.Target.Place == PlacementPolicy.LeastRunning;
        try
        {
            var next = job.NextDue;
            Queue.Set(id, Planning.GetWakeTime(job, next, context));
            if (next <= context.Horizon && !job.IsRevoking)
                Waiting.Add(id);
        }
        catch (Exception e)
        {
            Queue.Set(id, null);
            Quarantine.Add(id, e);
        }
    }
}
