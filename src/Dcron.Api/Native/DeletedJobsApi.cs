using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Application.Access;
using Dcron.Application.Jobs;
using Dcron.Contracts.Errors;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Api.Native;

/// <summary>Deleted jobs, and their way back.</summary>
internal static class DeletedJobsApi
{
    private const string List = "deleted jobs";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs:deleted", ListAsync).Needs(Right.See)
            .Describe("listDeletedJobs", """
                Jobs that lie in the trash and can be restored, by name. They do for `dcron.trash.max-age`, 30 days unless it is set. Of a name that
                was deleted more than once it is the last one. Ephemeral jobs are not kept, and where very many are deleted (over 16 MiB of
                definitions in one partition) the oldest go earlier.
                """)
            .Takes(Parameter.Limit, Parameter.Cursor)
            .AnswersList("DeletedJob");
        api.MapPost("/jobs/{name}/restore", RestoreAsync).Needs(Right.Edit)
            .Describe("restoreJob", """
                Brings a deleted job back: its definition, its own pause, its last outcomes and its revisions. Due times that passed meanwhile are not
                made up for. Refused where somebody has put another job of that name meanwhile.
                """)
            .Answers(200, "Job", "The job is there already.")
            .Answers(201, "Job")
            .Refuses(ProblemKind.JobNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> ListAsync(HttpContext http, IDcronClient client)
    {
        var query = new QueryReader(http.Request, "limit", "cursor");
        var limit = query.Number("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        var place = query.Place(List);
        if (query.Refusal is { } refusal) return refusal;

        var page = await client.ListDeletedAsync(place is null ? null : JobId.Of(place), limit, http.RequestAborted);
        return JsonAnswer.List(page.Items.Select(job => job.ToResponse()), page.Next is null ? null : Cursor.Write(List, page.Next));
    }

    private static async Task<IResult> RestoreAsync(HttpContext http, string name, JobService jobs, IDcronClient client, JobWarner warner)
    {
        if (PathNames.Refuse(http, name, out var job) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;

        return await jobs.RestoreAsync(job, http.RequestAborted) switch
        {
            JobReply.NotFound => new ApiProblem(
                ProblemKind.JobNotFound,
                $"No job '{job}' is in the trash; GET /api/jobs:deleted lists those that can be restored."),
            JobReply.Changed => new ApiProblem(
                ProblemKind.Refused, $"There is another job '{job}' by now. GET /api/jobs:deleted has the definition of the deleted one, which can be put in its place."),
            var reply => await JobsApi.AnswerAsync(http, client, warner, job, reply),
        };
    }
}
