using System.Data.Common;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;

namespace Dcron.Storage.Sql;

// The operations that PackedHistory needs to merge rows with packs.
public sealed partial class SqlExecutionStore
{
    private const int JobsPerStatement = 100;

    public IPackStore Packs { get; }

    public IComparer<ExecutionId> GetSortOrder(ExecutionQuery query) => HistorySearch.Order;

    public Task<Page<RecordedExecution>> SearchCandidatesAsync(
        ExecutionQuery query,
        ExecutionId? behind,
        int limit,
        CancellationToken cancel
    ) => database.ReadAsync(db => HistorySearch.FindCandidatesAsync(db, query, behind, limit, cancel), cancel);

    public Task CountAsync(ChartBuilder chart, ReadChart asked, CancellationToken cancel) =>
        HistoryCounts.ReadAsync(database, chart, asked, cancel);

    public Task ScanAsync(SummaryBuilder summary, CancellationToken cancel) =>
        HistorySummary.ScanAsync(database, summary, cancel);

    public Task<List<RecordedExecution>> ReadDueTimesAsync(
        IReadOnlyCollection<ExecutionId> dueTimes,
        CancellationToken cancel
    ) => HistorySummary.ReadDueTimesAsync(database, dueTimes, cancel);

    public async Task<HashSet<ExecutionId>> ListIdsAsync(
        IReadOnlyCollection<JobId>? jobs,
        long from,
        long through,
        CancellationToken cancel
    )
    {
        static ExecutionId Id(DbDataReader r) =>
            new(JobId.Of(r.GetString(0)), DateTimeOffset.FromUnixTimeSeconds(r.GetInt64(1)), r.GetString(2));
        var all = $"SELECT job, due, suffix FROM dcron_attempts WHERE due BETWEEN {from} AND {through}";
        return
        [
            .. await (
                jobs is null
                    ? database.QueryAsync(all, Id, cancel)
                    : QueryByJobsAsync(jobs, names => $"{all} AND job IN ({names})", Id, cancel)
            ),
        ];
    }

    public async Task<Dictionary<JobId, (int Count, long Oldest)>> CountSkipsAsync(
        IReadOnlyCollection<JobId> jobs,
        CancellationToken cancel
    ) =>
        (
            await QueryByJobsAsync(
                jobs,
                names => $"SELECT job, count(*), min(at) FROM dcron_skips WHERE job IN ({names}) GROUP BY job",
                r => (JobId.Of(r.GetString(0)), ((int)r.GetInt64(1), r.GetInt64(2))),
                cancel
            )
        ).ToDictionary();

    public Task<IReadOnlyCollection<JobId>> TrimThroughAsync(
        IReadOnlyCollection<ExecutionId> newest,
        int most,
        CancellationToken cancel
    ) =>
        database.WriteManyAsync<IReadOnlyCollection<JobId>>(
            async sql =>
            {
                var more = new List<JobId>();
                foreach (var id in newest.OrderBy(id => id.Job))
                    if (
                        await HistoryTrimming.DeleteThroughExecutionAsync(
                            sql,
                            id.Job,
                            id.Due.ToUnixTimeSeconds(),
                            id.Suffix,
                            most,
                            cancel
                        ) >= most
                    )
                        more.Add(id.Job);
                return more;
            },
            cancel
        );

    private async Task<List<T>> QueryByJobsAsync<T>(
        IEnumerable<JobId> jobs,
        Func<string, string> sql,
        Func<DbDataReader, T> read,
        CancellationToken cancel
    )
    {
        var rows = new List<T>();
        foreach (var some in jobs.Chunk(JobsPerStatement))
        {
            (string Name, object Value)[] names = [.. some.Select((job, i) => ($"@j{i}", (object)job.Value))];
            rows.AddRange(
                await database.QueryAsync(sql(string.Join(", ", names.Select(n => n.Name))), read, cancel, names)
            );
        }

        return rows;
    }
}
