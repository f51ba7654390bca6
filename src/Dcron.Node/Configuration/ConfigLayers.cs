using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>The built-in configuration layers, below the user's settings.</summary>
internal static class ConfigLayers
{
    public const string DataDirKey = "dcron.data-dir";

    // This default is in no file, because setting the key disables early downing, even if the value is the same.
    private static readonly Setting DefaultStableAfter = new(
        "akka.cluster.split-brain-resolver.stable-after",
        "5s",
        null,
        "default"
    );

    private static readonly Lazy<Settings> DefaultSettings = new(() =>
        new Settings(LoadReferenceDefaults().Concat(LoadAkkaDefaults()))
    );

    /// <summary><see cref="LoadReferenceDefaults"/> and <see cref="LoadAkkaDefaults"/>, merged.</summary>
    public static IEnumerable<Setting> Defaults => DefaultSettings.Value.All;

    /// <summary>
    /// Loads the files in order. Each can refer to the defaults, to <paramref name="earlier"/> and to the files before
    /// it.
    /// </summary>
    /// <exception cref="ConfigException">A file is missing or invalid.</exception>
    public static List<Setting> Load(IEnumerable<string> files, IEnumerable<Setting>? earlier = null)
    {
        var below = new Settings(Defaults.Concat(earlier ?? []));
        var read = new List<Setting>();
        foreach (var settings in files.Select(file => HoconFile.Load(file, below)))
        {
            read.AddRange(settings);
            below.Set(settings);
        }

        return read;
    }

    public static IEnumerable<Setting> GetNonDefaultSettings(Settings settings) =>
        settings.All.Where(setting =>
            setting.Path == DefaultStableAfter.Path
                ? !UsesDefaultStableAfter(settings)
                : !setting.IsEmptySection && DefaultSettings.Value.Find(setting.Path)?.ToHocon() != setting.ToHocon()
        );

    public static bool UsesDefaultStableAfter(Settings settings) =>
        settings.Find(DefaultStableAfter.Path) == DefaultStableAfter;

    /// <summary>The absolute path of the data directory, from the last setting that names it or else the
    /// default.</summary>
    /// <exception cref="ConfigException">The value is not a valid path.</exception>
    public static string ResolveDataDir(IEnumerable<Setting> given) =>
        Defaults.Concat(given).Last(setting => setting.Path == DataDirKey) switch
        {
            { Text: { Length: > 0 } path } when ValueConstraint.FilePath.Accepts(path) =>
                Path.TrimEndingDirectorySeparator(HoconFile.ExpandToAbsolutePath(path)),
            var wrong => throw new ConfigException([wrong.CreateInvalidValueProblem("a directory")]),
        };

    /// <summary>Every dcron.* key with its default.</summary>
    public static List<Setting> LoadReferenceDefaults() =>
        [
            .. HoconFile.ReadResource(typeof(IDcronClient).Assembly, "Dcron.Actors.reference.conf"),
            .. HoconFile.ReadResource(typeof(ConfigLayers).Assembly, "Dcron.Node.reference.conf"),
        ];

    /// <summary>Dcron's Akka settings: an embedded copy of hocon/dcron.conf, so that a configuration that does not
    /// include it is still safe.</summary>
    public static IReadOnlyList<Setting> LoadAkkaDefaults() =>
        [.. HoconFile.ReadResource(typeof(ConfigLayers).Assembly, "Dcron.Node.dcron.conf"), DefaultStableAfter];
}
