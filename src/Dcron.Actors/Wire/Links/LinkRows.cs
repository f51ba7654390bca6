using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Links;
using Google.Protobuf;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire.Links;

/// <summary>Linked executors: their roll, and what is said on their lines besides the protocol of all executors.</summary>
internal static class LinkRows
{
    public static ImmutableArray<WireType> All =>
    [
        WireTable.Row<RegistryChange, Proto.RollChange>("lkc", ToProto, Proto.RollChange.Parser, ToCore),
        WireTable.Row<RegistryUpdate, Proto.RollTold>(
            "lkr",
            m => new() { To = m.To.Value, Term = m.Term, Change = ToProto(m.Change) },
            Proto.RollTold.Parser,
            m => new(Process(m.To), m.Term, ToCore(m.Change))),
        WireTable.Row<ConnectionsReport, Proto.LinesTold>("lkl", ToProto, Proto.LinesTold.Parser, ToCore),
        WireTable.Row<GatewayView, Proto.HubView>(
            "lkv",
            m => new() { Self = m.Self, Term = m.Term, Offer = (int)m.Offer, Hubs = { m.Hubs }, Coming = { m.Coming }, Spread = Millis(m.Spread) },
            Proto.HubView.Parser,
            m => new(m.Self, m.Term, Known((LinkOffer)m.Offer), [.. m.Hubs], [.. m.Coming], Duration(m.Spread))),
        WireTable.Row<LinkCall, Proto.LinkCall>("lkh", ToProto, Proto.LinkCall.Parser, ToCore),
        WireTable.Row<LinkAdmitted, Proto.LinkAdmitted>("lka", m => new() { Ticket = m.Ticket }, Proto.LinkAdmitted.Parser, m => new(m.Ticket)),
        WireTable.Row<LinkRefused, Proto.LinkRefused>(
            "lkn", m => new() { Why = m.Why, IsFinal = m.IsFinal }, Proto.LinkRefused.Parser, m => new(m.Why, m.IsFinal)),
        WireTable.Row<LinkShutdown, Proto.LinkFarewell>(
            "lkf", m => new() { StoppedBy = Millis(m.StoppedBy) }, Proto.LinkFarewell.Parser, m => new(Instant(m.StoppedBy))),
        WireTable.Row<AskLinked, Proto.AskLinked>("lkq", ToProto, Proto.AskLinked.Parser, ToCore),
    ];

    private static Proto.LinkedNode ToProto(LinkedNode node) => new()
    {
        Process = node.Process.Value,
        Name = node.Name,
        Address = node.Address,
        Tags = { node.Tags },
        Version = node.Version,
        Warrant = Millis(node.Warrant),
        Ticket = node.Ticket,
        ListNumber = node.ListNumber,
    };

    private static LinkedNode ToCore(Proto.LinkedNode? node)
    {
        Require(node);
        return new(Process(node.Process), node.Name, node.Address, node.Tags.Read(), node.Version, Duration(node.Warrant))
        {
            Ticket = node.Ticket,
            ListNumber = node.ListNumber,
        };
    }

    private static Proto.RollChange ToProto(RegistryChange change) => new()
    {
        Since = change.Since,
        Version = change.Version,
        Added = { change.Added.Write(ToProto) },
        Barred = { change.Barred.Write(ToProto) },
        Gone = { change.Gone.Select(process => process.Value) },
    };

    private static RegistryChange ToCore(Proto.RollChange? change)
    {
        Require(change);
        return new(change.Since, change.Version, change.Added.Read(ToCore), change.Barred.Read(ToCore), change.Gone.Read(Process));
    }

    private static Proto.LinkBar ToProto(Bar bar) => new() { Process = bar.Process.Value, Why = bar.Why };

    private static Bar ToCore(Proto.LinkBar bar) => new(Process(bar.Process), bar.Why);

    private static Proto.LinkCall ToProto(LinkCall call) => new() { Node = ToProto(call.Node), Term = call.Term, Port = call.Port };

    private static LinkCall ToCore(Proto.LinkCall call) => new(ToCore(call.Node), call.Term, checked((ushort)call.Port));

    private static Proto.LinesTold ToProto(ConnectionsReport told) => new()
    {
        From = told.From.Value,
        Version = told.Version,
        Calls = { told.Calls.Write(ToProto) },
        Absent = { told.Absent.Write(ToProto) },
        Downed = { told.Downed.Write(ToProto) },
    };

    private static ConnectionsReport ToCore(Proto.LinesTold told) =>
        new(Process(told.From), told.Version, told.Calls.Read(ToCore), told.Absent.Read(ToCore), told.Downed.Read(ToCore));

    private static Proto.LinkAbsence ToProto(Absence absence)
    {
        var proto = new Proto.LinkAbsence { Process = absence.Process.Value, Left = absence.HasLeft };
        if (absence.StoppedBy is { } at) proto.StoppedBy = Millis(at);
        return proto;
    }

    private static Absence ToCore(Proto.LinkAbsence absence) => new(Process(absence.Process), Instant(absence.HasStoppedBy, absence.StoppedBy), absence.Left);

    private static Proto.AskLinked ToProto(AskLinked asked)
    {
        var row = WireTable.ByType[asked.Question.GetType()];
        return new() { Node = asked.Node, Manifest = row.Manifest, Question = ByteString.CopyFrom(row.Write(asked.Question)), IsPassedOn = asked.IsPassedOn };
    }

    // The executor takes it for the word of a scheduler node, so no order may travel in it.
    private static AskLinked ToCore(Proto.AskLinked asked) =>
        WireTable.ByManifest.TryGetValue(asked.Manifest, out var row) && AskLinked.Questions.Contains(row.Type)
            ? new(asked.Node, row.Read(asked.Question.ToByteArray()), asked.IsPassedOn)
            : throw Unknown("Question to a linked executor", asked.Manifest);
}
