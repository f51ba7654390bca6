using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class NodeCredentialsSpec
{
    private static readonly DateTimeOffset Now = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly CertificateAuthority ClusterCa = CertificateAuthority.Create("Ours", Now);
    private static readonly X509Certificate2 Worker = Issue(ClusterCa, "Worker_1.eu", "executor");
    private static readonly TrustedNode KnownWorker = new(
        "Worker_1.eu",
        NodeKeys.ExportPublicKey(Worker),
        ["executor"],
        "host1:4053",
        ""
    );
    private static readonly ClusterTrust Cluster = new("c1", 1, Pem.Export([ClusterCa.Certificate]), [KnownWorker]);

    [Theory]
    [InlineData("host1")]
    [InlineData("[fd00::1]")]
    [InlineData("127.0.0.1")]
    public void Identifies_a_peer_of_the_same_cluster(string host) =>
        Assert.Equal(
            new NodeIdentity("c1", "Worker_1.eu", ["executor"]),
            NodeCredentials.ForBuiltInAuthority(Worker, Cluster).ValidatePeer(Worker, [], host, Now).Identity
        );

    [Fact]
    public void Explains_why_a_certificate_is_rejected()
    {
        Assert.Matches("no certificate", Refusal(Cluster, null));
        Assert.Matches(
            "an untrusted CA",
            Refusal(Cluster, Issue(CertificateAuthority.Create("Ours", Now), "a", "api"))
        );
        Assert.Matches("not a node certificate", Refusal(Cluster, ClusterCa.Certificate));
        Assert.Matches("another cluster", Refusal(Cluster with { Id = "c2" }, Worker));
        Assert.Matches("is not valid for host2", Refusal(Cluster, Worker, host: "host2"));
        Assert.Matches("expired at 2027-02-22.*this machine's time is", Refusal(Cluster, Worker, days: 91));
        Assert.Matches("not valid before", Refusal(Cluster, Worker, days: -2));
    }

    [Fact]
    public void Rejects_every_certificate_of_a_revoked_key()
    {
        var revoked = Cluster with { Nodes = [KnownWorker with { RevokedAt = Now }] };
        var renewed = ClusterCa.Issue(
            Worker.PublicKey,
            NodeIdentity.FromCertificate(Worker)!,
            [],
            Now.AddHours(1),
            CertificateAuthority.DefaultNodeCertificateLifetime
        );

        Assert.Matches("was revoked", Refusal(revoked, renewed));
        Assert.False(NodeCredentials.ForBuiltInAuthority(Worker, revoked).MayKeepConnection(Worker));
    }

    [Fact]
    public void Trusts_only_known_nodes_during_a_CA_rotation()
    {
        var rolling = Cluster with { WantsAuthority = true };
        var unlisted = Issue(ClusterCa, "new", "scheduler");
        var promoted = ClusterCa.Issue(
            Worker.PublicKey,
            new NodeIdentity("c1", KnownWorker.Name, ["scheduler"]),
            [],
            Now,
            CertificateAuthority.DefaultNodeCertificateLifetime
        );

        Assert.Null(Refusal(Cluster, unlisted));
        Assert.Null(Refusal(rolling, Worker));
        Assert.All([unlisted, promoted], peer =>
            Assert.Matches("not a known node of the cluster", Refusal(rolling, peer))
        );
    }

    [Fact]
    public void Keeps_a_known_nodes_connection_when_its_CA_is_retired()
    {
        var after = Cluster with { Authority = Pem.Export([ClusterCa.CreateSuccessor("Next", Now).Certificate]) };

        Assert.Matches("an untrusted CA", Refusal(after, Worker));
        Assert.True(NodeCredentials.ForBuiltInAuthority(Worker, after).MayKeepConnection(Worker));
        Assert.False(
            NodeCredentials.ForBuiltInAuthority(Worker, after).MayKeepConnection(Issue(ClusterCa, "new", "scheduler"))
        );
    }

    [Fact]
    public void A_CA_fingerprint_accepts_nodes_of_up_to_eight_successor_CAs()
    {
        List<CertificateAuthority> generations = [ClusterCa];
        while (generations.Count < 10)
            generations.Add(CertificateAuthority.FromPem(generations[^1].CreateSuccessor("Next", Now).ToPem()));
        var latest = Issue(generations[^1], "a", "api");

        Assert.All(generations[1..], known =>
            Assert.Null(CertificateChains.ValidateByFingerprint(latest, known.Fingerprint, ["api"], Now))
        );
        Assert.Matches(
            "another cluster",
            CertificateChains.ValidateByFingerprint(latest, ClusterCa.Fingerprint, ["api"], Now)
        );
        Assert.Matches(
            "does not have the api role",
            CertificateChains.ValidateByFingerprint(Worker, ClusterCa.Fingerprint, ["api"], Now)
        );
    }

    [Fact]
    public void A_CA_fingerprint_rejects_a_foreign_certificate_that_merely_bundles_the_CA()
    {
        var stranger = CertificateAuthority.FromPem(
            CertificateAuthority.Create("Ours", Now).ToPem() + Pem.Export([ClusterCa.Certificate])
        );

        Assert.Matches(
            "an untrusted CA",
            CertificateChains.ValidateByFingerprint(Issue(stranger, "a", "api"), ClusterCa.Fingerprint, ["api"], Now)
        );
    }

    [Theory]
    [InlineData(-2, true)]
    [InlineData(44, false)]
    [InlineData(61, true)]
    public void A_certificate_is_due_for_renewal_in_the_last_third_of_its_lifetime(int day, bool due) =>
        Assert.Equal(due, CertificateAuthority.NeedsRenewal(Worker, Now.AddDays(day)));

    [Fact]
    public void Certificates_that_were_issued_together_renew_on_different_days()
    {
        var days = Enumerable
            .Range(0, 50)
            .Select(_ => Issue(ClusterCa, "a", "executor"))
            .Select(issued =>
                Enumerable.Range(0, 90).First(day => CertificateAuthority.NeedsRenewal(issued, Now.AddDays(day)))
            );

        Assert.InRange(days.Distinct().Count(), 5, 17);
    }

    [Fact]
    public void Data_sealed_for_one_key_cannot_be_opened_with_another()
    {
        using ECDsa own = CertificateAuthority.NewKey(),
            other = CertificateAuthority.NewKey();
        var closed = NodeKeys.Encrypt("the authority", NodeKeys.ExportPublicKey(own));

        Assert.Equal("the authority", NodeKeys.Decrypt(closed, own));
        Assert.ThrowsAny<CryptographicException>(() => NodeKeys.Decrypt(closed, other));
    }

    private static string? Refusal(ClusterTrust cluster, X509Certificate2? peer, string? host = null, int days = 0) =>
        NodeCredentials
            .ForBuiltInAuthority(Worker, cluster)
            .ValidatePeer(peer, [], host, Now.AddDays(days))
            .RefusalReason;

    private static X509Certificate2 Issue(CertificateAuthority by, string name, string role) =>
        Pem.ReadCertificateWithKey(
            by.IssuePem(
                new NodeIdentity("c1", name, [role]),
                ["host1", "fd00::1"],
                Now,
                CertificateAuthority.DefaultNodeCertificateLifetime
            )
        );
}
