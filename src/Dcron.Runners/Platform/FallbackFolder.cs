using System.Security.Cryptography;

namespace Dcron.Runners.Platform;

/// <summary>
/// A private directory on a memory file system that replaces <paramref name="primaryFolder"/> while its disk is full or
/// read-only. It survives a node restart but not a reboot. It is created on demand and used only by the holder of the
/// directory's lock. Thread-safe.
/// </summary>
public sealed class FallbackFolder(string primaryFolder)
{
    private const string SharedMemoryPath = "/dev/shm";
    private const UnixFileMode OwnerOnlyMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly Lock Gate = new();

    private readonly string folderNamePrefix =
        $"dcron-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetFullPath(primaryFolder))), 0, 8)}-";
    private string? cachedPath;
    private bool hasSearched;

    /// <summary>The parent directory, which other users may be able to write to.</summary>
    public string ParentDirectory { get; init; } =
        Directory.Exists(SharedMemoryPath) ? SharedMemoryPath : Path.GetTempPath();

    /// <summary>Returns null if the directory has not been created since boot.</summary>
    public string? FindExistingPath()
    {
        lock (Gate)
        {
            if (!hasSearched || (cachedPath is not null && !IsPrivateToNode(cachedPath)))
            {
                cachedPath = SearchParentDirectory();
                hasSearched = true;
            }
            return cachedPath;
        }
    }

    /// <exception cref="IOException"/>
    public string GetOrCreatePath()
    {
        lock (Gate)
        {
            if ((cachedPath = FindExistingPath() ?? SearchParentDirectory()) is not null)
                return cachedPath;
            // Use a random name, because another user could create a directory with a predictable name first.
            var path = Path.Join(
                ParentDirectory,
                folderNamePrefix + RandomNumberGenerator.GetHexString(16, lowercase: true)
            );
            PrivateFile.CreateFolder(path);
            return cachedPath = path;
        }
    }

    /// <summary>Returns the path of a file's newest version: the original or its fallback copy.</summary>
    public string GetLatestPath(string path) =>
        FindCopyPath(path) is { } copy
        && File.Exists(copy)
        && File.GetLastWriteTimeUtc(copy) >= File.GetLastWriteTimeUtc(path)
            ? copy
            : path;

    /// <summary>Writes a file, or a fallback copy if that fails.</summary>
    /// <param name="write">Replaces the file at the given path.</param>
    /// <returns>The error that made the copy necessary, or null if the original was written.</returns>
    /// <exception cref="IOException">Neither could be written.</exception>
    public string? WriteWithFallback(string path, Action<string> write)
    {
        try
        {
            write(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            WriteCopy(path, write, e);
            return e.Message;
        }

        if (FindCopyPath(path) is { } copy)
            File.Delete(copy);
        return null;
    }

    /// <summary>Whether a file can be created in the directory, which is created if necessary.</summary>
    public static bool IsWritable(string directory)
    {
        try
        {
            PrivateFile.CreateFolder(directory);
            File.OpenHandle(
                    Path.Join(directory, "probe"),
                    FileMode.Create,
                    FileAccess.Write,
                    FileShare.ReadWrite,
                    FileOptions.DeleteOnClose
                )
                .Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Takes an exclusive lock on a file. An existing file need not be writable.</summary>
    /// <exception cref="IOException">Another process holds it, or it cannot be created.</exception>
    public static FileStream AcquireLock(string path)
    {
        try
        {
            PrivateFile.CreateIfMissing(path);
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && File.Exists(path))
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.None);
        }
    }

    private void WriteCopy(string path, Action<string> write, Exception cause)
    {
        try
        {
            write(Path.Join(GetOrCreatePath(), Path.GetFileName(path)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Delete any earlier fallback copy, so that it is not mistaken for the latest version.
            if (FindCopyPath(path) is { } copy)
                File.Delete(copy);
            throw new IOException(
                $"{cause.Message.TrimEnd('.')}. A copy in {ParentDirectory} failed too: {e.Message}",
                cause
            );
        }
    }

    private string? FindCopyPath(string path) =>
        FindExistingPath() is { } directory ? Path.Join(directory, Path.GetFileName(path)) : null;

    private string? SearchParentDirectory() =>
        Directory.Exists(ParentDirectory)
            ? Directory
                .EnumerateDirectories(
                    ParentDirectory,
                    folderNamePrefix + "*",
                    new EnumerationOptions { IgnoreInaccessible = true }
                )
                .FirstOrDefault(IsPrivateToNode)
            : null;

    private static bool IsPrivateToNode(string path) =>
        FileStatus.ForPath(path, followLinks: false) is { IsDirectory: true, Permissions: OwnerOnlyMode } status
        && status.OwnerUid == LibC.geteuid();
}
