using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Messages between the scheduler and the executors.
internal static partial class WireMapper
{
    public static partial Proto.Hello ToProto(this Hello model);

    public static partial Hello ToCore(this Proto.Hello proto);

    public static partial Proto.LedgerReport ToProto(this LedgerReport model);

    public static partial LedgerReport ToCore(this Proto.LedgerReport proto);

    public static partial Proto.OrdersTaken ToProto(this OrdersTaken model);

    public static partial OrdersTaken ToCore(this Proto.OrdersTaken proto);

    public static partial Proto.AskOutput ToProto(this AskOutput model);

    public static partial AskOutput ToCore(this Proto.AskOutput proto);

    public static partial Proto.OutputRead ToProto(this OutputRead model);

    public static partial OutputRead ToCore(this Proto.OutputRead proto);

    public static Proto.OrderBatch ToProto(this OrderBatch batch) =>
        new()
        {
            Term = batch.Term,
            To = batch.Recipient.Value,
            Number = batch.SequenceNumber,
            Orders = { batch.Orders.ToProtoItems(ToProto) },
            Witness = batch.Witness?.ToProto(),
        };

    public static OrderBatch ToCore(this Proto.OrderBatch batch) =>
        new(batch.Term, ToIncarnation(batch.To), batch.Number, batch.Orders.ToCoreItems(ToCore))
        {
            Witness = batch.Witness?.ToCore(),
        };

    public static Proto.ReportBatch ToProto(this ReportBatch batch) =>
        new()
        {
            Term = batch.Term,
            From = batch.Sender.Value,
            Reports = { batch.Reports.ToProtoItems(ToProto) },
        };

    public static ReportBatch ToCore(this Proto.ReportBatch batch) =>
        new(batch.Term, ToIncarnation(batch.From), batch.Reports.ToCoreItems(ToCore));

    public static partial Proto.PulseRequest ToProto(this PulseRequest model);

    public static PulseRequest ToCore(this Proto.PulseRequest pulse) =>
        MapFieldsByName(pulse) with
        {
            RoundTrip = pulse.HasRoundTrip ? ToDuration(pulse.RoundTrip) : null,
            ShimProblem = pulse.HasShimProblem ? pulse.ShimProblem : null,
            CrontabProblem = pulse.HasCrontabProblem ? pulse.CrontabProblem : null,
        };

    [UserMapping(Default = false)]
    private static partial PulseRequest MapFieldsByName(Proto.PulseRequest proto);

    public static partial Proto.DrainNotice ToProto(this DrainNotice model);

    public static DrainNotice ToCore(this Proto.DrainNotice notice) =>
        new(notice.Term, ToIncarnation(notice.From)) { StoppedBy = ToInstant(notice.HasStoppedBy, notice.StoppedBy) };

    public static partial Proto.PortRefused ToProto(this PortRefused model);

    public static PortRefused ToCore(this Proto.PortRefused vote) =>
        new(ToIncarnation(vote.Of), ToIncarnation(vote.By), ToInstant(vote.HasStoppedBy, vote.StoppedBy));

    public static Proto.Pulse ToProto(this Pulse pulse)
    {
        var proto = new Proto.Pulse
        {
            Term = pulse.Term,
            To = pulse.Recipient.Value,
            Stamp = pulse.RequestBootClockMs,
            HasList = pulse.MembershipStatus.HasMembershipTable,
            Spares = pulse.MembershipStatus.IsExecutorMember,
        };
        if (pulse.MembershipStatus.ObservationAge is { } age)
            proto.LookAgeMs = (long)Math.Ceiling(age.TotalMilliseconds);
        return proto;
    }

    public static Pulse ToCore(this Proto.Pulse pulse)
    {
        TimeSpan? age = pulse.HasLookAgeMs ? TimeSpan.FromMilliseconds(pulse.LookAgeMs) : null;
        var verdict = new MembershipVerdict(pulse.HasList, pulse.Spares, age);
        return new(pulse.Term, ToIncarnation(pulse.To), pulse.Stamp) { MembershipStatus = verdict };
    }

    private static LedgerEntry ToCore(Proto.LedgerEntry entry)
    {
        var id = entry.Id.ToCore();
        var phase = RequireDefined((LedgerPhase)(int)entry.Phase);
        return new(id, phase, ToInstant(entry.HasStartedAt, entry.StartedAt)) { Adopted = entry.Adopted };
    }

