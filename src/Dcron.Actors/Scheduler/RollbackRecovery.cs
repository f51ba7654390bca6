using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Scheduler;

/// <summary>Moves a store rollback from this node's file to the journal, for all later terms.</summary>
internal sealed class RollbackRecovery(DcronSettings settings, ILoggingAdapter log)
{
    private RollbackNotice? rollbackNotice;

    // Sent to the pause actor, again after its restart, until all partitions have stored it.
    public SetPause? InitialPause { get; private set; }

    /// <summary>The rollback that the new term records. Null if there has never been one.</summary>
    public StoreRollback? ReadRollback(ImmutableArray<TermBegan> terms, DateTimeOffset now)
    {
        var known = terms.Select(term => term.Rollback).OfType<StoreRollback>().MaxBy(rollback => rollback.At);
        if ((rollbackNotice = settings.RollbackFile?.Read()) is not { } notice)
            return known;
        // Apply the requested pause only if no other node has been the active scheduler since the rollback. Otherwise
        // the cluster is in use again, and a later failover to this node must not pause it.
        if (notice.Paused && terms.All(term => term.At <= notice.At || term.Node == settings.NodeName))
        {
            var reason = $"the store was restored at {Instants.Format(notice.At)}";
            InitialPause = new SetPause(null, reason, By: "store recovery", Until: null) { ByAdministrator = true };
        }

        if (notice.CatchUp || known?.At >= notice.At)
            return known;

        var rollback = StoreRollback.Create(Instants.Earlier(notice.At, now), settings.ArmAhead);
        log.Warning(
            "The store was rolled back. At-most-once jobs skip their unrecorded due times through {0}; use 'dcron job backfill' to run them.",
            Instants.Format(rollback.Through)
        );
        return rollback;
    }

    public void ClearInitialPause() => InitialPause = null;

    public void DeleteRollbackNotice()
    {
        try
        {
            if (rollbackNotice is { } applied)
                settings.RollbackFile?.Delete(applied);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning(
                "Cannot delete {0}. Delete it manually, or the next start applies it again: {1}",
                settings.RollbackFile?.Path,
                e.Message
            );
        }
    }
}
