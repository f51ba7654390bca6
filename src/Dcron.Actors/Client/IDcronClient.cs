using Dcron.Actors.Protocol;

namespace Dcron.Actors.Client;

/// <summary>The single entry point to the cluster for the HTTP API, the UI and operations. Every call has a timeout,
/// and returns a response or throws <see cref="SchedulerUnavailableException"/>.</summary>
public interface IDcronClient
{
    Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel);

    /// <summary>Pauses every job that has a label, or all jobs.</summary>
    Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel);

    Task<PauseAnswer> RemovePauseAsync(string id, CancellationToken cancel);

    /// <summary>Lists label and cluster-wide pauses, in request order.</summary>
    Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel);

    /// <summary>Returns the concurrency limits and the first executions waiting for a slot.</summary>
    Task<QueueShown> GetQueueAsync(int limit, CancellationToken cancel);

    /// <summary>Returns the job with its calendars applied, or null if it does not exist.</summary>
    Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel);

    /// <summary>Lists a job's retained earlier definitions, newest first. Null if the job does not exist.</summary>
    Task<ImmutableArray<EarlierDefinition>?> ListEarlierDefinitionsAsync(JobId job, CancellationToken cancel);

    /// <summary>Lists restorable deleted jobs by name, each with only its last definition.</summary>
    Task<Page<DeletedJob>> ListDeletedJobsAsync(JobId? after, int limit, CancellationToken cancel);

    /// <summary>Returns a deleted job with all its retained data, or null if it cannot be restored.</summary>
    Task<DeletedJob?> FindDeletedJobAsync(JobId job, CancellationToken cancel);

    /// <summary>Lists jobs by name, starting after <paramref name="after"/>, or from the first if it is null.</summary>
    Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel);

    /// <summary>Executions of a job, newest due time first, open ones included, without output.</summary>
    /// <param name="summarized">As in <see cref="ExecutionQuery.Summarized"/>.</param>
    Task<Page<ExecutionView>> ListExecutionsAsync(
        JobId job,
        string? cursor,
        int limit,
        CancellationToken cancel,
        bool summarized = false
    );

    /// <summary>Searches the recorded executions of all jobs, newest due time first, without output. A page may be
    /// shorter than the limit. Only the last page has no next cursor.</summary>
    Task<Page<ExecutionView>> SearchExecutionsAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    );

    /// <summary>Counts finished executions by due time, in steps of whole seconds. A null job means all jobs.</summary>
    /// <exception cref="ArgumentException">There would be no step, or more than
    /// <see cref="HistoryChart.MaxSteps"/>.</exception>
    Task<HistoryChart> GetHistoryChartAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        TimeSpan step,
        JobId? job,
        CancellationToken cancel
    );

    /// <summary>Returns an execution with its recorded output, or null if it is unknown.</summary>
    /// <param name="scope">Null for all attempts, with as much output as fits into one message.</param>
    Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel, OutputScope? scope = null);

    /// <summary>Deletes a job's history and resets its success and failure counters. False if the job does not
    /// exist.</summary>
    Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel);

    /// <summary>
    /// Deletes recorded output and its copies in alerts. Null if the job is unknown and there is nothing to delete.
    /// </summary>
    /// <param name="execution">Null for all executions of the job.</param>
    /// <exception cref="NotSupportedException">A scheduler node runs a release that cannot delete output.</exception>
    /// <param name="redacts">Also removes the job's earlier definitions and the values of its manual runs.</param>
    Task<OutputDeletionResult?> DeleteOutputAsync(
        JobId job,
        ExecutionId? execution,
        CancellationToken cancel,
        bool redacts = false
    );

    /// <summary>Streams an attempt's output from a byte offset, waiting for it to start and until it ends. A slow
    /// reader gets a marked gap in the middle.</summary>
    IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel);

    /// <summary>Reads the output that a running or finished attempt has written so far, from a byte offset.</summary>
    IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel);

    /// <summary>
    /// Lists the outcome of each due time after <paramref name="from"/> and through <paramref name="to"/>, oldest
    /// first. Null if the job does not exist.
    /// </summary>
    /// <exception cref="TooManyDueTimesException">The range has too many due times or records.</exception>
    Task<ImmutableArray<AccountingEntry>?> ListDueTimeOutcomesAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel,
        bool withCandidates = false
    );

    /// <summary>Summarizes the recorded executions of all jobs in a time range, in no particular order and without open
    /// executions. Null if no history node can answer, in which case jobs must be read one by one.</summary>
    Task<ImmutableArray<JobSummary>?> SummarizeExecutionsAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    );

    /// <summary>Explains why a job did or did not run at its due times, and what would stop it now. Null if the job
    /// does not exist.</summary>
    /// <exception cref="TooManyDueTimesException">The range has too many due times.</exception>
    Task<WhyAnswer?> ExplainRunsAsync(JobId job, WhyQuestion question, CancellationToken cancel);

    Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel);

    Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel);

    /// <summary>All calendars, in order of name.</summary>
    Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel);

    /// <summary>
    /// Previews a backfill of the due times from <paramref name="from"/> through <paramref name="to"/>. Null if the job
    /// does not exist.
    /// </summary>
    /// <exception cref="TooManyDueTimesException">The range has too many due times.</exception>
    Task<BackfillPlan?> PlanBackfillAsync(JobId job, DateTimeOffset from, DateTimeOffset to, CancellationToken cancel);

    Task<ClusterView> GetClusterStatusAsync(CancellationToken cancel);

    /// <summary>Returns the history health of each scheduler node that responds in time.</summary>
    Task<ImmutableArray<HistoryHealth>> CheckHistoryHealthAsync(CancellationToken cancel);

    /// <summary>False during an upgrade, and while a scheduler node has <c>keep-way-back</c>.</summary>
    bool CanRunOnNamedNodes();

    /// <summary>Lists nodes by name, as the queried node sees them. Works without an active scheduler.</summary>
    Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel);

    /// <summary>Like <see cref="ListNodesAsync"/>, but may omit linked executors other than this one.</summary>
    Task<ImmutableArray<NodeView>> ListMembersAndNodeAsync(string node, CancellationToken cancel);

    /// <summary>Returns each scheduler node's view of the members.</summary>
    Task<ImmutableArray<ObservedMemberStatuses>> GetMembershipViewsAsync(CancellationToken cancel);

    /// <summary>
    /// Makes a node leave the cluster gracefully. With <paramref name="rejoin"/>, it restarts immediately as the
    /// youngest member. False if it does not respond.
    /// </summary>
    Task<bool> RequestNodeLeaveAsync(string node, bool rejoin, string why, CancellationToken cancel);

    /// <summary>Retires the node if it is absent. A scheduler without node records does not respond.</summary>
    Task<RetireAnswer> RetireNodeAsync(string node, string why, CancellationToken cancel);

    /// <summary>Downs the given nodes. Their running attempts are lost, and their planned attempts move to other
    /// nodes.</summary>
    Task DownNodesAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel);

    /// <summary>Asks a node for its running, queued and armed attempts. Null if it has no executor or does not
    /// respond.</summary>
    Task<NodeAttempts?> GetNodeAttemptsAsync(string node, CancellationToken cancel);

    /// <summary>Drains a node: it finishes its running attempts and gets no new ones, even after a restart.</summary>
    Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel);

    /// <summary>Lets a drained node receive attempts again.</summary>
    Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel);

    /// <summary>Ends the finding about a store that was rolled back or emptied.</summary>
    Task<StoreAccepted> AcceptStoreAsync(CancellationToken cancel);
}
