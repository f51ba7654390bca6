using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

public sealed partial record JobState
{
    /// <summary>The results received from upstream jobs.</summary>
    public DependencyInbox DependentInbox { get; init; } = DependencyInbox.None;

    /// <summary>The results to deliver to dependent jobs.</summary>
    public ParentOutbox ParentOutbox { get; init; } = ParentOutbox.None;

    /// <summary>The upstream jobs. Empty if the job has its own schedule.</summary>
    public ImmutableArray<JobId> Parents => Definition.Schedule is AfterSchedule after ? after.Jobs : [];

    private static JobState ApplyParentEnded(JobState state, JobEvent.ParentEnded e)
    {
        var due = e.Parent.Due;
        var suffix = e.Parent.Suffix ?? "";
        var end = new ParentEnd(e.Parent.Job, e.Outcome) { Cause = e.Cause, Silent = e.Epoch == 0 };
        var inbox =
            e.Epoch == 0
                ? state.DependentInbox
                : state.DependentInbox with
                {
                    UpstreamOffsets = WithUpstreamOffset(
                        state.DependentInbox.UpstreamOffsets,
                        new ParentOffset(e.Parent.Job, e.Epoch, e.Number)
                    ),
                };
        if (inbox.FindMissed(due, suffix) is { } missed)
        {
            var others = inbox with { Missed = inbox.Missed.Remove(missed) };
            var told = AddResult(missed);
            return state with
            {
                DependentInbox = e.Revives
                    ? EvictOldestJoins(state.WithJoin(others, told with { Settled = false, Again = true }))
                    : state.WithMissed(others, told),
            };
        }

        var known = inbox.Find(due, suffix);
        // Ignore a repeated result for a due time without a join: the job has already run for it, or it is too old.
        if (known is null && (e.Again || due <= inbox.Floor))
            return state with { DependentInbox = inbox };
        return state with
        {
            DependentInbox = EvictOldestJoins(
                state.WithJoin(inbox, AddResult(known ?? new Join(due, suffix, e.At, false, [])))
            ),
        };

        Join AddResult(Join join) =>
            join.WithResult(end, e.At) with
            {
                Inputs = InputInheritance.Merge(join.Inputs, e.Inputs),
            };
    }

    private static JobState ApplyJoinSkipped(JobState state, JobEvent.JoinSkipped e)
    {
        var inbox = state.DependentInbox;
        if (inbox.Find(e.Due, e.Suffix) is { } join)
        {
            inbox = inbox with { Joins = inbox.Joins.Remove(join) };
            // An on-failure job whose upstream jobs all succeeded had nothing to do, so the due time need not be kept
            // for a revival.
            var idle =
                state.Definition.Schedule is AfterSchedule { On: AfterOn.Failure }
                && join.Ends.All(end => end.Outcome == Outcome.Succeeded);
            if (!idle || !state.HasAllUpstreamResults(join))
                inbox = state.WithMissed(inbox, join with { Settled = true });
        }

        var next = state with { DependentInbox = inbox };
        if (e is { IsExecution: true, Again: false })
            next = next.RecordOutcome(new LastOutcome(e.Execution, Outcome.Skipped, e.Reason, e.At));
        var end = new UndeliveredEnd(0, e.Due, e.Suffix, Outcome.Skipped, e.At, e.Dependents)
        {
            Cause = e.Cause,
            Again = e.Again,
        };
        return next.EnqueueForDependents(
            e.Dependents,
            e.At,
            end with
            {
                Inputs = state.DependentInbox.Find(e.Due, e.Suffix)?.Inputs,
            }
        );
    }

    private static JobState ApplyDependentNotified(JobState state, JobEvent.DependentNotified e)
    {
        var untold = state.ParentOutbox.Undelivered.Select(u =>
            u.Number <= e.Number ? u with { Dependents = u.Dependents.Remove(e.Dependent) } : u
        );
        return state with
        {
            ParentOutbox = state.ParentOutbox with { Undelivered = [.. untold.Where(u => !u.Dependents.IsEmpty)] },
        };
    }

    /// <summary>Marks a join as settled, because the job runs for it or was skipped.</summary>
    private JobState SettleJoin(DateTimeOffset due, string suffix) =>
        DependentInbox.Find(due, suffix) is { } join
            ? this with
            {
                DependentInbox = WithJoin(DependentInbox, join with { Settled = true }),
            }
            : this;

    private JobState RecordDependentRunPlanned(ExecutionId id) =>
        SettleJoin(id.Due, id.Suffix) is var next && id.Due > DependentInbox.PlannedThrough
            ? next with
            {
                DependentInbox = next.DependentInbox with { PlannedThrough = id.Due },
            }
            : next;

    /// <summary>
    /// Settles a due time that was run manually, so that later upstream results for it start nothing.
    /// </summary>
    private JobState SettleJoinManually(DateTimeOffset due, string suffix, DateTimeOffset at)
    {
        if (Parents.IsEmpty)
            return this;
        var join = DependentInbox.FindMissed(due, suffix) ?? DependentInbox.Find(due, suffix);
        if (join is null && due <= DependentInbox.Floor)
            return this;
        var others = DependentInbox with { Missed = DependentInbox.Missed.RemoveAll(m => m.Matches(due, suffix)) };
        return this with
        {
            DependentInbox = EvictOldestJoins(
                WithJoin(others, (join ?? new Join(due, suffix, at, true, [])) with { Settled = true })
            ),
        };
    }

