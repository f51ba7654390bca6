using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Changes;
using Dcron.Core.Changes;

namespace Dcron.Api.Native;

/// <summary>Endpoints that preview, apply and undo changes.</summary>
internal static class ChangesApi
{
    private static readonly Parameter DryRunParameter = Parameter.Flag(
        "dryRun",
        "Preview the effect on the next 24 hours without changing anything."
    );

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/changes", ApplyAsync)
            .Needs(Right.Operate)
            .Describe(
                "makeChange",
                """
                Makes a change that can be undone: edits, pauses, resumes, deletes or spreads many jobs, saves a calendar, or drains a node. Returns
                when the change is complete. The change continues if the client disconnects. A failure for one job does not affect the others, so
                check `state` and `refused`.
                """
            )
            .WithParameters(DryRunParameter)
            .WithBody("ChangeRequest")
            .Returns(200, "Forecast", "With `dryRun`.")
            .Returns(201, "MadeChange")
            .ReturnsProblems(
                ProblemKind.JobNotFound,
                ProblemKind.NodeNotFound,
                ProblemKind.ClusterRefused,
                ProblemKind.Refused
            );
        api.MapGet("/changes", ListAsync)
            .Needs(Right.Operate)
            .Describe(
                "listChanges",
                """
                Lists the cluster's recent changes, newest first. These were made through any interface, by callers with no more permissions than
                the current caller. Each lists at most 50 items in `refused` and `leftOut`.
                """
            )
            .ReturnsList("MadeChange");
        api.MapPost("/changes/{id}/undo", UndoAsync)
            .Needs(Right.Operate)
            .Describe(
                "undoChange",
                """
                Reverts a change, except for fields that have been modified since. Repeat the request to retry the remaining items. The `id` `latest`
                is the caller's newest change that is not fully undone.
                """
            )
            .WithParameters(DryRunParameter)
            .Returns(200, "Forecast", "With `dryRun`.")
            .Returns(201, "MadeChange")
            .ReturnsProblems(ProblemKind.ChangeNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, UndoService undo) =>
        QueryReader.ValidateNoParameters(http.Request)
        ?? JsonReply.CreateList(
            (await undo.ListAsync(ChangeHistory.MaxChanges, http.RequestAborted)).Select(change => change.ToResponse())
        );

    private static async Task<IResult> ApplyAsync(HttpContext http, ChangeService service, TimeProvider clock)
    {
        var query = new QueryReader(http.Request, "dryRun");
        var cancel = http.RequestAborted;
        var dryRun = query.GetFlag("dryRun");
        if (query.ValidationError is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        if (!ChangeRequest.TryRead(body.Root, clock.GetUtcNow(), out var request, out var problems))
            return ApiProblem.InvalidDocument(problems);

        var (proposal, spread) = await service.ProposeAsync(request, cancel);
        if (!dryRun)
            return await RespondWhenCompleteAsync(
                service.Start(proposal, request.RequestedBy, request.ExpectedFingerprint),
                cancel
            );
        var (foreseen, impacts) = await service.PreviewAsync(proposal, cancel);
        return JsonReply.Create(ChangeResponses.ToForecast(foreseen, impacts, spread, undoes: null));
    }

    private static async Task<IResult> UndoAsync(HttpContext http, string id, ChangeService service, UndoService undo)
    {
        var query = new QueryReader(http.Request, "dryRun");
        var dryRun = query.GetFlag("dryRun");
        if (query.ValidationError is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var cancel = http.RequestAborted;
        if (!dryRun)
            return await RespondWhenCompleteAsync(await undo.UndoAsync(id, cancel), cancel);
        var change = await undo.GetUndoableAsync(id, cancel);
        var (foreseen, impacts) = await service.PreviewAsync(await undo.ProposeUndoAsync(change, cancel), cancel);
        return JsonReply.Create(ChangeResponses.ToForecast(foreseen, impacts, spread: null, change));
    }

    private static async Task<IResult> RespondWhenCompleteAsync(RunningChange change, CancellationToken cancel) =>
        JsonReply.Create((await change.Completion.WaitAsync(cancel)).ToResponse(), StatusCodes.Status201Created);
}
