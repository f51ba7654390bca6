using Dcron.Application.RunReports;
using Dcron.Core.Alerts;
using Dcron.Core.RunReports;

namespace Dcron.Api.Views;

internal static class RunReportResponses
{
    public static NightResponse ToResponse(this RunReport report) =>
        new(
            report.Query.Window.From,
            report.Query.Window.To,
            RunReportText.FormatSubject(report),
            report.IsAllClear,
            report.IsComplete,
            ToResponse(report.Counts),
            report.Notes,
            [.. report.CauseGroups.Select(ToResponse)]
        )
        {
            Alerts =
            [
                .. report.Alerts.Select(alert => new NightAlertResponse(
                    alert.Kind.ToName(),
                    alert.Jobs.ToNameArray(),
                    alert.Cause,
                    alert.IsFiring
                )),
            ],
        };

    public static RerunResponse ToResponse(this Rerun rerun) =>
        new(rerun.DueTime.ToString(), rerun.Execution?.ToString(), rerun.RejectionReason) { Queued = rerun.IsQueued };

    private static NightCountsResponse ToResponse(RunReportCounts counts) =>
        new(
            counts.TotalDueTimes,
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
            JsonNamingPolicy.CamelCase.ConvertName(group.PrimaryFailure.Fate.ToString()),
            group.NeedsAttention,
            group.FormatSummary(),
            group.Cause,
            group.SinceFailureSummary,
            group.Jobs.ToNameArray(),
            group.RootFailures.Length,
            group.DownstreamDueTimes.Select(due => due.Job).Distinct().ToNameArray(),
            group.DownstreamDueTimes.Length,
            group.PrimaryFailure.Due,
            group.PrimaryFailure.Entry.Execution?.ToString(),
            [.. group.RerunTargets.Select(due => due.ToString())],
            [
                .. group.WorkflowSteps.Select(step => new ChainStepResponse(
                    step.Job.Value,
                    step.Depth,
                    step.ApiState,
                    step.Result?.Entry.Execution?.ToString()
                )),
            ],
            group.LastSuccessComparison is { } comparison ? ToResponse(comparison) : null
        );

    private static RunComparisonResponse ToResponse(RunComparison comparison) =>
        new(
            comparison.LastSuccessfulRun?.ToString(),
            [.. comparison.Differences.Select(ToResponse)],
            [.. comparison.EditedFields.Select(ToResponse)],
            comparison.EditAuthors,
            comparison.EditedAt,
            comparison.OutputExcerpt
        );

    private static RunDifferenceResponse ToResponse(Difference difference) =>
        new(difference.PropertyName, difference.SuccessfulRunValue, difference.FailedRunValue);
}
