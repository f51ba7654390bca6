using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.RunReports;
using Dcron.Core.Findings;

namespace Dcron.Api.Native;

/// <summary>What is failing now, and what a rerun would repeat.</summary>
internal static class RepairApi
{
    private static readonly Parameter Target = Parameter.FreeText(
        "of",
        "An execution ID, or a job name for its latest failure.",
        "backup"
    ) with
    {
        IsRequired = true,
    };

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/causes", ListCausesAsync)
            .Needs(Right.See)
            .Describe("listCauses", "Lists the failing jobs grouped by cause, with the greatest impact first.")
            .ReturnsList("Cause");
        api.MapGet("/rerun-preview", PreviewAsync)
            .Needs(Right.See)
            .Describe("previewRerun", "Returns the due time to pass to `night:rerun`, or why there is none.")
            .WithParameters(Target)
            .Returns(200, "RerunPreview");
    }

    private static async Task<IResult> ListCausesAsync(
        HttpContext http,
        IJobProjection projection,
        JobWarningProvider warner,
        TimeProvider clock
    )
    {
        if (QueryReader.ValidateNoParameters(http.Request) is { } refusal)
            return refusal;
        var jobs = await JobReader.ReadAllAsync(http, projection, clock);
        var health = JobsHealth.Evaluate(jobs.Jobs, await warner.ReadBlockersAsync(http.RequestAborted));
        return JsonReply.CreateList(ProblemGroup.GroupByCause(health.FailingJobs).Select(ToResponse));
    }

    private static async Task<IResult> PreviewAsync(HttpContext http, RerunService reruns)
    {
        var query = new QueryReader(http.Request, "of");
        var text = query.GetText("of");
        ExecutionId? execution = ExecutionId.TryParse(text, out var id) ? id : null;
        if (!JobId.TryParse(execution?.Job.Value ?? text, out var job))
            query.AddError("of", "must be a job name or an execution ID", Target.Example);
        if (query.ValidationError is { } refusal)
            return refusal;
        var preview = await reruns.PreviewAsync(job, execution, http.RequestAborted);
        return JsonReply.Create(
            new RerunPreviewResponse(job.Value, preview.DueTime?.ToString(), preview.RejectionReason, preview.Warnings)
        );
    }

    private static CauseResponse ToResponse(ProblemGroup group)
    {
        var jobs = group.Jobs.OrderBy(one => one.Job.Definition.Name.Value, StringComparer.Ordinal).ToList();
        return new(
            jobs[0].StatusText,
            jobs[0].Finding.Cause,
            jobs[0].Finding.Remedy,
            jobs[0].Job.Definition.Runbook,
            [.. jobs.Select(one => one.Job.Definition.Name.Value)],
            [.. group.BlockedDependents.Select(job => job.Definition.Name.Value)]
        );
    }
}
