using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;

namespace Dcron.Actors.History;

/// <summary>
/// Where the history lives: finished attempts with their output, and skipped due times. Only <see cref="HistoryActor"/> calls it, one
/// write and one trimming at a time. Every method throws when the store does not answer; no record is half written.
/// </summary>
public interface IExecutionStore
{
    /// <summary>Creates what is missing. Called once before anything else, and again after a failure.</summary>
    Task InitializeAsync(CancellationToken cancel);

    /// <summary>
    /// Upserts all of it: attempts by <see cref="AttemptId"/>, skips by job and range. An attempt that is recorded
    /// already is replaced only by a record whose <see cref="Evidence"/> is at least as good.
    /// </summary>
    /// <exception cref="RecordRefusedException">The store works, but does not take one of them. Nothing was written.</exception>
    Task WriteAsync(IReadOnlyCollection<AttemptRecord> attempts, IReadOnlyCollection<SkipRecord> skips, CancellationToken cancel);

    /// <summary>
    /// Executions of a job, newest due time first, with their attempts and without output. <see cref="AttemptRecord.Keep"/> is not
    /// stored: what is read carries the default.
    /// </summary>
    /// <param name="cursor">As returned in <see cref="Page{T}.Next"/>; null: from the newest. Stable while others write.</param>
    /// <exception cref="FormatException">The cursor is none.</exception>
    Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel);

    /// <summary>
    /// Executions of whatever job, newest due time first, with their attempts and without output. A page may be shorter than asked for, even
    /// empty, where few of very many match: it ends with the list only when it has no <see cref="Page{T}.Next"/>.
    /// </summary>
    /// <param name="cursor">As returned in <see cref="Page{T}.Next"/>, the execution before: null: from the newest. Stable while others write.</param>
    /// <exception cref="FormatException">The cursor is none.</exception>
    Task<Page<RecordedExecution>> SearchAsync(ExecutionQuery query, string? cursor, int limit, CancellationToken cancel);

    /// <summary>Executions counted by due time. The bounds are as for <see cref="ChartBuilder"/>.</summary>
    /// <exception cref="ArgumentException">There would be no step, or too many.</exception>
    Task<HistoryChart> ChartAsync(ReadChart asked, CancellationToken cancel);

    /// <summary>One execution with the output of its attempts; null: not recorded.</summary>
    Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel);

    /// <summary>
    /// What is recorded of the due times of a job after <paramref name="after"/> and through <paramref name="through"/>: executions
    /// without output, and every skip that touches the range; of each only the oldest <see cref="Accounting.MaxEntries"/> and one more,
    /// which tells the reader that the range is too wide to account for.
    /// </summary>
    Task<RecordedRange> ReadRangeAsync(JobId job, DateTimeOffset after, DateTimeOffset through, CancellationToken cancel);

    /// <summary>The same range for all jobs that have anything in it, with successes reduced to their due times. In no particular order.</summary>
    Task<ImmutableArray<JobSummary>> SummarizeAsync(DateTimeOffset after, DateTimeOffset through, CancellationToken cancel);

    /// <summary>
    /// Deletes records of jobs beyond the policy of each, oldest first, at most <paramref name="most"/> rows of each job and any number
    /// of packed ends; returns the jobs that have more to delete. Skips are kept by the same number and age as executions. How far was
    /// deleted is remembered: see <see cref="RecordedRange.TrimmedThrough"/>.
    /// </summary>
    Task<IReadOnlyCollection<JobId>> TrimAsync(IReadOnlyDictionary<JobId, HistoryPolicy> jobs, DateTimeOffset now, int most, CancellationToken cancel);

    /// <summary>Deletes whatever ended before <paramref name="before"/>, of any job, at most <paramref name="most"/> rows; returns how many.</summary>
    Task<int> TrimOlderAsync(DateTimeOffset before, int most, CancellationToken cancel);

    /// <summary>When this node last removed history to keep the store within its size limit; null: never.</summary>
    HistoryEviction? LastEviction => null;

    /// <summary>A warning that the store's disk was nearly full at the last <see cref="TidyAsync"/>; empty: it was not, or that is not known.</summary>
    string LowSpace => "";

    /// <summary>Whether results may be in packs, as far as this node has seen. It only decides the order of trimming.</summary>
    bool HasPacks => false;

    /// <summary>Whether trimming this job costs so much that it had better wait; it is asked again each minute.</summary>
    bool RestsFromTrimming(JobId job) => false;

    /// <summary>What the store has to do for its own sake; called after the start and each minute.</summary>
    Task TidyAsync(CancellationToken cancel) => Task.CompletedTask;
}

/// <summary>History was removed that the policies of its jobs would have kept.</summary>
/// <param name="What">Such as "older output or runs of backup".</param>
public sealed record HistoryEviction(DateTimeOffset At, HistoryLimit Limit, string What)
{
    public string Warning =>
        $"The history reached {Limit.Setting}, and {What} were removed at {At:u}. Raise the limit, or lower history.keep or the output of jobs";

    /// <param name="jobs">The largest loss first.</param>
    public static HistoryEviction OfJobs(DateTimeOffset at, HistoryLimit limit, IReadOnlyList<string> jobs) =>
        new(at, limit, $"older output or runs of {NameList.Some(jobs)}");
}
