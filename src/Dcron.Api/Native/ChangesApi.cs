using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Changes;
using Dcron.Contracts.Errors;
using Dcron.Core.Changes;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>Changes that are foreseen, made and undone by programs.</summary>
internal static class ChangesApi
{
    private static readonly Parameter DryRun = Parameter.Flag("dryRun", "Change nothing, and tell what it would do in the next 24 hours.");

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/changes", MakeAsync).Needs(Right.Operate)
            .Describe("makeChange", """
                Edits, pauses, resumes, deletes or spreads many jobs, saves a calendar or drains a node, so that it can be undone. It is
                answered when all is done, and goes on if the connection is lost. A job that refuses holds up no other: see `state` and `refused`.
                """)
            .Takes(DryRun)
            .Body("ChangeRequest")
            .Answers(200, "Forecast", "With `dryRun`.")
            .Answers(201, "MadeChange")
            .Refuses(ProblemKind.JobNotFound, ProblemKind.NodeNotFound, ProblemKind.ClusterRefused, ProblemKind.Refused);
        api.MapGet("/changes", List).Needs(Right.Operate)
            .Describe("listChanges", """
                The changes that this node can undo, the latest first. They are those made by `POST /api/changes` and in the web UI since it
                started, by callers who may do no more than this one.
                """)
            .AnswersList("MadeChange");
        api.MapPost("/changes/{id}/undo", UndoAsync).Needs(Right.Operate)
            .Describe("undoChange", "Takes a change back, but for what somebody has changed since. Asked again, it tries what was left.")
            .Takes(DryRun)
            .Answers(200, "Forecast", "With `dryRun`.")
            .Answers(201, "MadeChange")
            .Refuses(ProblemKind.ChangeNotFound);
    }

    private static IResult List(HttpContext http, ChangeService service) =>
        QueryReader.RefuseAny(http.Request) ?? JsonAnswer.List(service.Recent.Select(change => change.ToResponse()));

    private static async Task<IResult> MakeAsync(HttpContext http, ChangeService service, TimeProvider clock)
    {
        var (query, cancel) = (new QueryReader(http.Request, "dryRun"), http.RequestAborted);
        var isDry = query.Flag("dryRun");
        if (query.Refusal is { } refusal) return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Refusal is { } badBody) return badBody;
        if (!ChangeRequest.TryRead(body.Root, clock.GetUtcNow(), out var asked, out var problems)) return ApiProblem.InvalidDocument(problems);

        var (proposal, spread) = await service.ProposeAsync(asked, cancel);
        if (!isDry) return await EndAsync(service.Make(proposal, asked.By, asked.Fingerprint), cancel);
        var (foreseen, impacts) = await service.ForeseeAsync(proposal, cancel);
        return JsonAnswer.Of(ChangeResponses.Forecast(foreseen, impacts, spread, undoes: null));
    }

    private static async Task<IResult> UndoAsync(HttpContext http, string id, ChangeService service)
    {
        var query = new QueryReader(http.Request, "dryRun");
        var isDry = query.Flag("dryRun");
        if (query.Refusal is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        var change = service.Find(id);
        if (isDry)
        {
            var (foreseen, impacts) = await service.ForeseeAsync(change.Reverse, http.RequestAborted);
            return JsonAnswer.Of(ChangeResponses.Forecast(foreseen, impacts, spread: null, change));
        }

        await service.UndoAsync(change);
        return await EndAsync(change, http.RequestAborted);
    }

    private static async Task<IResult> EndAsync(MadeChange change, CancellationToken cancel)
    {
        await change.Latest.Ended.WaitAsync(cancel);
        return JsonAnswer.Of(change.ToResponse(), StatusCodes.Status201Created);
    }
}
