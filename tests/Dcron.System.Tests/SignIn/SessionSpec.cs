using Dcron.Core.Trust;

namespace Dcron.SystemTests.SignIn;

/// <summary>Token sign-in, the session cookie and sign-out.</summary>
[Collection(ClosedCluster.Name)]
public sealed class SessionSpec(ClosedCluster cluster)
{
    [Fact]
    public async Task Sign_in_returns_to_the_requested_page_and_lasts_cluster_wide_until_sign_out()
    {
        using var visitor = cluster.CreateVisitor();
        Assert.Equal("/sign-in?to=%2Fjobs%3Fq%3Dweb", (await visitor.GetAsync("/jobs?q=web")).Location);
        (await visitor.PostAsync("/_blazor/negotiate")).AssertStatus(401);

        var token = await cluster.CreateTokenAsync("led", "operator", "web");
        var signedIn = await visitor.SignInAsync($" {token}\n", "?to=%2Fjobs%3Fq%3Dweb");
        Assert.Equal("/jobs?q=web", signedIn.Location);
        Assert.Matches(
            @"dcron-session-\w+=dcron_web_\w+; max-age=43\d\d\d; path=/; secure; samesite=lax; httponly",
            signedIn.Headers
        );
        Assert.Equal("token led operator team=web", await visitor.WhoAmIAsync(cluster.SecondUrl));

        using var copy = cluster.CreateVisitor(bearer: visitor.Cookies.GetAllCookies().Single().Value);
        (await copy.SignInAsync(copy.Bearer!)).AssertStatus(403, "not an API token");
        (await visitor.GetAsync((await visitor.PostAsync("/sign-out")).Location)).AssertStatus(
            200,
            "You have signed out"
        );
        Assert.Empty(visitor.Cookies.GetAllCookies());
        Assert.Contains("was revoked", await copy.WhoAmIAsync(cluster.SecondUrl), StringComparison.Ordinal);
        await cluster.UntilAuditedAsync("who=led&action=session.sign-in&outcome=done");
        await cluster.UntilAuditedAsync("who=led&action=session.sign-out");
    }

    [Fact]
    public async Task The_session_cookie_authorizes_no_API_writes_or_cross_origin_requests()
    {
        using var visitor = cluster.CreateVisitor();
        await visitor.SignInAsync(cluster.AdminToken);

        (await visitor.PostAsync("/api/jobs/web-shop/run")).AssertStatus(401);
        (await visitor.PostAsync("/v1/jobs/web-shop/toggle")).AssertStatus(401);
        (await visitor.PostAsync("/_blazor/negotiate")).AssertStatus(200);
        foreach (
            var origin in new[]
            {
                null,
                "null",
                "https://other.example",
                cluster.SecondUrl,
                cluster.FirstUrl.Replace("https", "http"),
            }
        )
        {
            visitor.Origin = origin;
            (await visitor.PostAsync("/sign-out")).AssertStatus(403);
            (await visitor.SignInAsync(cluster.AdminToken)).AssertStatus(403);
            Assert.InRange((await visitor.PostAsync("/_blazor/negotiate")).Status, 401, 403);
        }

        Assert.Equal("token admin administrator", await visitor.WhoAmIAsync());
    }

    [Fact]
    public async Task Sign_in_revokes_the_previous_session_and_never_redirects_off_site()
    {
        using var visitor = cluster.CreateVisitor();
        await visitor.SignInAsync(cluster.AdminToken);
        using var before = cluster.CreateVisitor(bearer: visitor.Cookies.GetAllCookies().Single().Value);

        foreach (
            var to in new[]
            {
                "//other.example",
                "https://other.example",
                "/\\other.example",
                "/\t/other.example",
                "/ä",
                "",
            }
        )
            Assert.Equal(
                "/",
                (await visitor.SignInAsync(cluster.AdminToken, "?to=" + Uri.EscapeDataString(to))).Location
            );

        Assert.Contains("was revoked", await before.WhoAmIAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_sign_in_gives_a_reason_and_ten_failures_throttle_only_that_client_address()
    {
        using var visitor = cluster.CreateVisitor();
        using var other = cluster.CreateVisitor();

        (await other.SignInAsync(new string('x', 70_000))).AssertStatus(413);
        (await other.SignInAsync(cluster.AdminToken[..^3])).AssertStatus(403, "is truncated");
        (await other.SignInAsync(Token.New("api", null).Text)).AssertStatus(403, "another cluster");
        for (var i = 0; i < 10; i++)
            (await visitor.SignInAsync("password")).AssertStatus(403, "not a Dcron token");

        Assert.Contains(
            "Retry-After: 60",
            (await visitor.SignInAsync(cluster.AdminToken)).AssertStatus(429, "Wait a minute").Headers,
            StringComparison.Ordinal
        );
        (await other.SignInAsync(cluster.AdminToken)).AssertStatus(302);
        await cluster.UntilAuditedAsync("action=session.sign-in&outcome=denied");
    }
}
