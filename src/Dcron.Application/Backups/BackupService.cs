using Dcron.Actors.Backups;
using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.Backups;

/// <summary>Creates and restores backups. Creating one changes nothing, but it is audited because it exposes every
/// job's secret values.</summary>
public sealed class BackupService(CallerContext access, IBackups backups)
{
    public Task<BackupFile> CreateAsync(CancellationToken cancel)
    {
        var change = new Change("backup.create", "cluster");
        var create = () => backups.CreateAsync(cancel);
        return TranslateErrorsAsync(() => access.RunAuthorizedChangeAsync(Right.Administer, change, create, cancel));
    }

    public Task<Restored> RestoreAsync(Stream file, RestoreRequest request, CancellationToken cancel) =>
        TranslateErrorsAsync(async () =>
        {
            var backup = await BackupFile.ReadAsync(file, cancel);
            var what =
                $"backup {backup.Sha256} of {Instants.Format(backup.CreatedAt)}{(request.CatchUpMissedRuns ? "; catch up" : "")}{(request.KeepJobsPaused ? "; paused" : "")}";
            return await (request.DryRun ? access.CopyWithoutAuditing() : access).RunAuthorizedChangeAsync(
                Right.Administer,
                new Change("backup.restore", "cluster", what),
                () => backups.RestoreAsync(backup, request, cancel),
                cancel
            );
        });

    private static async Task<T> TranslateErrorsAsync<T>(Func<Task<T>> act)
    {
        try
        {
            return await act();
        }
        catch (Exception e) when (e is BackupRefusedException or InvalidDataException)
        {
            var kind = e is InvalidDataException ? ProblemKind.InvalidDocument : ProblemKind.ClusterRefused;
            throw new RefusalException(kind, e.Message);
        }
    }
}
