using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.History;

/// <summary>Stores finished attempts with their output, and skipped due times. Only <see cref="HistoryActor"/> calls
/// it, with at most one write and one trim at a time. Every method throws if the store is unavailable. Records are
/// written atomically.</summary>
public interface IExecutionStore
{
    /// <summary>Creates any missing schema. Called before anything else, and again after a failure.</summary>
    Task InitializeAsync(CancellationToken cancel);

    /// <summary>Upserts attempts by <see cref="AttemptId"/>, and skips by job and range. An existing attempt is
    /// replaced only by a record with at least the same <see cref="Evidence"/> score.</summary>
    /// <exception cref="RecordRefusedException">The store is available but rejects a record. Nothing was
    /// written.</exception>
    Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    );

    /// <summary>
    /// Lists a job's executions, newest due time first, with attempts but without output.
    /// <see cref="AttemptRecord.RetentionPolicy"/> is not stored, so results have the default.
    /// </summary>
    /// <param name="cursor">A <see cref="Page{T}.Next"/> value, or null to start at the newest. Stable under concurrent
    /// writes.</param>
    /// <exception cref="FormatException">The cursor is invalid.</exception>
    Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel);

    /// <summary>
    /// Searches the executions of all jobs, newest due time first, with attempts but without output. If matches are
    /// sparse, a page may be short or empty. Only the last page has no <see cref="Page{T}.Next"/>.
    /// </summary>
    /// <param name="cursor">A <see cref="Page{T}.Next"/> value, which is the preceding execution's id, or null to start
    /// at the newest. Stable under concurrent writes.</param>
    /// <exception cref="FormatException">The cursor is invalid.</exception>
    Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    );

    /// <summary>Counts executions by due time. The bounds are as for <see cref="ChartBuilder"/>.</summary>
    /// <exception cref="ArgumentException">The range has no time step, or too many.</exception>
    Task<HistoryChart> ReadChartAsync(ReadChart request, CancellationToken cancel);

    /// <summary>Returns an execution with its output, or null if it is not recorded.</summary>
    /// <param name="node">If given, the attempts of other nodes may be left out.</param>
    Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel, string? node = null);

    /// <summary>
    /// Reads a job's executions, without output, and overlapping skips, for due times after <paramref name="after"/>
    /// and through <paramref name="through"/>. Returns at most the oldest <see cref="Accounting.MaxEntries"/> plus one
    /// of each. The extra one signals that the range is too wide.
    /// </summary>
    /// <param name="summarized">As in <see cref="ExecutionQuery.Summarized"/>.</param>
    Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel,
        bool summarized = false
    );

    /// <summary>Summarizes a range for all jobs with records in it, in no particular order. Successes are reduced to
    /// their due times.</summary>
    Task<ImmutableArray<JobSummary>> SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    );

    /// <summary>
    /// Deletes records beyond each job's retention policy, oldest first: at most <paramref name="maxRows"/> rows per
    /// job, and any number of packed results. Returns the jobs with more to delete. Skips have the same count and age
    /// limits as executions. The trimmed range is recorded in <see cref="RecordedRange.TrimmedThrough"/>.
    /// The default age limit keeps a job's last runs: see <see cref="DefaultRetention"/>.
    /// </summary>
    Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    );

    /// <summary>
    /// Deletes up to <paramref name="maxRows"/> rows of any job that ended before <paramref name="before"/>. Returns
    /// the number deleted.
    /// </summary>
    /// <param name="except">Jobs whose history is left as it is.</param>
    Task<int> TrimOlderAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int maxRows,
        CancellationToken cancel
    );

    /// <summary>The last time this node evicted history to stay within the size limit, or null.</summary>
    HistoryEviction? LastEviction => null;

    /// <summary>Why the store has lost the counts that keep its views fast, or null if it has not.</summary>
    string? CountingFailure => null;

    /// <summary>A warning if the disk was nearly full at the last <see cref="RunMaintenanceAsync"/>. Empty otherwise,
    /// or if unknown.</summary>
    string LowSpaceWarning => "";

    /// <summary>Whether results may be stored in compressed packs, as far as this node has seen. This affects only the
    /// order in which jobs are trimmed.</summary>
    bool HasPacks => false;

    /// <summary>Whether trimming this job is expensive enough to postpone. Checked every minute.</summary>
    bool ShouldPostponeTrimming(JobId job) => false;

    /// <summary>How many jobs one call of <see cref="TrimAsync"/> should get. etcd needs a small number, because it
    /// copies its write buffer for each read.</summary>
    int JobsPerTrimStep => 20;

    /// <summary>Runs one short step of a migration to a newer format, if one is needed. Called at startup and every
    /// minute, and again until it returns null.</summary>
    /// <returns>The due time that the migration has reached, or null if none is in progress.</returns>
    Task<DateTimeOffset?> ContinueMigrationAsync(FormatGate formats, CancellationToken cancel) =>
        Task.FromResult<DateTimeOffset?>(null);

    /// <summary>Runs the store's own maintenance. Called at startup and every minute.</summary>
    Task RunMaintenanceAsync(CancellationToken cancel) => Task.CompletedTask;
}

/// <summary>History was evicted that the jobs' retention policies would have kept.</summary>
/// <param name="Description">Such as "older output or runs of backup".</param>
public sealed record HistoryEviction(DateTimeOffset EvictedAt, HistoryLimit Limit, string Description)
{
    public string Warning =>
        $"The history reached {Limit.SettingName}, and {Description} were removed at {EvictedAt:u}. Raise the limit, or lower history.keep or the output of jobs";

    /// <param name="jobs">The affected jobs, largest loss first.</param>
    public static HistoryEviction ForJobs(DateTimeOffset at, HistoryLimit limit, IReadOnlyList<string> jobs) =>
        new(at, limit, $"older output or runs of {NameList.Summarize(jobs)}");
}
