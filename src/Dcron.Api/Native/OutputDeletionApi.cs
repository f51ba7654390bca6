using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Audit;

namespace Dcron.Api.Native;

internal static class OutputDeletionApi
{
    private const string DescriptionSuffix =
        "and the excerpts of it in alerts and pending notifications. The request is safe to repeat.";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapDelete("/executions/{id}/output", DeleteForExecutionAsync)
            .Needs(Right.Edit)
            .Describe("deleteExecutionOutput", $"Deletes an execution's recorded output, {DescriptionSuffix}")
            .Returns(200, "OutputDeleted")
            .ReturnsProblems(ProblemKind.ExecutionNotFound, ProblemKind.Refused);
        api.MapDelete("/jobs/{name}/output", DeleteForJobAsync)
            .Needs(Right.Edit)
            .Describe(
                "deleteJobOutput",
                $"Deletes the recorded output of all executions of a job, even a deleted one, {DescriptionSuffix}"
            )
            .Returns(200, "OutputDeleted")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.Refused);
        api.MapPost("/jobs/{name}/redact", RedactAsync)
            .Needs(Right.Edit)
            .Describe(
                "redactJob",
                "Deletes a job's earlier definitions, trash entry, run arguments and output. For an administrator, also their copies in the audit log."
            )
            .Returns(200, "JobRedacted")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> DeleteForExecutionAsync(HttpContext http, string id, IDcronClient client) =>
        PathNames.Validate(id, out ExecutionId execution)
        ?? await DeleteAsync(http, client, execution.Job, execution)
        ?? ApiProblem.NotFound(execution);

    private static async Task<IResult> DeleteForJobAsync(HttpContext http, string name, IDcronClient client) =>
        PathNames.Validate(name, out JobId job)
        ?? await DeleteAsync(http, client, job, execution: null)
        ?? ApiProblem.NotFound(job);

    private static async Task<IResult?> DeleteAsync(
        HttpContext http,
        IDcronClient client,
        JobId job,
        ExecutionId? execution
    )
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;
        if (await client.DeleteOutputAsync(job, execution, http.RequestAborted) is not { } deleted)
            return null;
        var running = deleted.StillRunningExecutions.Select(id => id.ToString());
        return JsonReply.Create(new OutputDeletedResponse(deleted.ExecutionCount, [.. running]));
    }

    private static async Task<IResult> RedactAsync(HttpContext http, string name, RedactionService redactions)
    {
        if (
            (
                PathNames.Validate(name, out JobId job)
                ?? QueryReader.ValidateNoParameters(http.Request)
                ?? (await StringFieldsBody.ReadAsync(http.Request)).Error
            ) is
            { } refusal
        )
            return refusal;
        if (await redactions.RedactAsync(job, http.RequestAborted) is not var (output, redacted, left))
            return ApiProblem.NotFound(job);
        return JsonReply.Create(
            new JobRedactedResponse(
                output.ExecutionCount,
                [.. output.StillRunningExecutions.Select(id => id.ToString())],
                redacted,
                left
            )
        );
    }
}