    private JobState EnqueueExecutionResult(JobEvent.ExecutionEnded e, OpenExecution? open)
    {
        if (e.Dependents.IsEmpty)
            return this;
        var inputs = InputInheritance.Merge(open?.ChainInputs, open?.Overrides);
        var cause =
            e.Outcome == Outcome.Skipped
                ? Cause.FromSkip(e.Job, e.Reason) with
                {
                    Ran = open?.Trigger == Trigger.After,
                }
                : null;
        var suffix = open?.InPlaceOf ?? e.Execution.Suffix ?? "";
        return EnqueueForDependents(
            e.Dependents,
            e.At,
            new UndeliveredEnd(0, e.Execution.Due, suffix, e.Outcome, e.At, e.Dependents)
            {
                Cause = cause,
                Again = open?.InPlaceOf is not null,
                // The dependent jobs of a reused name may belong to another team, so mask the values.
                Inputs = e.IsOrphan ? InputInheritance.MaskAllValues(inputs) : inputs,
            }
        );
    }

    private JobState EnqueueSkips(JobEvent.DueTimesSkipped e)
    {
        if (e.NotifiedDueTimes.IsEmpty)
            return this;
        var cause = Cause.FromSkip(e.Job, e.Reason) with { Expected = !e.Unintended };
        return e.NotifiedDueTimes.Aggregate(this, (state, due) =>
            state.EnqueueForDependents(
                e.Dependents,
                e.At,
                new UndeliveredEnd(0, due, "", Outcome.Skipped, e.At, e.Dependents) { Cause = cause }
            )
        );
    }

    private JobState EnqueueForDependents(ImmutableArray<JobId> dependents, DateTimeOffset at, UndeliveredEnd news)
    {
        if (dependents.IsEmpty)
            return this;
        var number = ParentOutbox.Number + 1;
        var epoch = ParentOutbox.Epoch == 0 ? at.UtcTicks : ParentOutbox.Epoch;
        return this with
        {
            ParentOutbox = new ParentOutbox(
                epoch,
                number,
                ParentOutbox
                    .Undelivered.RemoveRange(0, ParentOutbox.GetEvictedBy(1).Length)
                    .Add(news with { Number = number })
            ),
        };
    }

    // Due times that ran or waited under the previous upstream jobs must not run again under the new ones.
    private JobState ClearJoins()
    {
        var floor = DependentInbox
            .Joins.Concat(DependentInbox.Missed)
            .Select(j => j.Due)
            .Append(DependentInbox.PlannedThrough)
            .Append(DependentInbox.Floor)
            .Max();
        return this with { DependentInbox = DependentInbox with { Joins = [], Missed = [], Floor = floor } };
    }

    private DependencyInbox WithJoin(DependencyInbox inbox, Join join)
    {
        var others = inbox.Joins.RemoveAll(j => j.Matches(join.Due, join.Suffix));
        // All upstream jobs have ended, so the settled join is no longer needed.
        if (join.Settled && HasAllUpstreamResults(join))
            return inbox with { Joins = others };
        var at = others.Count(j => j.IsBefore(join.Due, join.Suffix));
        return inbox with { Joins = others.Insert(at, join) };
    }

    // A join can be dropped only when this is true, because a result for an unknown due time would create a new join.
    private bool HasAllUpstreamResults(Join join) =>
        Parents.All(p => join.Ends.Any(end => end.Parent == p && !end.Silent));

    private DependencyInbox WithMissed(DependencyInbox inbox, Join join)
    {
        var missed = inbox.Missed.Insert(inbox.Missed.Count(j => j.IsBefore(join.Due, join.Suffix)), join);
        if (missed.Length <= DependencyInbox.MaxMissed)
            return inbox with { Missed = missed };
        // Raise the floor, so that an outstanding upstream result does not recreate the evicted join.
        return inbox with
        {
            Missed = missed.RemoveAt(0),
            Floor = HasAllUpstreamResults(missed[0]) ? inbox.Floor : Instants.Later(inbox.Floor, missed[0].Due),
        };
    }

    private static DependencyInbox EvictOldestJoins(DependencyInbox inbox)
    {
        while (inbox.Joins.Length > DependencyInbox.MaxJoins)
            inbox = inbox with
            {
                Joins = inbox.Joins.RemoveAt(0),
                Floor = Instants.Later(inbox.Floor, inbox.Joins[0].Due),
            };
        return inbox;
    }

    private static ImmutableArray<ParentOffset> WithUpstreamOffset(
        ImmutableArray<ParentOffset> known,
        ParentOffset heard
    )
    {
        var others = known.RemoveAll(h => h.Parent == heard.Parent);
        return (others.Length < MaxUpstreamOffsets ? others : others.RemoveAt(0)).Add(heard);
    }

    // Includes the upstream jobs of earlier definitions, so that adding one back does not replay its results.
    private const int MaxUpstreamOffsets = 5 * AfterSchedule.MaxJobs;
}
