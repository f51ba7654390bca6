using Dcron.Core.Documents;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Converts a job's state for a backup, and restores it in another cluster.</summary>
public static class JobBackupRules
{
    public const string RestoreSkipReason =
        "the job was restored from a backup that is older than this due time; it may have run before the restore";

    /// <summary>Executions that may have started, including those of dependent jobs with an undelivered result. A
    /// restore never starts them again.</summary>
    public static IEnumerable<ExecutionId> GetPossiblyStartedExecutions(JobState job, DateTimeOffset now)
    {
        var downstream = job.ParentOutbox.Undelivered.SelectMany(end =>
            end.Dependents.Select(dependent => new ExecutionId(dependent, end.Due, end.Suffix))
        );
        return job.Open.Where(open => open.Due <= now).Select(open => open.Id).Concat(downstream);
    }

    /// <summary>The job's state without references to nodes or messages. Future due times that are only armed will be
    /// planned again, and all others count as handled.</summary>
    public static JobState CreateBackupState(JobState job, DateTimeOffset now)
    {
        var scheduled = job.Open.Where(open => open.IsScheduled).ToList();
        var started = scheduled.Select(open => open.Due).Where(due => due <= now).Append(job.StartedThrough).Max();
        var cursor = Instants.Earlier(job.Cursor, Instants.Later(JobState.TruncateToSecond(now), started));
        var taken = scheduled
            .Where(open => open.Due > cursor && (open.Due <= started || open.KillReason is not null))
            .Select(open => open.Due);
        return job with
        {
            Cursor = cursor,
            StartedThrough = started,
            EndedAhead = [.. job.EndedAhead.Union(taken)],
            Open = [],
            Rate = JobRate.None,
            Backfill = job.Backfill is { EndedAt: null } open
                ? open with
                {
                    Cancelled = open.Cancelled + open.Running,
                    EndedAt = open.Left.IsEmpty ? now : null,
                }
                : job.Backfill,
            // Reset the result numbering. Partitions are backed up one by one, so a dependent job may already have seen
            // a result number that its restored parent would use again.
            ParentOutbox = ParentOutbox.None,
            DependentInbox = job.DependentInbox with { UpstreamOffsets = [] },
        };
    }

    /// <summary>The state of a job in the trash, with its deletion as the update time. Null if its document is
    /// unreadable, so it cannot be restored.</summary>
    public static JobState? CreateBackupStateOfDeletedJob(DeletedJob job)
    {
        using var document = JsonDocument.Parse(job.Definitions[0].Document.AsMemory());
        return !JobDocument.TryReadStored(document.RootElement, job.Name, out var definition, out _)
            ? null
            : new JobState
            {
                Definition = definition,
                Revision = job.Definitions[0].Revision,
                EarlierDefinitions = job.Definitions.RemoveAt(0),
                CreatedAt = job.DeletedAt,
                UpdatedAt = job.DeletedAt,
                Cursor = job.DeletedAt,
                Deleted = true,
                Pause = job.Pause,
                Counters = job.RunStatistics?.Counters ?? Counters.None,
                Last = job.RunStatistics?.LastOutcomes ?? [],
                Recent = job.RunStatistics?.RecentOutcomes ?? RecentOutcomes.None,
                ConsecutiveFailures = job.RunStatistics?.ConsecutiveFailures ?? 0,
            };
    }

    /// <summary>Restores a job. An existing job is left unchanged, so an interrupted restore can be repeated.</summary>
    internal static Decision Restore(Decision decision, JobState saved, bool catchesUp)
    {
        var name = saved.Name;
        var now = decision.Now;
        var present = decision.State;
        if (present is { Deleted: true } && !saved.Deleted)
            return decision.WithReply(new JobReply.Refused("a deleted job with this name is still running"));
        if (present is not null)
            return decision.WithReply(new JobReply.Accepted(JobChange.None, present.Revision, []));

        var restored = saved with { Deleted = false };
        decision.Emit(new JobEvent.Put(name, now, saved.Definition, saved.Revision) { RestoredState = restored });
        decision.WithReply(new JobReply.Accepted(JobChange.Created, saved.Revision, []));
        if (saved.Deleted)
            return decision.Emit(new JobEvent.Deleted(name, saved.UpdatedAt));

        if (!catchesUp)
            SkipPastDueTimes(decision);
        // Emit a Paused event, which releases without backup support also read. Bypass the usual pause rules, which
        // first plan overdue due times.
        if (saved.Pause is { Rule: null } own)
        {
            var paused = new JobEvent.Paused(name, now, own.Reason);
            decision.Emit(paused with { By = own.By, Until = own.Until, ByAdministrator = own.ByAdministrator });
        }
        else if (decision.Context.PauseRules.FindFor(saved.Definition) is { } rule)
            decision.Emit(Pauses.CreateRulePausedEvent(decision, rule));
        Pauses.ApplyPauseRules(decision);
        Planning.PlanDueTimes(decision);
        return decision;
    }

    private static void SkipPastDueTimes(Decision decision)
    {
        var job = decision.Job;
        Planning.SkipDueTimesThrough(
            decision,
            JobState.TruncateToSecond(decision.Now),
            RestoreSkipReason,
            unintended: false
        );
        if (job.Backfill is { EndedAt: null })
            decision.Emit(new JobEvent.BackfillCancelled(job.Name, decision.Now));
        // Do not notify dependent jobs, because one that runs on any outcome would start.
        var cause = Cause.FromSkip(job.Name, RestoreSkipReason) with { Expected = true };
        foreach (var join in job.DependentInbox.Joins.Where(join => !join.Settled))
            decision.Emit(
                new JobEvent.JoinSkipped(job.Name, decision.Now, join.Due, join.Suffix, RestoreSkipReason)
                {
                    Cause = cause,
                }
            );
    }
}
