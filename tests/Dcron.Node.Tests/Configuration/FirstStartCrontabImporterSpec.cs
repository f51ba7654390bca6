using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Node.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Node.Tests.Configuration;

public sealed class FirstStartCrontabImporterSpec : IDisposable
{
    private const string TwoJobCrontab = "# dcron:name=one\n0 1 * * * echo 1\n0 2 * * * echo 2\n";

    private readonly TestConfigLoader loading = new();
    private readonly FakeClient client = new();
    private Task firstStartLoaded = Task.CompletedTask;

    public void Dispose() => loading.Dispose();

    [Fact]
    public async Task Loads_the_crontab_only_if_the_cluster_has_no_jobs()
    {
        var start = CreateFirstStart(TwoJobCrontab);
        await start.ImportCrontabAsync(TestContext.Current.CancellationToken);
        Assert.Equal(2, await CountJobsAsync());
        client.RemoveJob(JobId.Parse("one"));

        await start.ImportCrontabAsync(TestContext.Current.CancellationToken);

        Assert.Equal(1, await CountJobsAsync());
    }

    [Fact]
    public async Task Resumes_loading_the_initial_crontab_after_an_interruption()
    {
        var start = CreateFirstStart(TwoJobCrontab);
        using var stopped = new CancellationTokenSource();
        client.LosesNextReply = true;
        var first = start.ImportCrontabAsync(stopped.Token);
        await Until.TrueAsync("one job is there", async () => await CountJobsAsync() == 1, () => "");
        await stopped.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.False(firstStartLoaded.IsCompleted);

        await start.ImportCrontabAsync(TestContext.Current.CancellationToken);

        Assert.Equal(2, await CountJobsAsync());
        Assert.True(firstStartLoaded.IsCompleted);
        Assert.All(client.Commands, command => Assert.Equal(JobVersion.Absent, ((JobCommand.Put)command).Expected));
    }

    [Fact]
    public async Task An_unreadable_crontab_does_not_block_startup()
    {
        var start = CreateFirstStart(TwoJobCrontab);
        File.Delete(Path.Combine(loading.Folder, "crontab"));

        await start.ImportCrontabAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, await CountJobsAsync());
        Assert.True(firstStartLoaded.IsCompleted);
    }

    [Fact]
    public async Task Loads_nothing_from_a_crontab_with_an_invalid_encoding()
    {
        var start = CreateFirstStart(TwoJobCrontab);
        File.WriteAllBytes(
            Path.Combine(loading.Folder, "crontab"),
            System.Text.Encoding.Latin1.GetBytes("0 3 * * * sichern /srv/Größe\n")
        );

        await start.ImportCrontabAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, await CountJobsAsync());
    }

    [Theory]
    [InlineData("executor", 0)]
    [InlineData("api", 2)]
    public async Task Loads_only_if_the_node_certificate_may_create_jobs(string role, int loaded)
    {
        var clock = TimeProvider.System;
        var folder = Directory.CreateDirectory(Path.Combine(loading.Folder, "issued")).FullName;
        var authority = CertificateAuthority.Create("test", clock.GetUtcNow());
        using var key = CertificateAuthority.NewKey();
        using var own = authority.Issue(
            new PublicKey(key),
            new NodeIdentity("c1", "web", [role]),
            [],
            clock.GetUtcNow(),
            CertificateAuthority.DefaultNodeCertificateLifetime
        );
        BuiltInCaTrustFiles.Write(
            folder,
            new IssuedCertificate(
                Pem.Export([own]),
                new ClusterTrust("c1", 1, Pem.Export([authority.Certificate]), []),
                []
            ),
            key
        );

        await CreateFirstStart(
                TwoJobCrontab,
                new BuiltInCaTrustFiles(folder, [], CertificateAuthority.DefaultNodeCertificateLifetime, clock)
            )
            .ImportCrontabAsync(TestContext.Current.CancellationToken);

        Assert.Equal(loaded, await CountJobsAsync());
    }

    private FirstStartCrontabImporter CreateFirstStart(string crontab, TrustFiles? trust = null)
    {
        var file = Path.Combine(loading.Write("crontab", crontab).Folder, "crontab");
        var config = loading.Set($"dcron.data-dir={loading.Folder}", $"dcron.first-start.crontab={file}").Load();
        firstStartLoaded = config.ActorSettings.FirstStartCrontabLoaded;
        return new FirstStartCrontabImporter(
            config with
            {
                TrustFiles = trust,
            },
            client,
            new FakeTimeProvider(),
            NullLogger<FirstStartCrontabImporter>.Instance
        );
    }

    private async Task<int> CountJobsAsync() =>
        (await client.ListJobsAsync(null, 10, TestContext.Current.CancellationToken)).Items.Length;
}
