using System.Net;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Health;
using Dcron.Core.Causes;
using Dcron.Core.Findings;

namespace Dcron.Api.Native;

/// <summary>Serves an SVG status badge for the jobs with a label. It reveals no job names.</summary>
internal static class BadgeApi
{
    private const string SvgMediaType = "image/svg+xml";
    private const string Grey = "#57617a",
        Amber = "#a04a00",
        Red = "#c81e1e";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/badge", ShowAsync)
            .Needs(Right.See)
            .Describe("showBadge", "Returns a status badge that shows how many jobs are failing.")
            .WithParameters(RunReportApi.LabelParameter)
            .Returns(200, "Badge", type: SvgMediaType);
        api.MapGet("/badge:public", ShowPublicBadgeAsync)
            .WithoutAuthentication()
            .Describe(
                "showPublicBadge",
                "Returns the status badge without authentication, for labels in `dcron.http.public-badges`. Any other badge reads \"not public\"."
            )
            .WithParameters(RunReportApi.LabelParameter)
            .Returns(200, "Badge", type: SvgMediaType);
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http,
        CallerContext access,
        CallerViews sights,
        HealthReader reader
    )
    {
        var query = new QueryReader(http.Request, "label");
        var label = RunReportApi.ReadLabel(query);
        if (query.ValidationError is { } refusal)
            return refusal;
        var caller = access.RequirePermission(Right.See);
        return await RenderStatusBadgeAsync(label, caller, sights, reader, http.RequestAborted);
    }

    private static async Task<IResult> RenderStatusBadgeAsync(
        JobLabel? label,
        Caller caller,
        CallerViews sights,
        HealthReader reader,
        CancellationToken cancel
    )
    {
        var view = sights.GetView(caller);
        var findings = (await reader.ReadAsync(caller, cancel)).GetNonJobProblems(isLabelView: label is not null);
        // A scheduler with a critical problem may be unable to list the jobs.
        var all = findings is [{ Severity: Severity.Critical }, ..]
            ? []
            : (await view.Jobs.GetWithLocalChangesAsync(cancel)).Jobs;
        var jobs = all.Where(job => label?.IsSetOn(job.Definition) != false);
        var health = JobsHealth.Evaluate(jobs, await view.WarningProvider.ReadBlockersAsync(cancel));
        var share = $"{health.FailingJobs.Length:N0} of {health.TotalCount:N0}";
        var paused = health.PausedCount > 0 ? $", {health.PausedCount:N0} paused" : "";
        var (state, colour) = health.GetOverallStatus(findings) switch
        {
            OverallStatus.NoScheduler => ("no scheduler", Amber),
            OverallStatus.Stalled => (findings[0].Code.Alert == AlertKind.Stalled ? "stalled" : "unhealthy", Red),
            OverallStatus.Unreported => ($"{share} unreported", Amber),
            OverallStatus.Blocked or OverallStatus.Failing => ($"{share} failing", Red),
            OverallStatus.Degraded => ("degraded", Amber),
            OverallStatus.NoJobs => ("no jobs", Grey),
            OverallStatus.Paused => ("paused", Grey),
            _ => ($"{health.HealthyCount:N0} ok{paused}", "#167a3b"),
        };
        return RenderSvg(label, state, colour);
    }

    // Unauthenticated, because an image embedded in another site cannot send a token.
    private static async Task<IResult> ShowPublicBadgeAsync(
        HttpContext http,
        ApiSettings settings,
        CallerViews sights,
        HealthReader reader
    )
    {
        var query = new QueryReader(http.Request, "label");
        var label = RunReportApi.ReadLabel(query);
        if (query.ValidationError is { } refusal)
            return refusal;
        if (label is not { } asked || !settings.PublicBadges.Contains(asked.ToString()))
            return RenderSvg(null, "not public", Grey);
        var viewer = Caller.Anonymous with { Role = Role.Viewer, Labels = [asked] };
        return await RenderStatusBadgeAsync(label, viewer, sights, reader, http.RequestAborted);
    }

    private static IResult RenderSvg(JobLabel? label, string state, string colour)
    {
        var printable = OutputLines.StripControlSequences(label?.ToString() ?? "jobs");
        var name = XmlText.ReplaceInvalidCharacters(Excerpt.TruncateForErrorMessage(printable));
        var left = EstimateWidth(name);
        var right = EstimateWidth(state);
        var text = WebUtility.HtmlEncode(name);
        return Results.Text(
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{left
                + right}" height="20" role="img"><title>{text}: {state}</title>
            <clipPath id="r"><rect width="{left + right}" height="20" rx="4"/></clipPath>
            <g clip-path="url(#r)"><rect width="{left}" height="20" fill="#2b3550"/><rect x="{left}" width="{right}" height="20" fill="{colour}"/></g>
            <g fill="#fff" font-family="Verdana,'DejaVu Sans',sans-serif" font-size="11">
            <text x="7" y="14" textLength="{left - 14}">{text}</text><text x="{left + 7}" y="14" textLength="{right
                - 14}">{state}</text></g></svg>
            """,
            SvgMediaType
        );
    }

    // Approximates Verdana's character widths. The textLength attribute corrects the difference.
    private static int EstimateWidth(string text)
    {
        const int padding = 14;
        return padding
            + text.Sum(c =>
                c switch
                {
                    _ when "fijlrt.,:- ".Contains(c) => 4,
                    'm' or 'w' or '=' or > '\u2e80' => 10,
                    _ => 7,
                }
            );
    }
}
