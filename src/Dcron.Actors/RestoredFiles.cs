using Dcron.Actors.Crontabs;
using Dcron.Actors.Executor.Starts;

namespace Dcron.Actors;

/// <summary>Keeps a node's next process from trusting files that were restored from a copy. Each method throws a
/// <see cref="StartException"/> if the node is running, because it has then read the files already.</summary>
public static class RestoredFiles
{
    /// <summary>The per-node lines then skip whatever may have run since the copy was made.</summary>
    public static void MarkCrontabState(string folder)
    {
        using var held = Lock(LocalStore.GetLockPath(folder));
        LocalStore.MarkOutdated(folder);
    }

    /// <summary>The attempts of the earlier process are then in doubt, as after a reboot.</summary>
    public static void DeleteStartLedger(string path)
    {
        using var held = Lock(StartLedger.GetLockPath(path));
        File.Delete(path);
    }

    // Creates no lock file, because one that belongs to root would keep the node from starting.
    private static FileStream? Lock(string path)
    {
        try
        {
            return File.Exists(path) ? FallbackFolder.AcquireLock(path) : null;
        }
        catch (IOException e)
        {
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"Cannot lock {path}: {e.Message} If the node is running, stop it first.",
                e
            );
        }
    }
}
