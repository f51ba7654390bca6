namespace Dcron.Runners.Platform;

/// <summary>The result of stat(2). .NET exposes neither owner, inode nor link count.</summary>
/// <param name="ModifiedUnixNanoseconds">Nanoseconds since 1970, like <paramref name="StatusChangedUnixNanoseconds"/>.</param>
public sealed partial record FileStatus(
    long Device,
    long Inode,
    int Mode,
    int HardLinkCount,
    uint OwnerUid,
    long Size,
    long ModifiedUnixNanoseconds,
    long StatusChangedUnixNanoseconds
)
{
    private const int TypeMask = 0xF000;
    private const int BufferSize = 256;

    public bool IsRegular => (Mode & TypeMask) == 0x8000;

    public bool IsDirectory => (Mode & TypeMask) == 0x4000;

    public bool IsLink => (Mode & TypeMask) == 0xA000;

    public UnixFileMode Permissions => (UnixFileMode)(Mode & ~TypeMask);

    private static bool IsX64 => RuntimeInformation.ProcessArchitecture == Architecture.X64;

    /// <summary>Returns null if the file does not exist.</summary>
    /// <exception cref="IOException"/>
    public static FileStatus? ForPath(string path, bool followLinks = true)
    {
        const int notADirectory = 20; // ENOTDIR
        var (here, noFollow) = OperatingSystem.IsMacOS() ? (-2, 0x20) : (-100, 0x100); // AT_FDCWD, AT_SYMLINK_NOFOLLOW
        var flags = followLinks ? 0 : noFollow;
        Span<byte> stat = stackalloc byte[BufferSize];
        var result =
            !OperatingSystem.IsMacOS() ? LinuxStat(here, path, stat, flags)
            : IsX64 ? IntelMacStatAt(here, path, stat, flags)
            : fstatat(here, path, stat, flags);
        if (result == 0)
            return ParseStat(stat);
        return Marshal.GetLastPInvokeError() is LibC.ENoEnt or notADirectory
            ? null
            : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }

    /// <exception cref="IOException"/>
    public static FileStatus ForHandle(SafeFileHandle file)
    {
        const int emptyPath = 0x1000; // AT_EMPTY_PATH
        var handle = (int)file.DangerousGetHandle();
        Span<byte> stat = stackalloc byte[BufferSize];
        var result =
            !OperatingSystem.IsMacOS() ? LinuxStat(handle, "", stat, emptyPath)
            : IsX64 ? IntelMacStat(handle, stat)
            : fstat(handle, stat);
        return result == 0 ? ParseStat(stat) : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }

    public bool IsSameFile(FileStatus? other) => Device == other?.Device && Inode == other.Inode;

    private static FileStatus ParseStat(ReadOnlySpan<byte> stat)
    {
        if (OperatingSystem.IsMacOS())
        {
            return new(
                ReadFieldAt<int>(stat, 0),
                ReadFieldAt<long>(stat, 8),
                ReadFieldAt<ushort>(stat, 4),
                ReadFieldAt<ushort>(stat, 6),
                ReadFieldAt<uint>(stat, 16),
                ReadFieldAt<long>(stat, 96),
                ReadNanosecondsAt(stat, 48),
                ReadNanosecondsAt(stat, 64)
            );
        }

        var (mode, links, owner) = IsX64 ? (24, 16, 28) : (16, 20, 24);
        return new(
            ReadFieldAt<long>(stat, 0),
            ReadFieldAt<long>(stat, 8),
            ReadFieldAt<int>(stat, mode),
            ReadFieldAt<int>(stat, links),
            ReadFieldAt<uint>(stat, owner),
            ReadFieldAt<long>(stat, 48),
            ReadNanosecondsAt(stat, 88),
            ReadNanosecondsAt(stat, 104)
        );
    }

    private static T ReadFieldAt<T>(ReadOnlySpan<byte> stat, int offset)
        where T : struct => MemoryMarshal.Read<T>(stat[offset..]);

    private static long ReadNanosecondsAt(ReadOnlySpan<byte> stat, int offset) =>
        unchecked((ReadFieldAt<long>(stat, offset) * 1_000_000_000) + ReadFieldAt<long>(stat, offset + 8));

    // Calls newfstatat by syscall number, because glibc exports no stat functions before 2.33.
    private static int LinuxStat(int folder, string path, Span<byte> stat, int flags) =>
        (int)syscall(IsX64 ? 262 : 79, folder, path, stat, flags);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial nint syscall(nint number, nint folder, string path, Span<byte> stat, nint flags);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int fstatat(int folder, string path, Span<byte> stat, int flags);

    [LibraryImport(
        "libc",
        EntryPoint = "fstatat$INODE64",
        StringMarshalling = StringMarshalling.Utf8,
        SetLastError = true
    )]
    private static partial int IntelMacStatAt(int folder, string path, Span<byte> stat, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fstat(int handle, Span<byte> stat);

    [LibraryImport("libc", EntryPoint = "fstat$INODE64", SetLastError = true)]
    private static partial int IntelMacStat(int handle, Span<byte> stat);
}
