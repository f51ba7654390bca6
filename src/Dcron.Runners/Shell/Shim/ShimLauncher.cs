using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>
/// Starts a shim in its own session. Under systemd it also gets its own scope if its commands must outlive the service.
/// </summary>
/// <param name="onShimCrashed">Called with the cause if a shim that has started ends abnormally.</param>
internal sealed class ShimLauncher(
    ShimOptions options,
    TimeProvider clock,
    Action<string> logWarning,
    Action<string> onShimCrashed
)
{
    // These settings save memory, because a shim needs little CPU and several shims may run at once. The node's own
    // runtime settings favor throughput instead.
    private static readonly Dictionary<string, string> LowMemoryRuntimeSettings = new()
    {
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_gcConcurrent"] = "0",
        ["DOTNET_GCgen0size"] = "200000",
        ["DOTNET_TieredPGO"] = "0",
        ["DOTNET_EnableDiagnostics"] = "0",
    };

    /// <summary>Why commands would not survive a node restart although adoption is on, or null.</summary>
    public string? AdoptionProblem { get; private set; }

    private bool ShouldSupportAdoption => options is { IsAdoptionEnabled: true, SocketFolder: not null };

    /// <exception cref="CannotStartException"/>
    public async Task<ShimConnection> StartAsync()
    {
        ProgramResolver.EnsureNodeProgramExists(options.ShimCommandLine[0]);
        var service = ShouldSupportAdoption ? SystemdService.FindCurrent() : null;
        if (service is not null && await StartInScopeAsync(service, withOomPolicy: true) is { } scoped)
            return scoped;
        return await StartAsync(options.ShimCommandLine, hasScope: false);
    }

    private async Task<ShimConnection?> StartInScopeAsync(SystemdService service, bool withOomPolicy)
    {
        try
        {
            var prefix = service.GetScopeCommandPrefix(withOomPolicy);
            return await StartAsync([.. prefix, .. options.ShimCommandLine], hasScope: true);
        }
        catch (CannotStartException fault)
        {
            if (withOomPolicy)
                return await StartInScopeAsync(service, withOomPolicy: false);
            if (!service.KeepsChildrenOnStop())
                logWarning(
                    AdoptionProblem =
                        $"The shim has no systemd scope: {fault.Message}. To let commands survive a restart, set KillMode=process in {service.Unit}."
                );
            return null;
        }
    }

    private async Task<ShimConnection> StartAsync(IReadOnlyList<string> command, bool hasScope)
    {
        var environment = new NodeEnvironment(Environment.GetEnvironmentVariables()).CopyAll();
        foreach (var (name, value) in LowMemoryRuntimeSettings)
            environment[name] = value;
        // Disable startup hooks, because a monitoring agent that they load could write to standard output and corrupt
        // the channel.
        environment.Remove("DOTNET_STARTUP_HOOKS");
        var launch = new Launch(command[0], [.. command.Skip(1)], null, "/", environment, Stdin: "")
        {
            MarkStderr = true,
            SamplesMemory = false,
        };
        var process = ChildProcess.Start(launch);
        var errors = ReadErrorsAsync(process.Output[1]);
        var channel = new ShimChannel(process.Output[0], process.Input!, process.Input!.Dispose);
        var init = new Init
        {
            Node = options.NodeName,
            Owner = options.OwnerIncarnation.Value,
            SocketFolder = ShouldSupportAdoption ? ChooseSocketFolder() : "",
            HasScope = hasScope,
        };
        channel.Send(new Frame { Init = init });

        var connection = new ShimConnection(channel, process.Kill, options.NodeName, clock)
        {
            Pid = process.Pid,
            HasSystemdScope = hasScope,
            SupportsAdoption = ShouldSupportAdoption,
        };
        if (await connection.OpenAsync(options.AttachTimeout) is not { } welcome)
        {
            process.Kill();
            var reason = await errors is { Length: > 0 } text
                ? text
                : $"it did not respond ({(await process.Exited).Reason})";
            throw new CannotStartException($"'{command[0]}' failed: {reason}");
        }

        if (welcome.WhyNoSocket.Length > 0)
        {
            AdoptionProblem =
                $"The shim cannot listen in {options.SocketFolder}: {welcome.WhyNoSocket.TrimEnd('.')}. "
                + "Commands cannot be adopted. Fix that, and restart the node.";
            logWarning(AdoptionProblem);
        }

        _ = ReportAbnormalExitAsync(process, errors);
        return connection;
    }

    private string ChooseSocketFolder()
    {
        var folder = options.SocketFolder!;
        try
        {
            return options.FallbackSocketFolder is null || FallbackFolder.IsWritable(folder)
                ? folder
                : options.FallbackSocketFolder.GetOrCreatePath();
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // Use the original folder anyway. The shim then reports why it cannot listen there.
            return folder;
        }
    }

    private async Task ReportAbnormalExitAsync(ChildProcess process, Task<string> errors)
    {
        if (await process.Exited is not { Code: not 0 } exit)
            return;
        onShimCrashed(exit.Reason);
        logWarning(
            $"The shim (process {process.Pid}) has ended: {exit.Reason}. Its commands are lost; a new shim takes its place. {await errors}".TrimEnd()
        );
    }

    private static async Task<string> ReadErrorsAsync(Stream errors)
    {
        using var reader = new StreamReader(errors, Encoding.UTF8);
        return (await reader.ReadToEndAsync()).Trim().TrimEnd('.');
    }
}
