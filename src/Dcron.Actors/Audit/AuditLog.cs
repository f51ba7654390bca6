using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Audit;

/// <summary>A node's <see cref="IAudit"/>. Outcomes and events that cannot be written are buffered and retried. If the
/// buffer is full, they go to the node's log.</summary>
public sealed class AuditLog : IAudit, IDisposable
{
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxRetryInterval = TimeSpan.FromSeconds(30);
    private const int MaxPendingEntries = 2000;

    private readonly AuditClient auditClient;
    private readonly string nodeName;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log;
    private readonly ITimer retryTimer;
    private readonly string randomIdPart = RandomNumberGenerator.GetHexString(8, lowercase: true);
    private readonly Lock gate = new();
    private readonly AuditAggregator repeatedEventCounter = new();
    private readonly Dictionary<string, AuditEntry> pendingEntries = [];
    private readonly ResendBackoff backoff = new(RetryInterval, MaxRetryInterval, Random.Shared);
    private Task lastRetry = Task.CompletedTask;
    private uint sequenceNumber;

    public AuditLog(AuditClient link, string node, TimeProvider clock, ILoggingAdapter log)
    {
        this.auditClient = link;
        nodeName = node;
        this.clock = clock;
        this.log = log;
        retryTimer = clock.CreateTimer(state => _ = RetryIfDueAsync(), null, RetryInterval, RetryInterval);
    }

    public bool IsEnabled => true;

    public async Task<T> RunAuditedChangeAsync<T>(
        AuditEntry asked,
        Func<Task<T>> change,
        Func<AuditEntry, T, AuditEntry> ended,
        CancellationToken cancel
    )
    {
        cancel.ThrowIfCancellationRequested();
        var entry = WithIdAndTimestamp(asked with { Outcome = AuditOutcome.Unknown });
        try
        {
            await auditClient.WriteAsync(entry);
        }
        catch (SchedulerUnavailableException fault)
        {
            BufferEntry(entry.WithOutcome(AuditOutcome.Failed, "the audit log was unavailable"));
            const string Reason = "Nothing was changed because the request could not be audited; it is safe to retry.";
            throw new SchedulerUnavailableException($"{Reason} {fault.Message}", fault) { WasNeverSent = true };
        }

        try
        {
            var answer = await change();
            await WriteOrBufferAsync(AuditSizeLimits.Truncate(ended(entry, answer)));
            return answer;
        }
        catch (Exception fault) when (fault is not (SchedulerUnavailableException or OperationCanceledException))
        {
            await WriteOrBufferAsync(AuditSizeLimits.Truncate(entry.WithOutcome(AuditOutcome.Failed, fault.Message)));
            throw;
        }
    }

    public Task ReplaceAsync(AuditEntry redacted) => auditClient.WriteAsync(redacted);

    public void RecordEvent(AuditEntry entry)
    {
        lock (gate)
        {
            var counted = repeatedEventCounter.AddOrAggregate(WithIdAndTimestamp(entry));
            if (counted.Count == 1)
                _ = WriteOrBufferAsync(counted);
            else
                BufferEntry(counted);
        }
    }

    public async Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel)
    {
        var answer = await auditClient.AskAsync(new ReadAudit(query, cursor, limit), cancel);
        return new Page<AuditEntry>(answer.Entries, answer.Next);
    }

    /// <summary>Retries pending entries once at shutdown, and logs those that remain.</summary>
    public async Task CloseAsync(TimeSpan within)
    {
        await RetryPendingAsync().WaitAsync(within, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (gate)
        {
            foreach (var entry in pendingEntries.Values)
                LogDroppedEntry(entry);
            pendingEntries.Clear();
        }
    }

    public void Dispose() => retryTimer.Dispose();

    /// <returns>The retry in flight, if there is one.</returns>
    internal Task RetryIfDueAsync()
    {
        lock (gate)
        {
            if (pendingEntries.Count == 0 || !lastRetry.IsCompleted || !backoff.IsDue(clock.Now()))
                return lastRetry;
            backoff.RecordSend(clock.Now());
            return lastRetry = RetryPendingAsync();
        }
    }

    private AuditEntry WithIdAndTimestamp(AuditEntry entry)
    {
        var now = clock.Now();
        return AuditSizeLimits.Truncate(entry) with
        {
            Id = $"{AuditEntry.GetIdPrefix(now)}-{randomIdPart}{Interlocked.Increment(ref sequenceNumber):x8}",
            At = now,
            Node = nodeName,
        };
    }

    private Task RetryPendingAsync()
    {
        lock (gate)
            return Task.WhenAll(pendingEntries.Values.ToList().ConvertAll(WriteOrBufferAsync));
    }

    private async Task WriteOrBufferAsync(AuditEntry entry)
    {
        BufferEntry(entry);
        try
        {
            await auditClient.WriteAsync(entry);
        }
        catch (SchedulerUnavailableException)
        {
            return; // The entry stays buffered for the next retry.
        }

        lock (gate)
        {
            backoff.Clear();
            // Remove the buffered entry only if it is the one that was written. It may have been replaced meanwhile by
            // one with a higher repeat count.
            if (ReferenceEquals(pendingEntries.GetValueOrDefault(entry.Id), entry))
                pendingEntries.Remove(entry.Id);
        }
    }

    private void BufferEntry(AuditEntry entry)
    {
        lock (gate)
        {
            if (pendingEntries.Count < MaxPendingEntries || pendingEntries.ContainsKey(entry.Id))
                pendingEntries[entry.Id] = entry;
            else
                LogDroppedEntry(entry);
        }
    }

    private void LogDroppedEntry(AuditEntry entry) =>
        log.Warning(
            "This entry or its outcome may be missing from the audit log: {0}",
            AuditJson.Serialize(entry with { Before = null, After = null })
        );
}
