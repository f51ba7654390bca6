using System.Text.Json.Nodes;
using Dcron.Contracts.Responses;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Renders the request bodies for webhook, Slack and Teams channels.</summary>
internal static class JsonPayloads
{
    private static readonly JsonSerializerOptions Options = new() { Encoder = JobDocument.WriterOptions.Encoder };

    public static byte[] RenderWebhook(Notification notification)
    {
        var delivery = notification.Message.Delivery;
        var alerts = notification.GetHighestImpactAlerts();
        var cluster = notification.ClusterName;
        var kind = notification.PrimaryAlert.Kind.ToName();
        var title = notification.Title;
        var omitted = delivery.Omitted + notification.Message.Alerts.Length - alerts.Count;
        var body = new
        {
            id = delivery.Id,
            cluster,
            kind,
            title,
            alerts = alerts.Select(WithLink),
            omitted,
        };
        return JsonSerializer.SerializeToUtf8Bytes(body, Options);

        JsonNode WithLink(Alert alert)
        {
            var json = JsonSerializer.SerializeToNode(alert.ToResponse(), ApiJson.Writer<AlertResponse>())!;
            json["link"] = notification.GetPageUrl(alert.Page);
            return json;
        }
    }

    public static byte[] RenderSlack(Notification notification)
    {
        var sections = notification.Sections.Select(section =>
            (section.Link is null ? $"*{Escape(section.Headline)}*" : $"*<{section.Link}|{Escape(section.Headline)}>*")
            + $" ({Escape(notification.ClusterName)})"
            + string.Concat(section.Fields.Select(fact => $"\n{fact.Name}: {Escape(fact.Value)}"))
            + (section.OutputTail.Length > 0 ? $"\n```\n{Escape(section.OutputTail)}\n```" : "")
        );
        var body = new { text = string.Join("\n\n", sections), unfurl_links = false };
        return JsonSerializer.SerializeToUtf8Bytes(body, Options);

        // Keeps job output from mentioning users or closing its code block.
        static string Escape(string text) =>
            text.Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;").Replace('`', '\'');
    }

    /// <summary>Renders an Adaptive Card. It uses text runs, which are not parsed as Markdown.</summary>
    public static byte[] RenderTeams(Notification notification)
    {
        List<object> body = [];
        foreach (var section in notification.Sections)
        {
            var headline = $"{section.Headline} ({notification.ClusterName})";
            body.Add(Line(headline, "Large", "Bolder", section.IsProblem ? "Attention" : "Good"));
            body.AddRange(section.Fields.Select(fact => Line($"{fact.Name}: {fact.Value}")));
            if (section.OutputTail.Length > 0)
                body.Add(Line(section.OutputTail, "Small", fontType: "Monospace"));
            var actions = section
                .Fields.Where(fact => fact.Name == Notification.RunbookFieldName)
                .Prepend((Name: "Open", Value: section.Link ?? ""))
                .Where(link => link.Value.Length > 0)
                .Select(link => new
                {
                    type = "Action.OpenUrl",
                    title = link.Name,
                    url = link.Value,
                })
                .ToList();
            if (actions.Count > 0)
                body.Add(new { type = "ActionSet", actions });
        }

        var card = new
        {
            contentType = "application/vnd.microsoft.card.adaptive",
            content = new
            {
                type = "AdaptiveCard",
                version = "1.4",
                body,
            },
        };
        var message = new
        {
            type = "message",
            summary = notification.Subject,
            attachments = new[] { card },
        };
        return JsonSerializer.SerializeToUtf8Bytes(message, Options);

        static object Line(
            string text,
            string spacing = "None",
            string weight = "Default",
            string color = "Default",
            string fontType = "Default"
        ) =>
            new
            {
                type = "RichTextBlock",
                spacing,
                inlines = new[]
                {
                    new
                    {
                        type = "TextRun",
                        text,
                        weight,
                        color,
                        fontType,
                    },
                },
            };
    }
}
