using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Node.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Node.Tests.Configuration;

public sealed class FirstStartSpec : IDisposable
{
    private const string Two = "# dcron:name=one\n0 1 * * * echo 1\n0 2 * * * echo 2\n";

    private readonly Loading loading = new();
    private readonly FakeClient client = new();
    private Task schedulerWaitsFor = Task.CompletedTask;

    public void Dispose() => loading.Dispose();

    [Fact]
    public async Task Loads_a_crontab_into_a_cluster_without_jobs_only()
    {
        var start = Of(Two);
        await start.LoadAsync(TestContext.Current.CancellationToken);
        Assert.Equal(2, await CountAsync());
        client.Forget(JobId.Of("one"));

        await start.LoadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(1, await CountAsync());
    }

    [Fact]
    public async Task Goes_on_where_the_node_was_stopped_in_the_middle()
    {
        var start = Of(Two);
        using var stopped = new CancellationTokenSource();
        client.LosesAnAnswer = true;
        var first = start.LoadAsync(stopped.Token);
        await Until.TrueAsync("one job is there", async () => await CountAsync() == 1, () => "");
        await stopped.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.False(schedulerWaitsFor.IsCompleted);

        await start.LoadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(2, await CountAsync());
        Assert.True(schedulerWaitsFor.IsCompleted);
        Assert.All(client.Commands, command => Assert.Equal(JobVersion.Absent, ((JobCommand.Put)command).Expected));
    }

    [Fact]
    public async Task Lets_the_node_live_when_the_file_cannot_be_read()
    {
        var start = Of(Two);
        File.Delete(Path.Combine(loading.Folder, "crontab"));

        await start.LoadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, await CountAsync());
        Assert.True(schedulerWaitsFor.IsCompleted);
    }

    [Fact]
    public async Task Loads_nothing_that_it_would_garble()
    {
        var start = Of(Two);
        File.WriteAllBytes(Path.Combine(loading.Folder, "crontab"), System.Text.Encoding.Latin1.GetBytes("0 3 * * * sichern /srv/Größe\n"));

        await start.LoadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, await CountAsync());
    }

    [Theory]
    [InlineData("executor", 0)]
    [InlineData("api", 2)]
    public async Task Loads_only_where_its_certificate_may_put_jobs(string role, int loaded)
    {
        var (clock, folder) = (TimeProvider.System, Directory.CreateDirectory(Path.Combine(loading.Folder, "issued")).FullName);
        var authority = CertificateAuthority.Create("test", clock.GetUtcNow());
        using var key = CertificateAuthority.NewKey();
        using var own = authority.Issue(new PublicKey(key), new NodeIdentity("c1", "web", [role]), [], clock.GetUtcNow(), CertificateAuthority.Lifetime);
        TrustFolder.Write(folder, new Issued(Pem.Of([own]), new ClusterTrust("c1", 1, Pem.Of([authority.Certificate]), []), []), key);

        await Of(Two, new TrustFolder(folder, [], CertificateAuthority.Lifetime, clock)).LoadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(loaded, await CountAsync());
    }

    private FirstStart Of(string crontab, TrustFiles? trust = null)
    {
        var file = Path.Combine(loading.Write("crontab", crontab).Folder, "crontab");
        var config = loading.Set($"dcron.data-dir={loading.Folder}", $"dcron.first-start.crontab={file}").Load();
        schedulerWaitsFor = config.ActorSettings.FirstStartLoaded;
        return new FirstStart(config with { TrustFiles = trust }, client, new FakeTimeProvider(), NullLogger<FirstStart>.Instance);
    }

    private async Task<int> CountAsync() => (await client.ListJobsAsync(null, 10, TestContext.Current.CancellationToken)).Items.Length;
}
