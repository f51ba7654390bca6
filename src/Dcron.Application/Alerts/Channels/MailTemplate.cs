using static System.Net.WebUtility;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Renders a notification as HTML email. Styles are inline because mail clients drop others, and they suit
/// both light and dark backgrounds.</summary>
internal static class MailTemplate
{
    public static string RenderHtml(Notification notification) =>
        $"""
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <meta name="color-scheme" content="light dark"><title>{HtmlEncode(notification.Title)}</title></head>
            <body style="margin:0;padding:16px;font:15px/1.45 system-ui,'Segoe UI',Arial,sans-serif;overflow-wrap:anywhere">
            <div style="max-width:680px;margin:0 auto">
            {string.Join('\n', notification.Sections.Select(RenderSection))}
            <p style="font-size:13px;opacity:.75">Sent by cluster {HtmlEncode(
                notification.ClusterName
            )} through channel {HtmlEncode(notification.Message.Delivery.Channel)}.
            You are notified when an alert fires and when it resolves, not on every run.</p>
            </div></body></html>
            """;

    private static string RenderSection(Notification.Section section) =>
        $"""
            <div style="margin:0 0 24px;padding:0 0 0 14px;border-left:4px solid {(
                section.IsProblem ? "#d9453d" : "#2e9960"
            )}">
            <h2 style="margin:0 0 6px;font-size:18px">{HtmlEncode(section.Headline)}</h2>
            <table style="border-collapse:collapse">{string.Concat(section.Fields.Select(RenderField))}</table>
            {RenderOutput(section.OutputTail)}{(
                section.Link is { } link
                    ? $"<p style=\"margin:8px 0 0\"><a href=\"{HtmlEncode(link)}\">Open in Dcron</a></p>"
                    : ""
            )}
            </div>
            """;

    private static string RenderField((string Name, string Value) fact) =>
        $"""<tr valign="top"><td style="width:96px;padding:1px 12px 1px 0;white-space:nowrap;opacity:.75">{fact.Name}</td>"""
        + (
            fact.Name == Notification.RunbookFieldName
                ? $"""<td><a href="{HtmlEncode(fact.Value)}">{HtmlEncode(fact.Value)}</a></td></tr>"""
                : $"<td>{HtmlEncode(fact.Value)}</td></tr>"
        );

    private static string RenderOutput(string text) =>
        text.Length == 0
            ? ""
            : $"""<pre style="margin:8px 0 0;padding:10px;font-size:13px;white-space:pre-wrap;background:rgba(128,128,128,.15)">{HtmlEncode(text)}</pre>""";
}
