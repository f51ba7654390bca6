using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>The rules for client commands on a job. They are deterministic: the same state, command and context give
/// the same decision.</summary>
public static class JobDecisions
{
    private const string CalendarChangedReason = "a calendar of the job was changed";

    public static Decision Decide(JobState? state, JobCommand command, PlanningContext context)
    {
        var decision = new Decision(state, context);
        if (command is JobCommand.Put { Saved: { } saved } restore)
            return JobBackupRules.Restore(decision, saved.BindCalendars(context.Calendars), restore.CatchesUp);
        if (command is JobCommand.Put put)
            return Put(decision, put with { Definition = put.Definition.BindCalendars(context.Calendars) });
        if (command is JobCommand.Kill kill)
            return Kills.HandleCommand(decision, kill);
        if (state is null or { Deleted: true })
            return decision.WithReply(new JobReply.NotFound(command.Job));
        return command switch
        {
            JobCommand.Delete { Expected: { } expected } when expected != JobVersion.FromState(state) =>
                decision.WithReply(new JobReply.Changed(command.Job, JobVersion.FromState(state))),
            JobCommand.Delete => Delete(decision),
            JobCommand.Pause x => Pauses.Pause(decision, x),
            JobCommand.Resume x => Pauses.Resume(decision, x.SkipsMissed),
            JobCommand.Run x => ManualRuns.Run(decision, x, x.InPlaceOf?.Due ?? JobState.TruncateToSecond(context.Now)),
            JobCommand.MarkSucceeded x => SuccessMarks.MarkSucceeded(decision, x),
            JobCommand.Backfill x => Backfills.Begin(decision, x),
            JobCommand.CancelBackfill => Backfills.Cancel(decision),
            JobCommand.ResetCounters => ResetCounters(decision),
            JobCommand.ResetClock => ClockResets.Reset(decision),
            _ => throw new InvalidOperationException($"Unknown command {command.GetType().Name}."),
        };
    }

    /// <summary>Runs a <c>@reboot</c> job after the cluster has started.</summary>
    /// <param name="doubtGrace">How long it may take to learn that attempts from before the outage are no longer
    /// running.</param>
    public static Decision HandleClusterStarted(JobState state, PlanningContext context, TimeSpan doubtGrace)
    {
        var decision = new Decision(state, context);
        if (state.Definition is not { Schedule: ClusterStartSchedule, IsLocal: false })
            return decision;
        if (state.Pause is not null || state.Deleted)
            return decision;
        var id = ExecutionId.Scheduled(state.Name, JobState.TruncateToSecond(context.Now));
        if (state.FindOpenExecution(id) is not null)
            return decision;
        if (OverlapRules.GetOverlapSkipReason(state) is not null)
        {
            PendingPlacement.PlanUnplacedExecution(decision, id, Trigger.Schedule, context.Now + doubtGrace);
            return decision;
        }

        var now = context.Now;
        var isLimited = context.Slots.HasConcurrencyLimit(state.Definition);
        if (!isLimited && OverlapRules.ChooseNodes(state, context, id, forced: false) is { Count: > 0 } nodes)
            return NodeGroups.Open(
                decision,
                Planning.CreatePlannedEvent(state, now, id, Trigger.Schedule, nodes, now),
                now
            );

        // The target node may start slightly later than the scheduler, so the execution is planned without a node and
        // waits for one.
        PendingPlacement.PlanUnplacedExecution(decision, id, Trigger.Schedule, now);
        return decision;
    }

    /// <summary>Treats a calendar change like a schedule edit. Does nothing if the job is unaffected.</summary>
    /// <param name="state">The job, bound to the old calendars.</param>
    /// <param name="context">The context with the new calendars.</param>
    public static Decision HandleCalendarsChanged(JobState state, PlanningContext context)
    {
        var decision = new Decision(state, context);
        var bound = state.BindCalendars(context.Calendars);
        if (state.Deleted || ReferenceEquals(bound, state))
            return decision;
        // A changed description does not affect any execution.
        if (AreEqualIgnoringDescription(state.Definition.AppliedCalendars, bound.Definition.AppliedCalendars))
            decision.BindCalendars(context.Calendars);
        else
            ChangeCalendars(decision);
        Planning.PlanDueTimes(decision);
        return decision;
    }

