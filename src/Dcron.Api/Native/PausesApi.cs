using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Contracts.Errors;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Native;

/// <summary>Pauses of every job with a label, and of all jobs.</summary>
internal static class PausesApi
{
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
        return new JsonList<PauseRule>(await client.ListPausesAsync(http.RequestAborted), next: null, ViewJsonPauses.Write);
    }

    private static async Task<IResult> PauseAsync(HttpContext http, IDcronClient client, TimeProvider clock)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var body = await PauseBody.ReadAsync(http.Request, clock, "label");
        if (body.Refusal is { } badBody) return badBody;
        if (body.Label is null) return ApiProblem.InvalidDocument([new Problem("label", "is missing; all jobs are paused by POST /api/cluster/pause", "pool=db")]);
        if (!JobLabel.TryParse(body.Label, out var label)) return ApiProblem.InvalidDocument([new Problem("label", "must be name=value", "pool=db")]);
        return Answer(await client.PauseJobsAsync(new SetPause(label, body.Reason, body.By, body.Until), http.RequestAborted));
    }

    private static async Task<IResult> PauseAllAsync(HttpContext http, IDcronClient client, TimeProvider clock)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var body = await PauseBody.ReadAsync(http.Request, clock);
        if (body.Refusal is { } badBody) return badBody;
        return Answer(await client.PauseJobsAsync(new SetPause(null, body.Reason, body.By, body.Until), http.RequestAborted));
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
        return answer.Rule is not null ? Answer(answer) : new JsonAnswer(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteString("change"u8, "none");
            json.WriteEndObject();
        });
    }

    private static JsonAnswer Answer(PauseAnswer answer) => new(
        answer.Change == JobChange.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK,
        json => ViewJsonPauses.Write(json, answer.Rule!, answer.Change, answer.Unreached));
}
