using Dcron.Actors.Protocol;
using Google.Protobuf.Collections;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Mapperly treats the elements of a repeated field as nullable, and uses a method for them only if its signature
// matches. Without the methods below, it would generate a second mapping that ignores the handwritten one.
// WireMapperSpec fails if that happens.
#nullable disable warnings
internal static partial class WireMapper
{
    private static string? ToProtoListItem(JobId value) => value.Value;

    private static string? ToProtoListItem(CalendarId value) => value.Value;

    private static Proto.ExecutionId? ToProtoListItem(ExecutionId value) => ToProto(value);

    private static Proto.RecordedExecution? ToProtoListItem(RecordedExecution value) => ToProto(value);

    private static Proto.DeletedJob? ToProtoListItem(DeletedJob value) => ToProto(value);

    private static Proto.JobView? ToProtoListItem(JobView value) => ToProto(value);

    private static Proto.OpenExecutionView? ToProtoListItem(ExecutionView value) => ToOpenExecutionView(value);

    private static Proto.NodeRecord? ToProtoListItem(NodeRecord value) => ToProto(value);

    private static Proto.Alert? ToProtoListItem(Alert value) => ToProto(value);

    // Map whole lists so that all empty ones share an instance: records compare lists by reference.
    private static ImmutableArray<JobId> ReadJobIds(RepeatedField<string?> items) => items.ToCoreItems(ToJobId);

    private static ImmutableArray<CalendarId> ReadCalendarIds(RepeatedField<string?> items) =>
        items.ToCoreItems(ToCalendarId);

    private static ImmutableArray<AuditEntry> ReadAuditEntries(RepeatedField<string?> items) =>
        items.ToCoreItems(AuditJson.Read);

    private static ImmutableArray<Incarnation> ReadIncarnations(RepeatedField<long> items) =>
        items.ToCoreItems(ToIncarnation);

    private static ImmutableArray<AccessToken> ReadList(RepeatedField<Proto.AccessToken?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<Absence> ReadList(RepeatedField<Proto.LinkAbsence?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<Alert> ReadList(RepeatedField<Proto.Alert?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<AttemptView> ReadList(RepeatedField<Proto.NodeAttempt?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<BarredExecutor> ReadList(RepeatedField<Proto.LinkBar?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<CalendarDefinition> ReadList(RepeatedField<Proto.Calendar?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<CalendarSummary> ReadList(RepeatedField<Proto.CalendarSummary?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ChannelView> ReadList(RepeatedField<Proto.AlertChannel?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<DeletedJob> ReadList(RepeatedField<Proto.DeletedJob?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<Delivery> ReadList(RepeatedField<Proto.AlertDelivery?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<SchedulerProblem> ReadList(RepeatedField<Proto.SchedulerProblem?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<Drain> ReadList(RepeatedField<Proto.Drain?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<EarlierDefinition> ReadList(RepeatedField<Proto.EarlierDefinition?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ExecutionId> ReadList(RepeatedField<Proto.ExecutionId?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ExecutionView> ReadList(RepeatedField<Proto.OpenExecutionView?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ExpectedDue> ReadList(RepeatedField<Proto.ExpectedDue?> items) =>
        items.ToCoreItems(ToCore);

    private static KeyedList<Invitation> ReadList(RepeatedField<Proto.Invitation?> items) =>
        [.. items.ToCoreItems(ToCore)];

    private static ImmutableArray<JobInput> ReadList(RepeatedField<Proto.JobInput?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<JobLabel> ReadList(RepeatedField<Proto.AlertLabel?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<JobLabel> ReadList(RepeatedField<Proto.CallerLabel?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<JobView> ReadList(RepeatedField<Proto.JobView?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<JournalView> ReadList(RepeatedField<Proto.JournalView?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<LedgerEntry> ReadList(RepeatedField<Proto.LedgerEntry?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<LimitView> ReadList(RepeatedField<Proto.LimitView?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<LinkCall> ReadList(RepeatedField<Proto.LinkCall?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<LinkedNode> ReadList(RepeatedField<Proto.LinkedNode?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ListChange> ReadList(RepeatedField<Proto.ListChange?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ListedNode> ReadList(RepeatedField<Proto.ListedNode?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<RejectedCandidate> ReadList(RepeatedField<Proto.NoCandidate?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<NodeRecord> ReadList(RepeatedField<Proto.NodeRecord?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<NodeView> ReadList(RepeatedField<Proto.NodeView?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<OutputCopy> ReadList(RepeatedField<Proto.OutputCopy?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<ParentEnd> ReadList(RepeatedField<Proto.ParentEnd?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<PauseRule> ReadList(RepeatedField<Proto.PauseRule?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<QueuedView> ReadList(RepeatedField<Proto.QueuedView?> items) =>
        items.ToCoreItems(ToCore);

    private static KeyedList<SeenCertificate> ReadList(RepeatedField<Proto.SeenCertificate?> items) =>
        [.. items.ToCoreItems(ToCore)];

    private static ImmutableArray<TermBegan> ReadList(RepeatedField<Proto.TermBegan?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<TermView> ReadTermViews(RepeatedField<Proto.TermBegan?> items) =>
        items.ToCoreItems(ToTermView);

    private static TrustedNodes ReadList(RepeatedField<Proto.TrustedNode?> items) => [.. items.ToCoreItems(ToCore)];

    private static ImmutableArray<UndeliveredEnd> ReadList(RepeatedField<Proto.Untold?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<Watch> ReadList(RepeatedField<Proto.AlertWatch?> items) => items.ToCoreItems(ToCore);

    private static ImmutableArray<Silence> ReadList(RepeatedField<Proto.AlertSilence?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<StreamPosition> ReadList(RepeatedField<Proto.StreamPosition?> items) =>
        items.ToCoreItems(ToCore);

    private static ImmutableArray<WitnessedChange> ReadList(RepeatedField<Proto.WitnessedChange?> items) =>
        items.ToCoreItems(ToCore);
}
