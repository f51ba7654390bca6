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
        Description = "Service name, for running several nodes on one machine",
        HelpName = "NAME",
        DefaultValueFactory = _ => DefaultName,
    };

    public Command Create() => new("service", "Run the node as a Windows service")
    {
        Verb("install", "Install a service that starts dcrond at boot, with these options and in this directory", options.DataDir, options.Config, options.Set),
        Verb("start", "Start the service and wait until its ports and store are open"),
        Verb("stop", "Stop the service and wait until the node has drained"),
        Verb("status", "Show whether the service is running; exit code 69 if not"),
        Verb("uninstall", "Stop and remove the service; its data is kept"),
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
                    throw new StartException(NodeExitCode.Usage,
                        "This command is available only on Windows. Use systemd or launchd instead: systemctl start dcrond");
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
            throw new StartException(NodeExitCode.Usage, $"'{called}' is not a valid service name. Use up to 80 letters, digits, '-', '_' and '.'.");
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
                + "For an unauthenticated node, which lets every user of this machine run commands as SYSTEM, pass --config single.conf.");
        }

        string[] arguments = [.. files.SelectMany(file => new[] { "--config", file }), .. settings.SelectMany(setting => new[] { "--set", setting })];
        await service.InstallAsync([NodeService.FolderOption, Environment.CurrentDirectory, .. arguments]);
        return $"""
            The service {called} is installed. It runs as SYSTEM, starts at boot and restarts after a failure.
              Log:           {NodeLog.FolderOf(config)}
              Start it now:  dcrond service start{(called == DefaultName ? "" : $" --service-name {called}")}
            """;
    }

    private static StartException? Explain(Exception e, string service) => e switch
    {
        StartException start => start,
        ConfigException wrong => new(NodeExitCode.Configuration, $"invalid configuration:\n  {string.Join("\n  ", wrong.Problems)}"),
        InvalidOperationException { InnerException: Win32Exception cause } => Explain(cause, service),
        Win32Exception { NativeErrorCode: AccessDenied } => new(NodeExitCode.Refused, "Access is denied. Open the terminal with 'Run as administrator'."),
        Win32Exception { NativeErrorCode: NoSuchService } =>
            new(NodeExitCode.Unreachable, $"The service {service} does not exist. Install it with 'dcrond service install'."),
        Win32Exception => new(NodeExitCode.Internal, $"Windows reported an error for the service {service}: {e.Message}"),
        OperationCanceledException => new(NodeExitCode.Interrupted, "interrupted. The service operation continues in the background."),
        _ => null,
    };
}
