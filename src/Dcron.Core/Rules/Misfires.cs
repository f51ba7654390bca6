using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Handles missed due times by the job's misfire policy, limited by its window and a maximum count.</summary>
public static class Misfires
{
    private static readonly TimeSpan FirstPlanningPeriod = TimeSpan.FromSeconds(5);

    public static bool IsMisfire(DateTimeOffset due, DateTimeOffset now) => due < now - MisfirePolicy.MisfireThreshold;

    /// <summary>Plans or skips all misfires, so that the next due time is at most
    /// <see cref="MisfirePolicy.MisfireThreshold"/> old. Returns false if planning must wait for a node.</summary>
    internal static bool TryApplyPolicy(Decision decision, string cause) =>
        TryApplyPolicyThrough(decision, GetMisfireCutoff(decision.Now), cause, unintended: true, due =>
            IsMisfire(decision.Job.Definition.GetPlannedStart(due), decision.Now)
        );

    /// <summary>A pause is intentional, so the policy applies to all its due times, even barely late ones.</summary>
    internal static bool TryApplyPolicyAfterPause(Decision decision, string cause)
    {
        Rollbacks.DiscardPossiblyStartedWork(decision);
        var last = JobState.TruncateToSecond(decision.Now);
        return TryApplyPolicyThrough(decision, last, cause, unintended: false, _ => true);
    }

    internal static void SkipPausedDueTimes(Decision decision, string reason)
    {
        if (!decision.Job.IsRevoking)
            Rollbacks.DiscardPossiblyStartedWork(decision);
        Planning.SkipDueTimesThrough(decision, JobState.TruncateToSecond(decision.Now), reason, unintended: false);
    }

    /// <summary>Applies the policy to attempts that were planned ahead, lost their node when it shut down, and then
    /// became misfires while no scheduler was active. They would otherwise start however late.</summary>
    /// <param name="nodes">The nodes whose attempts to check, or null for all.</param>
    internal static void SkipAttemptsMissedInOutage(Decision decision, List<string>? nodes)
    {
        var (job, context) = (decision.Job, decision.Context);
        var outageEnd = context.SchedulerActiveSince;
        if (decision.Now < outageEnd || decision.Now - outageEnd > PlanningContext.ReconnectionPeriod)
            return;
        if (IsExemptFromPolicy(job, context))
            return;
        var missed =
            from open in job.Open
            where open.Trigger == Trigger.Schedule
            from attempt in nodes?.SelectMany(open.Attempts.OnNode) ?? open.Attempts.Unplaced
            where attempt is { Phase: AttemptPhase.Unplaced, Id.Number: 1 } && WasPlannedAhead(attempt)
            where IsDecidedNow(open, attempt) && IsTooLate(job, context, open, attempt, outageEnd)
            select attempt.Id;
        var reason = FormatSkipReason(job.Definition.Misfire, Planning.SchedulerUnavailableCause);
        foreach (var id in missed)
            PendingPlacement.Skip(decision, id, reason);

        // What loses its node later was not waiting because of the outage. A node that stays away from its group's run
        // is skipped as absent instead. An independent node follows the policy whenever it returns.
        bool IsDecidedNow(OpenExecution open, OpenAttempt attempt)
        {
            var isBound = NodeGroups.IsBoundToNode(job, open, attempt.Id);
            var hasReturned = isBound && NodeGroups.FindEligibleNode(job, context, attempt.Id.Node) is not null;
            if (hasReturned && job.Definition.Target.Independent)
                return true;
            return open.Attempts.HasBegun && isBound
                ? hasReturned && AbsentNodes.MayStillReport(context, attempt)
                : decision.Now - outageEnd <= FirstPlanningPeriod;
        }
    }

    /// <summary>Whether the policy skips an attempt that was planned, but had not started by <paramref name="at"/>.
    /// It never skips a retry, a manual run or a backfill.</summary>
    internal static bool IsTooLate(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt,
        DateTimeOffset at
    )
    {
        var late = GetLateness(attempt, at);
        if (late <= MisfirePolicy.MisfireThreshold)
            return false;
        if (
            attempt.Id.Number > 1
            || open.Trigger is Trigger.Manual or Trigger.Backfill
            || WasQueued(job, open, attempt)
        )
            return false;
        var misfire = job.Definition.Misfire;
        if (misfire.Policy == CatchUp.Skip || late > misfire.Window)
            return true;
        return misfire.Policy == CatchUp.Latest
            && open.Trigger == Trigger.Schedule
            && WasPlannedAhead(attempt)
            && !IsExemptFromPolicy(job, context)
            && !OutlastsOnOtherNode()
            && HasLaterMisfire(job, context, attempt.Id, at);

        // The later due time would then be skipped for overlap, and this node would run neither.
        bool OutlastsOnOtherNode() =>
            job.Definition is { Overlap: OverlapPolicy.Skip, Target.Independent: false }
            && open.Attempts.PlacedCount > (attempt.Phase == AttemptPhase.Unplaced ? 0 : 1);
    }

