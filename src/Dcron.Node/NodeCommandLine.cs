using System.Collections;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Setup;

namespace Dcron.Node;

/// <summary>The parsed command line of dcrond.</summary>
/// <param name="ExitCode">Set if the process should exit because a subcommand ran, or because help, the version or an
/// error was printed.</param>
internal sealed record NodeCommandLine(
    string[] ConfigFilePaths,
    string[] SettingOverrides,
    bool ShouldPrintConfig,
    NodeExitCode? ExitCode
)
{
    /// <param name="console">Output for help, errors and subcommands.</param>
    public static async Task<NodeCommandLine> RunAsync(
        string[] args,
        IDictionary environment,
        InvocationConfiguration console,
        TimeProvider clock
    )
    {
        var syntax = new NodeSyntax(environment, clock);
        var root = syntax.Root;
        var options = syntax.Options;
        var optional = syntax.ConfigIfExistsOption;
        var result = root.Parse(args);
        List<string> errors = [.. result.Errors.Select(error => error.Message)];
        var verb = root.Subcommands.FirstOrDefault(one => result.GetResult(one) is not null) ?? root;
        if (verb != root && args[0] != verb.Name)
            errors.Add($"'{verb.Name}' must come before its options.");
        if (errors.Count == 0 && result.GetValue(syntax.CrontabOption) is "")
            errors.Add("--crontab needs the path of a file.");
        if (errors.Count > 0)
        {
            foreach (var error in errors)
                await console.Error.WriteLineAsync($"dcrond: {error}");
            var command = verb == root ? "dcrond" : $"dcrond {verb.Name}";
            await console.Error.WriteLineAsync($"Run '{command} --help' for usage.");
            return new NodeCommandLine([], [], false, NodeExitCode.UsageError);
        }

        if (result.Action != root.Action)
            return new NodeCommandLine([], [], false, (NodeExitCode)await result.InvokeAsync(console));
        string[] first = result.GetValue(optional) is { } file && ExistsOrIsInaccessible(file) ? [file] : [];
        if (
            result.GetValue(optional) is { } missing
            && first is []
            && GetMissingConfigFileError(missing, options.GetSettingOverrides(result), environment) is { } unset
        )
        {
            await console.Error.WriteLineAsync($"dcrond: {unset}");
            return new NodeCommandLine([], [], false, NodeExitCode.ConfigurationError);
        }

        var crontab = NodeOptions.ToSetArguments(
            CrontabKeys.StandaloneCrontabKey,
            result.GetValue(syntax.CrontabOption)
        );
        var webhooks = syntax.WebhookFlags.SelectMany(hook => hook.ToSettings(result));
        string[] settings = [.. options.GetSettingOverrides(result), .. crontab, .. webhooks];
        string[] files = [.. first, .. options.GetConfigFiles(result)];
        return new NodeCommandLine(files, settings, result.GetValue(syntax.PrintConfigOption), null);
    }

    // A missing configuration file is an error unless the data directory holds a node that is set up. Otherwise,
    // running init in the wrong directory would let the service start empty and unauthenticated.
    private static string? GetMissingConfigFileError(string file, string[] settings, IDictionary environment)
    {
        try
        {
            var dataDir = ConfigLayers.ResolveDataDir(NodeConfig.ReadEnvironmentAndOptions(settings, environment));
            return NodeConfigFile.ExistsIn(dataDir)
                ? null
                : $"{file} does not exist, and no node is set up in {dataDir}. Run 'dcrond init' or 'dcrond join' "
                    + $"with --data-dir {NodeDraft.QuoteIfNeeded(dataDir)}. If you ran it without that option, move the contents of its ./data directory there.";
        }
        catch (ConfigException)
        {
            // The error is reported when the configuration is loaded.
            return null;
        }
    }

    // An inaccessible file counts as existing, so that its error is reported.
    private static bool ExistsOrIsInaccessible(string file)
    {
        try
        {
            File.GetAttributes(file);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return e is not (FileNotFoundException or DirectoryNotFoundException);
        }
    }
}
