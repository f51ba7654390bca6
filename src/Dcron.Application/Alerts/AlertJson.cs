using System.Text.Json;
using Dcron.Core.Alerts;
using Dcron.Core.Primitives;

namespace Dcron.Application.Alerts;

/// <summary>Alerts and deliveries as JSON, the same for the API and for webhooks.</summary>
public static class AlertJson
{
    /// <param name="more">Writes further members.</param>
    public static void Write(Utf8JsonWriter json, Alert alert, Action? more = null)
    {
        json.WriteStartObject();
        if (alert.Id.Length > 0) json.WriteString("id", alert.Id);
        json.WriteString("kind", alert.Kind.Word());
        WriteAll(json, "was", alert.Was.Select(AlertWords.Word), json.WriteStringValue);
        json.WriteTime("at"u8, alert.At);
        json.WriteString("title", AlertWords.Headline(alert));
        json.WriteString("cause", alert.Cause);
        json.WriteString("job", OrNull(alert.Job));
        json.WriteString("node", OrNull(alert.Node));
        json.WriteString("executionId", OrNull(alert.Execution));
        json.WriteString("output", alert.Output);
        WriteAll(json, "downstream", alert.Downstream, json.WriteStringValue);
        json.WriteStartObject("labels");
        foreach (var (name, value) in alert.Labels) json.WriteString(name, value);
        json.WriteEndObject();
        json.WriteStartObject("owner");
        json.WriteString("name", alert.Owner.Name);
        json.WriteString("email", alert.Owner.Email);
        json.WriteEndObject();
        more?.Invoke();
        json.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter json, Delivery delivery)
    {
        json.WriteStartObject();
        json.WriteString("id", delivery.Id);
        json.WriteString("channel", delivery.Channel);
        json.WriteString("to", OrNull(delivery.To));
        json.WriteString("title", delivery.Title);
        json.WriteString("state", delivery.State.Word());
        json.WriteNumber("tries", delivery.Tries);
        json.WriteString("detail", delivery.Detail);
        json.WriteTime("createdAt"u8, delivery.CreatedAt);
        json.WriteTime("changedAt"u8, delivery.ChangedAt);
        json.WriteEndObject();
    }

    public static void WriteAll<T>(Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items) write(item);
        json.WriteEndArray();
    }

    private static string? OrNull(string text) => text.Length > 0 ? text : null;
}
