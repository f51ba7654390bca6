using System.Net;

namespace Dcron.Application.RunReports;

/// <summary>Renders the run report as HTML email, with inline styles and no external resources.</summary>
public static class RunReportHtml
{
    private const string MonospaceStyle =
        "font:13px/1.5 ui-monospace,Menlo,Consolas,monospace;white-space:pre-wrap;word-break:break-word;";
    private const string MutedTextStyle = "color:#57617a;";
    private const string SubheadingStyle = MutedTextStyle + "font-size:13px;font-weight:600;margin-top:16px;";

    public static string Render(RunReport report, Uri? site)
    {
        var question = report.Query;
        var counts = report.Counts;
        var link = site is null ? null : RunReportDigest.GetPermalink(site, question);
        var numbers = counts.DisplayedOutcomes.Select(fate =>
            RenderCount(counts[fate], fate.DisplayName(), counts[fate] > 0 ? GetColours(fate).OnDark : "#b4bfdc")
        );
        var heading = $"{Encode(RunReportText.FormatHeading(question))} · {Encode(question.Window.DisplayRange)}";
        var alertStyle = $"color:{GetColours(Fate.Failed).Text}";
        var alerts = report.Alerts.Select(alert => RenderParagraph(EncodeWithBoldNames(alert.SummaryText), alertStyle));
        var footer = link is null
            ? ""
            : $"<p style=\"text-align:center\"><a href=\"{Encode(link)}\" style=\"color:#2a4fd0\">Open this report in Dcron</a></p>";
        return $"""
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{Encode(RunReportText.FormatSubject(report))}</title></head>
            <body style="margin:0;padding:16px 12px;background:#f5f6f9;color:#1b2333;font:15px/1.45 Inter,'Segoe UI',Helvetica,Arial,sans-serif">
            <div style="max-width:680px;margin:0 auto;word-break:break-word">
            <div style="padding:22px;border-radius:12px;background:#151d3f;color:#ffffff">
            <div style="color:#b4bfdc;font-size:13px">{heading}</div>
            <h1 style="margin:4px 0 6px;font-size:22px">{report.StatusSummary}</h1>
            {RenderCount(counts.TotalDueTimes, "due", "#ffffff")}{string.Concat(numbers)}
            </div>
            {string.Concat(alerts)}
            {string.Concat(report.Notes.Select(note => RenderParagraph(EncodeWithBoldNames(note), MutedTextStyle)))}
            {string.Join('\n', report.CauseGroups.Select(group => RenderGroup(group, question.Window, link)))}
            {footer}
            </div></body></html>
            """;
    }

    private static string RenderGroup(RunReportGroup group, RunReportWindow window, string? link)
    {
        const string Button =
            "display:inline-block;margin-top:16px;padding:9px 16px;border-radius:8px;background:#2a4fd0;color:#ffffff;text-decoration:none";
        var colour = GetColours(group.PrimaryFailure.Fate).Text;
        var cause = RenderParagraph(Encode(StoredReason.ToDisplayText(group.Cause)), $"color:{colour};font-weight:600");
        var steps = group.WorkflowSteps.GroupBy(step => step.Depth, RenderStep).Select(same => string.Join(' ', same));
        var changes = group.LastSuccessComparison is { } found ? RenderComparison(found, group.Cause, window) : [];
        var rerunButton =
            link is null || group.RerunTargets.IsEmpty
                ? ""
                : $"<a href=\"{Encode(link)}\" style=\"{Button}\">Open in Dcron to rerun</a>";
        return $"""
            <div style="margin-top:14px;padding:18px;border-radius:12px;background:#ffffff;border-left:4px solid {colour}">
            <h2 style="margin:0;font-size:17px;font-weight:400">{EncodeWithBoldNames(group.FormatTitle())}</h2>
            {cause}{RenderParagraph(EncodeWithBoldNames(group.DescribeBlockedJobs()))}
            {RenderParagraph(Encode(group.FormatRunDetails(window)), MutedTextStyle + "font-size:13px")}
            {RenderParagraph(string.Join(" → ", steps))}
            {string.Concat(changes)}{RenderParagraph(EncodeWithBoldNames(group.SinceFailureSummary), MutedTextStyle)}
            {rerunButton}
            </div>
            """;
    }

