using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Commits a transaction and determines which of its parts conflict with another writer.</summary>
internal sealed class TransactionRunner(
    EtcdConnection connection,
    EtcdKeys keys,
    LargeWriteCommitter largeWriteCommitter,
    TagMarkerCache tagMarkerCache,
    TimeProvider time
)
{
    /// <returns>For each part, null on success, or the error. A failed part may still have been stored.</returns>
    public async Task<Exception?[]> RunAsync(Transaction transaction)
    {
        var began = time.GetTimestamp();
        var outcomes = new Exception?[transaction.Parts.Count];
        try
        {
            if (transaction.IsLargeWrite)
                await largeWriteCommitter.CommitAsync(transaction.Parts[0]);
            else if (!await TryCommitAsync(transaction.Parts))
                outcomes = await CommitIndividuallyAsync(transaction.Parts);
        }
        catch (EtcdException e) when (e.Fault == EtcdFault.TooLarge && transaction.Parts.Count > 1)
        {
            outcomes = await CommitIndividuallyAsync(transaction.Parts);
        }
        catch (Exception e)
        {
            Array.Fill(outcomes, e);
        }

        EtcdMetrics.CommitDuration.Record(time.GetElapsedTime(began).TotalSeconds);
        EtcdMetrics.EventsPerCommit.Record(transaction.EventCount);
        EtcdMetrics.CommittedBytes.Add(transaction.EstimatedBytes);
        return outcomes;
    }

    private Task<Exception?[]> CommitIndividuallyAsync(IReadOnlyList<Part> parts) =>
        Task.WhenAll(parts.Select(CommitPartAsync));

    private async Task<Exception?> CommitPartAsync(Part part)
    {
        try
        {
            if (await TryCommitAsync([part]) || await IsStoredAsync(part))
                return null;

            EtcdMetrics.WriteConflicts.Add(1);
            return WriteConflict.CreateException(part);
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private async Task<bool> TryCommitAsync(IReadOnlyList<Part> parts)
    {
        var what = DescribeOperation(parts);
        var answer = await connection.TxnAsync(what, Transaction.BuildRequest(parts, keys, tagMarkerCache));
        if (answer.Succeeded)
            foreach (var part in parts)
                tagMarkerCache.Add(part.Write.PersistenceId, Transaction.GetTags(part));
        return answer.Succeeded;
    }

    // Detects a false conflict: after a lost response, the retry finds this writer's own keys.
    private async Task<bool> IsStoredAsync(Part part)
    {
        var request = new RangeRequest
        {
            Key = part.FirstRecord.Key,
            RangeEnd = keys.EventsRangeEnd(part.Write.PersistenceId),
            Limit = part.RecordCount + 1,
        };
        var stored = await connection.RangeAsync(DescribeOperation([part]), request);
        if (stored.Kvs.Count != part.RecordCount)
            return false;

        for (var i = 0; i < part.RecordCount; i++)
        {
            var record = part.Write.Records[part.StartIndex + i];
            if (stored.Kvs[i].Key != record.Key || stored.Kvs[i].Value != record.Value)
                return false;
        }
        return true;
    }

    private static string DescribeOperation(IReadOnlyList<Part> parts) =>
        parts.Count == 1
            ? $"Persisting '{parts[0].Write.PersistenceId}' (sequence numbers {parts[0].FirstRecord.SequenceNr} to {parts[0].LastRecord.SequenceNr})"
            : $"Persisting {parts.Sum(p => p.RecordCount)} events for {parts.Count} persistence ids (including '{parts[0].Write.PersistenceId}')";
}
