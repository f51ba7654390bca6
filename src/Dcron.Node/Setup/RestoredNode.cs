using Dcron.Actors;
using Dcron.Node.Configuration;

namespace Dcron.Node.Setup;

/// <summary>Marks a node's files as restored, so that they do not count as proof that a due time has not run.</summary>
internal static class RestoredNode
{
    /// <returns>The message for the operator.</returns>
    /// <exception cref="StartException">The node is running, or the directory or the options do not fit it.</exception>
    public static string Mark(NodeConfig config, RestoreOptions restore, DateTimeOffset now) =>
        config.Storage.IsScheduler ? MarkScheduler(config, restore, now) : MarkExecutor(config, restore);

    // The start ledger stays, because the scheduler does not repeat the attempts of the missing window.
    private static string MarkScheduler(NodeConfig config, RestoreOptions restore, DateTimeOffset now)
    {
        if (!restore.CatchUpMissedRuns)
            RestoredFiles.MarkCrontabState(config.CrontabStateFolder);
        restore.WriteRollbackNotice(config.Storage, now);
        return $"{restore.Description}\nStart {config.Name} before the other scheduler nodes.";
    }

    private static string MarkExecutor(NodeConfig config, RestoreOptions restore)
    {
        if (restore.StartPaused || restore.CatchUpMissedRuns)
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{config.Name} is not a scheduler node, so --paused and --catch-up do not apply. Remove them, or check --data-dir."
            );
        if (
            !Directory.Exists(config.DataDir)
            || Directory.GetFileSystemEntries(config.DataDir, $"{config.Name}.*") is []
        )
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{config.DataDir} has no files of the node {config.Name}. Check --data-dir and the node's name."
            );
        RestoredFiles.MarkCrontabState(config.CrontabStateFolder);
        if (config.ActorSettings.StartLedgerPath is { } ledger)
            RestoredFiles.DeleteStartLedger(ledger);
        return $"{config.Name} will not repeat work that may have run since its data directory was copied. "
            + "If the store was restored too, also run this command on a scheduler node.";
    }
}
