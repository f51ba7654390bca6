using System.Security.Cryptography.X509Certificates;

namespace Dcron.SystemTests.SignIn;

[Collection(ClosedCluster.Name)]
public sealed class ClientCertificateSpec(ClosedCluster cluster)
{
    private const string Eve = "CN=eve, OU=web";

    [Fact]
    public async Task A_certificate_authenticates_API_and_UI_requests_but_not_cross_origin_ones()
    {
        using var person = cluster.Visitor(cluster.People.Issue(Eve));

        Assert.Equal("certificate eve operator team=web", await person.WhoAsync());
        (await person.GetAsync("/me")).Is(200, "a client certificate");
        person.Origin = null;
        (await person.PostAsync("/api/jobs/web-shop/resume")).Is(200);
        // CORS allows localhost pages to call the Dkron API.
        person.Origin = "http://localhost:3000";
        (await person.PostAsync("/v1/jobs/web-shop/toggle")).Is(401);
    }

    [Fact]
    public async Task An_invalid_certificate_is_rejected_with_a_reason_and_allows_token_sign_in()
    {
        (X509Certificate2, string)[] wrong =
        [
            (new PeopleAuthority().Issue(Eve), "issued by an untrusted CA"),
            (cluster.People.Issue(Eve, days: -1), "expired at"),
            (cluster.People.Issue(Eve, serial: 0x7a), "is revoked"),
            (cluster.People.Issue(Eve, serves: true), "reserved for nodes"),
            (cluster.People.Issue("CN=\"eve, OU=web\""), "has no role in this cluster"),
        ];
        foreach (var (certificate, why) in wrong)
        {
            using var person = cluster.Visitor(certificate);
            (await person.GetAsync("/api/whoami")).Is(401, why);
            (await person.GetAsync((await person.GetAsync("/")).Location)).Is(200, why);
            await person.SignInAsync(cluster.AdminToken);
            Assert.Equal("token admin administrator", await person.WhoAsync());
        }
    }
}
