using System.Text;
using System.Text.Json;
using Dcron.Application.Access;
using Dcron.Core.Identity;

namespace Dcron.SystemTests.Access;

/// <summary>Two in-process nodes that require authentication. Requests go to the API-only node, so they cross the
/// network.</summary>
public sealed class AuthenticatedCluster : IAsyncLifetime
{
    /// <summary>A secret value in the environment and stdin of every job.</summary>
    public const string SecretValue = "s3cr3t-value";

    private readonly TestConfigLoader files = new();
    private readonly int[] ports = FreePorts.Next(4);
    private readonly List<TestNode> nodes = [];
    private readonly HttpClient http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false })
    {
        Timeout = Patience,
    };

    public string AdminToken { get; private set; } = "";

    /// <summary>The data directory of the scheduler node.</summary>
    public string Data => Path.Combine(files.Folder, "a");

    public string Endpoint => $"http://127.0.0.1:{ports[3]}";

    /// <summary>The endpoint of the scheduler node, which trusts the test as a proxy and serves metrics without
    /// authentication.</summary>
    public string SchedulerEndpoint => $"http://127.0.0.1:{ports[1]}";

    public IServiceProvider Services => ((InProcessNode)nodes[1].Run).Services;

    public async ValueTask InitializeAsync()
    {
        AdminToken = AdminTokenFile.CreateTokenAndWriteHash(
            Directory.CreateDirectory(Data).FullName,
            fingerprint: null
        );
        await StartAsync(
            "single.conf",
            "a",
            0,
            "dcron.http.proxies=[\"127.0.0.1\"]",
            "dcron.auth.open-metrics=on",
            "dcron.http.public-badges=[\"team=payroll\"]"
        );
        await StartAsync("api.conf", "b", 2, $"akka.cluster.seed-nodes=[\"akka.tcp://dcron@127.0.0.1:{ports[0]}\"]");
        await Until.TrueAsync("the first token counts", async () =>
            (await SendAsync(AdminToken, "GET /api/jobs")).Status == 200
        );
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        http.Dispose();
        files.Dispose();
    }

    public static string CreateJobJson(string job, string team, string command = "") =>
        JsonSerializer.Serialize(
            new
            {
                name = job,
                labels = new { team },
                schedule = "0 0 29 2 *",
                work = new
                {
                    kind = "shell",
                    command = $"echo work of {team}{command}",
                    environment = new { KEY = SecretValue },
                    stdin = SecretValue,
                },
            }
        );

    /// <param name="request">The method, followed by a path or an absolute URL.</param>
    public async Task<HttpResponseMessage> OpenAsync(
        string? token,
        string request,
        string? body = null,
        params (string Name, string Value)[] headers
    )
    {
        using var message = new HttpRequestMessage(
            HttpMethod.Parse(request.Split(' ')[0]),
            new Uri(new Uri(Endpoint), request.Split(' ')[1])
        );
        if (token is not null)
            message.Headers.Authorization = new("Bearer", token);
        if (body is not null)
            message.Content = ApiHost.Json(Encoding.UTF8.GetBytes(body));
        foreach (var (name, value) in headers)
            message.Headers.Add(name, value);
        return await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
    }

    /// <summary>Sends a request as the administrator and asserts that it succeeds.</summary>
    public async Task<JsonElement> SendAsAdminAsync(string request, string? body = null)
    {
        var answer = await SendAsync(AdminToken, request, body);
        Assert.True(answer.Status < 300, $"{request}: {answer.Status} {answer.Text}");
        return answer.Json;
    }

    /// <param name="team">The team that the token is limited to, or null for all jobs.</param>
    public async Task<string> CreateTokenAsync(string name, Role role, string? team = null)
    {
        var body = JsonSerializer.Serialize(
            new
            {
                name,
                role = role.ToName(),
                labels = team is null ? null : new { team },
            }
        );
        return (await SendAsAdminAsync("POST /api/tokens", body)).GetProperty("token").GetString()!;
    }

    /// <summary>Creates a job with two revisions and one finished run, and returns the run's ID.</summary>
    public async Task<string> CreateJobWithRunAsync(string job, string team)
    {
        await SendAsAdminAsync($"PUT /api/jobs/{job}", CreateJobJson(job, team, " before"));
        await SendAsAdminAsync($"PUT /api/jobs/{job}", CreateJobJson(job, team));
        var run = (
            await SendAsAdminAsync($"POST /api/jobs/{job}/run", $$$"""{"environment": {"MORE": "{{{SecretValue}}}"}}""")
        )
            .GetProperty("executionId")
            .GetString()!;
        await Until.TrueAsync($"{run} has ended", async () =>
            (await SendAsync(AdminToken, $"GET /api/executions/{run}")).Text.Contains("work of")
        );
        return run;
    }

    internal async Task<BufferedResponse> SendAsync(
        string? token,
        string request,
        string? body = null,
        params (string Name, string Value)[] headers
    )
    {
        using var response = await OpenAsync(token, request, body, headers);
        return await BufferedResponse.ReadAsync(response);
    }

    private Task StartAsync(string file, string name, int port, params string[] settings)
    {
        string[] all = [.. settings, "dcron.auth.mode=required", "dcron.client.timeout=60s"];
        nodes.Add(
            TestNode.Start(
                InProcessNode.FromCommand,
                name,
                ports[port],
                ports[port + 1],
                Path.Combine(files.Folder, name),
                all,
                TestNode.ConfigPath(file)
            )
        );
        return nodes[^1].UntilReadyAsync();
    }
}

[CollectionDefinition(Name)]
public sealed class AuthenticatedCollection : ICollectionFixture<AuthenticatedCluster>
{
    public const string Name = "Callers are asked";
}
