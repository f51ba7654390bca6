using System.Net.Http.Json;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;
using OpenIddict.Abstractions;
using static OpenIddict.Abstractions.OpenIddictConstants;
using static OpenIddict.Server.AspNetCore.OpenIddictServerAspNetCoreDefaults;
using static OpenIddict.Server.OpenIddictServerEvents;

namespace Dcron.SystemTests.SignIn;

/// <summary>An OpenID Connect provider that requires PKCE and the client secret. Its clients and users are
/// hard-coded.</summary>
public sealed class OpenIddictServer(int port) : IAsyncDisposable
{
    public const string Client = "dcron";
    public const string Secret = "of-the-client";
    public const string Audience = "dcron-api";

    private static readonly Dictionary<string, string[]> Groups = new()
    {
        ["ada"] = ["staff", "cron-admins"],
        ["bo"] = ["staff", "/teams/web"],
        ["cy"] = ["guests"],
        ["di"] = [],
    };

    private WebApplication? app;

    /// <summary>Uses a host name, so that browsers treat the provider and the nodes as different sites.</summary>
    public string Issuer { get; } = $"http://localhost:{port}/";

    public RsaSecurityKey Key { get; } = new(RSA.Create(2048)) { KeyId = "first" };

    public async Task StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls(Issuer);
        builder.Logging.ClearProviders();
        builder.Services.AddOpenIddict().AddServer(Configure);
        app = builder.Build();
        app.MapGet("/authorize", Authorize);
        app.MapGet("/favicon.ico", Results.NoContent);
        await app.StartAsync();
    }

    /// <summary>Requests an access token with the client credentials flow.</summary>
    public async Task<string> AccessTokenAsync(string client)
    {
        using var http = new HttpClient();
        using var form = new FormUrlEncodedContent([
            new("grant_type", "client_credentials"),
            new("client_id", client),
            new("client_secret", Secret),
        ]);
        using var answer = await http.PostAsync(Issuer + "token", form);
        return (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("access_token").GetString()!;
    }

    public ValueTask DisposeAsync() => app?.DisposeAsync() ?? default;

    private void Configure(OpenIddictServerBuilder server)
    {
        server
            .EnableDegradedMode()
            .SetIssuer(Issuer)
            .SetAuthorizationEndpointUris("authorize")
            .SetTokenEndpointUris("token")
            .SetUserInfoEndpointUris("user");
        server
            .AllowAuthorizationCodeFlow()
            .RequireProofKeyForCodeExchange()
            .AllowClientCredentialsFlow()
            .RegisterScopes(Scopes.Profile, Scopes.Email);
        server
            .AddSigningKey(Key)
            .AddEncryptionKey(new SymmetricSecurityKey(RandomNumberGenerator.GetBytes(32)))
            .DisableAccessTokenEncryption();
        server.UseAspNetCore().EnableAuthorizationEndpointPassthrough().DisableTransportSecurityRequirement();
        On<ValidateAuthorizationRequestContext>(asked =>
        {
            if (asked.ClientId != Client || !asked.RedirectUri!.EndsWith("/sign-in/callback", StringComparison.Ordinal))
                asked.Reject(Errors.InvalidClient);
        });
        On<ValidateTokenRequestContext>(asked =>
        {
            if (asked.Request.ClientSecret != Secret)
                asked.Reject(Errors.InvalidClient);
        });
        On<HandleTokenRequestContext>(asked =>
        {
            if (asked.Request.IsClientCredentialsGrantType())
                asked.SignIn(CreatePrincipal(asked.Request.ClientId!).SetResources(Audience));
        });
        On<HandleUserInfoRequestContext>(asked =>
        {
            if (asked.Subject == "id-di")
                asked.Claims["groups"] = "staff";
        });

        void On<T>(Action<T> act)
            where T : BaseContext =>
            server.AddEventHandler<T>(handler =>
                handler
                    .SetOrder(int.MaxValue)
                    .UseInlineHandler(asked =>
                    {
                        act(asked);
                        return default;
                    })
            );
    }

    private static IResult Authorize(HttpContext http, string? person)
    {
        if (person is null)
            return Results.Content(
                string.Join(
                    ' ',
                    Groups.Keys.Select(one => $"<a href='{http.Request.QueryString}&person={one}'>{one}</a>")
                ),
                "text/html"
            );
        if (!Groups.TryGetValue(person, out var groups))
            return Results.Forbid(authenticationSchemes: [AuthenticationScheme]);
        var known = CreatePrincipal("id-" + person)
            .SetClaim(Claims.PreferredUsername, person)
            .SetClaims("groups", [.. groups]);
        known
            .SetScopes(http.GetOpenIddictServerRequest()!.GetScopes())
            .SetDestinations(_ => [Destinations.IdentityToken]);
        return Results.SignIn(known, authenticationScheme: AuthenticationScheme);
    }

    private static ClaimsPrincipal CreatePrincipal(string subject) =>
        new(new ClaimsIdentity([new Claim(Claims.Subject, subject)], "test"));
}
