using System.Text;
using System.Text.Json.Nodes;

namespace Dcron.Packages.Tests;

/// <summary>An open node on loopback. What it refuses is thrown, with its answer, as an <see cref="HttpRequestException"/>.</summary>
internal sealed record NodeApi(int Port)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    public string Url => $"http://127.0.0.1:{Port}";

    public Task ReadyAsync() => Until.SeenAsync($"{Url} to be ready", () => SendAsync(HttpMethod.Get, "/health/ready"), _ => true);

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await SendAsync(HttpMethod.Get, path))!;

    public async Task<string> SendAsync(HttpMethod method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(method, Url + path);
        if (json is not null) request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await Http.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        if (response.IsSuccessStatusCode) return body;
        throw new HttpRequestException($"{method} {path}: {response.StatusCode} {body}", null, response.StatusCode);
    }
}
