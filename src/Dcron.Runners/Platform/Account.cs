namespace Dcron.Runners.Platform;

/// <summary>An operating system user, from any account database (files, LDAP and so on).</summary>
public sealed record Account(string Name, uint Uid, uint Gid, string Home)
{
    public static bool NodeIsRoot => LibC.geteuid() == 0;

    public bool IsNodeUser => Uid == LibC.geteuid();

    /// <exception cref="CannotStartException">The lookup itself failed.</exception>
    /// <returns>Null if the user does not exist.</returns>
    public static Account? Find(string name) => Find(name, 0);

    /// <inheritdoc cref="Find(string)"/>
    public static Account? Find(uint uid) => Find(null, uid);

    /// <summary>The account that the node runs as, or null if its UID has no entry, as in some containers.</summary>
    /// <exception cref="CannotStartException">The lookup itself failed.</exception>
    public static Account? FindNodeUser() => Find(null, LibC.geteuid());

    /// <summary>Parses a struct passwd.</summary>
    /// <param name="name">The name that was looked up, or null for a lookup by UID.</param>
    public static Account ParsePasswdEntry(ReadOnlySpan<byte> entry, string? name, Unix unix) =>
        new(
            name ?? ReadString(entry),
            BitConverter.ToUInt32(entry[16..]),
            BitConverter.ToUInt32(entry[20..]),
            ReadString(entry[unix.PasswdHomeOffset..])
        );

    // Looks up by name, or by UID if the name is null.
    private static unsafe Account? Find(string? name, uint uid)
    {
        const int range = 34; // ERANGE: the buffer is too small
        var entry = stackalloc byte[128];
        for (var size = 4096; ; size *= 4)
        {
            var buffer = (byte*)NativeMemory.Alloc((nuint)size);
            try
            {
                var error = name is null
                    ? LibC.getpwuid_r(uid, entry, buffer, (nuint)size, out var found)
                    : LibC.getpwnam_r(name, entry, buffer, (nuint)size, out found);
                if (error == range && size < 1 << 20)
                    continue;
                if (found != 0)
                    return ParsePasswdEntry(new ReadOnlySpan<byte>(entry, 128), name, Unix.Current);
                // Some C libraries report "not found" as an error, so only these codes count as failures.
                if (error is LibC.EMFile or LibC.ENFile or LibC.ENoMem)
                    throw new CannotStartException(
                        $"the user '{name ?? uid.ToString(CultureInfo.InvariantCulture)}' could not be looked up: {Marshal.GetPInvokeErrorMessage(error)}"
                    );
                return null;
            }
            finally
            {
                NativeMemory.Free(buffer);
            }
        }
    }

    private static string ReadString(ReadOnlySpan<byte> field) =>
        Marshal.PtrToStringUTF8(MemoryMarshal.Read<nint>(field)) ?? "";
}
