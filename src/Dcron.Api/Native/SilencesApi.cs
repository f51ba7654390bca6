using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Alerts;
using Dcron.Core.Alerts;

namespace Dcron.Api.Native;

/// <summary>Silences and acknowledgements of alerts.</summary>
internal static class SilencesApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/alerts/acknowledge", AcknowledgeAsync)
            .Needs(Right.Operate)
            .Describe(
                "acknowledgeAlerts",
                "Acknowledges the firing alerts of a job or node, which stops their reminders. The list is empty if none is firing."
            )
            .WithBody("AcknowledgeRequest")
            .ReturnsList("Alert")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapPost("/alerts/unacknowledge", UnacknowledgeAsync)
            .Needs(Right.Operate)
            .Describe("unacknowledgeAlerts", "Removes the acknowledgement from the firing alerts of a job or node.")
            .WithBody("UnacknowledgeRequest")
            .ReturnsList("Alert")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapPost("/alerts/close", CloseAsync)
            .Needs(Right.Operate)
            .Describe(
                "closeAlerts",
                "Closes the firing alerts of a job, a node or a finding code until their cause changes. The list is empty if none is firing."
            )
            .WithBody("CloseAlertsRequest")
            .ReturnsList("Alert")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapGet("/silences", ListAsync)
            .Needs(Right.See)
            .Describe("listSilences", "Lists the active silences.")
            .ReturnsList("Silence");
        api.MapPost("/silences", AddAsync)
            .Needs(Right.Operate)
            .Describe(
                "createSilence",
                "Holds back the notifications of matching alerts until a given time. A caller's label restrictions are added to it."
            )
            .WithBody("SilenceRequest")
            .Returns(201, "Silence", "The silence was created.")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapDelete("/silences/{id}", RemoveAsync)
            .Needs(Right.Operate)
            .Describe("deleteSilence", "Ends a silence early. Alerts that are still firing are then notified.")
            .Returns(200, "Silence")
            .ReturnsProblems(ProblemKind.SilenceNotFound, ProblemKind.ClusterRefused);
    }

    private static Task<IResult> AcknowledgeAsync(HttpContext http, SilenceService service) =>
        ChangeAlertsAsync(http, service, hasNote: true, closes: false);

    private static Task<IResult> UnacknowledgeAsync(HttpContext http, SilenceService service) =>
        ChangeAlertsAsync(http, service, hasNote: false, closes: false);

    private static Task<IResult> CloseAsync(HttpContext http, SilenceService service) =>
        ChangeAlertsAsync(http, service, hasNote: true, closes: true);

    private static async Task<IResult> ChangeAlertsAsync(
        HttpContext http,
        SilenceService service,
        bool hasNote,
        bool closes
    )
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        string[] subjects = closes ? ["job", "node", "code"] : ["job", "node"];
        var (note, body) = await NoteBody.ReadAsync(http.Request, hasNote ? [.. subjects, "reason", "by"] : subjects);
        var rule = closes ? "or node or code is required, but only one" : "or node is required, but not both";
        if (subjects.Select(field => body[field]).OfType<string>().ToList() is not [var subject])
            throw RefusalException.ValidationFailed(new Problem("job", rule, "backup"));
        var isNode = body["job"] is null;
        var found = await service.AcknowledgeAsync(subject, isNode, hasNote ? note : null, http.RequestAborted, closes);
        return JsonReply.CreateList(found.Select(alert => alert.ToResponse()));
    }

    private static async Task<IResult> ListAsync(HttpContext http, SilenceService service) =>
        QueryReader.ValidateNoParameters(http.Request)
        ?? JsonReply.CreateList((await service.ListAsync(http.RequestAborted)).Select(silence => silence.ToResponse()));

    private static async Task<IResult> AddAsync(HttpContext http, SilenceService service)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        var request = SilenceDocument.Read(body.Root, out var problems);
        RefusalException.ThrowIfAny(problems);
        var silence = await service.AddAsync(request, http.RequestAborted);
        return JsonReply.Create(silence.ToResponse(), StatusCodes.Status201Created);
    }

    private static async Task<IResult> RemoveAsync(HttpContext http, string id, SilenceService service)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        return JsonReply.Create((await service.RemoveAsync(id, http.RequestAborted)).ToResponse());
    }
}
