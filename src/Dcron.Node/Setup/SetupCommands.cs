using System.Collections;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary>The <c>dcrond</c> subcommands that set up a node.</summary>
internal sealed class SetupCommands(NodeOptions options, IDictionary environment, TimeProvider clock)
{
    private readonly Option<string[]> addressOption = new("--address")
    {
        Description =
            "Host name or IP address at which other nodes reach this one; repeat it to add names to the certificate",
        HelpName = "HOST",
    };

    private readonly Option<string?> nodeNameOption = new("--name")
    {
        Description = "Node name (dcron.node.name). Default: the host name",
        HelpName = "NAME",
    };

    private readonly Option<bool> serviceOption = new("--service")
    {
        Description = "Linux: also install and start the service, and print the command for the next machine",
    };

    public Command CreateInitCommand()
    {
        var store = new Option<string?>("--store")
        {
            Description = "Storage backend; etcd runs an etcd managed by dcrond. Default: sqlite",
        };
        store.AcceptOnlyFromAmong("sqlite", "etcd", "postgresql");
        var adopt = new Option<bool>("--adopt-store")
        {
            Description = "Use a copy of another cluster's store, with its jobs paused and its alerts silenced",
        };
        var command = new Command(
            "init",
            "Set up the first node of a cluster: certificate authority (CA), certificate, settings and an administrator token"
        )
        {
            addressOption,
            nodeNameOption,
            store,
            adopt,
            serviceOption,
        };
        return WithAction(command, async (call, parsed, cancel) =>
        {
            if (WantsService(parsed))
                await (await MachineSetup.PrepareAsync(call, cancel)).InitAsync(
                    parsed.GetValue(store),
                    parsed.GetValue(adopt),
                    cancel
                );
            else
                await InitVerb.RunAsync(call, parsed.GetValue(store), cancel, parsed.GetValue(adopt));
        });
    }

    public Command CreateJoinCommand()
    {
        var address = new Argument<string>("ADDRESS") { Description = "Address of a cluster node, as host:port" };
        var token = new Argument<string>("TOKEN") { Description = "Invitation token" };
        var replace = new Option<bool>("--replace")
        {
            Description = "Reuse the name of a permanently lost node, and revoke that node",
        };
        const string description = "Join this machine to a cluster, using the command that 'dcron node invite' prints";
        var command = new Command("join", description)
        {
            address,
            token,
            addressOption,
            nodeNameOption,
            replace,
            serviceOption,
        };
        return WithAction(command, async (call, parsed, cancel) =>
        {
            var (node, invitation) = (parsed.GetRequiredValue(address), parsed.GetRequiredValue(token));
            if (WantsService(parsed))
                await (await MachineSetup.PrepareAsync(call, cancel)).JoinAsync(
                    node,
                    invitation,
                    parsed.GetValue(replace),
                    cancel
                );
            else
                await JoinVerb.RunAsync(call, node, invitation, parsed.GetValue(replace), cancel);
        });
    }

    public Command CreateAdminTokenCommand() =>
        WithAction(
            new Command(
                "admin-token",
                "Create an administrator token on a scheduler node, to regain access when all tokens are lost"
            ),
            (call, parsed, _) => AdminTokenVerb.RunAsync(call, parsed.InvocationConfiguration.Error)
        );

    [SupportedOSPlatformGuard("linux")]
    private bool WantsService(ParseResult parsed)
    {
        if (parsed.GetValue(serviceOption) && !OperatingSystem.IsLinux())
            throw new StartException(
                NodeExitCode.UsageError,
                "--service needs Linux. Omit it, then use 'dcrond service install' on Windows, or launchctl on macOS."
            );
        return parsed.GetValue(serviceOption);
    }

    private Command WithAction(Command command, Func<SetupArguments, ParseResult, CancellationToken, Task> act)
    {
        foreach (var option in (Option[])[options.DataDirOption, options.ConfigOption, options.SetOption])
            command.Add(option);
        command.SetAction(
            async (parsed, cancel) =>
            {
                var name = NodeOptions.ToSetArguments(TrustSettings.NodeNameKey, parsed.GetValue(nodeNameOption));
                string[] settings = [.. options.GetSettingOverrides(parsed), .. name];
                var console = parsed.InvocationConfiguration;
                try
                {
                    var files = options.GetConfigFiles(parsed);
                    var addresses = parsed.GetValue(addressOption) ?? [];
                    var call = new SetupArguments(files, settings, addresses, environment, console.Output, clock);
                    await act(call, parsed, cancel);
                    return (int)NodeExitCode.Ok;
                }
                catch (Exception e) when (ToStartException(e) is { } known)
                {
                    await console.Error.WriteLineAsync($"dcrond {command.Name}: {known.Message}");
                    return (int)known.ExitCode;
                }
            }
        );
        return command;
    }

    public static StartException? ToStartException(Exception e) =>
        e switch
        {
            StartException start => start,
            ConfigException wrong => new(
                NodeExitCode.ConfigurationError,
                $"invalid configuration:\n  {string.Join("\n  ", wrong.Problems)}"
            ),
            TrustException => new(
                NodeExitCode.StoreUnavailable,
                $"{e.Message}. Nothing was changed. To start over, specify an empty directory with --data-dir."
            ),
            IOException or UnauthorizedAccessException => new(
                NodeExitCode.StoreUnavailable,
                $"Cannot write to the data directory: {e.Message.TrimEnd('.')}. Use --data-dir to specify one that this user can write to."
            ),
            OperationCanceledException => new(
                NodeExitCode.Interrupted,
                "interrupted. It is safe to run the same command again."
            ),
            _ => PortCheck.ToBindFailureException(e),
        };
}
