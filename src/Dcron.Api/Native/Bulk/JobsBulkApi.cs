using Dcron.Api.Description;
using Dcron.Api.Http;
using Microsoft.Net.Http.Headers;

namespace Dcron.Api.Native.Bulk;

/// <summary>Endpoints that apply and export jobs in bulk. Documents are streamed in both directions.</summary>
internal static class JobsBulkApi
{
    public const string NdjsonMediaType = "application/x-ndjson";

    /// <summary>100,000 jobs take about 30 MB.</summary>
    private const long MaxApplyBodyBytes = 1L << 30;

    private static readonly string[] AcceptedNdjsonMediaTypes =
    [
        NdjsonMediaType,
        "application/ndjson",
        "application/jsonl",
    ];

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/jobs:apply", ApplyAsync)
            .Needs(Right.Edit)
            .Describe(
                "applyJobs",
                """
                Creates or updates many jobs in one request. Each document must have a `name`. Documents are applied as they arrive, and each has its
                own result. A rejected document does not affect the others and the status is still 200, so check `summary`. The request is idempotent,
                so it is safe to retry.

                If there is no active scheduler, the request waits up to 30 s for one. After 10,000 validation errors the rest of the body is not
                read, and the response is 400 `invalid-document`. Documents that were already applied are not rolled back.
                """
            )
            .WithParameters(
                Parameter.FreeText(
                    "owner",
                    "Sets the `owner` label of every job in the request. Existing jobs with a different owner, or with none, are rejected.",
                    "team-a"
                ),
                Parameter.Flag(
                    "prune",
                    "Delete the owner's jobs that are not in the request, unless a document was rejected. Requires `owner`.",
                    example: "false"
                ),
                Parameter.Flag("dryRun", "Report the result for each document without changing anything."),
                Parameter.Flag(
                    "paused",
                    "Pause every job in the request that is not already paused. New jobs are paused before they can run."
                )
            )
            .WithBody("NamedJob", many: true)
            .WithBody("NamedJob", NdjsonMediaType)
            .Returns(200, "Applied");
        api.MapGet("/jobs:export", ExportAsync)
            .Needs(Right.See)
            .Describe(
                "exportJobs",
                """
                Exports all jobs as documents, one per line, sorted by name. The output can be applied unchanged. `X-Dcron-Note` headers report what
                the export omits: pauses, calendars and drained nodes.
                """
            )
            .WithParameters(
                Parameter.FreeText("owner", "Filter by the value of the `owner` label.", "team-a"),
                Parameter.Flag(
                    "full",
                    "Also export calendars and pauses. Calendars come first, each on a line with a `calendar` field, and paused jobs have a "
                        + "`paused` field. Earlier releases reject these lines."
                )
            )
            .Returns(200, "ExportedLine", type: NdjsonMediaType);
    }

    private static async Task<IResult> ApplyAsync(
        HttpContext http,
        CallerContext access,
        GuardedClient client,
        JobWarningProvider warner,
        TimeProvider clock
    )
    {
        var query = new QueryReader(http.Request, "owner", "prune", "dryRun", "paused");
        var owner = ReadOwnerLabel(query);
        var prune = query.GetFlag("prune");
        var dryRun = query.GetFlag("dryRun");
        var paused = query.GetFlag("paused");
        if (prune && owner is null)
            query.AddError("prune", "requires 'owner', which selects the jobs that may be deleted", "true");
        if (query.ValidationError is { } refusal)
            return refusal;
        if (ValidateContentType(http.Request, out var asLines) is { } badType)
            return badType;
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = MaxApplyBodyBytes;

        var apply = new BulkJobApplier(access.RequirePermission(Right.Edit), client, clock, owner, dryRun, paused);
        var documents = JobDocuments.ReadAsync(http.Request.Body, asLines, http.RequestAborted);
        await apply.ApplyAsync(documents, http.RequestAborted);
        if (prune)
            await apply.PruneAsync(http.RequestAborted);
        await apply.AddWarningsAsync(warner, http.RequestAborted);
        var summary = AppliedJob.ResultNames.ToDictionary(
            word => word,
            word => apply.Results.Count(applied => applied.Result == word)
        );
        var response = new AppliedResponse(dryRun, summary, [.. apply.Results.Select(ToResponse)], Next: null);
        return JsonReply.CreateStreamed(response);
    }

    private static AppliedJobResponse ToResponse(AppliedJob applied) =>
        new(
            applied.ItemNumber,
            applied.JobName.Length > 0 ? applied.JobName : null,
            applied.CalendarName,
            applied.Result,
            applied.UnconfirmedNodes,
            applied.Warnings,
            applied.Problems.Select(problem => problem.ToString()).ToArray()
        );

    private static async Task<IResult> ExportAsync(
        HttpContext http,
        IJobProjection projection,
        IDcronClient client,
        TimeProvider clock
    )
    {
        var query = new QueryReader(http.Request, "owner", "full");
        var owner = ReadOwnerLabel(query);
        var full = query.GetFlag("full");
        if (query.ValidationError is { } refusal)
            return refusal;
        var all = (await JobReader.ReadAllAsync(http, projection, clock)).Jobs;
        IReadOnlyCollection<JobView> jobs = owner is { } label ? [.. all.Where(j => label.IsSetOn(j.Definition))] : all;
        return await JobsExport.CreateAsync(jobs, full, client, http.RequestAborted);
    }

    private static JobLabel? ReadOwnerLabel(QueryReader query)
    {
        if (query.GetText("owner") is not { } text)
            return null;
        var wrong = text.Length == 0 ? "is empty" : JobLabel.WhyInvalidValue(text);
        if (wrong is not null)
            query.AddError("owner", wrong, "team-a");
        return new JobLabel(BulkJobApplier.OwnerLabel, text);
    }

    private static ApiProblem? ValidateContentType(HttpRequest request, out bool asLines)
    {
        asLines =
            MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            && AcceptedNdjsonMediaTypes.Contains(type.MediaType.Value, StringComparer.OrdinalIgnoreCase);
        return asLines ? null : JsonBody.ValidateContentType(request, NdjsonMediaType);
    }
}
