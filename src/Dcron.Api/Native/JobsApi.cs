using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Core.Rules;

namespace Dcron.Api.Native;

/// <summary>Endpoints that define, show, delete, run, pause and resume jobs.</summary>
internal static class JobsApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/jobs", JobListApi.ListAsync)
            .Needs(Right.See)
            .Describe(
                "listJobs",
                """
                Lists the jobs that match all of the filters. The list comes from this node's read model, so it is available during a failover;
                `X-Dcron-Stale-Seconds` then gives the age of the data. Each page continues after the last job of the previous page, even if jobs were
                created or deleted in between.
                """
            )
            .WithParameters(JobListApi.Parameters)
            .Returns(200, "JobList");
        api.MapPut("/jobs/{name}", PutAsync)
            .Needs(Right.Edit)
            .Describe(
                "putJob",
                """
                Creates a job or replaces its whole definition. Returns once the change is stored durably; no later due time uses the old definition.
                An identical definition changes nothing: the revision stays the same and armed attempts are unaffected. A paused job stays paused.
                """
            )
            .WithParameters(Preconditions.IfMatchParameter, Preconditions.IfNoneMatchParameter)
            .WithBody("JobDocument")
            .Returns(200, "Job")
            .Returns(201, "Job", "The job was created.")
            .ReturnsProblems(ProblemKind.PreconditionFailed, ProblemKind.Refused, ProblemKind.JobNotFound);
        api.MapGet("/jobs/{name}", ShowAsync)
            .Needs(Right.See)
            .Describe(
                "showJob",
                """
                Returns the job document and its status. `ETag` identifies the definition. If the active scheduler does not respond within a second,
                the job comes from this node's read model, and `X-Dcron-Stale-Seconds` gives the age of the data.
                """
            )
            .WithParameters(Preconditions.IfNoneMatchParameterForGet)
            .Returns(200, "Job")
            .ReturnsNoBody(304, "The definition matches `If-None-Match`.")
            .ReturnsProblems(ProblemKind.JobNotFound);
        api.MapDelete("/jobs/{name}", DeleteAsync)
            .Needs(Right.Edit)
            .Describe(
                "deleteJob",
                "Moves the job to the trash (`jobs:deleted`). Running executions continue, and its history is kept until it is trimmed."
            )
            .WithParameters(Preconditions.IfMatchParameter)
            .Returns(200, "JobDeleted")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.PreconditionFailed);
        api.MapPost("/jobs/{name}/run", RunsApi.RunAsync)
            .Needs(Right.Operate)
            .Describe(
                "runJob",
                """
                Runs the job now, regardless of its schedule. `Location` points to the execution. Without `Idempotency-Key`, every request starts a
                new run, so after a 503 or no response, check the job's executions before retrying.
                """
            )
            .WithParameters(RunsApi.IdempotencyKeyParameter)
            .WithOptionalBody("RunRequest")
            .Returns(202, "RunStarted")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.Refused);
        api.MapPost("/jobs/{name}/pause", PauseAsync)
            .Needs(Right.Operate)
            .Describe(
                "pauseJob",
                """
                Pauses the job. Its due times are skipped, and the due-time accounting records the pause as the reason. Pausing a paused job replaces
                `reason`, `by` and `until`, but keeps the original start time.
                """
            )
            .WithOptionalBody("PauseRequest")
            .Returns(200, "Job")
            .ReturnsProblems(ProblemKind.JobNotFound);
        api.MapPost("/jobs/{name}/resume", ResumeAsync)
            .Needs(Right.Operate)
            .Describe(
                "resumeJob",
                """
                Resumes a paused job. The job's misfire policy applies to due times that passed during the pause. Rejected while a label pause or a
                cluster-wide pause covers the job; the error names that pause.
                """
            )
            .Returns(200, "Job")
            .ReturnsProblems(ProblemKind.JobNotFound, ProblemKind.Refused);
    }

    private static async Task<IResult> PutAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        JobWarningProvider warner
    )
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (Preconditions.ReadFromHeaders(http.Request, out var conditions) is { } badTag)
            return badTag;
        using var body = await JsonBody.ReadAsync(http.Request);
        if (body.Error is { } badBody)
            return badBody;
        if (!JobDocument.TryRead(body.Root, job, out var definition, out var problems))
            return ApiProblem.InvalidDocument(problems);

        Func<JobVersion?, JobCommand> put = expected => new JobCommand.Put(definition) { Expected = expected };
        var reply = await conditions.SendConditionalCommandAsync(client, job, put, http.RequestAborted);
        return await RespondWithJobAsync(http, client, warner, job, reply);
    }

    private static async Task<IResult> ShowAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        IJobProjection projection,
        JobWarningProvider warner,
        TimeProvider clock
    )
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (Preconditions.ReadFromHeaders(http.Request, out var conditions) is { } badTag)
            return badTag;
        conditions = conditions with { IfMatchTags = null };
        var (view, exact) = await JobReader.ReadOneAsync(http, job, client, projection, clock);
        if (view is null)
            return ApiProblem.NotFound(job);
        JobETag.SetHeader(http, view);
        if (!conditions.AreMetBy(JobETag.FromVersion(JobVersion.FromView(view))))
            return TypedResults.StatusCode(StatusCodes.Status304NotModified);
        var warnings = exact ? await warner.GetWarningsAsync(view.Definition, http.RequestAborted) : [];
        return JsonReply.Create(view.ToResponse(warnings));
    }

    private static async Task<IResult> DeleteAsync(HttpContext http, string name, IDcronClient client)
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (Preconditions.ReadFromHeaders(http.Request, out var conditions) is { } badTag)
            return badTag;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;

        // Read the dependent jobs first: they cannot be looked up after the deletion.
        var dependents = (await client.FindJobAsync(job, http.RequestAborted))?.Dependents ?? [];
        Func<JobVersion?, JobCommand> delete = expected => new JobCommand.Delete(job) { Expected = expected };
        var reply = await conditions.SendConditionalCommandAsync(client, job, delete, http.RequestAborted);
        if (reply is not JobReply.Accepted accepted)
            return ToProblemOrThrow(reply);
        var warning = MissingParentRules.GetDeletionWarning(job, dependents);
        var response = new JobDeletedResponse(job.Value, accepted.Unreached, warning is null ? [] : [warning]);
        return JsonReply.Create(response);
    }

    private static async Task<IResult> PauseAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        JobWarningProvider warner
    )
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        var (note, _) = await NoteBody.ReadAsync(http.Request, "reason", "by", "until");
        var pause = new JobCommand.Pause(job, note.Reason) { By = note.Author, Until = note.PauseExpiresAt };
        var reply = await client.SendAsync(pause, http.RequestAborted);
        return await RespondWithJobAsync(http, client, warner, job, reply);
    }

    private static async Task<IResult> ResumeAsync(
        HttpContext http,
        string name,
        IDcronClient client,
        JobWarningProvider warner
    )
    {
        if (PathNames.Validate(http, name, out var job) is { } refusal)
            return refusal;
        if (await StringFieldsBody.ReadAsync(http.Request) is { Error: { } badBody })
            return badBody;

        var reply = await client.SendAsync(new JobCommand.Resume(job), http.RequestAborted);
        return await RespondWithJobAsync(http, client, warner, job, reply);
    }

    internal static async Task<IResult> RespondWithJobAsync(
        HttpContext http,
        IDcronClient client,
        JobWarningProvider warner,
        JobId job,
        JobReply reply
    )
    {
        if (reply is not JobReply.Accepted accepted)
            return ToProblemOrThrow(reply);
        var view = await client.FindJobAsync(job, http.RequestAborted);
        if (view is null)
            return new ApiProblem(
                ProblemKind.JobNotFound,
                $"The change was applied, but job '{job}' has since been deleted."
            );

        JobETag.SetHeader(http, view);
        var warnings = await warner.GetWarningsAsync(view.Definition, http.RequestAborted);
        var created = accepted.Change == JobChange.Created;
        if (created)
            http.Response.Headers.Location = http.Request.PathBase + "/api/jobs/" + Uri.EscapeDataString(job.Value);
        var status = created ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        return JsonReply.Create(view.ToResponse(warnings, accepted), status);
    }

    internal static ApiProblem ToProblemOrThrow(JobReply reply) =>
        reply is JobReply.Changed changed
            ? JobETag.PreconditionFailed(changed)
            : throw RefusalException.FromReply(reply);
}
