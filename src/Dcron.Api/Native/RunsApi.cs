using Dcron.Api.Http;
using Dcron.Application.RunReports;

namespace Dcron.Api.Native;

/// <summary>Endpoints that start manual runs, kill executions and mark them as succeeded.</summary>
internal static class RunsApi
{
    public const string IdempotencyKeyHeader = "Idempotency-Key";

    private const int MaxIdempotencyKeyLength = 255;

    public static readonly Parameter IdempotencyKeyParameter = Parameter.Header(
        IdempotencyKeyHeader,
        "A client-chosen key of 1 to 255 visible ASCII characters, such as a UUID. Repeating a request with the same key returns the same run, for 24 "
            + "hours and while it is among the job's last 100 runs. Reusing a key with a different body is rejected.",
        "4b1e6d1e-release-17"
    );

    public static async Task<IResult> RunAsync(HttpContext http, string name, JobService jobs)
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (ReadIdempotencyKey(http.Request, out var key) is { } badKey)
            return badKey;
        var (wanted, badBody) = await ReadRunRequestAsync(http.Request);
        if (badBody is not null)
            return badBody;

        var suffix = key is null ? RunSuffix.CreateForManualRun() : RunSuffix.FromIdempotencyKey(key);
        var run = new JobCommand.Run(job, suffix)
        {
            Force = wanted.IgnoresOverlapPolicy,
            Overrides = wanted.Overrides,
            InPlaceOf = wanted.ReplacedExecutionId,
            By = wanted.RequestedBy,
        };
        var send = () => jobs.RunAsync(run, http.RequestAborted);
        var advice =
            $"Job '{job}' may or may not have started, so retrying could run it twice. Check /api/jobs/{job}/executions first, "
            + $"and send the {IdempotencyKeyHeader} header ('dcron run --key') to make retries safe.";
        var reply = await (key is null ? SchedulerUnavailableException.SendNonIdempotentAsync(send, advice) : send());
        return reply is JobReply.RunAccepted accepted
            ? ToStartedReply(http, accepted.Execution)
            : JobsApi.ToProblemOrThrow(reply);
    }

    public static async Task<IResult> KillAsync(
        HttpContext http,
        string id,
        IDcronClient client,
        JobService jobs,
        IJobProjection projection
    )
    {
        if (PathNames.Validate(id, out ExecutionId execution) is { } badId)
            return badId;
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by");
        var reply = await jobs.KillAsync(execution, note, http.RequestAborted);
        return reply switch
        {
            JobReply.KillAccepted killed => ToKilledReply(killed, projection.Current),
            JobReply.NotFound => await ExplainNothingToKillAsync(http, client, execution),
            _ => JobsApi.ToProblemOrThrow(reply),
        };
    }

    public static async Task<IResult> MarkSucceededAsync(HttpContext http, string id, MarkService marks)
    {
        if (PathNames.Validate(id, out ExecutionId execution) is { } badId)
            return badId;
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;

        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by");
        return await marks.MarkSucceededAsync(execution, note, http.RequestAborted) is { } mark
            ? JsonReply.Create(new MarkedResponse(mark.DueTime.ToString(), mark.Execution.ToString(), mark.IsNew))
            : ApiProblem.NotFound(execution);
    }

    private static async Task<IResult> ExplainNothingToKillAsync(HttpContext http, IDcronClient client, ExecutionId id)
    {
        if (await client.FindExecutionAsync(id, http.RequestAborted) is not { } view)
            return ApiProblem.NotFound(id);
        var result = view.Outcome is { } outcome ? $", as {outcome}" : "";
        return new ApiProblem(ProblemKind.Refused, $"'{id}' has ended already{result}; there is nothing to kill.")
        {
            Code = ProblemCodes.ExecutionEnded,
        };
    }

    private static JsonReply ToKilledReply(JobReply.KillAccepted killed, JobReadModel jobs)
    {
        var awaited = jobs.GetOpenExecutions(killed.Execution.Job)
            .Where(open => open.Id == killed.Execution)
            .SelectMany(open => open.Attempts)
            .Where(attempt => attempt.NodeRestartDeadline is not null)
            .Select(attempt => attempt.Id.Node)
            .ToList();
        var response = new KilledResponse(killed.Execution.ToString(), [.. killed.Nodes])
        {
            Awaited = awaited.Count == 0 ? null : awaited,
        };
        return JsonReply.Create(response, StatusCodes.Status202Accepted);
    }

    private static async Task<(RunDocument Wanted, ApiProblem? Refusal)> ReadRunRequestAsync(HttpRequest request)
    {
        if (request.HttpContext.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
            return (RunDocument.Default, null);
        using var body = await JsonBody.ReadAsync(request);
        if (body.Error is { } refusal)
            return (RunDocument.Default, refusal);
        var read = RunDocument.Read(body.Root, out var problems);
        return (read, problems.Count > 0 ? ApiProblem.InvalidDocument(problems) : null);
    }

    private static ApiProblem? ReadIdempotencyKey(HttpRequest request, out string? key)
    {
        var values = request.Headers[IdempotencyKeyHeader];
        key = values.Count == 0 ? null : values.ToString();
        // The IETF draft for this header quotes the value, but most clients do not.
        if (key is ['"', .. var inner, '"'])
            key = inner;
        if (key is null)
            return null;
        var isValid = key.Length is > 0 and <= MaxIdempotencyKeyLength && key.All(c => c is >= ' ' and <= '~');
        if (values.Count == 1 && isValid)
            return null;
        return new ApiProblem(
            ProblemKind.BadRequest,
            $"The {IdempotencyKeyHeader} header must appear once and contain 1 to {MaxIdempotencyKeyLength} visible ASCII characters, such as a UUID."
        );
    }

    private static JsonReply ToStartedReply(HttpContext http, ExecutionId execution)
    {
        var id = execution.ToString();
        http.Response.Headers.Location = http.Request.PathBase + "/api/executions/" + Uri.EscapeDataString(id);
        return JsonReply.Create(new RunStartedResponse(id), StatusCodes.Status202Accepted);
    }
}
