using Dcron.Core.Causes;

namespace Dcron.Application.RunReports;

/// <summary>Renders the run report as plain text, for terminals and email.</summary>
public static class RunReportText
{
    public static string Subject(RunReport report) =>
        $"{Heading(report.Question)}: {report.Counts}"
        + report.Alerts.Length switch
        {
            0 => "",
            1 => ", 1 alert",
            var many => $", {many} alerts",
        };

    public static string Heading(RunReportQuestion question) =>
        OutputLines
            .StripControlSequences(question.Window.Title + (question.Scope.Length > 0 ? $" ({question.Scope})" : ""))
            .ReplaceLineEndings(" ");

    public static string Render(RunReport report, Uri? site)
    {
        var window = report.Question.Window;
        List<string> lines =
        [
            Subject(report),
            $"{window.DisplayRange}. {report.Verdict}.",
            .. report.Alerts.Select(alert => alert.Sentence),
            .. report.Notes,
        ];
        foreach (var group in report.Groups)
            lines.AddRange([
                "",
                group.Sentence(),
                .. RenderDetails(group, window).Where(line => line.Length > 0).Select(line => "  " + line),
            ]);
        List<JobId> branches =
        [
            .. report.Groups.Where(group => !group.Reruns.IsEmpty).Take(1).SelectMany(GetJobsToRerun),
        ];
        if (branches.Count > 0)
            lines.AddRange([
                "",
                $"To rerun: dcron report {window.AbsoluteRangeText} {string.Join(' ', branches.Select(job => $"--run-from {job}"))}",
            ]);
        if (report.Groups.SelectMany(group => group.Reruns).Select(due => due.Job).Except(branches).Any())
            lines.Add("Add --run-from for each other failed job.");
        if (site is not null)
            lines.AddRange(["", RunReportDigest.Link(site, report.Question)]);
        return OutputLines.StripControlSequences(string.Join('\n', lines)) + "\n";
    }

    // A job with several upstream jobs continues only when all failed ones have been rerun.
    private static IEnumerable<JobId> GetJobsToRerun(RunReportGroup group) =>
        (group.Blocked.IsEmpty ? group.Reruns.Take(1) : group.Repairs)
            .Select(due => due.Job)
            .Distinct()
            .Take(WorkflowRun.MaxSteps);

    private static IEnumerable<string> RenderDetails(RunReportGroup group, RunReportWindow window)
    {
        yield return group.Circumstances(window);
        yield return string.Join(
            " -> ",
            group
                .Chain.GroupBy(step => step.Depth, step => $"{step.Job} ({step.State})")
                .Select(same => string.Join(", ", same))
        );
        yield return group.Since;
        if (group.Comparison is not { } comparison)
            yield break;

        yield return comparison.Title + (comparison.LastGood is { } good ? $" ({window.FormatTime(good.Due)}):" : ".");
        foreach (var (what, before, after) in comparison.Differences)
            yield return $"  {what, -10}{before} -> {after}  {(what == RunComparison.Revision ? comparison.DescribeEdit(window) : "")}".TrimEnd();
        foreach (var (field, before, after) in comparison.Edits)
        {
            yield return $"    {field}";
            foreach (var line in before.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                yield return $"    - {line}";
            foreach (var line in after.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                yield return $"    + {line}";
        }

        if (!comparison.Same.IsEmpty)
            yield return $"  Unchanged: {string.Join(", ", comparison.Same)}";
        if (!comparison.HasLinesBeyond(group.Cause))
            yield break;
        yield return comparison.LinesTitle + ":";
        foreach (var line in comparison.Lines)
            yield return $"  | {line}";
    }
}
