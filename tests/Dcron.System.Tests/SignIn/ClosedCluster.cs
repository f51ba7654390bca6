using System.Collections;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Trust;
using Dcron.Node.Configuration;
using Dcron.Node.Hosting;
using Dcron.Node.Setup;
using Dcron.SystemTests.Ui;
using Dcron.Testing.Servers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Dcron.SystemTests.SignIn;

[CollectionDefinition(ClosedCluster.Name)]
public sealed class AuthenticatedClusterCollection : ICollectionFixture<ClosedCluster>;

/// <summary>Two in-process nodes, set up by <c>init</c> and <c>join</c>, with all sign-in methods enabled. The second
/// is API-only and configured for a reverse proxy. The teams web and db each have one failed job and one deleted
/// job.</summary>
public sealed class ClosedCluster : IAsyncLifetime
{
    public const string Name = "Sign-in";

    private readonly List<InProcessNode> nodes = [];
    private X509Certificate2 authority = null!;
    private UiBrowser? browser;

    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-sign-in-").FullName;

    public OpenIddictServer Provider { get; } = new(FreePorts.Next(1)[0]);

    public CompanyCertificateAuthority UserAuthority { get; } = new();

    public string FirstUrl => $"https://{Config(0).HttpEndpoint}";

    public string SecondUrl => $"https://{Config(1).HttpEndpoint}";

    public string AdminToken { get; private set; } = "";

    public Visitor Admin { get; private set; } = null!;

    /// <summary>Each team's URL-encoded execution ID.</summary>
    public Dictionary<string, string> ExecutionIds { get; } = [];

    private string SignInConfig =>
        $$"""
            {{TestNode.ToleratesPauses}}
            dcron.executor.allow.users = ["*"]
            dcron.auth.oidc {
              issuer = "{{Provider.Issuer}}"
              title = "Example SSO"
              client-id = {{OpenIddictServer.Client}}
              client-secret = {{OpenIddictServer.Secret}}
              roles { cron-admins = administrator, "/teams/web" = "editor team=web", staff = viewer }
              machines { audience = {{OpenIddictServer.Audience}}, roles { pipeline = "operator team=web" } }
            }
            dcron.auth.certificates { authority = "{{Folder}}/people.pem", revoked = ["01:7a"], roles { "OU=web" = "operator team=web" } }
            """;

    public async ValueTask InitializeAsync()
    {
        await Provider.StartAsync();
        await File.WriteAllTextAsync($"{Folder}/people.pem", UserAuthority.Chain);
        await File.WriteAllTextAsync($"{Folder}/ways.conf", SignInConfig);
        var init = CreateSetupCall("first");
        await InitVerb.RunAsync(init, null, CancellationToken.None);
        AdminToken = init
            .Out.ToString()!
            .Split()
            .First(word => word.StartsWith(Token.Prefix, StringComparison.Ordinal));
        await StartAsync("first");
        Admin = CreateVisitor(bearer: AdminToken);
        Admin.Origin = null;
        var invited = await CliRun.RunAsync(["node", "invite", "--roles", "api"], "", FirstUrl, at =>
            CliRun.WithVariables(("DCRON_TOKEN", AdminToken))(at) with
            {
                Clock = TimeProvider.System,
            }
        );
        await JoinAsync("second", invited.Out);
        await StartAsync("second", "dcron.http.public-url=https://proxy.example/cron");
        await PutJobsAsync("web", "web-shop");
        await PutJobsAsync("db", "db-payroll");
    }

    public Visitor CreateVisitor(X509Certificate2? certificate = null, string? bearer = null) =>
        new(FirstUrl, authority, certificate) { Bearer = bearer };

    public async Task<string> CreateTokenAsync(string name, string role, string? team = null) =>
        (
            await SendAsync(
                HttpMethod.Post,
                "/api/tokens",
                new
                {
                    name,
                    role,
                    labels = team is null ? new object() : new { team },
                }
            )
        )["token"];

    /// <param name="line">The output of <c>dcron node invite</c>.</param>
    public Task JoinAsync(string name, string line) =>
        JoinVerb.RunAsync(CreateSetupCall(name), line.Split()[2], line.Split()[3], false, CancellationToken.None);

