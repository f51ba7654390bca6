using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Api.Native;

/// <summary>Pauses of every job with a label, and of all jobs.</summary>
internal static class PausesApi
{
    private const int LongestLabel = 1200;

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/pauses", ListAsync).Needs(Right.See)
            .Describe("listPauses", "The pauses of all jobs with a label, and that of all jobs.")
            .AnswersList("Pause");
        api.MapPost("/pauses", PauseAsync).Needs(Right.Operate)
            .Describe("pauseJobs", """
                Pauses every job with a label, also those that get it later. There is one pause for each label: another request for it
                replaces `reason`, `by` and `until`. A job goes on when neither such a pause nor one of its own is left.
                """)
            .Body("PauseOfLabel")
            .Answers(200, "Pause")
            .Answers(201, "Pause", "The pause is new.");
        api.MapDelete("/pauses/{id}", LiftAsync).Needs(Right.Operate)
            .Describe("liftPause", "Lifts a pause and resumes what it held.")
            .Answers(200, "Pause")
            .Refuses(ProblemKind.PauseNotFound);
        api.MapPost("/cluster/pause", PauseAllAsync).Needs(Right.EditAll)
            .Describe("pauseCluster", "Pauses all jobs. In the list of pauses it is `all`.")
            .MayHaveBody("PauseRequest")
            .Answers(200, "Pause")
            .Answers(201, "Pause", "The pause is new.");
        api.MapPost("/cluster/resume", ResumeAllAsync).Needs(Right.EditAll)
            .Describe("resumeCluster", "Lifts the pause of all jobs.")
            .Answers(200, "Resumed");
    }

    private static async Task<IResult> ListAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        return JsonAnswer.List((await client.ListPausesAsync(http.RequestAborted)).Select(rule => rule.ToResponse()));
    }

    private static async Task<IResult> PauseAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var (note, body) = await NoteBody.ReadAsync(http.Request, "reason", "by", "until", "label");
        if (body["label"] is not { } text)
            return ApiProblem.InvalidDocument([new Problem("label", "is missing; all jobs are paused by POST /api/cluster/pause", "pool=db")]);
        RefusalException.ThrowIfAny(OperatorNote.LineProblems("label", text, LongestLabel, "pool=db"));
        if (!JobLabel.TryParse(text, out var label)) return ApiProblem.InvalidDocument([new Problem("label", "must be name=value", "pool=db")]);
        return Answer(await client.PauseJobsAsync(new SetPause(label, note.Reason, note.By, note.Until), http.RequestAborted));
    }

    private static async Task<IResult> PauseAllAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by", "until");
        return Answer(await client.PauseJobsAsync(new SetPause(null, note.Reason, note.By, note.Until), http.RequestAborted));
    }

    private static async Task<IResult> LiftAsync(HttpContext http, string id, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        var answer = await client.LiftPauseAsync(id, http.RequestAborted);
        return answer.Rule is null ? new ApiProblem(ProblemKind.PauseNotFound, $"There is no pause '{Excerpt.Of(id)}'; GET /api/pauses lists those there are.")
            : Answer(answer);
    }

    // Like the resume of a job, it may be repeated.
    private static async Task<IResult> ResumeAllAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        var answer = await client.LiftPauseAsync(PauseRule.AllJobs, http.RequestAborted);
        return answer.Rule is not null ? Answer(answer) : JsonAnswer.Of(new NotPaused());
    }

    private static JsonAnswer Answer(PauseAnswer answer) => JsonAnswer.Of(
        answer.Rule!.ToResponse() with { Change = answer.Change.Word(), Unreached = answer.Unreached },
        answer.Change == JobChange.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK);
}
