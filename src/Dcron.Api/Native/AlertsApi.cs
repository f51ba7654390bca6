using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Alerts;

namespace Dcron.Api.Native;

/// <summary>Endpoints for alerts, their deliveries, and channel tests.</summary>
internal static class AlertsApi
{
    private const string CursorScope = "alerts";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/alerts", ListAsync)
            .Needs(Right.See)
            .Describe(
                "listAlerts",
                "Lists recent alerts with their deliveries, newest first. A page has at most 100 items."
            )
            .WithParameters(Parameter.FreeText("job", "Filter by job.", "backup"), Parameter.Limit, Parameter.Cursor)
            .ReturnsList("Alert");
        api.MapGet("/alerts/status", ShowStatusAsync)
            .Needs(Right.See)
            .Describe(
                "showAlertStatus",
                "Returns the notification channels and the job and node alerts that are firing."
            )
            .WithParameters(Parameter.FreeText("job", "Only the alerts of this job.", "backup"))
            .Returns(200, "AlertStatus");
        api.MapGet("/alerts/deliveries", ListDeliveriesAsync)
            .Needs(Right.SeeAll)
            .Describe("listDeliveries", "Lists recent notifications and email digests with their delivery status.")
            .ReturnsList("Delivery");
        api.MapPost("/alerts/test", SendTestAlertAsync)
            .Needs(Right.Administer)
            .Describe(
                "testAlerts",
                "Sends a test alert or an email digest now. Returns when every delivery has succeeded or failed, or after 40 s."
            )
            .WithParameters(
                Parameter.FreeText(
                    "channel",
                    "The name of a notification channel or an email digest. Defaults to all channels.",
                    "webhook"
                ),
                Parameter.FreeText(
                    "job",
                    "Send only to the recipients of this job's alerts, including its owner.",
                    "backup"
                )
            )
            .ReturnsList("Delivery")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, AlertService service)
    {
        var query = new QueryReader(http.Request, "job", "limit", "cursor");
        var job = query.GetJobId("job");
        var position = query.GetCursorPosition(CursorScope);
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        if (query.ValidationError is { } refusal)
            return refusal;
        var shown = await service.GetAlertsAsync(job, position, limit, http.RequestAborted);
        var next = shown.More ? Cursor.Encode(CursorScope, shown.Alerts[^1].Id) : null;
        return JsonReply.CreateList(shown.Alerts.Select(alert => alert.ToResponse(shown.GetDeliveries(alert))), next);
    }

    private static async Task<IResult> ShowStatusAsync(HttpContext http, AlertService service)
    {
        var query = new QueryReader(http.Request, "job");
        var job = query.GetJobId("job");
        if (query.ValidationError is { } refusal)
            return refusal;

        var shown = await service.GetAlertsAsync(job, null, 0, http.RequestAborted);
        var channels = shown.Channels.Select(channel => new AlertChannelItem(channel.Name, channel.Type, channel.Gets));
        var open = shown.Open.Select(alert => alert.ToResponse());
        return JsonReply.Create(new AlertStatusResponse([.. channels], [.. open], shown.OpenCount));
    }

    private static async Task<IResult> ListDeliveriesAsync(HttpContext http, AlertService service) =>
        QueryReader.ValidateNoParameters(http.Request)
        ?? JsonReply.CreateList(
            (await service.GetAlertsAsync(null, null, 0, http.RequestAborted)).Deliveries.Select(delivery =>
                delivery.ToResponse()
            )
        );

    private static async Task<IResult> SendTestAlertAsync(HttpContext http, AlertService service, IDcronClient client)
    {
        var query = new QueryReader(http.Request, "channel", "job");
        var channel = query.GetText("channel") ?? "";
        var name = query.GetJobId("job");
        if (query.ValidationError is { } refusal)
            return refusal;
        var job = name is null ? null : await client.FindJobAsync(name.Value, http.RequestAborted);
        if (name is { } missing && job is null)
            return ApiProblem.NotFound(missing);
        var (tests, why) = await service.SendTestAlertAsync(channel, job?.Definition, http.RequestAborted);
        return why is null
            ? JsonReply.CreateList(tests.Select(test => test.ToResponse()))
            : new ApiProblem(ProblemKind.ClusterRefused, why);
    }
}
