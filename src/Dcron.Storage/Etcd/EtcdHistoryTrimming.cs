using System.Globalization;
using Akka.Persistence.Etcd.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Storage.Sql;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>Deletes old history from etcd in small batches, oldest first. Each job's trim point is recorded before deleting.</summary>
internal sealed class EtcdHistoryTrimming(EtcdConnection connection, EtcdHistoryKeys keys, EtcdHistoryReader reader)
{
    private const string What = "Trimming the history";
    private const int RowsPerTransaction = 40;
    private const int MarksPerTransaction = 100;
    private const int JobsPerTransaction = 20;
    private const int AtOnce = 4;
    private const int MaxTurns = 10;

    /// <summary>Deletes at most <paramref name="most"/> rows per job, and returns the jobs that may have more to delete.</summary>
    public async Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs, DateTimeOffset now, int most, CancellationToken cancel)
    {
        var more = new List<JobId>();

        // Batch the jobs, because etcd copies its buffer of recent writes for each read request.
        foreach (var some in jobs.Chunk(JobsPerTransaction))
        {
            var doomed = new List<TrimCandidate>();
            foreach (var ((job, keep), contents) in some.Zip(await ContentsAsync(some.Select(job => job.Key.Value), cancel)))
            {
                var ofJob = await ExpiredAsync(contents, keep, now, most, cancel);
                if (ofJob.Count >= most) more.Add(job);
                doomed.AddRange(ofJob);
            }

            await DeleteAsync(doomed, cancel);
        }

        return more;
    }

    /// <summary>Deletes each given execution and its job's older ones.</summary>
    /// <returns>The jobs that may have more to delete.</returns>
    public async Task<IReadOnlyCollection<JobId>> TrimThroughAsync(IEnumerable<ExecutionId> newest, int most, CancellationToken cancel)
    {
        var (doomed, more) = (new List<TrimCandidate>(), new List<JobId>());
        foreach (var id in newest)
        {
            var end = EtcdHistoryKeys.EndOf(keys.Attempt(EtcdHistoryKeys.Execution(id.Job.Value, id.Due.ToUnixTimeSeconds(), id.Suffix)));
            var ofJob = await AttemptsAsync(keys.Attempts(id.Job.Value), end, _ => true, most, cancel);
            if (ofJob.Count >= most) more.Add(id.Job);
            doomed.AddRange(ofJob);
        }

        await DeleteAsync(doomed, cancel);
        return more;
    }

    /// <summary>Deletes rows of all jobs that were due and ended before this time.</summary>
    /// <returns>The number of deleted rows.</returns>
    public async Task<int> TrimOlderAsync(DateTimeOffset before, int most, CancellationToken cancel)
    {
        var doomed = new List<TrimCandidate>();
        await foreach (var kv in reader.KeysAsync(keys.NewestFrom(before.ToUnixTimeSeconds()), EtcdHistoryKeys.EndOf(keys.Newest), descending: false, cancel))
        {
            if (doomed.Count == most) break;
            if (EtcdHistoryValues.SizeOf(kv.Value).Ended < before.ToUnixTimeMilliseconds()) doomed.Add(Of(kv.Key));
        }

        await DeleteAsync(doomed, cancel);
        return doomed.Count;
    }

    /// <summary>Deletes the attempts and skips that these index keys refer to.</summary>
    public Task DeleteEntriesAsync(IEnumerable<ByteString> entries, CancellationToken cancel) => DeleteAsync([.. entries.Select(entry => Of(entry))], cancel);

    private async Task<IEnumerable<Contents>> ContentsAsync(IEnumerable<string> jobs, CancellationToken cancel)
    {
        var (names, request) = (jobs.ToList(), new TxnRequest());
        foreach (var job in names)
        {
            request.Read(FirstKeys(keys.Attempts(job), EtcdHistoryReader.Rows));
            request.Read(FirstKeys(keys.Skips(job), 1));
        }

        var found = (await connection.TxnAsync(What, request, cancel)).Responses;
        return names.Select((job, i) => new Contents(job, found[2 * i].ResponseRange, HasSkips: found[(2 * i) + 1].ResponseRange.Kvs.Count > 0));

        static RangeRequest FirstKeys(ByteString start, int limit) =>
            new() { Key = start, RangeEnd = EtcdHistoryKeys.EndOf(start), Limit = limit, KeysOnly = true };
    }

    private async Task<List<TrimCandidate>> ExpiredAsync(Contents of, HistoryPolicy keep, DateTimeOffset now, int most, CancellationToken cancel)
    {
        var doomed = await ExcessAsync(of, keep.Keep, most, cancel);
        if (doomed.Count < most && of.HasSkips) doomed.AddRange(await ExcessSkipsAsync(of.Job, keep.Keep, most - doomed.Count, cancel));
        if (doomed.Count >= most || keep.MaxAge is not { } age || now - DateTimeOffset.UnixEpoch <= age) return doomed;

        var hasOldAttempts = of.FirstAttempts.Kvs is [var oldest, ..] && EtcdHistoryKeys.IdOf(keys.PathOfAttempt(oldest.Key)).Due < now - age;
        if (hasOldAttempts || of.HasSkips) doomed.AddRange(await TooOldAsync(of.Job, now - age, doomed, most - doomed.Count, cancel));
        return doomed;
    }

    // Selects the attempts of all but the newest executions that the policy keeps.
    private async Task<List<TrimCandidate>> ExcessAsync(Contents of, int keep, int most, CancellationToken cancel)
    {
        var attempts = of.FirstAttempts.Kvs.Select(kv => kv.Key).ToList();
        if (of.FirstAttempts.More)
        {
            var (start, end) = (EtcdHistoryKeys.After(attempts[^1]), EtcdHistoryKeys.EndOf(keys.Attempts(of.Job)));
            await foreach (var kv in reader.KeysAsync(start, end, descending: false, cancel, EtcdHistoryReader.SmallRows, keysOnly: true)) attempts.Add(kv.Key);
        }

        var excess = attempts.GroupBy(EtcdHistoryKeys.ExecutionOf).SkipLast(keep).SelectMany(execution => execution).Take(most);
        return [.. excess.Select(keys.PathOfAttempt).Select(path => new TrimCandidate(false, path, keys.NewestOf(false, path)))];
    }

    private async Task<List<TrimCandidate>> ExcessSkipsAsync(string job, int keep, int most, CancellationToken cancel)
    {
        var start = keys.Skips(job);
        var skips = new List<TrimCandidate>();
        await foreach (var kv in reader.KeysAsync(start, EtcdHistoryKeys.EndOf(start), descending: false, cancel)) skips.Add(Of(EtcdHistoryValues.Skip(kv.Value)));
        return [.. skips.Take(Math.Min(most, skips.Count - keep))];
    }

    private async Task<List<TrimCandidate>> TooOldAsync(string job, DateTimeOffset before, List<TrimCandidate> already, int most, CancellationToken cancel)
    {
        var millis = before.ToUnixTimeMilliseconds();
        var paths = already.Select(d => d.Path).ToHashSet(StringComparer.Ordinal);
        var doomed = await AttemptsAsync(
            keys.Attempts(job), keys.AttemptsFrom(job, before.ToUnixTimeSeconds()), r => r.Finished < millis && !paths.Contains(EtcdHistoryKeys.Path(r)), most, cancel);
        await foreach (var kv in reader.KeysAsync(keys.Skips(job), EtcdHistoryKeys.EndOf(keys.Skips(job)), descending: false, cancel))
        {
            if (doomed.Count >= most) break;
            var skip = EtcdHistoryValues.Skip(kv.Value);
            if (skip.At < millis && !paths.Contains(EtcdHistoryKeys.Path(skip))) doomed.Add(Of(skip));
        }

        return doomed;
    }

    private async Task<List<TrimCandidate>> AttemptsAsync(ByteString start, ByteString end, Func<AttemptRow, bool> which, int most, CancellationToken cancel)
    {
        var doomed = new List<TrimCandidate>();
        await foreach (var kv in reader.KeysAsync(start, end, descending: false, cancel))
        {
            if (doomed.Count == most) break;
            var row = EtcdHistoryValues.Attempt(kv.Value);
            if (which(row)) doomed.Add(new TrimCandidate(false, EtcdHistoryKeys.Path(row), keys.NewestOf(false, EtcdHistoryKeys.Path(row))));
        }

        return doomed;
    }

    private TrimCandidate Of(SkipRow skip) => new(true, EtcdHistoryKeys.Path(skip), keys.NewestOf(true, EtcdHistoryKeys.Path(skip)));

    private TrimCandidate Of(ByteString entry)
    {
        var (isSkip, path) = keys.OfEntry(entry);
        return new TrimCandidate(isSkip, path, entry);
    }

    private async Task DeleteAsync(IReadOnlyCollection<TrimCandidate> doomed, CancellationToken cancel)
    {
        var marks = doomed.Select(d => EtcdHistoryKeys.DueOf(d.IsSkip, d.Path)).GroupBy(d => d.Job, d => d.Due, StringComparer.Ordinal).Select(g => (Job: g.Key, Through: g.Max()));
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancel };
        await Parallel.ForEachAsync(marks.Chunk(MarksPerTransaction), options, async (some, c) => await MarkAsync(some, c));
        await Parallel.ForEachAsync(doomed.Chunk(RowsPerTransaction), options, async (some, c) =>
        {
            var request = new TxnRequest();
            foreach (var row in some)
            {
                request.Delete(row.Entry);
                request.Delete(row.IsSkip ? keys.Skip(row.Path) : keys.Attempt(row.Path));
                if (!row.IsSkip) request.Delete(keys.Outputs(row.Path + "/"), EtcdHistoryKeys.EndOf(keys.Outputs(row.Path + "/")));
            }

            await connection.TxnAsync(What, request, c);
        });
    }

    // Trim points only move forward, even if two nodes trim the same jobs.
    public async Task MarkAsync((string Job, long Through)[] marks, CancellationToken cancel)
    {
        for (var turn = 0; turn < MaxTurns; turn++)
        {
            var request = new TxnRequest();
            var before = await reader.TrimmedAsync(marks.Select(m => m.Job), cancel);
            for (var i = 0; i < marks.Length; i++)
            {
                if (before[i]?.Through >= marks[i].Through) continue;
                var key = keys.Trimmed(marks[i].Job);
                request.Unchanged(key, before[i]?.Revision ?? 0);
                request.Put(key, ByteString.CopyFromUtf8(marks[i].Through.ToString(CultureInfo.InvariantCulture)));
            }

            if (request.Success.Count == 0 || (await connection.TxnAsync(What, request, cancel)).Succeeded) return;
        }

        throw new StoreUnavailableException(
            $"Several nodes are trimming the etcd history of {marks[0].Job} and other jobs concurrently. Retrying in a minute.");
    }

    /// <param name="FirstAttempts">The first page of the job's attempt keys.</param>
    private sealed record Contents(string Job, RangeResponse FirstAttempts, bool HasSkips);

    private readonly record struct TrimCandidate(bool IsSkip, string Path, ByteString Entry);
}
