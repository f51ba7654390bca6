using Dcron.Actors.Crontabs;
using Dcron.Actors.Executor.Starts;

namespace Dcron.Actors;

/// <summary>Keeps a node's next process from trusting files that were restored from a copy.</summary>
public sealed class RestoredFiles(string crontabFolder, string? startLedger)
{
    /// <summary>Whether the node is running. It has then read the files already, and would overwrite any mark.</summary>
    public bool AreInUse() =>
        IsLocked(LocalStore.GetLockPath(crontabFolder))
        || (startLedger is not null && IsLocked(StartLedger.GetLockPath(startLedger)));

    /// <summary>The per-node lines then skip whatever may have run since the copy was made.</summary>
    public void MarkCrontabState() => LocalStore.MarkOutdated(crontabFolder);

    /// <summary>The attempts of the earlier process are then in doubt, as after a reboot.</summary>
    public void DeleteStartLedger()
    {
        if (startLedger is not null)
            File.Delete(startLedger);
    }

    private static bool IsLocked(string path)
    {
        try
        {
            // Creates no lock file, because one that belongs to root would keep the node from starting.
            if (File.Exists(path))
                FallbackFolder.AcquireLock(path).Dispose();
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }
}