    private static Proto.LedgerPhase Convert(LedgerPhase word) => (Proto.LedgerPhase)(int)RequireDefined(word);

    public static Proto.Order ToProto(this Order order) =>
        order switch
        {
            Order.Arm arm => new() { Arm = ToProto(arm.Attempt) },
            Order.Disarm disarm => new() { Disarm = disarm.Attempt.ToProto(), Revocation = disarm.RevocationId },
            Order.Kill kill => new()
            {
                Kill = new() { Attempt = kill.Attempt.ToProto(), Reason = kill.Reason },
            },
            Order.CutOff cutOff => new() { CutOff = cutOff.Attempt.ToProto() },
            Order.SyncCrontabs => new() { SyncCrontabs = true },
            Order.Acknowledge acknowledge => new() { Acknowledge = acknowledge.Attempt.ToProto() },
            _ => throw UnknownKindError("Order", order.GetType().Name),
        };

    private static Order ToCore(Proto.Order order) =>
        order.KindCase switch
        {
            Proto.Order.KindOneofCase.Arm => new Order.Arm(ToCore(order.Arm)),
            Proto.Order.KindOneofCase.Disarm => new Order.Disarm(order.Disarm.ToCore(), order.Revocation),
            Proto.Order.KindOneofCase.Kill => new Order.Kill(order.Kill.Attempt.ToCore(), order.Kill.Reason),
            Proto.Order.KindOneofCase.CutOff => new Order.CutOff(order.CutOff.ToCore()),
            Proto.Order.KindOneofCase.SyncCrontabs => new Order.SyncCrontabs(),
            Proto.Order.KindOneofCase.Acknowledge => new Order.Acknowledge(order.Acknowledge.ToCore()),
            _ => throw UnknownKindError("Order", order.KindCase),
        };

    public static partial Proto.ArmedAttempt ToProto(this ArmedAttempt model);

    public static ArmedAttempt ToCore(Proto.ArmedAttempt attempt) =>
        new(
            attempt.Id.ToCore(),
            ToInstant(attempt.StartAt),
            MapEnum(attempt.Trigger),
            attempt.Revision,
            attempt.Work.ToCore(),
            attempt.HasTimeout ? ToDuration(attempt.Timeout) : null,
            ToDuration(attempt.KillGrace),
            attempt.History.ToCore()
        )
        {
            Overlap = ConvertEnum(attempt.Overlap),
            Exclusive = attempt.Exclusive,
            RetryPossible = attempt.RetryPossible,
            PlannedAt = ToInstant(attempt.HasPlannedAt, attempt.PlannedAt),
            StartBy = ToInstant(attempt.HasStartBy, attempt.StartBy),
            TurnAt = ToInstant(attempt.HasTurnAt, attempt.TurnAt),
            Request = attempt.Request.ToCore(),
            CopyOutput = attempt.CopyOutput.ToCoreItems(ToCore),
            LineDigest = attempt.HasLineDigest ? attempt.LineDigest : null,
            Labels = attempt.Labels.ToCoreItems(),
        };

    public static Proto.Report ToProto(this Report report)
    {
        var proto = new Proto.Report { Attempt = report.Attempt.ToProto() };
        switch (report)
        {
            case Report.Started started:
                proto.Started = ToMillis(started.At);
                break;
            case Report.Finished finished:
                proto.Finished = finished.Result.ToProto();
                break;
            case Report.Disarmed disarmed:
                proto.Disarmed = new();
                proto.Revocation = disarmed.RevocationId;
                break;
            case Report.DisarmRefused:
                proto.DisarmRefused = new();
                break;
            default:
                throw UnknownKindError("Report", report.GetType().Name);
        }
        return proto;
    }

    private static Report ToCore(Proto.Report report)
    {
        var attempt = report.Attempt.ToCore();
        return report.KindCase switch
        {
            Proto.Report.KindOneofCase.Started => new Report.Started(attempt, ToInstant(report.Started)),
            Proto.Report.KindOneofCase.Finished => new Report.Finished(attempt, report.Finished.ToCore()),
            Proto.Report.KindOneofCase.Disarmed => new Report.Disarmed(attempt, report.Revocation),
            Proto.Report.KindOneofCase.DisarmRefused => new Report.DisarmRefused(attempt),
            _ => throw UnknownKindError("Report", report.KindCase),
        };
    }
}
