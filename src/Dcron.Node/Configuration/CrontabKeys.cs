using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads the section <c>dcron.crontabs</c>.</summary>
internal static class CrontabKeys
{
    public const string StandaloneCrontabKey = Section + ".file";
    public const string FlavorKey = Section + ".flavor";

    private const string Section = "dcron.crontabs";
    private const string SystemCrontabsKey = Section + ".system";
    private const string SpoolDirectoryKey = Section + ".spool";

    public static CrontabSettings Read(SettingsReader keys, ImmutableArray<string> roles, List<string> warnings)
    {
        var flavor = keys.ReadString(FlavorKey).Length == 0 ? null : ReadFlavor(keys);
        var systemPaths = keys.ReadValidatedList(SystemCrontabsKey, ValueConstraint.FilePath);
        var read = new CrontabSettings
        {
            SystemPaths = [.. systemPaths.Select(FullPath).OfType<string>().Distinct()],
            SpoolDirectory = PathAt(SpoolDirectoryKey),
            StandaloneCrontabPath = PathAt(StandaloneCrontabKey),
            // The default is Debian's flavor, and the detected flavor is only suggested. Applying it automatically
            // would run files that an existing node has always ignored.
            Flavor = flavor ?? CronFlavor.Debian,
            SuggestedFlavor =
                flavor is null && SystemCron.Detect().Flavor is var own && own != CronFlavor.Debian ? own : null,
            OnceGroupName = keys.ReadString(Section + ".group"),
            SendmailPath = PathAt(Section + ".sendmail"),
        };
        if (!read.WatchesAnyCrontab)
            return read;

        if (OperatingSystem.IsWindows())
            keys.ReportProblem(
                Section,
                "watched crontabs are not supported on Windows; load the file with 'dcron crontab import'"
            );
        if (!roles.Contains(NodeRoles.Executor))
            keys.ReportProblem(
                Section,
                "a node needs the executor role to watch crontabs; add it to akka.cluster.roles, or remove these settings"
            );
        if (read.StandaloneCrontabPath is { } file && !File.Exists(file))
            keys.ReportProblem(
                StandaloneCrontabKey,
                $"{file} {(Directory.Exists(file) ? "is a directory" : "does not exist")}: expected a crontab file"
            );
        if (read.SpoolDirectory is { } spool && (File.Exists(spool) || read.SystemPaths.Contains(spool)))
            keys.ReportProblem(
                SpoolDirectoryKey,
                $"{spool} is invalid: expected a directory that holds only users' crontabs",
                "/var/spool/cron/crontabs"
            );
        var watched = read.SystemPaths.Append(read.SpoolDirectory);
        foreach (var path in watched.Where(path => path is not null && !Path.Exists(path)))
            warnings.Add($"{path} ({Section}) does not exist. It is read as soon as it is created");
        return read;

        string? PathAt(string key) => FullPath(keys.ReadValidated(key, ValueConstraint.FilePath, ""));

        static string? FullPath(string path) =>
            path.Length == 0 ? null : Path.TrimEndingDirectorySeparator(HoconFile.ExpandToAbsolutePath(path));
    }

    /// <summary>Adds a temporary data directory if <c>dcrond --crontab</c> was given none and cannot write the default
    /// one.</summary>
    public static List<Setting> WithWritableDataDir(List<Setting> given, List<string> warnings)
    {
        if (OperatingSystem.IsWindows() || given.Exists(setting => setting.Path == ConfigLayers.DataDirKey))
            return given;
        if (
            given.FindLast(setting => setting.Path == StandaloneCrontabKey)?.Text is not { Length: > 0 } file
            || !File.Exists(file)
        )
            return given;

        const int writeAndSearch = 2 | 1; // W_OK | X_OK
        var usual = ConfigLayers.ResolveDataDir(given);
        var isWritable = LibC.access(Path.Exists(usual) ? usual : Path.GetDirectoryName(usual)!, writeAndSearch) == 0;
        if (isWritable || File.Exists(NodeConfigFile.GetPath(usual)))
            return given;

        // The name is fixed, so that a restarted node finds its state. A container with a read-only root still has
        // /dev/shm.
        var name = $"dcron-{LibC.geteuid()}-{StableHash.Compute(HoconFile.ExpandToAbsolutePath(file)) >> 32:x8}";
        string[] candidates = [Path.Join(Path.GetTempPath(), name), Path.Join("/dev/shm", name)];
        if (Array.Find(candidates, TryCreatePrivateDirectory) is not { } folder)
            return given;
        warnings.Add($"{usual} is not writable, so the history is stored in {folder}. To keep it, pass --data-dir");
        return [.. given, new Setting(ConfigLayers.DataDirKey, folder, null, "derived")];
    }

    private static CronFlavor ReadFlavor(SettingsReader keys)
    {
        var expected = ValueConstraint.OneOf(["auto", .. CronFlavor.All.Select(flavor => flavor.Name)]);
        var name = keys.ReadValidated(FlavorKey, expected, CronFlavor.Debian.Name);
        return CronFlavor.All.FirstOrDefault(flavor => flavor.Name == name) ?? SystemCron.Detect().Flavor;
    }

    // Checks owner and permissions, because another user may have created the directory first.
    private static bool TryCreatePrivateDirectory(string folder)
    {
        try
        {
            PrivateFile.CreateFolder(folder);
            return FileStatus.ForPath(folder, followLinks: false) is { IsDirectory: true } status
                && status.OwnerUid == LibC.geteuid()
                && (status.Permissions & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) == UnixFileMode.None;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
