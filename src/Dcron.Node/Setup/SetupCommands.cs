using System.Collections;
using System.CommandLine;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Runners.Platform;

namespace Dcron.Node.Setup;

/// <summary>The verbs of <c>dcrond</c> that set a node up.</summary>
internal sealed class SetupCommands(NodeOptions options, IDictionary environment, TimeProvider clock)
{
    private readonly Option<string[]> addresses = new("--address")
    {
        Description = "The host name or IP address by which other nodes reach this one; more of them are for its certificate",
        HelpName = "HOST",
    };

    private readonly Option<string?> name = new("--name") { Description = "The node's name, dcron.node.name. Default: the machine's", HelpName = "NAME" };

    public Command Init()
    {
        var store = new Option<string?>("--store") { Description = "Where the jobs are kept; etcd: one that dcrond runs. Default: sqlite" };
        store.AcceptOnlyFromAmong("sqlite", "etcd", "postgresql");
        var command = new Command("init", "Makes this machine the first node of a cluster: authority, certificate, settings, an administrator's token")
        {
            addresses, name, store,
        };
        return Acting(command, (call, parsed, cancel) => InitVerb.RunAsync(call, parsed.GetValue(store), cancel));
    }

    public Command Join()
    {
        var address = new Argument<string>("ADDRESS") { Description = "Of a node of the cluster, as host:port" };
        var token = new Argument<string>("TOKEN") { Description = "The invitation" };
        var replace = new Option<bool>("--replace") { Description = "Take the name of a node that is gone for good; that one is revoked" };
        var command = new Command("join", "Makes this machine a node of a cluster, by the line that 'dcron node invite' prints")
        {
            address, token, addresses, name, replace,
        };
        return Acting(command, (call, parsed, cancel) =>
            JoinVerb.RunAsync(call, parsed.GetRequiredValue(address), parsed.GetRequiredValue(token), parsed.GetValue(replace), cancel));
    }

    public Command AdminToken() => Acting(
        new Command("admin-token", "Prints a new administrator's token, on a scheduler node: the way back when all tokens are lost"),
        (call, parsed, _) => AdminTokenVerb.RunAsync(call, parsed.InvocationConfiguration.Error));

    private Command Acting(Command command, Func<SetupCall, ParseResult, CancellationToken, Task> act)
    {
        foreach (var option in (Option[])[options.DataDir, options.Config, options.Set]) command.Add(option);
        command.SetAction(async (parsed, cancel) =>
        {
            string[] settings = [.. options.SettingsOf(parsed), .. NodeOptions.AsSetting(TrustSettings.NameKey, parsed.GetValue(name))];
            var console = parsed.InvocationConfiguration;
            try
            {
                var call = new SetupCall(options.FilesOf(parsed), settings, parsed.GetValue(addresses) ?? [], environment, console.Output, clock);
                await act(call, parsed, cancel);
                return (int)NodeExitCode.Ok;
            }
            catch (Exception e) when (Explain(e) is { } known)
            {
                await console.Error.WriteLineAsync($"dcrond {command.Name}: {known.Message}");
                return (int)known.Code;
            }
        });
        return command;
    }

    private static StartException? Explain(Exception e) => e switch
    {
        StartException start => start,
        ConfigException wrong => new(NodeExitCode.Configuration, $"the configuration cannot be used:\n  {string.Join("\n  ", wrong.Problems)}"),
        TrustException => new(NodeExitCode.Store, $"{e.Message}. Nothing was changed. To begin anew, name an empty folder by --data-dir."),
        IOException or UnauthorizedAccessException =>
            new(NodeExitCode.Store, $"The data folder cannot be written: {e.Message.TrimEnd('.')}. Name one by --data-dir that this account may write."),
        OperationCanceledException => new(NodeExitCode.Interrupted, "interrupted. The same command can be run again."),
        _ => PortCheck.Explain(e),
    };
}