    /// <summary>Makes the user's sessions expire shortly on the first node, whose clock cannot be advanced.</summary>
    public void ExpireSessions(string name)
    {
        var copy = nodes[0].Services.GetRequiredService<TokenReplica>();
        var soon = TimeProvider.System.GetUtcNow().AddMilliseconds(200);
        var all = new TokenEntry(
            [.. copy.Tokens.All.Select(token => token.Holder.Name == name ? token with { ExpiresAt = soon } : token)],
            []
        );
        copy.TryApply(new TokensUpdate(copy.CreateSyncRequest().Version, all, copy.SharedKey));
    }

    public Task UntilAuditedAsync(string query) =>
        Until.TrueAsync($"the audit has {query}", async () =>
            (await Admin.GetAsync("/api/audit?" + query)).AssertStatus(200)["items"] != "[]"
        );

    /// <summary>Opens a blank page in a browser that trusts the first node's key.</summary>
    public async Task<UiPage> OpenAsync()
    {
        var key = SHA256.HashData(Config(0).Trust!.Certificate.PublicKey.ExportSubjectPublicKeyInfo());
        browser ??= await UiBrowser.StartAsync($"--ignore-certificate-errors-spki-list={Convert.ToBase64String(key)}");
        return await browser.OpenAsync(FirstUrl + "/", () => "");
    }

    public async Task<UiPage> OpenAsync(string address, string token)
    {
        var page = await OpenAsync();
        await SignInAsync(page, token);
        await page.LoadAsync(address);
        return page;
    }

    /// <summary>Gives the browser the cookie of a new session.</summary>
    public async Task SignInAsync(UiPage page, string token)
    {
        using var visitor = CreateVisitor();
        (await visitor.SignInAsync(token)).AssertStatus(302);
        await page.Page.Context.AddCookiesAsync(
            visitor
                .Cookies.GetAllCookies()
                .Select(one => new Cookie
                {
                    Name = one.Name,
                    Value = one.Value,
                    Url = FirstUrl,
                })
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (browser is not null)
            await browser.DisposeAsync();
        Admin?.Dispose();
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        await Provider.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private NodeConfig Config(int node) => nodes[node].Services.GetRequiredService<NodeConfig>();

    private SetupArguments CreateSetupCall(string name)
    {
        var ports = FreePorts.Next(2);
        string[] settings =
        [
            $"dcron.node.name={name}",
            $"dcron.data-dir={Folder}/{name}",
            $"akka.remote.dot-netty.tcp.port={ports[0]}",
            $"dcron.http.port={ports[1]}",
        ];
        return new SetupArguments(
            [],
            settings,
            ["127.0.0.1"],
            new Hashtable(),
            new StringWriter(),
            TimeProvider.System
        );
    }

    private async Task StartAsync(string name, params string[] settings)
    {
        var config = NodeConfig.Load([$"{Folder}/{name}/node.conf", $"{Folder}/ways.conf"], settings, new Hashtable());
        authority = Pem.ReadCertificates(config.Trust!.Current.Cluster.Authority)[0];
        nodes.Add(new InProcessNode(config));
        await nodes[^1].UntilReadyAsync();
        using var admin = CreateVisitor(bearer: AdminToken);
        await Until.TrueAsync($"{name} answers", async () =>
            (await admin.GetAsync($"https://{config.HttpEndpoint}/api/jobs")).Status == 200
        );
    }

    private async Task PutJobsAsync(string team, string name)
    {
        var work = new
        {
            kind = "shell",
            command = $"printf '%s-output' {team}; false",
            environment = new { colour = $"{team}-value" },
        };
        foreach (var each in new[] { name, $"{team}-old" })
            await SendAsync(
                HttpMethod.Put,
                $"/api/jobs/{each}",
                new
                {
                    schedule = "30 3 * * *",
                    labels = new { team },
                    work,
                }
            );
        await Admin.SendAsync(HttpMethod.Delete, $"/api/jobs/{team}-old");
        ExecutionIds[team] = (await SendAsync(HttpMethod.Post, $"/api/jobs/{name}/run", new { })).Location.Split('/')[
            ^1
        ];
        await Until.TrueAsync($"{name} has failed", async () =>
            (await Admin.GetAsync($"/api/executions/{ExecutionIds[team]}"))["outcome"] == "Failed"
        );
    }

    private async Task<Visitor.Response> SendAsync(HttpMethod method, string path, object body)
    {
        var answer = await Admin.SendAsync(method, path, JsonContent.Create(body));
        Assert.True(answer.Status < 300, $"{method} {path}: {answer.Text}");
        return answer;
    }
}
