using System.Collections;
using System.CommandLine;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Storage;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond store</c>: store operations that run on the node's machine and need no API.</summary>
internal sealed class StoreCommands(NodeOptions options, IDictionary environment, TimeProvider clock)
{
    private readonly Option<string> snapshot = new("--snapshot")
    {
        Description = "Recover from this snapshot instead of the member's data",
        HelpName = "FILE",
    };
    private readonly Option<bool> yes = new("--yes") { Description = "Do not ask for confirmation" };
    private readonly Option<bool> paused = new("--paused") { Description = "Pause all jobs before any of them runs" };
    private readonly Option<bool> catchUp = new("--catch-up")
    {
        Description = "Apply the misfire policy to missed due times, even if they already ran",
    };
    private readonly Option<string[]> address = new("--address")
    {
        Description = "This machine's address, if it differs from the node's",
        HelpName = "HOST",
    };

    public Command Create() =>
        new("store", "Migrate or repair a node's store, or maintain its managed etcd")
        {
            WithAction(
                new("copy", "Copy a stopped node's data from SQLite to the store in its settings"),
                (config, parsed, cancel) => new StoreCopy(config.Storage, Out(parsed)).RunAsync(cancel)
            ),
            WithAction(new("status", "Show the members of the managed etcd cluster"), (config, parsed, cancel) =>
                StatusAsync(ManagedEtcdSettings.From(config.Storage), Out(parsed), cancel)
            ),
            WithAction(
                new(
                    "recover",
                    "Make this stopped node the only etcd member. On a new machine, first copy 'trust' and 'node.conf' into the data directory"
                )
                {
                    snapshot,
                    address,
                    paused,
                    catchUp,
                    yes,
                },
                (config, parsed, cancel) =>
                    new Recovery(config.Storage, Out(parsed), clock) { Options = GetRestoreOptions(parsed) }.RunAsync(
                        parsed.GetValue(snapshot),
                        question => Confirm(parsed, question),
                        cancel
                    ),
                RestoreNodeFileAsync
            ),
            WithAction(
                new("mark-restored", "Record that this stopped node's store was restored with the database's own tools")
                {
                    paused,
                    catchUp,
                },
                MarkRestoredAsync
            ),
            WithAction(
                new("reset-history", "Set a stopped node's damaged SQLite history aside. Jobs are kept"),
                ResetHistoryAsync
            ),
            WithAction(
                new(
                    "new-authority",
                    "Replace the store's CA to lock out anyone who has its current keys, such as a revoked scheduler node"
                )
                {
                    yes,
                },
                (config, parsed, _) => ReplaceAuthorityAsync(ManagedEtcdSettings.From(config.Storage).Folder, parsed)
            ),
        };

    /// <param name="prepare">Runs before the settings are loaded.</param>
    private Command WithAction(
        Command command,
        Func<NodeConfig, ParseResult, CancellationToken, Task> act,
        Func<ParseResult, CancellationToken, Task>? prepare = null
    )
    {
        foreach (var option in (Option[])[options.DataDir, options.Config, options.Set])
            command.Add(option);
        command.SetAction(
            async (parsed, cancel) =>
            {
                try
                {
                    if (prepare is not null)
                        await prepare(parsed, cancel);
                    await act(
                        NodeConfig.Load(options.GetConfigFiles(parsed), options.GetSettings(parsed), environment),
                        parsed,
                        cancel
                    );
                    return (int)NodeExitCode.Ok;
                }
                catch (Exception e) when (Explain(e) is { } failure)
                {
                    parsed.InvocationConfiguration.Error.WriteLine($"dcrond: {failure.Message}");
                    return (int)failure.Code;
                }
            }
        );
        return command;
    }

