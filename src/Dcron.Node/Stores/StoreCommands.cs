using System.CommandLine;
using Dcron.Node.Configuration;
using Dcron.Node.Stores.Copy;
using Dcron.Node.Stores.Managed;

namespace Dcron.Node.Stores;

/// <summary><c>dcrond store</c>: what is done with a store on the node's machine, where no API can be asked.</summary>
internal static class StoreCommands
{
    private static readonly Option<string> DataDir = new("--data-dir") { Description = "The node's data folder; its node.conf is read", Recursive = true };
    private static readonly Option<string[]> Files = new("--config", "-c") { Description = "A configuration file; may be repeated", Recursive = true };
    private static readonly Option<string[]> Set = new("--set", "-s") { Description = "One setting, path=value; may be repeated", Recursive = true };
    private static readonly Option<string> Snapshot = new("--snapshot") { Description = "From this snapshot, not from the member's data", HelpName = "FILE" };
    private static readonly Option<bool> Yes = new("--yes") { Description = "Do not ask" };

    public static async Task<NodeExitCode> RunAsync(string[] args)
    {
        var parsed = new RootCommand { Create() }.Parse(args);
        foreach (var error in parsed.Errors) Console.Error.WriteLine($"dcrond: {error.Message} Try dcrond store --help.");
        return parsed.Errors.Count > 0 ? NodeExitCode.Usage : (NodeExitCode)await parsed.InvokeAsync();
    }

    private static Command Create() => new("store", "Move a node's store, or look after the etcd that it runs")
    {
        DataDir, Files, Set,
        Verb(new("copy", "Move a stopped node from SQLite to the store that its settings name"), (config, _, cancel) =>
            new StoreCopy(config, Console.Out).RunAsync(cancel)),
        Verb(new("status", "Show the members of the etcd that the nodes run"), (config, _, cancel) => StatusAsync(ManagedEtcdSettings.Of(config), cancel)),
        Verb(new("recover", "Make this stopped node the only member, where the majority is gone for good") { Snapshot, Yes }, (config, parsed, cancel) =>
            new Recovery(config, Console.Out, TimeProvider.System).RunAsync(parsed.GetValue(Snapshot), question => Agrees(parsed, question), cancel)),
        Verb(new("new-authority", "Lock out whoever has the store's present keys, such as a revoked scheduler node") { Yes }, (config, parsed, _) =>
            NewAuthorityAsync(ManagedEtcdSettings.Of(config).Folder, parsed)),
    };

    private static Command Verb(Command command, Func<NodeConfig, ParseResult, CancellationToken, Task> act)
    {
        command.SetAction(async (parsed, cancel) =>
        {
            try
            {
                await act(Load(parsed), parsed, cancel);
                return (int)NodeExitCode.Ok;
            }
            catch (Exception e) when (Explain(e) is { } failure)
            {
                Console.Error.WriteLine($"dcrond: {failure.Message}");
                return (int)failure.Code;
            }
        });
        return command;
    }

    private static StartException? Explain(Exception fault) => fault switch
    {
        ConfigException e => new(NodeExitCode.Configuration, $"the configuration cannot be used:\n  {string.Join("\n  ", e.Problems)}"),
        OperationCanceledException => new(NodeExitCode.Interrupted, "Interrupted. Nothing is lost: run the command again."),
        IOException or UnauthorizedAccessException => new(NodeExitCode.Store, $"{fault.Message} Run this as the node's user, with room on its disk."),
        _ => fault as StartException,
    };

    private static NodeConfig Load(ParseResult parsed)
    {
        var folder = parsed.GetValue(DataDir);
        var own = Path.Combine(folder ?? "data", "node.conf");
        var files = parsed.GetValue(Files) is { Length: > 0 } given ? given : File.Exists(own) ? [own] : [];
        string[] where = folder is null ? [] : [$"dcron.data-dir={folder}"];
        return NodeConfig.Load(files, [.. parsed.GetValue(Set) ?? [], .. where], Environment.GetEnvironmentVariables());
    }

    private static bool Agrees(ParseResult parsed, string question)
    {
        Console.WriteLine(question);
        if (parsed.GetValue(Yes)) return true;
        Console.Write("Go on? Answer 'yes': ");
        return Console.ReadLine()?.Trim() == "yes";
    }

    private static async Task StatusAsync(ManagedEtcdSettings settings, CancellationToken cancel)
    {
        settings.Folder.Require();
        if (!File.Exists(settings.Folder.Certificate)) throw new StartException(NodeExitCode.Store, "This node has never run. Start dcrond.");
        using var admin = new EtcdAdmin(settings);
        var members = await admin.LookAsync(cancel);
        if (members is not null) Console.WriteLine(StoreReport.Of(members).Text);
        foreach (var m in members ?? [])
            Console.WriteLine($"  {m.Name,-20} {(m.Votes ? "voter" : "learner"),-8} {(m.Answers ? $"etcd {m.Version}" : "no answer"),-10} {m.ClientUrl}");
        if (File.Exists(settings.Folder.Database)) Console.WriteLine($"Data here last written: {File.GetLastWriteTimeUtc(settings.Folder.Database):u}");
        Console.WriteLine($"Last snapshot here: {Upkeep.SnapshotsIn(settings.Folder).LastOrDefault() ?? "none"}");
        if (members is null) throw new StartException(NodeExitCode.Store, StoreReport.WithoutMajority(settings.Known.Last).And(admin.Distrust).Text);
    }

    private static async Task NewAuthorityAsync(StoreFolder folder, ParseResult parsed)
    {
        using var held = folder.Lock();
        if (!Agrees(parsed, "The other scheduler nodes will refuse this one until they have the new authority, too."))
            throw new StartException(NodeExitCode.Usage, "Nothing is changed. To go on answer 'yes', or add --yes.");
        await EtcdProcess.StopLeftAsync(folder);
        StoreFolder.Write(folder.Authority, StoreCertificates.NewAuthority(TimeProvider.System.GetUtcNow()));
        Console.WriteLine($"Stop the other scheduler nodes, copy {folder.Authority} over theirs (it is secret), and start all.");
    }
}
