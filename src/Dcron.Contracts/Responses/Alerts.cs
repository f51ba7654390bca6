namespace Dcron.Contracts.Responses;

[Description("An alert that started firing or was resolved.")]
public sealed record AlertResponse(
    [OmitEmpty] string Id,
    [Schema("AlertKind")] string Kind,
    [Schema("AlertKind", AppliesToItems = true), Description("For `recovered`: the kinds of alert that were resolved.")]
        IReadOnlyList<string> Was,
    DateTimeOffset At,
    string Title,
    string Cause,
    string? Job,
    [Description("The node that ran the job, or the node that left or returned.")] string? Node,
    string? ExecutionId,
    [Description("The last lines of output.")] string Output,
    [Description("The 20 nearest dependent jobs.")] IReadOnlyList<string> Downstream,
    IReadOnlyDictionary<string, string> Labels,
    AlertOwner Owner,
    [OmitEmpty] IReadOnlyList<DeliveryResponse>? Deliveries
)
{
    [OmitEmpty, Description("The start of the job's description, or else its crontab line.")]
    public string? Description { get; init; }

    [OmitEmpty, Description("For `degraded` and its recovery: the finding code.")]
    public string? Code { get; init; }

    [OmitEmpty, Description("The job's runbook URL.")]
    public string? Runbook { get; init; }

    [OmitEmpty]
    public AcknowledgementResponse? Acknowledged { get; init; }

    [OmitEmpty, Description("For a firing alert that a silence covers.")]
    public DateTimeOffset? SilencedUntil { get; init; }
}

[Description("Who is working on a firing alert.")]
public sealed record AcknowledgementResponse(DateTimeOffset At, string By, string Reason);

[Description("Holds back the notifications of the alerts that match all of its filters.")]
public sealed record SilenceResponse(
    string Id,
    IReadOnlyList<string> Jobs,
    IReadOnlyDictionary<string, string> Labels,
    IReadOnlyList<string> Nodes,
    [Schema("AlertKind", AppliesToItems = true)] IReadOnlyList<string> Kinds,
    [Description("The filters as text.")] string Description,
    DateTimeOffset CreatedAt,
    DateTimeOffset Until,
    string By,
    string Reason
);

public sealed record AlertOwner(string Name, string Email);

[Description("One notification to one channel.")]
public sealed record DeliveryResponse(
    string Id,
    string Channel,
    [Description("A job owner's email address; null for the channel's own recipients.")] string? To,
    [Description("Empty for a caller restricted to labels.")] string Title,
    [AllowedValues("waiting", "sending", "delivered", "failed")] string State,
    int Tries,
    [Description("The receiver's last response, and what the delivery is waiting for.")] string Detail,
    DateTimeOffset CreatedAt,
    DateTimeOffset ChangedAt
);

public sealed record AlertStatusResponse(
    IReadOnlyList<AlertChannelItem> Channels,
    [Description("The latest 100 firing alerts, without id, output or downstream.")] IReadOnlyList<AlertResponse> Open,
    int OpenCount
);

public sealed record AlertChannelItem(
    string Name,
    [AllowedValues("webhook", "slack", "teams", "email", "http", "letter")] string Type,
    [Description("A description of the channel's filters; empty for a caller restricted to labels.")] string Gets
);