    private static Decision Put(Decision decision, JobCommand.Put put)
    {
        var definition = put.Definition;
        var present = JobVersion.FromState(decision.State);
        var isUnchanged = present != JobVersion.Absent && decision.State!.Definition.Equals(definition);
        if (put.Expected is { } expected && expected != present && (expected == JobVersion.Absent || !isUnchanged))
            return decision.WithReply(new JobReply.Changed(put.Job, present));
        var isEdit = decision.State?.Definition.Equals(definition) != true;
        if (isEdit && DescribeMissingCalendars(definition, decision.Context.Calendars) is { } unknown)
            return decision.WithReply(new JobReply.Refused(unknown));
        if (decision.State is null or { Deleted: true })
        {
            var revision = Math.Max(decision.State?.Revision ?? 0, put.Restores?.Definitions[0].Revision ?? 0) + 1;
            var created = new JobEvent.Put(definition.Name, decision.Now, definition, revision)
            {
                IsRestoredFromTrash = put.Restores is not null,
                EarlierDefinitions = put.Restores?.Definitions.RemoveAt(0) ?? [],
                RunStatistics = put.Restores?.RunStatistics,
            };
            decision.Emit(created);
            Pauses.ApplyRequestedPause(decision, put.Paused);
            Pauses.ApplyPauseRules(decision);
            Planning.PlanDueTimes(decision);
            return decision.WithReply(new JobReply.Accepted(JobChange.Created, revision, []));
        }

        var job = decision.Job;
        if (job.Definition.Equals(definition))
        {
            Pauses.ApplyRequestedPause(decision, put.Paused);
            var change = decision.Steps.Count > 0 ? JobChange.Updated : JobChange.None;
            return decision.WithReply(new JobReply.Accepted(change, job.Revision, []));
        }

        var hasSameLaunches = job.Definition.HasSameWorkAndTiming(definition);
        // New labels may subject the job to another blackout.
        if (hasSameLaunches && !job.Definition.AppliedCalendars.SequenceEqual(definition.AppliedCalendars))
            ChangeCalendars(decision);
        if (!hasSameLaunches)
            FinalizeOldSchedule(decision, "the job was edited before it could start");
        if (!job.Definition.Schedule.Equals(definition.Schedule))
            Joins.SkipAllWaitingJoins(decision, "the job was edited while it waited for its parents");
        decision.Emit(new JobEvent.Put(job.Name, decision.Now, definition, job.Revision + 1));
        if (hasSameLaunches)
            AttemptResultRules.HandleLimitsChanged(decision, decision.Context.Slots.GetLimitNames(job.Definition));
        else
            RevokeExecutions(decision, _ => true, "the job was edited");
        Pauses.ApplyRequestedPause(decision, put.Paused);
        Pauses.ApplyPauseRules(decision);
        Planning.PlanDueTimes(decision);
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision + 1, []));
    }

    // The old calendars apply up to now. Due times held by a pause are settled on resume, with the calendars in effect
    // then.
    private static void ChangeCalendars(Decision decision)
    {
        if (decision.Job.Pause is null)
            FinalizeOldSchedule(decision, CalendarChangedReason + " before it could start");
        decision.Emit(new JobEvent.CalendarsChanged(decision.Job.Name, decision.Now));
        decision.BindCalendars(decision.Context.Calendars);
        var job = decision.Job;
        RevokeExecutions(
            decision,
            o => o.IsScheduled && (o.Due > job.Cursor || AttemptResultRules.IsLostAndExcludedByCalendar(job, o)),
            CalendarChangedReason
        );
    }

    private static bool AreEqualIgnoringDescription(
        ImmutableArray<CalendarDefinition> before,
        ImmutableArray<CalendarDefinition> after
    ) => before.Select(c => c with { Description = "" }).SequenceEqual(after.Select(c => c with { Description = "" }));

    private static string? DescribeMissingCalendars(JobDefinition definition, CalendarCatalogue known)
    {
        var missing = known.FindMissingCalendars(definition).ToList();
        if (missing.Count == 0)
            return null;
        var names = string.Join(", ", missing.Select(name => $"'{name}'"));
        return missing.Count == 1
            ? $"job '{definition.Name}' names the calendar {names}, which does not exist; put the calendar first"
            : $"job '{definition.Name}' names the calendars {names}, which do not exist; put the calendars first";
    }

    // Due times up to now belong to the old definition. Plan them with it if possible, and skip the rest.
    private static void FinalizeOldSchedule(Decision decision, string reason)
    {
        if (decision.Context.QuarantineReason is null)
            Planning.PlanPastDueTimes(decision);
        SkipUnplannedDueTimes(decision, reason);
    }

    private static void SkipUnplannedDueTimes(Decision decision, string reason)
    {
        var job = decision.Job;
        var through = JobState.TruncateToSecond(decision.Now);
        // The due times of a faulty schedule are unknown, so skip the whole range.
        if (decision.Context.QuarantineReason is { } fault)
        {
            var end = Instants.Later(through, job.Cursor);
            decision.Emit(
                new JobEvent.DueTimesSkipped(job.Name, decision.Now, job.Cursor, end, $"quarantined: {fault}")
            );
            return;
        }

        var why = job.Pause is null ? reason : "the job was paused";
        Planning.SkipDueTimesThrough(decision, through, why, unintended: false);
    }

    private static Decision ResetCounters(Decision decision)
    {
        var job = decision.Job;
        if (job.Counters == Counters.None)
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        decision.Emit(new JobEvent.CountersReset(job.Name, decision.Now));
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    private static Decision Delete(Decision decision)
    {
        var revision = decision.Job.Revision;
        DeleteAndRevokeAttempts(decision);
        return decision.WithReply(new JobReply.Accepted(JobChange.Deleted, revision, []));
    }

    /// <summary>Deletes the job and revokes its armed attempts. Running attempts continue.</summary>
    public static void DeleteAndRevokeAttempts(Decision decision, bool discardsOutcomes = false)
    {
        var job = decision.Job;
        SkipUnplannedDueTimes(decision, "the job was deleted before it could start");
        Joins.SkipAllWaitingJoins(decision, "the job was deleted while it waited for its parents");
        decision.Emit(new JobEvent.Deleted(job.Name, decision.Now, discardsOutcomes));
        // Revoke after the deletion, so that no attempt is placed again.
        if (decision.State is not null)
            RevokeExecutions(decision, _ => true, "the job was deleted");
    }

    internal static void RevokeExecutions(Decision decision, Func<OpenExecution, bool> shouldRevoke, string reason)
    {
        var job = decision.Job;
        if (job.Definition.IsLocal)
            return;
        var armed = ImmutableArray.CreateBuilder<AttemptId>();
        var unplaced = new List<AttemptId>();
        foreach (var attempt in job.Open.Where(shouldRevoke).SelectMany(o => o.Attempts))
        {
            if (attempt.Phase == AttemptPhase.Armed && !decision.Context.HasAttemptStarted(attempt.Id))
                armed.Add(attempt.Id);
            else if (attempt.Phase == AttemptPhase.Unplaced)
                unplaced.Add(attempt.Id);
        }

        if (armed.Count > 0)
            decision.Emit(new JobEvent.AttemptsRevoked(job.Name, decision.Now, armed.ToImmutable(), reason));
        // No executor holds these attempts, so they need no confirmation.
        foreach (var id in unplaced)
            AttemptResultRules.HandleRevocationConfirmed(decision, id);
    }
}
