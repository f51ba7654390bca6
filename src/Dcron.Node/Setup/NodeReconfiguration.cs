using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Storage;

namespace Dcron.Node.Setup;

/// <summary>Opens a single node to other machines, or moves it from SQLite to a shared store. It keeps its identity,
/// tokens and other settings.</summary>
internal sealed class NodeReconfiguration(SetupArguments call, NodeDraft draft, NodeConfig config, bool copiesStore)
{
    public required bool HasChanges { get; init; }

    /// <summary>Changes nothing, so the node may still be running.</summary>
    /// <exception cref="StartException">The change is not possible.</exception>
    public static async Task<NodeReconfiguration> PlanAsync(
        SetupArguments call,
        NodeConfig before,
        string? store,
        CancellationToken cancel
    )
    {
        var wasSqlite = before.JournalSqlStore is { IsSqlite: true };
        var current =
            wasSqlite ? "sqlite"
            : before.Etcd is null ? "postgresql"
            : "etcd";
        if (!before.HasRole(NodeRoles.Scheduler))
            throw Refuse(
                $"{before.Name} has joined a cluster without the scheduler role. To run it as a service, use 'dcrond service install'."
            );
        if (!wasSqlite && (store ?? current) != current)
            throw Refuse($"{before.Name} already uses {current}, and only SQLite can be migrated. Omit --store.");

        var draft = new NodeDraft(call);
        await ChooseAddressAsync(draft, before, call.Addresses, cancel);
        if (wasSqlite)
            InitVerb.ChooseStore(draft, store, hasFiles: true);
        var config = draft.BuildConfigWithCertificate(before.Trust!.Current.Cluster.Id);
        if (config.RemotingAddress != before.RemotingAddress && !IsOnlyNode(before))
            throw Refuse(
                $"Other nodes know {before.Name} as {before.RemotingAddress}. Keep that address, or revoke them first."
            );

        var runsEtcd = config.Etcd?.ManagedSettings is not null;
        if (wasSqlite && runsEtcd)
            await StoreSetup.EnsureMemberCanRunAsync(config.Storage, joins: false, store: null);
        var sqlite = new SqliteFolder(draft.DataDir);
        var copiesStore = wasSqlite
            ? config.JournalSqlStore is not { IsSqlite: true } && File.Exists(sqlite.JournalFile)
            : runsEtcd && sqlite.UnmigratedJournalWarning is not null;
        var differs = config.RawSettings.All.Any(one => before.RawSettings.Find(one.Path)?.ToHocon() != one.ToHocon());
        return new(call, draft, config, copiesStore) { HasChanges = copiesStore || differs };
    }

    public static bool IsOnlyNode(NodeConfig config) =>
        config.Trust!.Current.Cluster.GetUnrevokedNodes().All(node => node.Name == config.Name);

    public static bool ListensOnLocalhost(NodeConfig config) => new Uri($"tcp://{config.RemotingAddress}").IsLoopback;

    /// <summary>The node must be stopped. Its settings change last, so the old ones still work after a failure.</summary>
    public async Task ApplyAsync(CancellationToken cancel)
    {
        NodePorts.EnsureBindable(config);
        if (copiesStore)
            await new StoreCopy(config.Storage, call.Out).RunAsync(cancel);
        else
            await StoreSetup.CreateIfMissingAsync(config.Storage);
        draft.WriteSettings(config, config.Trust!.Current.Cluster.Id);
    }

    private static async Task ChooseAddressAsync(
        NodeDraft draft,
        NodeConfig before,
        string[] addresses,
        CancellationToken cancel
    )
    {
        var previous = NodeAddress.GetAdvertisedHost(before.RawSettings);
        var host = addresses.FirstOrDefault() ?? (ListensOnLocalhost(before) ? Dns.GetHostName() : previous);
        var moves = !host.Equals(previous, StringComparison.OrdinalIgnoreCase);
        draft.MergeSavedSettings(keepsAddress: !moves);
        var bindsElsewhere = draft.HasSetting(NodeAddress.BindHostnameKey);
        // Local scripts keep using the old address.
        draft.SetAddresses(host, previous);
        if (!bindsElsewhere)
            await InitVerb.EnsureLocalAddressAsync(draft.CertificateHosts[0], cancel);
    }

    private static StartException Refuse(string message) =>
        new(NodeExitCode.ConfigurationError, $"{message} Nothing was changed.");
}
