using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>
/// Turns due times into executions, or into skips with a reason. Every due time up to the cursor has become one or the other.
/// The cursor moves when <see cref="JobState"/> applies their events. <see cref="SteadyJob"/> plans frequent jobs and moves its own copy of
/// the cursor, and <see cref="SavedJobs"/> sets the cursor of a restored job.
/// </summary>
public static class Planning
{
    public const string Unavailable = "no scheduler or no store was there to start it";

    /// <summary>Plans all that is due by the horizon.</summary>
    /// <param name="cause">Why due times may be late, for the reason of a skip.</param>
    public static void Plan(Decision decision, string cause = Unavailable) => PlanThrough(decision, decision.Context.Horizon, cause);

    /// <summary>Plans what is due by now and arms nothing ahead of its time: what is due later belongs to what the job is about to become.</summary>
    internal static void PlanOnlyDue(Decision decision) => PlanThrough(decision, decision.Now, Unavailable);

    private static void PlanThrough(Decision decision, DateTimeOffset horizon, string cause)
    {
        if (decision.State is null || decision.Job.Revoking) return;
        if (decision.Job is { Deleted: true, Open.IsEmpty: true } ended)
        {
            if (ended.StartedThrough <= decision.Now && ended.ParentOutbox.Undelivered.IsEmpty) decision.Emit(new JobEvent.Deleted(ended.Name, decision.Now));
            return;
        }

        Rollbacks.Settle(decision);
        Pauses.EndIfOver(decision);
        if (decision.State is { Definition.IsLocal: true }) return;
        Runaway.Guard(decision);
        PendingPlacement.PlaceAll(decision);
        while (decision.State is { } job && job.NextDue is { } due && due <= horizon)
        {
            if (job.Definition.WhyExcluded(due) is not null)
            {
                if (!SkipExcluded(decision, due)) break;
                continue;
            }

            if (SkipCooldown(decision, due)) continue;
            var settled = Misfires.IsMisfire(job.Definition.StartOf(due), decision.Now)
                ? Misfires.Settle(decision, cause)
                : PlanOne(decision, due, Trigger.Schedule);
            if (!settled) break;
        }

        if (decision.State is not { Deleted: false }) return;
        Joins.Plan(decision, cause);
        Backfills.Plan(decision);
    }

    /// <summary>When <see cref="Plan"/> has something to do for this job; null: not before something else happens to it.</summary>
    /// <param name="nextDue">The job's <see cref="JobState.NextDue"/>, which costs the most of this and which the caller has.</param>
    public static DateTimeOffset? WakeAt(JobState job, DateTimeOffset? nextDue, PlanningContext context)
    {
        if (job.Revoking) return null;
        if (job is { Deleted: true, Open.IsEmpty: true }) return job.ParentOutbox.Undelivered.IsEmpty ? job.StartedThrough : null;
        var again = context.Now + RetryForNode;
        var waits = Joins.Waits(job) || Backfills.Waits(job, context) ? again : PlaceAt(job, context, again);
        if (nextDue is not { } due) return Instants.Earliest(waits, job.Pause is { Rule: null } own ? own.Until : null);
        var isDecidedWhenDue = OverlapRules.DecidedWhenDue(job, context)
            || context.Slots.IsLimited(job.Definition) || job.Definition.WhyExcluded(due) is not null;
        var wake = isDecidedWhenDue ? due : due - context.ArmAhead;
        // What is overdue and still not planned waits for a node.
        return wake > context.Now ? Instants.Earliest(waits, wake) : again;
    }

    // When to look again for a place for what has none. Under a limit there is none before its start, which jitter may put far off.
    private static DateTimeOffset? PlaceAt(JobState job, PlanningContext context, DateTimeOffset again)
    {
        if (!job.HasAttempt(AttemptPhase.Unplaced)) return null;
        if (!context.Slots.IsLimited(job.Definition)) return again;
        var start = job.Open.SelectMany(o => o.Attempts).Where(a => a.Phase == AttemptPhase.Unplaced).Min(a => a.StartAt);
        return Instants.Later(start, again);
    }

    /// <summary>Plans one execution at <paramref name="due"/>, or skips it; false: not yet, a later call will.</summary>
    internal static bool PlanOne(Decision decision, DateTimeOffset due, Trigger trigger)
    {
        var job = decision.Job;
        // Placing the previous catch-up may have ended an execution, and with it paused the job.
        if (job.Pause is not null) return false;
        if (due > decision.Now && decision.Context.IsTooEarlyFor(job.Definition.Demand, due)) return false;
        if (due > decision.Now && OverlapRules.DecidedWhenDue(job, decision.Context)) return false;
        if (OverlapRules.WhyCoolingDown(job, due) is { } cooldown) return SkipOne(decision, due, cooldown, unintended: false);
        if (due <= decision.Now && OverlapRules.WhySkipped(job) is { } overlap) return SkipOne(decision, due, overlap);

        var id = ExecutionId.Scheduled(job.Name, due);
        // Those after it may start before it, by their jitter: it must not keep them from being looked at.
        if (decision.Context.Slots.IsLimited(job.Definition)) return PlanWithoutNode(decision, id, trigger);
        if (OverlapRules.Choose(job, decision.Context, id, forced: false) is not { } nodes)
        {
            PendingPlacement.Plan(decision, id, trigger, job.Definition.StartOf(due));
            PendingPlacement.PlaceAll(decision);
            return true;
        }

        if (nodes.Count > 0)
        {
            decision.Emit(Planned(job, decision.Now, id, trigger, nodes, job.Definition.StartOf(due)));
            return true;
        }

        // A job's own wait may be longer than what counts as late, and the due times after this one must not wait behind it.
        if (job.Definition.Target.Wait > TimeSpan.Zero) return PlanWithoutNode(decision, id, trigger);
        if (MayFindNode(decision, due, trigger)) return false;
        return SkipOne(decision, due, Targeting.WhyNone(job.Definition.Demand, decision.Context.Nodes));
    }

