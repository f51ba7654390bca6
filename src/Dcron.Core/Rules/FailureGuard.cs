using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The rules of <see cref="JobDefinition.PauseAfterFailures"/>. An execution gets a node only if the job would
/// stay below the limit even if all earlier open executions failed. So no execution starts after the last allowed
/// failure, however late the scheduler learns of that failure.</summary>
internal static class FailureGuard
{
    /// <summary>Call this method in the same decision that ends the execution, so that the failure and the pause are
    /// persisted in one journal write.</summary>
    public static void PauseIfFailureLimitReached(Decision decision, ExecutionId ended, Outcome outcome)
    {
        if (!FailureStreak.IsFailure(outcome) || decision.State is { Definition.Target.Independent: true })
            return;
        if (decision.State is not { Deleted: false, Definition.PauseAfterFailures: > 0 and var limit } job)
            return;
        // Only an indefinite pause of the job itself is kept. A temporary or rule-based pause is replaced, because the
        // job would otherwise resume and keep failing.
        if (job.ConsecutiveFailures < limit || job.Pause?.LastsAtLeastUntil(until: null) == true)
            return;

        var count = job.ConsecutiveFailures;
        var failures =
            count == 1 ? $"execution {ended} failed" : $"{count} consecutive executions failed, most recently {ended}";
        var reason = $"{failures} (pauseAfterFailures is {limit}); fix the cause, then resume the job";
        var paused = new JobEvent.Paused(job.Name, decision.Now, reason) { By = Pause.FailureGuardAuthor };
        Pauses.PauseAndRevokeAttempts(decision, paused);
    }

    /// <summary>An execution whose outcome must be known before another may get a node, if any.</summary>
    /// <param name="waiting">The waiting execution, or null for a new one, which comes after all open ones.</param>
    public static OpenExecution? FindBlockingExecution(JobState job, OpenExecution? waiting)
    {
        if (job.Definition is { PauseAfterFailures: 0 } or { Target.Independent: true })
            return null;
        if (waiting is not null && (waiting.Forced || WasEverPlaced(waiting)))
            return null;

        // At or above the failure limit, the job is paused and only manual runs remain. They run one at a time.
        var room = Math.Max(1, job.Definition.PauseAfterFailures - job.ConsecutiveFailures);
        OpenExecution? first = null;
        foreach (var open in job.Open)
        {
            if (job.BelongsToDeletedJob(open))
                continue;
            if (waiting is not null && !WasEverPlaced(open) && !OverlapRules.IsEarlierInQueue(open, waiting))
                continue;

            first ??= open;
            if (--room == 0)
                return first;
        }

        return null;
    }

    private static bool WasEverPlaced(OpenExecution open) =>
        open.Attempts.Any(attempt => !PendingPlacement.HasPlaceholderNode(attempt.Id));
}
