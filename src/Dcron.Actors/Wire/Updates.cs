using static Dcron.Actors.Wire.Values;
using Kind = Dcron.Actors.Wire.Proto.Update.KindOneofCase;

namespace Dcron.Actors.Wire;

// The event stream.
internal static partial class WireMapper
{
    public static Proto.UpdateBatch ToProto(this UpdateBatch batch) =>
        new() { Updates = { batch.Updates.ToProtoItems(ToProto) } };

    public static UpdateBatch ToCore(this Proto.UpdateBatch batch) => new(batch.Updates.ToCoreItems(ToCore));

    public static Proto.Update ToProto(this Update update)
    {
        var proto = new Proto.Update { At = ToMillis(update.At) };
        switch (update)
        {
            case Update.JobChanged u:
                proto.JobChanged = new()
                {
                    Job = u.Job.Value,
                    Revision = u.Revision,
                    Change = MapEnum(u.Change),
                };
                break;
            case Update.AttemptStarted u:
                proto.AttemptStarted = u.Attempt.ToProto();
                break;
            case Update.AttemptFinished u:
                proto.AttemptFinished = new() { Attempt = u.Attempt.ToProto(), Outcome = MapEnum(u.Outcome) };
                break;
            case Update.DueTimesSkipped u:
                proto.DueTimesSkipped = new()
                {
                    Job = u.Job.Value,
                    ThroughAt = ToMillis(u.Through),
                    Reason = u.Reason,
                };
                break;
            case Update.NodeUp u:
                proto.NodeUp = new() { Node = u.Node, Address = u.Address };
                break;
            case Update.NodeGone u:
                proto.NodeGone = new() { Node = u.Node, Address = u.Address };
                break;
            case Update.TermBegan u:
                proto.TermBegan = new() { Term = u.Term, Node = u.Node };
                break;
            case Update.SchedulerSilent u:
                proto.SchedulerSilent = new()
                {
                    Term = u.Term,
                    Node = u.Node,
                    What = u.UnresponsiveComponent,
                    DueMeanwhile = u.DueTimesSinceLastResponse,
                };
                break;
            default:
                throw UnknownKindError("Update", update.GetType().Name);
        }
        return proto;
    }

    private static Update ToCore(Proto.Update update)
    {
        var at = ToInstant(update.At);
        return update.KindCase switch
        {
            Kind.JobChanged => new Update.JobChanged(
                at,
                ToJobId(update.JobChanged.Job),
                update.JobChanged.Revision,
                MapEnum(update.JobChanged.Change)
            ),
            Kind.AttemptStarted => new Update.AttemptStarted(at, update.AttemptStarted.ToCore()),
            Kind.AttemptFinished => new Update.AttemptFinished(
                at,
                update.AttemptFinished.Attempt.ToCore(),
                MapEnum(update.AttemptFinished.Outcome)
            ),
            Kind.DueTimesSkipped => MapDueTimesSkipped(at, update.DueTimesSkipped),
            Kind.NodeUp => new Update.NodeUp(at, update.NodeUp.Node, update.NodeUp.Address),
            Kind.NodeGone => new Update.NodeGone(at, update.NodeGone.Node, update.NodeGone.Address),
            Kind.TermBegan => new Update.TermBegan(at, update.TermBegan.Term, update.TermBegan.Node),
            Kind.SchedulerSilent => new Update.SchedulerSilent(
                at,
                update.SchedulerSilent.Term,
                update.SchedulerSilent.Node,
                update.SchedulerSilent.What,
                update.SchedulerSilent.DueMeanwhile
            ),
            _ => throw UnknownKindError("Update", update.KindCase),
        };
    }

    private static Update.DueTimesSkipped MapDueTimesSkipped(DateTimeOffset at, Proto.JobSkipped skipped) =>
        new(at, ToJobId(skipped.Job), ToInstant(skipped.ThroughAt), skipped.Reason);
}
