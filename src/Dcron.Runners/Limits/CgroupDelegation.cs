namespace Dcron.Runners.Limits;

/// <summary>Checks whether systemd has delegated a cgroup. Root can write any unit's cgroup, but systemd disables the
/// controllers of an undelegated one at each <c>daemon-reload</c>.</summary>
internal static partial class CgroupDelegation
{
    /// <exception cref="IOException">systemd still manages this cgroup.</exception>
    public static string EnsureDelegated(string folder) =>
        // The check applies only to root. Other accounts cannot write an undelegated cgroup, and before systemd 251
        // they cannot read the delegation attribute.
        Environment.IsPrivilegedProcess
        && Directory.Exists("/run/systemd/system")
        && IsUndelegatedUnit(folder, HasAttribute)
            ? throw new IOException($"systemd has not delegated {folder}")
            : folder;

    public static bool IsUndelegatedUnit(string folder, Func<string, string, bool> hasAttribute) =>
        Path.GetExtension(folder) is ".service" or ".scope" or ".slice"
        && !hasAttribute(folder, "trusted.delegate")
        && !hasAttribute(folder, "user.delegate");

    private static bool HasAttribute(string folder, string name) => getxattr(folder, name, 0, 0) > 0;

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint getxattr(string path, string name, nint value, nint size);
}
