using Dcron.Actors;
using Dcron.Node.Configuration;

namespace Dcron.Node.Setup;

/// <summary>Marks a node's files as restored, so that they do not count as proof that a due time has not run.</summary>
internal static class RestoredNode
{
    /// <returns>The message for the operator.</returns>
    /// <exception cref="StartException">An executor is running, or the directory or the options do not fit the node.</exception>
    public static string Mark(NodeConfig config, RestoreOptions restore, DateTimeOffset now)
    {
        var files = new RestoredFiles(config.CrontabStateFolder, config.ActorSettings.StartLedgerPath);
        return config.Storage.IsScheduler
            ? MarkScheduler(config, files, restore, now)
            : MarkExecutor(config, files, restore);
    }

    // The start ledger stays, because the scheduler does not repeat the attempts of the missing window.
    private static string MarkScheduler(
        NodeConfig config,
        RestoredFiles files,
        RestoreOptions restore,
        DateTimeOffset now
    )
    {
        // A running node is not refused, because scripts may mark it and then restart it.
        restore.WriteRollbackNotice(config.Storage, now);
        if (files.AreInUse())
            return $"{config.Name} is running, so the mark protects and pauses nothing until its next start. Due times may already have run twice. "
                + "Stop it now, run this command again, and start it before the other scheduler nodes.";
        if (!restore.CatchUpMissedRuns)
            files.MarkCrontabState();
        // A node that is not also an executor holds no lock, so it may be running.
        return $"The mark applies from the next start of {config.Name}.\n{restore.Description}\n"
            + $"Start {config.Name} before the other scheduler nodes. If it is running, restart it now.";
    }

    private static string MarkExecutor(NodeConfig config, RestoredFiles files, RestoreOptions restore)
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
        if (files.AreInUse())
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{config.Name} is running, so nothing was changed. Stop it, and run this command again."
            );
        files.MarkCrontabState();
        files.DeleteStartLedger();
        return $"{config.Name} will not repeat work that may have run since its data directory was copied. "
            + "If the store was restored too, also run this command on a scheduler node.";
    }
}
