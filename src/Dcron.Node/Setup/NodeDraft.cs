using System.Collections;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Runners.Policy;

namespace Dcron.Node.Setup;

/// <summary>The arguments of <c>init</c>, <c>join</c> and <c>admin-token</c>.</summary>
/// <param name="SettingOverrides">Settings in <c>path=value</c> form.</param>
internal sealed record SetupArguments(
    string[] ConfigFilePaths,
    string[] SettingOverrides,
    string[] Addresses,
    IDictionary Environment,
    TextWriter Out,
    TimeProvider Clock
)
{
    /// <summary>If true, no next steps are printed.</summary>
    public bool CallerStartsNode { get; init; }

    /// <summary>A file that the service reads at each start, so that its settings need no copy in node.conf.</summary>
    public string? SharedConfigFile { get; init; }

    /// <summary>Whether <c>join</c> replaces the data directory's single node, keeping its settings.</summary>
    public bool ReplacesLocalNode { get; init; }
}

/// <summary>The settings of a node that is being set up. Nothing is written before <see cref="Commit"/>.</summary>
internal sealed class NodeDraft
{
    private const string SetupOrigin = "setup";
    private const string AllowInsecureKey = "dcron.security.allow-insecure";
    private const string OrphanPolicyKey = "dcron.executor.orphans";
    private const string RequestRateKey = "dcron.executor.request-rate";
    private const string RequestSlotsKey = "dcron.executor.request-slots";

    // Setup gives a new node non-default values for these keys unless they are set. So a value from a file is kept even
    // if it equals the default.
    private static readonly string[] KeysOverriddenForNewNodes =
    [
        OrphanPolicyKey,
        RequestRateKey,
        RequestSlotsKey,
        InheritedVariables.SettingKey,
    ];

    private readonly SetupArguments setupArguments;
    private readonly Settings settings = new();
    private readonly List<Setting> overlays;

    /// <exception cref="ConfigException">A file or an option cannot be read.</exception>
    public NodeDraft(SetupArguments call)
    {
        setupArguments = call;
        var ofFiles = new Settings(ConfigLayers.Load(call.ConfigFilePaths));
        overlays = NodeConfig.ReadEnvironmentAndOptions(call.SettingOverrides, call.Environment);
        var changed = ConfigLayers.GetNonDefaultSettings(ofFiles).Where(setting => setting.Path != AllowInsecureKey);
        Merge(changed.Concat(ofFiles.All.Where(setting => KeysOverriddenForNewNodes.Contains(setting.Path))));
        DataDir = ConfigLayers.ResolveDataDir(settings.All);
    }

    public string DataDir { get; }

    private string BackupSuffix => field ??= $".before-{setupArguments.Clock.GetUtcNow():yyyyMMdd-HHmmss-fff}";

    /// <summary>The host names and addresses that the node's certificate covers. The first is the advertised
    /// address.</summary>
    public ImmutableArray<string> CertificateHosts { get; private set; } = [];

    /// <summary>Null if no roles are configured.</summary>
    public ImmutableArray<string>? Roles => settings.Find(TrustSettings.RolesKey)?.List;

    /// <summary>The command that starts the node, for display.</summary>
    public string StartCommand =>
        DataDir == ServiceUnit.DataDir
            ? "systemctl start dcrond"
            : $"dcrond --config {QuoteIfNeeded(NodeConfigFile.GetPath(DataDir))}";

    public static string QuoteIfNeeded(string path) => path.Contains(' ') ? $"\"{path}\"" : path;

