using Dcron.Core.Links;

namespace Dcron.Node.Certificates;

/// <summary>The credentials from the built-in CA that <c>init</c> or <c>join</c> has written. A scheduler node also
/// stores the CA's key here, and signs certificates.</summary>
/// <param name="certificateHosts">The host names that this node's certificate must cover.</param>
/// <exception cref="TrustException">The files cannot be used.</exception>
internal sealed class BuiltInCaTrustFiles(
    string folder,
    ImmutableArray<string> certificateHosts,
    TimeSpan certificateLifetime,
    TimeProvider clock
) : TrustFiles(folder, Read(folder), clock)
{
    public const string AuthorityName = "Dcron authority";

    /// <summary>For browsers and curl. The node itself uses cluster.json.</summary>
    public const string AuthoritiesFile = "authorities.pem";

    public const string NodeCertificateFile = "node.pem";

    private const string AuthorityKeyFile = "authority.pem";
    private const string NextAuthorityKeyFile = "authority-next.pem";
    private const string RevokedMessageMarker = "was revoked at";

    private static readonly TimeSpan RenewTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RotationPollInterval = TimeSpan.FromMinutes(1);

    private (long Version, long Since) lastSeenTrustVersion;

    public bool CanSign => Trust.Identity.HasRole(NodeRoles.Scheduler);

    /// <exception cref="TrustException">The files cannot be used.</exception>
    public static NodeCredentials Read(string folder)
    {
        var path = Path.Combine(folder, NodeCertificateFile);
        var certificate = TrustException.ReadFile(path, text => Pem.ReadCertificateWithKey(text));
        var read = NodeCredentials.ForBuiltInAuthority(certificate, ReadClusterTrust(folder));
        var isRevoked = read.GetRevocationTime(certificate) is not null;
        if (!isRevoked && read.ValidatePeer(certificate, [], host: null, now: null).RefusalReason is { } wrong)
            throw new TrustException($"{path} does not match the other files in its directory: {wrong}");
        return read;
    }

    public static void Write(string folder, IssuedCertificate issued, ECDsa key)
    {
        WriteClusterTrust(folder, issued.Cluster);
        WriteAuthorities(folder, issued.Cluster);
        var withKey = Pem.ExportWithKey(Pem.ReadCertificates(issued.Certificate)[0], key);
        PrivateFile.Write(Path.Combine(folder, NodeCertificateFile), withKey);
        foreach (var (text, name) in issued.Authorities.Zip([AuthorityKeyFile, NextAuthorityKeyFile]))
            PrivateFile.Write(Path.Combine(folder, name), text);
    }

    /// <summary>Issues a certificate for a cluster node, with the name and roles registered for its key.</summary>
    /// <param name="withKeys">Whether a scheduler node also gets the CAs' private keys.</param>
    /// <param name="excerpt">Lists a new executor that this node's own trust list may still lack.</param>
    /// <exception cref="TrustException">The node is unknown or revoked, or this node cannot sign.</exception>
    public IssuedCertificate IssueCertificate(
        string key,
        IEnumerable<string> names,
        bool withKeys = false,
        ClusterTrust? excerpt = null
    )
    {
        lock (UpdateLock)
        {
            var cluster = excerpt ?? Trust.Current.Cluster;
            var node = cluster.FindByKey(key) ?? throw new TrustException("No node in the cluster has this key");
            if (node.RevokedAt is { } at)
                throw new TrustException(FormatRevokedMessage(node.Name, at));
            var identity = new NodeIdentity(cluster.Id, node.Name, node.Roles);
            using var certificate = LoadAuthority(cluster.GetSigningCertificate())
                .Issue(NodeKeys.ImportPublicKey(key), identity, names, Clock.GetUtcNow(), certificateLifetime);
            string?[] given =
                withKeys && identity.HasRole(NodeRoles.Scheduler) ? [cluster.Authority, cluster.Next?.Certificate] : [];
            var authorities = given.OfType<string>().Select(one => LoadAuthority(one).ToPem());
            var needed =
                node.IsOnlyExecutor() && cluster.ExcerptVersion > 0
                    ? new TrustExcerpts(cluster).ForNode(node.Name)
                    : cluster;
            return new IssuedCertificate(Pem.Export([certificate]), needed, [.. authorities]);
        }
    }

    public static string FormatRevokedMessage(string node, DateTimeOffset at) =>
        $"The node {node} {RevokedMessageMarker} {at:u}. To rejoin, move its data directory elsewhere and join with a new invitation";

    /// <summary>Requests a renewal only to learn whether this node is revoked. Returns the revocation message, or null
    /// if no signing node reports a revocation.</summary>
    public async Task<string?> FetchRevocationMessageAsync(CancellationToken cancel)
    {
        var answers = await Task.WhenAll(GetOtherSigners().Select(GetRefusalAsync));
        var revoked = $"The node {Trust.Identity.Name} {RevokedMessageMarker}";
        return Array.Find(answers, answer => answer.Contains(revoked, StringComparison.Ordinal));

        async Task<string> GetRefusalAsync(TrustedNode signer)
        {
            try
            {
                using var key = LoadNodeKey();
                using var client = new SignerClient(signer.Https, ValidateSigner, RenewTimeout);
                var request = RenewRequest.Create(key, certificateHosts);
                await client.PostAsync<IssuedCertificate>(JoinProtocol.RenewPath, request, cancel);
                return "";
            }
            catch (Exception e) when (e is StartException or TrustException or OperationCanceledException)
            {
                return e.Message;
            }
        }
    }

    /// <summary>Creates the new CA that the cluster has requested. Null if none is requested or this node cannot
    /// sign.</summary>
    public TrustCommand.Propose? CreateNextAuthorityProposal()
    {
        lock (UpdateLock)
        {
            if (!CanSign || Trust.Current.Cluster is not { WantsAuthority: true, Next: null } cluster)
                return null;
            var next = LoadAuthority(cluster.Authority).CreateSuccessor(AuthorityName, Clock.GetUtcNow());
            var keys = cluster
                .GetSchedulerNodes()
                .ToImmutableSortedDictionary(node => node.Key, node => NodeKeys.Encrypt(next.ToPem(), node.Key));
            var proposed = new NextAuthority(Pem.Export([next.Certificate]), keys, Signs: false);
            return new TrustCommand.Propose(proposed, cluster.Version);
        }
    }

    public override async Task<bool> RefreshAsync(CancellationToken cancel)
    {
        await PollTrustDuringRotationAsync(cancel);
        if (!NeedsRenewal(Trust.Certificate))
            return false;
        using var key = LoadNodeKey();
        var issued = CanSign
            ? IssueCertificate(NodeKeys.ExportPublicKey(key), certificateHosts)
            : await RequestRenewalAsync(RenewRequest.Create(key, certificateHosts), cancel);
        ApplyUpdate(issued.Cluster);
        var text = Pem.ExportWithKey(Pem.ReadCertificates(issued.Certificate)[0], key);
        var renewed = Pem.ReadCertificateWithKey(text);
        lock (UpdateLock)
        {
            if (Trust.VerifyPeerCertificate(renewed).RefusalReason is { } wrong)
                throw new TrustException($"The renewed certificate is invalid: {wrong}");
            PrivateFile.Write(Path.Combine(Folder, NodeCertificateFile), text);
            Trust.ReplaceCredentials(Trust.Current with { Certificate = renewed });
        }

        return true;
    }

    protected override NodeCredentials PrepareCredentials(ClusterTrust update)
    {
        var nextKey = Path.Combine(Folder, NextAuthorityKeyFile);
        if (CanSign && update.Authority != Trust.Current.Cluster.Authority)
        {
            PrivateFile.Write(Path.Combine(Folder, AuthorityKeyFile), LoadAuthority(update.Authority).ToPem());
            File.Delete(nextKey);
        }

        if (update.Next?.Sealed.GetValueOrDefault(NodeKeys.ExportPublicKey(Trust.Certificate)) is { } sealedKey)
        {
            using var key = LoadNodeKey();
            PrivateFile.Write(nextKey, NodeKeys.Decrypt(sealedKey, key));
        }

        WriteAuthorities(Folder, update);
        return NodeCredentials.ForBuiltInAuthority(Trust.Certificate, update);
    }

    private static void WriteAuthorities(string folder, ClusterTrust cluster) =>
        PrivateFile.Write(Path.Combine(folder, AuthoritiesFile), cluster.Authority + cluster.Next?.Certificate);

    private bool NeedsRenewal(X509Certificate2 own) =>
        CertificateAuthority.NeedsRenewal(own, Clock.GetUtcNow())
        || !certificateHosts.All(host => NodeCredentials.MatchesHost(own, host))
        || (Trust.Current is { Cluster.Next.Signs: true, Roots: [.., var newest] } && own.Issuer != newest.Subject);

    // Polls the signing nodes for trust updates during a CA rotation. Only known nodes are trusted then, so this node
    // cannot get updates from a trust keeper on a node that joined while this node was offline.
    private async Task PollTrustDuringRotationAsync(CancellationToken cancel)
    {
        var cluster = Trust.Current.Cluster;
        if (cluster.Version != lastSeenTrustVersion.Version)
            lastSeenTrustVersion = (cluster.Version, Clock.GetTimestamp());
        if (!cluster.IsRotatingAuthority() || Clock.GetElapsedTime(lastSeenTrustVersion.Since) < RotationPollInterval)
            return;
        lastSeenTrustVersion.Since = Clock.GetTimestamp();
        using var key = LoadNodeKey();
        if (cluster.GetCertificateSigningNodes().Any(node => node.Name != Trust.Identity.Name))
            ApplyUpdate((await RequestRenewalAsync(RenewRequest.Create(key, certificateHosts), cancel)).Cluster);
    }

    // Uses HTTPS, because remoting rejects an expired certificate.
    private async Task<IssuedCertificate> RequestRenewalAsync(RenewRequest request, CancellationToken cancel)
    {
        var failures = new List<string>();
        foreach (var signer in GetOtherSigners())
        {
            using var client = new SignerClient(signer.Https, ValidateSigner, RenewTimeout);
            try
            {
                return await client.PostAsync<IssuedCertificate>(JoinProtocol.RenewPath, request, cancel);
            }
            catch (StartException e)
            {
                failures.Add(e.Message);
            }
        }

        throw new TrustException(
            $"No node with the scheduler and api roles could renew this node's certificate. {string.Join(' ', failures).TrimEnd('.')}"
        );
    }

    private IEnumerable<TrustedNode> GetOtherSigners() =>
        Trust.Current.Cluster.GetCertificateSigningNodes().Where(node => node.Name != Trust.Identity.Name);

    private string? ValidateSigner(X509Certificate2 shown) =>
        Trust.VerifyPeerCertificate(shown) switch
        {
            { Identity: { } identity } => identity.HasRole(NodeRoles.Scheduler)
                ? null
                : "the node does not have the scheduler role",
            var check => check.RefusalReason,
        };

    private ECDsa LoadNodeKey() =>
        TrustException.ReadFile(Path.Combine(Folder, NodeCertificateFile), Pem.ReadPrivateKey);

    private CertificateAuthority LoadAuthority(string certificate) =>
        new[] { AuthorityKeyFile, NextAuthorityKeyFile }
            .Select(name => Path.Combine(Folder, name))
            .Where(File.Exists)
            .Select(path => TrustException.ReadFile(path, CertificateAuthority.FromPem))
            .FirstOrDefault(authority => Pem.Export([authority.Certificate]) == certificate)
        ?? throw new TrustException(
            $"{Path.Combine(Folder, AuthorityKeyFile)} is missing or does not belong to the cluster's CA. Copy it from another scheduler node"
        );
}
