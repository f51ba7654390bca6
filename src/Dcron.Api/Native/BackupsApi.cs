using Dcron.Actors.Backups;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Backups;
using Microsoft.AspNetCore.Http.Features;

namespace Dcron.Api.Native;

internal static class BackupsApi
{
    private const long MaxRestoreBodyBytes = 1L << 30;

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/backup:create", CreateAsync)
            .Needs(Right.Administer)
            .Describe(
                "createBackup",
                """
                Creates an online backup of jobs and their state, the trash, calendars, pauses, drained nodes, API tokens and firing alerts. It
                includes managed notification channels, but not their encryption keys, the history, the audit log, settings or certificates.
                """
            )
            .Returns(200, "Backup")
            .ReturnsProblems(ProblemKind.ClusterRefused);
        api.MapPost("/backup:restore", RestoreAsync)
            .Needs(Right.Administer)
            .Describe(
                "restoreBackup",
                """
                Restores a backup of up to 1 GiB into a cluster that has no jobs, calendars or pauses, on any storage backend. The whole backup is
                validated first. All jobs are paused until the restore finishes. If you get no response, repeat the request to resume the restore.
                """
            )
            .WithParameters(
                Parameter.Flag(
                    "catchUp",
                    "Apply each job's misfire policy to the due times since the backup. They may already have run.",
                    "false"
                ),
                Parameter.Flag("paused", "Leave all jobs paused after the restore."),
                Parameter.Flag("dryRun", "Validate the backup and the cluster without changing anything.")
            )
            .WithBody("Backup")
            .Returns(200, "BackupRestored")
            .ReturnsProblems(ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> CreateAsync(HttpContext http, BackupService backups) =>
        QueryReader.ValidateNoParameters(http.Request)
        ?? Results.Json(await backups.CreateAsync(http.RequestAborted), BackupFile.JsonOptions, JsonReply.ContentType);

    private static async Task<IResult> RestoreAsync(HttpContext http, BackupService backups)
    {
        var query = new QueryReader(http.Request, "catchUp", "paused", "dryRun");
        var cancel = http.RequestAborted;
        var request = new RestoreRequest(query.GetFlag("catchUp"), query.GetFlag("paused"), query.GetFlag("dryRun"));
        if ((query.ValidationError ?? JsonBody.ValidateContentType(http.Request, or: null)) is { } refusal)
            return refusal;
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = MaxRestoreBodyBytes;
        var (counts, notes) = await backups.RestoreAsync(http.Request.Body, request, cancel);
        var contents = new BackupContentsResponse(
            counts.Jobs,
            counts.DeletedJobs,
            counts.Calendars,
            counts.Pauses,
            counts.DrainedNodes,
            counts.Tokens,
            counts.OpenAlerts
        )
        {
            Channels = counts.Channels > 0 ? counts.Channels : null,
        };
        return JsonReply.Create(new BackupRestoredResponse(request.DryRun, contents, notes));
    }
}
