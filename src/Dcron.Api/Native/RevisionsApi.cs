using Dcron.Actors.Client;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Contracts.Errors;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>What jobs were defined as before.</summary>
internal static class RevisionsApi
{
    public static void Map(IEndpointRouteBuilder api) =>
        api.MapGet("/jobs/{name}/revisions", ListAsync).Needs(Right.See)
            .Describe("listRevisions", """
                Earlier definitions of the job, the latest first. There are the last five, or fewer where they are large, without
                those that differed in labels, owner or description alone. To put one of them again is a change like any other. They
                go with the job when it is deleted, and come back with it.
                """)
            .AnswersList("EarlierDefinition")
            .Refuses(ProblemKind.JobNotFound);

    private static async Task<IResult> ListAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Refuse(http, name, out var job) is { } refusal) return refusal;
        if (await client.ListEarlierAsync(job, http.RequestAborted) is not { } earlier) return ApiProblem.NotFound(job);
        return JsonAnswer.List(earlier.Select(definition => definition.ToResponse()));
    }
}
