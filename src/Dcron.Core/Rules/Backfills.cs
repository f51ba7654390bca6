using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The backfill rules: which due times a backfill includes, and when each of them runs.</summary>
public static class Backfills
{
    internal static bool IsInProgress(JobState job) => job.Backfill is { EndedAt: null };

    internal static Decision Begin(Decision decision, JobCommand.Backfill command)
    {
        var job = decision.Job;
        if (job.Backfill?.Id == command.Id)
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        if (job.Backfill is { EndedAt: null } running)
        {
            var which = $"a backfill from {FormatInstant(running.From)} to {FormatInstant(running.To)}";
            var left = $"{running.Left.Length} of {running.Total} due times left";
            var reason = $"{which} is in progress, with {left}; wait for it or cancel it";
            return decision.WithReply(new JobReply.Refused(reason));
        }

        if (job.Revision != command.Revision)
            return decision.WithReply(new JobReply.Refused("the job was changed in the meantime; try again"));
        if (command.DueTimes.Length > Backfill.MaxDueTimes)
        {
            var reason =
                $"{command.DueTimes.Length} due times exceed the limit of {Backfill.MaxDueTimes} per backfill; choose a shorter time range";
            return decision.WithReply(new JobReply.Refused(reason));
        }

        // A due time after the cursor is not missing, because regular scheduling will still plan it.
        bool IsMissing(DateTimeOffset due) =>
            due <= job.Cursor && job.Open.All(o => o.Due != due || o.Trigger == Trigger.Manual);
        var due = command.DueTimes.Where(IsMissing).Distinct().Order().ToImmutableArray();
        if (due.IsEmpty)
            return decision.WithReply(new JobReply.Refused("there are no missed runs in that time range"));
        var parallel = Math.Clamp(command.MaxParallel, 1, Backfill.MaxParallelExecutions);
        var backfill = new Backfill(command.Id, command.From, command.To, parallel, decision.Now, due.Length, due);
        decision.Emit(new JobEvent.BackfillBegan(job.Name, decision.Now, backfill));
        Planning.PlanDueTimes(decision);
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    internal static Decision Cancel(Decision decision)
    {
        var job = decision.Job;
        if (!IsInProgress(job))
            return decision.WithReply(new JobReply.Refused("no backfill is in progress"));
        var change = job.Backfill!.Left.IsEmpty ? JobChange.None : JobChange.Updated;
        if (change != JobChange.None)
            decision.Emit(new JobEvent.BackfillCancelled(job.Name, decision.Now));
        return decision.WithReply(new JobReply.Accepted(change, job.Revision, []));
    }

    /// <summary>Starts executions up to the parallelism limit, or one at a time if the job forbids overlap.</summary>
    internal static void PlanNextExecutions(Decision decision)
    {
        var now = decision.Now;
        while (decision.Job is var job && CanStartNextExecution(job, decision.Context))
        {
            var id = new ExecutionId(job.Name, job.Backfill!.Left[0], job.Backfill.Id);
            if (OverlapRules.ChooseNodes(job, decision.Context, id, forced: false) is not { Count: > 0 } nodes)
                return;
            if (decision.Context.Slots.HasConcurrencyLimit(job.Definition))
                PendingPlacement.PlanUnplacedExecution(decision, id, Trigger.Backfill, now);
            else
                NodeGroups.Open(decision, Planning.CreatePlannedEvent(job, now, id, Trigger.Backfill, nodes, now), now);
        }
    }

    /// <summary>Whether the next backfill execution is waiting only for a node.</summary>
    internal static bool IsWaitingForNode(JobState job, PlanningContext context) => CanStartNextExecution(job, context);

    private static bool CanStartNextExecution(JobState job, PlanningContext context) =>
        job.Backfill is { Left.IsEmpty: false } backfill
        && job.Pause is null
        && backfill.Running < backfill.MaxParallel
        && IsUnblocked(job, context);

    // If the executor enforces overlap, executions that are armed for later do not block a backfill, because the
    // executor puts them in one queue with the backfill's execution.
    private static bool IsUnblocked(JobState job, PlanningContext context)
    {
        if (job.Definition.Overlap == OverlapPolicy.Allow)
            return FailureGuard.FindBlockingExecution(job, waiting: null) is null;
        if (job.Definition.Target.Independent)
            return job.Backfill!.Running == 0;
        foreach (var open in job.Open)
            if (open.Due <= context.Now || !OverlapRules.IsEnforcedByExecutor(job.Definition))
                return false;
        return true;
    }

    private static string FormatInstant(DateTimeOffset at) => Instants.Format(at);
}
