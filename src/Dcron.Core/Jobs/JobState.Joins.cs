using System.Collections.Immutable;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

public sealed partial record JobState
{
    /// <summary>The results received from upstream jobs.</summary>
    public DependencyInbox FollowerInbox { get; init; } = DependencyInbox.None;

    /// <summary>The results to deliver to dependent jobs.</summary>
    public ParentOutbox ParentOutbox { get; init; } = ParentOutbox.None;

    /// <summary>The upstream jobs. Empty if the job has its own schedule.</summary>
    public ImmutableArray<JobId> Parents => Definition.Schedule is AfterSchedule after ? after.Jobs : [];

    private static JobState ApplyParentEnded(JobState state, JobEvent.ParentEnded e)
    {
        var (due, suffix) = (e.Parent.Due, e.Parent.Suffix ?? "");
        var end = new ParentEnd(e.Parent.Job, e.Outcome) { Cause = e.Cause, Silent = e.Epoch == 0 };
        var inbox = e.Epoch == 0 ? state.FollowerInbox : state.FollowerInbox with { Heard = WithHeard(state.FollowerInbox.Heard, new ParentOffset(e.Parent.Job, e.Epoch, e.Number)) };
        if (inbox.FindMissed(due, suffix) is { } missed)
        {
            var others = inbox with { Missed = inbox.Missed.Remove(missed) };
            var told = Heard(missed);
            return state with { FollowerInbox = e.Revives ? Forget(state.WithJoin(others, told with { Settled = false, Again = true })) : state.WithMissed(others, told) };
        }

        var known = inbox.Find(due, suffix);
        // Ignore a repeated result for a due time without a join: the job has already run for it, or it is too old.
        if (known is null && (e.Again || due <= inbox.Floor)) return state with { FollowerInbox = inbox };
        return state with { FollowerInbox = Forget(state.WithJoin(inbox, Heard(known ?? new Join(due, suffix, e.At, false, [])))) };

        Join Heard(Join join) => join.With(end, e.At) with { Inputs = InputInheritance.Merge(join.Inputs, e.Inputs) };
    }

    private static JobState ApplyJoinSkipped(JobState state, JobEvent.JoinSkipped e)
    {
        var inbox = state.FollowerInbox;
        if (inbox.Find(e.Due, e.Suffix) is { } join)
        {
            inbox = inbox with { Joins = inbox.Joins.Remove(join) };
            // An on-failure job whose upstream jobs all succeeded had nothing to do, so the due time need not be kept for a revival.
            var idle = state.Definition.Schedule is AfterSchedule { On: AfterOn.Failure } && join.Ends.All(end => end.Outcome == Outcome.Succeeded);
            if (!idle || !state.HasAllEnds(join)) inbox = state.WithMissed(inbox, join with { Settled = true });
        }

        var next = state with { FollowerInbox = inbox };
        if (e is { IsExecution: true, Again: false }) next = next.NoteOutcome(new LastOutcome(e.Execution, Outcome.Skipped, e.Reason, e.At));
        var end = new UndeliveredEnd(0, e.Due, e.Suffix, Outcome.Skipped, e.At, e.Followers) { Cause = e.Cause, Again = e.Again };
        return next.Owe(e.Followers, e.At, end with { Inputs = state.FollowerInbox.Find(e.Due, e.Suffix)?.Inputs });
    }

    private static JobState ApplyFollowerTold(JobState state, JobEvent.FollowerTold e)
    {
        var untold = state.ParentOutbox.Undelivered.Select(u => u.Number <= e.Number ? u with { Followers = u.Followers.Remove(e.Follower) } : u);
        return state with { ParentOutbox = state.ParentOutbox with { Undelivered = [.. untold.Where(u => !u.Followers.IsEmpty)] } };
    }

    /// <summary>Marks a join as settled, because the job runs for it or was skipped.</summary>
    private JobState SettleJoin(DateTimeOffset due, string suffix) =>
        FollowerInbox.Find(due, suffix) is { } join ? this with { FollowerInbox = WithJoin(FollowerInbox, join with { Settled = true }) } : this;

    private JobState NotePlannedAfter(ExecutionId id) =>
        SettleJoin(id.Due, id.Suffix) is var next && id.Due > FollowerInbox.PlannedThrough
            ? next with { FollowerInbox = next.FollowerInbox with { PlannedThrough = id.Due } }
            : next;

    /// <summary>Settles a due time that was run manually, so that later upstream results for it start nothing.</summary>
    private JobState TakePlace(DateTimeOffset due, string suffix, DateTimeOffset at)
    {
        if (Parents.IsEmpty) return this;
        var join = FollowerInbox.FindMissed(due, suffix) ?? FollowerInbox.Find(due, suffix);
        if (join is null && due <= FollowerInbox.Floor) return this;
        var others = FollowerInbox with { Missed = FollowerInbox.Missed.RemoveAll(m => m.Is(due, suffix)) };
        return this with { FollowerInbox = Forget(WithJoin(others, (join ?? new Join(due, suffix, at, true, [])) with { Settled = true })) };
    }

