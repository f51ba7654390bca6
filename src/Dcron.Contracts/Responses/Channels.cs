namespace Dcron.Contracts.Responses;

[Description("A notification channel. Credentials are never returned.")]
public sealed record ChannelResponse(
    string Name,
    [AllowedValues("webhook", "slack", "teams", "email", "http", "letter")] string Type,
    [AllowedValues("managed", "file"), Description("A channel from a configuration file is read-only.")] string Source,
    [AllowedValues("ok", "failing", "broken", "overridden")]
    [Description(
        "`failing`: its latest delivery failed. `broken`: it cannot send. A channel in a file overrides a managed one of the same name."
    )]
        string Status,
    [OmitEmpty, Description("Why it cannot send, and what to do.")] string Problem,
    [Description("A description of the channel's filters.")] string Receives,
    [OmitEmpty, Schema("ChannelDocument"), Description("A managed channel's document, without its credentials.")]
        JsonElement? Settings,
    [Description("The names of a managed channel's stored credentials.")] IReadOnlyList<string> Credentials,
    [OmitEmpty] DateTimeOffset? UpdatedAt,
    [OmitEmpty] string UpdatedBy,
    [OmitEmpty] DeliveryResponse? LatestDelivery
);

public sealed record ChannelSavedResponse(
    [AllowedValues("created", "updated", "none")] string Change,
    ChannelResponse Channel,
    [Description("The nodes that did not confirm the change within 3 s. They get it when they are reachable.")]
        IReadOnlyList<string> Unreached
);
