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

    /// <summary>Applies the policy to executions that were planned ahead, lost their node when it shut down, and then
    /// became misfires while no scheduler was active. They would otherwise start however late.</summary>
    internal static void SkipExecutionsMissedInOutage(Decision decision)
    {
        // What loses its node later was not waiting because of the outage.
        var outageEnd = decision.Context.SchedulerActiveSince;
        if (decision.Now < outageEnd || decision.Now - outageEnd > FirstPlanningPeriod)
            return;
        var job = decision.Job;
        var definition = job.Definition;
        var missed =
            from open in job.Open
            where open is { Trigger: Trigger.Schedule, Attempts: { PlacedCount: 0, HasBegun: false } }
            where open.Attempts.All(attempt => WasArmedAhead(attempt) && IsMissed(attempt.StartAt))
            where !IsExemptFromPolicy(job, decision.Context) && !IsCaughtUp(open.Due)
            from attempt in open.Attempts.Unplaced
            select attempt.Id;
        foreach (var id in missed)
            PendingPlacement.Skip(
                decision,
                id,
                FormatSkipReason(definition.Misfire, Planning.SchedulerUnavailableCause)
            );

        static bool WasArmedAhead(OpenAttempt attempt) =>
            attempt.PlannedAt < attempt.StartAt && !PendingPlacement.HasPlaceholderNode(attempt.Id);

        bool IsMissed(DateTimeOffset start) => IsMisfire(start, outageEnd);

        // A later due time that has been skipped does not replace this one.
        bool IsStillMissed(DateTimeOffset due) =>
            IsMissed(definition.GetPlannedStart(due)) && (due > job.Cursor || job.Open.Any(open => open.Due == due));

        bool IsCaughtUp(DateTimeOffset due) =>
            GetCatchUpDueTimes(
                    definition,
                    Planning.SecondBefore(due),
                    GetMisfireCutoff(outageEnd),
                    outageEnd,
                    IsStillMissed
                )
                .Contains(due);
    }

    // A wait for a node, a slot or an earlier run outlasts an outage. Without a schedule, the policy cannot be applied.
    private static bool IsExemptFromPolicy(JobState job, PlanningContext context)
    {
        var definition = job.Definition;
        if (definition.Target.Independent || definition.Target.Wait > TimeSpan.Zero)
            return true;
        if (context.Slots.HasConcurrencyLimit(definition) || definition.WhyUninterpretable() is not null)
            return true;
        if (definition is { Overlap: OverlapPolicy.Skip } or { Overlap: OverlapPolicy.Allow, PauseAfterFailures: 0 })
            return false;
        var firstDue = job.Open.Min(open => open.Due);
        return job.Open.Any(open => open.Attempts.HasBegun)
            || PendingPlacement.GetUnblockedTime(definition, job.Last, asked: null, firstDue) is not null;
    }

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
