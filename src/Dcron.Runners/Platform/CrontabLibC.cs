namespace Dcron.Runners.Platform;

/// <summary>The C library calls of the <c>crontab</c> command, on Linux. An <see cref="IOException"/> has the library's
/// message.</summary>
public static unsafe partial class CrontabLibC
{
    private const int EIntr = 4; // EINTR

    /// <summary>Opens a file without the runtime's shared <c>flock</c>, which any user who can read the file could
    /// block.</summary>
    /// <returns>Null if the file does not exist.</returns>
    public static SafeFileHandle? OpenUnlocked(string path)
    {
        const int closeOnExec = 0x80000;
        if (open(path, closeOnExec) is >= 0 and var handle)
            return new SafeFileHandle(handle, ownsHandle: true);
        return Marshal.GetLastPInvokeError() == LibC.ENoEnt
            ? null
            : throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Returns 0 at the end of the input.</summary>
    public static int Read(int handle, Span<byte> into)
    {
        while (true)
        {
            if (read(handle, into, into.Length) is >= 0 and var count)
                return (int)count;
            if (Marshal.GetLastPInvokeError() != EIntr)
                throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    /// <summary>Stops silently if the reader has gone, as in <c>crontab -l | head</c>.</summary>
    public static void Write(int handle, ReadOnlySpan<byte> bytes)
    {
        const int brokenPipe = 32; // EPIPE
        while (!bytes.IsEmpty)
        {
            if (write(handle, bytes, bytes.Length) is >= 0 and var count)
                bytes = bytes[(int)count..];
            else if (Marshal.GetLastPInvokeError() == brokenPipe)
                return;
            else if (Marshal.GetLastPInvokeError() != EIntr)
                throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    /// <summary>Returns null if the group does not exist.</summary>
    public static uint? FindGroupId(string name)
    {
        const int size = 64 * 1024,
            idOffset = 16; // gr_gid
        var entry = stackalloc byte[64];
        fixed (byte* buffer = new byte[size])
            return getgrnam_r(name, entry, buffer, size, out var found) == 0 && found != 0
                ? *(uint*)(entry + idOffset)
                : null;
    }

    /// <summary>Runs a shell command on this terminal. Ctrl-C meanwhile reaches only that command.</summary>
    /// <returns>Its wait status.</returns>
    [LibraryImport("libc", EntryPoint = "system", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int RunInForeground(string command);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(int handle, Span<byte> into, nint count);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint write(int handle, ReadOnlySpan<byte> bytes, nint count);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int getgrnam_r(string name, byte* entry, byte* buffer, nuint length, out nint found);
}
