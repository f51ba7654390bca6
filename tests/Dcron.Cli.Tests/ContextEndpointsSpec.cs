using System.Collections.Concurrent;
using System.Net;
using Dcron.Core.Trust;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Dcron.Cli.Tests;

public sealed class ContextEndpointsSpec : IDisposable
{
    private const string EmptyPage = """{"items":[],"next":null}""";

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-context-").FullName;
    private readonly string unreachableUrl = $"http://127.0.0.1:{FreePorts.Next()}";

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Fails_over_to_the_next_endpoint_with_token_path_and_body()
    {
        await using var server = await FakeServer.StartAsync(_ => (202, """{"executionId":"a.20261124T070000Z.m1"}"""));
        await AddContextAsync("s3cret", unreachableUrl, server.Url + "/dcron");

        var run = await RunAsync("job", "run", "a", "--force");

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(
            ("POST /dcron/api/jobs/a/run", """{"force":true}"""),
            Assert.Single(server.Requests, sent => sent.Body != "")
        );
        Assert.Equal("Bearer s3cret", server.Headers["Authorization"]);
        Assert.Contains($"{unreachableUrl} {server.Url}/dcron", (await RunAsync("context", "list")).Out);
    }

    [Fact]
    public async Task Never_repeats_a_request_that_an_endpoint_has_received()
    {
        await using var first = await FakeServer.StartAsync(_ => (503, "{}"));
        await using var second = await FakeServer.StartAsync(_ => (202, "{}"));
        await AddContextAsync("s3cret", first.Url, second.Url);

        Assert.Equal(3, (await RunAsync("job", "run", "a")).ExitCode);

        Assert.Empty(second.Requests);
    }

    [Fact]
    public async Task Lists_every_endpoint_when_none_responds()
    {
        var other = $"http://127.0.0.1:{FreePorts.Next()}";
        await AddContextAsync("s3cret", unreachableUrl, other);

        var run = await RunAsync("job", "list");

        Assert.Equal(3, run.ExitCode);
        Assert.Contains(
            $"{other} cannot be reached: the connection was refused. Also tried: {unreachableUrl}.",
            run.Error
        );
    }

    [Fact]
    public async Task Ignores_the_endpoint_list_after_an_older_release_changes_the_address()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, EmptyPage));
        var file = Path.Combine(folder, "dcron", "contexts.json");
        var moved = $"http://127.0.0.1:{FreePorts.Next()}";
        await AddContextAsync("s3cret", unreachableUrl, server.Url);
        var text = await File.ReadAllTextAsync(file);
        await File.WriteAllTextAsync(
            file,
            text.Replace($"\"endpoint\": \"{unreachableUrl}\"", $"\"endpoint\": \"{moved}\"", StringComparison.Ordinal)
        );

        Assert.Contains($"{moved} cannot be reached", (await RunAsync("job", "list")).Error);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("job list --endpoint URL")]
    [InlineData("pbm URL cluster show")]
    public async Task Sends_a_context_token_to_another_endpoint_only_with_the_context_option(string command)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, EmptyPage));
        await AddContextAsync("s3cret", unreachableUrl);
        var words = command.Replace("URL", server.Url).Split(' ');

        await RunAsync(words);
        Assert.DoesNotContain("Authorization", server.Headers.Keys);
        await RunAsync([.. words, "--context", "c"]);

        Assert.Equal("Bearer s3cret", server.Headers["Authorization"]);
    }

    [Theory]
    [InlineData("job list --endpoint URL", true)]
    [InlineData("job list --endpoint URL", false)]
    [InlineData("pbm URL cluster show", true)]
    [InlineData("pbm URL cluster show", false)]
    public async Task Sends_the_current_token_only_to_nodes_of_the_same_cluster(string command, bool sameCluster)
    {
        var now = TimeProvider.System.GetUtcNow();
        var ours = CertificateAuthority.Create("Ours", now);
        var foreign = CertificateAuthority.Create("Foreign", now);
        var received = new ConcurrentQueue<string>();
        using var certificate = Pem.ReadCertificateWithKey(
            (sameCluster ? ours : foreign).IssuePem(
                new NodeIdentity("c1", "n2", ["api"]),
                [],
                now,
                CertificateAuthority.DefaultNodeCertificateLifetime
            )
        );
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate))
        );
        await using var server = builder.Build();
        server.Run(http =>
        {
            received.Enqueue(http.Request.Headers.Authorization.ToString());
            return http.Response.WriteAsync(EmptyPage, http.RequestAborted);
        });
        await server.StartAsync();
        var token = Token.New("api", ours.Fingerprint).Text;
        var authorities = Path.Combine(folder, "ca.pem");
        await AddContextAsync(token, unreachableUrl);
        // The other server's certificate is trusted too, but that server must not receive this token.
        await File.WriteAllTextAsync(authorities, Pem.Export([foreign.Certificate]));
        var variables = CliRun.WithConfigIn(folder, ("DCRON_CA_FILE", authorities));

        var run = await CliRun.RunAsync(command.Replace("URL", server.Urls.First()).Split(' '), change: terminal =>
            variables(terminal) with
            {
                Clock = TimeProvider.System,
            }
        );

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal(sameCluster ? "Bearer " + token : "", Assert.Single(received));
    }

    [Theory]
    [InlineData("context add")]
    [InlineData("node show")]
    [InlineData("job show")]
    public async Task Help_shows_the_argument_name_instead_of_its_completions(string command)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, """{"items":[{"name":"existing"}],"next":null}""")
        );
        await RunAsync("context", "add", "existing", server.Url);

        Assert.DoesNotContain("existing", (await RunAsync([.. command.Split(' '), "--help"])).Out);
    }

    private async Task AddContextAsync(string token, params string[] endpoints) =>
        Assert.Equal(
            0,
            (
                await CliRun.RunAsync(
                    ["context", "add", "c", .. endpoints, "--token-file", "-"],
                    token,
                    change: CliRun.WithConfigIn(folder)
                )
            ).ExitCode
        );

    private Task<CliRun> RunAsync(params string[] args) => CliRun.RunAsync(args, change: CliRun.WithConfigIn(folder));
}
