using System.Web;
using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Api.Http;
using Dcron.Api.SignIn;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.SystemTests.SignIn;

/// <summary>Key rotation, and the documented peculiarities of Entra ID, AD FS, Keycloak and Dex, against a scripted
/// provider.</summary>
public sealed class OidcProvidersSpec : IAsyncLifetime
{
    private const string Client = "dcron",
        Audience = "dcron-api",
        CompleteClaims = """{"preferred_username": "ada", "groups": ["admins"]}""";
    private const string GroupOverageClaims =
        """{"_claim_names": {"groups": "src1"}, "_claim_sources": {"src1": {"endpoint": "https://graph.example"}}}""";

    private readonly ScriptedProvider provider = new();
    private readonly FakeTimeProvider clock = new(TimeProvider.System.GetUtcNow());
    private ServiceProvider services = null!;

    public async ValueTask InitializeAsync()
    {
        await provider.StartAsync();
        var roles = new RoleMap("roles", [new Grant("admins", Role.Administrator, [])]);
        var settings = new SignInSettings(
            new Uri(provider.Issuer),
            new OidcSettings("SSO", Client, "secret", [], "preferred_username", "groups", roles),
            new JwtSettings(Audience, TimeSpan.FromHours(2), "groups", roles),
            null
        );
        var tokens = new TokenReplica(clock);
        tokens.TryApply(new TokensUpdate(1, new TokenEntry([], []), [.. new byte[32]]));
        services = new ServiceCollection()
            .AddLogging()
            .AddSingleton<TimeProvider>(clock)
            .AddSingleton(ApiSettings.Loopback)
            .AddSingleton<IDataProtectionProvider>(new EphemeralDataProtectionProvider())
            .AddSingleton(new Sessions(null!, tokens, null!))
            .AddDcronSignIn(settings, "test")
            .AddSingleton<JwtAuthenticator>()
            .BuildServiceProvider();
    }

    public async ValueTask DisposeAsync()
    {
        await services.DisposeAsync();
        await provider.DisposeAsync();
    }

    [Fact]
    public async Task The_first_sign_in_after_a_signing_key_rotation_succeeds()
    {
        Assert.Equal("ada", await SignInAsync(CompleteClaims));
        provider.RotateKey();

        Assert.Equal("ada", await SignInAsync(CompleteClaims));
    }

