using System.ComponentModel;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Logging;
using Dcron.Node.Spool;
using Dcron.Node.Windows;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond service</c> and its subcommands.</summary>
internal sealed class ServiceCommands(NodeOptions options, TimeProvider clock)
{
    private const int Win32ErrorAccessDenied = 5,
        Win32ErrorNoSuchService = 1060;

    private readonly Option<string> serviceNameOption = new("--service-name")
    {
        Description = "Service name, for running several nodes on one Windows machine",
        HelpName = "NAME",
        DefaultValueFactory = _ => WindowsServiceHooks.DefaultServiceName,
    };

    private readonly Option<bool> replaceCronOption = new("--replace-cron")
    {
        Description = "Linux: run this machine's crontabs, and turn cron off",
    };
    private readonly Option<bool> skipConfirmationOption = new("--yes", "-y")
    {
        Description = "Linux: make the listed changes without asking",
    };

    public Command Create() =>
        new("service", "Run the node as a systemd or Windows service")
        {
            CreateSubcommand(
                "install",
                "Install a service that starts dcrond at boot. On Linux, also set up and start its node",
                options.DataDirOption,
                options.ConfigOption,
                options.SetOption,
                replaceCronOption,
                skipConfirmationOption
            ),
            CreateSubcommand(
                "check",
                "Linux: list the crontab files and lines that would run differently than under cron"
            ),
            CreateSubcommand("start", "Windows: start the service and wait until its ports and store are open"),
            CreateSubcommand("stop", "Windows: stop the service and wait until the node has drained"),
            CreateSubcommand("status", "Windows: show whether the service is running; exit code 69 if not"),
            CreateSubcommand(
                "uninstall",
                "Stop and remove the service, and restore a replaced cron; the data is kept",
                skipConfirmationOption
            ),
        };

    private Command CreateSubcommand(string verb, string description, params Option[] more)
    {
        var command = new Command(verb, description) { serviceNameOption };
        foreach (var option in more)
            command.Add(option);
        command.SetAction(
            async (parsed, cancel) =>
            {
                try
                {
                    var output = parsed.InvocationConfiguration.Output;
                    if (verb == "check")
                        await CheckCrontabsAsync(output, cancel);
                    else if (OperatingSystem.IsWindows())
                        await output.WriteLineAsync(await RunOnWindowsAsync(verb, parsed, cancel));
                    else if (OperatingSystem.IsLinux() && (verb is "install" or "uninstall"))
                        await RunOnLinuxAsync(verb, parsed, cancel);
                    else
                        throw UsageError(
                            "This command is available only on Windows. Use systemctl or launchctl instead."
                        );
                    return (int)NodeExitCode.Ok;
                }
                catch (Exception e) when (ToStartException(e, parsed.GetRequiredValue(serviceNameOption)) is { } known)
                {
                    var errors = parsed.InvocationConfiguration.Error;
                    await errors.WriteLineAsync($"dcrond service {verb}: {known.Message}");
                    return (int)known.ExitCode;
                }
            }
        );
        return command;
    }

    private Task CheckCrontabsAsync(TextWriter output, CancellationToken cancel)
    {
        if (!OperatingSystem.IsLinux())
            throw UsageError("This command is available only on Linux. Use 'dcron check' instead.");
        if (!Environment.IsPrivilegedProcess)
            throw new StartException(
                NodeExitCode.Refused,
                "Only root can read all crontabs. Run the command with sudo."
            );
        return CronPreview.PrintAsync(output, clock, cancel);
    }

    [SupportedOSPlatform("linux")]
    private async Task RunOnLinuxAsync(string verb, ParseResult parsed, CancellationToken cancel)
    {
        if (!MachineService.HasSystemd)
            throw UsageError(
                "This machine does not run systemd. Run 'dcrond init', and start dcrond with your service manager. "
                    + "To replace cron, also stop cron, and set dcron.crontabs.system and dcron.crontabs.spool."
            );
        if (!Environment.IsPrivilegedProcess)
            throw new StartException(NodeExitCode.Refused, "Only root can change services. Run the command with sudo.");
        var isRenamed = parsed.GetValue(serviceNameOption) != WindowsServiceHooks.DefaultServiceName;
        if (isRenamed || parsed.GetValue(options.DataDirOption) is not (null or ServiceUnit.DataDir))
            throw UsageError(
                $"On Linux, the service is always named dcrond, and its data is in {ServiceUnit.DataDir}."
            );

        var output = parsed.InvocationConfiguration.Output;
        var machine = new SystemdMachine(clock);
        var service = new SystemdService(machine);
        var replacesCron = parsed.GetValue(replaceCronOption);
        var plan =
            verb == "install"
                ? await service.PlanInstallAsync(AppContext.BaseDirectory, replacesCron, PlanNodeSetup(parsed, machine))
                : service.PlanUninstall();
        if (verb == "install" && (replacesCron || ServiceUnit.Read(ServiceUnit.FilePath) is { ReplacesCron: true }))
            await CronPreview.PrintAsync(output, clock, cancel);
        await plan.PrintAsync(output);
        var mustConfirm = !parsed.GetValue(skipConfirmationOption);
        if (mustConfirm && (Console.IsInputRedirected || Terminal.AskYesNo("Continue? (y/n) ") != true))
            throw UsageError("Nothing was changed. To make these changes without a question, add --yes.");
        await plan.ApplyAsync(output, cancel);
    }

