using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>Jobs that run after others, and backfills.</summary>
internal static class Follows
{
    public static Proto.After ToProto(this AfterSchedule after) => new()
    {
        Jobs = { after.Jobs.Write(j => j.Value) },
        On = (Proto.AfterOn)(int)Known(after.On),
        Join = (Proto.AfterJoin)(int)Known(after.Join),
    };

    public static AfterSchedule ToCore(this Proto.After after) =>
        new(after.Jobs.Read(j => Job(j)), Known((AfterOn)(int)after.On), Known((AfterJoin)(int)after.Join));

    // Most jobs follow none and are followed by none.
    public static Proto.Following? ToProto(this DependencyInbox inbox)
    {
        if (inbox == DependencyInbox.None) return null;
        var proto = new Proto.Following
        {
            Joins = { inbox.Joins.Write(ToProto) },
            Missed = { inbox.Missed.Write(ToProto) },
            Heard = { inbox.Heard.Write(h => new Proto.Heard { Parent = h.Parent.Value, Line = h.Epoch, Number = h.Number }) },
        };
        if (inbox.Floor != DateTimeOffset.MinValue) proto.FloorAt = Millis(inbox.Floor);
        if (inbox.PlannedThrough != DateTimeOffset.MinValue) proto.PlannedThroughAt = Millis(inbox.PlannedThrough);
        return proto;
    }

    public static DependencyInbox ToCore(this Proto.Following? inbox) => inbox is null
        ? DependencyInbox.None
        : new DependencyInbox(
            inbox.Joins.Read(ToCore),
            inbox.Heard.Read(h => new ParentOffset(Job(h.Parent), h.Line, h.Number)),
            inbox.HasFloorAt ? Instant(inbox.FloorAt) : DateTimeOffset.MinValue,
            inbox.HasPlannedThroughAt ? Instant(inbox.PlannedThroughAt) : DateTimeOffset.MinValue) { Missed = inbox.Missed.Read(ToCore) };

    public static Proto.Telling? ToProto(this ParentOutbox outbox) => outbox == ParentOutbox.None
        ? null
        : new Proto.Telling { Line = outbox.Epoch, Number = outbox.Number, Untold = { outbox.Undelivered.Write(ToProto) } };

    public static ParentOutbox ToCore(this Proto.Telling? outbox) =>
        outbox is null ? ParentOutbox.None : new ParentOutbox(outbox.Line, outbox.Number, outbox.Untold.Read(ToCore));

    public static Proto.ParentEnded ToProto(this JobEvent.ParentEnded e) => new()
    {
        Parent = e.Parent.ToProto(),
        Outcome = Word(e.Outcome),
        Line = e.Epoch,
        Number = e.Number,
        Cause = e.Cause.ToProto(),
        Again = e.Again,
        Revives = e.Revives,
        Inputs = e.Inputs.ToProto(),
    };

    public static JobEvent.ParentEnded ToCore(this Proto.ParentEnded e, JobId job, DateTimeOffset at) =>
        new(job, at, e.Parent.ToCore(), Word(e.Outcome), e.Line, e.Number)
        {
            Cause = e.Cause.ToCore(),
            Again = e.Again,
            Revives = e.Revives,
            Inputs = e.Inputs.ToCore(),
        };

    public static Proto.JoinSkipped ToProto(this JobEvent.JoinSkipped e) =>
        new() { Due = Due(e.Due), Suffix = e.Suffix, Reason = e.Reason, Cause = e.Cause.ToProto(), Followers = { e.Followers.Write(f => f.Value) }, Again = e.Again };

    public static JobEvent.JoinSkipped ToCore(this Proto.JoinSkipped e, JobId job, DateTimeOffset at) =>
        new(job, at, Due(e.Due), e.Suffix, e.Reason) { Cause = e.Cause.ToCore(), Followers = e.Followers.Read(f => Job(f)), Again = e.Again };

    private static Proto.Cause? ToProto(this Cause? cause) => cause is null ? null : new() { Text = cause.Text, Ran = cause.Ran, Expected = cause.Expected };

