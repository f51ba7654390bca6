using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Group commit: batches the pending writes of all persistence ids into transactions, several of which can be
/// in flight.</summary>
internal sealed class Committer(JournalSettings settings, Commit commit)
{
    // With this many transactions in flight, only full transactions are sent.
    private const int InFlightThresholdForBatching = 2;

    private readonly Lock gate = new();
    private readonly Lanes lanes = new(settings);
    private int transactionsInFlight;
    private bool isSendScheduled;

    /// <returns>A task that completes when the entire write is stored.</returns>
    /// <exception cref="EtcdException">The write failed, or its outcome is unknown.</exception>
    public Task WriteAsync(Write write)
    {
        bool accepted;
        lock (gate)
            accepted = lanes.TryAdd(write);
        if (!accepted)
            return Task.FromException(CreateEarlierWriteFailedException(write));

        ScheduleSend();
        return write.Completion;
    }

    /// <summary>Completes when the persistence id has no pending or in-flight write.</summary>
    public Task WaitUntilIdleAsync(string persistenceId)
    {
        lock (gate)
            return lanes.WaitUntilIdleAsync(persistenceId);
    }

    private static EtcdException CreateEarlierWriteFailedException(Write write) =>
        new(
            EtcdFault.Conflict,
            $"Persisting '{write.PersistenceId}' from sequence number {write.Records[0].SequenceNr} was not attempted: an earlier persist by this "
                + "actor failed, so it must stop."
        );

    // Sends on the thread pool, not the journal actor's thread, so that writes arriving meanwhile join the same
    // transaction.
    private void ScheduleSend()
    {
        lock (gate)
        {
            if (isSendScheduled || !CanSendTransaction())
                return;
            isSendScheduled = true;
        }
        ThreadPool.UnsafeQueueUserWorkItem(static c => c.SendReadyTransactions(), this, preferLocal: false);
    }

    private void SendReadyTransactions()
    {
        while (true)
        {
            Transaction? transaction;
            lock (gate)
            {
                transaction = CanSendTransaction() ? lanes.DequeueTransaction() : null;
                if (transaction is null)
                {
                    isSendScheduled = false;
                    return;
                }
                transactionsInFlight++;
            }
            _ = CommitAndCompleteWritesAsync(transaction);
        }
    }

    private bool CanSendTransaction() =>
        lanes.ReadyEventCount > 0
        && transactionsInFlight < settings.MaxTransactionsInFlight
        && (transactionsInFlight < InFlightThresholdForBatching || lanes.ReadyEventCount >= settings.MaxOperations);

    private async Task CommitAndCompleteWritesAsync(Transaction transaction)
    {
        EtcdMetrics.TransactionsInFlight.Add(1);
        var outcomes = await commit.RunAsync(transaction);
        EtcdMetrics.TransactionsInFlight.Add(-1);

        List<(Write Write, Exception? Reason)> ended = [];
        lock (gate)
        {
            transactionsInFlight--;
            for (var i = 0; i < outcomes.Length; i++)
                foreach (var write in lanes.CompletePart(transaction.Parts[i], outcomes[i]))
                    ended.Add((write, outcomes[i]));
        }

        ScheduleSend();
        foreach (var (write, reason) in ended)
            if (reason is null)
                write.MarkSucceeded();
            else
            {
                EtcdMetrics.WriteFailures.Add(1);
                write.MarkFailed(reason);
            }
    }
}