    private static StartException? Explain(Exception fault) =>
        fault switch
        {
            ConfigException e => new(
                NodeExitCode.Configuration,
                $"invalid configuration:\n  {string.Join("\n  ", e.Problems)}"
            ),
            TrustException => new(
                NodeExitCode.Configuration,
                $"{fault.Message}. Copy the whole 'trust' directory from a single backup."
            ),
            OperationCanceledException => new(
                NodeExitCode.Interrupted,
                "Interrupted. Nothing was lost: run the command again."
            ),
            IOException or UnauthorizedAccessException => new(
                NodeExitCode.Store,
                $"{fault.Message} Run this as the node's user, and check for free disk space."
            ),
            _ => fault as StartException,
        };

    private static TextWriter Out(ParseResult parsed) => parsed.InvocationConfiguration.Output;

    private RestoreOptions GetRestoreOptions(ParseResult parsed) =>
        new(parsed.GetValue(catchUp), parsed.GetValue(paused));

    private Task RestoreNodeFileAsync(ParseResult parsed, CancellationToken cancel) =>
        parsed.GetValue(snapshot) is null && parsed.GetValue(address) is null or []
            ? Task.CompletedTask
            : NodeFileRestore.RunAsync(
                new SetupCall(
                    options.GetConfigFiles(parsed),
                    options.GetSettings(parsed),
                    parsed.GetValue(address) ?? [],
                    environment,
                    Out(parsed),
                    clock
                ),
                cancel
            );

    private Task MarkRestoredAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel)
    {
        var restore = GetRestoreOptions(parsed);
        restore.Record(config.Storage, clock.GetUtcNow());
        return Out(parsed)
            .WriteLineAsync(
                $"{restore.Description}\nStart {config.Name} before the other scheduler nodes.".AsMemory(),
                cancel
            );
    }

    private Task ResetHistoryAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel) =>
        Out(parsed)
            .WriteLineAsync(
                $"Moved the history to {SqliteFolder.SetHistoryAside(config.Storage, clock.GetUtcNow())}. Start the node to begin an empty one.".AsMemory(),
                cancel
            );

    private bool Confirm(ParseResult parsed, string question)
    {
        Out(parsed).WriteLine(question);
        if (parsed.GetValue(yes))
            return true;
        Out(parsed).Write("Continue? Type 'yes': ");
        return Console.ReadLine()?.Trim() == "yes";
    }

    private static async Task StatusAsync(ManagedEtcdSettings settings, TextWriter output, CancellationToken cancel)
    {
        settings.Folder.EnsureInitialized();
        if (!File.Exists(settings.Folder.Certificate))
            throw new StartException(NodeExitCode.Store, "This node has never run. Start dcrond first.");
        using var admin = new EtcdAdmin(settings, EtcdAdmin.CommandTimeout);
        var members = await admin.ListMembersAsync(cancel);
        if (members is not null)
            output.WriteLine(StoreReport.FromMembers(members).Text);
        foreach (var m in members ?? [])
            output.WriteLine(
                $"  {m.Name, -20} {(m.IsVoter ? "voter" : "learner"), -8} {(m.IsHealthy ? $"etcd {m.Version}" : "no answer"), -12} {m.ClientUrl}"
            );
        output.WriteLine(
            $"Latest local snapshot: {EtcdMaintenance.ListSnapshots(settings.Folder).LastOrDefault() ?? "none"}"
        );
        if (members is null)
            throw new StartException(
                NodeExitCode.Store,
                StoreReport.NoQuorum(settings.Known.Last).WithWarning(admin.CertificateError).Text
            );
    }

    private async Task ReplaceAuthorityAsync(StoreFolder folder, ParseResult parsed)
    {
        using var held = folder.Lock();
        if (!Confirm(parsed, "The other scheduler nodes will reject this one until they also have the new CA."))
            throw new StartException(NodeExitCode.Usage, "Nothing was changed. To continue, type 'yes' or add --yes.");
        await EtcdProcess.StopOrphanAsync(folder);
        StoreFolder.Write(folder.Authority, StoreCertificates.NewAuthority(clock.GetUtcNow()));
        Out(parsed)
            .WriteLine(
                $"Stop the other scheduler nodes, copy {folder.Authority} over theirs (it is secret), then start all nodes."
            );
    }
}
