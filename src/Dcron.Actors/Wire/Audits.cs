using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Messages between API nodes and the audit log.
internal static partial class WireMapper
{
    public static partial Proto.WriteAudit ToProto(this WriteAudit model);

    public static partial WriteAudit ToCore(this Proto.WriteAudit proto);

    [MapNestedProperties(nameof(ReadAudit.Query))]
    public static partial Proto.ReadAudit ToProto(this ReadAudit model);

    public static ReadAudit ToCore(Proto.ReadAudit read) =>
        new(
            new AuditQuery
            {
                Who = NullIfEmpty(read.Who),
                Action = NullIfEmpty(read.Action),
                Thing = NullIfEmpty(read.Thing),
                Outcome = NullIfEmpty(read.Outcome) is { } outcome ? Enum.Parse<AuditOutcome>(outcome) : null,
                From = ToInstant(read.HasFrom, read.From),
                To = ToInstant(read.HasTo, read.To),
            },
            NullIfEmpty(read.Cursor),
            read.Limit
        );

    public static partial Proto.AuditAnswer ToProto(this AuditAnswer model);

    public static AuditAnswer ToCore(Proto.AuditAnswer answer) =>
        new(
            answer.Entries.ToCoreItems(AuditJson.Read),
            NullIfEmpty(answer.Next),
            answer.HasFailure ? answer.Failure : null
        );

    private static string? ToJson(AuditEntry entry) => AuditJson.Serialize(entry);

    private static string ConvertEnum(AuditOutcome word) => word.ToString();

    [UserMapping(Ignore = true)]
    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}
