using System.Web;
using Dcron.Api.SignIn;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.SystemTests.SignIn;

[Collection(ClosedCluster.Name)]
public sealed class OidcSpec(ClosedCluster cluster) : IDisposable
{
    private readonly Visitor visitor = cluster.CreateVisitor();

    [Fact]
    public async Task A_sign_in_started_on_one_node_can_finish_on_another()
    {
        var asked = (await visitor.GetAsync("/sign-in/oidc?to=/nodes")).AssertStatus(302).Location;
        Assert.Equal(
            ("code", "S256"),
            (GetQueryValue(asked, "response_type"), GetQueryValue(asked, "code_challenge_method"))
        );
        var back = (await visitor.GetAsync(asked + "&person=ada")).AssertStatus(302).Location;

        Assert.Equal(
            "/cron/nodes",
            (await visitor.GetAsync(cluster.SecondUrl + new Uri(back).PathAndQuery)).AssertStatus(302).Location
        );
        Assert.Equal("person ada administrator", await visitor.WhoAmIAsync(cluster.SecondUrl + "/cron"));
    }

    [Fact]
    public async Task Redirects_and_cookies_use_the_public_URL_behind_a_proxy()
    {
        Assert.Equal("/cron/sign-in?to=%2Fjobs", (await visitor.GetAsync(cluster.SecondUrl + "/cron/jobs")).Location);
        var asked = (await visitor.GetAsync(cluster.SecondUrl + "/sign-in/oidc")).Location;
        Assert.Equal("https://proxy.example/cron/sign-in/callback", GetQueryValue(asked, "redirect_uri"));
        var back = cluster.SecondUrl + new Uri((await visitor.GetAsync(asked + "&person=ada")).Location).PathAndQuery;

        Assert.Equal("/cron/", (await visitor.GetAsync(back)).AssertStatus(302).Location);
        Assert.Equal("/cron", visitor.Cookies.GetAllCookies().Single().Path);
        (await visitor.GetAsync(back)).AssertStatus(403, "Sign in again");
        visitor.Origin = "https://proxy.example";
        Assert.Equal(
            "/cron/sign-in?session=left",
            (await visitor.PostAsync(cluster.SecondUrl + "/cron/sign-out")).Location
        );
    }

    [Fact]
    public async Task A_user_with_several_roles_can_choose_only_one_of_their_own()
    {
        (await visitor.GetAsync(await GetCallbackUrlAsync(visitor, "bo", "?group=cron-admins")))
            .AssertStatus(200, "Editor of jobs with team=web")
            .AssertStatus(200, "Viewer");
        (await visitor.GetAsync("/api/whoami")).AssertStatus(401);

        await visitor.GetAsync(await GetCallbackUrlAsync(visitor, "bo", "?group=/teams/web"));
        Assert.Equal("person bo editor team=web", await visitor.WhoAmIAsync());
    }

    [Fact]
    public async Task Groups_that_the_ID_token_lacks_are_taken_from_the_user_info()
    {
        await visitor.GetAsync(await GetCallbackUrlAsync(visitor, "di"));

        Assert.Equal("person di viewer", await visitor.WhoAmIAsync());
    }

    [Theory]
    [InlineData("cy", "'cy' has no role in this cluster: the claim 'groups' contains only guests")]
    [InlineData("stranger", "Example SSO denied access")]
    public async Task A_rejected_user_sees_the_reason(string person, string why)
    {
        (await visitor.GetAsync(await GetCallbackUrlAsync(visitor, person))).AssertStatus(403, why);
        (await visitor.GetAsync("/api/whoami")).AssertStatus(401);
    }

    [Fact]
    public async Task A_callback_must_be_unmodified_and_come_from_the_originating_browser()
    {
        using var other = cluster.CreateVisitor();
        var mine = await GetCallbackUrlAsync(visitor, "di");
        var theirs = await GetCallbackUrlAsync(other, "ada");

        (await visitor.GetAsync(theirs)).AssertStatus(403, "started in another browser");
        (await visitor.GetAsync("/sign-in/callback")).AssertStatus(403);
        (await visitor.GetAsync(mine.Replace("state=", "state=AAAA"))).AssertStatus(403);
        (await visitor.GetAsync(mine.Replace(GetQueryValue(mine, "code"), GetQueryValue(theirs, "code")))).AssertStatus(
            403,
            "Sign-in with Example SSO failed"
        );
        (await visitor.GetAsync("/api/whoami")).AssertStatus(401);
    }

    [Theory]
    [InlineData("http://localhost:PORT/no-such-realm", "cannot reach the identity provider")]
    [InlineData("http://127.0.0.1:PORT", "reports its issuer as 'http://localhost:")]
    public async Task Reports_a_wrong_issuer(string issuer, string why)
    {
        var address = new Uri(issuer.Replace("PORT", $"{new Uri(cluster.Provider.Issuer).Port}"));
        using var provider = new OidcProvider(address, TimeProvider.System, NullLogger<OidcProvider>.Instance);

        Assert.Contains(
            why,
            await provider.GetUnavailableReasonAsync(TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
    }

    public void Dispose() => visitor.Dispose();

    private static string GetQueryValue(string address, string name) =>
        HttpUtility.ParseQueryString(new Uri(address).Query)[name]!;

    private static async Task<string> GetCallbackUrlAsync(Visitor browser, string person, string query = "") =>
        (
            await browser.GetAsync(
                $"{(await browser.GetAsync("/sign-in/oidc" + query)).AssertStatus(302).Location}&person={person}"
            )
        )
            .AssertStatus(302)
            .Location;
}