    private JobState OweEnd(JobEvent.ExecutionEnded e, OpenExecution? open)
    {
        if (e.Followers.IsEmpty) return this;
        var inputs = InputInheritance.Merge(open?.ChainInputs, open?.Overrides);
        var cause = e.Outcome == Outcome.Skipped ? Cause.Skipped(e.Job, e.Reason) with { Ran = open?.Trigger == Trigger.After } : null;
        var suffix = open?.InPlaceOf ?? e.Execution.Suffix ?? "";
        return Owe(e.Followers, e.At, new UndeliveredEnd(0, e.Execution.Due, suffix, e.Outcome, e.At, e.Followers)
        {
            Cause = cause,
            Again = open?.InPlaceOf is not null,
            // The dependent jobs of a reused name may belong to another team, so mask the values.
            Inputs = e.IsOrphan ? InputInheritance.NamesOnly(inputs) : inputs,
        });
    }

    private JobState OweSkips(JobEvent.DueTimesSkipped e)
    {
        if (e.Told.IsEmpty) return this;
        var cause = Cause.Skipped(e.Job, e.Reason) with { Expected = !e.Unintended };
        return e.Told.Aggregate(this, (state, due) => state.Owe(e.Followers, e.At, new UndeliveredEnd(0, due, "", Outcome.Skipped, e.At, e.Followers) { Cause = cause }));
    }

    private JobState Owe(ImmutableArray<JobId> followers, DateTimeOffset at, UndeliveredEnd news)
    {
        if (followers.IsEmpty) return this;
        var number = ParentOutbox.Number + 1;
        var epoch = ParentOutbox.Epoch == 0 ? at.UtcTicks : ParentOutbox.Epoch;
        return this with { ParentOutbox = new ParentOutbox(epoch, number, ParentOutbox.Undelivered.RemoveRange(0, ParentOutbox.GivingWay(1).Length).Add(news with { Number = number })) };
    }

    // Due times that ran or waited under the previous upstream jobs must not run again under the new ones.
    private JobState ForgetJoins()
    {
        var floor = FollowerInbox.Joins.Concat(FollowerInbox.Missed).Select(j => j.Due).Append(FollowerInbox.PlannedThrough).Append(FollowerInbox.Floor).Max();
        return this with { FollowerInbox = FollowerInbox with { Joins = [], Missed = [], Floor = floor } };
    }

    private DependencyInbox WithJoin(DependencyInbox inbox, Join join)
    {
        var others = inbox.Joins.RemoveAll(j => j.Is(join.Due, join.Suffix));
        // All upstream jobs have ended, so the settled join is no longer needed.
        if (join.Settled && HasAllEnds(join)) return inbox with { Joins = others };
        var at = others.Count(j => j.IsBefore(join.Due, join.Suffix));
        return inbox with { Joins = others.Insert(at, join) };
    }

    // A join can be dropped only when this is true, because a result for an unknown due time would create a new join.
    private bool HasAllEnds(Join join) => Parents.All(p => join.Ends.Any(end => end.Parent == p && !end.Silent));

    private DependencyInbox WithMissed(DependencyInbox inbox, Join join)
    {
        var missed = inbox.Missed.Insert(inbox.Missed.Count(j => j.IsBefore(join.Due, join.Suffix)), join);
        if (missed.Length <= DependencyInbox.MaxMissed) return inbox with { Missed = missed };
        // Raise the floor, so that an outstanding upstream result does not recreate the evicted join.
        return inbox with { Missed = missed.RemoveAt(0), Floor = HasAllEnds(missed[0]) ? inbox.Floor : Instants.Later(inbox.Floor, missed[0].Due) };
    }

    private static DependencyInbox Forget(DependencyInbox inbox)
    {
        while (inbox.Joins.Length > DependencyInbox.MaxJoins)
            inbox = inbox with { Joins = inbox.Joins.RemoveAt(0), Floor = Instants.Later(inbox.Floor, inbox.Joins[0].Due) };
        return inbox;
    }

    private static ImmutableArray<ParentOffset> WithHeard(ImmutableArray<ParentOffset> known, ParentOffset heard)
    {
        var others = known.RemoveAll(h => h.Parent == heard.Parent);
        return (others.Length < MaxHeard ? others : others.RemoveAt(0)).Add(heard);
    }

    // Includes the upstream jobs of earlier definitions, so that adding one back does not replay its results.
    private const int MaxHeard = 5 * AfterSchedule.MaxJobs;
}
