using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Executions;
using Dcron.Core.History;

namespace Dcron.Actors.History.Packs;

/// <summary>Keeps packs, for several nodes at once. Due times are in Unix seconds, and ranges include both ends.</summary>
public interface IPackStore
{
    /// <summary>So many packs can be replaced at once: etcd takes 128 conditions.</summary>
    const int MaxReplaced = 120;

    /// <summary>The size limit of the whole history; null: there is none.</summary>
    HistoryLimit? Limit { get; }

    /// <summary>Nothing that is due later is in a pack; null: nothing was ever packed.</summary>
    Task<long?> HorizonAsync(CancellationToken cancel);

    /// <summary>Moves the horizon, never back. From then on releases that know no packs refuse the store.</summary>
    Task ExtendAsync(long horizon, CancellationToken cancel);

    /// <summary>The packs that touch a range, the greatest <see cref="Pack.Last"/> first, fetched as they are read.</summary>
    IAsyncEnumerable<Pack> ReadAsync(int shelf, long from, long through, CancellationToken cancel);

    /// <summary>
    /// Writes <paramref name="fresh"/> and then removes what is left of <paramref name="old"/>, each in its order. A pack with the key of an old one
    /// takes its place.
    /// </summary>
    /// <param name="old">Of one shelf, as they were read.</param>
    /// <returns>False: one of the old was changed by somebody else. Then, as after a fault, a part may be done.</returns>
    Task<bool> ReplaceAsync(IReadOnlyList<Pack> old, IReadOnlyList<Pack> fresh, CancellationToken cancel);

    /// <summary>The due time through which ends have to go for lack of room; null: there is room.</summary>
    Task<long?> ExcessAsync(CancellationToken cancel);
}

/// <summary>A store with a row for each attempt and skip, and what <see cref="PackedHistory"/> has to ask it. Its answers leave out the packs.</summary>
public interface IRowStore : IExecutionStore, IFormatMark, IAsyncDisposable
{
    IPackStore Packs { get; }

    /// <summary>The order in which a search finds executions.</summary>
    IComparer<ExecutionId> OrderOf(ExecutionQuery query);

    /// <summary>As <see cref="IExecutionStore.SearchAsync"/>, but it is enough that one attempt has an outcome that is asked for.</summary>
    Task<Page<RecordedExecution>> CandidatesAsync(ExecutionQuery query, ExecutionId? behind, int limit, CancellationToken cancel);

    Task CountAsync(ChartBuilder chart, ReadChart asked, CancellationToken cancel);

    /// <summary>Gives the builder every attempt in its range, the skips, and how far each job is trimmed.</summary>
    Task ScanAsync(SummaryBuilder summary, CancellationToken cancel);

    /// <summary>All executions of the same job and due time as one of these, whatever their suffix. Output may be left out.</summary>
    Task<List<RecordedExecution>> ReadDueTimesAsync(IReadOnlyCollection<ExecutionId> dueTimes, CancellationToken cancel);

    async Task<ImmutableArray<JobSummary>> IExecutionStore.SummarizeAsync(DateTimeOffset after, DateTimeOffset through, CancellationToken cancel)
    {
        var summary = new SummaryBuilder(after, through);
        await ScanAsync(summary, cancel);
        foreach (var execution in await ReadDueTimesAsync(summary.Wanted(), cancel)) summary.Add(execution);
        return summary.Build();
    }

    /// <summary>The executions that have a row, and were due in that range of Unix seconds.</summary>
    /// <param name="jobs">Null: of all jobs.</param>
    Task<HashSet<ExecutionId>> IdsAsync(IReadOnlyCollection<JobId>? jobs, long from, long through, CancellationToken cancel);

    /// <summary>Of those of the jobs that have skips: how many, and when the first was decided, in Unix milliseconds.</summary>
    Task<Dictionary<JobId, (int Count, long Oldest)>> CountSkipsAsync(IReadOnlyCollection<JobId> jobs, CancellationToken cancel);

    /// <summary>Deletes each of these executions and the older ones of its job, at most so many rows of a job; returns the jobs that have more.</summary>
    Task<IReadOnlyCollection<JobId>> TrimThroughAsync(IReadOnlyCollection<ExecutionId> newest, int most, CancellationToken cancel);
}
