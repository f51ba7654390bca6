using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>Compacts etcd's revisions to free the space of deleted data. It keeps the last interval's revisions, so
/// that interrupted live queries can resume. It is safe to run on several nodes.</summary>
internal sealed class Compactor(EtcdConnection connection, EtcdKeys keys, ILoggingAdapter log)
{
    private const string PermissionDeniedMessage =
        "etcd is not being compacted, so its database will grow until it is full: newer releases allow only root to compact. "
        + "Enable auto-compaction (--auto-compaction-mode=periodic --auto-compaction-retention=10m on every member) and set compaction.interval = off, or "
        + "grant the user the root role.";

    private long lastReadRevision;
    private long compactedRevision;
    private long permissionDeniedRevision;
    private bool isCompactedExternally;

    /// <summary>Why compaction is failing, or null if no problem is known.</summary>
    public string? FailureMessage { get; private set; }

    /// <summary>Compacts up to the revision that the previous call read. Call it once per interval.</summary>
    public async Task CompactAsync(CancellationToken stop)
    {
        try
        {
            var last = lastReadRevision;
            var current = await connection.RangeAsync("Reading the current revision", CreateProbe(revision: 0), stop);
            lastReadRevision = current.Header.Revision;
            var isCompacted = last <= compactedRevision || await TryCompactAsync(last, stop);
            SetAndLogFailure(isCompacted ? null : PermissionDeniedMessage);
        }
        catch (EtcdException e)
        {
            SetAndLogFailure($"Compacting etcd failed and will be retried at each interval. {e.Message}");
        }
    }

    private async Task<bool> TryCompactAsync(long last, CancellationToken stop)
    {
        try
        {
            var request = new CompactionRequest { Revision = last };
            await connection.CallAsync("Compaction", (e, o) => e.Kv.CompactAsync(request, o), stop);
            EtcdMetrics.Compactions.Add(1);
        }
        catch (EtcdException e) when (e.Fault == EtcdFault.Compacted)
        {
            // Another node compacted first.
        }
        catch (EtcdException e) when (e.Fault == EtcdFault.Permission)
        {
            return await DetectExternalCompactionAsync(last, stop);
        }

        compactedRevision = last;
        return true;
    }

    // Returns whether etcd or another client compacts, in which case this client's missing permission is harmless. It
    // checks whether a revision that this client was not allowed to compact has since been compacted.
    private async Task<bool> DetectExternalCompactionAsync(long last, CancellationToken stop)
    {
        if (permissionDeniedRevision > 0 && await IsCompactedAsync(permissionDeniedRevision, stop))
        {
            isCompactedExternally = true;
            permissionDeniedRevision = last;
        }
        else if (permissionDeniedRevision == 0)
            permissionDeniedRevision = last;
        return isCompactedExternally;
    }

    private async Task<bool> IsCompactedAsync(long at, CancellationToken stop)
    {
        try
        {
            await connection.RangeAsync("Reading an old revision", CreateProbe(at), stop);
            return false;
        }
        catch (EtcdException e)
        {
            return e.Fault == EtcdFault.Compacted;
        }
    }

    private RangeRequest CreateProbe(long revision) =>
        new()
        {
            Key = keys.PersistenceIdsPrefix,
            KeysOnly = true,
            Revision = revision,
        };

    private void SetAndLogFailure(string? problem)
    {
        if (problem is null && FailureMessage is not null)
            log.Info("etcd compaction has resumed");
        else if (problem is not null && FailureMessage is null)
            log.Warning("{0}", problem);
        FailureMessage = problem;
    }
}