    [Fact]
    public async Task After_a_signing_key_rotation_API_calls_succeed_with_the_new_key_and_fail_with_the_old()
    {
        var old = provider.Sign(CompleteClaims, Audience);
        Assert.Equal("u1", await AuthenticateAsync(old));
        provider.RotateKey();
        var fresh = provider.Sign(CompleteClaims, Audience);

        Assert.All(
            await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => AuthenticateAsync(fresh)))),
            name => Assert.Equal("u1", name)
        );

        Assert.Contains("not signed by this cluster", await AuthenticateAsync(old), StringComparison.Ordinal);
        Assert.Equal(2, provider.KeyRequests);
    }

    [Fact]
    public async Task Tokens_with_an_unknown_key_refresh_the_keys_at_a_limited_rate()
    {
        var old = provider.Sign(CompleteClaims, Audience);
        provider.RotateKey();

        for (var call = 0; call < 5; call++)
            await AuthenticateAsync(old);
        Assert.Equal(2, provider.KeyRequests);
        clock.Advance(OidcDiscovery.MinRefreshInterval);
        await AuthenticateAsync(old);

        Assert.Equal(3, provider.KeyRequests);
    }

    [Fact]
    public async Task Cached_signing_keys_are_used_while_the_provider_hangs_or_fails()
    {
        var token = provider.Sign(CompleteClaims, Audience);
        var answer = new TaskCompletionSource<bool>();
        await AuthenticateAsync(token);
        provider.KeysAvailable = answer.Task;
        clock.Advance(OidcDiscovery.MaxCacheAge);

        Assert.Equal("u1", await AuthenticateAsync(token));
        await Until.TrueAsync("the refresh hangs", () => provider.KeyRequests == 2);
        var refresh = services.GetRequiredService<OidcProvider>().Discovery.RefreshAsync();
        Assert.Equal("u1", await AuthenticateAsync(token));
        Assert.False(refresh.IsCompleted);
        answer.SetResult(false);
        await refresh;

        Assert.Equal("u1", await AuthenticateAsync(token));
    }

    [Fact]
    public async Task A_withdrawn_key_expires_from_the_cache()
    {
        var old = provider.Sign(CompleteClaims, Audience);
        await AuthenticateAsync(old);
        provider.RotateKey();

        clock.Advance(OidcDiscovery.MaxCacheAge);

        await Until.TrueAsync("it is refused", async () =>
            (await AuthenticateAsync(old)).Contains("not signed", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_token_of_another_issuer_is_rejected_naming_the_expected_and_the_actual_issuer()
    {
        var refusal = await AuthenticateAsync(provider.Sign("""{"iss": "https://sts.example/tenant/"}""", Audience));

        Assert.Contains(
            $"the issuer 'https://sts.example/tenant/', but this cluster expects '{provider.Issuer}'",
            refusal,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(CompleteClaims, null, "ada", 0)]
    [InlineData("""{"groups": ["admins"]}""", null, "u1", 1)]
    [InlineData("""{"groups": ["admins"]}""", """{"sub": "u1", "preferred_username": "ada"}""", "ada", 1)]
    [InlineData("""{"preferred_username": "ada"}""", """{"sub": "u1", "groups": ["admins"]}""", "ada", 1)]
    [InlineData(
        """{"preferred_username": "ada"}""",
        """{"sub": "another", "groups": ["admins"]}""",
        "Sign-in with SSO failed",
        1
    )]
    [InlineData(
        """{"preferred_username": "ada"}""",
        null,
        "'ada' has no role in this cluster: the ID token lacks the claim 'groups', and the user info",
        1
    )]
    public async Task User_info_is_requested_only_for_a_missing_claim(
        string idToken,
        string? userInfo,
        string result,
        int requests
    )
    {
        provider.UserInfo = userInfo;

        Assert.StartsWith(result, await SignInAsync(idToken), StringComparison.Ordinal);
        Assert.Equal(requests, provider.UserInfoRequests);
    }

    [Fact]
    public async Task An_ID_token_with_all_claims_still_needs_the_nonce_of_its_sign_in() =>
        Assert.StartsWith(
            "Sign-in with SSO failed",
            await SignInAsync(CompleteClaims.Replace("{", """{"nonce": "other", """)),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(
        "{}",
        CompleteClaims,
        "the claim 'groups' is only in the access token; have the provider add it to the ID token"
    )]
    [InlineData(GroupOverageClaims, "{}", "the provider sent a link in place of the claim 'groups'")]
    [InlineData("{}", "{}", "the claim 'groups' is missing or empty")]
    [InlineData("{}", null, "the claim 'groups' is missing or empty")]
    public async Task A_missing_role_claim_is_explained_in_the_rejection(
        string idToken,
        string? accessToken,
        string why
    )
    {
        (provider.UserInfo, provider.AccessToken) = (
            """{"sub": "u1"}""",
            accessToken is null ? "not.a.jwt" : provider.Sign(accessToken, "account")
        );

        Assert.StartsWith(
            $"'u1' has no role in this cluster: {why}",
            await SignInAsync(idToken),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reports_that_a_machine_token_has_an_overage_link_instead_of_the_groups_claim() =>
        Assert.Contains(
            "sent a link in place of the claim 'groups'",
            await AuthenticateAsync(provider.Sign(GroupOverageClaims, Audience)),
            StringComparison.Ordinal
        );

    /// <returns>The caller's name, or the rejection message.</returns>
    private async Task<string> AuthenticateAsync(string jwt)
    {
        var http = Request("/api/whoami");
        http.Request.Headers.Authorization = "Bearer " + jwt;
        var proof = (await services.GetRequiredService<JwtAuthenticator>().AuthenticateAsync(http))!;
        return proof.FailureReason ?? proof.Caller!.Name;
    }

    /// <returns>The user's name, or the rejection message.</returns>
    private async Task<string> SignInAsync(string idToken)
    {
        var begin = Request("/sign-in/oidc");
        Assert.Null(await services.GetRequiredService<OidcFlow>().RedirectToProviderAsync(begin, "/", null));
        var asked = HttpUtility.ParseQueryString(new Uri(begin.Response.Headers.Location!).Query);
        provider.IdToken = provider.Sign(idToken, Client, asked["nonce"]);

        var callback = Request(OidcFlow.CallbackPath);
        callback.Request.QueryString = QueryString.Create("state", asked["state"]!).Add("code", "c");
        callback.Request.Headers.Cookie = string.Join(
            "; ",
            begin.Response.Headers.SetCookie.Select(cookie => cookie!.Split(';')[0])
        );
        var answer = await OidcFlow.HandleCallbackAsync(callback);
        return answer.FailureReason ?? Assert.Single(answer.Identities).Caller.Name;
    }

    private DefaultHttpContext Request(string path) =>
        new()
        {
            RequestServices = services,
            Request =
            {
                Method = "GET",
                Scheme = "http",
                Host = new HostString("localhost"),
                Path = path,
            },
        };
}
