using Dcron.Actors.Settings;
using Dcron.Core.Stores;

namespace Dcron.Storage.Options;

/// <summary>How the cluster resumes after its store was restored to an earlier state.</summary>
public sealed record RestoreOptions(bool CatchUpMissedRuns = false, bool StartPaused = false, bool Adopt = false)
{
    public string Description
    {
        get
        {
            var missedRuns = CatchUpMissedRuns
                ? "Due times missing from the restored store will follow each job's misfire policy, even if they already ran."
                : "At-most-once jobs will skip due times missing from the restored store. They may have run, so check before you use 'dcron job backfill'.";
            var resumption = StartPaused
                ? "All jobs stay paused until you run 'dcron cluster resume'."
                : "Jobs will run as soon as the node starts, unless you add --paused.";
            return $"{missedRuns} {resumption}";
        }
    }

    /// <summary>Takes effect when this node next becomes the active scheduler.</summary>
    /// <exception cref="StartException">This is not a scheduler node.</exception>
    public void WriteRollbackNotice(StorageOptions config, DateTimeOffset now)
    {
        if (
            !config.IsScheduler
            || !Directory.Exists(config.DataDir)
            || RollbackFile.ForNode(config.DataDir, config.NodeName) is not { } file
        )
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{config.DataDir} is not the data directory of a scheduler node. Check --data-dir."
            );
        file.Write(new RollbackNotice(now, CatchUpMissedRuns, StartPaused, Adopt));
    }
}
