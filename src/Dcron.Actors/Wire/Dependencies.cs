using Google.Protobuf.Collections;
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
            Joins = { inbox.Joins.ToProtoItems(ToProto) },
            Missed = { inbox.Missed.ToProtoItems(ToProto) },
            Heard = { inbox.UpstreamOffsets.ToProtoItems(ToProto) },
        };
        if (inbox.Floor != DateTimeOffset.MinValue)
            proto.FloorAt = ToMillis(inbox.Floor);
        if (inbox.PlannedThrough != DateTimeOffset.MinValue)
            proto.PlannedThroughAt = ToMillis(inbox.PlannedThrough);
        return proto;
    }

    public static DependencyInbox ToCore(this Proto.Following? inbox)
    {
        if (inbox is null)
            return DependencyInbox.None;
        var floor = inbox.HasFloorAt ? ToInstant(inbox.FloorAt) : DateTimeOffset.MinValue;
        var plannedThrough = inbox.HasPlannedThroughAt ? ToInstant(inbox.PlannedThroughAt) : DateTimeOffset.MinValue;
        var joins = inbox.Joins.ToCoreItems(ToCore);
        var offsets = inbox.Heard.ToCoreItems(ToCore);
        return new DependencyInbox(joins, offsets, floor, plannedThrough) { Missed = inbox.Missed.ToCoreItems(ToCore) };
    }

    public static Proto.Telling? ToProto(this ParentOutbox outbox) =>
        outbox == ParentOutbox.None ? null : MapFieldsByName(outbox);

    public static ParentOutbox ToCore(this Proto.Telling? outbox) =>
        outbox is null ? ParentOutbox.None : MapFieldsByName(outbox);

    private static partial Proto.Telling MapFieldsByName(ParentOutbox model);

    private static partial ParentOutbox MapFieldsByName(Proto.Telling proto);

    public static partial Proto.Heard ToProto(this ParentOffset model);

    public static partial ParentOffset ToCore(this Proto.Heard proto);

    public static partial ParentEnd ToCore(this Proto.ParentEnd proto);

    [MapProperty(nameof(Join.Due), nameof(Join.Due), Use = nameof(ToUnixSeconds))]
    public static partial Proto.Join ToProto(this Join model);

    [MapProperty(nameof(Join.Due), nameof(Join.Due), Use = nameof(FromUnixSeconds))]
    public static partial Join ToCore(this Proto.Join proto);

    [MapProperty(nameof(WaitingJoin.Due), nameof(WaitingJoin.Due), Use = nameof(ToUnixSeconds))]
    public static partial Proto.WaitingJoin ToProto(this WaitingJoin model);

    [MapProperty(nameof(WaitingJoin.Due), nameof(WaitingJoin.Due), Use = nameof(FromUnixSeconds))]
    public static partial WaitingJoin ToCore(this Proto.WaitingJoin proto);

    [MapProperty(nameof(UndeliveredEnd.Due), nameof(UndeliveredEnd.Due), Use = nameof(ToUnixSeconds))]
    [MapProperty(nameof(UndeliveredEnd.Dependents), nameof(Proto.Untold.Followers))]
    private static partial Proto.Untold? ToProto(UndeliveredEnd model);

    [MapProperty(nameof(UndeliveredEnd.Due), nameof(UndeliveredEnd.Due), Use = nameof(FromUnixSeconds))]
    [MapProperty(nameof(Proto.Untold.Followers), nameof(UndeliveredEnd.Dependents))]
    public static partial UndeliveredEnd ToCore(this Proto.Untold proto);

    [MapProperty(nameof(Backfill.Left), nameof(Backfill.Left), Use = nameof(AddDueTimes))]
    public static partial Proto.Backfill ToProto(this Backfill model);

    public static Backfill ToCore(this Proto.Backfill backfill) =>
        MapFieldsByName(backfill) with
        {
            EndedAt = ToInstant(backfill.HasEndedAt, backfill.EndedAt),
        };

    [MapProperty(nameof(Backfill.Left), nameof(Backfill.Left), Use = nameof(ReadDueTimes))]
    [UserMapping(Default = false)]
    private static partial Backfill MapFieldsByName(Proto.Backfill proto);

    [UserMapping(Default = false)]
    private static void AddDueTimes(ImmutableArray<DateTimeOffset> times, RepeatedField<long>? seconds) =>
        seconds!.AddRange(times.ToProtoItems(ToDueSeconds));

    [UserMapping(Default = false)]
    private static ImmutableArray<DateTimeOffset> ReadDueTimes(RepeatedField<long> seconds) =>
        seconds.ToCoreItems(ToDueTime);
}
