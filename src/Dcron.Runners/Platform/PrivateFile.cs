namespace Dcron.Runners.Platform;

/// <summary>Files and directories that only the node's account can access, plus SYSTEM and the administrators on
/// Windows.</summary>
public static class PrivateFile
{
    private const UnixFileMode OwnerOnlyMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <inheritdoc cref="AtomicFile"/>
    public static void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <inheritdoc cref="AtomicFile"/>
    public static void Write(string path, byte[] content)
    {
        var temporaryPath = path + ".new";
        using var file = Create(temporaryPath);
        file.Write(content);
        AtomicFile.Commit(file, temporaryPath, path);
    }

    /// <summary>Replaces any existing file.</summary>
    public static FileStream Create(string path)
    {
        File.Delete(path);
        return CreateNew(path);
    }

    /// <summary>Creates a private file before a library would create it with wider permissions. A failure is left for
    /// that library to report.</summary>
    public static void CreateIfMissing(string path)
    {
        try
        {
            // Never open the file if it exists, because closing it would release this process's locks on it.
            if (!File.Exists(path))
                CreateNew(path).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException) { }
    }

    /// <summary>An existing directory is left unchanged.</summary>
    public static void CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            PrivateAccess.CreateFolder(path);
        else
            Directory.CreateDirectory(path, OwnerOnlyMode | UnixFileMode.UserExecute);
    }

    private static FileStream CreateNew(string path) =>
        OperatingSystem.IsWindows()
            ? PrivateAccess.CreateFile(path)
            : new FileStream(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = OwnerOnlyMode,
                }
            );
}
