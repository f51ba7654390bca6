using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Packages;

/// <summary>An API client for a node on loopback. An error response throws <see cref="HttpRequestException"/> with the
/// response body.</summary>
internal sealed record NodeApi(int Port)
{
    private static readonly HttpClient PlainHttpClient = new(new SocketsHttpHandler { UseProxy = false });

    public string Url => $"{(Http == PlainHttpClient ? "http" : "https")}://127.0.0.1:{Port}";

    private HttpClient Http { get; init; } = PlainHttpClient;

    /// <summary>Returns an HTTPS client for the same node that trusts only the CAs in the given PEM file.</summary>
    public NodeApi WithTls(string authorities, string token)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(authorities);
        var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } };
        return this with
        {
            Http = new HttpClient(handler) { DefaultRequestHeaders = { Authorization = new("Bearer", token) } },
        };
    }

    public Task UntilReadyAsync() =>
        Until.SeenAsync($"{Url} to be ready", () => SendAsync(HttpMethod.Get, "/health/ready"), _ => true);

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await SendAsync(HttpMethod.Get, path))!;

    public async Task<string> SendAsync(HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, Url + path);
        if (json is not null)
            request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await Http.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        if (response.IsSuccessStatusCode)
            return body;
        throw new HttpRequestException($"{method} {path}: {response.StatusCode} {body}", null, response.StatusCode);
    }
}
