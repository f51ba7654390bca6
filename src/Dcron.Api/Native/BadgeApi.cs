using System.Net;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Core.Causes;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Health;
using Dcron.Core.Identity;
using Dcron.Core.Night;

namespace Dcron.Api.Native;

/// <summary>How the jobs of a label are, as a picture for a wiki or a README. It names no job.</summary>
internal static class BadgeApi
{
    private const string Svg = "image/svg+xml";
    private const string Grey = "#57617a";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/badge", ShowAsync).Needs(Right.See)
            .Describe("showBadge", "Returns a status badge that shows how many jobs are failing.")
            .Takes(NightApi.Label)
            .Answers(200, "Badge", type: Svg);
        api.MapGet("/badge:public", ShowPublicAsync).Open()
            .Describe("showPublicBadge",
                "Returns the status badge without authentication, for labels in `dcron.http.public-badges`. Any other badge reads \"not public\".")
            .Takes(NightApi.Label)
            .Answers(200, "Badge", type: Svg);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, IDcronClient client, IJobProjection jobs, JobWarner warner)
    {
        var query = new QueryReader(http.Request, "label");
        var label = NightApi.ReadLabel(query);
        if (query.Refusal is { } refusal) return refusal;

        var picture = await jobs.FreshAsync(http.RequestAborted);
        if (picture.StaleSince is not null) return Draw(label, "no scheduler", "#a04a00");
        if (await TryShowClusterAsync(client, http.RequestAborted) is not { } cluster) return Draw(label, "no scheduler", "#a04a00");
        if (cluster.Stalls is { IsEmpty: false }) return Draw(label, "stalled", "#c81e1e");
        var health = JobsHealth.Of(picture.Jobs.Where(job => label?.IsOn(job.Definition) != false), warner.BlockersOf(cluster.Members));
        return health switch
        {
            { Failing: [{ Fate: Fate.Unknown }, ..] } => Draw(label, $"{health.Failing.Length:N0} of {health.Total:N0} unreported", "#a04a00"),
            { Failing.Length: > 0 and var failing } => Draw(label, $"{failing:N0} of {health.Total:N0} failing", "#c81e1e"),
            { Well: 0 } => Draw(label, health.Total == 0 ? "no jobs" : "paused", Grey),
            _ => Draw(label, $"{health.Well:N0} ok" + (health.Paused > 0 ? $", {health.Paused:N0} paused" : ""), "#167a3b"),
        };
    }

    private static async Task<ClusterView?> TryShowClusterAsync(IDcronClient client, CancellationToken cancel)
    {
        try
        {
            return await client.ShowClusterAsync(cancel);
        }
        catch (SchedulerUnavailableException)
        {
            return null;
        }
    }

    // An image in somebody else's page cannot show a token.
    private static async Task<IResult> ShowPublicAsync(HttpContext http, ApiSettings settings, CallerViews sights)
    {
        var query = new QueryReader(http.Request, "label");
        var label = NightApi.ReadLabel(query);
        if (query.Refusal is { } refusal) return refusal;
        if (label is not { } asked || !settings.PublicBadges.Contains(asked.ToString())) return Draw(null, "not public", Grey);
        var sight = sights.Of(Caller.Anybody with { Role = Role.Viewer, Labels = [asked] });
        return await ShowAsync(http, sight.Client, sight.Jobs, sight.Warner);
    }

    private static IResult Draw(JobLabel? label, string state, string colour)
    {
        var name = XmlText.ReplaceInvalid(Excerpt.Of(OutputLines.Plain(label?.ToString() ?? "jobs")));
        var (left, right, text) = (Width(name), Width(state), WebUtility.HtmlEncode(name));
        return Results.Text(
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{left + right}" height="20" role="img"><title>{text}: {state}</title>
            <clipPath id="r"><rect width="{left + right}" height="20" rx="4"/></clipPath>
            <g clip-path="url(#r)"><rect width="{left}" height="20" fill="#2b3550"/><rect x="{left}" width="{right}" height="20" fill="{colour}"/></g>
            <g fill="#fff" font-family="Verdana,'DejaVu Sans',sans-serif" font-size="11">
            <text x="7" y="14" textLength="{left - 14}">{text}</text><text x="{left + 7}" y="14" textLength="{right - 14}">{state}</text></g></svg>
            """,
            Svg);
    }

    // Near enough to the letters of Verdana; textLength does the rest.
    private static int Width(string text) => 14 + text.Sum(c => "fijlrt.,:- ".Contains(c) ? 4 : c is 'm' or 'w' or '=' or > '\u2e80' ? 10 : 7);
}
