using Dcron.Actors.Protocol;
using Dcron.Core.Audit;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>What api nodes and the audit say to each other.</summary>
internal static class Audits
{
    public static Proto.WriteAudit ToProto(WriteAudit write) => new() { Entries = { write.Entries.Write(AuditJson.ToText) } };

    public static WriteAudit ToCore(Proto.WriteAudit write) => new(write.Entries.Read(AuditJson.Read));

    public static Proto.ReadAudit ToProto(ReadAudit read)
    {
        var query = read.Query;
        var proto = new Proto.ReadAudit
        {
            Who = query.Who ?? "",
            Action = query.Action ?? "",
            Thing = query.Thing ?? "",
            Outcome = query.Outcome?.ToString() ?? "",
            Cursor = read.Cursor ?? "",
            Limit = read.Limit,
        };
        if (query.From is { } from) proto.FromAt = Millis(from);
        if (query.To is { } to) proto.ToAt = Millis(to);
        return proto;
    }

    public static ReadAudit ToCore(Proto.ReadAudit read) => new(
        new AuditQuery
        {
            Who = Given(read.Who),
            Action = Given(read.Action),
            Thing = Given(read.Thing),
            Outcome = Given(read.Outcome) is { } outcome ? Enum.Parse<AuditOutcome>(outcome) : null,
            From = Instant(read.HasFromAt, read.FromAt),
            To = Instant(read.HasToAt, read.ToAt),
        },
        Given(read.Cursor),
        read.Limit);

    public static Proto.AuditAnswer ToProto(AuditAnswer answer)
    {
        var proto = new Proto.AuditAnswer { Entries = { answer.Entries.Write(AuditJson.ToText) }, Next = answer.Next ?? "" };
        if (answer.Failure is { } failure) proto.Failure = failure;
        return proto;
    }

    public static AuditAnswer ToCore(Proto.AuditAnswer answer) =>
        new(answer.Entries.Read(AuditJson.Read), Given(answer.Next), answer.HasFailure ? answer.Failure : null);

    private static string? Given(string text) => text.Length > 0 ? text : null;
}
