using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Keeps at-most-once jobs from repeating work after a <see cref="StoreRollback"/>. Jobs with <c>onLost:
/// rerun</c> follow their misfire policy. The rules compare timestamps only, so every later term applies them too: a
/// paused job needs them when it is resumed.</summary>
public static class Rollbacks
{
    public const string MayHaveRunReason =
        "the store was rolled back to an earlier state; this may have run before the rollback";

    /// <summary>Skips or ends all work without an executor that may have started in the missing window.</summary>
    internal static void DiscardPossiblyStartedWork(Decision decision)
    {
        if (FindApplicableRollback(decision) is { } rollback)
            DiscardPossiblyStartedWork(decision, rollback);
    }

    private static void DiscardPossiblyStartedWork(Decision decision, StoreRollback rollback)
    {
        var name = decision.Job.Name;
        if (decision.Job.Pause is null && decision.Job.Cursor < rollback.Through)
            Planning.SkipDueTimesThrough(decision, rollback.Through, MayHaveRunReason, unintended: true);
        if (decision.Job.Backfill is { EndedAt: null, Left.IsEmpty: false } backfill && backfill.At <= rollback.At)
            decision.Emit(new JobEvent.BackfillCancelled(name, decision.Now));
        foreach (var join in decision.Job.DependentInbox.Joins.Where(j => !j.Settled && MayHaveRun(j, rollback)))
        {
            var skipped = new JobEvent.JoinSkipped(name, decision.Now, join.Due, join.Suffix, MayHaveRunReason)
            {
                Cause = Cause.FromSkip(name, MayHaveRunReason),
                Dependents = decision.Context.GetDependents(name),
                Again = join.Again,
            };
            decision.Emit(skipped);
        }

        if (!decision.Job.HasAttemptInPhase(AttemptPhase.Unplaced))
            return;
        var attempts = decision.Job.Open.SelectMany(open => open.Attempts);
        foreach (var attempt in attempts.Where(attempt => attempt.Phase == AttemptPhase.Unplaced))
            TryEndPossiblyStartedAttempt(decision, attempt);
    }

    /// <summary>Handles an attempt that its executor does not know. Normally it never started, but after a rollback it
    /// may have finished and been acknowledged.</summary>
    /// <returns>True if the attempt was ended as lost and must not be armed again.</returns>
    internal static bool TryEndPossiblyStartedAttempt(Decision decision, OpenAttempt attempt)
    {
        if (FindApplicableRollback(decision) is not { } rollback)
            return false;
        if (attempt.StartAt > rollback.Through || attempt.PlannedAt > rollback.At)
            return false;
        var lost = new AttemptResult(Outcome.Lost, null, MayHaveRunReason, null, decision.Now);
        AttemptResultRules.FinishAttempt(decision, attempt.Id, lost);
        return true;
    }

    private static StoreRollback? FindApplicableRollback(Decision decision)
    {
        if (decision.Context.LatestStoreRollback is not { } rollback || decision.State is not { Deleted: false } job)
            return null;
        return job.CreatedAt <= rollback.At && job.Definition.OnLost != OnLost.Rerun ? rollback : null;
    }

    // Rerunning a parent for the missing window must not trigger this job again, but a later manual run does.
    private static bool MayHaveRun(Join join, StoreRollback rollback) =>
        join.At <= rollback.At || (join is { Suffix.Length: 0, Again: false } && join.Due <= rollback.Through);
}