    public static bool IsLocalAddress(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    public NodeCredentials? FindExistingCredentials()
    {
        if (NodeConfigFile.ExistsIn(DataDir))
            return BuiltInCaTrustFiles.Read(TrustFiles.GetTrustDirectory(DataDir));
        if (TrustSettings.IsCertificateConfigured(settings))
            throw new StartException(
                NodeExitCode.ConfigurationError,
                "These settings belong to a node that already has a certificate (dcron.trust). Start it without running init or join."
            );
        var file = NodeConfigFile.GetPath(DataDir);
        return !File.Exists(file) || setupArguments.ConfigFilePaths.Select(Path.GetFullPath).Contains(file)
            ? null
            : throw new StartException(
                NodeExitCode.ConfigurationError,
                $"{file} exists but was not written by init or join. Pass it with --config to keep its settings, or move it elsewhere."
            );
    }

    public bool HasSetting(string key) => settings.Find(key) is not null;

    public void Set(string key, string text) => settings.Set(key, text, SetupOrigin);

    public void Set(string key, IEnumerable<string> list) =>
        settings.Set(new Setting(key, null, [.. list], SetupOrigin));

    /// <summary>Adds settings that override the files but not the environment or the options.</summary>
    public void Merge(IEnumerable<Setting> more) => settings.Set(more.Concat(overlays));

    /// <summary>Adds the settings of the existing node.conf, without its cluster ID.</summary>
    public void MergeSavedSettings(bool keepsAddress, params string[] omittedKeys)
    {
        var saved = ConfigLayers.Load([NodeConfigFile.GetPath(DataDir)], settings.All);
        var bound = saved.Find(setting => setting.Path == NodeAddress.BindHostnameKey)?.Text;
        Merge(
            saved.Where(setting =>
                !NodeConfigFile.IsClusterIdSetting(setting)
                && !omittedKeys.Contains(setting.Path)
                && (keepsAddress || !IsAddress(setting))
            )
        );

        bool IsAddress(Setting setting) =>
            setting.Path is NodeAddress.BindHostnameKey or NodeAddress.PublicHostnameKey
            || (setting.Path == "dcron.http.host" && setting.Text == bound);
    }

    /// <summary>Sets the bind addresses and the advertised address.</summary>
    /// <param name="fallbackHost">The address to use if neither the arguments nor the settings specify one.</param>
    public void SetAddresses(string fallbackHost, params string[] moreHosts)
    {
        var advertised = NodeAddress.GetAdvertisedHost(settings);
        var defaultHost = NodeAddress.IsValidHost(advertised) ? advertised : fallbackHost;
        string[] named = setupArguments.Addresses.Length > 0 ? setupArguments.Addresses : [defaultHost];
        var hosts = named.Concat(settings.Find(TrustSettings.AddressesKey)?.List ?? []).Concat(moreHosts);
        CertificateHosts = [.. hosts.Select(host => host.Trim('[', ']').ToLowerInvariant()).Distinct()];
        if (CertificateHosts.FirstOrDefault(host => !NodeAddress.IsValidHost(host)) is { } wrong)
        {
            throw new StartException(
                NodeExitCode.UsageError,
                $"'{wrong}' is not a valid address for a single machine. Pass --address a host name or an IP address "
                    + $"without a port. Set ports with --set dcron.http.port=... and --set {NodeAddress.RemotingSection}.port=..."
            );
        }

        var address =
            CertificateHosts[0] == "localhost" ? IPAddress.Loopback
            : IPAddress.TryParse(CertificateHosts[0], out var parsed) ? parsed
            : null;
        var all = address?.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        // A host name may resolve to loopback locally and to a network address elsewhere, so bind all interfaces for
        // it.
        if (!HasSetting(NodeAddress.BindHostnameKey))
            Set(
                NodeAddress.BindHostnameKey,
                (address is not null && IsLocalAddress(address) ? address : all).ToString()
            );
        if (!HasSetting("dcron.http.host"))
            Set("dcron.http.host", (address is not null && IPAddress.IsLoopback(address) ? address : all).ToString());
        if (NodeAddress.GetAdvertisedHost(settings) != CertificateHosts[0])
            Set(NodeAddress.PublicHostnameKey, CertificateHosts[0]);
        if (CertificateHosts.Length > 1)
            Set(TrustSettings.AddressesKey, CertificateHosts.Skip(1));
    }

    /// <summary>Builds the node's configuration, without its certificate and seeds.</summary>
    /// <exception cref="ConfigException">The settings are invalid.</exception>
    public NodeConfig BuildConfig()
    {
        var alone = new Setting("dcron.cluster.alone", "on", null, SetupOrigin);
        var config = NodeConfig.FromSettings([.. settings.All, alone], isDraft: true);
        return config.RemotingPort != 0 && !config.HttpsAddress.EndsWith(":0", StringComparison.Ordinal)
            ? config
            : throw new StartException(
                NodeExitCode.ConfigurationError,
                $"Other nodes need fixed ports to reach this one: dcron.http.port and {NodeAddress.RemotingSection}.port cannot be 0."
            );
    }

    /// <exception cref="ConfigException">The settings are invalid, or do not match the node's certificate.</exception>
    public NodeConfig BuildConfigWithCertificate(string clusterId) =>
        NodeConfig.FromSettings(
            [.. settings.All, new(TrustSettings.ClusterIdKey, clusterId, null, SetupOrigin)],
            isDraft: false
        );

    public static TrustedNode ToTrustedNode(NodeConfig config, ECDsa key) =>
        new(config.Name, NodeKeys.ExportPublicKey(key), config.Roles, config.RemotingAddress, config.HttpsAddress);

    /// <summary>Writes all files, with node.conf last. Files from an interrupted attempt have no effect, and the next
    /// attempt moves them aside.</summary>
    /// <returns>A message about the store, or null if there is none.</returns>
    public string? Commit(NodeConfig config, IssuedCertificate issued, ECDsa key, string? storeGrant)
    {
        var folder = TrustFiles.GetTrustDirectory(DataDir);
        var aside = BackupSuffix;
        if (!HasSetting(InheritedVariables.SettingKey) && !HasNodeRunBefore())
            Set(InheritedVariables.SettingKey, InheritedVariables.MinimalPatterns);
        if (!HasSetting(RequestRateKey) && config.HasRole(NodeRoles.Executor) && !HasNodeRunBefore())
            Set(RequestRateKey, $"{Core.Executor.ExecutorCapacity.RequestRateOfNewNodes}");
        if (!HasSetting(RequestSlotsKey) && config.HasRole(NodeRoles.Executor) && !HasNodeRunBefore())
            Set(RequestSlotsKey, $"{Core.Executor.ExecutorCapacity.RequestSlotLimitOfNewNodes}");
        var needsFlavor = !HasSetting(CrontabKeys.FlavorKey) && !HasNodeRunBefore();
        if (needsFlavor && SystemCron.Detect().Flavor is var cron && cron != CronFlavor.Debian)
            Set(CrontabKeys.FlavorKey, cron.Name);
        if (!HasSetting(OrphanPolicyKey) && config.HasRole(NodeRoles.Executor) && !OperatingSystem.IsWindows())
            Set(OrphanPolicyKey, "adopt");
        PrivateFile.CreateFolder(DataDir);
        if (Directory.Exists(folder))
        {
            Directory.Move(folder, folder + aside);
            if (!setupArguments.ReplacesLocalNode)
                setupArguments.Out.WriteLine(
                    $"Moved the existing {folder} to {folder + aside}. To restore that cluster instead, see 'dcrond store recover --help'."
                );
        }

        if (setupArguments.ReplacesLocalNode)
            MoveSqliteFilesAside();
        BuiltInCaTrustFiles.Write(folder, issued, key);
        var storeMessage = storeGrant is null ? null : StoreSetup.SaveGrant(config.Storage, storeGrant);
        WriteSettings(config, issued.Cluster.Id);
        return storeMessage;
    }

    /// <summary>Writes node.conf only, for a node whose certificate is in place.</summary>
    public void WriteSettings(NodeConfig config, string clusterId)
    {
        Set(ConfigLayers.DataDirKey, DataDir);
        Set(TrustSettings.NodeNameKey, config.Name);
        Set(TrustSettings.RolesKey, config.Roles);
        Set(TrustSettings.ClusterIdKey, clusterId);
        var own = settings.All.Where(one =>
            setupArguments.SharedConfigFile is not { } shared
            || !one.Origin.StartsWith(shared, StringComparison.Ordinal)
        );
        NodeConfigFile.Write(DataDir, new(own), BackupSuffix);
    }

    private void MoveSqliteFilesAside()
    {
        var folder = Path.Combine(DataDir, "sqlite" + BackupSuffix);
        PrivateFile.CreateFolder(folder);
        foreach (
            var file in ((string[])["journal", "history", "audit"]).SelectMany(name =>
                Directory.GetFiles(DataDir, $"{name}.db*")
            )
        )
            File.Move(file, Path.Combine(folder, Path.GetFileName(file)));
        setupArguments.Out.WriteLine(
            $"Moved the data of this machine's single node, including its history and tokens, to {folder}."
        );
    }

    // A node that has run before keeps the old defaults, because its jobs may rely on inherited variables. It is
    // recognized by its journal, or by the .starts file that every executor writes.
    private bool HasNodeRunBefore() =>
        Directory.Exists(DataDir)
        && (Directory.EnumerateFiles(DataDir, "*.starts").Any() || File.Exists(Path.Combine(DataDir, "journal.db")));

    /// <summary>Warns if jobs that run as the current user could read the cluster's keys.</summary>
    public void WarnAboutKeyAccess(NodeConfig config)
    {
        var schedulesAndExecutes = config.HasRole(NodeRoles.Scheduler) && config.HasRole(NodeRoles.Executor);
        if (!schedulesAndExecutes || HasSetting("dcron.executor.allow.users"))
            return;
        setupArguments.Out.WriteLine(
            $"Jobs that run here as {Environment.UserName} can read the cluster's keys; use dcron.executor.allow.users to forbid such jobs."
        );
    }
}
