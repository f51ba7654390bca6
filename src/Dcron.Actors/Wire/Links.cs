using Dcron.Actors.Protocol;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Linked executors: their registry, and the messages on their connections.
internal static partial class WireMapper
{
    public static partial Proto.RollChange ToProto(this RegistryChange model);

    public static partial RegistryChange ToCore(this Proto.RollChange proto);

    public static partial Proto.RollTold ToProto(this RegistryUpdate model);

    public static partial RegistryUpdate ToCore(this Proto.RollTold proto);

    public static partial Proto.LinesTold ToProto(this ConnectionsReport model);

    public static partial ConnectionsReport ToCore(this Proto.LinesTold proto);

    public static partial Proto.HubView ToProto(this GatewayView model);

    public static partial GatewayView ToCore(this Proto.HubView proto);

    public static partial Proto.LinkAdmitted ToProto(this LinkAdmitted model);

    public static partial LinkAdmitted ToCore(this Proto.LinkAdmitted proto);

    public static partial Proto.LinkRefused ToProto(this LinkRefused model);

    public static partial LinkRefused ToCore(this Proto.LinkRefused proto);

    public static partial Proto.LinkFarewell ToProto(this LinkShutdown model);

    public static partial LinkShutdown ToCore(this Proto.LinkFarewell proto);

    [MapProperty(nameof(Proto.LinkedNode.Warrant), nameof(LinkedNode.Lease))]
    public static partial LinkedNode ToCore(this Proto.LinkedNode proto);

    [MapProperty(nameof(LinkedNode.Lease), nameof(Proto.LinkedNode.Warrant))]
    private static partial Proto.LinkedNode? ToProto(LinkedNode model);

    public static partial BarredExecutor ToCore(this Proto.LinkBar proto);

    public static partial Proto.LinkCall ToProto(this LinkCall model);

    public static LinkCall ToCore(this Proto.LinkCall call) =>
        new(RequireNotNull(call.Node).ToCore(), call.Term, checked((ushort)call.Port));

    private static RegistryChange ToCoreRequired(Proto.RollChange? change) => RequireNotNull(change).ToCore();

    private static Absence ToCore(Proto.LinkAbsence absence) =>
        new(ToIncarnation(absence.Process), ToInstant(absence.HasStoppedBy, absence.StoppedBy), absence.HasLeft)
        {
            LeaseAge = ToDuration(absence.LeaseAge),
            ExecutorClock = ToInstant(absence.HasExecutorClock, absence.ExecutorClock),
        };

    private static int Convert(LinkOffer word) => (int)word;

    private static LinkOffer ToLinkOffer(int number) => RequireDefined((LinkOffer)number);

    public static Proto.AskLinked ToProto(AskLinked asked)
    {
        var row = WireTable.ByType[asked.Request.GetType()];
        return new()
        {
            Node = asked.Node,
            Manifest = row.Manifest,
            Question = ByteString.CopyFrom(row.Serialize(asked.Request)),
            IsPassedOn = asked.IsForwarded,
        };
    }

    // Allow only the listed queries, never orders: the executor trusts the message as if a scheduler node had sent it.
    public static AskLinked ToCore(Proto.AskLinked asked) =>
        WireTable.ByManifest.TryGetValue(asked.Manifest, out var row)
        && AskLinked.SupportedRequestTypes.Contains(row.Type)
            ? new(asked.Node, row.Deserialize(asked.Question.ToByteArray()), asked.IsPassedOn)
            : throw UnknownKindError("Question to a linked executor", asked.Manifest);
}
