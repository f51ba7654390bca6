using System.Text.RegularExpressions;

namespace Dcron.Api.Tests.Description;

public sealed class ReferencePageSpec : ApiSpec
{
    [Fact]
    public async Task Loads_only_local_resources_and_enforces_that_with_a_CSP()
    {
        var page = await Host.GetAsync("/docs/");

        Assert.Equal(200, page.Status);
        Assert.DoesNotContain("//", page.Text, StringComparison.Ordinal);
        var allowed = page.Headers.GetValues("Content-Security-Policy").Single();
        Assert.StartsWith("default-src 'none'; ", allowed, StringComparison.Ordinal);
        Assert.DoesNotContain("http", allowed, StringComparison.Ordinal);
        var scripts = Regex
            .Matches(page.Text, "src=\"(?<path>[^\"]+)\"", RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(5))
            .Select(m => m.Groups["path"].Value)
            .ToList();
        Assert.NotEmpty(scripts);
        foreach (var script in scripts)
            Assert.Equal(200, (await Host.GetAsync("/docs/" + script)).Status);
    }

    /// <summary>The CSP does not stop a link, which would send the node's address to another site.</summary>
    [Fact]
    public async Task Offers_no_links_to_AI_services() =>
        Assert.Contains("\"hideOpenInAiLinks\":true", (await Host.GetAsync("/docs/")).Text, StringComparison.Ordinal);

    [Theory]
    [InlineData("/docs/")]
    [InlineData("/openapi/v1.json")]
    public async Task Rejects_foreign_hosts_and_origins(string path)
    {
        (
            await Host.SendAsync(HttpMethod.Get, path, null, request => request.Headers.Host = "rebound.example.org")
        ).AssertProblem(403, "foreign-host");
        (
            await Host.SendAsync(HttpMethod.Get, path, null, request =>
                request.Headers.Add("Origin", "https://example.org")
            )
        ).AssertProblem(403, "cross-origin");
    }

    /// <summary>A proxy may have added a path prefix.</summary>
    [Fact]
    public async Task Adds_the_trailing_slash_with_a_relative_redirect()
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        using var answer = await http.GetAsync(new Uri(Host.Http.BaseAddress!, "/docs"));

        Assert.Equal("docs/", answer.Headers.Location?.ToString());
    }
}
