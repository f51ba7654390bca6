using System.Collections;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;
using Dcron.Storage.Managed;

namespace Dcron.Node.Setup;

/// <summary>The arguments of <c>init</c>, <c>join</c> and <c>admin-token</c>.</summary>
/// <param name="Options">Settings in <c>path=value</c> form.</param>
internal sealed record SetupCall(
    string[] Files,
    string[] Options,
    string[] Addresses,
    IDictionary Environment,
    TextWriter Out,
    TimeProvider Clock
)
{
    /// <summary>If true, no next steps are printed.</summary>
    public bool StartsNode { get; init; }
}

/// <summary>The settings of a node that is being set up. Nothing is written before <see cref="Commit"/>.</summary>
internal sealed class NodeDraft
{
    private const string Origin = "setup";
    private const string InsecureKey = "dcron.security.allow-insecure";
    private const string OrphansKey = "dcron.executor.orphans";

    // New nodes override the defaults of these keys, so keep a file's value even if it equals the default.
    private static readonly string[] KeysOverriddenForNewNodes = [OrphansKey, InheritedVariables.Key];

    private readonly SetupCall call;
    private readonly Settings settings = new();
    private readonly List<Setting> overlays;

    /// <exception cref="ConfigException">A file or an option cannot be read.</exception>
    public NodeDraft(SetupCall call)
    {
        this.call = call;
        var ofFiles = new Settings(ConfigLayers.Load(call.Files));
        overlays = NodeConfig.ReadOverlays(call.Options, call.Environment);
        Merge(
            ConfigLayers
                .GetNonDefault(ofFiles)
                .Where(setting => setting.Path != InsecureKey)
                .Concat(ofFiles.All.Where(setting => KeysOverriddenForNewNodes.Contains(setting.Path)))
        );
        DataDir = ConfigLayers.DataDirOf(settings.All);
    }

    public string DataDir { get; }

    /// <summary>The first is the advertised address.</summary>
    public ImmutableArray<string> Hosts { get; private set; } = [];

    /// <summary>Null if no roles are configured.</summary>
    public ImmutableArray<string>? Roles => settings.Find(TrustSettings.RolesKey)?.List;

    /// <summary>The command that starts the node, for display.</summary>
    public string StartCommand =>
        DataDir == ServiceUnit.DataDir
            ? "systemctl start dcrond"
            : $"dcrond --config {QuoteIfNeeded(NodeFile.GetPath(DataDir))}";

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

    public NodeCredentials? FindNode()
    {
        if (NodeFile.ExistsIn(DataDir))
            return TrustFolder.Read(TrustFiles.FolderIn(DataDir));
        if (TrustSettings.IsOn(settings))
            throw new StartException(
                NodeExitCode.Configuration,
                "These settings belong to a node that already has a certificate (dcron.trust). Start it without running init or join."
            );
        var file = NodeFile.GetPath(DataDir);
        return !File.Exists(file) || call.Files.Select(Path.GetFullPath).Contains(file)
            ? null
            : throw new StartException(
                NodeExitCode.Configuration,
                $"{file} exists but was not written by init or join. Pass it with --config to keep its settings, or move it elsewhere."
            );
    }

    public bool Has(string key) => settings.Find(key) is not null;

    public void Set(string key, string text) => settings.Set(key, text, Origin);

    public void Set(string key, IEnumerable<string> list) => settings.Set(new Setting(key, null, [.. list], Origin));

    /// <summary>Adds settings that override the files but not the environment or the options.</summary>
    public void Merge(IEnumerable<Setting> more) => settings.Set(more.Concat(overlays));

    /// <summary>Sets the bind addresses and the advertised address.</summary>
    /// <param name="fallbackHost">The address to use if neither the arguments nor the settings specify one.</param>
    public void SetAddresses(string fallbackHost)
    {
        string[] named =
            call.Addresses.Length > 0
                ? call.Addresses
                : [NodeAddress.GetAdvertisedHost(settings) is var set && NodeAddress.IsHost(set) ? set : fallbackHost];
        Hosts =
        [
            .. named
                .Concat(settings.Find(TrustSettings.AddressesKey)?.List ?? [])
                .Select(host => host.Trim('[', ']').ToLowerInvariant())
                .Distinct(),
        ];
        if (Hosts.FirstOrDefault(host => !NodeAddress.IsHost(host)) is { } wrong)
        {
            throw new StartException(
                NodeExitCode.Usage,
                $"'{wrong}' is not a valid address for a single machine. Pass --address a host name or an IP address "
                    + $"without a port. Set ports with --set dcron.http.port=... and --set {NodeAddress.Remoting}.port=..."
            );
        }

        var address =
            Hosts[0] == "localhost" ? IPAddress.Loopback
            : IPAddress.TryParse(Hosts[0], out var parsed) ? parsed
            : null;
        var all = address?.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        // A host name may resolve to loopback locally and to a network address elsewhere, so bind all interfaces for
        // it.
        if (!Has(NodeAddress.BoundKey))
            Set(NodeAddress.BoundKey, (address is not null && IsLocalAddress(address) ? address : all).ToString());
        if (!Has("dcron.http.host"))
            Set("dcron.http.host", (address is not null && IPAddress.IsLoopback(address) ? address : all).ToString());
        if (NodeAddress.GetAdvertisedHost(settings) != Hosts[0])
            Set(NodeAddress.PublicKey, Hosts[0]);
        if (Hosts.Length > 1)
            Set(TrustSettings.AddressesKey, Hosts.Skip(1));
    }

