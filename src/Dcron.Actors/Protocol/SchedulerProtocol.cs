namespace Dcron.Actors.Protocol;

/// <summary>One journal entry of a partition: all events that were persisted together.</summary>
public sealed record PartitionEvents(ImmutableArray<JobEvent> Events)
{
    /// <summary>Changes in executor availability since the previous entry.</summary>
    public ImmutableArray<RosterChange> RosterChanges { get; init; } = [];

    /// <summary>Changes in how long each executor process's attempts wait for its node to return.</summary>
    public ImmutableArray<AdoptingProcess> ReturnGraceChanges { get; init; } = [];

    /// <summary>Whether the executions that end in this entry need an external notification.</summary>
    public bool NeedsNotification { get; init; }

    /// <summary>Executions that need no further notification.</summary>
    public ImmutableArray<ExecutionId> CompletedNotifications { get; init; } = [];

    /// <summary>Disables compression regardless of size. The flag is not stored.</summary>
    internal bool SkipCompression { get; init; }
}

/// <summary>Snapshot of a partition: its jobs, and the records that the history has not yet acknowledged.</summary>
public sealed record PartitionSnapshot(
    ImmutableArray<JobState> Jobs,
    ImmutableArray<AttemptRecord> UnrecordedAttempts,
    ImmutableArray<SkipRecord> UnrecordedSkips
)
{
    /// <summary>Null if there has never been a calendar.</summary>
    public CalendarEntry? Calendars { get; init; }

    public PauseRules PauseRules { get; init; } = PauseRules.None;

    /// <summary>Which executors were available to the partition's jobs, and when.</summary>
    public Roster Roster { get; init; } = Roster.None;

    /// <summary>For each process that is connected or has open attempts, how long its return is awaited.</summary>
    public ImmutableArray<AdoptingProcess> ReturnGraces { get; init; } = [];

    public ImmutableArray<EndedExecution> RecentlyEndedExecutions { get; init; } = [];

    /// <summary>Deleted jobs that can be restored, oldest deletion first.</summary>
    public ImmutableArray<DeletedJob> DeletedJobs { get; init; } = [];

    /// <summary>The term in which the snapshot was taken.</summary>
    public long Term { get; init; }

    /// <summary>Results that still need an external notification.</summary>
    public ImmutableArray<PendingNotification> PendingNotifications { get; init; } = [];

    /// <summary>Disables compression regardless of size. The flag is not stored.</summary>
    internal bool SkipCompression { get; init; }
}

/// <summary>First journal entry of each term in a partition.</summary>
public sealed record TermEntered(long Term);

/// <summary>Journal entry of the scheduler: a new term began on the given node.</summary>
public sealed record TermBegan(long Term, string Node, DateTimeOffset At)
{
    /// <summary>The latest known store rollback, if any.</summary>
    public StoreRollback? Rollback { get; init; }

    /// <summary>Null if a release before 0.5.0 wrote the entry. A change repeats the entry within its term.</summary>
    public StoreState? Store { get; init; }
}

/// <summary>First journal entry of the scheduler. It fixes the cluster's partition count permanently.</summary>
public sealed record ClusterCreated(int Partitions, DateTimeOffset At);

/// <summary>Snapshot of the scheduler.</summary>
/// <param name="Term">The term of the latest <see cref="TermBegan"/>.</param>
/// <param name="Node">Where that term began.</param>
/// <param name="At">When that term began.</param>
public sealed record SchedulerSnapshot(int Partitions, long Term, string Node, DateTimeOffset At)
{
    /// <summary>The number of terms that are kept. Older terms are dropped.</summary>
    public const int MaxRecentTerms = 20;

    /// <summary>The most recent terms, including this one, oldest first.</summary>
    public ImmutableArray<TermBegan> Terms { get; init; } = [];

    public Drains Drains { get; init; } = Drains.None;

    /// <summary>All dependent jobs, possibly including former ones. Null if unknown.</summary>
    public ImmutableArray<ParentsNoted>? Follows { get; init; }
}

/// <summary>Journal entry of the scheduler: the job is about to be saved with these upstream jobs.</summary>
public sealed record ParentsNoted(JobId Job, ImmutableArray<JobId> Parents);

/// <summary>Client to scheduler; answered by <see cref="JobFound"/>.</summary>
public sealed record FindJob(JobId Job)
{
    /// <summary>Include <see cref="JobFound.Roster"/>.</summary>
    public bool WithRoster { get; init; }

    /// <summary>Include <see cref="JobFound.Left"/> and <see cref="JobFound.Closed"/>.</summary>
    public bool WithRuns { get; init; }

    /// <summary>Include <see cref="JobFound.Deleted"/>.</summary>
    public bool WithDeleted { get; init; }
}

/// <param name="Job">Null if the job does not exist.</param>
public sealed record JobFound(JobView? Job)
{
    /// <summary>The calendars that apply to the job.</summary>
    public ImmutableArray<CalendarDefinition> Calendars { get; init; } = [];

    /// <summary>Which executors were available to the job, and when. Empty unless requested.</summary>
    public Roster Roster { get; init; } = Roster.None;

    /// <summary>The most recently deleted job of this name. Null if none can be restored.</summary>
    public DeletedJob? Deleted { get; init; }

    /// <summary>Running executions of a deleted job of this name.</summary>
    public ImmutableArray<ExecutionView> Left { get; init; } = [];

    /// <summary>Executions that just ended and may not be in the history yet. Every attempt has its result.</summary>
    public ImmutableArray<ExecutionView> Closed { get; init; } = [];
}

