using Dcron.Actors.Protocol;
using Dcron.Core.Membership;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>Who belongs to the cluster.</summary>
internal static class Memberships
{
    public static Proto.AskMembership ToProto(this AskMembership asked) => new() { From = asked.From.Value };

    public static AskMembership ToCore(this Proto.AskMembership asked) => new(Process(asked.From));

    public static Proto.MembershipSaid ToProto(this MembershipSaid said) => new() { IsMember = said.IsMember };

    public static MembershipSaid ToCore(this Proto.MembershipSaid said) => new(said.IsMember);

    public static Proto.MemberList ToProto(this MemberList list) =>
        new() { Cluster = list.Cluster, Name = list.Name, Number = list.Number, Members = { list.Members.Write(ToProto) }, Changes = { list.Changes.Write(ToProto) } };

    public static MemberList ToCore(this Proto.MemberList list) => new(list.Cluster, list.Name, list.Number, list.Members.Read(ToCore), list.Changes.Read(ToCore));

    private static Proto.ListedNode ToProto(ListedNode node) => new() { Process = node.Process.Value, Name = node.Name, Address = node.Address };

    private static ListedNode ToCore(Proto.ListedNode node) => new(Process(node.Process), node.Name, node.Address);

    private static Proto.ListChange ToProto(ListChange change) => new()
    {
        Id = change.Id,
        Kind = (int)Known(change.Kind),
        By = change.By,
        Why = change.Why,
        At = Millis(change.At),
        Nodes = { change.Nodes.Write(ToProto) },
        Number = change.Number,
        Free = change.Free,
    };

    private static ListChange ToCore(Proto.ListChange change) =>
        new(change.Id, Known((ListChangeKind)change.Kind), change.By, change.Why, Instant(change.At), change.Nodes.Read(ToCore)) { Number = change.Number, Free = change.Free };
}
