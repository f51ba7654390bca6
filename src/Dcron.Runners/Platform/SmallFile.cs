namespace Dcron.Runners.Platform;

/// <summary>Reads a regular file of bounded size, and never waits for a pipe or a device.</summary>
public static partial class SmallFile
{
    private const int ENotDir = 20; // ENOTDIR

    // O_RDONLY | O_NONBLOCK | O_CLOEXEC
    private static readonly int ReadFlags = OperatingSystem.IsMacOS() ? 0x4 | 0x1000000 : 0x800 | 0x80000;

    /// <param name="check">Receives the real path, before the file is opened and again after, since a link may change
    /// in between.</param>
    /// <returns>Empty for anything but a regular file with content.</returns>
    /// <exception cref="InvalidDataException">The file is larger than <paramref name="maxBytes"/>.</exception>
    /// <exception cref="IOException"/>
    public static byte[] Read(string path, int maxBytes, Action<string>? check = null)
    {
        var real = RealPath.Resolve(path);
        check?.Invoke(real);
        // Do not open a file of length zero. It may be a pipe or a device, and opening those can have side effects.
        if (new FileInfo(real) is { Exists: true, Length: 0 })
            return [];
        if (Directory.Exists(real))
            throw new IOException($"'{path}' is a directory");

        using var handle = Open(real);
        if (GetRealPath(handle) is { } opened && opened != real)
            check?.Invoke(opened);
        using var stream = new FileStream(handle, FileAccess.Read, bufferSize: 0);
        var length = stream.CanSeek ? stream.Length : 0;
        if (length > maxBytes)
            throw new InvalidDataException($"{path} has more than {maxBytes / 1024} KiB");
        var bytes = new byte[length];
        return bytes[..stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
    }

    /// <summary>The real path of an open file, or null if the system does not provide it.</summary>
    public static string? GetRealPath(SafeFileHandle handle) =>
        OperatingSystem.IsLinux() ? new FileInfo($"/proc/self/fd/{handle.DangerousGetHandle()}").LinkTarget : null;

    internal static SafeFileHandle Open(string path)
    {
        if (OperatingSystem.IsWindows())
            return File.OpenHandle(path);
        // File.OpenHandle would block if the file had just been replaced by a named pipe.
        if (open(path, ReadFlags) is var descriptor and >= 0)
            return new SafeFileHandle(descriptor, ownsHandle: true);
        var error = Marshal.GetLastPInvokeError();
        var message = $"'{path}': {Marshal.GetPInvokeErrorMessage(error)}";
        throw error is LibC.ENoEnt or ENotDir ? new FileNotFoundException(message, path) : new IOException(message);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int open(string path, int flags);
}
