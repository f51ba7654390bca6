using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Dcron.SystemTests.SignIn;

/// <summary>An HTTP client that keeps cookies and follows no redirects. Each has its own loopback address, because
/// sign-in failures are counted per address.</summary>
public sealed class Visitor : IDisposable
{
    private static int count = 1;

    private readonly IPAddress address = new([127, 0, 0, (byte)Interlocked.Increment(ref count)]);
    private readonly HttpClient http;

    public Visitor(string node, X509Certificate2 authority, X509Certificate2? own)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            CookieContainer = Cookies,
            ConnectCallback = ConnectAsync,
        };
        handler.Expect100ContinueTimeout = Patience;
        handler.SslOptions.ClientCertificates = own is null ? null : [own];
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { authority },
        };
        http = new HttpClient(handler) { BaseAddress = new Uri(node) };
        Origin = node;
    }

    public CookieContainer Cookies { get; } = new();

    /// <summary>The Origin header of requests other than GET. Null to omit it.</summary>
    public string? Origin { get; set; }

    public string? Bearer { get; set; }

    public Task<Response> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    public Task<Response> PostAsync(string path) => SendAsync(HttpMethod.Post, path);

    public Task<Response> SignInAsync(string token, string query = "") =>
        SendAsync(HttpMethod.Post, "/sign-in" + query, new FormUrlEncodedContent([new("token", token)]));

    /// <summary>The caller's kind, name, role and labels, or the error's status and detail.</summary>
    public async Task<string> WhoAmIAsync(string node = "")
    {
        var answer = await GetAsync(node + "/api/whoami");
        if (answer.Status != 200)
            return $"{answer.Status} {answer["detail"]}";
        var labels = answer
            .Json.GetProperty("labels")
            .EnumerateObject()
            .Select(label => $" {label.Name}={label.Value}");
        return $"{answer["kind"]} {answer["name"]} {answer["role"]}{string.Concat(labels)}";
    }

    public async Task<Response> SendAsync(HttpMethod method, string path, HttpContent? body = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = body };
        // The node closes the connection when it rejects a large body, so a client that is still sending would miss the
        // response.
        if (body?.Headers.ContentLength > 16 * 1024)
            request.Headers.ExpectContinue = true;
        if (method != HttpMethod.Get && Origin is not null)
            request.Headers.Add("Origin", Origin);
        if (Bearer is not null)
            request.Headers.Add("Authorization", "Bearer " + Bearer);
        using var answer = await http.SendAsync(request);
        var text = WebUtility.HtmlDecode(await answer.Content.ReadAsStringAsync());
        return new Response(
            (int)answer.StatusCode,
            answer.Headers.Location?.OriginalString ?? "",
            answer.Headers.ToString(),
            text
        );
    }

    public void Dispose() => http.Dispose();

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext to, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Bind(new IPEndPoint(address, 0));
        await socket.ConnectAsync(IPAddress.Loopback, to.DnsEndPoint.Port, cancel);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public sealed record Response(int Status, string Location, string Headers, string Text)
    {
        public JsonElement Json => JsonElement.Parse(Text);

        public string this[string member] => Json.GetProperty(member).ToString();

        public Response AssertStatus(int status, string expectedText = "")
        {
            Assert.True(
                Status == status && Text.Contains(expectedText, StringComparison.Ordinal),
                $"Not {status} '{expectedText}', but {Status} {Location}\n{Text}"
            );
            return this;
        }
    }
}
