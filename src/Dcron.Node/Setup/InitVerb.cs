using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Storage;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond init</c>: sets up this machine as the first node of a cluster. It starts nothing and keeps any
/// jobs in the store.</summary>
internal static class InitVerb
{
    /// <param name="store">The value of <c>--store</c>, or null to use the settings.</param>
    public static async Task RunAsync(
        SetupArguments call,
        string? store,
        CancellationToken cancel,
        bool adoptsStore = false
    )
    {
        var draft = new NodeDraft(call);
        if (draft.FindExistingCredentials() is { } there)
        {
            var name = CertificateChains.GetSubjectName(there.Certificate);
            await call.Out.WriteLineAsync(
                $"""
                {draft.DataDir} already belongs to node {name} of the cluster {there.Cluster.Id}; nothing was changed.
                  Start it:                 {draft.StartCommand}
                  New administrator token:  dcrond admin-token --data-dir {NodeDraft.QuoteIfNeeded(draft.DataDir)}
                """
            );
            return;
        }

        var bindsElsewhere = draft.HasSetting(NodeAddress.BindHostnameKey);
        draft.SetAddresses(Dns.GetHostName());
        if (!bindsElsewhere)
            await EnsureLocalAddressAsync(draft.CertificateHosts[0], cancel);
        ChooseRoles(draft);
        ChooseStore(draft, store, call.ConfigFilePaths.Any(file => file != call.SharedConfigFile));
        var config = draft.BuildConfig();
        if (!config.UsesMembershipTable)
            ChooseSeeds(draft, config);
        NodePorts.EnsureBindable(config);
        var grant = config.Etcd?.ManagedSettings is null ? null : StoreSetup.CreateInitialGrant();
        if (grant is not null)
            await StoreSetup.EnsureMemberCanRunAsync(config.Storage, grant);
        else if (config.JournalSqlStore is not { IsSqlite: true })
            await StoreCheck.CheckAccessAsync(config.Storage, cancel);
        if (adoptsStore)
        {
            PrivateFile.CreateFolder(draft.DataDir);
            await StoreOwnership.AdoptAsync(config.Storage, call.Clock, cancel);
        }
        else if (grant is null)
            await StoreOwnership.CheckBeforeInitAsync(config.Storage, cancel);
        CreateCluster(call, draft, config, grant);
        if (adoptsStore)
            await call.Out.WriteLineAsync($"\n{StoreOwnership.AdoptionMessage}");
    }

    private static void CreateCluster(SetupArguments call, NodeDraft draft, NodeConfig config, string? grant)
    {
        var now = call.Clock.GetUtcNow();
        var authority = CertificateAuthority.Create(BuiltInCaTrustFiles.AuthorityName, now);
        using var key = CertificateAuthority.NewKey();
        var clusterId = "c" + RandomNumberGenerator.GetHexString(12, lowercase: true);
        var identity = new NodeIdentity(clusterId, config.Name, config.Roles);
        var node = NodeDraft.ToTrustedNode(config, key);
        var cluster = new ClusterTrust(clusterId, 1, Pem.Export([authority.Certificate]), [node]);
        var lifetime = config.Hocon.GetTimeSpan(TrustSettings.CertificateLifetimeKey);
        using var certificate = authority.Issue(new PublicKey(key), identity, draft.CertificateHosts, now, lifetime);
        var issued = new IssuedCertificate(Pem.Export([certificate]), cluster, [authority.ToPem()]);
        var storeMessage = draft.Commit(config, issued, key, grant);
        var token = AdminTokenFile.CreateTokenAndWriteHash(draft.DataDir, authority.Fingerprint);

        call.Out.WriteLine(
            $"{config.Name} is the first node of the cluster {cluster.Id}. Its settings and keys are in {draft.DataDir}."
        );
        if (storeMessage is not null)
            call.Out.WriteLine(storeMessage);
        var isSqlite = config.JournalSqlStore is { IsSqlite: true };
        if (isSqlite && !call.CallerStartsNode)
            call.Out.WriteLine(
                "The store is SQLite: other nodes can run jobs and serve HTTP, but only this one can be a scheduler. Use --store etcd for failover."
            );
        else if (
            !isSqlite
            && storeMessage is null
            && new SqliteFolder(draft.DataDir).UnmigratedJournalWarning is { } left
        )
            call.Out.WriteLine(left);
        draft.WarnAboutKeyAccess(config);
        call.Out.WriteLine(
            $"""

            Administrator token (shown only once):
              {token}
            {CliContext.Add(call.Environment, config, cluster.Id, token)}
            """
        );
        if (call.CallerStartsNode)
            return;
        call.Out.WriteLine(
            $"""

            Next:
              Start the node:           {draft.StartCommand}
              Invite the next machine:  dcron node invite
              Sign in with the token:   https://{config.HttpsAddress}
            """
        );
    }

