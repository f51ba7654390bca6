using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Group commit: batches the pending writes of all persistence ids into transactions, several of which can be
/// in flight.</summary>
internal sealed class Committer(JournalSettings settings, TransactionRunner transactionRunner)
{
    // With this many transactions in flight, only full transactions are sent.
    private const int InFlightThresholdForBatching = 2;

    private readonly Lock gate = new();
    private readonly WriteQueues writeQueues = new(settings);
    private int transactionsInFlight;
    private bool isSendScheduled;

    /// <returns>A task that completes when the entire write is stored.</returns>
    /// <exception cref="EtcdException">The write failed, or its outcome is unknown.</exception>
    public Task WriteAsync(Write write)
    {
        bool accepted;
        lock (gate)
            accepted = writeQueues.TryAdd(write);
        if (!accepted)
            return Task.FromException(CreateEarlierWriteFailedException(write));

        ScheduleSend();
        return write.Completion;
    }

    /// <summary>Completes when the persistence id has no pending or in-flight write.</summary>
    public Task WaitUntilIdleAsync(string persistenceId)
    {
        lock (gate)
            return writeQueues.WaitUntilIdleAsync(persistenceId);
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
                transaction = CanSendTransaction() ? writeQueues.DequeueTransaction() : null;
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
        writeQueues.ReadyEventCount > 0
        && transactionsInFlight < settings.MaxTransactionsInFlight
        && (
            transactionsInFlight < InFlightThresholdForBatching
            || writeQueues.ReadyEventCount >= settings.MaxTransactionOperations
        );

    private async Task CommitAndCompleteWritesAsync(Transaction transaction)
    {
        EtcdMetrics.TransactionsInFlight.Add(1);
        var outcomes = await transactionRunner.RunAsync(transaction);
        EtcdMetrics.TransactionsInFlight.Add(-1);

        List<(Write Write, Exception? Reason)> ended = [];
        lock (gate)
        {
            transactionsInFlight--;
            for (var i = 0; i < outcomes.Length; i++)
                foreach (var write in writeQueues.CompletePart(transaction.Parts[i], outcomes[i]))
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
