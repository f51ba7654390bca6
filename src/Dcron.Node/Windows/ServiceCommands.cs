using System.CommandLine;
using System.ComponentModel;
using System.Runtime.Versioning;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Logging;
using Dcron.Node.Setup;

namespace Dcron.Node.Windows;

/// <summary><c>dcrond service</c> and its verbs.</summary>
internal sealed class ServiceCommands(NodeOptions options, TimeProvider clock)
{
    public const string DefaultName = "dcrond";

    private const int AccessDenied = 5, NoSuchService = 1060;

    private readonly Option<string> name = new("--service-name")
    {
        Description = "For more than one node on a machine",
        HelpName = "NAME",
        DefaultValueFactory = _ => DefaultName,
    };

    public Command Create() => new("service", "Runs the node as a service of Windows")
    {
        Verb("install", "Has Windows run dcrond with these options in this folder, from each boot on", options.DataDir, options.Config, options.Set),
        Verb("start", "Starts it, and waits until ports and store are open"),
        Verb("stop", "Stops it, and waits until it has drained"),
        Verb("status", "Tells whether it runs; exit code 69 if not"),
        Verb("uninstall", "Stops it and takes the service away; the data stay"),
    };

    private Command Verb(string verb, string description, params Option[] more)
    {
        var command = new Command(verb, description) { name };
        foreach (var option in more) command.Add(option);
        command.SetAction(async (parsed, cancel) =>
        {
            try
            {
                if (!OperatingSystem.IsWindows())
                    throw new StartException(NodeExitCode.Usage, "This is for Windows. Here systemd or launchd runs a node: systemctl start dcrond");
                await parsed.InvocationConfiguration.Output.WriteLineAsync(await RunAsync(verb, parsed, cancel));
                return (int)NodeExitCode.Ok;
            }
            catch (Exception e) when (Explain(e, parsed.GetRequiredValue(name)) is { } known)
            {
                await parsed.InvocationConfiguration.Error.WriteLineAsync($"dcrond service {verb}: {known.Message}");
                return (int)known.Code;
            }
        });
        return command;
    }

    [SupportedOSPlatform("windows")]
    private async Task<string> RunAsync(string verb, ParseResult parsed, CancellationToken cancel)
    {
        var called = parsed.GetRequiredValue(name);
        if (called.Length is 0 or > 80 || !called.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
            throw new StartException(NodeExitCode.Usage, $"'{called}' is no name for a service. Take up to 80 letters, digits, '-', '_' and '.'.");
        using var service = new ServiceControl(called, clock);
        return verb switch
        {
            "install" => await InstallAsync(service, called, options.FilesOf(parsed), options.SettingsOf(parsed)),
            "start" => await service.StartAsync(cancel),
            "stop" => await service.StopAsync(cancel),
            "uninstall" => await service.UninstallAsync(cancel),
            _ => service.Status(),
        };
    }

    [SupportedOSPlatform("windows")]
    private static async Task<string> InstallAsync(ServiceControl service, string called, string[] files, string[] settings)
    {
        // A service has the variables of the machine, not those of this terminal.
        var environment = Environment.GetEnvironmentVariables(EnvironmentVariableTarget.Machine);
        var config = NodeConfig.Load(files, settings, environment);
        if (files is [] && !NodeFile.IsIn(config.DataDir))
        {
            throw new StartException(NodeExitCode.Configuration, $"No node is set up in {config.DataDir}. Run 'dcrond init' or 'dcrond join' first. "
                + "For an open node, by which every user of this machine can run commands as SYSTEM, give --config single.conf.");
        }

        string[] arguments = [.. files.SelectMany(file => new[] { "--config", file }), .. settings.SelectMany(setting => new[] { "--set", setting })];
        await service.InstallAsync([NodeService.FolderOption, Environment.CurrentDirectory, .. arguments]);
        return $"""
            The service {called} is installed. It runs as SYSTEM, starts with the machine, and again after a failure.
              Its log:       {NodeLog.FolderOf(config)}
              Start it now:  dcrond service start{(called == DefaultName ? "" : $" --service-name {called}")}
            """;
    }

    private static StartException? Explain(Exception e, string service) => e switch
    {
        StartException start => start,
        ConfigException wrong => new(NodeExitCode.Configuration, $"the configuration cannot be used:\n  {string.Join("\n  ", wrong.Problems)}"),
        InvalidOperationException { InnerException: Win32Exception cause } => Explain(cause, service),
        Win32Exception { NativeErrorCode: AccessDenied } => new(NodeExitCode.Refused, "Access is denied. Open the terminal with 'Run as administrator'."),
        Win32Exception { NativeErrorCode: NoSuchService } =>
            new(NodeExitCode.Unreachable, $"There is no service {service}. 'dcrond service install' makes it."),
        Win32Exception => new(NodeExitCode.Internal, $"Windows says of the service {service}: {e.Message}"),
        OperationCanceledException => new(NodeExitCode.Interrupted, "interrupted. The service goes on with what it was told."),
        _ => null,
    };
}
