using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The overlap policy and the failure limit under <see cref="Target.Independent"/>. A node gets an attempt
/// only once its own earlier attempts allow it, so the policies hold across restarts of the node.</summary>
internal static class IndependentNodes
{
    /// <summary>Whether a new execution can be armed on the node at once.</summary>
    public static bool IsFree(JobState job, string node) =>
        !(NodeFailures.GetRemaining(job, node) <= 0)
        && (
            NodeQueues.GetMaxConcurrentRuns(job, node) is not { } room
            || NodeQueues.GetUnfinished(job, node).Count() < room
        );

    /// <summary>An attempt on the same node that must finish first, if any.</summary>
    public static OpenAttempt? FindBlocker(JobState job, OpenExecution open, AttemptId attempt)
    {
        if (open.Forced || PendingPlacement.HasPlaceholderNode(attempt))
            return null;
        if (attempt.Number > 1 && job.Definition.Overlap == OverlapPolicy.Allow)
            return null;
        return NodeQueues.GetMaxConcurrentRuns(job, attempt.Node) is { } room
            ? GetAttemptsAhead(job, attempt).ElementAtOrDefault(room - 1)
            : null;
    }

    public static bool IsPaused(JobState job, OpenExecution open, AttemptId attempt) =>
        attempt.Number == 1 && open.StopsWithPause && NodeFailures.GetRemaining(job, attempt.Node) <= 0;

    /// <summary>Decides on an unplaced attempt of a connected node at its start time, and never earlier, because a
    /// skip is final.</summary>
    public static void ApplyPolicies(Decision decision, OpenExecution open, OpenAttempt attempt)
    {
        if (attempt.Id.Number > 1 || attempt.StartAt > decision.Now || open.Forced)
            return;
        var job = decision.Job;
        var policy = GetPolicy(job, open);
        if (FindBlocker(job, open, attempt.Id) is { } ahead && ExpectedResults.Include(ahead, policy, decision.Context))
            return;
        if (WhySkipped(job, decision.Context, open, attempt.Id) is { } reason)
            PendingPlacement.Skip(decision, attempt.Id, reason);
        else if (policy == OverlapPolicy.Replace)
            foreach (var other in GetAttemptsAhead(job, attempt.Id).Where(other => IsDue(other, decision.Now)))
                Kills.Kill(decision, other.Id.Execution, $"replaced by {open.Id}", attempt.Id.Node);
    }

    private static string? WhySkipped(JobState job, PlanningContext context, OpenExecution open, AttemptId attempt)
    {
        var blocker = FindBlocker(job, open, attempt);
        if (blocker is null && IsPaused(job, open, attempt))
            return StoredReason.FormatPausedNode(job.Name, attempt.Node);

        // Replacing an attempt that waits for a slot would send the same nodes to the end of the queue every time.
        var keepsTurn =
            blocker is { Phase: AttemptPhase.Unplaced, Id.Number: 1 }
            && context.Slots.HasConcurrencyLimit(job.Definition);
        var policy = GetPolicy(job, open);
        var skips = policy == OverlapPolicy.Skip || (policy == OverlapPolicy.Replace && keepsTurn);
        if (skips && blocker is not null && IsDue(blocker, context.Now))
            return StoredReason.FormatOverlap(blocker.Id.Execution);

        var max = NodeGroups.GetMaxBacklog(open);
        var isFull =
            job.Open.Length > max && GetAttemptsAhead(job, attempt).Count(a => a.Phase == AttemptPhase.Unplaced) >= max;
        return isFull ? $"{max} executions of the job wait already, and no more may" : null;
    }

    // A backfill waits for its turn under any policy.
    private static OverlapPolicy GetPolicy(JobState job, OpenExecution open) =>
        open is { Trigger: Trigger.Backfill, IsManual: false } ? OverlapPolicy.Queue : job.Definition.Overlap;

    private static bool IsDue(OpenAttempt attempt, DateTimeOffset now) =>
        attempt.Id.Number > 1 || attempt.StartAt <= now;

    // A node's order: placed attempts, then retries, then first attempts.
    private static IEnumerable<OpenAttempt> GetAttemptsAhead(JobState job, AttemptId own)
    {
        return NodeQueues
            .GetUnfinished(job, own.Node)
            .Where(other => other.Id.Execution != own.Execution && IsAhead(other));

        bool IsAhead(OpenAttempt other)
        {
            if (other.Phase != AttemptPhase.Unplaced)
                return true;
            var isRetry = other.Id.Number > 1;
            return isRetry == (own.Number > 1)
                ? OverlapRules.IsEarlierInQueue(other.Id.Execution, own.Execution)
                : isRetry;
        }
    }
}
