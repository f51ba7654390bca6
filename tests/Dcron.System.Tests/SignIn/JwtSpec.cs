using System.Text.Json.Nodes;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Dcron.SystemTests.SignIn;

[Collection(ClosedCluster.Name)]
public sealed class JwtSpec(ClosedCluster cluster)
{
    private static readonly JsonWebTokenHandler Jwts = new() { SetDefaultTimesOnTokenCreation = false };

    [Fact]
    public async Task A_client_credentials_token_grants_the_role_and_labels_of_its_OAuth_client()
    {
        using var machine = cluster.CreateVisitor(bearer: await cluster.Provider.AccessTokenAsync("pipeline"));

        Assert.Equal("machine pipeline operator team=web", await machine.WhoAmIAsync(cluster.SecondUrl));
        (await machine.PostAsync("/api/jobs/web-shop/resume")).AssertStatus(200);
        (await machine.PostAsync("/api/jobs/db-payroll/resume")).AssertStatus(404);
    }

    [Theory]
    [InlineData("aud", OpenIddictServer.Client, "wrong audience")]
    [InlineData("aud", null, "wrong audience")]
    [InlineData("iss", "https://other.example/", "has the issuer 'https://other.example/'")]
    [InlineData("sub", "cron-admins", "has no role in this cluster")]
    [InlineData("sub", null, "has no subject")]
    [InlineData("exp", null, "has no lifetime")]
    [InlineData("exp", -1, "expired at")]
    [InlineData("exp", 86_400, "the limit is 120 minutes")]
    [InlineData("nbf", 86_400, "clock skew")]
    public async Task A_token_with_an_invalid_claim_is_rejected(string claim, object? value, string why)
    {
        var claims = ValidClaims();
        claims[claim] = value is int seconds ? (long)claims["iat"]! + seconds : (JsonNode?)(string?)value;
        if (value is null)
            claims.Remove(claim);

        await AssertRejectedAsync(Sign(claims), why);
    }

    [Fact]
    public async Task A_lifetime_of_90_minutes_as_Entra_ID_issues_is_accepted_by_default()
    {
        var claims = ValidClaims();
        claims["exp"] = (long)claims["iat"]! + (90 * 60);
        using var machine = cluster.CreateVisitor(bearer: Sign(claims));

        Assert.Equal("machine pipeline operator team=web", await machine.WhoAmIAsync());
    }

    [Fact]
    public async Task A_token_not_signed_by_the_provider_is_rejected()
    {
        var publicAsSecret = new SymmetricSecurityKey(cluster.Provider.Key.Rsa.ExportSubjectPublicKeyInfo())
        {
            KeyId = cluster.Provider.Key.KeyId,
        };
        var unsigned = Jwts.CreateToken(ValidClaims().ToJsonString());
        var parts = Sign([]).Split('.');

        await AssertRejectedAsync(unsigned, "not signed by this cluster");
        await AssertRejectedAsync($"{parts[0]}.{unsigned.Split('.')[1]}.{parts[2]}", "not signed by this cluster");
        await AssertRejectedAsync(
            Jwts.CreateToken(ValidClaims().ToJsonString(), new SigningCredentials(publicAsSecret, "HS256")),
            "not signed by this cluster"
        );
        await AssertRejectedAsync(Sign(ValidClaims())[..80], "cannot be read");
    }

    private async Task AssertRejectedAsync(string jwt, string why)
    {
        using var machine = cluster.CreateVisitor(bearer: jwt);
        (await machine.GetAsync("/api/whoami")).AssertStatus(401, why);
    }

    private string Sign(JsonObject claims) =>
        Jwts.CreateToken(claims.ToJsonString(), new SigningCredentials(cluster.Provider.Key, "RS256"));

    private JsonObject ValidClaims()
    {
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        return new()
        {
            ["iss"] = cluster.Provider.Issuer,
            ["aud"] = OpenIddictServer.Audience,
            ["sub"] = "pipeline",
            ["iat"] = now,
            ["exp"] = now + 600,
        };
    }
}
