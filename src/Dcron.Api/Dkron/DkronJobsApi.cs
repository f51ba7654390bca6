using Dcron.Api.Http;
using Dcron.Application.Migration;

namespace Dcron.Api.Dkron;

internal static class DkronJobsApi
{
    /// <summary>Dkron responds after the run ends, and its clients then read the result. This wait covers short runs. A
    /// longer wait could make a client time out and start the job twice.</summary>
    private static readonly TimeSpan MaxWaitForRun = TimeSpan.FromMilliseconds(500);

    private static readonly string[] PostOrPatch = [HttpMethods.Post, HttpMethods.Patch];

    public static void Map(IEndpointRouteBuilder v1)
    {
        v1.MapGet("/jobs", ListAsync).Needs(Right.See);
        v1.MapMethods("/jobs", PostOrPatch, SaveAsync).Needs(Right.Edit);
        v1.MapGet("/jobs/{job}", ShowAsync).Needs(Right.See);
        // Dkron ignores the name in the path and uses the one in the body.
        v1.MapPut("/jobs/{job}", SaveAsync).Needs(Right.Edit);
        v1.MapDelete("/jobs/{job}", DeleteAsync).Needs(Right.Edit);
        v1.MapPost("/jobs/{job}", RunAsync).Needs(Right.Operate);
        v1.MapPost("/jobs/{job}/run", RunAsync).Needs(Right.Operate);
        v1.MapPost("/jobs/{job}/toggle", ToggleDisabledAsync).Needs(Right.Operate);
        v1.MapPost("/restore", RestoreAsync).Needs(Right.Edit);
    }

    private static async Task<IResult> ListAsync(HttpContext http, DkronJobService jobs)
    {
        var query = http.Request.Query;
        var views = await jobs.ListViewsAsync(http.RequestAborted);
        var (page, total) = DkronListQuery.IsUnfilteredInNameOrder(query)
            ? (DkronListQuery.GetPage(views, query).ConvertAll(jobs.ToDkronJob), views.Count)
            : DkronListQuery.Apply(views.Select(jobs.ToDkronJob), query);
        return DkronReply.List(page, DkronJobWriter.Write, total);
    }

    private static async Task<IResult> ShowAsync(HttpContext http, string job, DkronJobService jobs) =>
        ToReply(await jobs.FindAsync(job, http.RequestAborted));

    private static async Task<IResult> SaveAsync(HttpContext http, DkronJobService jobs, DkronSubmissions submissions)
    {
        if (submissions.IsPaused)
            return DkronReply.Text(StatusCodes.Status503ServiceUnavailable, "New job submissions are currently paused");
        DkronJob sent;
        try
        {
            using var body = await GoJson.ReadAsync(http.Request.Body, GoJson.MaxBytes, http.RequestAborted);
            sent = DkronJobReader.Read(body.RootElement);
        }
        catch (GoJsonException e)
        {
            return DkronReply.Text(StatusCodes.Status400BadRequest, $"Unable to parse payload: {e.Message}.");
        }

        var query = http.Request.Query;
        if (query.ContainsKey("dryrun"))
        {
            var (preview, differences) = await jobs.SaveAsync(sent, dryRun: true, http.RequestAborted);
            return DkronReply.Json(
                StatusCodes.Status200OK,
                json => DkronJobWriter.WriteSaveResponse(json, preview, sent),
                notes: differences
            );
        }

        var (job, notes) = await jobs.SaveAsync(sent, dryRun: false, http.RequestAborted);
        // The value is ignored: "runoncreate=false" also runs the job.
        if (query.ContainsKey("runoncreate"))
            notes = [.. notes, .. await RunOnCreateAsync(jobs, job.Name, http.RequestAborted)];
        return DkronReply.Json(
            StatusCodes.Status201Created,
            json => DkronJobWriter.WriteSaveResponse(json, job, sent),
            location: http.Request.PathBase + "/v1/jobs/" + Uri.EscapeDataString(job.Name),
            notes: notes
        );
    }

    private static async Task<IResult> DeleteAsync(HttpContext http, string job, DkronJobService jobs) =>
        ToReply(await jobs.DeleteAsync(job, http.RequestAborted));

    private static async Task<IResult> RunAsync(HttpContext http, string job, DkronJobService jobs) =>
        ToReply(
            await jobs.RunAsync(job, MaxWaitForRun, http.RequestAborted),
            http.Request.PathBase + http.Request.Path
        );

    private static async Task<IResult> ToggleDisabledAsync(HttpContext http, string job, DkronJobService jobs) =>
        ToReply(await jobs.ToggleEnabledAsync(job, http.RequestAborted), http.Request.PathBase + http.Request.Path);

    private static async Task<IResult> RestoreAsync(HttpContext http, DkronImporter importer)
    {
        if (await DkronRestore.ReadFormFileAsync(http.Request) is not { } file)
            return DkronReply.Empty(StatusCodes.Status404NotFound);
        try
        {
            var results = await DkronRestore.ImportBackupAsync(file, importer, http.RequestAborted);
            // Dkron returns the JSON array encoded as a JSON string.
            return DkronReply.Json(StatusCodes.Status200OK, json => json.WriteStringValue(results));
        }
        catch (Exception e) when (e is GoJsonException or DkronRefusal)
        {
            return DkronReply.Empty(StatusCodes.Status400BadRequest, e.Message);
        }
    }

    private static DkronReply ToReply(DkronJob? job, PathString? location = null)
    {
        if (job is null)
            return DkronReply.Empty(StatusCodes.Status404NotFound);
        var path = location?.ToUriComponent();
        return DkronReply.Json(StatusCodes.Status200OK, json => DkronJobWriter.Write(json, job), location: path);
    }

    // The job is already saved, so a failure to run it does not fail the request.
    private static async Task<string[]> RunOnCreateAsync(DkronJobService jobs, string name, CancellationToken cancel)
    {
        try
        {
            await jobs.RunAsync(name, maxWait: TimeSpan.Zero, cancel);
            return [];
        }
        catch (Exception e) when (e is DkronRefusal or SchedulerUnavailableException)
        {
            return [e.Message];
        }
    }
}
