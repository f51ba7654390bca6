using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.Application.Access;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Audit;

/// <summary>A real node with required authentication, debug logging, executor restrictions and two secrets.</summary>
public sealed class AuditedNode : IAsyncLifetime
{
    public const string FileSecret = "pelican-4711-Quartz",
        EnvironmentSecret = "walrus-0815-Topaz";

    public OneNode One { get; } =
        new(
            "dcron.auth.mode=required",
            "dcron.log.level=debug",
            "dcron.executor.allow.kinds=shell,http",
            "dcron.executor.secrets.db=[team=db]",
            "dcron.alerts.group-wait=0",
            "dcron.alerts.per-hour=3600",
            "dcron.alerts.output-lines=5"
        );

    public string DataDirectory => Path.Combine(One.Directory, "data");

    /// <summary>A proxy address where nothing listens. The node's <c>no_proxy</c> exempts 127.0.0.1, but not
    /// 127.0.0.2.</summary>
    public string Proxy { get; } = $"127.0.0.1:{FreePorts.Next()}";

    public string AdminToken { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(
            Path.Combine(Directory.CreateDirectory(Path.Combine(DataDirectory, "secrets")).FullName, "db"),
            FileSecret + "\n"
        );
        One.Environment["DCRON_SECRET_API_KEY"] = EnvironmentSecret;
        One.Environment["http_proxy"] = $"http://{Proxy}";
        One.Environment["no_proxy"] = "127.0.0.0/31";
        AdminToken = AdminTokenFile.CreateTokenAndWriteHash(DataDirectory, fingerprint: null);
        await One.InitializeAsync();
        One.Process.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", AdminToken);
    }

    public async Task<int> SendAsync(string token, string method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), path)
        {
            Content = body is null ? null : JsonContent.Create(body),
        };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var answer = await One.Process.Http.SendAsync(request);
        return (int)answer.StatusCode;
    }

    /// <summary>Runs <c>dcron</c>, asserts that it succeeds, and returns its output.</summary>
    public async Task<string> DcronAsync(string token, params string[] arguments)
    {
        var run = await CliRun.RunAsync(
            arguments,
            "",
            One.Process.Http.BaseAddress!.ToString(),
            CliRun.WithVariables(("DCRON_TOKEN", token))
        );
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out.Trim();
    }

    /// <summary>Returns the matching audit entries, oldest first.</summary>
    public async Task<List<JsonElement>> GetAuditEntriesAsync(params string[] filters) =>
        [
            .. (await DcronAsync(AdminToken, ["audit", "--export", "jsonl", .. filters]))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonElement.Parse(line))
                .Reverse(),
        ];

    public ValueTask DisposeAsync() => One.DisposeAsync();
}
