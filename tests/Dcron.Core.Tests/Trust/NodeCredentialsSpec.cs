using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class NodeCredentialsSpec
{
    private static readonly DateTimeOffset Now = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly CertificateAuthority Ours = CertificateAuthority.Create("Ours", Now);
    private static readonly X509Certificate2 Worker = Issue(Ours, "Worker_1.eu", "executor");
    private static readonly TrustedNode Listed = new("Worker_1.eu", NodeKeys.Of(Worker), ["executor"], "host1:4053", "");
    private static readonly ClusterTrust Cluster = new("c1", 1, Pem.Of([Ours.Certificate]), [Listed]);

    [Theory]
    [InlineData("host1")]
    [InlineData("[fd00::1]")]
    [InlineData("127.0.0.1")]
    public void Tell_who_a_peer_of_the_cluster_is(string host) =>
        Assert.Equal(new NodeIdentity("c1", "Worker_1.eu", ["executor"]), NodeCredentials.Of(Worker, Cluster).Check(Worker, [], host, Now).Identity);

    [Fact]
    public void Say_why_they_refuse_one()
    {
        Assert.Matches("no certificate", Refusal(Cluster, null));
        Assert.Matches("an untrusted CA", Refusal(Cluster, Issue(CertificateAuthority.Create("Ours", Now), "a", "api")));
        Assert.Matches("not a node certificate", Refusal(Cluster, Ours.Certificate));
        Assert.Matches("another cluster", Refusal(Cluster with { Id = "c2" }, Worker));
        Assert.Matches("is not valid for host2", Refusal(Cluster, Worker, host: "host2"));
        Assert.Matches("expired at 2027-02-22.*this machine's time is", Refusal(Cluster, Worker, days: 91));
        Assert.Matches("not valid before", Refusal(Cluster, Worker, days: -2));
    }

    [Fact]
    public void Refuse_every_certificate_of_a_revoked_key()
    {
        var revoked = Cluster with { Nodes = [Listed with { RevokedAt = Now }] };
        var renewed = Ours.Issue(Worker.PublicKey, NodeIdentity.Of(Worker)!, [], Now.AddHours(1), CertificateAuthority.Lifetime);

        Assert.Matches("was revoked", Refusal(revoked, renewed));
        Assert.False(NodeCredentials.Of(Worker, revoked).Keeps(Worker));
    }

    [Fact]
    public void Believe_the_listed_nodes_alone_while_the_authority_is_replaced()
    {
        var (rolling, unlisted) = (Cluster with { WantsAuthority = true }, Issue(Ours, "new", "scheduler"));
        var promoted = Ours.Issue(Worker.PublicKey, new NodeIdentity("c1", Listed.Name, ["scheduler"]), [], Now, CertificateAuthority.Lifetime);

        Assert.Null(Refusal(Cluster, unlisted));
        Assert.Null(Refusal(rolling, Worker));
        Assert.All([unlisted, promoted], peer => Assert.Matches("not a known node of the cluster", Refusal(rolling, peer)));
    }

    [Fact]
    public void Keep_the_connection_of_a_listed_node_when_its_authority_goes()
    {
        var after = Cluster with { Authority = Pem.Of([Ours.Successor("Next", Now).Certificate]) };

        Assert.Matches("an untrusted CA", Refusal(after, Worker));
        Assert.True(NodeCredentials.Of(Worker, after).Keeps(Worker));
        Assert.False(NodeCredentials.Of(Worker, after).Keeps(Issue(Ours, "new", "scheduler")));
    }

    [Fact]
    public void A_fingerprint_knows_the_nodes_of_eight_later_authorities()
    {
        List<CertificateAuthority> line = [Ours];
        while (line.Count < 10) line.Add(CertificateAuthority.FromPem(line[^1].Successor("Next", Now).ToPem()));
        var latest = Issue(line[^1], "a", "api");

        Assert.All(line[1..], known => Assert.Null(Chains.Problem(latest, known.Fingerprint, ["api"], Now)));
        Assert.Matches("another cluster", Chains.Problem(latest, Ours.Fingerprint, ["api"], Now));
        Assert.Matches("does not have the api role", Chains.Problem(Worker, Ours.Fingerprint, ["api"], Now));
    }

    [Fact]
    public void A_fingerprint_knows_no_certificate_that_only_carries_its_authority()
    {
        var stranger = CertificateAuthority.FromPem(CertificateAuthority.Create("Ours", Now).ToPem() + Pem.Of([Ours.Certificate]));

        Assert.Matches("an untrusted CA", Chains.Problem(Issue(stranger, "a", "api"), Ours.Fingerprint, ["api"], Now));
    }

    [Theory]
    [InlineData(-2, true)]
    [InlineData(59, false)]
    [InlineData(61, true)]
    public void A_certificate_is_due_in_its_last_third(int day, bool due) => Assert.Equal(due, CertificateAuthority.IsDue(Worker, Now.AddDays(day)));

    [Fact]
    public void What_is_sealed_for_a_key_opens_with_no_other()
    {
        using ECDsa own = CertificateAuthority.NewKey(), other = CertificateAuthority.NewKey();
        var closed = NodeKeys.Seal("the authority", NodeKeys.Of(own));

        Assert.Equal("the authority", NodeKeys.Open(closed, own));
        Assert.ThrowsAny<CryptographicException>(() => NodeKeys.Open(closed, other));
    }

    private static string? Refusal(ClusterTrust cluster, X509Certificate2? peer, string? host = null, int days = 0) =>
        NodeCredentials.Of(Worker, cluster).Check(peer, [], host, Now.AddDays(days)).Refusal;

    private static X509Certificate2 Issue(CertificateAuthority by, string name, string role) =>
        Pem.WithKey(by.IssuePem(new NodeIdentity("c1", name, [role]), ["host1", "fd00::1"], Now, CertificateAuthority.Lifetime));
}
