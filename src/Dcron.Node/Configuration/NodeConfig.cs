using System.Collections;
using Dcron.Actors.Telemetry;
using Dcron.Api.SignIn;
using Dcron.Application.Options;
using Dcron.Application.Webhooks;
using Dcron.Node.Certificates;
using Dcron.Node.Discovery;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>A node's complete, validated configuration. The actor system's configuration is in
/// <see cref="Hocon"/>.</summary>
internal sealed record NodeConfig
{
    private static readonly Lazy<KnownKeys> KnownDcronKeys = new(() =>
        KnownKeys.ForDcron(ConfigLayers.LoadReferenceDefaults())
    );
    private static readonly Lazy<KnownKeys> KnownAkkaKeys = new(KnownKeys.ForAkka);

    /// <summary>Unique in the cluster. Advertised as the cluster role <c>name:NAME</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Advertised as cluster roles <c>tag:key=value</c>.</summary>
    public required ImmutableSortedDictionary<string, string> Tags { get; init; }

    /// <summary>Any of <c>scheduler</c>, <c>executor</c> and <c>api</c>, without the encoded name and tags.</summary>
    public required ImmutableArray<string> Roles { get; init; }

    /// <summary>Whether the node has no seed nodes and forms a single-node cluster.</summary>
    public required bool IsStandalone { get; init; }

    /// <summary>Whether this node helps to maintain the membership table in the store.</summary>
    public required bool UsesMembershipTable { get; init; }

    /// <summary>The seed nodes, each as host:port.</summary>
    public required ImmutableArray<string> Seeds { get; init; }

    /// <summary>Whether the node discovers the scheduler nodes through Kubernetes.</summary>
    public required bool DiscoversSeeds { get; init; }

    /// <summary>The Kubernetes discovery. Null until the process has started it.</summary>
    public SeedFinder? SeedFinder { get; init; }

    /// <inheritdoc cref="DcronSettings.ShimCommandLine"/>
    public ImmutableArray<string> ShimCommandLine { get; init; } = [];

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeProfile.ReloadProblem"/>
    public string? ReloadProblem { get; init; }

    /// <summary>Whether this is a <see cref="FallbackConfig"/>, which must not join the cluster.</summary>
    public bool IsFallback { get; init; }

    /// <summary>Fallback only: TLS is configured without a usable certificate, so HTTP stays closed.</summary>
    public bool LacksCertificate { get; init; }

    /// <summary>Null if the configuration was not loaded from files.</summary>
    public ConfigFiles? SourceFiles { get; init; }

    /// <summary>Null if the node's name is configured or comes from its certificate.</summary>
    public required HostIdentity? HostUsedForName { get; init; }

    public string CrontabStateFolder => Path.GetFullPath(Path.Combine(DataDir, $"{Name}.crontabs"));

    public DcronSettings ActorSettings =>
        DcronSettings.FromConfig(Hocon) with
        {
            ClusterId = Trust?.Identity.Cluster ?? "",
            HasNotifier = Webhooks.IsAnyConfigured && HasRole(NodeRoles.Scheduler),
            UsesMembershipTable = UsesMembershipTable,
            UsesDefaultStableAfter = ConfigLayers.UsesDefaultStableAfter(RawSettings),
            ShimCommandLine = ShimCommandLine,
            FirstStartCrontabLoaded = FirstStartCrontabPath is null ? Task.CompletedTask : FirstStartCrontabLoaded.Task,
            IsOnlyScheduler = HasRole(NodeRoles.Scheduler) && JournalSqlStore is { IsSqlite: true },
        };

    /// <summary>Null if OTLP export is disabled.</summary>
    public TelemetrySettings? Telemetry { get; init; }

    public ExecutionTraces? Traces =>
        Telemetry is { Traces: not null } ? new(Hocon.GetString("dcron.cluster.name"), Telemetry.SampleRatio) : null;

    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>An absolute path; may not exist yet.</summary>
    public required string DataDir { get; init; }

    public required IPEndPoint HttpEndpoint { get; init; }

    /// <summary>The URL at which browsers reach the node behind a proxy, or null.</summary>
    public required Uri? PublicUrl { get; init; }

