using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Application.Tests.Access;

public sealed class AccessSettingsSpec
{
    [Theory]
    [InlineData("auto", false, false, 0)]
    [InlineData("auto", true, true, 0)]
    [InlineData("required", false, true, 0)]
    [InlineData("anonymous", true, false, 1)]
    public void A_certificate_enables_authentication_and_disabling_it_causes_a_warning(
        string mode,
        bool secured,
        bool required,
        int warningCount
    )
    {
        var settings = new Settings();
        var warnings = new List<string>();
        settings.Set("dcron.auth.mode", mode, "the test");

        Assert.Equal(
            (required, warningCount),
            (
                AccessSettingsReader.Read(new SettingsReader(settings), secured, warnings).IsAuthenticationRequired,
                warnings.Count
            )
        );
    }

    [Fact]
    public void Rejects_an_unknown_mode_and_a_proxy_given_by_host_name()
    {
        using var loading = new TestConfigLoader();

        var problems = loading
            .Set("dcron.auth.mode=off", "dcron.http.proxies=[\"::1\", \"10.0.0.0/8\", \"nginx\"]")
            .Problems();

        Assert.Collection(
            problems,
            mode => Assert.Contains("anonymous", mode),
            proxy => Assert.Contains("see entry 3", proxy)
        );
    }
}
