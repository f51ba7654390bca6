using System.Text.RegularExpressions;

namespace Dcron.Api.Tests.Description;

public sealed class ReferencePageSpec : ApiSpec
{
    [Fact]
    public async Task Takes_everything_from_this_node_and_has_the_browser_see_to_it()
    {
        var page = await Host.GetAsync("/docs/");

        Assert.Equal(200, page.Status);
        Assert.DoesNotContain("//", page.Text, StringComparison.Ordinal);
        var allowed = page.Headers.GetValues("Content-Security-Policy").Single();
        Assert.StartsWith("default-src 'none'; ", allowed, StringComparison.Ordinal);
        Assert.DoesNotContain("http", allowed, StringComparison.Ordinal);
        var scripts = Regex.Matches(page.Text, "src=\"(?<path>[^\"]+)\"", RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(5)).Select(m => m.Groups["path"].Value).ToList();
        Assert.NotEmpty(scripts);
        foreach (var script in scripts) Assert.Equal(200, (await Host.GetAsync("/docs/" + script)).Status);
    }

    [Theory]
    [InlineData("/docs/")]
    [InlineData("/openapi/v1.json")]
    public async Task Is_kept_from_the_pages_of_other_sites(string path)
    {
        (await Host.SendAsync(HttpMethod.Get, path, null, request => request.Headers.Host = "rebound.example.org")).AssertProblem(403, "foreign-host");
        (await Host.SendAsync(HttpMethod.Get, path, null, request => request.Headers.Add("Origin", "https://example.org"))).AssertProblem(403, "cross-origin");
    }

    /// <summary>A proxy may have added a path prefix.</summary>
    [Fact]
    public async Task Leads_from_the_path_without_a_slash_without_naming_the_path_before_it()
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        using var answer = await http.GetAsync(new Uri(Host.Http.BaseAddress!, "/docs"));

        Assert.Equal("docs/", answer.Headers.Location?.ToString());
    }
}
