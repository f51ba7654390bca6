using System.Text;
using Dcron.Actors.Access;
using Dcron.Api.Authentication;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Trust;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Api.Tests;

/// <summary>Every kind of invalid token, in every supported header, on both APIs.</summary>
public sealed class BadTokensSpec : IAsyncLifetime
{
    private static readonly string[] Paths = ["/api/jobs", "/v1/jobs"];

    private readonly Token validToken = Token.New("api", fingerprint: null);
    private ApiHost host = null!;

    private FakeTokens Tokens => host.Client.Tokens;

    public async ValueTask InitializeAsync()
    {
        host = await ApiHost.StartWithClientAsync(
            new FakeClient { Access = new AccessSettings(IsAuthenticationRequired: true) }
        );
        var request = new TokenRequest("ci", Role.Viewer, [], TimeSpan.FromHours(1));
        await Tokens.SendAsync(
            new TokenCommand.Create(Caller.Anonymous, validToken.Id, validToken.SecretHash, request),
            default
        );
    }

    public ValueTask DisposeAsync() => host.DisposeAsync();

    [Theory]
    [InlineData("good", 200, "[]")]
    [InlineData("empty", 401, "Send a token as 'Authorization: Bearer TOKEN'")]
    [InlineData("password", 401, "not a Dcron token")]
    [InlineData("cut", 401, "truncated")]
    [InlineData("mistyped", 401, "checksum")]
    [InlineData("foreign", 401, "belongs to another cluster")]
    [InlineData("guessed", 401, "Unknown token")]
    [InlineData("hash", 401, "Unknown token")]
    [InlineData("other kind", 401, "Unknown token")]
    [InlineData("invitation", 401, "valid only for 'dcrond join'")]
    [InlineData("expired", 401, "'ci' expired at 2026-11-24T08:00:00Z; this node's time is 2026-11-25T07:00:00Z")]
    [InlineData("revoked", 401, "'ci' was revoked at 2026-11-24T07:00:00Z")]
    public async Task Explains_why_a_token_is_rejected(string how, int status, string said)
    {
        if (how == "expired")
            Tokens.Clock.Advance(TimeSpan.FromDays(1));
        if (how == "revoked")
            await Tokens.SendAsync(new TokenCommand.Revoke(Caller.Anonymous, "ci"), default);
        var text = how switch
        {
            "empty" => "",
            "password" => "hunter2",
            "cut" => validToken.Text[..^9],
            "mistyped" => validToken.Text.Replace(validToken.Id, "000000000000"),
            "foreign" => Token.New("api", null).Text,
            "guessed" => (Token.New("api", null) with { Id = validToken.Id }).Text,
            "hash" => (validToken with { Secret = validToken.SecretHash[..32] }).Text,
            "other kind" => (validToken with { Kind = "web" }).Text,
            "invitation" => Token.New(Token.JoinKind, null).Text,
            _ => validToken.Text,
        };

        foreach (var path in Paths)
        {
            foreach (var header in new[] { Bearer(text), Basic(text), ("X-Dkron-Token", text) })
            {
                var answer = await GetAsync(path, header);
                Assert.Equal(
                    (status, status == 401 ? "Bearer realm=\"dcron\"" : ""),
                    (answer.Status, answer.Headers.WwwAuthenticate.ToString())
                );
                // DkronWordingSpec checks the error texts of /v1.
                if (status == 200 || path == "/api/jobs")
                    Assert.Contains(said, answer.Text);
                Assert.DoesNotContain(validToken.Secret, answer.Text);
            }
        }
    }

    [Theory]
    [InlineData("Basic !!!")]
    [InlineData("Basic bm8gY29sb24=")]
    [InlineData("Basic YWRhOmZvciB0aGUgcHJveHk=")]
    [InlineData("Negotiate abc")]
    public async Task Ignores_an_Authorization_header_that_holds_no_Dcron_token(string authorization)
    {
        Assert.Equal(401, (await GetAsync("/v1/jobs", ("Authorization", authorization))).Status);
        Assert.Equal(
            200,
            (await GetAsync("/v1/jobs", ("Authorization", authorization), ("X-Dkron-Token", validToken.Text))).Status
        );
    }

