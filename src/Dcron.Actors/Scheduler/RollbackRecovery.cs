using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Stores;

namespace Dcron.Actors.Scheduler;

/// <summary>Prepares the first journal entry of a term, which records a store rollback for all later terms.</summary>
internal sealed class RollbackRecovery(DcronSettings settings, StoreMemory memory, ILoggingAdapter log)
{
    private RollbackNotice? rollbackNotice;

    // Sent to the pause actor, again after its restart, until all partitions have stored it.
    public SetPause? InitialPause { get; private set; }

    /// <returns>Null if the store belongs to another cluster.</returns>
    public TermBegan? CreateTerm(SchedulerState state, PositionsRead read, DateTimeOffset now)
    {
        var terms = state.RecentTerms;
        var seen = read.Witness;
        rollbackNotice = settings.RollbackFile?.Read();
        // A SQLite backup may be restored onto a newly set up machine, where mark-restored declares it as this node's.
        var isClaimed = rollbackNotice is not null && (rollbackNotice.Adopt || !settings.UsesMembershipTable);
        if (!isClaimed && state.Store?.IsForeignTo(settings.ClusterId, seen) == true)
        {
            memory.Refusal = new(
                "The store belongs to another cluster",
                IsHealthy: false,
                IsCritical: true,
                StoreState.ForeignStoreRemedy
            );
            log.Error("{0}, so this node schedules nothing. {1}", memory.Refusal.Description, memory.Refusal.Remedy);
            return null;
        }

        memory.Refusal = null;
        // Apply the requested pause only if no other node has been the active scheduler since the rollback. Otherwise
        // the cluster is in use again, and a later failover to this node must not pause it.
        if (
            rollbackNotice is { Paused: true } notice
            && terms.All(term => term.At <= notice.At || term.Node == settings.NodeName)
        )
        {
            var reason = $"the store was {(notice.Adopt ? "adopted" : "restored")} at {Instants.Format(notice.At)}";
            InitialPause = new SetPause(null, reason, By: "store recovery", Until: null) { ByAdministrator = true };
        }

        var comparison = new StoreComparison(
            state.Store,
            state.Term,
            terms.LastOrDefault()?.At ?? now,
            seen,
            read.Positions
        )
        {
            KnownRollback = terms.Select(term => term.Rollback).OfType<StoreRollback>().MaxBy(rollback => rollback.At),
            Notice = rollbackNotice,
            PreviousTermStartedAt = terms.TakeLast(2).FirstOrDefault()?.At ?? now,
            IsWitnessComplete =
                memory.Guard?.Term is { } own
                && (own.Epoch, own.Term) == (seen?.Epoch, seen?.Term)
                && own.Term >= state.Term,
        };
        var (store, rollback) = comparison.Decide(
            Guid.NewGuid().ToString("n"),
            settings.ClusterId,
            settings.ArmAhead,
            now
        );
        if (rollback is not null && rollback != comparison.KnownRollback)
            log.Warning(
                "The store was rolled back. At-most-once jobs skip their unrecorded due times through {0}, which may have run. Run 'dcron doctor'.",
                Instants.Format(rollback.Through)
            );
        if (store.Incident is { Kind: StoreIncident.Emptied } emptied && emptied.ToProblem() is { } problem)
            log.Error("{0}. {1}", problem.Cause, problem.Remedy);
        return new TermBegan(comparison.NextTerm, settings.NodeName, now) { Rollback = rollback, Store = store };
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

/// <summary>Where the streams of a witness end in the store.</summary>
internal sealed record PositionsRead(StoreWitness? Witness, Dictionary<string, long> Positions)
    : INoSerializationVerificationNeeded,
        IDeadLetterSuppression;
