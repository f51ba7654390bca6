using Dcron.Actors.Settings;

namespace Dcron.Storage.Options;

/// <summary>How the cluster resumes after its store was restored to an earlier state.</summary>
public sealed record RestoreOptions(bool CatchUp = false, bool Paused = false)
{
    public string Description =>
        (CatchUp
            ? "Due times that the restored store has no record of run by each job's misfire policy, even if they ran before."
            : "At-most-once jobs skip the due times that the restored store has no record of; 'dcron job backfill' runs them.")
        + (Paused ? " All jobs stay paused until 'dcron cluster resume'." : " Jobs run as soon as the node starts; --paused prevents that.");

    /// <summary>Takes effect when this node next becomes the active scheduler.</summary>
    /// <exception cref="StartException">The node never does.</exception>
    public void Record(StorageOptions config, DateTimeOffset now)
    {
        if (!config.IsScheduler || !Directory.Exists(config.DataDir) || RollbackFile.Of(config.DataDir, config.Name) is not { } file)
            throw new StartException(NodeExitCode.Configuration, $"{config.DataDir} is not the data folder of a scheduler node. Check --data-dir.");
        file.Write(new RollbackNotice(now, CatchUp, Paused));
    }
}
