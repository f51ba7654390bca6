using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Endpoints for label pauses and the cluster-wide pause.</summary>
internal static class PausesApi
{
    private const int MaxLabelLength = 1200;

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/pauses", ListAsync)
            .Needs(Right.See)
            .Describe("listPauses", "Lists label pauses and the cluster-wide pause.")
            .ReturnsList("Pause");
        api.MapPost("/pauses", PauseByLabelAsync)
            .Needs(Right.Operate)
            .Describe(
                "pauseJobs",
                """
                Pauses every job with a label, including jobs that get the label later. There is one pause per label; another request for the same
                label replaces `reason`, `by` and `until`. A job resumes when no pause covers it, including its own.
                """
            )
            .WithBody("PauseOfLabel")
            .Returns(200, "Pause")
            .Returns(201, "Pause", "The pause was created.")
            .ReturnsProblems(ProblemKind.Refused);
        api.MapDelete("/pauses/{id}", RemovePauseAsync)
            .Needs(Right.Operate)
            .Describe("liftPause", "Removes a pause and resumes the jobs that it covered.")
            .Returns(200, "Pause")
            .ReturnsProblems(ProblemKind.PauseNotFound);
        api.MapPost("/cluster/pause", PauseAllAsync)
            .Needs(Right.EditAll)
            .Describe("pauseCluster", "Pauses all jobs. This cluster-wide pause has the id `all`.")
            .WithOptionalBody("PauseRequest")
            .Returns(200, "Pause")
            .Returns(201, "Pause", "The pause was created.");
        api.MapPost("/cluster/resume", ResumeAllAsync)
            .Needs(Right.EditAll)
            .Describe("resumeCluster", "Removes the cluster-wide pause.")
            .Returns(200, "Resumed");
    }

    private static async Task<IResult> ListAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var rules = await client.ListPausesAsync(http.RequestAborted);
        return JsonReply.CreateList(rules.Select(rule => rule.ToResponse()));
    }

    private static async Task<IResult> PauseByLabelAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var (note, body) = await NoteBody.ReadAsync(http.Request, "reason", "by", "until", "label");
        if (body["label"] is not { } text)
            return ApiProblem.InvalidDocument([
                new Problem("label", "is missing; to pause all jobs, use POST /api/cluster/pause", "pool=db"),
            ]);
        RefusalException.ThrowIfAny(OperatorNote.ValidateLine("label", text, MaxLabelLength, "pool=db"));
        if (!JobLabel.TryParse(text, out var label))
            return ApiProblem.InvalidDocument([new Problem("label", "must be name=value", "pool=db")]);
        var pause = new SetPause(label, note.Reason, note.Author, note.PauseExpiresAt);
        return ToReply(await client.PauseJobsAsync(pause, http.RequestAborted));
    }

    private static async Task<IResult> PauseAllAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by", "until");
        var pause = new SetPause(null, note.Reason, note.Author, note.PauseExpiresAt);
        return ToReply(await client.PauseJobsAsync(pause, http.RequestAborted));
    }

    private static async Task<IResult> RemovePauseAsync(HttpContext http, string id, IDcronClient client)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var answer = await client.RemovePauseAsync(id, http.RequestAborted);
        if (answer.Rule is not null)
            return ToReply(answer);
        var detail =
            $"Pause '{Excerpt.TruncateForErrorMessage(id)}' not found. GET /api/pauses lists the current pauses.";
        return new ApiProblem(ProblemKind.PauseNotFound, detail);
    }

    // Resuming is idempotent: as with a single job, it succeeds even if nothing is paused.
    private static async Task<IResult> ResumeAllAsync(HttpContext http, IDcronClient client)
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var answer = await client.RemovePauseAsync(PauseRule.AllJobsRuleId, http.RequestAborted);
        return answer.Rule is not null ? ToReply(answer) : JsonReply.Create(new NotPaused());
    }

    private static JsonReply ToReply(PauseAnswer answer) =>
        JsonReply.Create(
            answer.Rule!.ToResponse() with
            {
                Change = answer.Change.ToApiName(),
                Unreached = answer.Unreached,
            },
            answer.Change == JobChange.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK
        );
}
