using System.Collections;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>The options that pass node settings to <c>dcrond</c> and its subcommands.</summary>
internal sealed class NodeOptions
{
    public Option<string[]> ConfigOption { get; } =
        new("--config", "-c")
        {
            Description =
                "HOCON configuration file; may be repeated (later files win). A bare name is also looked up among the files shipped with dcrond",
            HelpName = "FILE",
        };

    public Option<string[]> SetOption { get; } =
        new("--set", "-s")
        {
            Description = "Set one setting; may be repeated. Overrides files and environment variables",
            HelpName = "path=value",
        };

    public Option<string?> DataDirOption { get; } =
        new("--data-dir")
        {
            Description = "Data directory (dcron.data-dir). Default: ./data; the systemd unit uses /var/lib/dcron",
            HelpName = "FOLDER",
        };

    public static string[] ToSetArguments(string key, string? value) =>
        value is null ? [] : [$"{key}={HoconPath.QuoteText(value)}"];

    /// <summary>For commands that need an existing node. Without options or <c>./data</c>, that is the service's.</summary>
    public static NodeConfig LoadExistingNode(string[] files, string[] settings, IDictionary environment)
    {
        var config = NodeConfig.Load(files, settings, environment);
        var isUnspecified = files is [] && settings is [] && config.DataDir == ConfigLayers.ResolveDataDir([]);
        return
            OperatingSystem.IsLinux()
            && isUnspecified
            && !Directory.Exists(config.DataDir)
            && NodeConfigFile.ExistsIn(ServiceUnit.DataDir)
            ? MachineSetup.LoadServiceConfig(environment)
            : config;
    }

    public string[] GetConfigFiles(ParseResult parsed) => parsed.GetValue(ConfigOption) ?? [];

    public string[] GetSettingOverrides(ParseResult parsed) =>
        [
            .. parsed.GetValue(SetOption) ?? [],
            .. ToSetArguments(ConfigLayers.DataDirKey, parsed.GetValue(DataDirOption)),
        ];
}