    // The time of a crash is unknown, so a run that it interrupted counts as running until its node reports an end.
    private static bool WasQueued(JobState job, OpenExecution open, OpenAttempt attempt)
    {
        if (job.Definition.Target.Independent)
            return NodeQueues.WasQueued(job, attempt);
        if (OverlapRules.GetExecutorOverlapPolicy(job.Definition, open) != OverlapPolicy.Queue)
            return false;
        // Attempts that a shutdown has disarmed are still queued behind the first of them.
        var since =
            attempt.Phase == AttemptPhase.Unplaced
                ? job.Open.SelectMany(other => other.Attempts.Unplaced).Min(one => one.StartAt)
                : attempt.StartAt;
        return job.Open.Where(earlier => earlier.Due < open.Due).SelectMany(earlier => earlier.Attempts).Any(WasAhead)
            || HasRunEndedAfter(job, since);

        bool WasAhead(OpenAttempt rival) =>
            rival.Result is { } result
                ? rival.HasBegun && result.FinishedAt > since
                : rival.HasBegun || rival.Id.Number > 1;
    }

    private static bool HasRunEndedAfter(JobState job, DateTimeOffset time) =>
        job.Last.Any(end => end.Outcome != Outcome.Skipped && end.At > time);

    /// <summary>An attempt that waited for an earlier execution, a slot or a node is late from its placement.</summary>
    internal static TimeSpan GetLateness(OpenAttempt attempt, DateTimeOffset at) =>
        at - Instants.Later(attempt.StartAt, attempt.PlannedAt ?? attempt.StartAt);

    private static bool WasPlannedAhead(OpenAttempt attempt) =>
        attempt.PlannedAt < attempt.StartAt && !PendingPlacement.HasPlaceholderNode(attempt.Id);

    // A later due time that started on time, or has been skipped, does not replace this one.
    private static bool HasLaterMisfire(JobState job, PlanningContext context, AttemptId id, DateTimeOffset at)
    {
        var due = id.Execution.Due;
        return DueTimes.RunnableBetween(job.Definition, Instants.Later(due, job.Cursor), at).Any(IsMissed)
            || job.Open.Any(later => later.IsScheduled && later.Due > due && IsMissed(later.Due) && Replaces(later));

        bool IsMissed(DateTimeOffset later) => IsMisfire(job.Definition.GetPlannedStart(later), at);

        bool Replaces(OpenExecution later) =>
            NodeGroups.RunsOnGroup(job, later) && !PendingPlacement.HasPlaceholderNode(later.Attempts[0].Id)
                ? later.Attempts.OnNode(id.Node).Any(IsPending)
                : later.Trigger == Trigger.CatchUp || later.Attempts.Any(IsPending);

        bool IsPending(OpenAttempt attempt) =>
            attempt is { Id.Number: 1, IsFinished: false } && !context.HasAttemptStarted(attempt.Id);
    }

    // A wait for a node or a slot outlasts an outage. Without a schedule, the policy cannot be applied.
    private static bool IsExemptFromPolicy(JobState job, PlanningContext context) =>
        job.Definition.Target.Wait > TimeSpan.Zero
        || context.Slots.HasConcurrencyLimit(job.Definition)
        || job.Definition.WhyUninterpretable() is not null;

    /// <summary>Whether a due time would be skipped as a misfire if it waited for the next planning pass.</summary>
    internal static bool IsAboutToBeSkipped(JobDefinition job, DateTimeOffset due, DateTimeOffset now) =>
        job.Misfire.Policy == CatchUp.Skip && IsMisfire(job.GetPlannedStart(due), now.AddSeconds(2));

    private static bool TryApplyPolicyThrough(
        Decision decision,
        DateTimeOffset last,
        string cause,
        bool unintended,
        Func<DateTimeOffset, bool> isMisfire
    )
    {
        var job = decision.Job;
        var reason = FormatSkipReason(job.Definition.Misfire, cause);
        var misfires = GetCatchUpDueTimes(job.Definition, job.Cursor, last, decision.Now, isMisfire).ToHashSet();
        var toPlan = misfires.Concat(GetDueTimesWithinJitter(job, last, isMisfire));
        foreach (var due in toPlan.Order().Where(d => !job.IsPlanned(d)))
        {
            Planning.SkipDueTimesThrough(decision, Planning.SecondBefore(due), reason, unintended);
            if (!Planning.TryPlanDueTime(decision, due, misfires.Contains(due) ? Trigger.CatchUp : Trigger.Schedule))
                return false;
        }

        Planning.SkipDueTimesThrough(decision, last, reason, unintended);
        return true;
    }

