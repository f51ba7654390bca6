using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>The flock that cron daemons use for mutual exclusion, and cron's <c>@reboot</c> marker. cron writes its pid
/// into the locked file. Dcron leaves it empty, which identifies the last holder and keeps cron's init script from
/// signaling the node.</summary>
internal sealed partial class CronLock(CrontabMachine machine, CronFlavor flavor) : IDisposable
{
    private const int EWouldBlock = 11; // EWOULDBLOCK
    private const int LockExclusiveNonBlocking = 2 | 4; // LOCK_EX | LOCK_NB

    private readonly string path = Path.Join(machine.RootDirectory, flavor.LockFile);
    private readonly string cronReturnsPath = Path.Join(machine.RootDirectory, CronHandoverFiles.CronReturns);
    private SafeFileHandle? lockHandle;
    private bool hasConsumedHandoverFiles;
    private bool cronHasRun;

    public bool IsHeld => lockHandle is not null;

    public bool IsCronRunning { get; private set; }

    /// <summary>Whether cron holds the lock, or this node has released it for cron.</summary>
    public bool IsLeftToCron { get; private set; }

    /// <inheritdoc cref="WatchedCrontabs.CronStoppedAt"/>
    public DateTimeOffset? CronStoppedAt { get; private set; }

    /// <summary>Whether cron held the lock or left its pid. A missing file proves nothing, because a reboot removes
    /// it too.</summary>
    public bool HasFoundCron { get; private set; }

    public string? LockError { get; private set; }

    public string? RebootMarkerError { get; private set; }

    public void Refresh()
    {
        try
        {
            if (!hasConsumedHandoverFiles)
                ConsumeHandoverFiles();
            if (File.Exists(cronReturnsPath))
            {
                Dispose();
                IsLeftToCron = true;
                LockError =
                    $"{cronReturnsPath}: cron is being restored, so Dcron does not run cron's own crontabs. To cancel that, delete this file";
                return;
            }

            // cron's init script deletes the file, and a lock on a deleted file has no effect.
            var present = FileStatus.ForPath(path);
            if (lockHandle is null || !FileStatus.ForHandle(lockHandle).IsSameFile(present))
                Acquire(isNew: present is null);
            // Clear cron's pid only after the caller has learned that cron ran, so that a crash cannot lose that fact.
            else if (!cronHasRun && present!.Size > 0)
                RandomAccess.SetLength(lockHandle, 0);
            IsCronRunning = IsLeftToCron = false;
            LockError = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Dispose();
            IsCronRunning = e.HResult == EWouldBlock;
            IsLeftToCron |= IsCronRunning;
            cronHasRun |= IsCronRunning;
            HasFoundCron |= IsCronRunning;
            CronStoppedAt = null;
            LockError = IsCronRunning
                ? $"{path}: a cron daemon is running (or another node holds its lock), so Dcron does not run cron's own crontabs. Stop and disable cron"
                : $"{path}: cannot take cron's lock, so Dcron does not run cron's own crontabs. Run the node as root, or watch other paths. {e.Message}";
        }
    }

    /// <summary>Whether the lock has passed to this node from a cron daemon or an unknown holder. Returns true only
    /// once per handover.</summary>
    public bool ReadAndResetCronHasRun()
    {
        if (!IsHeld || !cronHasRun)
            return false;
        cronHasRun = false;
        return true;
    }

    /// <summary>Returns true if this call created the marker, so <c>@reboot</c> lines are still due.</summary>
    public bool TryCreateRebootMarker()
    {
        var marker = Path.Join(machine.RootDirectory, flavor.RebootMarkerFile);
        try
        {
            // Check every flavor: the configured one may differ from the cron that ran at boot.
            if (CronFlavor.All.Any(any => Path.Exists(Path.Join(machine.RootDirectory, any.RebootMarkerFile))))
                return false;
            File.OpenHandle(marker, FileMode.CreateNew, FileAccess.Write).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            RebootMarkerError =
                $"{marker}: cannot create the file, so @reboot lines did not run. Fix this and restart the node. {e.Message}";
            return false;
        }
    }

    public void Dispose()
    {
        lockHandle?.Dispose();
        lockHandle = null;
    }

    private void ConsumeHandoverFiles()
    {
        hasConsumedHandoverFiles = true;
        string[] requests = [cronReturnsPath, Path.Join(machine.RootDirectory, CronHandoverFiles.Uninstalling)];
        foreach (var request in requests.Where(File.Exists))
            File.Delete(request);
        var stopped = new FileInfo(Path.Join(machine.RootDirectory, CronHandoverFiles.CronStopped));
        if (!stopped.Exists)
            return;
        // A newer lock file means that cron or a node has run since.
        if (File.GetLastWriteTimeUtc(path) <= stopped.LastWriteTimeUtc)
            CronStoppedAt = new DateTimeOffset(stopped.LastWriteTimeUtc);
        stopped.Delete();
    }

    private void Acquire(bool isNew)
    {
        Dispose();
        // The runtime opens the file close-on-exec, and locks it unless its file locking is disabled.
        lockHandle = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        if (flock((int)lockHandle.DangerousGetHandle(), LockExclusiveNonBlocking) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
        }

        var hasPid = RandomAccess.GetLength(lockHandle) > 0;
        cronHasRun |= isNew || hasPid;
        HasFoundCron |= hasPid;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int flock(int handle, int operation);
}
