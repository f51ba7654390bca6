using System.Net;
using Dcron.Core.Night;

namespace Dcron.Application.Night;

/// <summary>Renders the run report as HTML email, with inline styles and no external resources.</summary>
public static class NightHtml
{
    private const string Mono = "font:13px/1.5 ui-monospace,Menlo,Consolas,monospace;white-space:pre-wrap;word-break:break-word;";
    private const string Quiet = "color:#57617a;";
    private const string Small = Quiet + "font-size:13px;font-weight:600;margin-top:16px;";

    public static string Of(NightReport report, Uri? site)
    {
        var (question, counts) = (report.Question, report.Counts);
        var link = site is null ? null : NightDigest.Link(site, question);
        var numbers = counts.Told.Select(fate => Number(counts[fate], fate.Word(), counts[fate] > 0 ? Colours(fate).OnDark : "#b4bfdc"));
        return $"""
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{Safe(NightText.Subject(report))}</title></head>
            <body style="margin:0;padding:16px 12px;background:#f5f6f9;color:#1b2333;font:15px/1.45 Inter,'Segoe UI',Helvetica,Arial,sans-serif">
            <div style="max-width:680px;margin:0 auto;word-break:break-word">
            <div style="padding:22px;border-radius:12px;background:#151d3f;color:#ffffff">
            <div style="color:#b4bfdc;font-size:13px">{Safe(NightText.Heading(question))} · {Safe(question.Window.Span)}</div>
            <h1 style="margin:4px 0 6px;font-size:22px">{report.Verdict}</h1>
            {Number(counts.Due, "due", "#ffffff")}{string.Concat(numbers)}
            </div>
            {string.Concat(report.Alerts.Select(alert => Line(Named(alert.Sentence), $"color:{Colours(Fate.Failed).Text}")))}
            {string.Concat(report.Notes.Select(note => Line(Named(note), Quiet)))}
            {string.Join('\n', report.Groups.Select(group => Group(group, question.Window, link)))}
            {(link is null ? "" : $"<p style=\"text-align:center\"><a href=\"{Safe(link)}\" style=\"color:#2a4fd0\">Open this report in Dcron</a></p>")}
            </div></body></html>
            """;
    }

    private static string Group(NightGroup group, NightWindow window, string? link)
    {
        const string Button = "display:inline-block;margin-top:16px;padding:9px 16px;border-radius:8px;background:#2a4fd0;color:#ffffff;text-decoration:none";
        var colour = Colours(group.Root.Fate).Text;
        return $"""
            <div style="margin-top:14px;padding:18px;border-radius:12px;background:#ffffff;border-left:4px solid {colour}">
            <h2 style="margin:0;font-size:17px;font-weight:400">{Named(group.Title())}</h2>
            {Line(Safe(StoredReason.Display(group.Cause)), $"color:{colour};font-weight:600")}{Line(Named(group.Consequence()))}
            {Line(Safe(group.Circumstances(window)), Quiet + "font-size:13px")}
            {Line(string.Join(" → ", group.Chain.GroupBy(step => step.Depth, Step).Select(same => string.Join(' ', same))))}
            {(group.Comparison is { } comparison ? string.Concat(Compared(comparison, group.Cause, window)) : "")}{Line(Named(group.Since), Quiet)}
            {(link is null || group.Reruns.IsEmpty ? "" : $"<a href=\"{Safe(link)}\" style=\"{Button}\">Open in Dcron to rerun</a>")}
            </div>
            """;
    }

    private static IEnumerable<string> Compared(RunComparison comparison, string cause, NightWindow window)
    {
        yield return Line(comparison.Title + (comparison.LastGood is { } good ? $", {window.Tell(good.Due)}" : ""), Small);
        foreach (var (what, before, after) in comparison.Differences)
            yield return Line($"{what}: {Safe(before)} → <b>{Safe(after)}</b>&ensp;{(what == RunComparison.Revision ? Safe(comparison.Edited(window)) : "")}");
        foreach (var (field, before, after) in comparison.Edits)
        {
            yield return Line(Safe(field), Mono + Quiet);
            if (before.Length > 0) yield return Line("− " + Safe(before), Mono + "margin:0;padding:3px 8px;background:#fbeaea");
            if (after.Length > 0) yield return Line("+ " + Safe(after), Mono + "margin:0;padding:3px 8px;background:#e7f3eb");
        }

        if (!comparison.Same.IsEmpty) yield return Line($"Unchanged: {string.Join(", ", comparison.Same)}", Quiet + "font-size:13px");
        if (!comparison.AddsTo(cause)) yield break;
        yield return Line(comparison.LinesTitle, Small);
        yield return Line(string.Join("<br>", comparison.Lines.Select(Safe)), Mono + "padding:10px 12px;border-radius:8px;background:#10151f;color:#dfe5f0");
    }

    private static string Step(ChainStep step)
    {
        var (text, tint, _) = Colours(step.Due?.Fate);
        return $"<span style=\"display:inline-block;margin:3px 0;padding:4px 10px;border-radius:8px;font-size:13px;color:{text};background:{tint}\">"
            + $"<b>{Safe(step.Job.Value)}</b> {step.State}</span>";
    }

    private static string Number(long count, string word, string colour) =>
        $"<span style=\"display:inline-block;margin:8px 18px 0 0;color:#b4bfdc\"><b style=\"font-size:28px;color:{colour}\">{count:N0}</b> {word}</span> ";

    private static (string Text, string Tint, string OnDark) Colours(Fate? fate) => fate switch
    {
        Fate.Ran => ("#106a31", "#e7f3eb", "#5ed28a"),
        Fate.Marked => ("#0b645e", "#e4f2f1", "#5eead4"),
        Fate.Failed => ("#c81e1e", "#fbeaea", "#ff8585"),
        Fate.NeverRan => ("#a04a00", "#fbf0e3", "#f3b35a"),
        Fate.Open => ("#0369a1", "#e6f1f8", "#6cc3f5"),
        _ => ("#57617a", "#eceef3", "#b4bfdc"),
    };

    private static string Line(string html, string style = "") => html.Length == 0 ? "" : $"<p style=\"margin:6px 0 0;{style}\">{html}</p>";

    private static string Named(string sentence) => string.Concat(Safe(sentence).Split('`').Select((part, i) => i % 2 == 1 ? $"<b>{part}</b>" : part));

    private static string Safe(string text) => WebUtility.HtmlEncode(text);
}