    private static Cause? ToCore(this Proto.Cause? cause) => cause is null ? null : new Cause(cause.Text) { Ran = cause.Ran, Expected = cause.Expected };

    public static JobEvent ToCore(this Proto.BackfillChanged e, JobId job, DateTimeOffset at) =>
        e.Began is null ? new JobEvent.BackfillCancelled(job, at) : new JobEvent.BackfillBegan(job, at, e.Began.ToCore());

    public static Proto.WaitingJoin ToProto(WaitingJoin join) => new()
    {
        Due = Due(join.Due),
        Suffix = join.Suffix,
        Ends = { join.Ends.Write(ToProto) },
        Missing = { join.Missing.Write(j => j.Value) },
    };

    public static WaitingJoin ToCore(Proto.WaitingJoin join) =>
        new(Due(join.Due), join.Suffix, join.Ends.Read(ToCore), join.Missing.Read(j => Job(j)));

    public static Proto.Backfill ToProto(this Backfill backfill)
    {
        var proto = new Proto.Backfill
        {
            Id = backfill.Id,
            FromAt = Millis(backfill.From),
            ToAt = Millis(backfill.To),
            MaxParallel = backfill.MaxParallel,
            At = Millis(backfill.At),
            Total = backfill.Total,
            Left = { backfill.Left.Write(Due) },
            Succeeded = backfill.Succeeded,
            Failed = backfill.Failed,
            Cancelled = backfill.Cancelled,
        };
        if (backfill.EndedAt is { } ended) proto.EndedAt = Millis(ended);
        return proto;
    }

    public static Backfill ToCore(this Proto.Backfill backfill) => new(
        backfill.Id,
        Instant(backfill.FromAt),
        Instant(backfill.ToAt),
        backfill.MaxParallel,
        Instant(backfill.At),
        backfill.Total,
        backfill.Left.Read(Due))
    {
        Succeeded = backfill.Succeeded,
        Failed = backfill.Failed,
        Cancelled = backfill.Cancelled,
        EndedAt = Instant(backfill.HasEndedAt, backfill.EndedAt),
    };

    private static Proto.Join ToProto(Join join) => new()
    {
        Due = Due(join.Due),
        Suffix = join.Suffix,
        At = Millis(join.At),
        Settled = join.Settled,
        Ends = { join.Ends.Write(ToProto) },
        Again = join.Again,
        Inputs = join.Inputs.ToProto(),
    };

    private static Join ToCore(Proto.Join join) =>
        new(Due(join.Due), join.Suffix, Instant(join.At), join.Settled, join.Ends.Read(ToCore)) { Again = join.Again, Inputs = join.Inputs.ToCore() };

    private static Proto.ParentEnd ToProto(ParentEnd end) => new() { Parent = end.Parent.Value, Outcome = Word(end.Outcome), Cause = end.Cause.ToProto(), Silent = end.Silent };

    private static ParentEnd ToCore(Proto.ParentEnd end) => new(Job(end.Parent), Word(end.Outcome)) { Cause = end.Cause.ToCore(), Silent = end.Silent };

    private static Proto.Untold ToProto(UndeliveredEnd untold) => new()
    {
        Number = untold.Number,
        Due = Due(untold.Due),
        Suffix = untold.Suffix,
        Outcome = Word(untold.Outcome),
        At = Millis(untold.At),
        Followers = { untold.Followers.Write(f => f.Value) },
        Cause = untold.Cause.ToProto(),
        Again = untold.Again,
        Inputs = untold.Inputs.ToProto(),
    };

    private static UndeliveredEnd ToCore(Proto.Untold untold) =>
        new(untold.Number, Due(untold.Due), untold.Suffix, Word(untold.Outcome), Instant(untold.At), untold.Followers.Read(f => Job(f)))
        {
            Cause = untold.Cause.ToCore(),
            Again = untold.Again,
            Inputs = untold.Inputs.ToCore(),
        };
}
