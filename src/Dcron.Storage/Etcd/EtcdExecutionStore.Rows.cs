using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Storage.Sql;
using Etcdserverpb;
using Mvccpb;

namespace Dcron.Storage.Etcd;

// The operations needed to merge individually stored attempts with packs.
public sealed partial class EtcdExecutionStore
{
    private const int JobsPerTransaction = 50;

    public IPackStore Packs => packs;

    public IComparer<ExecutionId> GetSortOrder(ExecutionQuery query) =>
        query.Job is null ? EtcdHistorySearch.IndexOrder : HistorySearch.Order;

    public Task<Page<RecordedExecution>> SearchCandidatesAsync(
        ExecutionQuery query,
        ExecutionId? behind,
        int limit,
        CancellationToken cancel
    )
    {
        var rest = query with { Outcomes = [], Trigger = null };
        bool Fits(AttemptRecord a) =>
            (query.Outcomes.IsEmpty || query.Outcomes.Contains(a.Result.Outcome))
            && a.Trigger == (query.Trigger ?? a.Trigger);
        return WrapErrorsAsync(() =>
            search.FindAsync(query, e => rest.Matches(e) && e.Attempts.Any(Fits), behind, limit, cancel)
        );
    }

    public Task CountAsync(ChartBuilder chart, ReadChart asked, CancellationToken cancel) =>
        WrapErrorsAsync(() => search.CountAsync(chart, asked, cancel));

    public Task ScanAsync(SummaryBuilder summary, CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
        {
            await scan.SummarizeAsync(summary, cancel);
            return true;
        });

    public Task<List<RecordedExecution>> ReadDueTimesAsync(
        IReadOnlyCollection<ExecutionId> dueTimes,
        CancellationToken cancel
    ) =>
        WrapErrorsAsync(async () =>
        {
            var rows = new List<AttemptRow>();
            foreach (var some in dueTimes.Chunk(JobsPerTransaction * 2).Chunk(MaxParallelRequests))
                rows.AddRange((await Task.WhenAll(some.Select(ReadAsync))).SelectMany(read => read));
            return AttemptRow.GroupUnsorted(rows);

            async Task<List<AttemptRow>> ReadAsync(ExecutionId[] ids)
            {
                var request = new TxnRequest();
                foreach (var (job, due) in ids.Select(id => (id.Job.Value, id.Due.ToUnixTimeSeconds())))
                    request.Read(
                        new RangeRequest
                        {
                            Key = keys.AttemptsFrom(job, due),
                            RangeEnd = keys.AttemptsFrom(job, due + 1),
                        }
                    );
                var answer = await connection.TxnAsync("Reading the history", request, cancel);
                return
                [
                    .. answer
                        .Responses.SelectMany(r => r.ResponseRange.Kvs)
                        .Select(kv => EtcdHistoryValues.ParseAttempt(kv.Value) with { Output = "" }),
                ];
            }
        });

    public Task<HashSet<ExecutionId>> ListIdsAsync(
        IReadOnlyCollection<JobId>? jobs,
        long from,
        long through,
        CancellationToken cancel
    ) =>
        WrapErrorsAsync(async () =>
        {
            RangeRequest Range(string job) =>
                new()
                {
                    Key = keys.AttemptsFrom(job, from),
                    RangeEnd = keys.AttemptsFrom(job, through + 1),
                    KeysOnly = true,
                };
            if (jobs is not null)
                return
                [
                    .. await ReadForJobsAsync(
                        jobs,
                        Range,
                        kv => EtcdHistoryKeys.ParseExecutionId(keys.PathOfAttempt(kv.Key)),
                        cancel
                    ),
                ];
            var ids = new HashSet<ExecutionId>();
            var start = keys.IndexFrom(through);
            var end = keys.IndexFrom(from - 1);
            await foreach (
                var kv in reader.ScanAsync(start, end, descending: false, cancel, EtcdHistoryReader.LargePageSize)
            )
                if (keys.ParseIndexKey(kv.Key) is (false, var path))
                    ids.Add(EtcdHistoryKeys.ParseExecutionId(path));
            return ids;
        });

    public async Task<Dictionary<JobId, (int Count, long Oldest)>> CountSkipsAsync(
        IReadOnlyCollection<JobId> jobs,
        CancellationToken cancel
    )
    {
        RangeRequest Range(string job) =>
            new() { Key = keys.Skips(job), RangeEnd = EtcdHistoryKeys.PrefixEnd(keys.Skips(job)) };
        var skips = await WrapErrorsAsync(() =>
            ReadForJobsAsync(jobs, Range, kv => EtcdHistoryValues.ParseSkip(kv.Value), cancel)
        );
        return skips
            .GroupBy(skip => skip.Job, skip => skip.At)
            .ToDictionary(job => JobId.Of(job.Key), job => (job.Count(), job.Min()));
    }

    public Task<IReadOnlyCollection<JobId>> TrimThroughAsync(
        IReadOnlyCollection<ExecutionId> newest,
        int most,
        CancellationToken cancel
    ) => WrapErrorsAsync(() => trimming.TrimThroughAsync(newest, most, cancel));

    private async Task<List<T>> ReadForJobsAsync<T>(
        IEnumerable<JobId> jobs,
        Func<string, RangeRequest> range,
        Func<KeyValue, T> read,
        CancellationToken cancel
    )
    {
        var found = new List<T>();
        foreach (var some in jobs.Chunk(JobsPerTransaction))
        {
            var request = new TxnRequest();
            foreach (var job in some)
                request.Read(range(job.Value));
            found.AddRange(
                (await connection.TxnAsync("Reading the history", request, cancel))
                    .Responses.SelectMany(r => r.ResponseRange.Kvs)
                    .Select(read)
            );
        }

        return found;
    }
}
