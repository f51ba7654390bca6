using Dcron.Node;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Logging;
using Dcron.Node.Spool;
using Dcron.Node.Windows;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Pam;
using Dcron.Runners.Shell.Shim;
using Microsoft.Extensions.Hosting.WindowsServices;
using Serilog.Events;

// The crontab command, a shim and a PAM wrapper load neither the settings nor Akka.
if (OperatingSystem.IsLinux() && CrontabProgram.IsInvokedAsCrontab())
    return await CrontabProgram.RunAsync(args);
if (OperatingSystem.IsLinux() && args is [PamProgram.SubcommandName])
    return PamProgram.Run();
if (!OperatingSystem.IsWindows())
    return args is [ShimProgram.SubcommandName] ? ShimProgram.Run() : await RunAsync(args, null);

// JSON is UTF-8, whatever the code page of the console.
if (Console.IsOutputRedirected)
    Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), new UTF8Encoding(false)) { AutoFlush = true });

// A manually installed service lacks the folder option, so also ask Windows whether this process is a service.
var isService = args is [NodeService.WorkingDirectoryOption, ..] || WindowsServiceHelpers.IsWindowsService();
return isService ? new NodeService(args, RunAsync).RunUntilStopped() : await RunAsync(args, null);

static async Task<int> RunAsync(string[] args, WindowsServiceHooks? service)
{
    // Register first, because SIGHUP would kill a node that is still reading its configuration. Subcommands such as
    // init keep the default action.
    using var hangUps = args is [] or [['-', ..], ..] ? new ReloadSignals() : null;
    if (ProxyRules.ReadNoProxy(Environment.GetEnvironmentVariable) is { } direct)
        HttpClient.DefaultProxy = new ProxyRules(HttpClient.DefaultProxy, direct);
    var call = await NodeCommandLine.RunAsync(args, Environment.GetEnvironmentVariables(), new(), TimeProvider.System);
    if (call.ExitCode is { } ended)
        return (int)ended;

    var load = () =>
        NodeConfig.Load(call.ConfigFilePaths, call.SettingOverrides, Environment.GetEnvironmentVariables());
    var start = () =>
        NodeConfig.LoadOrFallBack(call.ConfigFilePaths, call.SettingOverrides, Environment.GetEnvironmentVariables());
    NodeConfig config;
    try
    {
        config = call.ShouldPrintConfig ? load() : start();
    }
    catch (ConfigException e)
    {
        var priority = SystemdJournalFormatter.IsConnectedToJournal(SystemdJournalFormatter.StderrDescriptor)
            ? SystemdJournalFormatter.GetPriorityPrefix(LogEventLevel.Fatal)
            : "";
        Console.Error.WriteLine($"{priority}dcrond: invalid configuration:");
        foreach (var problem in e.Problems)
            Console.Error.WriteLine($"{priority}  {problem}");
        return (int)NodeExitCode.ConfigurationError;
    }

    if (call.ShouldPrintConfig)
    {
        Console.Write(config.MaskedHocon);
        foreach (var warning in config.Warnings)
            Console.Error.WriteLine($"dcrond: {warning}");
        return (int)NodeExitCode.Ok;
    }

    if (!ContainerInit.IsRunningAsPid1)
        return (int)await NodeProcess.RunAsync(config, load, start, hangUps, service);
    var adopts = DcronSettings.FromConfig(config.Hocon).OrphanedCommandPolicy == OrphanPolicy.Adopt;
    return await ContainerInit.RunNodeAsync(args, adopts);
}
