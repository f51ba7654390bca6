using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Output;

/// <summary>A file that only its owner can read. It is written under a temporary name, and renamed once it is flushed
/// to disk.</summary>
internal sealed class PrivateOutputFile : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string path;
    private readonly string tempPath;
    private readonly FileStream tempFileStream;

    /// <exception cref="Failure">The file cannot be created.</exception>
    public PrivateOutputFile(string path)
    {
        this.path = path;
        tempPath = $"{path}.{Guid.NewGuid():n}.part";
        try
        {
            tempFileStream = OperatingSystem.IsWindows() ? CreateOnWindows(tempPath) : CreateOnUnix(tempPath);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw CreateWriteFailure(e);
        }
    }

    /// <exception cref="Failure">The write failed. An existing file is left unchanged.</exception>
    public void Write(ReadOnlySpan<byte> content, bool overwrite)
    {
        try
        {
            tempFileStream.Write(content);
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

    [UnsupportedOSPlatform("windows")]
    private static FileStream CreateOnUnix(string path) =>
        new(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                BufferSize = 0,
                UnixCreateMode = OwnerOnly,
            }
        );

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
