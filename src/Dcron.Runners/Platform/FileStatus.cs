using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dcron.Runners.Platform;

/// <summary>The result of stat(2). .NET exposes neither owner, inode nor link count.</summary>
/// <param name="Modified">Nanoseconds since 1970, like <paramref name="Changed"/>.</param>
public sealed partial record FileStatus(
    long Device,
    long Inode,
    int Mode,
    int Links,
    uint Owner,
    long Size,
    long Modified,
    long Changed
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
            return Read(stat);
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
        return result == 0 ? Read(stat) : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }

    public bool IsSameFile(FileStatus? other) => Device == other?.Device && Inode == other.Inode;

    private static FileStatus Read(ReadOnlySpan<byte> stat)
    {
        if (OperatingSystem.IsMacOS())
        {
            return new(
                At<int>(stat, 0),
                At<long>(stat, 8),
                At<ushort>(stat, 4),
                At<ushort>(stat, 6),
                At<uint>(stat, 16),
                At<long>(stat, 96),
                TimeAt(stat, 48),
                TimeAt(stat, 64)
            );
        }

        var (mode, links, owner) = IsX64 ? (24, 16, 28) : (16, 20, 24);
        return new(
            At<long>(stat, 0),
            At<long>(stat, 8),
            At<int>(stat, mode),
            At<int>(stat, links),
            At<uint>(stat, owner),
            At<long>(stat, 48),
            TimeAt(stat, 88),
            TimeAt(stat, 104)
        );
    }

    private static T At<T>(ReadOnlySpan<byte> stat, int offset)
        where T : struct => MemoryMarshal.Read<T>(stat[offset..]);

    private static long TimeAt(ReadOnlySpan<byte> stat, int offset) =>
        unchecked((At<long>(stat, offset) * 1_000_000_000) + At<long>(stat, offset + 8));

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
