using Dcron.Actors.Protocol;

namespace Dcron.Actors.Audit;

/// <summary>
/// Gives API nodes access to the audit store. It runs on every scheduler node at /user/audit, and does not touch the
/// store until the first request. It is stateless: after a crash, callers resend unanswered requests.
/// </summary>
/// <param name="retentionPeriod">The retention period, or zero to keep entries forever.</param>
public sealed class AuditActor(IAuditStore store, TimeSpan retentionPeriod, TimeProvider clock) : UntypedActor
{
    public const string Name = "audit";

    // Limits the entries scanned per page, so that a search with few matches still returns in time.
    private const int ScanBatchSize = 200,
        MaxScanBatches = 25;

    private static readonly TimeSpan TrimInterval = TimeSpan.FromHours(1);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private long? lastTrimTimestamp;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WriteAudit write:
                ReplyAndTrimIfDue(() => WriteAsync(write));
                break;
            case ReadAudit read:
                ReplyAndTrimIfDue(() => ReadAsync(read));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void ReplyAndTrimIfDue(Func<Task<AuditAnswer>> work)
    {
        _ = Task.Run(work).PipeTo(Sender, Self, failure: fault => new AuditAnswer([], Failure: fault.Message));
        if (retentionPeriod == TimeSpan.Zero)
            return;
        if (lastTrimTimestamp is { } last && clock.GetElapsedTime(last) < TrimInterval)
            return;
        lastTrimTimestamp = clock.GetTimestamp();
        _ = Task.Run(DeleteExpiredEntriesAsync);
    }

    private async Task<AuditAnswer> WriteAsync(WriteAudit write)
    {
        await store.WriteAsync(write.Entries, CancellationToken.None);
        return new AuditAnswer([]);
    }

    private async Task<AuditAnswer> ReadAsync(ReadAudit read)
    {
        var query = read.Query;
        var found = new List<AuditEntry>();
        var next = read.Cursor ?? (query.To is { } to ? AuditEntry.GetIdPrefix(to.AddMilliseconds(1)) : null);
        for (var step = 0; step < MaxScanBatches && found.Count < read.Limit; step++)
        {
            var some = await store.ReadAsync(query.Thing, next, ScanBatchSize, CancellationToken.None);
            found.AddRange(some.Where(query.Matches));
            next = some.Count < ScanBatchSize || some[^1].At < query.From ? null : some[^1].Id;
            if (next is null)
                break;
        }

        var page = AuditSizeLimits.SplitIntoBatches(found, read.Limit).FirstOrDefault([]);
        return new AuditAnswer([.. page], page.Count < found.Count ? page[^1].Id : next);
    }

    private async Task DeleteExpiredEntriesAsync()
    {
        try
        {
            await store.DeleteOlderThanAsync(clock.GetUtcNow() - retentionPeriod, CancellationToken.None);
        }
        catch (Exception fault)
        {
            log.Warning("Could not remove old audit log entries; retrying in an hour. {0}", fault.Message);
        }
    }
}
