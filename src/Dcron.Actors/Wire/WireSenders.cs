using System.Collections.Frozen;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Wire;

/// <summary>The certificate role required to send each type of <see cref="WireTable"/>. A base type covers its
/// subtypes, except those listed as scheduler-only. A scheduler node may send every type, because it forwards other
/// nodes' requests.</summary>
internal static class WireSenders
{
    private static readonly Type[] SentByAnyNode =
    [
        typeof(PortRefused),
        typeof(AskMembership),
        typeof(Departing),
        typeof(TrustReport),
        typeof(MemberReloaded),
    ];

    private static readonly Type[] SentByExecutors =
    [
        typeof(LedgerReport),
        typeof(OrdersTaken),
        typeof(ReportBatch),
        typeof(PulseRequest),
        typeof(DrainNotice),
        typeof(RecordAttempts),
        typeof(OutputRead),
        typeof(NodeAttempts),
        typeof(LinkCall),
        typeof(LinkShutdown),
        typeof(CrontabReport),
    ];

    private static readonly Type[] SentByApiNodes =
    [
        typeof(JobCommand),
        typeof(FindJob),
        typeof(ListJobs),
        typeof(AskOpen),
        typeof(AskEarlier),
        typeof(RedactJob),
        typeof(FollowJobs),
        typeof(AskQueue),
        typeof(SetPause),
        typeof(LiftPause),
        typeof(CalendarCommand),
        typeof(FindCalendar),
        typeof(ListCalendars),
        typeof(ListExecutions),
        typeof(SearchExecutions),
        typeof(ReadChart),
        typeof(FindExecution),
        typeof(ReadRange),
        typeof(DeleteHistory),
        typeof(AskHistoryHealth),
        typeof(AskOutput),
        typeof(AskLinked),
        typeof(WriteAudit),
        typeof(ReadAudit),
        typeof(AlertQuestion),
        typeof(ShowScheduler),
        typeof(AskNodes),
        typeof(AskAttempts),
        typeof(DrainNode),
        typeof(UndrainNode),
        typeof(RetireNode),
        typeof(AcceptStore),
        typeof(LeaveCluster),
        typeof(DownNodes),
        typeof(OnBehalf),
        typeof(FollowTokens),
        typeof(TokenCommand),
        typeof(TrustCommand),
        typeof(ReadBackup),
        typeof(ChannelCommand),
        typeof(ChannelsConfirmed),
        typeof(ChangeQuestion),
        typeof(ReadSummary),
        typeof(DeleteOutput),
    ];

    private static readonly Type[] SentBySchedulers =
    [
        // Orders and updates.
        typeof(Hello),
        typeof(OrderBatch),
        typeof(Pulse),
        typeof(SchedulerBeat),
        typeof(RecordFromScheduler),
        typeof(Drains),
        typeof(JobsUpdate),
        typeof(UpdateBatch),
        typeof(TokensUpdate),
        typeof(TokenCommand.Adopt),
        typeof(CrontabOrders),
        // Answers.
        typeof(JobReply),
        typeof(JobFound),
        typeof(JobsListed),
        typeof(OpenFound),
        typeof(EarlierFound),
        typeof(QueueShown),
        typeof(PauseAnswer),
        typeof(CalendarReply),
        typeof(CalendarFound),
        typeof(CalendarsListed),
        typeof(AttemptsRecorded),
        typeof(SchedulerRecorded),
        typeof(ExecutionsListed),
        typeof(ChartRead),
        typeof(ExecutionFound),
        typeof(RangeRead),
        typeof(HistoryDeleted),
        typeof(HistoryFailed),
        typeof(HistoryHealth),
        typeof(SchedulerShown),
        typeof(NodesShown),
        typeof(DrainAnswer),
        typeof(RetireAnswer),
        typeof(StoreAccepted),
        typeof(StoreWitness),
        typeof(MembershipSaid),
        typeof(OutputDeleted),
        typeof(AuditAnswer),
        typeof(AlertsShown),
        typeof(TokenAnswer),
        typeof(BackupPage),
        typeof(Page<JobView>),
        typeof(JobView),
        typeof(ExecutionView),
        typeof(AccountingEntry),
        typeof(NodeView),
        typeof(ClusterView),
        typeof(ChangeAnswer),
        typeof(SummaryRead),
        // Trust and the executor registry.
        typeof(ClusterTrust),
        typeof(TrustCommand.Admit),
        typeof(TrustCommand.Propose),
        typeof(TrustAnswer),
        typeof(TrustState),
        typeof(TrustChange),
        typeof(NodeRecordEntry),
        typeof(RegistryChange),
        typeof(RegistryUpdate),
        typeof(ConnectionsReport),
        typeof(GatewayView),
        typeof(LinkAdmitted),
        typeof(LinkRefused),
        // Managed channels.
        typeof(ChannelsUpdate),
        typeof(ChannelAnswer),
        typeof(ChannelEntry),
        // Persisted types.
        typeof(PartitionEvents),
        typeof(PartitionSnapshot),
        typeof(ClusterStateSnapshot),
        typeof(TermEntered),
        typeof(TermBegan),
        typeof(ClusterCreated),
        typeof(ChangeEntry),
        typeof(ChangeSnapshot),
        typeof(SchedulerSnapshot),
        typeof(ParentsNoted),
        typeof(JobState),
        typeof(JobDefinition),
        typeof(AttemptRecord),
        typeof(SkipRecord),
        typeof(PauseRules),
        typeof(CalendarEntry),
        typeof(TokenEntry),
        typeof(AlertEntry),
    ];

    /// <summary>A sender needs any one of the type's roles. Empty if the type is in no list.</summary>
    public static readonly FrozenDictionary<Type, string[]> AllowedRolesByType = WireTable.WireTypes.ToFrozenDictionary(
        row => row.Type,
        row => GetAllowedRoles(row.Type)
    );

    private static string[] GetAllowedRoles(Type type)
    {
        if (SentBySchedulers.Any(type.IsAssignableTo))
            return [NodeRoles.Scheduler];
        if (SentByApiNodes.Any(type.IsAssignableTo))
            return [NodeRoles.Api];
        if (SentByExecutors.Any(type.IsAssignableTo))
            return [NodeRoles.Executor];
        return SentByAnyNode.Any(type.IsAssignableTo) ? [.. NodeRoles.All] : [];
    }
}
