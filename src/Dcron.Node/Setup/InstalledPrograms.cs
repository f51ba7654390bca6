namespace Dcron.Node.Setup;

/// <summary>The service's copies of the archive, and the links to them. Unlike an archive in a home directory, a copy
/// is owned by root.</summary>
[SupportedOSPlatform("linux")]
internal sealed class InstalledPrograms(SystemdMachine machine)
{
    public const string InstallDirectory = "/opt/dcron";
    public const string CurrentVersionLink = InstallDirectory + "/dcrond";
    public const string CliLink = "/usr/local/bin/dcron";
    public const string NodeLink = "/usr/local/bin/dcrond";
    public const string CrontabLink = "/usr/local/bin/crontab";

    private const UnixFileMode WorldReadableMode = (UnixFileMode)0b111_101_101;
    private const int IdleShimExitSeconds = 5;

    // An upgrade only repoints the link and leaves the old files in place, because a node and its shims load libraries
    // for as long as they run.
    public static string VersionDirectory => $"{CurrentVersionLink}-{Release.Version}";

    public string[] FindVersions() =>
        machine.ResolvePath(InstallDirectory) is var path && Directory.Exists(path)
            ? Directory.GetDirectories(path, "dcrond-*")
            : [];

    public bool IsOwnLink(string link) =>
        new FileInfo(machine.ResolvePath(link)).LinkTarget?.StartsWith(CurrentVersionLink, StringComparison.Ordinal)
        == true;

    public void CreateLink(string link)
    {
        var target = link switch
        {
            CurrentVersionLink => VersionDirectory,
            CliLink => $"{CurrentVersionLink}/dcron",
            _ => $"{CurrentVersionLink}/dcrond",
        };
        var path = machine.ResolvePath(link);
        CreatePublicDirectory(Path.GetDirectoryName(path)!);
        File.Delete(path);
        File.CreateSymbolicLink(path, target);
    }

    public void CopyMissingFiles(string archive)
    {
        CreatePublicDirectory(machine.ResolvePath(InstallDirectory));
        CopyMissingFiles(new DirectoryInfo(archive), machine.ResolvePath(VersionDirectory));
    }

    /// <summary>Keeps a version whose shim still holds the output pipes of a command.</summary>
    public async Task DeleteUnusedVersionsAsync(CancellationToken cancel)
    {
        var versions = FindVersions();
        await machine.WaitUntilAsync(() => !versions.Any(IsInUse), IdleShimExitSeconds, cancel);
        foreach (var version in versions.Where(version => !IsInUse(version)).ToList())
            Directory.Delete(version, recursive: true);
    }

    private static void CopyMissingFiles(DirectoryInfo from, string to)
    {
        Directory.CreateDirectory(to).UnixFileMode = from.UnixFileMode & WorldReadableMode;
        foreach (var file in from.GetFiles().Where(file => !File.Exists(Path.Join(to, file.Name))))
        {
            var copy = file.CopyTo(Path.Join(to, ".partial"), overwrite: true);
            copy.UnixFileMode = file.UnixFileMode & WorldReadableMode;
            copy.MoveTo(Path.Join(to, file.Name));
        }

        // Skip the data directory left by a trial run in the archive's directory.
        foreach (var directory in from.GetDirectories().Where(directory => directory.Name != "data"))
            CopyMissingFiles(directory, Path.Join(to, directory.Name));
    }

    // Sets the mode explicitly, so that root's umask has no effect.
    private static void CreatePublicDirectory(string directory)
    {
        if (!Directory.Exists(directory))
            Directory.CreateDirectory(directory).UnixFileMode = WorldReadableMode;
    }

    private static FileStatus? FindExecutable(string processDirectory)
    {
        try
        {
            return FileStatus.ForPath(Path.Join(processDirectory, "exe"));
        }
        catch (IOException)
        {
            // The process is exiting, or is protected even from root.
            return null;
        }
    }

    private bool IsInUse(string version) =>
        FileStatus.ForPath(Path.Join(version, "dcrond")) is { } program
        && Directory
            .EnumerateDirectories(machine.ResolvePath("/proc"))
            .Where(path =>
                int.TryParse(Path.GetFileName(path), CultureInfo.InvariantCulture, out var pid)
                && pid != Environment.ProcessId
            )
            .Any(process => program.IsSameFile(FindExecutable(process)));
}