    private static bool SkipOne(Decision decision, DateTimeOffset due, string reason, bool unintended = true)
    {
        decision.Emit(Skipped(decision.Job, decision.Context, Before(due), due, reason, unintended));
        return true;
    }

    // Before the misfire policy: what an outage passed over during a cooldown would not have run anyway.
    private static bool SkipCooldown(Decision decision, DateTimeOffset due)
    {
        if (due > decision.Now || decision.Job is not { Open.IsEmpty: true, CooldownUntil: { } until } job) return false;
        if (OverlapRules.WhyCoolingDown(job, due) is not { } reason) return false;
        SkipThrough(decision, Instants.Earlier(JobState.WholeSecond(decision.Now), Before(until)), reason, unintended: false);
        return true;
    }

    // It waits for its node, or for a slot, as an execution.
    private static bool PlanWithoutNode(Decision decision, ExecutionId id, Trigger trigger)
    {
        if (id.Due > decision.Now) return false;
        PendingPlacement.Plan(decision, id, trigger, trigger == Trigger.CatchUp ? decision.Now : decision.Job.Definition.StartOf(id.Due));
        return true;
    }

    // A catch-up is late already: it waits for a node no longer than a scheduler needs to hear of one.
    private static bool MayFindNode(Decision decision, DateTimeOffset due, Trigger trigger)
    {
        var job = decision.Job;
        var wantedFrom = trigger == Trigger.CatchUp ? DateTimeOffset.MinValue : job.Definition.StartOf(due);
        return decision.Now < decision.Context.WithoutNodeSince(job.Definition.Demand, wantedFrom) + PendingPlacement.Grace(job, decision.Context);
    }

    // Not ahead of its time: until then the calendar, the schedule or a pause may change, and a due time is settled once.
    private static bool SkipExcluded(Decision decision, DateTimeOffset due)
    {
        if (due > decision.Now) return false;
        var (reason, through) = decision.Job.Definition.Exclusions!.SameThrough(due, JobState.WholeSecond(decision.Now));
        SkipThrough(decision, through, reason!, unintended: false);
        return true;
    }

    /// <summary>Skips every due time through <paramref name="through"/> that has no execution; what a calendar excludes, with its reason.</summary>
    /// <param name="unintended">As in <see cref="JobEvent.DueTimesSkipped.Unintended"/>, of all that no calendar excludes.</param>
    internal static void SkipThrough(Decision decision, DateTimeOffset through, string reason, bool unintended)
    {
        while (decision.Job.NextUnsettled is { } next && next <= through)
        {
            // A skip says something of every due time in its range, so it must not reach over one that has an execution.
            var job = decision.Job;
            var after = job.Taken.Where(t => t < next).Append(job.Cursor).Max();
            var upTo = job.Taken.Where(t => t > next).Select(Before).Append(through).Min();
            var (excluded, last) = job.Definition.Exclusions?.SameThrough(next, upTo) ?? (null, upTo);
            decision.Emit(Skipped(job, decision.Context, after, last, excluded ?? reason, unintended && excluded is null));
        }
    }

    // What comes after the job is told of the latest due times only: an outage or a pause may have passed over a million.
    private static JobEvent.DueTimesSkipped Skipped(
        JobState job, PlanningContext context, DateTimeOffset after, DateTimeOffset through, string reason, bool unintended)
    {
        var skipped = new JobEvent.DueTimesSkipped(job.Name, context.Now, after, through, reason) { Unintended = unintended };
        return context.FollowersOf(job.Name) is { IsEmpty: false } followers
            ? skipped with { Followers = followers, Told = [.. DueTimes.LatestBetween(job.Definition, after, through, MaxTold)] }
            : skipped;
    }

    /// <summary>Of due times that are skipped together, those that come after the job hear of at most this many.</summary>
    public const int MaxTold = 20;

    internal static JobEvent.ExecutionPlanned Planned(
        JobState job, DateTimeOffset now, ExecutionId id, Trigger trigger, IReadOnlyList<NodeInfo> nodes, DateTimeOffset startAt)
    {
        var attempts = ImmutableArray.CreateBuilder<PlannedAttempt>(nodes.Count);
        for (var i = 0; i < nodes.Count; i++)
            attempts.Add(new PlannedAttempt(nodes[i].Name, nodes[i].Incarnation, 1, StartOn(nodes[i], job, trigger, startAt, now)));
        return new JobEvent.ExecutionPlanned(job.Name, now, id, trigger, attempts.MoveToImmutable());
    }

    /// <summary>When the first attempt on a node starts, for an execution that is to start at <paramref name="startAt"/> and gets its nodes now.</summary>
    internal static DateTimeOffset StartOn(NodeInfo node, JobState job, Trigger trigger, DateTimeOffset startAt, DateTimeOffset now)
    {
        var hasOffset = job.Definition.HasNodeOffsets && trigger is Trigger.Schedule or Trigger.CatchUp;
        if (!hasOffset || node.Name == PendingPlacement.Nowhere.Name) return startAt;
        // After an outage or a wait, offsets from the due time would have passed, and all nodes would start together.
        return Instants.Later(startAt, JobState.WholeSecond(now)) + job.Definition.OffsetOf(node.Name);
    }

    internal static DateTimeOffset Before(DateTimeOffset due) => due.AddSeconds(-1);

    private static readonly TimeSpan RetryForNode = TimeSpan.FromSeconds(1);
}
