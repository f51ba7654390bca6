using System.Text.Json;
using Dcron.Contracts.Responses;
using Dcron.Core.Changes;

namespace Dcron.Api.Views;

/// <summary>Maps forecasts and changes to responses.</summary>
internal static class ChangeResponses
{
    public static ForecastResponse Forecast(Proposal proposal, IEnumerable<Impact> impacts, Spread? spread, ChangeSummary? undoes) => new(
        proposal.Title, undoes?.PendingItems ?? proposal.Steps.Length, NamesOf(proposal), undoes is null ? proposal.Fingerprint() : null, undoes?.Header.Id,
        [.. impacts.Select(ToResponse)], Remarks(proposal.LeftOut), spread?.Before, spread?.After);

    public static MadeChangeResponse ToResponse(this ChangeSummary change)
    {
        var run = change.Latest;
        return new(
            change.Header.Id, change.Title, change.Header.At, change.Header.By, change.State, run.Count, run.Done, change.CanUndo, Remarks(run.Refused),
            Remarks(change.Doing?.LeftOut ?? []), run.Unreached);
    }

    private static ForecastImpact ToResponse(Impact impact) => new(
        JsonNamingPolicy.KebabCaseLower.ConvertName(impact.Kind.ToString()), impact.Text, impact.IsHarm, impact.Jobs, impact.Runs,
        [.. impact.Named.Select(job => new ForecastJob(job.Name.Value, job.Before, job.After))]);

    // A step that would be rejected appears in both the steps and the remarks, so exclude it.
    private static string[] NamesOf(Proposal proposal)
    {
        var unchanged = proposal.LeftOut.Where(remark => !remark.IsPartial).Select(remark => remark.Thing);
        return [.. proposal.Steps.ExceptBy(unchanged, step => step.Thing).Select(NameOf).Order(StringComparer.Ordinal)];
    }

    private static string NameOf(ChangeStep step) => step switch
    {
        ChangeStep.Calendar calendar => calendar.Name.Value,
        ChangeStep.NodeDrain drain => drain.Node,
        _ => step.Thing,
    };

    private static ChangeRemark[] Remarks(IEnumerable<Remark> remarks) => [.. remarks.Select(remark => new ChangeRemark(remark.Thing, remark.Text))];
}
