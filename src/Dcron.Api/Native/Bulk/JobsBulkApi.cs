using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Jobs;
using Dcron.Contracts.Responses;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Dcron.Api.Native.Bulk;

/// <summary>Many jobs in one request: apply a whole file of them, and export all there are. Neither side holds all documents at once.</summary>
internal static class JobsBulkApi
{
    public const string LinesType = "application/x-ndjson";

    /// <summary>Bytes of a body; a hundred thousand jobs are some 30 MB.</summary>
    private const long MaxBytes = 1L << 30;

    private static readonly string[] LinesTypes = [LinesType, "application/ndjson", "application/jsonl"];

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/jobs:apply", ApplyAsync).Needs(Right.Edit)
            .Describe("applyJobs", """
                Puts many jobs in one request. They are put as they arrive, and each has a result of its own: one that is refused
                keeps no other from being put, and the status is 200 all the same, so look at `summary`. The document of each needs
                its `name`. Applying the same again changes nothing, which is also how a request is repeated that was not answered.

                While there is no scheduler the request waits up to 30 s for the next one. After 10,000 problems the rest is not read,
                and the answer is 400 `invalid-document`; what was applied before stands.
                """)
            .Takes(
                Parameter.OfText("owner", "Every job of the request gets the label `owner` with this value; a job of another owner, or of none, is refused.", "team-a"),
                Parameter.Flag("prune", "Deletes the owner's jobs that are not in the request, unless something in it was refused. Needs `owner`.", example: "false"),
                Parameter.Flag("dryRun", "Changes nothing, and tells what would become of each."),
                Parameter.Flag("paused", "Pauses every job of the request that is not paused yet, new ones before they can run."))
            .Body("NamedJob", many: true)
            .Body("NamedJob", LinesType)
            .Answers(200, "Applied");
        api.MapGet("/jobs:export", ExportAsync).Needs(Right.See)
            .Describe("exportJobs", """
                All jobs as documents, one a line, in order of name. What it gives can be applied as it is. `X-Dcron-Note` tells what
                is not in it: pauses, calendars, drained nodes.
                """)
            .Takes(
                Parameter.OfText("owner", "Only jobs with this value of the label `owner`.", "team-a"),
                Parameter.Flag("full", "Also the calendars, each as the member `calendar` of a line before the jobs, and `paused` in the documents of paused jobs. An earlier release refuses these lines."))
            .Answers(200, "ExportedLine", type: LinesType);
    }

    private static async Task<IResult> ApplyAsync(HttpContext http, CallerContext access, GuardedClient client, JobWarner warner, TimeProvider clock)
    {
        var query = new QueryReader(http.Request, "owner", "prune", "dryRun", "paused");
        var owner = OwnerOf(query);
        var (prune, dryRun, paused) = (query.Flag("prune"), query.Flag("dryRun"), query.Flag("paused"));
        if (prune && owner is null) query.Wrong("prune", "needs 'owner', which says whose jobs may be deleted", "true");
        if (query.Refusal is { } refusal) return refusal;
        if (RefuseType(http.Request, out var asLines) is { } badType) return badType;
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size) size.MaxRequestBodySize = MaxBytes;

        var apply = new JobsApply(access.Demand(Right.Edit), client, clock, owner, dryRun, paused);
        await apply.TakeAsync(JobDocuments.ReadAsync(http.Request.Body, asLines, http.RequestAborted), http.RequestAborted);
        if (prune) await apply.PruneAsync(http.RequestAborted);
        await apply.WarnAsync(warner, http.RequestAborted);
        var summary = AppliedJob.Words.ToDictionary(word => word, word => apply.Results.Count(applied => applied.Result == word));
        return JsonAnswer.Streamed(new AppliedResponse(dryRun, summary, [.. apply.Results.Select(ToResponse)], Next: null));
    }

    private static AppliedJobResponse ToResponse(AppliedJob applied) => new(
        applied.Item, applied.Job.Length > 0 ? applied.Job : null, applied.Calendar, applied.Result, applied.Unreached, applied.Warnings,
        applied.Problems.Select(problem => problem.ToString()).ToArray());

    private static async Task<IResult> ExportAsync(HttpContext http, IJobProjection projection, IDcronClient client, TimeProvider clock)
    {
        var query = new QueryReader(http.Request, "owner", "full");
        var (owner, full) = (OwnerOf(query), query.Flag("full"));
        if (query.Refusal is { } refusal) return refusal;
        var all = (await JobReads.AllAsync(http, projection, clock)).Jobs;
        return await JobsExport.MakeAsync(owner is { } label ? [.. all.Where(j => label.IsOn(j.Definition))] : all, full, client, http.RequestAborted);
    }

    private static JobLabel? OwnerOf(QueryReader query)
    {
        if (query.Text("owner") is not { } text) return null;
        var wrong = text.Length == 0 ? "is empty" : JobLabel.WrongValue(text);
        if (wrong is not null) query.Wrong("owner", wrong, "team-a");
        return new JobLabel(JobsApply.OwnerLabel, text);
    }

    private static ApiProblem? RefuseType(HttpRequest request, out bool asLines)
    {
        asLines = MediaTypeHeaderValue.TryParse(request.ContentType, out var type) && LinesTypes.Contains(type.MediaType.Value, StringComparer.OrdinalIgnoreCase);
        return asLines ? null : JsonBody.RefuseDeclared(request, LinesType);
    }
}
