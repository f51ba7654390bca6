using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;
using Dcron.Runners.Platform;

namespace Dcron.Node.Certificates;

/// <summary>The credentials from the built-in CA that <c>init</c> or <c>join</c> has written. A scheduler node also stores the CA's key here, and signs certificates.</summary>
/// <param name="hosts">The host names that this node's certificate must cover.</param>
/// <param name="lifetime">The lifetime of the certificates that this node signs.</param>
/// <exception cref="TrustException">The files cannot be used.</exception>
internal sealed class TrustFolder(string folder, ImmutableArray<string> hosts, TimeSpan lifetime, TimeProvider clock) : TrustFiles(folder, Read(folder), clock)
{
    public const string AuthorityName = "Dcron authority";

    /// <summary>For browsers and curl. The node itself uses cluster.json.</summary>
    public const string AuthoritiesFile = "authorities.pem";

    public const string NodeFile = "node.pem";

    private const string KeyFile = "authority.pem";
    private const string NextKeyFile = "authority-next.pem";
    private const string WasRevoked = "was revoked at";

    private static readonly TimeSpan RenewWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CatchUpAfter = TimeSpan.FromMinutes(1);

    private (long Version, long Since) unchanged;

    public bool Signs => Trust.Identity.Has(NodeRoles.Scheduler);

    /// <exception cref="TrustException">The files cannot be used.</exception>
    public static NodeCredentials Read(string folder)
    {
        var certificate = TrustException.Reading(Path.Combine(folder, NodeFile), text => Pem.WithKey(text));
        var read = NodeCredentials.Of(certificate, ReadCluster(folder));
        return read.RevokedAt(certificate) is null && read.Check(certificate, [], host: null, now: null).Refusal is { } wrong
            ? throw new TrustException($"{Path.Combine(folder, NodeFile)} does not match the other files in its directory: {wrong}")
            : read;
    }

    public static void Write(string folder, Issued issued, ECDsa key)
    {
        WriteCluster(folder, issued.Cluster);
        WriteAuthorities(folder, issued.Cluster);
        PrivateFile.Write(Path.Combine(folder, NodeFile), Pem.Of(Pem.Certificates(issued.Certificate)[0], key));
        foreach (var (text, name) in issued.Authorities.Zip([KeyFile, NextKeyFile])) PrivateFile.Write(Path.Combine(folder, name), text);
    }

    /// <summary>Issues a certificate for a cluster node, with the name and roles registered for its key.</summary>
    /// <param name="withKeys">Whether a scheduler node also gets the CAs' private keys.</param>
    /// <exception cref="TrustException">The node is unknown or revoked, or this node cannot sign.</exception>
    public Issued Issue(string key, IEnumerable<string> names, bool withKeys = false)
    {
        lock (Gate)
        {
            var cluster = Trust.Present.Cluster;
            var node = cluster.WithKey(key) ?? throw new TrustException("No node in the cluster has this key");
            if (node.RevokedAt is { } at) throw new TrustException(Revoked(node.Name, at));
            var identity = new NodeIdentity(cluster.Id, node.Name, node.Roles);
            using var certificate = AuthorityOf(cluster.Signing()).Issue(NodeKeys.Read(key), identity, names, Clock.GetUtcNow(), lifetime);
            string?[] given = withKeys && identity.Has(NodeRoles.Scheduler) ? [cluster.Authority, cluster.Next?.Certificate] : [];
            return new Issued(Pem.Of([certificate]), cluster, [.. given.OfType<string>().Select(one => AuthorityOf(one).ToPem())]);
        }
    }

    public static string Revoked(string node, DateTimeOffset at) =>
        $"The node {node} {WasRevoked} {at:u}. To rejoin, move its data directory elsewhere and join with a new invitation";

    /// <summary>Requests a renewal only to learn whether this node is revoked. Returns a signer's revocation message, or null if there is none.</summary>
    public async Task<string?> AskIfRevokedAsync(CancellationToken cancel)
    {
        var answers = await Task.WhenAll(Trust.Present.Cluster.Signers().Where(node => node.Name != Trust.Identity.Name).Select(RefusalOfAsync));
        return Array.Find(answers, said => said.Contains($"The node {Trust.Identity.Name} {WasRevoked}", StringComparison.Ordinal));

        async Task<string> RefusalOfAsync(TrustedNode signer)
        {
            try
            {
                using var key = OwnKey();
                using var client = new SignerClient(signer.Https, WhyNoSigner, RenewWithin);
                await client.PostAsync<Issued>(JoinProtocol.Renew, RenewRequest.Of(key, hosts), cancel);
                return "";
            }
            catch (Exception e) when (e is StartException or TrustException or OperationCanceledException)
            {
                return e.Message;
            }
        }
    }

