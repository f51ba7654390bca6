using Dcron.Storage.Copy;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Serilog.Core;

namespace Dcron.Storage;

/// <summary>Migrates a stopped node from SQLite to its configured store. The marker file next to the SQLite files is
/// the commit point: before it is written the node can start only on SQLite, and afterwards only on the new
/// store.</summary>
public sealed class StoreCopy(StorageOptions config, TextWriter output)
{
    private static readonly TimeSpan EtcdStartupTimeout = TimeSpan.FromMinutes(1);

    private readonly SqliteFolder sqliteFolder = new(config.DataDir);

    private string SourceDescription => $"{config.DataDir} of node {config.NodeName}";

    /// <exception cref="StartException">The migration failed. The message gives the remedy.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        CheckPreconditions();
        try
        {
            await using var journal = sqliteFolder.OpenExclusive();
            var withHistory = HistoryCopy.IsNeeded(config);
            if (withHistory)
                await HistoryCopy.PrepareAsync(config, cancel);
            await using var etcd = await StartEtcdAsync();
            if (etcd is not null)
                await WaitForEtcdAsync(etcd, cancel);
            foreach (var warning in await StoreCheck.CheckAccessAsync(config, cancel))
                output.WriteLine(warning);

            var targets = CopyTarget.ForStorage(config, withHistory);
            if (sqliteFolder.MigrationTarget is null)
            {
                await ClaimTargetsAsync(targets, cancel);
                await CopyAsync(journal, withHistory, cancel);
                sqliteFolder.MarkMigrated(targets[0].Location);
            }
            else if (sqliteFolder.MigrationTarget != targets[0].Location || await targets[0].IsEmptyAsync(cancel))
            {
                throw CreateStoreError(
                    $"This node was already migrated to {sqliteFolder.MigrationTarget}. To copy its old SQLite data again, delete {sqliteFolder.MigratedMarkerFile}."
                );
            }

            foreach (var target in targets.Reverse())
                await target.DeleteCopyMarkerAsync(CancellationToken.None);
            output.WriteLine($"{config.NodeName} was migrated to {sqliteFolder.MigrationTarget}.");
            output.WriteLine($"The original data remains in {config.DataDir} but is no longer used.");
        }
        catch (Exception e) when (IsStoreFailure(e))
        {
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{e.Message}\nThe copy is incomplete, and the SQLite data is intact. Fix the error and run the copy again.",
                e
            );
        }
    }

    private static bool IsStoreFailure(Exception e) =>
        e is StoreUnavailableException or EtcdException or DbException or TimeoutException or RecordRefusedException;

    private static StartException CreateStoreError(string message) => new(NodeExitCode.StoreUnavailable, message);

    private void CheckPreconditions()
    {
        if (!config.IsScheduler || config.SqlJournal is { IsSqlite: true })
        {
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"""
                These settings do not specify a target store. Give the node the scheduler role and one of the following, then run the copy again:
                  managed etcd    {ManagedEtcdKeys.EnabledKey} = on
                  external etcd   include "etcd.conf", and akka.persistence.etcd.endpoints
                  PostgreSQL      include "postgresql.conf", and dcron.postgresql.connection-string
                """
            );
        }

        if (!File.Exists(sqliteFolder.JournalFile))
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{sqliteFolder.JournalFile} does not exist or is not readable by this user. Specify the node's data directory with --data-dir."
            );
    }

    private async Task<ManagedEtcd?> StartEtcdAsync()
    {
        await StoreSetup.CreateIfMissingAsync(config);
        return await ManagedEtcd.StartAsync(config, Revocations.From(config), Logger.None, TimeProvider.System);
    }

    private async Task WaitForEtcdAsync(ManagedEtcd etcd, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(EtcdStartupTimeout, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        try
        {
            await etcd.RunWhenAvailableAsync(() => Task.FromResult(true), either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw CreateStoreError(
                $"Nothing was copied. {config.Etcd!.ManagedSettings!.KnownEtcdMembers.LatestReport?.Text} See the etcd log in {config.Etcd.ManagedSettings.Folder.LogFile}."
            );
        }
    }

    private async Task ClaimTargetsAsync(IReadOnlyList<CopyTarget> targets, CancellationToken cancel)
    {
        foreach (var target in targets)
        {
            var mark = await target.ReadCopyMarkerAsync(cancel);
            if (mark is null && !await target.IsEmptyAsync(cancel))
                throw CreateStoreError(
                    $"{target.Location} is not empty, and stores cannot be merged. {target.RemedyIfNotEmpty}, and run the copy before any node starts on it."
                );
            if (mark == SourceDescription)
                output.WriteLine($"An earlier copy to {target.Location} was incomplete; starting over.");
        }

        foreach (var target in targets)
        {
            await target.WriteCopyMarkerAsync(SourceDescription, cancel);
            if (await target.ReadCopyMarkerAsync(cancel) is var mark && mark != SourceDescription)
                throw CreateStoreError(
                    $"{target.Location} contains an incomplete copy of {mark}. {target.RemedyIfNotEmpty}."
                );
            // The node may have run since an earlier copy, so discard all of that copy's data.
            await target.ClearAsync(cancel);
        }
    }

    private async Task CopyAsync(SqliteConnection source, bool withHistory, CancellationToken cancel)
    {
        await using var journal = new JournalCopy(source, config);
        await using var history = withHistory ? new HistoryCopy(config) : null;
        await using var audit = File.Exists(Path.Combine(config.DataDir, "audit.db")) ? new AuditCopy(config) : null;
        ICopyPart?[] candidates = [journal, history, audit];
        var parts = candidates.OfType<ICopyPart>().ToList();
        foreach (var part in parts)
        {
            output.WriteLine($"Copying the {part.Name}");
            await part.CopyAsync(cancel);
        }

        foreach (var part in parts)
            output.WriteLine($"Verified the {part.Name}: {await part.VerifyAsync(cancel)}");
    }
}