    /// <summary>The origins that may call the Dkron API. <c>*</c> allows any origin.</summary>
    public required ImmutableArray<string> CorsOrigins { get; init; }

    public required AccessSettings Access { get; init; }

    public required SignInSettings SignIn { get; init; }

    public required DkronWebhooks Webhooks { get; init; }

    public required AlertSettings Alerts { get; init; }

    /// <summary>Whether non-loopback addresses are allowed, for binding and as the host of HTTP requests.</summary>
    public required bool AllowInsecureAddresses { get; init; }

    /// <summary>The node's certificate and trusted CAs. Null in a cluster without certificates.</summary>
    public NodeTrust? Trust => TrustFiles?.Trust;

    public required TrustFiles? TrustFiles { get; init; }

    /// <summary>The configured HTTPS certificate. If null, HTTPS uses the node's cluster certificate, if there is
    /// one.</summary>
    public required CertificateFiles? HttpsCertificateFiles { get; init; }

    public bool ServesHttps => Trust is not null || HttpsCertificateFiles is not null;

    /// <summary>All settings before anything was derived from them.</summary>
    public required Settings RawSettings { get; init; }

    public required string RemotingHost { get; init; }
    public required int RemotingPort { get; init; }

    /// <summary>Null if the journal and snapshots are in etcd.</summary>
    public required SqlStoreOptions? JournalSqlStore { get; init; }

    /// <summary>Null if the history is in etcd.</summary>
    public required SqlStoreOptions? HistorySqlStore { get; init; }

    /// <summary>Null if etcd is not used.</summary>
    public required EtcdStoreOptions? Etcd { get; init; }

    /// <summary>An absolute path, or null if none is configured.</summary>
    public required string? FirstStartCrontabPath { get; init; }

    /// <inheritdoc cref="DcronSettings.FirstStartCrontabLoaded"/>
    public TaskCompletionSource FirstStartCrontabLoaded { get; } = new();

    public required CrontabSettings Crontabs { get; init; }

    public required string LogLevel { get; init; }
    public required string LogFormat { get; init; }

    /// <summary>The effective configuration: the Dcron and Akka keys, including derived ones.</summary>
    public required Config Hocon { get; init; }

    /// <summary><see cref="Hocon"/> as parsable text, with secrets masked.</summary>
    public required string MaskedHocon { get; init; }

    /// <summary>Possible mistakes that do not prevent startup.</summary>
    public required ImmutableArray<string> Warnings { get; init; }

    /// <summary>Where other nodes reach this one, as host:port.</summary>
    public string RemotingAddress =>
        NodeAddress.Format(
            NodeAddress.GetAdvertisedHost(RawSettings),
            Hocon.GetInt($"{NodeAddress.RemotingSection}.public-port") is > 0 and var port ? port : RemotingPort
        );

    /// <summary>Empty if the node does not have the api role.</summary>
    public string HttpsAddress =>
        HasRole(NodeRoles.Api) ? NodeAddress.Format(NodeAddress.GetAdvertisedHost(RawSettings), HttpEndpoint.Port) : "";

    public StorageOptions Storage =>
        new(Name, DataDir, RemotingHost, Hocon)
        {
            IsScheduler = HasRole(NodeRoles.Scheduler),
            HasMembershipTable = UsesMembershipTable,
            SqlJournal = JournalSqlStore,
            SqlHistory = HistorySqlStore,
            Etcd = Etcd,
            Trust = Trust,
        };

    public ApplicationOptions ApplicationLayerOptions =>
        new(Name, DataDir, HasRole(NodeRoles.Scheduler))
        {
            ReadLocalFacts = ReadLocalFacts,
            FindRevocationBlockerAsync = (node, cancel) =>
                Revocations.FindRevocationBlockerAsync(Storage, node, cancel),
        };

