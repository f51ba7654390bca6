using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Dcron.Contracts.Responses;

[Description("The notice that an incident has begun, or is over.")]
public sealed record AlertResponse(
    [OmitEmpty] string Id,
    [Schema("AlertKind")] string Kind,
    [Schema("AlertKind", OfItems = true), Description("For `recovered`: what is over.")] IReadOnlyList<string> Was,
    DateTimeOffset At,
    string Title,
    string Cause,
    string? Job,
    [Description("Where it ran, or the node that is gone or back.")] string? Node,
    string? ExecutionId,
    [Description("Its last lines.")] string Output,
    [Description("The nearest 20 of the jobs that run after it.")] IReadOnlyList<string> Downstream,
    IReadOnlyDictionary<string, string> Labels,
    AlertOwner Owner,
    [OmitEmpty] IReadOnlyList<DeliveryResponse>? Deliveries);

public sealed record AlertOwner(string Name, string Email);

[Description("One message to one channel.")]
public sealed record DeliveryResponse(
    string Id,
    string Channel,
    [Description("The e-mail address of an owner; null: the channel's recipients.")] string? To,
    [Description("Empty for a caller who is limited to labels.")] string Title,
    [AllowedValues("waiting", "sending", "delivered", "failed")] string State,
    int Tries,
    [Description("The receiver's last response, and what the delivery waits for.")] string Detail,
    DateTimeOffset CreatedAt,
    DateTimeOffset ChangedAt);

public sealed record AlertStatusResponse(
    IReadOnlyList<AlertChannelItem> Channels,
    [Description("The latest 100, without id, output and downstream.")] IReadOnlyList<AlertResponse> Open,
    int OpenCount);

public sealed record AlertChannelItem(
    string Name,
    [AllowedValues("webhook", "slack", "teams", "email", "http", "letter")] string Type,
    [Description("Its filters in words; empty for a caller who is limited to labels.")] string Gets);
