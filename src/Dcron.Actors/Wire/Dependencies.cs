using Google.Protobuf.Collections;
using Riok.Mapperly.Abstractions;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// The state of dependent jobs and of backfills.
internal static partial class WireMapper
{
    // Most jobs have no dependencies, and then the field is omitted.
    public static Proto.Following? ToProto(this DependencyInbox inbox)
    {
        if (inbox == DependencyInbox.None)
            return null;
        var proto = new Proto.Following
        {
            Joins = { inbox.Joins.Write(ToProto) },
            Missed = { inbox.Missed.Write(ToProto) },
            Heard = { inbox.UpstreamOffsets.Write(ToProto) },
        };
        if (inbox.Floor != DateTimeOffset.MinValue)
            proto.FloorAt = Millis(inbox.Floor);
        if (inbox.PlannedThrough != DateTimeOffset.MinValue)
            proto.PlannedThroughAt = Millis(inbox.PlannedThrough);
        return proto;
    }

    public static DependencyInbox ToCore(this Proto.Following? inbox)
    {
        if (inbox is null)
            return DependencyInbox.None;
        var floor = inbox.HasFloorAt ? Instant(inbox.FloorAt) : DateTimeOffset.MinValue;
        var plannedThrough = inbox.HasPlannedThroughAt ? Instant(inbox.PlannedThroughAt) : DateTimeOffset.MinValue;
        return new DependencyInbox(inbox.Joins.Read(ToCore), inbox.Heard.Read(ToCore), floor, plannedThrough)
        {
            Missed = inbox.Missed.Read(ToCore),
        };
    }

    public static Proto.Telling? ToProto(this ParentOutbox outbox) =>
        outbox == ParentOutbox.None ? null : Plain(outbox);

    public static ParentOutbox ToCore(this Proto.Telling? outbox) => outbox is null ? ParentOutbox.None : Plain(outbox);

    private static partial Proto.Telling Plain(ParentOutbox model);

    private static partial ParentOutbox Plain(Proto.Telling proto);

    public static partial Proto.Heard ToProto(this ParentOffset model);

    public static partial ParentOffset ToCore(this Proto.Heard proto);

    public static partial ParentEnd ToCore(this Proto.ParentEnd proto);

    [MapProperty(nameof(Join.Due), nameof(Join.Due), Use = nameof(Seconds))]
    public static partial Proto.Join ToProto(this Join model);

    [MapProperty(nameof(Join.Due), nameof(Join.Due), Use = nameof(FromSeconds))]
    public static partial Join ToCore(this Proto.Join proto);

    [MapProperty(nameof(WaitingJoin.Due), nameof(WaitingJoin.Due), Use = nameof(Seconds))]
    public static partial Proto.WaitingJoin ToProto(this WaitingJoin model);

    [MapProperty(nameof(WaitingJoin.Due), nameof(WaitingJoin.Due), Use = nameof(FromSeconds))]
    public static partial WaitingJoin ToCore(this Proto.WaitingJoin proto);

    [MapProperty(nameof(UndeliveredEnd.Due), nameof(UndeliveredEnd.Due), Use = nameof(Seconds))]
    [MapProperty(nameof(UndeliveredEnd.Dependents), nameof(Proto.Untold.Followers))]
    private static partial Proto.Untold? ToProto(UndeliveredEnd model);

    [MapProperty(nameof(UndeliveredEnd.Due), nameof(UndeliveredEnd.Due), Use = nameof(FromSeconds))]
    [MapProperty(nameof(Proto.Untold.Followers), nameof(UndeliveredEnd.Dependents))]
    public static partial UndeliveredEnd ToCore(this Proto.Untold proto);

    [MapProperty(nameof(Backfill.Left), nameof(Backfill.Left), Use = nameof(AddDueTimes))]
    public static partial Proto.Backfill ToProto(this Backfill model);

    public static Backfill ToCore(this Proto.Backfill backfill) =>
        Plain(backfill) with
        {
            EndedAt = Instant(backfill.HasEndedAt, backfill.EndedAt),
        };

    [MapProperty(nameof(Backfill.Left), nameof(Backfill.Left), Use = nameof(DueTimes))]
    [UserMapping(Default = false)]
    private static partial Backfill Plain(Proto.Backfill proto);

    [UserMapping(Default = false)]
    private static void AddDueTimes(ImmutableArray<DateTimeOffset> times, RepeatedField<long>? seconds) =>
        seconds!.AddRange(times.Write(ToDueSeconds));

    [UserMapping(Default = false)]
    private static ImmutableArray<DateTimeOffset> DueTimes(RepeatedField<long> seconds) => seconds.Read(ToDueTime);
}
