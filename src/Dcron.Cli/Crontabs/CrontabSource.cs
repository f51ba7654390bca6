using Dcron.Cli.Output;

namespace Dcron.Cli.Crontabs;

/// <summary>
/// Identifies a file or directory that is imported, such as <c>web1:/etc/cron.d</c>. A job records the source of its
/// file, and only that source can prune it. One path gives different sources on different machines, for different users
/// and with different prefixes.
/// </summary>
/// <param name="Location">Host and absolute path, or the value of <c>--source</c>.</param>
/// <param name="UserAndPrefixSuffix">The user and prefix, as a suffix of the label. Empty if neither is set.</param>
internal sealed record CrontabSource(string Location, string UserAndPrefixSuffix, bool IsDirectory)
{
    /// <summary>The value of the label <see cref="ImportRecord.SourceLabel"/>.</summary>
    public string SourceLabelValue => Location + UserAndPrefixSuffix;

    /// <param name="name">The value of <c>--source</c>.</param>
    /// <returns>Null for standard input and pipes, whose paths do not identify their content.</returns>
    public static CrontabSource? FromPath(
        string path,
        bool isDirectory,
        string? name,
        CrontabOptions options,
        Terminal terminal
    )
    {
        var qualifiers =
            (options.RunAsUser is null ? "" : $" user={options.RunAsUser}")
            + (options.JobNamePrefix.Length == 0 ? "" : $" prefix={options.JobNamePrefix}");
        if (name is not null)
            return new CrontabSource(name, qualifiers, isDirectory);
        if (path == InputFile.StandardInputPath)
            return null;
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)).Replace(Path.DirectorySeparatorChar, '/');
        var isStream =
            full.StartsWith("/dev/", StringComparison.Ordinal) || full.StartsWith("/proc/", StringComparison.Ordinal);
        return isStream ? null : new CrontabSource($"{terminal.GetHostName()}:{full}", qualifiers, isDirectory);
    }

    /// <summary>The source of a file in this directory, the same as if the file were imported alone.</summary>
    public CrontabSource ForFile(string name) => new($"{Location}/{name}", UserAndPrefixSuffix, IsDirectory: false);

    /// <summary>For a directory, the labels of files that have since been removed also match.</summary>
    public bool MatchesSourceLabel(string label) =>
        IsDirectory
            ? label.Length > SourceLabelValue.Length
                && label[(Location.Length + 1)..^UserAndPrefixSuffix.Length] is var name
                && CrontabReader.IsCronFileName(name)
                && ForFile(name).SourceLabelValue == label
            : label == SourceLabelValue;
}
