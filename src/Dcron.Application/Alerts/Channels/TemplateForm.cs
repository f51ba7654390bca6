using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Renders the body template of an <c>http</c> channel.</summary>
public static class TemplateForm
{
    // Paging services identify an incident by its subject, so a test must not use a real job's. Job names cannot contain a colon.
    private const string TestSubject = "dcron:test";

    private static readonly Dictionary<string, Func<Notification, string>> Values = new()
    {
        ["Id"] = b => b.Message.Delivery.Id,
        ["Cluster"] = b => b.Cluster,
        ["Title"] = b => b.Title,
        ["Text"] = b => b.Text,
        ["Count"] = b => $"{b.Message.Alerts.Length + b.Message.Delivery.Omitted}",
        ["Kind"] = b => b.First.Kind.Word(),
        ["Action"] = b => b.First.Kind == AlertKind.Recovered ? "resolve" : "trigger",
        ["Subject"] = b => b.First.Kind == AlertKind.Test ? TestSubject : b.First.Subject,
        ["Cause"] = b => b.First.Cause,
        ["Description"] = b => b.First.Description,
        ["Runbook"] = b => b.First.Runbook,
        ["Node"] = b => b.First.Node,
        ["Output"] = b => b.OutputOf(b.First),
        ["At"] = b => Instants.Text(b.First.At),
        ["Link"] = b => b.Link(b.First.Page) ?? "",
    };

    public static readonly ImmutableArray<string> Variables = [.. Values.Keys];

    /// <summary>Escapes values for the content type automatically. Otherwise a quote in job output would break the notification.</summary>
    public static byte[] Of(Notification notification, HttpTarget target)
    {
        var type = HttpSender.ContentType(target).ToLowerInvariant();
        var escape = type.Contains("json") ? "js" : type.Contains("urlencoded") ? "urlquery" : type.Contains("xml") || type.Contains("html") ? "html" : "";
        return Encoding.UTF8.GetBytes(target.Body!.Fill(name => Values[name](notification), escape));
    }

    /// <summary>Whether the template triggers and resolves incidents.</summary>
    public static bool Resolves(HttpTarget target) => target.Body is { } body && body.Fill(name => name == "Action" ? name : "") != body.Fill(_ => "");

    /// <summary>Whether the content type is JSON but the template produces invalid JSON, for example because a value is not quoted.</summary>
    public static bool GivesInvalidJson(HttpTarget target)
    {
        var sample = target.Body?.Fill(name => name == "Count" ? "1" : "x") ?? "";
        if (sample.Length == 0 || !HttpSender.ContentType(target).Split(';')[0].TrimEnd().EndsWith("/json", StringComparison.OrdinalIgnoreCase)) return false;
        try
        {
            JsonDocument.Parse(sample).Dispose();
            return false;
        }
        catch (JsonException)
        {
            return true;
        }
    }
}
