using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Trust;
using Dcron.SystemTests.EndToEnd;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

/// <summary>Two scheduler nodes and an executor on PostgreSQL, from joining until the first node is revoked.</summary>
public sealed class CertificateLifeSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private const string Job =
        """{"name": "there", "schedule": "@manually", "work": {"kind": "noop"}, "target": {"tags": {"kind": "worker"}}}""";

    private readonly TestMachine a = new("a"),
        b = new("b"),
        worker = new("worker");

    [Fact]
    public async Task A_cluster_survives_certificate_expiry_first_node_revocation_and_CA_rotation()
    {
        await JoinAllAsync();
        await RestartWithExpiredCertificatesAsync();
        await RevokeActiveSchedulerAsync();

        // The worker knows of b only through the cluster's trust updates, and b signs with a CA key that it received
        // encrypted.
        await worker.StopAsync();
        ExpireCertificate(worker, signer: b);
        await worker.StartAsync();
        AssertSucceeded(await b.DcronAsync("job apply -f -", Job));
        AssertSucceeded(await b.DcronAsync("job run there --follow"));
        Assert.DoesNotContain("Rejected a message from node", a.Log + b.Log + worker.Log, StringComparison.Ordinal);
        await RevokeOfflineNodeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in new[] { worker, b, a })
            await machine.DisposeAsync();
    }

    private async Task JoinAllAsync()
    {
        var token = ExtractToken(
            await a.InitAsync(
                "--store",
                "postgresql",
                "--set",
                $"dcron.postgresql.connection-string={await postgres.CreateDatabaseAsync()}"
            )
        );
        await a.StartAsync();
        AssertSucceeded(
            await worker.JoinAsync(
                a.Address,
                await a.InviteAsync("--roles executor"),
                "--set",
                "dcron.node.tags.kind=worker"
            )
        );
        AssertSucceeded(await b.JoinAsync(a.Address, await a.InviteAsync()));
        AssertSucceeded(await b.DcronAsync($"context add ours https://{b.Address} --token-file -", token));
        Assert.DoesNotMatch("(?i)password=", await File.ReadAllTextAsync(Path.Combine(worker.Data, "node.conf")));
    }

    private async Task RestartWithExpiredCertificatesAsync()
    {
        await a.StopAsync();
        foreach (var machine in new[] { a, b, worker })
            ExpireCertificate(machine, signer: a);
        var waiting = worker.StartAsync();
        await worker.UntilLoggedAsync("Waiting for a new certificate");
        await a.StartAsync();
        await Task.WhenAll(waiting, b.StartAsync());
    }

    private async Task RevokeActiveSchedulerAsync()
    {
        var old = CertificateAuthority.FromPem(await File.ReadAllTextAsync(a.TrustFile("authority.pem")));
        var revoked = await b.DcronAsync("node revoke a --timeout 2m");
        Assert.Matches("(?s)the CA is being rotated.*store's password", revoked.Error);
        await b.UntilAsync("has a new authority", () =>
            Task.FromResult(new[] { b, worker }.All(m => m.Config.Trust!.Fingerprint != old.Fingerprint))
        );

        var minted = Pem.ReadCertificateWithKey(
            old.IssuePem(
                b.Config.Trust!.Identity,
                [],
                TimeProvider.System.GetUtcNow(),
                CertificateAuthority.DefaultNodeCertificateLifetime
            )
        );
        Assert.Matches("an untrusted CA", worker.Config.Trust!.VerifyPeerCertificate(minted).RefusalReason);
        // The token that was issued under the old CA still works.
        Assert.Matches(
            $"a .*revoked.*\nb .*valid.*{b.Config.Trust.Fingerprint}",
            AssertSucceeded(await b.DcronAsync("node certificates"))
        );
        await a.UntilAsync("knows itself revoked", () =>
            Task.FromResult(TrustAgent.GetRevocationMessage(a.Config) is not null)
        );
        await a.StopAsync();
        Assert.Matches(
            "was revoked",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => a.StartAsync())).Message
        );
    }

    private async Task RevokeOfflineNodeAsync()
    {
        var timeout = TimeSpan.FromMinutes(1);
        await worker.StopAsync();
        Assert.Null(await RevocationChecker.AskIfRevokedAsync(worker.Config, timeout));

        AssertSucceeded(await b.DcronAsync("node revoke worker --timeout 2m"));

        Assert.Null(TrustAgent.GetRevocationMessage(worker.Config));
        await worker.UntilAsync("is told when it asks", async () =>
            (await RevocationChecker.AskIfRevokedAsync(worker.Config, timeout))?.EndsWith(
                "join with a new invitation.",
                StringComparison.Ordinal
            ) == true
        );
        Assert.Matches("unless .* revoked", RevocationChecker.GetRejoinAdvice(worker.Config));
    }

    private static void ExpireCertificate(TestMachine machine, TestMachine signer)
    {
        var text = File.ReadAllText(machine.TrustFile("node.pem"));
        using var key = Pem.ReadPrivateKey(text);
        var own = Pem.ReadCertificateWithKey(text);
        var authority = CertificateAuthority.FromPem(File.ReadAllText(signer.TrustFile("authority.pem")));
        var expired = authority.Issue(
            own.PublicKey,
            NodeIdentity.FromCertificate(own)!,
            [],
            TimeProvider.System.GetUtcNow().AddDays(-100),
            CertificateAuthority.DefaultNodeCertificateLifetime
        );
        File.WriteAllText(machine.TrustFile("node.pem"), Pem.ExportWithKey(expired, key));
    }
}
