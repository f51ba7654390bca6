using System.Text.Json.Nodes;
using Dcron.Api.Dkron;
using Dcron.Api.Http;
using Dcron.Api.SignIn;
using Dcron.Core.Trust;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests.Dkron;

/// <summary>Checks that the <c>/v1</c> texts of JWT and client certificate errors stay as released.
/// <see cref="DkronWordingSpec"/> does the same for other errors.</summary>
public sealed class DkronSignInWordingSpec
{
    private const string NoRole = " Ask an administrator, who gives roles in roles.";

    private static readonly RoleMap Roles = new("roles", []);

    [Theory]
    [InlineData("""{"sub": ""}""", "The JWT does not say whose it is. Have the provider put the claim 'sub' into it.")]
    [InlineData(
        """{"aud": "other"}""",
        "The JWT is meant for somebody else. Ask the provider for one with the audience 'dcron'."
    )]
    [InlineData(
        """{"exp": null}""",
        "The JWT does not say how long it lasts. Have the provider put 'iat' and 'exp' into it."
    )]
    [InlineData(
        """{"exp": 3599}""",
        "The JWT expired at 1970-01-01T00:59:59Z; by this node's clock it is 1970-01-01T01:00:00Z. Ask the provider for a new one."
    )]
    [InlineData(
        """{"nbf": 4200}""",
        "The JWT begins at 1970-01-01T01:10:00Z; by this node's clock it is 1970-01-01T01:00:00Z. Set the clocks."
    )]
    [InlineData(
        """{"exp": 14400}""",
        "The JWT lasts 180 minutes. As it cannot be revoked, 120 are the most (dcron.auth.oidc.machines.max-lifetime). "
            + "Have the provider make shorter ones."
    )]
    [InlineData(
        """{"groups": ["guests"]}""",
        "'u1' has no role in this cluster: the claim 'groups' has guests." + NoRole
    )]
    [InlineData(
        "rotated",
        "The JWT is not signed by the provider of this cluster (dcron.auth.oidc.issuer). Ask that one for a new one."
    )]
    [InlineData(
        "cut",
        "The JWT cannot be read: it is cut, damaged or encrypted. Send the whole of one that is only signed."
    )]
    public async Task Keeps_the_released_message_for_an_invalid_JWT(string how, string released)
    {
        await using var scripted = new ScriptedProvider();
        await scripted.StartAsync();
        var claims = JsonNode.Parse(how[0] == '{' ? how : "{}")!.AsObject();
        claims.TryAdd("iat", 3600);
        claims.TryAdd("exp", 7200);
        var jwt = scripted.Sign(claims.ToJsonString(), "dcron");
        if (how == "rotated")
            scripted.RotateKey();
        using var provider = CreateProvider(scripted.Issuer);
        var settings = new JwtSettings("dcron", TimeSpan.FromHours(2), "groups", Roles);
        var http = new DefaultHttpContext
        {
            Request = { Headers = { Authorization = "Bearer " + (how == "cut" ? jwt[..80] : jwt) } },
        };

        var proof = await new JwtAuthenticator(
            settings,
            provider,
            new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddHours(1))
        ).AuthenticateAsync(http);

        Assert.Equal(released, DkronWording.ToReleasedWording(proof!.FailureReason!));
    }

    [Fact]
    public async Task Keeps_the_released_message_for_an_unusable_identity_provider()
    {
        await using var scripted = new ScriptedProvider();
        await scripted.StartAsync();
        var issuer = scripted.Issuer + "/realm";
        Assert.Equal(
            $"The provider at {issuer} calls itself '{scripted.Issuer}'. An administrator has to put that into dcron.auth.oidc.issuer.",
            await ProblemAsync()
        );

        scripted.KeysAvailable = Task.FromResult(false);
        Assert.Equal(
            $"This node cannot reach the provider {issuer}; its log tells why. Try again later, or use an API token.",
            await ProblemAsync()
        );

        async Task<string> ProblemAsync()
        {
            using var provider = CreateProvider(issuer);
            return DkronWording.ToReleasedWording(
                (await provider.GetUnavailableReasonAsync(TestContext.Current.CancellationToken))!
            );
        }
    }

    [Theory]
    [InlineData("foreign", "its certificate is of another authority (People)")]
    [InlineData("expired", "the certificate of eve expired at END, and this machine's clock says NOW")]
    [InlineData(
        "server",
        "a person's certificate must have the extended key usage clientAuth, and not serverAuth as that of a node has"
    )]
    public async Task Keeps_the_released_message_for_an_invalid_client_certificate(string how, string released)
    {
        var people = new CompanyCertificateAuthority();
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = (how == "foreign" ? new CompanyCertificateAuthority() : people).Issue(
            "CN=eve",
            days: how == "expired" ? -1 : 1,
            allowServerAuth: how == "server"
        );
        var settings = new ClientCertificateSettings([.. Pem.ReadCertificates(people.Chain)], [], Roles);
        var http = new DefaultHttpContext { Connection = { ClientCertificate = certificate } };

        var proof = await new CertificateAuthenticator(
            settings,
            new NodeOrigin(ApiSettings.Loopback),
            new FakeTimeProvider(now)
        ).AuthenticateAsync(http);

        released = released.Replace("END", $"{CertificateChains.ValidUntil(certificate):u}").Replace("NOW", $"{now:u}");
        Assert.Equal(
            $"The client 'eve' is not let in: {released}. Show another certificate, or a token.",
            DkronWording.ToReleasedWording(proof!.FailureReason!)
        );
    }

    private static OidcProvider CreateProvider(string issuer) =>
        new(new Uri(issuer), TimeProvider.System, NullLogger<OidcProvider>.Instance);
}