    [Theory]
    [InlineData("/API/Jobs")]
    [InlineData("/api/jobs/")]
    [InlineData("/%61pi/jobs")]
    [InlineData("/v1/JOBS")]
    public async Task Requires_authentication_for_any_spelling_of_a_path(string path) =>
        Assert.Equal(401, (int)(await host.Http.GetAsync(path)).StatusCode);

    [Fact]
    public async Task Rate_limits_failed_attempts_without_locking_out_valid_tokens()
    {
        var guess = Bearer(Token.New("api", null).Text);
        for (var i = 0; i < 10; i++)
            (await GetAsync("/api/jobs", guess)).AssertProblem(401, "unauthenticated");

        var refused = await GetAsync("/api/jobs", guess, ("X-Forwarded-For", "192.0.2.7"));

        refused.AssertProblem(429, "too-many-attempts");
        Assert.Equal((TimeSpan.FromMinutes(1), 10), (refused.Headers.RetryAfter?.Delta, Tokens.Refreshes));
        Assert.Equal(200, (await GetAsync("/api/jobs", Bearer(validToken.Text))).Status);
        Tokens.Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(401, (await GetAsync("/api/jobs", guess)).Status);
    }

    [Fact]
    public async Task Uses_cached_tokens_for_ten_minutes_without_a_scheduler()
    {
        Tokens.IsUnavailable = true;
        Tokens.Clock.Advance(TokenReplica.MaxAge - TimeSpan.FromSeconds(1));
        Assert.Equal(200, (await GetAsync("/api/jobs", Bearer(validToken.Text))).Status);

        Tokens.Clock.Advance(TimeSpan.FromSeconds(1));

        (await GetAsync("/api/jobs", Bearer(validToken.Text))).AssertProblem(503, "scheduler-unavailable");
    }

    [Fact]
    public async Task Ends_a_web_UI_session_when_its_token_expires()
    {
        using var access = new CallerContext(host.Client.Access, Tokens.Copy, Tokens.Clock);
        access.SetCaller(Tokens.Copy.Tokens.Find(validToken.Id)!.Caller, "127.0.0.1", "ui");
        Tokens.Clock.Advance(TimeSpan.FromMinutes(59));
        await Tokens.RefreshAsync(default);
        Assert.False(access.CredentialsExpiredToken.IsCancellationRequested);

        Tokens.Clock.Advance(TimeSpan.FromMinutes(1));

        Assert.True(access.CredentialsExpiredToken.IsCancellationRequested);
        Assert.True(Assert.Throws<RefusalException>(() => access.RequirePermission(Right.See)).IsUnauthenticated);
    }

    [Fact]
    public async Task Shows_health_details_only_to_authenticated_callers()
    {
        Assert.DoesNotContain("is the active scheduler", (await GetAsync("/health/ready")).Text);
        Assert.Contains("is the active scheduler", (await GetAsync("/health/ready", Bearer(validToken.Text))).Text);
    }

    [Fact]
    public async Task Rejects_a_route_that_declares_no_permission()
    {
        await using var scope = host.Services.CreateAsyncScope();
        var http = new DefaultHttpContext
        {
            RequestServices = scope.ServiceProvider,
            Request = { Headers = { Authorization = $"Bearer {validToken.Text}" } },
        };
        http.SetEndpoint(new RouteEndpoint(_ => Task.CompletedTask, RoutePatternFactory.Parse("/new"), 0, null, null));

        var refused = await Assert.ThrowsAsync<RefusalException>(() =>
            RouteGuard.AuthorizeAsync(http, _ => Task.CompletedTask)
        );

        Assert.Contains("declares no permission", refused.Message);
    }

    private static (string, string) Bearer(string token) => ("Authorization", $"Bearer {token}");

    private static (string, string) Basic(string token) =>
        ("Authorization", "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"ada:{token}")));

    private Task<BufferedResponse> GetAsync(string path, params (string Name, string Value)[] headers) =>
        host.SendAsync(HttpMethod.Get, path, content: null, request =>
        {
            foreach (var (name, value) in headers)
                request.Headers.TryAddWithoutValidation(name, value);
        });
}
