using System.Runtime.Serialization;
using Dcron.Actors.Settings;
using Dcron.Actors.Stores;
using Dcron.Core.Stores;
using Dcron.Core.Trust;
using Dcron.Storage.Copy;
using Dcron.Storage.Factories;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage;

/// <summary>Keeps a node away from another cluster's store before it writes there, and adopts a copy on request.</summary>
public static class StoreOwnership
{
    public const string AdoptionMessage =
        "The store is adopted at the next start. Its jobs stay paused until you run 'dcron cluster resume', and its alerts stay "
        + "silenced until you run 'dcron alert silence delete adopted'. The API tokens are now the other cluster's; 'dcrond admin-token' creates a new one.";

    // Several heartbeat intervals.
    private static readonly TimeSpan ObservationPeriod = TimeSpan.FromSeconds(3);

    /// <exception cref="StartException">The store has data that this node has not worked with.</exception>
    public static async Task CheckBeforeInitAsync(StorageOptions config, CancellationToken cancel)
    {
        var isEmpty = config.SqlJournal is { IsSqlite: true }
            ? !new SqliteFolder(config.DataDir).HasJournal
            : await CopyTarget.ForStorage(config, withHistory: false)[0].IsEmptyAsync(cancel);
        if (isEmpty || await ReadOwnerAsync(config, readsTrust: config.HasMembershipTable, cancel) is not { } owner)
            return;
        if (owner.Id != ReadWitness(config)?.Store)
            throw CreateRefusal(
                owner,
                "Nothing was changed. To add this machine to that cluster, use 'dcrond join'. "
                    + "If the store is a copy that no other cluster uses, add --adopt-store."
            );
    }

    /// <exception cref="StartException">A cluster is running on the store.</exception>
    public static async Task AdoptAsync(StorageOptions config, TimeProvider clock, CancellationToken cancel)
    {
        // A managed etcd runs only with its node.
        await using var members = config.Etcd?.ManagedSettings is null ? MemberStore.Create(config) : null;
        if (members is not null)
        {
            await StoreCheck.CheckAccessAsync(config, cancel);
            await ClearMembersAsync(members, config, clock, cancel);
        }

        new RestoreOptions(StartPaused: true, Adopt: true).WriteRollbackNotice(config, clock.GetUtcNow());
    }

    internal static async Task CheckAtStartAsync(StorageOptions config, CancellationToken cancel)
    {
        if (RollbackFile.ForNode(config.DataDir, config.NodeName)?.Read() is { Adopt: true })
            return;
        var witness = ReadWitness(config);
        var owner = await ReadOwnerAsync(config, readsTrust: config.Trust is not null, cancel);
        if (owner?.IsForeignTo(config.Trust?.Identity.Cluster ?? "", witness) == true)
            throw CreateRefusal(owner, StoreState.ForeignStoreRemedy);
    }

    private static async Task ClearMembersAsync(
        IMemberStore members,
        StorageOptions config,
        TimeProvider clock,
        CancellationToken cancel
    )
    {
        var before = await members.HeartbeatAndReadAsync(own: null, cancel);
        if (before.IsNewStore)
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{members.Description} is empty. Load the copy first."
            );
        await Task.Delay(ObservationPeriod, clock, cancel);
        var after = await members.HeartbeatAndReadAsync(own: null, cancel);
        if (after.Heartbeats.Except(before.Heartbeats).FirstOrDefault() is { } alive)
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"Node {alive.Node.Name} is running on {members.Description}. Only an unused copy can be adopted: check the store's address, or stop that node."
            );
        if (after.Table is not { } table)
            return;
        var left = new ListChange(
            Guid.NewGuid().ToString("n"),
            ListChangeKind.Left,
            config.NodeName,
            "the store was adopted",
            clock.GetUtcNow(),
            table.Members
        );
        var next = table.WithChange(left) with { Name = config.Hocon.GetString("dcron.cluster.name") };
        await members.TryReplaceAsync(next, [], cancel);
    }

    private static StoreWitness? ReadWitness(StorageOptions config) =>
        WitnessFile.Read(WitnessFile.GetPath(config.DataDir, config.NodeName));

    /// <param name="readsTrust">A store of an earlier release has no identity, but may name its cluster's CA.</param>
    private static async Task<StoreState?> ReadOwnerAsync(
        StorageOptions config,
        bool readsTrust,
        CancellationToken cancel
    )
    {
        await using var journal = new TargetJournal(config, createsTables: false);
        try
        {
            var entries = await journal.ReadStateAsync(StoredStreams.Scheduler, cancel);
            var terms = entries
                .OfType<SchedulerSnapshot>()
                .SelectMany(saved => saved.Terms)
                .Concat(entries.OfType<TermBegan>());
            var owner = terms.LastOrDefault(term => term.Store is not null)?.Store;
            if (owner is not null || !readsTrust)
                return owner;
            entries = await journal.ReadStateAsync(StoredStreams.Trust, cancel);
            var trust = entries
                .Select(entry => (entry as ClusterStateSnapshot)?.State ?? entry)
                .OfType<TrustState>()
                .LastOrDefault();
            return trust is null ? null : new StoreState(Id: "", trust.Cluster.Id, Epoch: 0);
        }
        catch (Exception e) when (e is StoreUnavailableException or SerializationException or TimeoutException)
        {
            // The scheduler can recover from damage or report it, and checks the identity again before it writes.
            return null;
        }
    }

    private static StartException CreateRefusal(StoreState owner, string remedy) =>
        new(
            NodeExitCode.StoreUnavailable,
            $"The store belongs to another cluster{(owner.Cluster is "" ? "" : $" ({owner.Cluster})")}. {remedy}"
        );
}
