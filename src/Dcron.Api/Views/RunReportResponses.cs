using System.Text.Json;
using Dcron.Application.RunReports;
using Dcron.Core.Alerts;
using Dcron.Core.RunReports;

namespace Dcron.Api.Views;

internal static class RunReportResponses
{
    public static NightResponse ToResponse(this RunReport report) =>
        new(
            report.Question.Window.From,
            report.Question.Window.To,
            RunReportText.Subject(report),
            report.IsAllClear,
            report.IsComplete,
            ToResponse(report.Counts),
            report.Notes,
            [.. report.Groups.Select(ToResponse)]
        )
        {
            Alerts =
            [
                .. report.Alerts.Select(alert => new NightAlertResponse(
                    alert.Kind.ToName(),
                    alert.Jobs.Names(),
                    alert.Cause,
                    alert.IsFiring
                )),
            ],
        };

    public static RerunResponse ToResponse(this Rerun rerun) =>
        new(rerun.DueTime.ToString(), rerun.Execution?.ToString(), rerun.Refusal) { Queued = rerun.IsQueued };

    private static NightCountsResponse ToResponse(RunReportCounts counts) =>
        new(
            counts.Due,
            counts[Fate.Ran],
            counts[Fate.Failed],
            counts[Fate.NeverRan],
            counts[Fate.Open],
            counts[Fate.LeftOut],
            counts[Fate.Unknown]
        )
        {
            Marked = counts[Fate.Marked],
        };

    private static NightGroupResponse ToResponse(RunReportGroup group) =>
        new(
            JsonNamingPolicy.CamelCase.ConvertName(group.Root.Fate.ToString()),
            group.NeedsAttention,
            group.Sentence(),
            group.Cause,
            group.Since,
            group.Jobs.Names(),
            group.Roots.Length,
            group.Downstream.Select(due => due.Job).Distinct().Names(),
            group.Downstream.Length,
            group.Root.Due,
            group.Root.Entry.Execution?.ToString(),
            [.. group.Reruns.Select(due => due.ToString())],
            [
                .. group.Chain.Select(step => new ChainStepResponse(
                    step.Job.Value,
                    step.Depth,
                    step.ApiState,
                    step.Due?.Entry.Execution?.ToString()
                )),
            ],
            group.Comparison is { } comparison ? ToResponse(comparison) : null
        );

    private static RunComparisonResponse ToResponse(RunComparison comparison) =>
        new(
            comparison.LastGood?.ToString(),
            [.. comparison.Differences.Select(ToResponse)],
            [.. comparison.Edits.Select(ToResponse)],
            comparison.Authors,
            comparison.EditedAt,
            comparison.Lines
        );

    private static RunDifferenceResponse ToResponse(Difference difference) =>
        new(difference.What, difference.Before, difference.After);
}
