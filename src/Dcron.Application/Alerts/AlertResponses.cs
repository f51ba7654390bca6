using Dcron.Contracts.Responses;

namespace Dcron.Application.Alerts;

/// <summary>Maps alerts and deliveries to responses, which the API and webhooks share.</summary>
public static class AlertResponses
{
    public static AlertResponse ToResponse(this Alert alert, IEnumerable<Delivery>? deliveries = null) =>
        new(
            alert.Id,
            alert.Kind.ToName(),
            [.. alert.Was.Select(AlertKinds.ToName)],
            alert.At,
            AlertFormatter.FormatHeadline(alert),
            alert.Cause,
            NullIfEmpty(alert.Job),
            NullIfEmpty(alert.Node),
            NullIfEmpty(alert.Execution),
            alert.Output,
            alert.Downstream,
            alert.Labels,
            new AlertOwner(alert.Owner.Name, alert.Owner.Email),
            deliveries?.Select(delivery => delivery.ToResponse()).ToList()
        )
        {
            Description = NullIfEmpty(alert.Description),
            Code = alert.Troubles is [AlertKind.Degraded] ? alert.Subject : null,
            Runbook = NullIfEmpty(alert.Runbook),
            Acknowledged = alert.Acknowledged is { } given
                ? new AcknowledgementResponse(given.At, given.By, given.Reason)
                : null,
            SilencedUntil = alert.SilencedUntil,
        };

    public static SilenceResponse ToResponse(this Silence silence) =>
        new(
            silence.Id,
            silence.Jobs,
            silence.Labels.ToDictionary(label => label.Name, label => label.Value),
            silence.Nodes,
            [.. silence.Kinds.Select(AlertKinds.ToName)],
            silence.DescribeFilters(),
            silence.CreatedAt,
            silence.Until,
            silence.By,
            silence.Reason
        );

    public static DeliveryResponse ToResponse(this Delivery delivery) =>
        new(
            delivery.Id,
            delivery.Channel,
            NullIfEmpty(delivery.To),
            delivery.Title,
            delivery.State.ToName(),
            delivery.Tries,
            delivery.Detail,
            delivery.CreatedAt,
            delivery.ChangedAt
        );

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}