    private static void ChooseRoles(NodeDraft draft)
    {
        if (draft.Roles is not { } roles)
            return;
        if (!roles.Contains(NodeRoles.Scheduler))
            throw new StartException(
                NodeExitCode.ConfigurationError,
                "The first node must have the scheduler role. Run init on a scheduler node, then join this node to it."
            );
        // The first node always gets the api role, because other nodes join through its API.
        draft.Set(TrustSettings.RolesKey, roles.Union([NodeRoles.Api]));
    }

    // This node must be the first seed. Only the first seed bootstraps a cluster, and no other node can start until
    // this node has admitted it.
    private static void ChooseSeeds(NodeDraft draft, NodeConfig config)
    {
        var isAlone = config.Seeds.IsEmpty || config.JournalSqlStore is { IsSqlite: true };
        if (isAlone)
            draft.Set("dcron.cluster.alone", "on");
        var seeds = isAlone ? [] : config.Seeds.Prepend(config.RemotingAddress).Distinct();
        if (!config.Seeds.IsEmpty)
            draft.Set(NodeAddress.SeedsKey, seeds.Select(seed => $"akka.tcp://dcron@{seed}"));
    }

    public static void ChooseStore(NodeDraft draft, string? store, bool hasFiles)
    {
        var ownEtcd = draft.HasSetting("akka.persistence.etcd.endpoints");
        // Configuration files select their own store. Without files, infer it from the store address, which would
        // otherwise be ignored.
        store ??=
            hasFiles ? null
            : ownEtcd ? "etcd"
            : draft.HasSetting("dcron.postgresql.connection-string") ? "postgresql"
            : null;
        if (store == "etcd" && !ownEtcd)
            draft.Set(ManagedEtcdKeys.EnabledKey, "on");
        else if (store is "etcd" or "postgresql")
            draft.Merge([
                .. HoconFile
                    .Load(Path.Combine(HoconFile.BundledConfigDirectory, $"{store}.conf"))
                    .Where(setting => !draft.HasSetting(setting.Path)),
            ]);
        else if (store == "sqlite" && draft.BuildConfig().JournalSqlStore is not { IsSqlite: true })
            throw new StartException(
                NodeExitCode.ConfigurationError,
                "--store sqlite conflicts with the store in the settings. Remove one of the two."
            );
    }

    public static async Task EnsureLocalAddressAsync(string host, CancellationToken cancel)
    {
        const string remedy =
            "Use --address to specify the address at which other nodes reach it. "
            + $"If that address is forwarded to this machine (NAT, a container), add --set {NodeAddress.BindHostnameKey}=0.0.0.0.";
        try
        {
            if (!(await Dns.GetHostAddressesAsync(host, cancel)).Any(NodeDraft.IsLocalAddress))
                throw new StartException(
                    NodeExitCode.PortUnavailable,
                    $"{host} is not an address of this machine. {remedy}"
                );
        }
        catch (SocketException e)
        {
            var message = $"{host} is not an address of this machine: the name cannot be resolved. {remedy}";
            throw new StartException(NodeExitCode.PortUnavailable, message, e);
        }
    }
}
