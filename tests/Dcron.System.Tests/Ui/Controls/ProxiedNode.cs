using System.Collections;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Akka.Actor;
using Dcron.Core.Trust;
using Dcron.Node.Configuration;
using Dcron.Node.Setup;
using Dcron.Testing.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui.Controls;

/// <summary>A node from <c>dcrond init</c> behind a real nginx, and a browser. Node and proxy use the examples of the
/// manual, with only the public host name and the node's port replaced. All requests go through the proxy.</summary>
public sealed class ProxiedNode : IAsyncLifetime
{
    private readonly string manual = File.ReadAllText(Repository.PathOf("docs/guides/web-ui.md"));
    private InProcessNode? node;
    private RunningCommand? nginx;
    private UiBrowser? browser;

    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-proxied-").FullName;

    public string AdminToken { get; private set; } = "";

    /// <summary>An administrator's client. Its paths have no leading slash.</summary>
    public HttpClient Http { get; private set; } = null!;

    public string Log => node?.CombinedOutput ?? "";

    public async ValueTask InitializeAsync()
    {
        var ports = FreePorts.Next(3);
        var host = $"127.0.0.1:{ports[2]}";
        await StartNodeAsync(ports[0], ports[1], host);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var thumbprint = StartNginx(host, ports[1], key);
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, seen, _, _) =>
            seen?.GetCertHashString() == thumbprint;
        Http = new HttpClient(handler) { BaseAddress = new Uri($"https://{host}/cron/") };
        Http.DefaultRequestHeaders.Authorization = new("Bearer", AdminToken);
        var pin = Convert.ToBase64String(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
        browser = await UiBrowser.StartAsync($"--ignore-certificate-errors-spki-list={pin}");
        await node!.UntilReadyAsync();
        await TrueAsync(
            "the node answers through nginx",
            async () => (await Http.GetAsync("api/jobs")).IsSuccessStatusCode,
            () => nginx!.CombinedOutput + Log
        );
    }

    /// <summary>Signs in through the form, by default as the administrator.</summary>
    public async Task<UiPage> OpenAsync(string address, string? token = null)
    {
        var page = await browser!.OpenAsync(Http.BaseAddress!.ToString(), () => Log);
        await page.Page.GotoAsync(page.UrlOf(address));
        // The first visit reloads once to apply the browser's time zone.
        await Assertions.Expect(page.Page.Locator("html")).ToHaveAttributeAsync("data-zone", "Europe/Berlin");
        await page.FillAndSubmitAsync("API token", token ?? AdminToken);
        await page.WaitUntilInteractiveAsync();
        return page;
    }

    public Task<JsonElement> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    public Task<JsonElement> PostAsync(string path, object? body = null) =>
        SendAsync(HttpMethod.Post, path, body ?? new { });

    public Task<JsonElement> PutAsync(string path, object body) => SendAsync(HttpMethod.Put, path, body);

    public Task DeleteAsync(string path) => SendAsync(HttpMethod.Delete, path);

    /// <summary>Waits until the API's response contains the text, or no longer does.</summary>
    public Task UntilAsync(string path, string text, bool contains = true) =>
        SeenAsync(
            $"{path} {(contains ? "contains" : "lacks")} {text}",
            () => Http.GetStringAsync("api/" + path),
            answer => answer.Contains(text, StringComparison.Ordinal) == contains
        );

    /// <summary>Keeps every command for a job waiting until the action has ended.</summary>
    public async Task WithSuspendedPartitionsAsync(Func<Task> action)
    {
        var system = node!.Services.GetRequiredService<ActorSystem>();
        var found = Enumerable
            .Range(0, system.Settings.Config.GetInt("dcron.scheduler.partitions"))
            .Select(index => system.ActorSelection($"/user/scheduler/*/actor/partition-{index}").ResolveOne(Patience));
        var partitions = (await Task.WhenAll(found)).Cast<IInternalActorRef>().ToList();
        partitions.ForEach(partition => partition.Suspend());
        try
        {
            await action();
        }
        finally
        {
            partitions.ForEach(partition => partition.Resume());
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { browser, nginx, node }.OfType<IAsyncDisposable>())
            await part.DisposeAsync();
        Http?.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private async Task<JsonElement> SendAsync(HttpMethod method, string path, object? body = null)
    {
        // A node on a busy machine may answer 503.
        using var answer = await SeenAsync(
            $"{method} {path} is answered",
            () =>
                Http.SendAsync(new(method, "api/" + path) { Content = body is null ? null : JsonContent.Create(body) }),
            one => (int)one.StatusCode != 503
        );
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{method} {path}: {text}");
        return text.Length == 0 ? default : JsonElement.Parse(text);
    }

    private string GetExample(string language) => manual.Split($"```{language}")[1].Split("```")[0];

    private async Task StartNodeAsync(int port, int httpPort, string publicHost)
    {
        string[] settings =
        [
            "dcron.node.name=only",
            $"dcron.data-dir={Folder}/data",
            $"akka.remote.dot-netty.tcp.port={port}",
            $"dcron.http.port={httpPort}",
        ];
        await using var output = new StringWriter();
        var init = new SetupArguments([], settings, ["127.0.0.1"], new Hashtable(), output, TimeProvider.System);
        await InitVerb.RunAsync(init, null, CancellationToken.None);
        AdminToken = output.ToString().Split().First(word => word.StartsWith(Token.Prefix, StringComparison.Ordinal));
        await File.WriteAllTextAsync(
            $"{Folder}/proxy.conf",
            $"""
            {GetExample("hocon").Replace("example.org", publicHost, StringComparison.Ordinal)}
            {TestNode.ToleratesPauses}
            dcron.executor.allow.users = ["*"]
            dcron.client.timeout = 2m
            dcron.node.drain-timeout = 100ms
            """
        );
        node = new InProcessNode(
            NodeConfig.Load([$"{Folder}/data/node.conf", $"{Folder}/proxy.conf"], [], new Hashtable())
        );
    }

    /// <returns>The thumbprint of the proxy's certificate.</returns>
    private string StartNginx(string host, int nodePort, ECDsa key)
    {
        var now = TimeProvider.System.GetUtcNow();
        var request = new CertificateRequest("CN=proxy", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllLines($"{Folder}/proxy.pem", [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        var example = GetExample("nginx");
        Assert.Contains("127.0.0.1:8080", example, StringComparison.Ordinal);
        File.WriteAllText(
            $"{Folder}/nginx.conf",
            $$"""
            daemon off; master_process off; pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path tmp; proxy_temp_path tmp;
                fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
                server {
                    listen {{host}} ssl;
                    ssl_certificate proxy.pem; ssl_certificate_key proxy.pem;
                    {{example.Replace(":8080", $":{nodePort}", StringComparison.Ordinal)}}
                }
            }
            """
        );
        var program = File.Exists("/usr/sbin/nginx") ? "/usr/sbin/nginx" : "nginx";
        nginx = new Command(program, "-p", Folder, "-c", $"{Folder}/nginx.conf", "-e", "stderr").Start();
        return certificate.Thumbprint;
    }
}
