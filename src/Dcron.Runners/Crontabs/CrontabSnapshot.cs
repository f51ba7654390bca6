using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>A crontab as it was on disk at one moment.</summary>
/// <param name="EntryStatus">The directory entry, which may be a symbolic link, or null if it does not exist.</param>
/// <param name="TargetStatus">The opened file, or null if it does not exist.</param>
/// <param name="Content">Empty unless it is a regular file within the size limit.</param>
internal sealed record CrontabSnapshot(FileStatus? EntryStatus, FileStatus? TargetStatus, byte[] Content)
{
    /// <summary>Whether the file is missing, empty or ends mid-line, as during a rewrite.</summary>
    public bool LooksPartiallyWritten =>
        TargetStatus is null or { IsRegular: true, Size: <= WatchedFile.MaxFileBytes }
        && Content is not [.., (byte)'\n'];

    /// <summary>Returns null if the file changed while it was being read.</summary>
    /// <exception cref="IOException"/>
    public static CrontabSnapshot? Capture(string path)
    {
        var (entry, target) = StatEntryAndTarget(path);
        // Open only a regular file within the size limit, because opening a device can have side effects.
        if (target is not { IsRegular: true, Size: <= WatchedFile.MaxFileBytes })
            return new(entry, target, []);

        using var handle = SmallFile.Open(path);
        if (FileStatus.ForHandle(handle) != target)
            return null;
        using var stream = new FileStream(handle, FileAccess.Read, bufferSize: 0);
        var content = new byte[target.Size];
        var isWhole = stream.ReadAtLeast(content, content.Length, throwOnEndOfStream: false) == content.Length;
        return
            isWhole && FileStatus.ForHandle(handle) == target && FileStatus.ForPath(path, followLinks: false) == entry
            ? new(entry, target, content)
            : null;
    }

    /// <exception cref="IOException"/>
    public bool IsCurrent(string path) => StatEntryAndTarget(path) == (EntryStatus, TargetStatus);

    /// <summary>Returns why the file must not run under cron's rules, or null if it may run.</summary>
    /// <param name="account">The uid of a spool file's user.</param>
    /// <param name="isReadByCronDaemon">Other paths have Debian's rules in every flavor.</param>
    public string? WhyNotRunnable(WatchedFile file, uint? account, bool isReadByCronDaemon, CrontabMachine machine)
    {
        if (EntryStatus is null || TargetStatus is null)
            return "it is a broken symbolic link; repair or remove it";
        if (!TargetStatus.IsRegular)
            return "it is not a regular file";
        if (TargetStatus.Size > WatchedFile.MaxFileBytes)
            return $"it is larger than {WatchedFile.MaxFileBytes / 1024} KiB";
        if (file.IsStandalone)
            return null;
        if (TargetStatus.OwnerUid != account && !machine.CountsAsRoot(TargetStatus.OwnerUid))
            return $"wrong file owner; run chown {file.OwnerAccount ?? "root"} on it";

        if (file.Flavor.HasCronieFileRules && isReadByCronDaemon)
        {
            const UnixFileMode optional = UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
            if ((TargetStatus.Permissions & ~optional) != UnixFileMode.UserRead)
                return $"cronie ignores a file of mode {Convert.ToString((int)TargetStatus.Permissions, 8)}; "
                    + $"run chmod {(file.OwnerAccount is null ? "644" : "600")} on it";
            if (file.OwnerAccount is null)
                return null;
        }
        else if (file.OwnerAccount is null)
        {
            if (!machine.CountsAsRoot(EntryStatus.OwnerUid))
                return "wrong symbolic link owner; run chown -h root on it";
            if ((TargetStatus.Permissions & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) != UnixFileMode.None)
                return "insecure mode (writable by group or others); run chmod go-w on it";
        }
        else
        {
            if (EntryStatus.IsLink)
                return "a user's crontab cannot be a symbolic link; install it with the crontab command";
            if (TargetStatus.Permissions != (UnixFileMode.UserRead | UnixFileMode.UserWrite))
                return "insecure mode; run chmod 600 on it";
        }

        return TargetStatus.HardLinkCount > 1 ? "it has more than one hard link; replace it with a copy" : null;
    }

    private static (FileStatus? Entry, FileStatus? Target) StatEntryAndTarget(string path)
    {
        var entry = FileStatus.ForPath(path, followLinks: false);
        return (entry, entry is { IsLink: true } ? FileStatus.ForPath(path) : entry);
    }
}
