using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>Keeps at-most-once jobs from repeating work after a <see cref="StoreRollback"/>. Jobs with <c>onLost:
/// rerun</c> follow their misfire policy. The rules compare timestamps only, so every later term applies them too: a
/// paused job needs them when it is resumed.</summary>
public static class Rollbacks
{
    public const string MayHaveRunReason = StoredReason.RolledBack;

    // Upstream results from before the rollback are delivered again within this time.
    private static readonly TimeSpan RedeliveryPeriod = TimeSpan.FromSeconds(20);

    /// <summary>The restored jobs with work that was pending or due in the missing window, and their dependent
    /// jobs.</summary>
    /// <param name="changed">The jobs that a lost change may have run.</param>
    public static IEnumerable<JobId> FindJobsThatMayHaveRun(
        IEnumerable<JobState> jobs,
        IReadOnlyDictionary<JobId, ImmutableArray<JobId>> dependents,
        DateTimeOffset through,
        IEnumerable<JobId> changed
    )
    {
        var pending = new Stack<JobId>(changed);
        foreach (var job in jobs.Where(job => !job.Deleted))
        {
            var hasWork =
                (
                    job.Pause is null
                    && (job.Definition.IsLocal ? job.Definition.NextDue(job.Cursor) : job.NextDue) <= through
                )
                || job.Open.Any(open => open.Due <= through)
                || job.DependentInbox.Joins.Any(join => !join.Settled && join.Due <= through);
            if (hasWork)
                pending.Push(job.Name);
            foreach (
                var waiting in job
                    .ParentOutbox.Undelivered.Where(end => end.Due <= through)
                    .SelectMany(end => end.Dependents)
            )
                pending.Push(waiting);
        }

        var found = new HashSet<JobId>();
        while (pending.TryPop(out var job))
        {
            if (!found.Add(job))
                continue;
            yield return job;
            foreach (var dependent in dependents.GetValueOrDefault(job, []))
                pending.Push(dependent);
        }
    }

    internal static bool MayHaveRun(Decision decision, Join join) =>
        FindApplicableRollback(decision) is { } rollback
        && MayHaveRun(join, rollback)
        && !NeededLaterResult(decision.Job, join, rollback);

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
        var ready = decision.Job.DependentInbox.Joins.Where(j =>
            !j.Settled && !Joins.IsAwaitingParents(decision.Job, j)
        );
        foreach (var join in ready.Where(j => MayHaveRun(decision, j)))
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
        foreach (
            var attempt in decision.Job.Open.SelectMany(open =>
                open.Attempts.Unplaced.TakeWhile(a => a.StartAt <= GetLatestPossibleStart(rollback))
            )
        )
            TryEndPossiblyStartedAttempt(decision, attempt);
    }

    /// <summary>Handles an attempt that its executor does not know. Normally it never started, but after a rollback it
    /// may have finished and been acknowledged.</summary>
    /// <returns>True if the attempt was ended as lost and must not be armed again.</returns>
    internal static bool TryEndPossiblyStartedAttempt(Decision decision, OpenAttempt attempt)
    {
        if (FindApplicableRollback(decision) is not { } rollback)
            return false;
        if (attempt.StartAt > GetLatestPossibleStart(rollback) || attempt.PlannedAt > rollback.At)
            return false;
        var lost = new AttemptResult(Outcome.Lost, null, MayHaveRunReason, null, decision.Now);
        AttemptResultRules.FinishAttempt(decision, attempt.Id, lost);
        return true;
    }

    // A retry may be armed beyond the window, and its executor may have run it during the outage.
    private static DateTimeOffset GetLatestPossibleStart(StoreRollback rollback) =>
        Instants.Later(rollback.Through, rollback.At + RedeliveryPeriod);

    private static StoreRollback? FindApplicableRollback(Decision decision)
    {
        if (decision.Context.LatestStoreRollback is not { } rollback || decision.State is not { Deleted: false } job)
            return null;
        return job.CreatedAt <= rollback.At && job.Definition.OnLost != OnLost.Rerun ? rollback : null;
    }

    // The job cannot have run if it had to wait for an upstream run that outlasted the rollback.
    private static bool NeededLaterResult(JobState job, Join join, StoreRollback rollback)
    {
        var later = join.Ends.Count(end =>
            end.RanUntilMs > (rollback.At + Instants.MaxClockSkew).ToUnixTimeMilliseconds()
        );
        return later >= (job.Definition.Schedule is AfterSchedule { Join: AfterJoin.Any } any ? any.Jobs.Length : 1);
    }

    // Rerunning a parent for the missing window must not trigger this job again, but a later manual run does.
    private static bool MayHaveRun(Join join, StoreRollback rollback) =>
        join.At <= rollback.At
        || (join is { Suffix.Length: 0, Again: false } && join.Due <= rollback.Through)
        || (
            join.Due <= Instants.Earlier(rollback.At, rollback.Through)
            && (join.At <= rollback.At + RedeliveryPeriod || join.Ends.Any(end => end.Outcome == Outcome.Lost))
        );
}
