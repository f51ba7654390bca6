using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

internal static class DeletedJobsApi
{
    private const string CursorScope = "deleted jobs";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs:deleted", ListAsync)
            .Needs(Right.See)
            .Describe(
                "listDeletedJobs",
                """
                Lists the jobs in the trash by name. A deleted job can be restored for `dcron.trash.max-age` (30 days by default). If a name was
                deleted more than once, only the last job is kept. Ephemeral jobs are not kept. If deleted definitions exceed 16 MiB in one partition,
                the oldest are purged early.
                """
            )
            .WithParameters(Parameter.Limit, Parameter.Cursor)
            .ReturnsList("DeletedJob");
        api.MapPost("/jobs/{name}/restore", RestoreAsync)
            .Needs(Right.Edit)
            .Describe(
                "restoreJob",
                """
                Restores a deleted job with its definition, its own pause, its last outcomes and its revisions. Due times that passed while it was
                deleted are not run. Rejected if another job has since been created with the same name.
                """
            )
            .Returns(200, "Job", "The job already exists.")
            .Returns(201, "Job")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, IDcronClient client)
    {
        var query = new QueryReader(http.Request, "limit", "cursor");
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        var position = query.GetCursorPosition(CursorScope);
        if (query.ValidationError is { } refusal)
            return refusal;

        JobId? after = position is null ? null : JobId.Parse(position);
        var page = await client.ListDeletedJobsAsync(after, limit, http.RequestAborted);
        var next = page.Next is null ? null : Cursor.Encode(CursorScope, page.Next);
        return JsonReply.CreateList(page.Items.Select(job => job.ToResponse()), next);
    }

    private static async Task<IResult> RestoreAsync(
        HttpContext http,
        string name,
        JobService jobs,
        IDcronClient client,
        JobWarningProvider warner
    )
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;

        return await jobs.RestoreAsync(job, http.RequestAborted) switch
        {
            JobReply.NotFound => new ApiProblem(
                ProblemKind.JobNotFound,
                $"Job '{job}' is not in the trash. GET /api/jobs:deleted lists the jobs that can be restored."
            ),
            JobReply.Changed => new ApiProblem(
                ProblemKind.Refused,
                $"Another job named '{job}' now exists. To replace it, get the deleted job's definition from GET /api/jobs:deleted and PUT it."
            )
            {
                Code = ProblemCodes.NameTaken,
            },
            var reply => await JobsApi.RespondWithJobAsync(http, client, warner, job, reply),
        };
    }
}
