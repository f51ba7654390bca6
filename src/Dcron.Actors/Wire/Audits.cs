using Dcron.Actors.Protocol;
using Dcron.Core.Audit;
using Riok.Mapperly.Abstractions;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Messages between API nodes and the audit log.
internal static partial class WireMapper
{
    public static partial Proto.WriteAudit ToProto(this WriteAudit model);
    public static partial WriteAudit ToCore(this Proto.WriteAudit proto);

    [MapNestedProperties(nameof(ReadAudit.Query))]
    public static partial Proto.ReadAudit ToProto(this ReadAudit model);

    public static ReadAudit ToCore(Proto.ReadAudit read) => new(
        new AuditQuery
        {
            Who = Given(read.Who),
            Action = Given(read.Action),
            Thing = Given(read.Thing),
            Outcome = Given(read.Outcome) is { } outcome ? Enum.Parse<AuditOutcome>(outcome) : null,
            From = Instant(read.HasFrom, read.From),
            To = Instant(read.HasTo, read.To),
        },
        Given(read.Cursor),
        read.Limit);

    public static partial Proto.AuditAnswer ToProto(this AuditAnswer model);

    public static AuditAnswer ToCore(Proto.AuditAnswer answer) =>
        new(answer.Entries.Read(AuditJson.Read), Given(answer.Next), answer.HasFailure ? answer.Failure : null);

    private static string? ToJson(AuditEntry entry) => AuditJson.ToText(entry);
    private static string Convert(AuditOutcome word) => word.ToString();

    [UserMapping(Ignore = true)]
    private static string? Given(string text) => text.Length > 0 ? text : null;
}
