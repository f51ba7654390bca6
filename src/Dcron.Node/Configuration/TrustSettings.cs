using Dcron.Node.Certificates;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads <c>dcron.trust</c> and <c>dcron.http.tls</c>, and the files that they name.</summary>
internal sealed class TrustSettings(SettingsReader keys)
{
    public const string ClusterKey = "dcron.trust.cluster";
    public const string AddressesKey = "dcron.trust.addresses";
    public const string LifetimeKey = "dcron.trust.lifetime";
    public const string CertificateKey = "dcron.trust.certificate";
    public const string NameKey = "dcron.node.name";
    public const string RolesKey = "akka.cluster.roles";

    private const string AuthoritiesKey = "dcron.trust.authorities";
    private const string NodesKey = "dcron.trust.nodes";

    private static readonly Expected Host = new(
        "the host name or IP address of a single machine",
        "host1",
        NodeAddress.IsHost
    );

    /// <summary>True even if the certificate is unreadable.</summary>
    public static bool IsOn(Settings settings) =>
        settings.Find(ClusterKey)?.Text?.Length > 0 || settings.Find(CertificateKey)?.Text?.Length > 0;

    public static IEnumerable<string> GetSeedAddresses(ClusterTrust cluster) =>
        cluster.Schedulers().Select(node => $"akka.tcp://dcron@{node.Remoting}");

    /// <summary>Also derives the node name and seeds. Null if there is no certificate, or on an error.</summary>
    public TrustFiles? Open()
    {
        var own = ReadCertificateFiles("dcron.trust");
        var issued = keys.IsSet(ClusterKey);
        var lifetime = keys.Duration(LifetimeKey, TimeSpan.FromMinutes(1), TimeSpan.FromDays(825));
        if (own is null && (keys.IsSet(AuthoritiesKey) || keys.Entries(NodesKey).Any()))
            keys.ReportProblem(
                CertificateKey,
                $"is not set, so {AuthoritiesKey} and {NodesKey} provide no protection",
                "/etc/dcron/node.pem"
            );
        if (own is not null && issued)
            keys.ReportProblem(
                CertificateKey,
                $"cannot be combined with {ClusterKey}: a node has only one certificate. Remove one of the two"
            );
        if (own is null && !issued)
            return null;
        var folder = TrustFiles.FolderIn(ConfigLayers.DataDirOf(keys.Settings.All));
        try
        {
            TrustFiles? files = issued
                ? new TrustFolder(folder, ReadHosts(), lifetime, TimeProvider.System)
                : OpenOwnCertificates(folder, own!);
            if (files is not null)
                ReconcileWithCertificate(files.Trust.Identity, files.Trust.Current.Cluster);
            return files;
        }
        catch (TrustException e)
        {
            const string remedy =
                "Start dcrond as the user who ran init or join. If the file is lost, join again with an empty data directory and --replace";
            keys.ReportProblem(issued ? ClusterKey : CertificateKey, issued ? $"{e.Message}. {remedy}" : e.Message);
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
            keys.ReportProblem("dcron.http.tls.certificate", e.Message);
        }

        return files;
    }

    private ExternalCertificates? OpenOwnCertificates(string folder, CertificateFiles files)
    {
        var before = keys.ProblemCount;
        var authorities = keys.FilePath(AuthoritiesKey);
        if (authorities is null)
            keys.ReportInvalid(AuthoritiesKey, "a file with the CA certificates for all nodes", "/etc/dcron/ca.pem");
        var roles = ImmutableSortedDictionary.CreateBuilder<string, ImmutableArray<string>>(StringComparer.Ordinal);
        foreach (var (name, rule) in keys.Entries(NodesKey))
        {
            var given = rule.List ?? [.. (rule.Text ?? "").Split(',', StringSplitOptions.TrimEntries)];
            if (given.All(NodeRoles.All.Contains))
                roles[name] = given;
            else
                keys.ReportInvalid(rule.Path, "one or more of scheduler, executor, api", "[executor]");
        }

        if (authorities is null || keys.ProblemCount > before)
            return null;
        var source = new ExternalCertificates.Source(
            files,
            authorities,
            roles.ToImmutable(),
            NodeAddress.GetAdvertisedHost(keys.Settings)
        );
        return new ExternalCertificates(folder, source, TimeProvider.System);
    }

    private void ReconcileWithCertificate(NodeIdentity identity, ClusterTrust cluster)
    {
        if (cluster.HasAuthority() && cluster.Id != keys.Text(ClusterKey))
            keys.ReportProblem(
                ClusterKey,
                $"the certificate in dcron.data-dir belongs to another cluster ({cluster.Id}). Specify this node's own data directory"
            );
        if (keys.Text(NameKey).Length == 0)
            keys.Settings.Set(NameKey, DeriveNodeName(identity), "the node's certificate");
        else if (!identity.AllowsNodeName(keys.Text(NameKey)))
            keys.ReportProblem(
                NameKey,
                $"differs from the node's certificate, which was issued to {identity.Name}. A different name requires a new certificate"
            );
        if (
            identity.SharedPrefix() is not null
            && (identity.Roles is not [NodeRoles.Executor] || keys.Text(ConnectionRules.Key) != "link")
        )
        {
            keys.ReportProblem(
                CertificateKey,
                $"is a shared certificate for {identity.Name}, which only linked executors can use: "
                    + $"set {ConnectionRules.Key} = link, and give that name only the executor role in {NodesKey}"
            );
        }

        var roles = keys.List(RolesKey);
        if (roles.Intersect(NodeRoles.All).Except(identity.Roles).FirstOrDefault() is { } beyond)
            keys.ReportProblem(
                RolesKey,
                $"includes {beyond}, which the node's certificate does not allow",
                $"[{string.Join(", ", identity.Roles)}]"
            );
        // The scheduler nodes that existed when this node joined may all have been replaced.
        if (cluster.HasAuthority() && !identity.HasRole(NodeRoles.Scheduler))
            keys.Settings.Set(
                new Setting(
                    NodeAddress.SeedsKey,
                    null,
                    [.. GetSeedAddresses(cluster).Union(keys.List(NodeAddress.SeedsKey))],
                    "derived"
                )
            );
    }

    private static string DeriveNodeName(NodeIdentity identity)
    {
        var host = Environment.MachineName.ToLowerInvariant();
        return identity.SharedPrefix() is not { } prefix ? identity.Name
            : identity.AllowsNodeName(host) ? host
            : prefix + host;
    }

    private ImmutableArray<string> ReadHosts()
    {
        var host = NodeAddress.GetAdvertisedHost(keys.Settings);
        if (!Host.Accepts(host))
            keys.ReportInvalid(NodeAddress.PublicKey, Host);
        return [.. keys.ReadValidatedList(AddressesKey, Host).Prepend(host).Distinct()];
    }

    private CertificateFiles? ReadCertificateFiles(string section)
    {
        var key = keys.FilePath($"{section}.key");
        if (keys.FilePath($"{section}.certificate") is { } certificate)
            return new CertificateFiles(certificate, key ?? certificate);
        if (key is not null)
            keys.ReportProblem(
                $"{section}.certificate",
                $"is not set, but {section}.key is",
                "/etc/dcron/fullchain.pem"
            );
        return null;
    }
}