    /// <summary>Misfires after <c>after</c> and through <c>last</c> that the policy runs, oldest first.</summary>
    /// <param name="isMisfire">Selects the due times that count, or null for all. Due times excluded by a calendar
    /// never count.</param>
    public static IReadOnlyList<DateTimeOffset> GetCatchUpDueTimes(
        JobDefinition job,
        DateTimeOffset after,
        DateTimeOffset last,
        DateTimeOffset now,
        Func<DateTimeOffset, bool>? isMisfire = null
    )
    {
        var windowStart = now - job.Misfire.Window;
        var from = Instants.Later(after, (windowStart - job.Jitter).AddTicks(-1));
        // The window counts from the delayed start.
        var counts =
            job.Jitter == TimeSpan.Zero
                ? isMisfire
                : due => job.GetPlannedStart(due) >= windowStart && isMisfire?.Invoke(due) != false;
        return job.Misfire.Policy switch
        {
            CatchUp.Skip => [],
            CatchUp.Latest => DueTimes.LatestRunnable(job, from, last, 1, counts),
            CatchUp.All => DueTimes.LatestRunnable(job, from, last, MisfirePolicy.MaxCatchUp, counts),
            _ => throw new ArgumentOutOfRangeException(nameof(job), job.Misfire.Policy, "Unknown misfire policy."),
        };
    }

    // Past due times that are not misfires yet, because jitter delays their start.
    private static IEnumerable<DateTimeOffset> GetDueTimesWithinJitter(
        JobState job,
        DateTimeOffset last,
        Func<DateTimeOffset, bool> isMisfire
    )
    {
        if (job.Definition.Jitter == TimeSpan.Zero)
            return [];
        var after = Instants.Later(last - job.Definition.Jitter, job.Cursor);
        return DueTimes.RunnableBetween(job.Definition, after, last).Where(due => !isMisfire(due));
    }

    /// <summary>The latest start of a delayed due time. After that, it is handled as a misfire.</summary>
    public static DateTimeOffset GetLatestAllowedStart(JobDefinition job, DateTimeOffset due)
    {
        var start = job.GetPlannedStart(due);
        var inWindow = start + job.Misfire.Window;
        var latest = job.Misfire.Policy switch
        {
            CatchUp.Skip => start,
            CatchUp.Latest => DueTimes.FirstRunnable(job, due, inWindow) is { } next
                ? job.GetPlannedStart(next)
                : inWindow,
            CatchUp.All => inWindow,
            _ => throw new ArgumentOutOfRangeException(nameof(job), job.Misfire.Policy, "Unknown misfire policy."),
        };
        var merelyLate = start + MisfirePolicy.MisfireThreshold;
        return latest < merelyLate ? merelyLate : Instants.Earlier(latest, inWindow);
    }

    /// <summary>The latest start of one attempt, whose start time may include its node's offset.</summary>
    public static DateTimeOffset GetLatestAllowedStart(JobDefinition job, DateTimeOffset due, DateTimeOffset startAt) =>
        job.HasNodeOffsets ? GetLatestAllowedStart(job, due) + (startAt - due) : GetLatestAllowedStart(job, due);

    internal static string FormatSkipReason(MisfirePolicy policy, string cause) =>
        policy.Policy == CatchUp.Skip
            ? $"misfire: {cause}; the policy is skip"
            : $"misfire: {cause}; the policy is {FormatPolicy(policy.Policy)} within {DurationText.Format(policy.Window)}";

    // The last whole second that counts as a misfire.
    private static DateTimeOffset GetMisfireCutoff(DateTimeOffset now)
    {
        var limit = now - MisfirePolicy.MisfireThreshold;
        var second = JobState.TruncateToSecond(limit);
        return second == limit ? Planning.SecondBefore(second) : second;
    }

    private static string FormatPolicy(CatchUp policy) =>
        policy switch
        {
            CatchUp.Skip => "skip",
            CatchUp.Latest => "latest",
            CatchUp.All => $"all (at most {MisfirePolicy.MaxCatchUp} at once)",
            _ => policy.ToString(),
        };
}