    /// <summary>Returns null if <c>init</c> or <c>join</c> has already set up the node.</summary>
    [SupportedOSPlatform("linux")]
    private ServiceChange? PlanNodeSetup(ParseResult parsed, SystemdMachine machine)
    {
        const string dataDir = ServiceUnit.DataDir,
            shared = ServiceUnit.SharedConfigFile;
        // Recognizes a repetition of the command that set up the node, as after a failure in a later step.
        const string digestFile = dataDir + "/.service-arguments";
        var contents = options.GetConfigFiles(parsed).Select(file => File.Exists(file) ? File.ReadAllText(file) : file);
        var arguments = string.Join('\0', contents.Concat(parsed.GetValue(options.SetOption) ?? []));
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(arguments)));
        if (NodeConfigFile.ExistsIn(dataDir))
        {
            if (arguments.Length == 0 || (File.Exists(digestFile) && File.ReadAllText(digestFile) == digest))
                return null;
            var remedy = $"Put the settings into {NodeConfigFile.GetPath(dataDir)}.";
            throw UsageError($"A node is already set up, so --config and --set would have no effect. {remedy}");
        }

        string[] files = [.. File.Exists(shared) ? [shared] : Array.Empty<string>(), .. options.GetConfigFiles(parsed)];
        var dataDirSetting = NodeOptions.ToSetArguments(ConfigLayers.DataDirKey, dataDir);
        string[] settings = [.. options.GetSettingOverrides(parsed), .. dataDirSetting];
        var output = parsed.InvocationConfiguration.Output;
        var call = new SetupArguments(files, settings, ["127.0.0.1"], machine.RootUserEnvironment, output, clock)
        {
            CallerStartsNode = true,
        };
        return new ServiceChange(
            $"Set up a node in {dataDir} that listens on localhost and requires a token, and give root's dcron that token",
            async cancel =>
            {
                await InitVerb.RunAsync(call, store: null, cancel);
                PrivateFile.Write(digestFile, digest);
            }
        );
    }

    [SupportedOSPlatform("windows")]
    private async Task<string> RunOnWindowsAsync(string verb, ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(replaceCronOption))
            throw UsageError("--replace-cron needs Linux. Use 'dcron crontab import' instead.");
        var name = parsed.GetRequiredValue(serviceNameOption);
        if (name.Length is 0 or > 80 || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
            throw UsageError($"'{name}' is not a valid service name. Use up to 80 letters, digits, '-', '_' and '.'.");
        using var service = new ServiceControl(name, clock);
        return verb switch
        {
            "install" => await InstallAsync(
                service,
                name,
                options.GetConfigFiles(parsed),
                options.GetSettingOverrides(parsed)
            ),
            "start" => await service.StartAsync(cancel),
            "stop" => await service.StopAsync(cancel),
            "uninstall" => await service.UninstallAsync(cancel),
            _ => service.GetStatusMessage(),
        };
    }

    [SupportedOSPlatform("windows")]
    private static async Task<string> InstallAsync(
        ServiceControl service,
        string serviceName,
        string[] files,
        string[] settings
    )
    {
        // A service gets the machine's environment variables, not this terminal's.
        var environment = Environment.GetEnvironmentVariables(EnvironmentVariableTarget.Machine);
        var config = NodeConfig.Load(files, settings, environment);
        if (files is [] && !NodeConfigFile.ExistsIn(config.DataDir))
        {
            throw new StartException(
                NodeExitCode.ConfigurationError,
                $"No node is set up in {config.DataDir}. Run 'dcrond init' or 'dcrond join' first. "
                    + "For an unauthenticated node, which lets every user of this machine run commands as SYSTEM, pass --config single.conf."
            );
        }

        string[] arguments =
        [
            .. files.SelectMany(file => new[] { "--config", file }),
            .. settings.SelectMany(setting => new[] { "--set", setting }),
        ];
        await service.InstallAsync([NodeService.WorkingDirectoryOption, Environment.CurrentDirectory, .. arguments]);
        return $"""
            The service {serviceName} is installed. It runs as SYSTEM, starts at boot and restarts after a failure.
              Log:           {NodeLog.GetLogDirectory(config)}
              Start it now:  dcrond service start{(
                serviceName == WindowsServiceHooks.DefaultServiceName ? "" : $" --service-name {serviceName}"
            )}
            """;
    }

    private static StartException UsageError(string message) => new(NodeExitCode.UsageError, message);

    private static StartException? ToStartException(Exception e, string service) =>
        e switch
        {
            _ when !OperatingSystem.IsWindows() || e is StartException or ConfigException =>
                SetupCommands.ToStartException(e),
            InvalidOperationException { InnerException: Win32Exception cause } => ToStartException(cause, service),
            Win32Exception { NativeErrorCode: Win32ErrorAccessDenied } => new(
                NodeExitCode.Refused,
                "Access is denied. Open the terminal with 'Run as administrator'."
            ),
            Win32Exception { NativeErrorCode: Win32ErrorNoSuchService } => new(
                NodeExitCode.Unreachable,
                $"The service {service} does not exist. Install it with 'dcrond service install'."
            ),
            Win32Exception => new(
                NodeExitCode.InternalError,
                $"Windows reported an error for the service {service}: {e.Message}"
            ),
            OperationCanceledException => new(
                NodeExitCode.Interrupted,
                "interrupted. The service operation continues in the background."
            ),
            _ => null,
        };
}
