using Dcron.Api.Http;

namespace Dcron.Api.Tests;

public sealed class BrowserGuardSpec : ApiSpec
{
    private protected override ApiSettings Settings => new("cron.example.org", AllowAnyHost: false);

    [Theory]
    [InlineData("localhost")]
    [InlineData("LOCALHOST:8080")]
    [InlineData("127.0.0.1:8080")]
    [InlineData("10.1.2.3")]
    [InlineData("[::1]:8080")]
    [InlineData("cron.example.org:8080")]
    public async Task Accepts_IP_addresses_localhost_and_the_configured_host_name(string host)
    {
        Assert.Equal(200, (await GetAsync(host: host)).Status);
    }

    [Theory]
    [InlineData("attacker.example")]
    [InlineData("attacker.example:8080")]
    [InlineData("localhost.attacker.example")]
    [InlineData("127.0.0.1.attacker.example")]
    public async Task Rejects_other_host_names_to_prevent_DNS_rebinding(string host)
    {
        Assert.Contains("dcron.http.public-url", (await GetAsync(host: host)).AssertProblem(403, "foreign-host"));
    }

    [Theory]
    [InlineData("http://attacker.example")]
    [InlineData("https://localhost")]
    [InlineData("http://localhost:9999")]
    [InlineData("null")]
    [InlineData("file:///home")]
    public async Task Rejects_cross_origin_requests(string origin)
    {
        (await GetAsync("localhost:8080", origin)).AssertProblem(403, "cross-origin");
    }

    [Theory]
    [InlineData("localhost:8080", "http://localhost:8080")]
    [InlineData("cron.example.org", "https://cron.example.org")]
    [InlineData("[::1]:8080", "http://[::1]:8080")]
    public async Task Accepts_same_origin_requests(string host, string origin)
    {
        Assert.Equal(200, (await GetAsync(host, origin)).Status);
    }

    [Fact]
    public async Task Executes_no_command_from_a_cross_origin_request()
    {
        var answer = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/run", content: null, request =>
            request.Headers.Add("Origin", "http://attacker.example")
        );

        answer.AssertProblem(403, "cross-origin");
        Assert.Empty(Client.Commands);
    }

    [Fact]
    public async Task Insecure_mode_accepts_any_host_name_but_still_rejects_other_origins()
    {
        await using var open = await ApiHost.StartAsync(Settings with { AllowAnyHost = true });

        var named = await open.SendAsync(HttpMethod.Get, "/api/nodes", content: null, request =>
            request.Headers.Host = "any.example"
        );
        var foreign = await open.SendAsync(HttpMethod.Get, "/api/nodes", content: null, request =>
            request.Headers.Add("Origin", "http://attacker.example")
        );

        Assert.Equal(200, named.Status);
        foreign.AssertProblem(403, "cross-origin");
    }

    private Task<BufferedResponse> GetAsync(string host, string? origin = null) =>
        Host.SendAsync(HttpMethod.Get, "/api/nodes", content: null, request =>
        {
            request.Headers.Host = host;
            if (origin is not null)
                request.Headers.TryAddWithoutValidation("Origin", origin);
        });
}
