using Dcron.Core.Changes;

namespace Dcron.Api.Views;

internal static class ChangeResponses
{
    public static ForecastResponse ToForecast(
        Proposal proposal,
        IEnumerable<Impact> impacts,
        LoadSpreadPlan? spread,
        ChangeSummary? undoes
    ) =>
        new(
            proposal.Title,
            undoes?.PendingItems ?? proposal.Steps.Length,
            GetChangedResourceNames(proposal),
            undoes is null ? proposal.ComputeFingerprint() : null,
            undoes?.Header.Id,
            [.. impacts.Select(ToResponse)],
            ToRemarks(proposal.SkippedJobs),
            spread?.LoadPerMinuteBefore,
            spread?.LoadPerMinuteAfter
        );

    public static MadeChangeResponse ToResponse(this ChangeSummary change)
    {
        var run = change.LatestProgress;
        return new(
            change.Header.Id,
            change.Title,
            change.Header.At,
            change.Header.By,
            change.State,
            run.Count,
            run.Done,
            change.CanUndo,
            ToRemarks(run.Refused),
            ToRemarks(change.Doing?.LeftOut ?? []),
            run.Unreached
        );
    }

    private static ForecastImpact ToResponse(Impact impact) =>
        new(
            JsonNamingPolicy.KebabCaseLower.ConvertName(impact.Kind.ToString()),
            impact.Description,
            impact.IsHarmful,
            impact.JobCount,
            impact.RunCount,
            [
                .. impact.ListedJobs.Select(job => new ForecastJob(
                    job.Name.Value,
                    job.FirstRunBeforeChange,
                    job.FirstRunAfterChange
                )),
            ]
        );

    // A step that would be rejected is listed in both Steps and SkippedJobs. It changes nothing, so exclude it.
    private static string[] GetChangedResourceNames(Proposal proposal)
    {
        var unchanged = proposal.SkippedJobs.Where(remark => !remark.IsPartial).Select(remark => remark.Thing);
        var changed = proposal.Steps.ExceptBy(unchanged, step => step.Subject);
        return [.. changed.Select(GetResourceName).Order(StringComparer.Ordinal)];
    }

    private static string GetResourceName(ChangeStep step) =>
        step switch
        {
            ChangeStep.Calendar calendar => calendar.Name.Value,
            ChangeStep.NodeDrain drain => drain.Node,
            _ => step.Subject,
        };

    private static ChangeRemark[] ToRemarks(IEnumerable<Remark> remarks) =>
        [.. remarks.Select(remark => new ChangeRemark(remark.Thing, remark.Text))];
}
