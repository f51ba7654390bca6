using Dcron.Core.Primitives;
using Dcron.SystemTests.EndToEnd;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

/// <summary>A scheduler node that was revoked while offline, so its trust files are stale.</summary>
public sealed class RevokedSchedulerSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private readonly TestMachine good = new("good"),
        revoked = new("revoked");

    [Fact]
    public async Task A_revoked_scheduler_exits_instead_of_forming_or_joining_a_cluster()
    {
        AssertSucceeded(
            await good.InitAsync(
                "--store",
                "postgresql",
                "--set",
                $"dcron.postgresql.connection-string={await postgres.CreateDatabaseUrlAsync()}"
            )
        );
        await good.StartAsync();
        AssertSucceeded(await revoked.JoinAsync(good.Address, await good.InviteAsync()));
        var staleTrust = await File.ReadAllTextAsync(
            revoked.TrustFile("cluster.json"),
            TestContext.Current.CancellationToken
        );
        AssertSucceeded(await good.DcronAsync("node revoke revoked --timeout 2m"));
        await good.UntilLoggedAsync("has a new certificate authority");

        await good.StopAsync();
        await AssertExitsAsRevokedAsync();
        Assert.Contains(
            "was revoked",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => revoked.StartAsync())).Message,
            StringComparison.Ordinal
        );

        await good.StartAsync();
        await File.WriteAllTextAsync(
            revoked.TrustFile("cluster.json"),
            staleTrust,
            TestContext.Current.CancellationToken
        );
        await AssertExitsAsRevokedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await revoked.DisposeAsync();
        await good.DisposeAsync();
    }

    private async Task AssertExitsAsRevokedAsync()
    {
        await using var node = TestNode.StartFromNodeConf("revoked", revoked.Data, new HttpClient());

        Assert.True(await node.ExitCodeAsync() == (int)NodeExitCode.ConfigurationError, node.Log);
        Assert.Contains("The node revoked was revoked", node.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("Forming a new cluster", node.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("Joining the existing cluster", node.Log, StringComparison.Ordinal);
    }
}
