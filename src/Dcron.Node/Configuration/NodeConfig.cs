using System.Collections;
using System.Collections.Immutable;
using System.Net;
using Akka.Configuration;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Trust;
using Dcron.Api.SignIn;
using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Application.Options;
using Dcron.Application.Webhooks;
using Dcron.Core.Crontabs;
using Dcron.Core.Nodes;
using Dcron.Node.Certificates;
using Dcron.Node.Discovery;
using Dcron.Node.Hocon;
using Dcron.Storage.Managed;
using Dcron.Storage.Options;

namespace Dcron.Node.Configuration;

/// <summary>Everything a node is told, read and checked. What the actor system is told is in <see cref="Hocon"/>, whole.</summary>
internal sealed record NodeConfig
{
    private static readonly Lazy<KnownKeys> DcronKeys = new(() => KnownKeys.OfDcron(ConfigLayers.References()));
    private static readonly Lazy<KnownKeys> AkkaKeys = new(KnownKeys.OfAkka);

    /// <summary>Unique in the cluster. Travels as the cluster role <c>name:NAME</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Travel as cluster roles <c>tag:key=value</c>.</summary>
    public required ImmutableSortedDictionary<string, string> Tags { get; init; }

    /// <summary>Of <c>scheduler</c>, <c>executor</c>, <c>api</c>; name and tags are not among them.</summary>
    public required ImmutableArray<string> Roles { get; init; }

    /// <summary>No seed nodes are named, and the node is to be a cluster of its own.</summary>
    public required bool StandsAlone { get; init; }

    /// <summary>A list in the store says which scheduler nodes belong to the cluster, and this node is one of those that keep it.</summary>
    public required bool KeepsList { get; init; }

    /// <summary>Where other nodes of the cluster may be, each as host:port.</summary>
    public required ImmutableArray<string> Seeds { get; init; }

    /// <summary>It asks Kubernetes where the scheduler nodes are.</summary>
    public required bool FindsSeeds { get; init; }

    /// <summary>Does so, once the process has started it.</summary>
    public SeedFinder? SeedFinder { get; init; }

    /// <inheritdoc cref="DcronSettings.ShimProgram"/>
    public ImmutableArray<string> ShimProgram { get; init; } = [];

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeProfile.ReloadProblem"/>
    public string? ReloadProblem { get; init; }

    /// <summary>It is a <see cref="FallbackConfig"/>, with which the node must not join its cluster.</summary>
    public bool IsFallback { get; init; }

    /// <summary>The operator asks for TLS, but no certificate is usable, so the HTTP port stays closed. Only in a fallback.</summary>
    public bool LacksCertificate { get; init; }

    /// <summary>Null: it was not loaded from files.</summary>
    public ConfigFiles? Files { get; init; }

    /// <summary>Null: the name is configured, or comes from the node's certificate.</summary>
    public required HostIdentity? NamedAfter { get; init; }

    public string CrontabFolder => Path.GetFullPath(Path.Combine(DataDir, $"{Name}.crontabs"));

    public DcronSettings ActorSettings => DcronSettings.From(Hocon) with
    {
        Notifies = Webhooks.Any && Has(NodeRoles.Scheduler),
        KeepsList = KeepsList,
        ShimProgram = ShimProgram,
        FirstStartLoaded = FirstStartCrontab is null ? Task.CompletedTask : FirstStartLoaded.Task,
        IsOnlyScheduler = Has(NodeRoles.Scheduler) && Journal is { IsSqlite: true },
    };

    /// <summary>Null: nothing is exported by OTLP.</summary>
    public TelemetrySettings? Telemetry { get; init; }

    public ExecutionTraces? Traces => Telemetry is { Traces: not null } ? new(Hocon.GetString("dcron.cluster.name"), Telemetry.SampleRatio) : null;

    public required TimeSpan DrainTimeout { get; init; }

    /// <summary>An absolute path; may not exist yet.</summary>
    public required string DataDir { get; init; }

    public required IPEndPoint Http { get; init; }

    /// <summary>Where browsers reach the node behind a proxy; null: there is none.</summary>
    public required Uri? PublicUrl { get; init; }

    /// <summary>Origins whose pages may call Dkron's API; <c>*</c> among them: pages of any.</summary>
    public required ImmutableArray<string> HttpOrigins { get; init; }

    public required AccessSettings Access { get; init; }

    public required SignInSettings SignIn { get; init; }

    public required DkronWebhooks Webhooks { get; init; }

    public required AlertSettings Alerts { get; init; }

    /// <summary>Other addresses than loopback are accepted, in binding and in what HTTP requests are addressed to.</summary>
    public required bool AllowInsecure { get; init; }

    /// <summary>Its certificate, and whose it believes; null: it is a node of an open cluster.</summary>
    public NodeTrust? Trust => TrustFiles?.Trust;

    public required TrustFiles? TrustFiles { get; init; }

    /// <summary>The certificate for HTTPS; null: the node's own, if it has one.</summary>
    public required CertificateFiles? HttpsFiles { get; init; }

    public bool ServesHttps => Trust is not null || HttpsFiles is not null;

    /// <summary>All settings before anything was derived from them.</summary>
    public required Settings Given { get; init; }

