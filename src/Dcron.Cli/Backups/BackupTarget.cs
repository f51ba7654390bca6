using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Backups;

/// <summary>A backup file that only its owner can read. It is written under a temporary name, and renamed once it is flushed to disk.</summary>
internal sealed class BackupTarget : IDisposable
{
    private readonly string path;
    private readonly bool replaces;
    private readonly string beside;
    private readonly FileStream file;

    /// <exception cref="Failure">The file already exists or cannot be created.</exception>
    public BackupTarget(string path, bool replaces)
    {
        (this.path, this.replaces, beside) = (path, replaces, $"{path}.{Guid.NewGuid():n}.part");
        if (path.Length == 0 || Directory.Exists(path)) throw Failure.WrongCall($"'{path}' is not a file. Specify one, such as dcron-backup.json.");
        // Never replace a link, or a device or pipe (which have length 0), with a regular file.
        if (new FileInfo(path) is { Exists: true } and ({ Length: 0 } or { LinkTarget: not null }))
            throw Failure.WrongCall($"{path} is empty, a link or a device, and will not be replaced. Specify another file, or '-' for standard output.");
        if (File.Exists(path) && !replaces) throw Failure.WrongCall($"{path} already exists. Specify another file, or use --force to overwrite it.");
        try
        {
            file = OperatingSystem.IsWindows() ? CreateOnWindows(beside) : new FileStream(beside, new FileStreamOptions
            {
                Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(e);
        }
    }

    /// <exception cref="Failure">The write failed. An existing file is left unchanged.</exception>
    public void Write(ReadOnlySpan<byte> backup)
    {
        try
        {
            file.Write(backup);
            file.Flush(flushToDisk: true);
            file.Dispose();
            File.Move(beside, path, replaces);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(e);
        }
    }

    public void Dispose()
    {
        file.Dispose();
        File.Delete(beside);
    }

    [SupportedOSPlatform("windows")]
    private static FileStream CreateOnWindows(string path)
    {
        using var self = WindowsIdentity.GetCurrent();
        var rights = new FileSecurity();
        rights.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        rights.AddAccessRule(new FileSystemAccessRule(self.User!, FileSystemRights.FullControl, AccessControlType.Allow));
        return new FileInfo(path).Create(FileMode.CreateNew, FileSystemRights.FullControl, FileShare.None, bufferSize: 1, FileOptions.None, rights);
    }

    private Failure Unwritable(Exception e) =>
        Failure.WrongCall($"{path} cannot be written: {e.Message.Replace(beside[path.Length..], "", StringComparison.Ordinal).TrimEnd('.')}.");
}
