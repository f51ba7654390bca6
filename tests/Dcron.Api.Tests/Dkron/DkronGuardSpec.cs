namespace Dcron.Api.Tests.Dkron;

public sealed class DkronGuardSpec : DkronSpec
{
    [Theory]
    [InlineData("http://localhost:3000")]
    [InlineData("http://127.0.0.1:9000")]
    [InlineData("https://[::1]:9000")]
    public async Task A_loopback_node_allows_localhost_origins(string origin)
    {
        var answer = await GetWithOriginAsync(Host, origin);

        Assert.Equal(
            (200, "*", "*"),
            (
                answer.Status,
                answer.Headers.GetValues("Access-Control-Allow-Origin").Single(),
                answer.Headers.GetValues("Access-Control-Expose-Headers").Single()
            )
        );
    }

    [Theory]
    [InlineData("http://attacker.example")]
    [InlineData("http://localhost.attacker.example")]
    [InlineData("null")]
    public async Task Rejects_other_origins_and_names_the_setting_that_allows_them(string origin)
    {
        var answer = await GetWithOriginAsync(Host, origin);

        Assert.Equal(403, answer.Status);
        Assert.Contains("dcron.http.origins", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cross_site_form_post_cannot_create_a_job()
    {
        await SendRawAsync(
            """
            POST /v1/jobs HTTP/1.1
            Host: {host}
            Origin: http://attacker.example
            Content-Type: text/plain
            Content-Length: {length}
            """,
            MinimalJob
        );

        Assert.Empty(Client.Commands);
    }

    [Theory]
    [InlineData("https://ui.example.org", "https://ui.example.org")]
    [InlineData("*", "http://anywhere.example")]
    public async Task Allows_configured_origins(string configured, string origin)
    {
        await using var open = await ApiHost.StartAsync(settings: null, configured);

        Assert.Equal(
            "*",
            (await GetWithOriginAsync(open, origin)).Headers.GetValues("Access-Control-Allow-Origin").Single()
        );
    }

    [Fact]
    public async Task Responds_to_a_CORS_preflight_request()
    {
        var answer = await SendRawAsync(
            """
            OPTIONS /v1/jobs HTTP/1.1
            Host: {host}
            Origin: http://localhost:3000
            Access-Control-Request-Method: PUT
            Access-Control-Request-Headers: content-type,authorization
            """
        );

        Assert.Equal(
            (204, "content-type,authorization"),
            (answer.Status, answer.Headers["Access-Control-Allow-Headers"])
        );
        Assert.Contains("PUT", answer.Headers["Access-Control-Allow-Methods"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejects_unknown_host_names_to_prevent_DNS_rebinding()
    {
        var answer = await SendRawAsync("GET /v1/jobs HTTP/1.1\nHost: attacker.example");

        Assert.Equal(403, answer.Status);
    }

    [Fact]
    public async Task Omits_CORS_headers_for_requests_without_an_origin() =>
        Assert.False((await GetAsync("/v1/jobs")).Headers.Contains("Access-Control-Allow-Origin"));

    private static Task<BufferedResponse> GetWithOriginAsync(ApiHost host, string origin) =>
        host.SendAsync(HttpMethod.Get, "/v1/jobs", content: null, request =>
            request.Headers.TryAddWithoutValidation("Origin", origin)
        );
}
