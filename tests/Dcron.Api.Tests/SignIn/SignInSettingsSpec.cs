namespace Dcron.Api.Tests.SignIn;

public sealed class SignInSettingsSpec : IDisposable
{
    private readonly TestConfigLoader loading = new TestConfigLoader()
        .WithConfig("single.conf")
        .WithFile(
            "oidc.conf",
            """
            dcron.auth.mode = required
            dcron.auth.oidc {
              issuer = "https://login.example.org"
              client-id = dcron
              client-secret = hunter22
              roles { "ada@example.org" = administrator, "Web Team" = [editor, "team=web shop"], "repo:a/b" = "operator team=web stage=test" }
            }
            """
        );

    [Fact]
    public void Accepts_any_group_name_and_does_not_print_the_client_secret()
    {
        var config = loading.Load();

        Assert.Equal(
            [
                "Web Team Editor team=web shop",
                "ada@example.org Administrator ",
                "repo:a/b Operator team=web,stage=test",
            ],
            config
                .SignIn.UserOidc!.RoleMap.Grants.Select(g => $"{g.Group} {g.Role} {string.Join(',', g.Labels)}")
                .Order(StringComparer.Ordinal)
        );
        Assert.DoesNotContain("hunter22", config.MaskedHocon, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("authentication is disabled", "mode=anonymous")]
    [InlineData("https URL", "oidc.issuer=http://login.example.org")]
    [InlineData("https URL", "oidc.issuer=https://login.example.org/.well-known/openid-configuration")]
    [InlineData("no effect without", "oidc.client-id=")]
    [InlineData("expected one of viewer", "oidc.roles.ops=root")]
    [InlineData("followed by labels", "oidc.roles.ops=editor team")]
    [InlineData("grants no roles", "oidc.machines.audience=api")]
    [InlineData("must differ", "oidc.machines.audience=dcron", "oidc.machines.max-lifetime=soon")]
    [InlineData("requires HTTPS", "certificates.authority=none.pem")]
    [InlineData("cannot be read", "certificates.authority=none.pem")]
    [InlineData("must begin with CN=", "certificates.authority=none.pem", "certificates.roles.ada=viewer")]
    public void Invalid_sign_in_settings_prevent_the_node_from_starting(string problem, params string[] settings) =>
        Assert.Contains(
            problem,
            string.Join('\n', loading.Set([.. settings.Select(one => "dcron.auth." + one)]).Problems()),
            StringComparison.Ordinal
        );

    public void Dispose() => loading.Dispose();
}
