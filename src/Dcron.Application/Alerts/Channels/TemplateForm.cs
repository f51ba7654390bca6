using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts.Channels;

/// <summary>The body of a channel of type <c>http</c>.</summary>
public static class TemplateForm
{
    // A pager finds its incident by the subject, so a test must not have that of a real job. No job name has a colon.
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

    /// <summary>Values are made fit for the type of the content unasked: else the first quote in an output would break the message that tells of it.</summary>
    public static byte[] Of(Notification notification, HttpTarget target)
    {
        var type = HttpSender.ContentType(target).ToLowerInvariant();
        var escape = type.Contains("json") ? "js" : type.Contains("urlencoded") ? "urlquery" : type.Contains("xml") || type.Contains("html") ? "html" : "";
        return Encoding.UTF8.GetBytes(target.Body!.Fill(name => Values[name](notification), escape));
    }

    /// <summary>Whether the template triggers and resolves incidents.</summary>
    public static bool Resolves(HttpTarget target) => target.Body is { } body && body.Fill(name => name == "Action" ? name : "") != body.Fill(_ => "");

    /// <summary>The template is sent as JSON but does not give any, as when a value lacks its quotes.</summary>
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