    /// <summary>Creates the new CA that the cluster has requested. Null if none is requested or this node cannot sign.</summary>
    public TrustCommand.Propose? Proposal()
    {
        lock (Gate)
        {
            if (!Signs || Trust.Present.Cluster is not { WantsAuthority: true, Next: null } cluster) return null;
            var next = AuthorityOf(cluster.Authority).Successor(AuthorityName, Clock.GetUtcNow());
            var keys = cluster.Schedulers().ToImmutableSortedDictionary(node => node.Key, node => NodeKeys.Seal(next.ToPem(), node.Key));
            return new TrustCommand.Propose(new NextAuthority(Pem.Of([next.Certificate]), keys, Signs: false), cluster.Version);
        }
    }

    public override async Task<bool> RefreshAsync(CancellationToken cancel)
    {
        await CatchUpAsync(cancel);
        if (!IsDue(Trust.Certificate)) return false;
        using var key = OwnKey();
        var issued = Signs ? Issue(NodeKeys.Of(key), hosts) : await AskSignersAsync(RenewRequest.Of(key, hosts), cancel);
        Follow(issued.Cluster);
        var text = Pem.Of(Pem.Certificates(issued.Certificate)[0], key);
        var renewed = Pem.WithKey(text);
        lock (Gate)
        {
            if (Trust.Check(renewed).Refusal is { } wrong) throw new TrustException($"The renewed certificate is invalid: {wrong}");
            PrivateFile.Write(Path.Combine(Folder, NodeFile), text);
            Trust.Replace(Trust.Present with { Certificate = renewed });
        }

        return true;
    }

    protected override NodeCredentials Prepare(ClusterTrust told)
    {
        var nextKey = Path.Combine(Folder, NextKeyFile);
        if (Signs && told.Authority != Trust.Present.Cluster.Authority)
        {
            PrivateFile.Write(Path.Combine(Folder, KeyFile), AuthorityOf(told.Authority).ToPem());
            File.Delete(nextKey);
        }

        if (told.Next?.Sealed.GetValueOrDefault(NodeKeys.Of(Trust.Certificate)) is { } sealedKey)
        {
            using var key = OwnKey();
            PrivateFile.Write(nextKey, NodeKeys.Open(sealedKey, key));
        }

        WriteAuthorities(Folder, told);
        return NodeCredentials.Of(Trust.Certificate, told);
    }

    private static void WriteAuthorities(string folder, ClusterTrust cluster) =>
        PrivateFile.Write(Path.Combine(folder, AuthoritiesFile), cluster.Authority + cluster.Next?.Certificate);

    private bool IsDue(X509Certificate2 own) =>
        CertificateAuthority.IsDue(own, Clock.GetUtcNow())
        || !hosts.All(host => NodeCredentials.Names(own, host))
        || (Trust.Present is { Cluster.Next.Signs: true, Roots: [.., var newest] } && own.Issuer != newest.Subject);

    // During a CA rotation only known nodes are trusted, and the trust keeper may run on a node that joined while this one was offline.
    private async Task CatchUpAsync(CancellationToken cancel)
    {
        var cluster = Trust.Present.Cluster;
        if (cluster.Version != unchanged.Version) unchanged = (cluster.Version, Clock.GetTimestamp());
        if (!cluster.IsRolling() || Clock.GetElapsedTime(unchanged.Since) < CatchUpAfter) return;
        unchanged.Since = Clock.GetTimestamp();
        using var key = OwnKey();
        if (cluster.Signers().Any(node => node.Name != Trust.Identity.Name)) Follow((await AskSignersAsync(RenewRequest.Of(key, hosts), cancel)).Cluster);
    }

    // Uses HTTPS, because remoting rejects an expired certificate.
    private async Task<Issued> AskSignersAsync(RenewRequest request, CancellationToken cancel)
    {
        var failures = new List<string>();
        foreach (var signer in Trust.Present.Cluster.Signers().Where(node => node.Name != Trust.Identity.Name))
        {
            using var client = new SignerClient(signer.Https, WhyNoSigner, RenewWithin);
            try
            {
                return await client.PostAsync<Issued>(JoinProtocol.Renew, request, cancel);
            }
            catch (StartException e)
            {
                failures.Add(e.Message);
            }
        }

        throw new TrustException($"No node with the scheduler and api roles could renew this node's certificate. {string.Join(' ', failures).TrimEnd('.')}");
    }

    private string? WhyNoSigner(X509Certificate2 shown) => Trust.Check(shown) switch
    {
        { Identity: { } identity } => identity.Has(NodeRoles.Scheduler) ? null : "the node does not have the scheduler role",
        var check => check.Refusal,
    };

    private ECDsa OwnKey() => TrustException.Reading(Path.Combine(Folder, NodeFile), Pem.Key);

    private CertificateAuthority AuthorityOf(string certificate) =>
        new[] { KeyFile, NextKeyFile }.Select(name => Path.Combine(Folder, name)).Where(File.Exists)
            .Select(path => TrustException.Reading(path, CertificateAuthority.FromPem))
            .FirstOrDefault(authority => Pem.Of([authority.Certificate]) == certificate)
        ?? throw new TrustException($"{Path.Combine(Folder, KeyFile)} is missing or does not belong to the cluster's CA. Copy it from another scheduler node");
}
