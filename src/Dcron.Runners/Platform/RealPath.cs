namespace Dcron.Runners.Platform;

/// <summary>Resolves symbolic links and <c>..</c>, so that policy rules apply to the real path.</summary>
internal static class RealPath
{
    private const int MaxLinks = 40;

    public static bool IgnoresCase => !OperatingSystem.IsLinux();

    /// <summary>Parts that do not exist, such as a future directory or the rest of a pattern, are kept as
    /// written.</summary>
    /// <exception cref="IOException">The symbolic links form a loop.</exception>
    public static string Resolve(string path)
    {
        var links = 0;
        return ResolveSegments("", Path.GetFullPath(path), ref links);
    }

    /// <summary>Resolves the directory but keeps the file name as written.</summary>
    public static string ResolveParent(string path) =>
        Path.Join(Resolve(Path.GetDirectoryName(path) ?? path), Path.GetFileName(path));

    public static bool IsWithin(string real, string folder) =>
        WithTrailingSeparator(real)
            .StartsWith(
                WithTrailingSeparator(Resolve(folder)),
                IgnoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal
            );

    private static string WithTrailingSeparator(string path) =>
        Path.EndsInDirectorySeparator(path) ? path : path + Path.DirectorySeparatorChar;

    private static string ResolveSegments(string from, string path, ref int links)
    {
        var root = Path.GetPathRoot(path) ?? "";
        var at = root.Length > 0 ? root : from;
        foreach (
            var name in path[root.Length..]
                .Split([Path.DirectorySeparatorChar, '/'], StringSplitOptions.RemoveEmptyEntries)
        )
        {
            var next = Path.GetFullPath(Path.Join(at, name));
            if (!Path.Exists(next) || new FileInfo(next).LinkTarget is not { } target)
                at = next;
            else if (++links > MaxLinks)
                throw new IOException($"the links of '{next}' go round in a circle");
            else
                at = ResolveSegments(at, target, ref links);
        }

        return at;
    }
}