    public required string RemotingHost { get; init; }
    public required int RemotingPort { get; init; }

    /// <summary>Null: journal and snapshots are in etcd.</summary>
    public required SqlStore? Journal { get; init; }

    /// <summary>Null: the history is in etcd.</summary>
    public required SqlStore? History { get; init; }

    /// <summary>Null: nothing is in etcd.</summary>
    public required EtcdStore? Etcd { get; init; }

    /// <summary>An absolute path; null: none.</summary>
    public required string? FirstStartCrontab { get; init; }

    /// <inheritdoc cref="DcronSettings.FirstStartLoaded"/>
    public TaskCompletionSource FirstStartLoaded { get; } = new();

    public required CrontabSettings Crontabs { get; init; }

    public required string LogLevel { get; init; }
    public required string LogFormat { get; init; }

    /// <summary>The effective configuration: ours and Akka's keys, derived ones filled in.</summary>
    public required Config Hocon { get; init; }

    /// <summary><see cref="Hocon"/> as text that reads back, with secrets masked.</summary>
    public required string Printed { get; init; }

    /// <summary>What looks like a mistake and may be none.</summary>
    public required ImmutableArray<string> Warnings { get; init; }

    /// <summary>Where other nodes reach this one, as host:port.</summary>
    public string RemotingAddress =>
        NodeAddress.Of(NodeAddress.HostOf(Given), Hocon.GetInt($"{NodeAddress.Remoting}.public-port") is > 0 and var port ? port : RemotingPort);

    /// <summary>Empty without the role api.</summary>
    public string HttpsAddress => Has(NodeRoles.Api) ? NodeAddress.Of(NodeAddress.HostOf(Given), Http.Port) : "";

    public StorageOptions Storage => new(Name, DataDir, RemotingHost, Hocon)
    {
        IsScheduler = Has(NodeRoles.Scheduler),
        KeepsList = KeepsList,
        Journal = Journal,
        History = History,
        Etcd = Etcd,
        Trust = Trust,
    };

    public ApplicationOptions Application => new(Name, DataDir, Has(NodeRoles.Scheduler))
    {
        ObjectToRevocationAsync = (node, cancel) => Revocations.ObjectionAsync(Storage, node, cancel),
    };

    public bool Has(string role) => Roles.Contains(role);

    /// <summary>Takes over the connection settings that the storage layer has adjusted.</summary>
    public NodeConfig With(StorageOptions storage) => this with { Journal = storage.Journal, History = storage.History, Hocon = storage.Hocon };

    /// <summary>Layers the sources, each over the ones before: reference.conf, hocon/dcron.conf, the files, the environment, the options.</summary>
    /// <param name="files">As given by <c>--config</c>; none: node.conf of the data folder, else single.conf.</param>
    /// <param name="options">As given by <c>--set</c>, each <c>path=value</c>.</param>
    /// <exception cref="ConfigException">With everything that is wrong.</exception>
    public static NodeConfig Load(IReadOnlyCollection<string> files, IEnumerable<string> options, IDictionary environment, HostIdentity? host = null)
    {
        var (warnings, overlays) = (new List<string>(), OverlaysOf(options, environment));
        var given = GivenSettings.Of(files, overlays, warnings);
        var config = Of(CrontabKeys.WithWritableDataDir(given, warnings), isDraft: false, host);
        var telemetry = TelemetrySettings.Read(new SettingsReader(config.Given).Under("dcron.telemetry"), environment, warnings);
        return config with { Telemetry = telemetry, Warnings = [.. config.Warnings, .. warnings], Files = new(files, [.. given[..^overlays.Count]]) };
    }

    /// <summary>As <see cref="Load"/>, for a node that is starting: it gets a <see cref="FallbackConfig"/> if there is one.</summary>
    /// <exception cref="ConfigException">With everything that is wrong.</exception>
    public static NodeConfig LoadOrFallBack(IReadOnlyCollection<string> files, string[] options, IDictionary environment, HostIdentity? host = null)
    {
        try
        {
            return Load(files, options, environment, host);
        }
        catch (ConfigException e)
        {
            if (FallbackConfig.For(e, files, options, environment, host) is not { } fallback) throw;
            return fallback;
        }
    }

    /// <summary>What the environment and <c>--set</c> say, in this order.</summary>
    public static List<Setting> OverlaysOf(IEnumerable<string> options, IDictionary environment)
    {
        return [.. Overlays.FromEnvironment(environment, Expects), .. Overlays.FromOptions(options, Expects)];

        static Expected? Expects(string path) => DcronKeys.Value.Expects(path) ?? AkkaKeys.Value.Expects(path);
    }

    /// <param name="given">Over the defaults.</param>
    /// <param name="isDraft">The node is about to get its certificate.</param>
    /// <exception cref="ConfigException">With everything that is wrong.</exception>
    public static NodeConfig Of(IEnumerable<Setting> given, bool isDraft, HostIdentity? host = null)
    {
        var settings = new Settings(ConfigLayers.Defaults.Concat(given));
        var reader = new NodeConfigReader(settings, DcronKeys.Value, AkkaKeys.Value, host ?? HostIdentity.Current);
        return reader.Read(secured: isDraft || TrustSettings.IsOn(settings));
    }
}
