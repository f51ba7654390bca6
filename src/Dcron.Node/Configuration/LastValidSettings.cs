using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>A node's configuration files, as named by <c>--config</c>, and their settings.</summary>
internal sealed record ConfigFiles(IReadOnlyCollection<string> FileNames, ImmutableArray<Setting> Settings);

/// <summary>The last valid file settings of a node with crontabs. The environment and <c>--set</c> are not stored. The
/// only secrets stored are those of the notification channels, which must report the invalid configuration.</summary>
internal sealed record LastValidSettings(string NodeName, string Fingerprint, ImmutableArray<Setting> Settings)
{
    private const string NameKey = "last-valid.name",
        FingerprintKey = "last-valid.fingerprint";

    private static readonly string[] FingerprintedKeywords = ["crontabs", "executor", "include"];

    // Stored under keys/, where executors do not let jobs write output files.
    public static string GetFilePath(string dataDir) => Path.Combine(dataDir, "keys", "last-valid.conf");

    /// <summary>Returns null if the file is missing or damaged.</summary>
    public static LastValidSettings? Read(string dataDir)
    {
        if (!File.Exists(GetFilePath(dataDir)))
            return null;
        try
        {
            var all = HoconFile
                .Load(GetFilePath(dataDir))
                .ToLookup(setting => setting.Path is NameKey or FingerprintKey ? setting.Path : "");
            return
                all[NameKey].FirstOrDefault()?.Text is { } name
                && all[FingerprintKey].FirstOrDefault()?.Text is { } fingerprint
                ? new LastValidSettings(name, fingerprint, [.. all[""]])
                : null;
        }
        catch (ConfigException)
        {
            return null;
        }
    }

    /// <summary>Saves the settings, or deletes the file if the node no longer watches crontabs.</summary>
    /// <exception cref="IOException"/>
    /// <exception cref="UnauthorizedAccessException"/>
    public static void SyncToDisk(NodeConfig config)
    {
        if (config.SourceFiles is not { } files)
            return;
        var path = GetFilePath(config.DataDir);
        if (!config.Crontabs.WatchesAnyCrontab)
        {
            if (Read(config.DataDir)?.NodeName == config.Name)
                File.Delete(path);
            return;
        }

        var settings = new Settings(
            files.Settings.Select(setting => IsStoredUnmasked(setting.Path) ? setting : Secrets.MaskSecrets(setting))
        );
        settings.Set(NameKey, config.Name, path);
        settings.Set(FingerprintKey, ComputeFingerprint(files.FileNames, config.DataDir), path);
        var text =
            $"# Written by dcrond, to run its crontabs while its configuration is invalid. Do not edit.\n{settings.ToHocon()}";
        if (File.Exists(path) && File.ReadAllText(path) == text)
            return;
        PrivateFile.CreateFolder(Path.GetDirectoryName(path)!);
        PrivateFile.Write(path, text);
    }

    /// <summary>A hash of the file names and of the lines that decide what runs and with which restrictions. It needs
    /// no parser, so it shows whether an edit that broke the syntax also changed those lines.</summary>
    public static string ComputeFingerprint(IEnumerable<string> files, string dataDir)
    {
        var text = files
            .Select(Path.GetFullPath)
            .Append(NodeConfigFile.GetPath(dataDir))
            .SelectMany(path => ReadFingerprintedLines(path).Prepend(path));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', text))));
    }

    private static bool IsStoredUnmasked(string path) =>
        HoconPath.IsUnder(path, AlertSettings.ConfigSection) || HoconPath.IsUnder(path, "dcron.executor");

    private static List<string> ReadFingerprintedLines(string path)
    {
        var lines = new List<string>();
        var depth = 0;
        try
        {
            var trimmed = File.ReadLines(path).Select(line => line.Trim());
            foreach (var line in trimmed.Where(line => line is not ([] or ['#', ..] or ['/', '/', ..])))
            {
                if (depth == 0 && !FingerprintedKeywords.Any(word => line.Contains(word, StringComparison.Ordinal)))
                    continue;
                lines.Add(line);
                depth = Math.Max(0, depth + line.Count(c => c is '{' or '[') - line.Count(c => c is '}' or ']'));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A missing file is normal: a bundled file is named without its path, and most nodes have no node.conf.
        }

        return lines;
    }
}
