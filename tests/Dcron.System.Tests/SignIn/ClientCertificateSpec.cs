using System.Security.Cryptography.X509Certificates;

namespace Dcron.SystemTests.SignIn;

[Collection(ClosedCluster.Name)]
public sealed class ClientCertificateSpec(ClosedCluster cluster)
{
    private const string EveSubject = "CN=eve, OU=web";

    [Fact]
    public async Task A_certificate_authenticates_API_and_UI_requests_but_not_cross_origin_ones()
    {
        using var person = cluster.CreateVisitor(cluster.UserAuthority.Issue(EveSubject));

        Assert.Equal("certificate eve operator team=web", await person.WhoAmIAsync());
        (await person.GetAsync("/me")).AssertStatus(200, "a client certificate");
        person.Origin = null;
        (await person.PostAsync("/api/jobs/web-shop/resume")).AssertStatus(200);
        // CORS allows localhost pages to call the Dkron API, but the certificate must not authenticate such a request.
        person.Origin = "http://localhost:3000";
        (await person.PostAsync("/v1/jobs/web-shop/toggle")).AssertStatus(401);
    }

    [Fact]
    public async Task An_invalid_certificate_is_rejected_with_a_reason_and_allows_token_sign_in()
    {
        (X509Certificate2, string)[] wrong =
        [
            (new CompanyCertificateAuthority().Issue(EveSubject), "issued by an untrusted CA"),
            (cluster.UserAuthority.Issue(EveSubject, days: -1), "expired at"),
            (cluster.UserAuthority.Issue(EveSubject, serial: 0x7a), "is revoked"),
            (cluster.UserAuthority.Issue(EveSubject, allowServerAuth: true), "reserved for nodes"),
            (cluster.UserAuthority.Issue("CN=\"eve, OU=web\""), "has no role in this cluster"),
        ];
        foreach (var (certificate, why) in wrong)
        {
            using var person = cluster.CreateVisitor(certificate);
            (await person.GetAsync("/api/whoami")).AssertStatus(401, why);
            (await person.GetAsync((await person.GetAsync("/")).Location)).AssertStatus(200, why);
            await person.SignInAsync(cluster.AdminToken);
            Assert.Equal("token admin administrator", await person.WhoAmIAsync());
        }
    }
}