    private LocalFacts ReadLocalFacts()
    {
        var managed = Etcd?.ManagedSettings;
        var store =
            Etcd is not null ? "etcd"
            : JournalSqlStore is { IsSqlite: true } ? "SQLite"
            : "PostgreSQL";
        var snapshot = managed is null ? null : EtcdMaintenance.ListSnapshots(managed.Folder).LastOrDefault();
        var certificates = CertificateExpiries.List(Trust?.Current, HttpsCertificateFiles);
        return new(
            HasRole(NodeRoles.Scheduler) ? store : null,
            managed?.KnownEtcdMembers.LatestReport?.TolerableFailures,
            snapshot is null ? null : new DateTimeOffset(File.GetLastWriteTimeUtc(snapshot)),
            [.. certificates.Select(one => (one.Name, CertificateChains.ValidUntil(one.Certificate)))]
        );
    }

    public bool HasRole(string role) => Roles.Contains(role);

    /// <summary>Adopts the connection settings that the storage layer has adjusted.</summary>
    public NodeConfig WithStorage(StorageOptions storage) =>
        this with
        {
            JournalSqlStore = storage.SqlJournal,
            HistorySqlStore = storage.SqlHistory,
            Hocon = storage.Hocon,
        };

    /// <summary>
    /// Layers the sources in ascending precedence: reference.conf, hocon/dcron.conf, the files, the environment and the
    /// options.
    /// </summary>
    /// <param name="files">The <c>--config</c> files. If empty, the data directory's node.conf is used, or else
    /// single.conf.</param>
    /// <param name="options">As given by <c>--set</c>, each <c>path=value</c>.</param>
    /// <exception cref="ConfigException">Lists all problems.</exception>
    public static NodeConfig Load(
        IReadOnlyCollection<string> files,
        IEnumerable<string> options,
        IDictionary environment,
        HostIdentity? host = null
    )
    {
        var warnings = new List<string>();
        var overlays = ReadEnvironmentAndOptions(options, environment);
        var given = UserSettings.Load(files, overlays, warnings);
        var config = FromSettings(CrontabKeys.WithWritableDataDir(given, warnings), isDraft: false, host);
        var telemetryKeys = new SettingsReader(config.RawSettings).ForSection("dcron.telemetry");
        var telemetry = TelemetrySettings.Read(telemetryKeys, environment, warnings);
        return config with
        {
            Telemetry = telemetry,
            Warnings = [.. config.Warnings, .. warnings],
            SourceFiles = new(files, [.. given[..^overlays.Count]]),
        };
    }

    /// <summary>Like <see cref="Load"/>, but a starting node gets a <see cref="FallbackConfig"/> if its configuration
    /// is invalid and one is available.</summary>
    /// <exception cref="ConfigException">Lists all problems.</exception>
    public static NodeConfig LoadOrFallBack(
        IReadOnlyCollection<string> files,
        string[] options,
        IDictionary environment,
        HostIdentity? host = null
    )
    {
        try
        {
            return Load(files, options, environment, host);
        }
        catch (ConfigException e)
        {
            if (FallbackConfig.TryCreate(e, files, options, environment, host) is not { } fallback)
                throw;
            return fallback;
        }
    }

    /// <summary>The settings from the environment, followed by those from <c>--set</c>.</summary>
    public static List<Setting> ReadEnvironmentAndOptions(IEnumerable<string> options, IDictionary environment)
    {
        return [.. Overlays.FromEnvironment(environment, Expects), .. Overlays.FromSetOptions(options, Expects)];

        static ValueConstraint? Expects(string path) =>
            KnownDcronKeys.Value.FindConstraint(path) ?? KnownAkkaKeys.Value.FindConstraint(path);
    }

    /// <param name="given">The settings that override the defaults.</param>
    /// <param name="isDraft">Whether the node is about to get its certificate.</param>
    /// <exception cref="ConfigException">Lists all problems.</exception>
    public static NodeConfig FromSettings(IEnumerable<Setting> given, bool isDraft, HostIdentity? host = null)
    {
        var settings = new Settings(ConfigLayers.Defaults.Concat(given));
        var reader = new NodeConfigReader(
            settings,
            KnownDcronKeys.Value,
            KnownAkkaKeys.Value,
            host ?? HostIdentity.Current
        );
        return reader.Read(secured: isDraft || TrustSettings.IsCertificateConfigured(settings));
    }
}
