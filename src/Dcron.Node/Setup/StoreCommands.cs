using System.Collections;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Storage;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond store</c>: store operations that run on the node's machine and need no API.</summary>
internal sealed class StoreCommands(NodeOptions options, IDictionary environment, TimeProvider clock)
{
    private readonly Option<string> snapshotOption = new("--snapshot")
    {
        Description = "Recover from this snapshot instead of the member's data",
        HelpName = "FILE",
    };
    private readonly Option<bool> skipConfirmationOption = new("--yes") { Description = "Do not ask for confirmation" };
    private readonly Option<bool> pauseJobsOption = new("--paused")
    {
        Description = "Pause all jobs before any of them runs",
    };
    private readonly Option<bool> catchUpOption = new("--catch-up")
    {
        Description = "Apply the misfire policy to missed due times, even if they already ran",
    };
    private readonly Option<string[]> addressOption = new("--address")
    {
        Description = "This machine's address, if it differs from the node's",
        HelpName = "HOST",
    };

    public Command Create() =>
        new("store", "Migrate or repair a node's store, or maintain its managed etcd")
        {
            WithAction(new("copy", "Copy a stopped node's data from SQLite to the store in its settings"), CopyAsync),
            WithAction(new("status", "Show the members of the managed etcd cluster"), (config, parsed, cancel) =>
                PrintEtcdStatusAsync(ManagedEtcdSettings.From(config.Storage), GetOutputWriter(parsed), cancel)
            ),
            WithAction(
                new(
                    "recover",
                    "Make this stopped node the only etcd member. On a new machine, first copy 'trust' and 'node.conf' into the data directory"
                )
                {
                    snapshotOption,
                    addressOption,
                    pauseJobsOption,
                    catchUpOption,
                    skipConfirmationOption,
                },
                (config, parsed, cancel) =>
                    new QuorumRecovery(config.Storage, GetOutputWriter(parsed), clock)
                    {
                        Options = GetRestoreOptions(parsed),
                    }.RunAsync(parsed.GetValue(snapshotOption), question => Confirm(parsed, question), cancel),
                RestoreNodeFileAsync
            ),
            WithAction(
                new("mark-restored", "Record that this stopped node's store or data directory was restored from a copy")
                {
                    pauseJobsOption,
                    catchUpOption,
                },
                MarkRestoredAsync
            ),
            WithAction(
                new(
                    "adopt",
                    "Let this stopped node use a copy of another cluster's store, with its jobs paused and its alerts silenced"
                ),
                AdoptAsync
            ),
            WithAction(
                new("reset-alerts", "Set damaged alert state aside, including the silences. The nodes may be running"),
                ResetAlertsAsync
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
                    skipConfirmationOption,
                },
                (config, parsed, _) => ReplaceCaAsync(ManagedEtcdSettings.From(config.Storage).Folder, parsed)
            ),
        };

    /// <param name="prepare">Runs before the settings are loaded.</param>
    private Command WithAction(
        Command command,
        Func<NodeConfig, ParseResult, CancellationToken, Task> act,
        Func<ParseResult, CancellationToken, Task>? prepare = null
    )
    {
        foreach (var option in (Option[])[options.DataDirOption, options.ConfigOption, options.SetOption])
            command.Add(option);
        command.SetAction(
            async (parsed, cancel) =>
            {
                try
                {
                    if (prepare is not null)
                        await prepare(parsed, cancel);
                    var settings = options.GetSettingOverrides(parsed);
                    var config = NodeOptions.LoadExistingNode(options.GetConfigFiles(parsed), settings, environment);
                    await act(config, parsed, cancel);
                    return (int)NodeExitCode.Ok;
                }
                catch (Exception e) when (ToStartException(e) is { } failure)
                {
                    parsed.InvocationConfiguration.Error.WriteLine($"dcrond: {failure.Message}");
                    return (int)failure.ExitCode;
                }
            }
        );
        return command;
    }

    private static StartException? ToStartException(Exception fault) =>
        fault switch
        {
            ConfigException e => new(
                NodeExitCode.ConfigurationError,
                $"invalid configuration:\n  {string.Join("\n  ", e.Problems)}"
            ),
            TrustException => new(
                NodeExitCode.ConfigurationError,
                $"{fault.Message}. Copy the whole 'trust' directory from a single backup."
            ),
            OperationCanceledException => new(
                NodeExitCode.Interrupted,
                "Interrupted. Nothing was lost: run the command again."
            ),
            IOException or UnauthorizedAccessException => new(
                NodeExitCode.StoreUnavailable,
                $"{fault.Message} Run this as the node's user, and check for free disk space."
            ),
            _ => fault as StartException,
        };

    private static TextWriter GetOutputWriter(ParseResult parsed) => parsed.InvocationConfiguration.Output;

    private static async Task CopyAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel)
    {
        await new StoreCopy(config.Storage, GetOutputWriter(parsed)).RunAsync(cancel);
        await GetOutputWriter(parsed).WriteLineAsync("Start dcrond with these settings.");
    }

    private RestoreOptions GetRestoreOptions(ParseResult parsed) =>
        new(parsed.GetValue(catchUpOption), parsed.GetValue(pauseJobsOption));

    private Task RestoreNodeFileAsync(ParseResult parsed, CancellationToken cancel)
    {
        var addresses = parsed.GetValue(addressOption) ?? [];
        if (parsed.GetValue(snapshotOption) is null && addresses is [])
            return Task.CompletedTask;
        var files = options.GetConfigFiles(parsed);
        var settings = options.GetSettingOverrides(parsed);
        var call = new SetupArguments(files, settings, addresses, environment, GetOutputWriter(parsed), clock);
        return NodeFileRestore.RunAsync(call, cancel);
    }

    private Task MarkRestoredAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel)
    {
        var message = RestoredNode.Mark(config, GetRestoreOptions(parsed), clock.GetUtcNow());
        return GetOutputWriter(parsed).WriteLineAsync(message.AsMemory(), cancel);
    }

    private async Task AdoptAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel)
    {
        await StoreOwnership.AdoptAsync(config.Storage, clock, cancel);
        GetOutputWriter(parsed)
            .WriteLine($"{StoreOwnership.AdoptionMessage}\nStart {config.Name} before the other scheduler nodes.");
    }

    private async Task ResetAlertsAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel) =>
        GetOutputWriter(parsed)
            .WriteLine(
                await AlertStateReset.RunAsync(config.Storage, clock.GetUtcNow(), cancel)
                    ? "The alert state was set aside, and alerting resumes by itself. Add your silences again."
                    : "The alert state is readable; nothing was changed."
            );

    private Task ResetHistoryAsync(NodeConfig config, ParseResult parsed, CancellationToken cancel)
    {
        var archive = SqliteFolder.ArchiveHistoryFile(config.Storage, clock.GetUtcNow());
        var message = $"Moved the history to {archive}. Start the node to begin an empty one.";
        return GetOutputWriter(parsed).WriteLineAsync(message.AsMemory(), cancel);
    }

    private bool Confirm(ParseResult parsed, string question)
    {
        GetOutputWriter(parsed).WriteLine(question);
        if (parsed.GetValue(skipConfirmationOption))
            return true;
        GetOutputWriter(parsed).Write("Continue? Type 'yes': ");
        return Console.ReadLine()?.Trim() == "yes";
    }

    private static async Task PrintEtcdStatusAsync(
        ManagedEtcdSettings settings,
        TextWriter output,
        CancellationToken cancel
    )
    {
        settings.Folder.EnsureInitialized();
        if (!File.Exists(settings.Folder.MemberCertificateFile))
            throw new StartException(NodeExitCode.StoreUnavailable, "This node has never run. Start dcrond first.");
        using var admin = new EtcdAdmin(settings, EtcdAdmin.CliCommandTimeout);
        var members = await admin.ListMembersAsync(cancel);
        if (members is not null)
            output.WriteLine(StoreReport.FromMembers(members).Text);
        foreach (var m in members ?? [])
            output.WriteLine(
                $"  {m.Name, -20} {(m.IsVoter ? "voter" : "learner"), -8} {(m.IsHealthy ? $"etcd {m.Version}" : "no answer"), -12} {m.ClientUrl}"
            );
        var snapshot = EtcdMaintenance.ListSnapshots(settings.Folder).LastOrDefault() ?? "none";
        output.WriteLine($"Latest local snapshot: {snapshot}");
        if (members is not null)
            return;
        var report = StoreReport.ForLostQuorum(settings.KnownEtcdMembers.LastSavedMembership);
        throw new StartException(NodeExitCode.StoreUnavailable, report.WithWarning(admin.CertificateError).Text);
    }

    private async Task ReplaceCaAsync(StoreFolder folder, ParseResult parsed)
    {
        using var held = folder.AcquireLock();
        if (!Confirm(parsed, "The other scheduler nodes will reject this one until they also have the new CA."))
            throw new StartException(
                NodeExitCode.UsageError,
                "Nothing was changed. To continue, type 'yes' or add --yes."
            );
        await EtcdProcess.StopOrphanAsync(folder);
        StoreFolder.WriteFileAtomically(folder.CaFile, StoreCertificates.CreateCaPem(clock.GetUtcNow()));
        var next =
            $"Stop the other scheduler nodes, copy {folder.CaFile} over theirs (it is secret), then start all nodes.";
        GetOutputWriter(parsed).WriteLine(next);
    }
}
