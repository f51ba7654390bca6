using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Alerts;
using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>Endpoints for alerts, their deliveries, and channel tests.</summary>
internal static class AlertsApi
{
    private const string List = "alerts";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/alerts", ListAsync).Needs(Right.See)
            .Describe("listAlerts", "Lists recent alerts with their deliveries, newest first. A page has at most 100 items.")
            .Takes(Parameter.OfText("job", "Filter by job.", "backup"), Parameter.Limit, Parameter.Cursor)
            .AnswersList("Alert");
        api.MapGet("/alerts/status", StatusAsync).Needs(Right.See)
            .Describe("showAlertStatus", "Returns the notification channels and the job and node alerts that are firing.")
            .Takes(Parameter.OfText("job", "Only the alerts of this job.", "backup"))
            .Answers(200, "AlertStatus");
        api.MapGet("/alerts/deliveries", DeliveriesAsync).Needs(Right.SeeAll)
            .Describe("listDeliveries", "Lists recent notifications and email digests with their delivery status.")
            .AnswersList("Delivery");
        api.MapPost("/alerts/test", TestAsync).Needs(Right.Administer)
            .Describe("testAlerts", "Sends a test alert or an email digest now. Returns when every delivery has succeeded or failed, or after 40 s.")
            .Takes(
                Parameter.OfText("channel", "The name of a notification channel or an email digest. Defaults to all channels.", "webhook"),
                Parameter.OfText("job", "Send only to the recipients of this job's alerts, including its owner.", "backup"))
            .AnswersList("Delivery")
            .Refuses(ProblemKind.JobNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, AlertService service)
    {
        var query = new QueryReader(http.Request, "job", "limit", "cursor");
        var (job, place, limit) = (query.Job("job"), query.Place(List), query.Number("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit));
        if (query.Refusal is { } refusal) return refusal;
        var shown = await service.ShowAsync(job, place, limit, http.RequestAborted);
        var next = shown.More ? Cursor.Write(List, shown.Alerts[^1].Id) : null;
        return JsonAnswer.List(shown.Alerts.Select(alert => alert.ToResponse(shown.DeliveriesOf(alert))), next);
    }

    private static async Task<IResult> StatusAsync(HttpContext http, AlertService service)
    {
        var query = new QueryReader(http.Request, "job");
        var job = query.Job("job");
        if (query.Refusal is { } refusal) return refusal;

        var shown = await service.ShowAsync(job, null, 0, http.RequestAborted);
        return JsonAnswer.Of(new AlertStatusResponse(
            [.. shown.Channels.Select(channel => new AlertChannelItem(channel.Name, channel.Type, channel.Gets))],
            [.. shown.Open.Select(alert => alert.ToResponse())],
            shown.OpenCount));
    }

    private static async Task<IResult> DeliveriesAsync(HttpContext http, AlertService service) => QueryReader.RefuseAny(http.Request)
        ?? JsonAnswer.List((await service.ShowAsync(null, null, 0, http.RequestAborted)).Deliveries.Select(delivery => delivery.ToResponse()));

    private static async Task<IResult> TestAsync(HttpContext http, AlertService service, IDcronClient client)
    {
        var query = new QueryReader(http.Request, "channel", "job");
        var (channel, name) = (query.Text("channel") ?? "", query.Job("job"));
        if (query.Refusal is { } refusal) return refusal;
        var job = name is null ? null : await client.FindJobAsync(name.Value, http.RequestAborted);
        if (name is { } missing && job is null) return ApiProblem.NotFound(missing);
        var (tests, why) = await service.TestAsync(channel, job?.Definition, http.RequestAborted);
        return why is null ? JsonAnswer.List(tests.Select(test => test.ToResponse())) : new ApiProblem(ProblemKind.ClusterRefused, why);
    }
}
