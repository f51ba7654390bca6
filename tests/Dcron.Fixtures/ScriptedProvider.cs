using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Dcron.Fixtures;

/// <summary>A loopback OpenID Connect provider that imitates hosted providers. Tests set its tokens, keys and user
/// info.</summary>
internal sealed class ScriptedProvider : IAsyncDisposable
{
    private readonly WebApplication app;
    private readonly ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private int keyNumber,
        keyRequests,
        userInfoRequests;

    public ScriptedProvider()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        app = builder.Build();
        app.Run(HandleRequestAsync);
    }

    public string Issuer => app.Urls.First();

    public string IdToken { get; set; } = "";

    public string AccessToken { get; set; } = "opaque";

    /// <summary>The response of the user info endpoint. Null makes the endpoint return 401.</summary>
    public string? UserInfo { get; set; }

    /// <summary>Key requests wait for this task, and fail if its result is false.</summary>
    public Task<bool> KeysAvailable { get; set; } = Task.FromResult(true);

    public int KeyRequests => Volatile.Read(ref keyRequests);

    public int UserInfoRequests => Volatile.Read(ref userInfoRequests);

    public Task StartAsync() => app.StartAsync();

    /// <summary>Replaces the signing key immediately, and stops publishing the old one.</summary>
    public void RotateKey()
    {
        key.GenerateKey(ECCurve.NamedCurves.nistP256);
        keyNumber++;
    }

    /// <param name="claims">A JSON object, whose members replace the defaults; null removes one.</param>
    public string Sign(string claims, string audience, string? nonce = null)
    {
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var all = new JsonObject
        {
            ["iss"] = Issuer,
            ["aud"] = audience,
            ["sub"] = "u1",
            ["iat"] = now,
            ["exp"] = now + (90 * 60),
        };
        if (nonce is not null)
            all["nonce"] = nonce;
        foreach (var (name, value) in JsonNode.Parse(claims)!.AsObject())
            if (value is null)
                all.Remove(name);
            else
                all[name] = value.DeepClone();
        var signing = new ECDsaSecurityKey(key)
        {
            KeyId = $"k{keyNumber}",
            CryptoProviderFactory = new() { CacheSignatureProviders = false },
        };
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
            all.ToJsonString(),
            new SigningCredentials(signing, "ES256")
        );
    }

    public async ValueTask DisposeAsync()
    {
        await app.DisposeAsync();
        key.Dispose();
    }

    private async Task HandleRequestAsync(HttpContext http)
    {
        var answer = http.Request.Path.Value switch
        {
            "/keys" => await KeysAsync(http.RequestAborted),
            "/token" => JsonSerializer.Serialize(
                new
                {
                    token_type = "Bearer",
                    access_token = AccessToken,
                    id_token = IdToken,
                }
            ),
            "/user" => CountedUserInfo(),
            _ => JsonSerializer.Serialize(
                new
                {
                    issuer = Issuer,
                    authorization_endpoint = $"{Issuer}/authorize",
                    token_endpoint = $"{Issuer}/token",
                    userinfo_endpoint = $"{Issuer}/user",
                    jwks_uri = $"{Issuer}/keys",
                }
            ),
        };
        http.Response.StatusCode = answer is null ? 401 : 200;
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(answer ?? "", http.RequestAborted);
    }

    private string? CountedUserInfo()
    {
        Interlocked.Increment(ref userInfoRequests);
        return UserInfo;
    }

    private async Task<string?> KeysAsync(CancellationToken cancel)
    {
        Interlocked.Increment(ref keyRequests);
        if (!await KeysAvailable.WaitAsync(cancel))
            return null;
        var point = key.ExportParameters(includePrivateParameters: false).Q;
        var x = Base64UrlEncoder.Encode(point.X);
        var y = Base64UrlEncoder.Encode(point.Y);
        return JsonSerializer.Serialize(
            new
            {
                keys = new[]
                {
                    new
                    {
                        kty = "EC",
                        use = "sig",
                        crv = "P-256",
                        kid = $"k{keyNumber}",
                        x,
                        y,
                    },
                },
            }
        );
    }
}