    /// <summary>Builds the node's configuration, without its certificate and seeds.</summary>
    /// <exception cref="ConfigException">The settings are invalid.</exception>
    public NodeConfig BuildConfig()
    {
        var config = NodeConfig.FromSettings(
            [.. settings.All, new Setting("dcron.cluster.alone", "on", null, Origin)],
            isDraft: true
        );
        return config.RemotingPort != 0 && !config.HttpsAddress.EndsWith(":0", StringComparison.Ordinal)
            ? config
            : throw new StartException(
                NodeExitCode.Configuration,
                $"Other nodes need fixed ports to reach this one: dcron.http.port and {NodeAddress.Remoting}.port cannot be 0."
            );
    }

    public static TrustedNode ToTrustedNode(NodeConfig config, ECDsa key) =>
        new(config.Name, NodeKeys.ExportPublicKey(key), config.Roles, config.RemotingAddress, config.HttpsAddress);

    /// <summary>
    /// Writes all files, with node.conf last. Files from an interrupted attempt have no effect, and the next attempt
    /// moves them aside.
    /// </summary>
    /// <returns>A message about the store, or null if there is none.</returns>
    public string? Commit(NodeConfig config, IssuedCertificate issued, ECDsa key, string? storeGrant)
    {
        var folder = TrustFiles.FolderIn(DataDir);
        var file = NodeFile.GetPath(DataDir);
        var aside = $".before-{call.Clock.GetUtcNow():yyyyMMdd-HHmmss-fff}";
        if (!Has(InheritedVariables.Key) && !HasRunBefore())
            Set(InheritedVariables.Key, InheritedVariables.Minimal);
        if (
            !Has(CrontabKeys.FlavorKey)
            && !HasRunBefore()
            && SystemCron.Detect().Flavor is var cron
            && cron != CronFlavor.Debian
        )
            Set(CrontabKeys.FlavorKey, cron.Name);
        if (!Has(OrphansKey) && config.HasRole(NodeRoles.Executor) && !OperatingSystem.IsWindows())
            Set(OrphansKey, "adopt");
        PrivateFile.CreateFolder(DataDir);
        if (Directory.Exists(folder))
        {
            Directory.Move(folder, folder + aside);
            call.Out.WriteLine(
                $"Moved the existing {folder} to {folder + aside}. To restore that cluster instead, see 'dcrond store recover --help'."
            );
        }

        if (File.Exists(file))
            File.Copy(file, file + aside);
        TrustFolder.Write(folder, issued, key);
        var storeMessage = storeGrant is null ? null : StoreSetup.Write(config.Storage, storeGrant);
        WriteSettings(config, issued.Cluster.Id);
        return storeMessage;
    }

    /// <summary>Writes node.conf only, for a node whose certificate is in place.</summary>
    public void WriteSettings(NodeConfig config, string clusterId)
    {
        Set(ConfigLayers.DataDirKey, DataDir);
        Set(TrustSettings.NameKey, config.Name);
        Set(TrustSettings.RolesKey, config.Roles);
        Set(TrustSettings.ClusterKey, clusterId);
        NodeFile.Write(DataDir, settings);
    }

    // An existing node's jobs may rely on inherited variables. Every executor has a .starts file.
    private bool HasRunBefore() =>
        Directory.Exists(DataDir)
        && (Directory.EnumerateFiles(DataDir, "*.starts").Any() || File.Exists(Path.Combine(DataDir, "journal.db")));

    /// <summary>Warns if jobs that run as the current user could read the cluster's keys.</summary>
    public void WarnAboutKeyAccess(NodeConfig config)
    {
        if (
            !config.HasRole(NodeRoles.Scheduler)
            || !config.HasRole(NodeRoles.Executor)
            || Has("dcron.executor.allow.users")
        )
            return;
        call.Out.WriteLine(
            $"Jobs that run here as {Environment.UserName} can read the cluster's keys; use dcron.executor.allow.users to forbid such jobs."
        );
    }
}
