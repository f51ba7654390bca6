using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Audit;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Links;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Core.Trust;
using Dcron.Core.Work;
using Google.Protobuf.Collections;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Mapperly treats the elements of a repeated field as nullable, and uses a method for them only if its signature matches. Without these it would generate a second mapping that ignores the manual one. WireMapperSpec fails if that happens.
#nullable disable warnings
internal static partial class WireMapper
{
    private static string? Element(JobId value) => value.Value;
    private static string? Element(CalendarId value) => value.Value;
    private static Proto.ExecutionId? Element(ExecutionId value) => ToProto(value);
    private static Proto.RecordedExecution? Element(RecordedExecution value) => ToProto(value);
    private static Proto.DeletedJob? Element(DeletedJob value) => ToProto(value);
    private static Proto.JobView? Element(JobView value) => ToProto(value);
    private static Proto.OpenExecutionView? Element(ExecutionView value) => ToOpenView(value);
    private static Proto.Alert? Element(Alert value) => ToProto(value);

    // Whole lists are read here, so that an empty one is the shared instance: records compare their lists by reference.
    private static ImmutableArray<JobId> JobIds(RepeatedField<string?> items) => items.Read(Job);
    private static ImmutableArray<CalendarId> CalendarIds(RepeatedField<string?> items) => items.Read(CalendarName);
    private static ImmutableArray<AuditEntry> AuditEntries(RepeatedField<string?> items) => items.Read(AuditJson.Read);
    private static ImmutableArray<Incarnation> Incarnations(RepeatedField<long> items) => items.Read(Process);
    private static ImmutableArray<AccessToken> List(RepeatedField<Proto.AccessToken?> items) => items.Read(ToCore);
    private static ImmutableArray<Absence> List(RepeatedField<Proto.LinkAbsence?> items) => items.Read(ToCore);
    private static ImmutableArray<Alert> List(RepeatedField<Proto.Alert?> items) => items.Read(ToCore);
    private static ImmutableArray<AttemptView> List(RepeatedField<Proto.NodeAttempt?> items) => items.Read(ToCore);
    private static ImmutableArray<Bar> List(RepeatedField<Proto.LinkBar?> items) => items.Read(ToCore);
    private static ImmutableArray<CalendarDefinition> List(RepeatedField<Proto.Calendar?> items) => items.Read(ToCore);
    private static ImmutableArray<CalendarSummary> List(RepeatedField<Proto.CalendarSummary?> items) => items.Read(ToCore);
    private static ImmutableArray<ChannelView> List(RepeatedField<Proto.AlertChannel?> items) => items.Read(ToCore);
    private static ImmutableArray<DeletedJob> List(RepeatedField<Proto.DeletedJob?> items) => items.Read(ToCore);
    private static ImmutableArray<Delivery> List(RepeatedField<Proto.AlertDelivery?> items) => items.Read(ToCore);
    private static ImmutableArray<Drain> List(RepeatedField<Proto.Drain?> items) => items.Read(ToCore);
    private static ImmutableArray<EarlierDefinition> List(RepeatedField<Proto.EarlierDefinition?> items) => items.Read(ToCore);
    private static ImmutableArray<ExecutionId> List(RepeatedField<Proto.ExecutionId?> items) => items.Read(ToCore);
    private static ImmutableArray<ExecutionView> List(RepeatedField<Proto.OpenExecutionView?> items) => items.Read(ToCore);
    private static ImmutableArray<ExpectedDue> List(RepeatedField<Proto.ExpectedDue?> items) => items.Read(ToCore);
    private static ImmutableArray<Invitation> List(RepeatedField<Proto.Invitation?> items) => items.Read(ToCore);
    private static ImmutableArray<JobInput> List(RepeatedField<Proto.JobInput?> items) => items.Read(ToCore);
    private static ImmutableArray<JobLabel> List(RepeatedField<Proto.AlertLabel?> items) => items.Read(ToCore);
    private static ImmutableArray<JobLabel> List(RepeatedField<Proto.CallerLabel?> items) => items.Read(ToCore);
    private static ImmutableArray<JobView> List(RepeatedField<Proto.JobView?> items) => items.Read(ToCore);
    private static ImmutableArray<JournalView> List(RepeatedField<Proto.JournalView?> items) => items.Read(ToCore);
    private static ImmutableArray<LedgerEntry> List(RepeatedField<Proto.LedgerEntry?> items) => items.Read(ToCore);
    private static ImmutableArray<LimitView> List(RepeatedField<Proto.LimitView?> items) => items.Read(ToCore);
    private static ImmutableArray<LinkCall> List(RepeatedField<Proto.LinkCall?> items) => items.Read(ToCore);
    private static ImmutableArray<LinkedNode> List(RepeatedField<Proto.LinkedNode?> items) => items.Read(ToCore);
    private static ImmutableArray<ListChange> List(RepeatedField<Proto.ListChange?> items) => items.Read(ToCore);
    private static ImmutableArray<ListedNode> List(RepeatedField<Proto.ListedNode?> items) => items.Read(ToCore);
    private static ImmutableArray<NoCandidate> List(RepeatedField<Proto.NoCandidate?> items) => items.Read(ToCore);
    private static ImmutableArray<NodeView> List(RepeatedField<Proto.NodeView?> items) => items.Read(ToCore);
    private static ImmutableArray<OutputCopy> List(RepeatedField<Proto.OutputCopy?> items) => items.Read(ToCore);
    private static ImmutableArray<ParentEnd> List(RepeatedField<Proto.ParentEnd?> items) => items.Read(ToCore);
    private static ImmutableArray<PauseRule> List(RepeatedField<Proto.PauseRule?> items) => items.Read(ToCore);
    private static ImmutableArray<QueuedView> List(RepeatedField<Proto.QueuedView?> items) => items.Read(ToCore);
    private static ImmutableArray<SeenCertificate> List(RepeatedField<Proto.SeenCertificate?> items) => items.Read(ToCore);
    private static ImmutableArray<TermBegan> List(RepeatedField<Proto.TermBegan?> items) => items.Read(ToCore);
    private static ImmutableArray<TermView> TermViews(RepeatedField<Proto.TermBegan?> items) => items.Read(ToView);
    private static ImmutableArray<TrustedNode> List(RepeatedField<Proto.TrustedNode?> items) => items.Read(ToCore);
    private static ImmutableArray<UndeliveredEnd> List(RepeatedField<Proto.Untold?> items) => items.Read(ToCore);
    private static ImmutableArray<Watch> List(RepeatedField<Proto.AlertWatch?> items) => items.Read(ToCore);
    private static ImmutableArray<Silence> List(RepeatedField<Proto.AlertSilence?> items) => items.Read(ToCore);
}
