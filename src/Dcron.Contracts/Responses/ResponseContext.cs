using System.Text.Json.Serialization;

namespace Dcron.Contracts.Responses;

/// <summary>Generated serialization metadata for all responses. Nested records need no entry.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[
    JsonSerializable(typeof(ProblemResponse)),
    JsonSerializable(typeof(JobListResponse)),
    JsonSerializable(typeof(JobDeletedResponse))
]
[
    JsonSerializable(typeof(RunStartedResponse)),
    JsonSerializable(typeof(AppliedResponse)),
    JsonSerializable(typeof(SchedulePreviewResponse))
]
[
    JsonSerializable(typeof(JobPreviewResponse)),
    JsonSerializable(typeof(BackfillPlanResponse)),
    JsonSerializable(typeof(KilledResponse))
]
[JsonSerializable(typeof(OutputDeletedResponse)), JsonSerializable(typeof(JobRedactedResponse))]
[
    JsonSerializable(typeof(MarkedResponse)),
    JsonSerializable(typeof(FindingsResponse)),
    JsonSerializable(typeof(StoreAcceptedResponse)),
    JsonSerializable(typeof(ClockResetResponse))
]
[
    JsonSerializable(typeof(TimelineResponse)),
    JsonSerializable(typeof(WhyResponse)),
    JsonSerializable(typeof(QueueResponse))
]
[
    JsonSerializable(typeof(NodeWithAttemptsResponse)),
    JsonSerializable(typeof(NodeDrainedResponse)),
    JsonSerializable(typeof(NodeUndrainedResponse))
]
[
    JsonSerializable(typeof(NodesNamedResponse)),
    JsonSerializable(typeof(InvitationResponse)),
    JsonSerializable(typeof(ListResponse<OpenInvitationResponse>)),
    JsonSerializable(typeof(RevocationResponse))
]
[
    JsonSerializable(typeof(CertificatesResponse)),
    JsonSerializable(typeof(ClusterResponse)),
    JsonSerializable(typeof(HandedOverResponse))
]
[
    JsonSerializable(typeof(HealthResponse)),
    JsonSerializable(typeof(BackupRestoredResponse)),
    JsonSerializable(typeof(CalendarResponse))
]
[
    JsonSerializable(typeof(CalendarPreviewResponse)),
    JsonSerializable(typeof(ForecastResponse)),
    JsonSerializable(typeof(NightResponse))
]
[
    JsonSerializable(typeof(AlertStatusResponse)),
    JsonSerializable(typeof(CallerResponse)),
    JsonSerializable(typeof(TokensRevokedResponse))
]
[JsonSerializable(typeof(ClusterEvent)), JsonSerializable(typeof(OutputEvent)), JsonSerializable(typeof(NotPaused))]
[
    JsonSerializable(typeof(ListResponse<EarlierDefinitionResponse>)),
    JsonSerializable(typeof(ListResponse<DeletedJobResponse>))
]
[JsonSerializable(typeof(ListResponse<DueTimeResponse>)), JsonSerializable(typeof(ListResponse<ExecutionResponse>))]
[JsonSerializable(typeof(ListResponse<AccountingEntryResponse>)), JsonSerializable(typeof(ListResponse<NodeResponse>))]
[JsonSerializable(typeof(ListResponse<NodeGroupResponse>)), JsonSerializable(typeof(ListResponse<PauseResponse>))]
[
    JsonSerializable(typeof(ListResponse<OpsPaletteResponse>)),
    JsonSerializable(typeof(ListResponse<CalendarSummaryResponse>))
]
[JsonSerializable(typeof(ListResponse<MadeChangeResponse>)), JsonSerializable(typeof(ListResponse<RerunResponse>))]
[JsonSerializable(typeof(ListResponse<ChannelResponse>)), JsonSerializable(typeof(ChannelSavedResponse))]
[JsonSerializable(typeof(ListResponse<CauseResponse>)), JsonSerializable(typeof(RerunPreviewResponse))]
[JsonSerializable(typeof(ListResponse<SilenceResponse>))]
[JsonSerializable(typeof(ListResponse<AlertResponse>)), JsonSerializable(typeof(ListResponse<DeliveryResponse>))]
[JsonSerializable(typeof(ListResponse<TokenResponse>)), JsonSerializable(typeof(ListResponse<AuditEntryResponse>))]
internal sealed partial class ResponseContext : JsonSerializerContext;
