using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;

namespace Dcron.Api.Native;

/// <summary>Lists a job's earlier definitions.</summary>
internal static class RevisionsApi
{
    public static void Map(IEndpointRouteBuilder api) =>
        api.MapGet("/jobs/{name}/revisions", ListAsync)
            .Needs(Right.See)
            .Describe(
                "listRevisions",
                """
                Lists earlier definitions of the job, newest first. The last five are kept, or fewer if they are large. Revisions that differ only in
                labels, owner or description are not kept. To roll back, PUT an earlier definition like any other change. Revisions are deleted and
                restored with the job.
                """
            )
            .ReturnsList("EarlierDefinition")
            .ReturnsProblems(ProblemKind.JobNotFound);

    private static async Task<IResult> ListAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (await client.ListEarlierDefinitionsAsync(job, http.RequestAborted) is not { } earlier)
            return ApiProblem.NotFound(job);
        return JsonReply.CreateList(earlier.Select(definition => definition.ToResponse()));
    }
}