    private static IEnumerable<string> RenderComparison(RunComparison comparison, string cause, RunReportWindow window)
    {
        const string DiffStyle = MonospaceStyle + "margin:0;padding:3px 8px;";
        var when = comparison.LastSuccessfulRun is { } good ? $", {window.FormatTime(good.Due)}" : "";
        yield return RenderParagraph(comparison.Title + when, SubheadingStyle);
        foreach (var (what, before, after) in comparison.Differences)
            yield return RenderParagraph(
                $"{what}: {Encode(before)} → <b>{Encode(after)}</b>&ensp;{(what == RunComparison.RevisionPropertyName ? Encode(comparison.DescribeEdit(window)) : "")}"
            );
        foreach (var (field, before, after) in comparison.EditedFields)
        {
            yield return RenderParagraph(Encode(field), MonospaceStyle + MutedTextStyle);
            if (before.Length > 0)
                yield return RenderParagraph("− " + Encode(before), DiffStyle + "background:#fbeaea");
            if (after.Length > 0)
                yield return RenderParagraph("+ " + Encode(after), DiffStyle + "background:#e7f3eb");
        }

        var unchanged = string.Join(", ", comparison.UnchangedProperties);
        if (!comparison.UnchangedProperties.IsEmpty)
            yield return RenderParagraph($"Unchanged: {unchanged}", MutedTextStyle + "font-size:13px");
        if (!comparison.HasOutputOtherThan(cause))
            yield break;
        yield return RenderParagraph(comparison.OutputExcerptTitle, SubheadingStyle);
        yield return RenderParagraph(
            string.Join("<br>", comparison.OutputExcerpt.Select(Encode)),
            MonospaceStyle + "padding:10px 12px;border-radius:8px;background:#10151f;color:#dfe5f0"
        );
    }

    private static string RenderStep(WorkflowStep step)
    {
        var (text, tint, _) = GetColours(step.Result?.Fate);
        return $"<span style=\"display:inline-block;margin:3px 0;padding:4px 10px;border-radius:8px;font-size:13px;color:{text};background:{tint}\">"
            + $"<b>{Encode(step.Job.Value)}</b> {step.DisplayState}</span>";
    }

    private static string RenderCount(long count, string word, string colour) =>
        $"<span style=\"display:inline-block;margin:8px 18px 0 0;color:#b4bfdc\"><b style=\"font-size:28px;color:{colour}\">{count:N0}</b> {word}</span> ";

    private static (string Text, string Tint, string OnDark) GetColours(Fate? fate) =>
        fate switch
        {
            Fate.Ran => ("#106a31", "#e7f3eb", "#5ed28a"),
            Fate.Marked => ("#0b645e", "#e4f2f1", "#5eead4"),
            Fate.Failed => ("#c81e1e", "#fbeaea", "#ff8585"),
            Fate.NeverRan => ("#a04a00", "#fbf0e3", "#f3b35a"),
            Fate.Open => ("#0369a1", "#e6f1f8", "#6cc3f5"),
            _ => ("#57617a", "#eceef3", "#b4bfdc"),
        };

    private static string RenderParagraph(string html, string style = "") =>
        html.Length == 0 ? "" : $"<p style=\"margin:6px 0 0;{style}\">{html}</p>";

    private static string EncodeWithBoldNames(string sentence) =>
        string.Concat(Encode(sentence).Split('`').Select((part, i) => i % 2 == 1 ? $"<b>{part}</b>" : part));

    private static string Encode(string text) => WebUtility.HtmlEncode(text);
}
