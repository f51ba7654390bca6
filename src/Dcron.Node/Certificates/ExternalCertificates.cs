namespace Dcron.Node.Certificates;

/// <summary>Credentials from an external CA, in configured files that are reloaded when they change.</summary>
/// <exception cref="TrustException">The files cannot be used.</exception>
internal sealed class ExternalCertificates(string folder, ExternalCertificates.Source source, TimeProvider clock)
    : TrustFiles(folder, source.Read(LoadClusterTrust(folder), now: null), clock)
{
    private string? lastChangeStamp;

    public override Task<bool> RefreshAsync(CancellationToken cancel)
    {
        lock (UpdateLock)
        {
            var found = source.Files.ReadChangeStamp() + TrustException.ReadFile(source.AuthoritiesPath, text => text);
            if (found == lastChangeStamp)
                return Task.FromResult(false);
            var before = Trust.Certificate;
            var next = source.Read(Trust.Current.Cluster, Clock.GetUtcNow());
            if (next.GetClaimedIdentity(next.Certificate) != Trust.Identity)
                throw new TrustException(
                    $"{source.Files.CertificatePath} is now issued to {CertificateChains.GetSubjectName(next.Certificate)}, but this node is {Trust.Identity.Name}"
                );
            lastChangeStamp = found;
            Trust.ReplaceCredentials(next);
            return Task.FromResult(before.Thumbprint != next.Certificate.Thumbprint);
        }
    }

    protected override NodeCredentials PrepareCredentials(ClusterTrust update) =>
        Trust.Current with
        {
            Cluster = update,
        };

    private static ClusterTrust LoadClusterTrust(string folder)
    {
        if (!File.Exists(Path.Combine(folder, ClusterTrustFileName)))
            return new ClusterTrust(NodeIdentity.ExternalClusterId, 0, "", []);
        if (ReadClusterTrust(folder) is { Id: NodeIdentity.ExternalClusterId } known)
            return known;
        throw new TrustException(
            $"{folder} belongs to a cluster with its own certificate authority (CA): move it elsewhere"
        );
    }

    /// <param name="Host">The host name by which other nodes reach this one.</param>
    internal sealed record Source(
        CertificateFiles Files,
        string AuthoritiesPath,
        ImmutableSortedDictionary<string, ImmutableArray<string>> RolesByCertificateName,
        string Host
    )
    {
        public NodeCredentials Read(ClusterTrust cluster, DateTimeOffset? now)
        {
            var (own, intermediates) = Files.Read();
            var authorities = CertificateFiles.ReadCertificates(AuthoritiesPath).ToLookup(CertificateChains.IsRoot);
            if (!authorities[true].Any())
                throw new TrustException(
                    $"{AuthoritiesPath} contains only intermediate CAs: add their root certificate"
                );
            var read = new NodeCredentials(own, [.. authorities[true]], cluster)
            {
                Intermediates = [.. intermediates.Union(authorities[false])],
                RolesByName = RolesByCertificateName,
            };
            var uses = own.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault()?.EnhancedKeyUsages;
            var lacksUsage =
                uses is not null
                && (
                    uses[CertificateChains.ServerAuthOid.Value!] is null
                    || uses[CertificateChains.ClientAuthOid.Value!] is null
                );
            var wrong = lacksUsage
                ? "it is not valid for both server and client authentication"
                : read.ValidatePeer(own, [], GetHostToVerify(), now).RefusalReason;
            if (wrong is not null)
                throw new TrustException($"other nodes would reject the certificate {Files.CertificatePath}: {wrong}");
            return read;

            string? GetHostToVerify() => read.GetClaimedIdentity(own)?.GetSharedNamePrefix() is null ? Host : null;
        }
    }
}
