using System.Collections.Immutable;
using Akka.Configuration;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads <c>dcron.trust</c> and <c>dcron.http.tls</c>, and the files that they name.</summary>
internal sealed class TrustSettings(Settings settings, List<Problem> problems)
{
    public const string ClusterKey = "dcron.trust.cluster";
    public const string AddressesKey = "dcron.trust.addresses";
    public const string LifetimeKey = "dcron.trust.lifetime";
    public const string CertificateKey = "dcron.trust.certificate";
    public const string NameKey = "dcron.node.name";
    public const string RolesKey = "akka.cluster.roles";

    private const string AuthoritiesKey = "dcron.trust.authorities";
    private const string NodesKey = "dcron.trust.nodes";

    /// <summary>The node is to have a certificate, whether or not that can be read.</summary>
    public static bool IsOn(Settings settings) => settings.Find(ClusterKey)?.Text?.Length > 0 || settings.Find(CertificateKey)?.Text?.Length > 0;

    public static IEnumerable<string> SeedsOf(ClusterTrust cluster) => cluster.Schedulers().Select(node => $"akka.tcp://dcron@{node.Remoting}");

    /// <summary>Also sets what follows from them: the node's name, and seeds. Null: the node is open, or there is a problem.</summary>
    public TrustFiles? Open()
    {
        var (own, lifetime, issued) = (FilesOf("dcron.trust"), Lifetime(), Text(ClusterKey).Length > 0);
        if (own is null && (Text(AuthoritiesKey).Length > 0 || settings.Under(NodesKey).Any()))
            problems.Add(new Problem(CertificateKey, $"is not set, so {AuthoritiesKey} and {NodesKey} provide no protection", "/etc/dcron/node.pem"));
        if (own is not null && issued)
            problems.Add(new Problem(CertificateKey, $"cannot be combined with {ClusterKey}: a node has only one certificate. Remove one of the two"));
        if (own is null && !issued) return null;
        var folder = TrustFiles.FolderIn(HoconFile.FullPath(Text(ConfigLayers.DataDirKey)));
        try
        {
            TrustFiles? files = issued ? new TrustFolder(folder, Hosts(), lifetime, TimeProvider.System) : OpenOwn(folder, own!);
            if (files is not null) Fit(files.Trust.Identity, files.Trust.Present.Cluster);
            return files;
        }
        catch (TrustException e)
        {
            const string remedy = "Start dcrond as the user who ran init or join. If the file is lost, join again with an empty data directory and --replace";
            problems.Add(issued ? new Problem(ClusterKey, $"{e.Message}. {remedy}") : new Problem(CertificateKey, e.Message));
            return null;
        }
    }

    /// <summary>Null: none are named.</summary>
    public CertificateFiles? Https()
    {
        var files = FilesOf("dcron.http.tls");
        try
        {
            files?.Read();
        }
        catch (TrustException e)
        {
            problems.Add(new Problem("dcron.http.tls.certificate", e.Message));
        }

        return files;
    }

    private OwnCertificates? OpenOwn(string folder, CertificateFiles files)
    {
        var before = problems.Count;
        if (Text(AuthoritiesKey).Length == 0)
            problems.Add(new Problem(AuthoritiesKey, "is not set: expected a file with the CA certificates for all nodes", "/etc/dcron/ca.pem"));
        var roles = ImmutableSortedDictionary.CreateBuilder<string, ImmutableArray<string>>(StringComparer.Ordinal);
        foreach (var rule in settings.Under(NodesKey))
        {
            var given = rule.List ?? [.. (rule.Text ?? "").Split(',', StringSplitOptions.TrimEntries)];
            if (given.All(NodeRoles.All.Contains)) roles[string.Join('.', HoconPath.Split(rule.Path).Skip(3))] = given;
            else problems.Add(new Problem(rule.Path,
                $"'{rule.Show()}' ({rule.Origin}) is invalid: expected one or more of scheduler, executor, api", "[executor]"));
        }

        if (problems.Count > before) return null;
        var source = new OwnCertificates.Source(files, HoconFile.FullPath(Text(AuthoritiesKey)), roles.ToImmutable(), NodeAddress.HostOf(settings));
        return new OwnCertificates(folder, source, TimeProvider.System);
    }

