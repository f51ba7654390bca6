using Dcron.Actors.Client;
using Dcron.Api.Authentication;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

internal static class OutputDeletionApi
{
    private const string Copies = "and the excerpts of it in alerts and pending notifications. The request is safe to repeat.";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapDelete("/executions/{id}/output", OfExecutionAsync).Needs(Right.Edit)
            .Describe("deleteExecutionOutput", $"Deletes an execution's recorded output, {Copies}")
            .Answers(200, "OutputDeleted")
            .Refuses(ProblemKind.ExecutionNotFound, ProblemKind.Refused);
        api.MapDelete("/jobs/{name}/output", OfJobAsync).Needs(Right.Edit)
            .Describe("deleteJobOutput", $"Deletes the recorded output of all executions of a job, even a deleted one, {Copies}")
            .Answers(200, "OutputDeleted")
            .Refuses(ProblemKind.JobNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> OfExecutionAsync(HttpContext http, string id, IDcronClient client) =>
        PathNames.Refuse(id, out ExecutionId execution) ?? await DeleteAsync(http, client, execution.Job, execution) ?? ApiProblem.NotFound(execution);

    private static async Task<IResult> OfJobAsync(HttpContext http, string name, IDcronClient client) =>
        PathNames.Refuse(name, out JobId job) ?? await DeleteAsync(http, client, job, execution: null) ?? ApiProblem.NotFound(job);

    private static async Task<IResult?> DeleteAsync(HttpContext http, IDcronClient client, JobId job, ExecutionId? execution)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        if (await TextMembers.ReadAsync(http.Request) is { Refusal: { } badBody }) return badBody;
        return await client.DeleteOutputAsync(job, execution, http.RequestAborted) is { } deleted
            ? JsonAnswer.Of(new OutputDeletedResponse(deleted.Executions, [.. deleted.Running.Select(id => id.ToString())]))
            : null;
    }
}
