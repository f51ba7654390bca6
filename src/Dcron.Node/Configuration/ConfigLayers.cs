using Dcron.Actors.Client;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>The layers that are always there, below whatever a person writes.</summary>
internal static class ConfigLayers
{
    public const string DataDirKey = "dcron.data-dir";

    private static readonly Lazy<Settings> Below = new(() => new Settings(References().Concat(Base())));

    /// <summary>Both layers in one.</summary>
    public static IEnumerable<Setting> Defaults => Below.Value.All;

    /// <summary>What these files set, in order. Each can refer to the defaults, to <paramref name="earlier"/> and to the files before it.</summary>
    /// <exception cref="ConfigException">A file is missing or invalid.</exception>
    public static List<Setting> Load(IEnumerable<string> files, IEnumerable<Setting>? earlier = null)
    {
        var (below, read) = (new Settings(Defaults.Concat(earlier ?? [])), new List<Setting>());
        foreach (var settings in files.Select(file => HoconFile.Load(file, below)))
        {
            read.AddRange(settings);
            below.Set(settings);
        }

        return read;
    }

    /// <summary>Those of the settings that say something else.</summary>
    public static IEnumerable<Setting> BeyondDefaults(Settings settings) =>
        settings.All.Where(setting => !setting.IsEmptySection && Below.Value.Find(setting.Path)?.ToHocon() != setting.ToHocon());

    /// <summary>The absolute path that the last of these names, or the default.</summary>
    /// <exception cref="ConfigException">That is no path.</exception>
    public static string DataDirOf(IEnumerable<Setting> given) => Defaults.Concat(given).Last(setting => setting.Path == DataDirKey) switch
    {
        { Text: { Length: > 0 } path } when Expected.FilePath.Accepts(path) => Path.TrimEndingDirectorySeparator(HoconFile.FullPath(path)),
        var wrong => throw new ConfigException([wrong.Invalid("a directory")]),
    };

    /// <summary>Every dcron.* key with its default.</summary>
    public static List<Setting> References() =>
    [
        .. HoconFile.ReadResource(typeof(IDcronClient).Assembly, "Dcron.Actors.reference.conf"),
        .. HoconFile.ReadResource(typeof(ConfigLayers).Assembly, "Dcron.Node.reference.conf"),
    ];

    /// <summary>How a Dcron node sets Akka up: hocon/dcron.conf, a copy of which is embedded, so that a file that forgets to include it is still safe.</summary>
    public static IReadOnlyList<Setting> Base() => HoconFile.ReadResource(typeof(ConfigLayers).Assembly, "Dcron.Node.dcron.conf");
}