/// <summary>Client to scheduler: jobs in order of name; answered by <see cref="JobsListed"/>.</summary>
/// <param name="After">List only the jobs after this one. Null for the first page.</param>
public sealed record ListJobs(JobId? After, int Limit)
{
    /// <summary>List <see cref="JobsListed.Deleted"/> instead of the existing jobs.</summary>
    public bool Deleted { get; init; }
}

/// <param name="More">True if another page follows.</param>
public sealed record JobsListed(ImmutableArray<JobView> Items, bool More)
{
    /// <summary>Deleted jobs that can be restored, each with only its last definition.</summary>
    public ImmutableArray<DeletedJob> Deleted { get; init; } = [];
}

/// <summary>Client to scheduler: is this execution open? Answered by <see cref="OpenFound"/>.</summary>
public sealed record AskOpen(ExecutionId Id);

/// <param name="Execution">Null if the execution is not open.</param>
public sealed record OpenFound(ExecutionView? Execution)
{
    /// <summary>The execution with all results, only if it just ended and may not be in the history yet.</summary>
    public ExecutionView? Closed { get; init; }
}

/// <summary>Client to scheduler: list a job's earlier definitions. Answered by <see cref="EarlierFound"/>.</summary>
public sealed record AskEarlier(JobId Job);

/// <summary>Removes a job's earlier definitions from its partition, or from the change log. Answered by a
/// <see cref="JobReply"/> once the store no longer has them.</summary>
public sealed record RedactJob(JobId Job, bool InChangeLog);

/// <param name="Found">False if the job does not exist.</param>
/// <param name="Earlier">Newest first.</param>
public sealed record EarlierFound(bool Found, ImmutableArray<EarlierDefinition> Earlier);

/// <summary>Client to scheduler; answered by <see cref="SchedulerShown"/>.</summary>
public sealed record ShowScheduler;

/// <param name="Since">When its term began.</param>
/// <param name="PartitionsDown">Number of partitions that are recovering or cannot write to the journal.</param>
public sealed record SchedulerShown(
    string Node,
    string Address,
    long Term,
    DateTimeOffset Since,
    int Partitions,
    int PartitionsDown = 0
)
{
    /// <summary>Pauses that apply to a label's jobs or to all jobs.</summary>
    public ImmutableArray<PauseRule> Pauses { get; init; } = [];

    /// <inheritdoc cref="ClusterView.Stalls"/>
    public ImmutableArray<Stall>? Stalls { get; init; }

    public ImmutableArray<SchedulerProblem> Problems { get; init; } = [];

    /// <inheritdoc cref="ClusterView.OfflineNodes"/>
    public ImmutableArray<NodeRecord>? OfflineNodes { get; init; }

    /// <inheritdoc cref="ClusterView.AwaitsAlertEvaluation"/>
    public bool AwaitsAlertEvaluation { get; init; }

    /// <summary>The last terms, this one included, oldest first.</summary>
    public ImmutableArray<TermBegan> Terms { get; init; } = [];

    /// <summary>The journal usage that the scheduler and its partitions last reported.</summary>
    public ImmutableArray<JournalView> Journals { get; init; } = [];

    /// <summary>The membership table. Null if the cluster has none.</summary>
    public MemberList? Members { get; init; }
}

/// <summary>Client to scheduler: pause every job that has the label, or all jobs (null). Answered by
/// <see cref="PauseAnswer"/>.</summary>
public sealed record SetPause(JobLabel? Label, string Reason, string By, DateTimeOffset? Until)
{
    /// <summary>Start time of a pause restored from a backup. Null means now.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>As in <see cref="PauseRule.ByAdministrator"/>.</summary>
    public bool ByAdministrator { get; init; }

    /// <param name="replaced">The label's current rule, whose start time is kept.</param>
    public PauseRule ToRule(PauseRule? replaced, DateTimeOffset now) =>
        new(Label, Reason, By, At ?? replaced?.At ?? now, Until) { ByAdministrator = ByAdministrator };
}

/// <summary>Client to scheduler: end the pause of that name. Answered by <see cref="PauseAnswer"/>.</summary>
public sealed record LiftPause(string Id);

/// <summary>Sent once the pause rules are durable and apply to every job.</summary>
/// <param name="Rule">The current rule, or the one that was just lifted. Null if there is no such rule.</param>
/// <param name="Unreached">Nodes that did not confirm the revocation of their armed attempts in time.</param>
public sealed record PauseAnswer(JobChange Change, PauseRule? Rule, ImmutableArray<string> Unreached);

/// <summary>Client to scheduler: list executions waiting for a slot. Answered by <see cref="QueueShown"/>.</summary>
public sealed record AskQueue(int Limit);

/// <param name="Waiting">The head of the queue, in the order of service.</param>
public sealed record QueueShown(ImmutableArray<LimitView> Limits, ImmutableArray<QueuedView> Waiting);

/// <summary>Partition to a history actor: skips, and attempts that ended without an executor's report. Resent until
/// answered by <see cref="SchedulerRecorded"/>.</summary>
public sealed record RecordFromScheduler(
    long BatchNumber,
    ImmutableArray<AttemptRecord> Attempts,
    ImmutableArray<SkipRecord> Skips
);

/// <summary>History actor to partition: that batch is durable.</summary>
public sealed record SchedulerRecorded(long Number);

/// <summary>Ends the store's open incident. Answered by <see cref="StoreAccepted"/>.</summary>
public sealed record AcceptStore;

/// <param name="Incident">Its description, or empty if there was none.</param>
public sealed record StoreAccepted(string Incident);
