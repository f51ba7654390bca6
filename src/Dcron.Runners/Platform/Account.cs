using System.Globalization;
using System.Runtime.InteropServices;

namespace Dcron.Runners.Platform;

/// <summary>A user of the operating system, from wherever it keeps them (files, LDAP and so on).</summary>
public sealed record Account(string Name, uint Uid, uint Gid, string Home)
{
    public static bool NodeIsRoot => LibC.geteuid() == 0;

    public bool IsNodesOwn => Uid == LibC.geteuid();

    /// <exception cref="CannotStartException">The lookup itself failed.</exception>
    /// <returns>Null: there is no such user.</returns>
    public static Account? Find(string name) => Find(name, 0);

    /// <inheritdoc cref="Find(string)"/>
    public static Account? Find(uint uid) => Find(null, uid);

    /// <summary>The account that the node runs as; null: it has a number only, as in some containers.</summary>
    /// <exception cref="CannotStartException">The lookup itself failed.</exception>
    public static Account? FindNodesOwn() => Find(null, LibC.geteuid());

    /// <summary>From a struct passwd.</summary>
    /// <param name="name">By which it was asked for; null: by its number.</param>
    public static Account Read(ReadOnlySpan<byte> entry, string? name, Unix unix) =>
        new(name ?? Text(entry), BitConverter.ToUInt32(entry[16..]), BitConverter.ToUInt32(entry[20..]), Text(entry[unix.HomeOffset..]));

    // By its name or, without one, by its number.
    private static unsafe Account? Find(string? name, uint uid)
    {
        const int range = 34; // ERANGE: the buffer is too small
        var entry = stackalloc byte[128];
        for (var size = 4096; ; size *= 4)
        {
            var buffer = (byte*)NativeMemory.Alloc((nuint)size);
            try
            {
                var error = name is null ? LibC.getpwuid_r(uid, entry, buffer, (nuint)size, out var found) : LibC.getpwnam_r(name, entry, buffer, (nuint)size, out found);
                if (error == range && size < 1 << 20) continue;
                if (found != 0) return Read(new ReadOnlySpan<byte>(entry, 128), name, Unix.Current);
                // Some libraries say "not found" with an error; those that mean a fault are few.
                if (error is LibC.EMFile or LibC.ENFile or LibC.ENoMem)
                    throw new CannotStartException($"the user '{name ?? uid.ToString(CultureInfo.InvariantCulture)}' could not be looked up: {Marshal.GetPInvokeErrorMessage(error)}");
                return null;
            }
            finally
            {
                NativeMemory.Free(buffer);
            }
        }
    }

    private static string Text(ReadOnlySpan<byte> field) => Marshal.PtrToStringUTF8(MemoryMarshal.Read<nint>(field)) ?? "";
}
