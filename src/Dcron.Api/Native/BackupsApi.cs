using Dcron.Actors.Backups;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Microsoft.AspNetCore.Http.Features;

namespace Dcron.Api.Native;

/// <summary>Backups, for administrators. To make one changes nothing, but hands out all values of all jobs: it is audited as a change is.</summary>
internal static class BackupsApi
{
    private const long MaxBytes = 1L << 30;

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapPost("/backup:create", CreateAsync).Needs(Right.Administer)
            .Describe("createBackup", """
                Jobs with their state, the trash, calendars, pauses, drained nodes, API tokens and open alerts, read while the cluster works.
                Not history, audit, settings or certificates.
                """)
            .Answers(200, "Backup")
            .Refuses(ProblemKind.ClusterRefused);
        api.MapPost("/backup:restore", RestoreAsync).Needs(Right.Administer)
            .Describe("restoreBackup", """
                Brings a backup of up to 1 GiB into a cluster without jobs, calendars and pauses, on any store. All of it is checked first. Until
                it is finished all jobs are paused; a request that was not answered is repeated, and goes on from there.
                """)
            .Takes(
                Parameter.Flag("catchUp", "What was due since the backup runs as each job's misfire policy says, though it may have run already.", "false"),
                Parameter.Flag("paused", "All jobs stay paused afterwards."),
                Parameter.Flag("dryRun", "Checks backup and cluster, and changes nothing."))
            .Body("Backup")
            .Answers(200, "BackupRestored")
            .Refuses(ProblemKind.ClusterRefused);
    }

    private static async Task<IResult> CreateAsync(HttpContext http, CallerContext access, IBackups backups)
    {
        if (QueryReader.RefuseAny(http.Request) is { } refusal) return refusal;
        var cancel = http.RequestAborted;
        return await access.ChangeAsync(Right.Administer, new Change("backup.create", "cluster"), () => OrProblemAsync(MakeAsync), cancel);

        async Task<IResult> MakeAsync() => Results.Json(await backups.CreateAsync(cancel), BackupFile.Json, JsonAnswer.ContentType);
    }

    private static async Task<IResult> RestoreAsync(HttpContext http, CallerContext access, IBackups backups)
    {
        var (query, cancel) = (new QueryReader(http.Request, "catchUp", "paused", "dryRun"), http.RequestAborted);
        var wish = new RestoreRequest(query.Flag("catchUp"), query.Flag("paused"), query.Flag("dryRun"));
        if ((query.Refusal ?? JsonBody.RefuseDeclared(http.Request, or: null)) is { } refusal) return refusal;
        return await OrProblemAsync(async () =>
        {
            var backup = await ReadAsync(http);
            if (wish.DryRun) return await TakeAsync(backup);
            var what = $"backup {backup.Sha256} of {Instants.Text(backup.CreatedAt)}{(wish.CatchUp ? "; catch up" : "")}{(wish.Paused ? "; paused" : "")}";
            var change = new Change("backup.restore", "cluster", what);
            return await access.ChangeAsync(Right.Administer, change, () => OrProblemAsync(() => TakeAsync(backup)), cancel);
        });

        async Task<IResult> TakeAsync(BackupFile backup)
        {
            var (held, notes) = await backups.RestoreAsync(backup, wish, cancel);
            var contents = new BackupContentsResponse(
                held.Jobs, held.DeletedJobs, held.Calendars, held.Pauses, held.DrainedNodes, held.Tokens, held.OpenAlerts);
            return JsonAnswer.Of(new BackupRestoredResponse(wish.DryRun, contents, notes));
        }
    }

    private static async Task<BackupFile> ReadAsync(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size) size.MaxRequestBodySize = MaxBytes;
        return await BackupFile.ReadAsync(http.Request.Body, http.RequestAborted);
    }

    private static async Task<IResult> OrProblemAsync(Func<Task<IResult>> act)
    {
        try
        {
            return await act();
        }
        catch (Exception e) when (e is BackupRefusedException or InvalidDataException)
        {
            return new ApiProblem(e is InvalidDataException ? ProblemKind.InvalidDocument : ProblemKind.ClusterRefused, e.Message);
        }
    }
}
