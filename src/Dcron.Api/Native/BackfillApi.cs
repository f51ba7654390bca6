using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

internal static class BackfillApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/jobs/{name}/backfill", BeginAsync)
            .Needs(Right.Operate)
            .Describe(
                "backfillJob",
                """
                Runs the due times of the current schedule from `from` through `to` that have no execution. Each runs as a separate execution with its
                original due time.

                The request is rejected if no due times are missing, a backfill of the job is in progress, or the job has no due times of its own
                (`@manually`, `@reboot`, `after`). It is also rejected if more than 1,000 due times are missing; the error then gives the latest time
                that one request can cover.
                """
            )
            .WithBody("BackfillRequest")
            .Returns(200, "BackfillPlan", "Dry run: nothing was changed.")
            .Returns(202, "Backfill")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.Refused);
        api.MapGet("/jobs/{name}/backfill", ShowAsync)
            .Needs(Right.See)
            .Describe(
                "showBackfill",
                "Returns the progress of the job's current backfill, or of its last one if none is in progress."
            )
            .Returns(200, "Backfill")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.BackfillNotFound);
        api.MapDelete("/jobs/{name}/backfill", CancelAsync)
            .Needs(Right.Operate)
            .Describe("cancelBackfill", "Cancels the backfill. No more executions start, and running ones continue.")
            .Returns(200, "Backfill")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.BackfillNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> BeginAsync(
        HttpContext http,
        string name,
        BackfillService backfills,
        IDcronClient client
    )
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        var request = BackfillRequest.Read(body.Root);
        if (request.Problems.Count > 0)
            return ApiProblem.InvalidDocument(request.Problems);

        var (from, to, maxParallel, dryRun, _) = request;
        var plan = await backfills.PlanAndStartAsync(job, from, to, maxParallel, dryRun, http.RequestAborted);
        return dryRun
            ? JsonReply.Create(plan.ToResponse())
            : await RespondWithBackfillAsync(http, client, job, StatusCodes.Status202Accepted, plan);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        var view = await client.FindJobAsync(job, http.RequestAborted);
        if (view is null)
            return ApiProblem.NotFound(job);
        return view.Backfill is { } backfill ? JsonReply.Create(backfill.ToResponse()) : CreateNotFoundProblem(job);
    }

    private static async Task<IResult> CancelAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        var reply = await client.SendAsync(new JobCommand.CancelBackfill(job), http.RequestAborted);
        return reply is JobReply.Accepted
            ? await RespondWithBackfillAsync(http, client, job, StatusCodes.Status200OK, plan: null)
            : JobsApi.ToProblemOrThrow(reply);
    }

    private static async Task<IResult> RespondWithBackfillAsync(
        HttpContext http,
        IDcronClient client,
        JobId job,
        int status,
        BackfillPlan? plan
    ) =>
        await client.FindJobAsync(job, http.RequestAborted) is { Backfill: { } backfill }
            ? JsonReply.Create(backfill.ToResponse(plan), status)
            : CreateNotFoundProblem(job);

    private static ApiProblem CreateNotFoundProblem(JobId job) =>
        new(ProblemKind.BackfillNotFound, $"No backfill found for job '{job}'.");
}
