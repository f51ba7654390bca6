using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Dcron.Api.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Fixtures;

/// <summary>Hosts the API in Kestrel on a free loopback port, backed by a <see cref="FakeClient"/>.</summary>
internal sealed class ApiHost : IAsyncDisposable
{
    private readonly ApiServer server;

    private ApiHost(ApiServer server, FakeClient client)
    {
        this.server = server;
        Client = client;
        Http = new HttpClient { BaseAddress = server.Address, Timeout = TimeSpan.FromSeconds(90) };
    }

    public FakeClient Client { get; }

    public HttpClient Http { get; }

    public IServiceProvider Services => this.server.Services;

    /// <summary>Every response is validated against this contract.</summary>
    public ApiContract Contract => ApiContract.ForEndpoints(Services.GetRequiredService<EndpointDataSource>());

    public static async Task<ApiHost> StartAsync(ApiSettings? settings = null, params string[] origins)
    {
        var client = new FakeClient();
        return new ApiHost(await ApiServer.RentAsync(client, settings, origins), client);
    }

    public static async Task<ApiHost> StartWithClientAsync(FakeClient client) =>
        new(await ApiServer.RentAsync(client, settings: null, []), client);

    public Task<BufferedResponse> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    public Task<BufferedResponse> PutJobAsync(string name, string json) =>
        SendAsync(HttpMethod.Put, "/api/jobs/" + name, json);

    public Task<BufferedResponse> SendAsync(HttpMethod method, string path, string? json = null) =>
        SendAsync(method, path, json is null ? null : Json(Encoding.UTF8.GetBytes(json)));

    public async Task<BufferedResponse> SendAsync(
        HttpMethod method,
        string path,
        HttpContent? content,
        Action<HttpRequestMessage>? change = null
    )
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        change?.Invoke(request);
        using var response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var answer = await BufferedResponse.ReadAsync(response);
        Contract.Check(method, request.RequestUri!.AbsolutePath, answer);
        return answer;
    }

    public static ByteArrayContent Json(byte[] body, string contentType = "application/json")
    {
        var content = new ByteArrayContent(body);
        content.Headers.ContentType = MediaTypeHeaderValue.Parse(contentType);
        return content;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await this.server.DisposeAsync();
    }
}

/// <summary>A fully buffered HTTP response.</summary>
internal sealed record BufferedResponse(
    int Status,
    string? ContentType,
    string Text,
    HttpResponseHeaders Headers,
    HttpContentHeaders ContentHeaders
)
{
    public JsonElement Json => JsonDocument.Parse(Text).RootElement;

    public static async Task<BufferedResponse> ReadAsync(HttpResponseMessage response) =>
        new(
            (int)response.StatusCode,
            response.Content.Headers.ContentType?.ToString(),
            // The event stream never ends, so it is not read.
            response.RequestMessage!.RequestUri!.AbsolutePath == "/api/events"
            && response.IsSuccessStatusCode
                ? ""
                : await response.Content.ReadAsStringAsync().WaitAsync(TimeSpan.FromSeconds(90), TimeProvider.System),
            response.Headers,
            response.Content.Headers
        );

    /// <summary>Asserts that this is a complete problem response of the given kind, and returns its detail.</summary>
    public string AssertProblem(int status, string kind)
    {
        Assert.True(status == Status, $"Expected {status}, got {Status}: {Text}");
        Assert.Equal("application/problem+json", ContentType);
        Assert.Equal("urn:dcron:problem:" + kind, Json.GetProperty("type").GetString());
        Assert.Equal(status, Json.GetProperty("status").GetInt32());
        Assert.NotEqual("", Json.GetProperty("title").GetString());
        return Json.GetProperty("detail").GetString()!;
    }

    /// <summary>Asserts that this is a 400 problem response that names the field, and returns the field's first
    /// error.</summary>
    public string AssertField(string field, string kind = "invalid-document")
    {
        AssertProblem(400, kind);
        Assert.True(
            Json.GetProperty("errors").TryGetProperty(field, out var messages),
            $"No field '{field}' in {Text}"
        );
        return messages[0].GetString()!;
    }
}
