using Dcron.Core.Causes;

namespace Dcron.Application.RunReports;

/// <summary>Renders the run report as plain text, for terminals and email.</summary>
public static class RunReportText
{
    public static string FormatSubject(RunReport report) =>
        $"{FormatHeading(report.Query)}: {report.Counts}"
        + report.Alerts.Length switch
        {
            0 => "",
            1 => ", 1 SLA alert",
            var many => $", {many} SLA alerts",
        };

    public static string FormatHeading(RunReportQuery question)
    {
        var filter = question.FilterDescription.Length > 0 ? $" ({question.FilterDescription})" : "";
        return OutputLines.StripControlSequences(question.Window.Title + filter).ReplaceLineEndings(" ");
    }

    public static string Render(RunReport report, Uri? site)
    {
        var window = report.Query.Window;
        List<string> lines =
        [
            FormatSubject(report),
            $"{window.DisplayRange}. {report.StatusSummary}.",
            .. report.Alerts.Select(alert => alert.SummaryText),
            .. report.Notes,
        ];
        foreach (var group in report.CauseGroups)
            lines.AddRange([
                "",
                group.FormatSummary(),
                .. RenderDetails(group, window).Where(line => line.Length > 0).Select(line => "  " + line),
            ]);
        var rerunnable = report.CauseGroups.Where(group => !group.RerunTargets.IsEmpty);
        var branches = rerunnable.Take(1).SelectMany(GetJobsToRerun).ToList();
        if (branches.Count > 0)
            lines.AddRange([
                "",
                $"To rerun: dcron rerun {string.Join(' ', branches)} --period \"{window.UtcRangeText}\"",
            ]);
        if (report.CauseGroups.SelectMany(group => group.RerunTargets).Select(due => due.Job).Except(branches).Any())
            lines.Add("Add the names of the other failed jobs.");
        if (site is not null)
            lines.AddRange(["", RunReportDigest.GetPermalink(site, report.Query)]);
        return OutputLines.StripControlSequences(string.Join('\n', lines)) + "\n";
    }

    // A job with several upstream jobs continues only when all failed ones have been rerun.
    private static IEnumerable<JobId> GetJobsToRerun(RunReportGroup group) =>
        (group.BlockedSteps.IsEmpty ? group.RerunTargets.Take(1) : group.AllRerunTargets)
            .Select(due => due.Job)
            .Distinct()
            .Take(WorkflowRun.MaxSteps);

    private static IEnumerable<string> RenderDetails(RunReportGroup group, RunReportWindow window)
    {
        yield return group.FormatRunDetails(window);
        var stages = group.WorkflowSteps.GroupBy(step => step.Depth, step => $"{step.Job} ({step.DisplayState})");
        yield return string.Join(" -> ", stages.Select(same => string.Join(", ", same)));
        yield return group.SinceFailureSummary;
        if (group.LastSuccessComparison is not { } comparison)
            yield break;

        yield return comparison.Title
            + (comparison.LastSuccessfulRun is { } good ? $" ({window.FormatTime(good.Due)}):" : ".");
        foreach (var (what, before, after) in comparison.Differences)
            yield return $"  {what, -10}{before} -> {after}  {(what == RunComparison.RevisionPropertyName ? comparison.DescribeEdit(window) : "")}".TrimEnd();
        foreach (var (field, before, after) in comparison.EditedFields)
        {
            yield return $"    {field}";
            foreach (var line in before.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                yield return $"    - {line}";
            foreach (var line in after.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                yield return $"    + {line}";
        }

        if (!comparison.UnchangedProperties.IsEmpty)
            yield return $"  Unchanged: {string.Join(", ", comparison.UnchangedProperties)}";
        if (!comparison.HasOutputOtherThan(group.Cause))
            yield break;
        yield return comparison.OutputExcerptTitle + ":";
        foreach (var line in comparison.OutputExcerpt)
            yield return $"  | {line}";
    }
}
