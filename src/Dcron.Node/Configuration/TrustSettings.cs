using Dcron.Node.Certificates;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads <c>dcron.trust</c> and <c>dcron.http.tls</c>, and the files that they name.</summary>
internal sealed class TrustSettings(SettingsReader reader)
{
    public const string ClusterIdKey = "dcron.trust.cluster";
    public const string AddressesKey = "dcron.trust.addresses";
    public const string CertificateLifetimeKey = "dcron.trust.lifetime";
    public const string CertificateKey = "dcron.trust.certificate";
    public const string NodeNameKey = "dcron.node.name";
    public const string RolesKey = "akka.cluster.roles";

    private const string AuthoritiesKey = "dcron.trust.authorities";
    private const string NodeRolesByNameKey = "dcron.trust.nodes";

    private static readonly ValueConstraint HostConstraint = new(
        "the host name or IP address of a single machine",
        "host1",
        NodeAddress.IsValidHost
    );

    /// <summary>True even if the certificate is unreadable.</summary>
    public static bool IsCertificateConfigured(Settings settings) =>
        settings.Find(ClusterIdKey)?.Text?.Length > 0 || settings.Find(CertificateKey)?.Text?.Length > 0;

    public static IEnumerable<string> GetSeedAddresses(ClusterTrust cluster) =>
        cluster.GetSchedulerNodes().Select(node => $"akka.tcp://dcron@{node.Remoting}");

    /// <summary>Also derives the node name and seeds. Null if there is no certificate, or on an error.</summary>
    public TrustFiles? OpenTrustFiles()
    {
        var own = ReadCertificateFiles("dcron.trust");
        var issued = reader.IsSet(ClusterIdKey);
        var lifetime = reader.ReadDuration(CertificateLifetimeKey, TimeSpan.FromMinutes(1), TimeSpan.FromDays(825));
        const string unprotected = $"is not set, so {AuthoritiesKey} and {NodeRolesByNameKey} provide no protection";
        if (own is null && (reader.IsSet(AuthoritiesKey) || reader.ReadEntries(NodeRolesByNameKey).Any()))
            reader.ReportProblem(CertificateKey, unprotected, "/etc/dcron/node.pem");
        if (own is not null && issued)
            reader.ReportProblem(
                CertificateKey,
                $"cannot be combined with {ClusterIdKey}: a node has only one certificate. Remove one of the two"
            );
        if (own is null && !issued)
            return null;
        var folder = TrustFiles.GetTrustDirectory(ConfigLayers.ResolveDataDir(reader.Settings.All));
        try
        {
            TrustFiles? files = issued
                ? new BuiltInCaTrustFiles(folder, ReadCertificateHosts(), lifetime, TimeProvider.System)
                : OpenExternalCertificates(folder, own!);
            if (files is not null)
                ReconcileWithCertificate(files.Trust.Identity, files.Trust.Current.Cluster);
            return files;
        }
        catch (TrustException e)
        {
            const string remedy =
                "Start dcrond as the user who ran init or join. If the data directory was moved, correct dcron.data-dir. "
                + "If the file is lost, join again with an empty data directory and --replace";
            reader.ReportProblem(issued ? ClusterIdKey : CertificateKey, issued ? $"{e.Message}. {remedy}" : e.Message);
            return null;
        }
    }

    /// <summary>Returns null if no HTTPS certificate is configured.</summary>
    public CertificateFiles? ReadHttpsFiles()
    {
        var files = ReadCertificateFiles("dcron.http.tls");
        try
        {
            files?.Read();
        }
        catch (TrustException e)
        {
            reader.ReportProblem("dcron.http.tls.certificate", e.Message);
        }

        return files;
    }