    private void Fit(NodeIdentity identity, ClusterTrust cluster)
    {
        if (cluster.HasAuthority() && cluster.Id != Text(ClusterKey))
            problems.Add(new Problem(ClusterKey,
                $"the certificate in dcron.data-dir belongs to another cluster ({cluster.Id}). Specify this node's own data directory"));
        if (Text(NameKey).Length == 0) settings.Set(NameKey, NameBy(identity), "the node's certificate");
        else if (!identity.Covers(Text(NameKey)))
            problems.Add(new Problem(NameKey,
                $"is '{Text(NameKey)}', but the node's certificate was issued to {identity.Name}. A different name requires a new certificate"));
        if (identity.SharedPrefix() is not null && (identity.Roles is not [NodeRoles.Executor] || Text(ConnectionRules.Key) != "link"))
        {
            problems.Add(new Problem(CertificateKey, $"is a shared certificate for {identity.Name}, which only linked executors can use: "
                + $"set {ConnectionRules.Key} = link, and give that name only the executor role in {NodesKey}"));
        }

        var roles = settings.Find(RolesKey)?.List ?? [];
        if (roles.Except(identity.Roles).FirstOrDefault() is { } beyond)
            problems.Add(new Problem(RolesKey, $"includes {beyond}, which the node's certificate does not allow", $"[{string.Join(", ", identity.Roles)}]"));
        // The scheduler nodes of the day on which it joined may all be gone.
        if (cluster.HasAuthority() && !identity.Has(NodeRoles.Scheduler))
            settings.Set(new Setting(NodeAddress.SeedsKey, null, [.. SeedsOf(cluster).Union(settings.Find(NodeAddress.SeedsKey)?.List ?? [])], "derived"));
    }

    private static string NameBy(NodeIdentity identity)
    {
        var host = Environment.MachineName.ToLowerInvariant();
        return identity.SharedPrefix() is not { } prefix ? identity.Name : identity.Covers(host) ? host : prefix + host;
    }

    private ImmutableArray<string> Hosts()
    {
        var (told, more) = (NodeAddress.HostOf(settings), settings.Find(AddressesKey)?.List ?? []);
        ImmutableArray<string> hosts = [.. more.Prepend(told).Distinct()];
        foreach (var wrong in hosts.Where(host => !NodeAddress.IsHost(host)))
            problems.Add(new Problem(wrong == told ? NodeAddress.PublicKey : AddressesKey,
                $"'{wrong}' is not a valid host name or IP address for a single machine", "host1"));
        return hosts;
    }

    private TimeSpan Lifetime()
    {
        // What is no duration has been complained about by then.
        if (!Expected.Duration.Accepts(Text(LifetimeKey))) return CertificateAuthority.Lifetime;
        var lifetime = ConfigurationFactory.ParseString($"v = {Text(LifetimeKey)}").GetTimeSpan("v");
        if (lifetime < TimeSpan.FromMinutes(1) || lifetime > TimeSpan.FromDays(825))
            problems.Add(new Problem(LifetimeKey, $"'{Text(LifetimeKey)}' is invalid: expected 1m to 825d", "90d"));
        return lifetime;
    }

    private CertificateFiles? FilesOf(string section)
    {
        var (certificate, key) = (Text($"{section}.certificate"), Text($"{section}.key"));
        if (certificate.Length > 0) return new CertificateFiles(HoconFile.FullPath(certificate), HoconFile.FullPath(key.Length > 0 ? key : certificate));
        if (key.Length > 0) problems.Add(new Problem($"{section}.certificate", $"is not set, but {section}.key is", "/etc/dcron/fullchain.pem"));
        return null;
    }

    private string Text(string key) => settings.Find(key)?.Text ?? "";
}
