namespace Dcron.Runners.Platform;

/// <summary>C library calls for process management. Constants here are valid on 64-bit Linux and macOS. Those that
/// differ are in <see cref="Unix"/>.</summary>
public static unsafe partial class LibC
{
    public const int SigKill = 9;
    public const int SigTerm = 15;
    public const int SigXCpu = 24;

    public const int EPerm = 1,
        ENoEnt = 2,
        E2Big = 7,
        ENoExec = 8,
        ENoMem = 12,
        EAcces = 13,
        ENFile = 23,
        EMFile = 24;

    public const int ExecuteAccess = 1; // X_OK

    /// <summary>Returns the free pages of glibc's heap to the system. Other C libraries have no such call.</summary>
    public static void TrimNativeHeap()
    {
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var trim))
            _ = ((delegate* unmanaged<nuint, int>)trim)(0);
    }

    [LibraryImport("libc")]
    public static partial uint geteuid();

    [LibraryImport("libc")]
    internal static partial int getrlimit(int resource, ulong* limits);

    [LibraryImport("libc")]
    public static partial uint getegid();

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socketpair(int family, int type, int protocol, int* ends);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int access(string path, int mode);

    [LibraryImport("libc")]
    public static partial int kill(int pid, int signal);

    [LibraryImport("libc")]
    public static partial int getsid(int pid);

    [LibraryImport("libc")]
    public static partial int fchown(int handle, uint user, uint group);

    [LibraryImport("libc")]
    public static partial int wait4(int pid, out int status, int options, out Rusage used);

    [LibraryImport("libc")]
    public static partial int getrusage(int who, out Rusage used);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc")]
    public static partial nint read(int handle, Span<byte> into, nint count);

    [LibraryImport("libc")]
    private static partial int close(int handle);

    [LibraryImport("libc")]
    private static partial int dup2(int from, int to);

    [LibraryImport("libc")]
    public static partial int isatty(int handle);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int prctl(int option, string name, nint unused1, nint unused2, nint unused3);

    [LibraryImport("libc")]
    private static partial int poll(int* handles, nuint count, int timeout);

    [LibraryImport("libc")]
    private static partial int waitid(int idType, uint id, Span<byte> info, int options);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int getpwnam_r(string name, byte* entry, byte* buffer, nuint length, out nint found);

    [LibraryImport("libc")]
    public static partial int getpwuid_r(uint uid, byte* entry, byte* buffer, nuint length, out nint found);

    [LibraryImport("libc")]
    public static partial int posix_spawn(
        out int pid,
        byte* path,
        byte* actions,
        byte* attributes,
        byte** arguments,
        byte** environment
    );

    [LibraryImport("libc")]
    public static partial int posix_spawn_file_actions_init(byte* actions);

    [LibraryImport("libc")]
    public static partial int posix_spawn_file_actions_destroy(byte* actions);

    [LibraryImport("libc")]
    public static partial int posix_spawn_file_actions_adddup2(byte* actions, int from, int to);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int posix_spawn_file_actions_addopen(
        byte* actions,
        int to,
        string path,
        int flags,
        uint mode
    );

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int posix_spawn_file_actions_addchdir_np(byte* actions, string path);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_init(byte* attributes);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setflags(byte* attributes, short flags);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setsigdefault(byte* attributes, byte* signals);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setsigmask(byte* attributes, byte* signals);

    public const int NoHang = 1; // WNOHANG

    private const int LinuxCloseOnExec = 0x80000;

    /// <summary>Linux only. The main thread's name is also the process name.</summary>
    public static void SetThreadName(string name)
    {
        const int setName = 15; // PR_SET_NAME
        _ = prctl(setName, name, 0, 0, 0);
    }

    /// <summary>Opens a directory, which the runtime cannot do. Linux only.</summary>
    /// <exception cref="IOException"/>
    public static SafeFileHandle OpenFolder(string path) =>
        open(path, LinuxCloseOnExec) is >= 0 and var handle
            ? new SafeFileHandle(handle, ownsHandle: true)
            : throw new IOException($"cannot open {path}");

    /// <summary>Linux only.</summary>
    /// <exception cref="CannotStartException"/>
    public static (SafeSocketHandle, SafeFileHandle) SocketPair()
    {
        const int unix = 1,
            stream = 1;
        var ends = stackalloc int[2];
        if (socketpair(unix, stream | LinuxCloseOnExec, 0, ends) != 0)
            throw new CannotStartException(
                $"the node could not create a socket pair: {Marshal.GetLastPInvokeErrorMessage()}"
            );
        return (new SafeSocketHandle(ends[0], ownsHandle: true), new SafeFileHandle(ends[1], ownsHandle: true));
    }

    /// <summary>Redirects a descriptor to /dev/null, which closes its file but keeps its number in use.</summary>
    public static void RedirectToNull(int handle)
    {
        using var nothing = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        _ = dup2((int)nothing.DangerousGetHandle(), handle);
    }

    /// <summary>Reads the start of a /proc file. Returns an empty span if the file is missing, which is too common for
    /// an exception.</summary>
    public static ReadOnlySpan<byte> ReadProcFile(string path, Span<byte> into)
    {
        var handle = open(path, LinuxCloseOnExec);
        if (handle < 0)
            return [];
        var count = (int)read(handle, into, into.Length);
        _ = close(handle);
        return into[..Math.Max(0, count)];
    }

    /// <summary>Whether all writers have closed the pipe, so that reads never block.</summary>
    public static bool HasNoWriter(int pipe)
    {
        const int hungUp = 0x10 << 16; // POLLHUP in revents
        var asked = stackalloc int[] { pipe, 0 };
        return poll(asked, 1, 0) == 1 && (asked[1] & hungUp) != 0;
    }

    /// <summary>Whether the pipe has data or is at its end, so that the next read does not block.</summary>
    public static bool IsReadable(int pipe)
    {
        var asked = stackalloc int[] { pipe, 1 }; // POLLIN in events
        return poll(asked, 1, 0) == 1;
    }

    /// <summary>Returns the pid of any exited child that is not yet reaped, or 0. On macOS it may be a suspended
    /// child.</summary>
    public static int FindExitedChild() =>
        BitConverter.ToInt32(PeekChildStatus(idType: 0, 0, stackalloc byte[256])[Unix.Current.SigInfoPidOffset..]);

    /// <summary>Whether the child has exited. It is not reaped, so its pid and group id cannot be reused.</summary>
    public static bool HasChildExited(int pid) =>
        IsExitSigInfo(PeekChildStatus(idType: 1, (uint)pid, stackalloc byte[256]));

    /// <summary>Whether a siginfo_t reports an exit. macOS also reports suspended children, even if they were not
    /// requested.</summary>
    public static bool IsExitSigInfo(ReadOnlySpan<byte> info)
    {
        const int codeOffset = 8,
            exited = 1,
            killed = 2,
            dumped = 3; // si_code, CLD_*
        return BitConverter.ToInt32(info[codeOffset..]) is exited or killed or dumped;
    }

    // Returns zeros if no child has changed state.
    private static Span<byte> PeekChildStatus(int idType, uint id, Span<byte> info)
    {
        const int exited = 4; // WEXITED
        info.Clear();
        _ = waitid(idType, id, info, exited | NoHang | Unix.Current.WNoWait);
        return info;
    }
}
