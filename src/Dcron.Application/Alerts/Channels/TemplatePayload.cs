namespace Dcron.Application.Alerts.Channels;

/// <summary>Renders the body template of an <c>http</c> channel.</summary>
public static class TemplatePayload
{
    // Paging services identify an incident by its subject, so a test must not use a real job's. Job names cannot
    // contain a colon.
    private const string TestSubject = "dcron:test";

    private static readonly Dictionary<string, Func<Notification, string>> ValueGettersByVariable = new()
    {
        ["Id"] = b => b.Message.Delivery.Id,
        ["Cluster"] = b => b.ClusterName,
        ["Title"] = b => b.Title,
        ["Text"] = b => b.PlainTextBody,
        ["Count"] = b => $"{b.Message.Alerts.Length + b.Message.Delivery.Omitted}",
        ["Kind"] = b => b.PrimaryAlert.Kind.ToName(),
        ["Action"] = b => b.PrimaryAlert.Kind == AlertKind.Recovered ? "resolve" : "trigger",
        ["Subject"] = b => b.PrimaryAlert.Kind == AlertKind.Test ? TestSubject : b.PrimaryAlert.Subject,
        ["Cause"] = b => b.PrimaryAlert.Cause,
        ["Description"] = b => b.PrimaryAlert.Description,
        ["Runbook"] = b => b.PrimaryAlert.Runbook,
        ["Node"] = b => b.PrimaryAlert.Node,
        ["Output"] = b => b.GetOutputTail(b.PrimaryAlert),
        ["At"] = b => Instants.Format(b.PrimaryAlert.At),
        ["Link"] = b => b.GetPageUrl(b.PrimaryAlert.Page) ?? "",
    };

    public static readonly ImmutableArray<string> VariableNames = [.. ValueGettersByVariable.Keys];

    /// <summary>Escapes values for the content type, so that a quote in job output cannot break the body.</summary>
    public static byte[] Render(Notification notification, HttpTarget target)
    {
        var type = HttpSender.GetContentType(target).ToLowerInvariant();
        var escape =
            type.Contains("json") ? "js"
            : type.Contains("urlencoded") ? "urlquery"
            : type.Contains("xml") || type.Contains("html") ? "html"
            : "";
        var body = target.BodyTemplate!.Render(name => ValueGettersByVariable[name](notification), escape);
        return Encoding.UTF8.GetBytes(body);
    }

    /// <summary>Whether the template triggers and resolves incidents.</summary>
    public static bool ResolvesIncidents(HttpTarget target) =>
        target.BodyTemplate is { } body && body.Render(name => name == "Action" ? name : "") != body.Render(_ => "");

    /// <summary>Whether a template with a JSON content type is invalid, such as with an unquoted value.</summary>
    public static bool ProducesInvalidJson(HttpTarget target)
    {
        var sample = target.BodyTemplate?.Render(name => name == "Count" ? "1" : "x") ?? "";
        var mediaType = HttpSender.GetContentType(target).Split(';')[0].TrimEnd();
        if (sample.Length == 0 || !mediaType.EndsWith("/json", StringComparison.OrdinalIgnoreCase))
            return false;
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
