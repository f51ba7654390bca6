namespace Dcron.Runners.Platform;

/// <summary>Replaces a file so that it is never partly written, even after a power failure.</summary>
public static class AtomicFile
{
    /// <summary>Flushes and closes a complete temporary file, and renames it to <paramref name="path"/>.</summary>
    public static void Commit(FileStream temporary, string temporaryPath, string path)
    {
        temporary.Flush(flushToDisk: true);
        temporary.Dispose();
        File.Move(temporaryPath, path, overwrite: true);
        if (!OperatingSystem.IsLinux())
            return;

        // Flush the directory too, because a power failure could otherwise undo the rename.
        using var folder = LibC.OpenFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        RandomAccess.FlushToDisk(folder);
    }
}
