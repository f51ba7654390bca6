using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Backups;

/// <summary>A backup file that only its owner can read. It is written under a temporary name, and renamed once it is
/// flushed to disk.</summary>
internal sealed class BackupTarget : IDisposable
{
    private readonly string path;
    private readonly bool overwrite;
    private readonly string tempPath;
    private readonly FileStream tempFileStream;

    /// <exception cref="Failure">The file already exists or cannot be created.</exception>
    public BackupTarget(string path, bool overwrite)
    {
        this.path = path;
        this.overwrite = overwrite;
        tempPath = $"{path}.{Guid.NewGuid():n}.part";
        if (path.Length == 0 || Directory.Exists(path))
            throw Failure.CreateUsageError($"'{path}' is not a file. Specify one, such as dcron-backup.json.");
        // Never replace a link, or a device or pipe (which have length 0), with a regular file.
        if (new FileInfo(path) is { Exists: true } and ({ Length: 0 } or { LinkTarget: not null }))
            throw Failure.CreateUsageError(
                $"{path} is empty, a link or a device, and will not be replaced. Specify another file, or '-' for standard output."
            );
        if (File.Exists(path) && !overwrite)
            throw Failure.CreateUsageError(
                $"{path} already exists. Specify another file, or use --force to overwrite it."
            );
        try
        {
            tempFileStream = OperatingSystem.IsWindows()
                ? CreateOnWindows(tempPath)
                : new FileStream(
                    tempPath,
                    new FileStreamOptions
                    {
                        Mode = FileMode.CreateNew,
                        Access = FileAccess.Write,
                        BufferSize = 0,
                        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                    }
                );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw CreateWriteFailure(e);
        }
    }

    /// <exception cref="Failure">The write failed. An existing file is left unchanged.</exception>
    public void Write(ReadOnlySpan<byte> backup)
    {
        try
        {
            tempFileStream.Write(backup);
            tempFileStream.Flush(flushToDisk: true);
            tempFileStream.Dispose();
            File.Move(tempPath, path, overwrite);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw CreateWriteFailure(e);
        }
    }

    public void Dispose()
    {
        tempFileStream.Dispose();
        File.Delete(tempPath);
    }

    [SupportedOSPlatform("windows")]
    private static FileStream CreateOnWindows(string path)
    {
        using var self = WindowsIdentity.GetCurrent();
        var rights = new FileSecurity();
        rights.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        const FileSystemRights access = FileSystemRights.FullControl;
        rights.AddAccessRule(new FileSystemAccessRule(self.User!, access, AccessControlType.Allow));
        var file = new FileInfo(path);
        return file.Create(FileMode.CreateNew, access, FileShare.None, bufferSize: 1, FileOptions.None, rights);
    }

    private Failure CreateWriteFailure(Exception e) =>
        Failure.CreateUsageError(
            $"{path} cannot be written: {e.Message.Replace(tempPath[path.Length..], "", StringComparison.Ordinal).TrimEnd('.')}."
        );
}