    private ExternalCertificates? OpenExternalCertificates(string folder, CertificateFiles files)
    {
        var before = reader.ProblemCount;
        var authorities = reader.ReadFilePath(AuthoritiesKey);
        if (authorities is null)
            reader.ReportInvalid(AuthoritiesKey, "a file with the CA certificates for all nodes", "/etc/dcron/ca.pem");
        var roles = ImmutableSortedDictionary.CreateBuilder<string, ImmutableArray<string>>(StringComparer.Ordinal);
        foreach (var (name, rule) in reader.ReadEntries(NodeRolesByNameKey))
        {
            var given = rule.List ?? [.. (rule.Text ?? "").Split(',', StringSplitOptions.TrimEntries)];
            if (given.All(NodeRoles.All.Contains))
                roles[name] = given;
            else
                reader.ReportInvalid(rule.Path, "one or more of scheduler, executor, api", "[executor]");
        }

        if (authorities is null || reader.ProblemCount > before)
            return null;
        var host = NodeAddress.GetAdvertisedHost(reader.Settings);
        var source = new ExternalCertificates.Source(files, authorities, roles.ToImmutable(), host);
        return new ExternalCertificates(folder, source, TimeProvider.System);
    }

    private void ReconcileWithCertificate(NodeIdentity identity, ClusterTrust cluster)
    {
        if (cluster.HasBuiltInAuthority() && cluster.Id != reader.ReadString(ClusterIdKey))
            reader.ReportProblem(
                ClusterIdKey,
                $"the certificate in dcron.data-dir belongs to another cluster ({cluster.Id}). Specify this node's own data directory"
            );
        if (reader.ReadString(NodeNameKey).Length == 0)
            reader.Settings.Set(NodeNameKey, DeriveNodeName(identity), "the node's certificate");
        else if (!identity.AllowsNodeName(reader.ReadString(NodeNameKey)))
            reader.ReportProblem(
                NodeNameKey,
                $"differs from the node's certificate, which was issued to {identity.Name}. A different name requires a new certificate"
            );
        var isShared = identity.GetSharedNamePrefix() is not null;
        if (isShared && (identity.Roles is not [NodeRoles.Executor] || !IsLinked))
        {
            reader.ReportProblem(
                CertificateKey,
                $"is a shared certificate for {identity.Name}, which only linked executors can use: "
                    + $"set {ConnectionRules.ConnectionSettingKey} = link, and give that name only the executor role in {NodeRolesByNameKey}"
            );
        }

        var roles = reader.ReadList(RolesKey);
        if (roles.Intersect(NodeRoles.All).Except(identity.Roles).FirstOrDefault() is { } beyond)
            reader.ReportProblem(
                RolesKey,
                $"includes {beyond}, which the node's certificate does not allow",
                $"[{string.Join(", ", identity.Roles)}]"
            );
        // Add the current scheduler nodes to the configured seeds, because those that existed when this node joined may
        // all have been replaced.
        if (cluster.HasBuiltInAuthority() && !identity.HasRole(NodeRoles.Scheduler))
        {
            var seeds = GetSeedAddresses(cluster).Union(reader.ReadList(NodeAddress.SeedsKey));
            reader.Settings.Set(new Setting(NodeAddress.SeedsKey, null, [.. seeds], "derived"));
        }
    }

    private bool IsLinked => reader.ReadString(ConnectionRules.ConnectionSettingKey) == "link";

    private static string DeriveNodeName(NodeIdentity identity)
    {
        var host = Environment.MachineName.ToLowerInvariant();
        return identity.GetSharedNamePrefix() is not { } prefix ? identity.Name
            : identity.AllowsNodeName(host) ? host
            : prefix + host;
    }

    private ImmutableArray<string> ReadCertificateHosts()
    {
        var host = NodeAddress.GetAdvertisedHost(reader.Settings);
        if (!HostConstraint.Accepts(host))
            reader.ReportInvalid(NodeAddress.PublicHostnameKey, HostConstraint);
        return [.. reader.ReadValidatedList(AddressesKey, HostConstraint).Prepend(host).Distinct()];
    }

    private CertificateFiles? ReadCertificateFiles(string section)
    {
        var key = reader.ReadFilePath($"{section}.key");
        var certificateKey = $"{section}.certificate";
        if (reader.ReadFilePath(certificateKey) is { } certificate)
            return new CertificateFiles(certificate, key ?? certificate);
        if (key is not null)
            reader.ReportProblem(certificateKey, $"is not set, but {section}.key is", "/etc/dcron/fullchain.pem");
        return null;
    }
}
