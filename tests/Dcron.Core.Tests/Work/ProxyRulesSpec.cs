using System.Net;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Work;

public sealed class ProxyRulesSpec
{
    [Theory]
    [InlineData("*", "api.example.org", true)]
    [InlineData("example.org", "example.org", true)]
    [InlineData("other, EXAMPLE.org", "api.example.org.", true)]
    [InlineData(".example.org", "example.org", true)]
    [InlineData("example.org", "bad-example.org", false)]
    [InlineData("10.0.0.0/8", "10.1.2.3", true)]
    [InlineData("10.1.0.1/16", "10.1.2.3", true)]
    [InlineData("10.0.0.0/8", "11.1.2.3", false)]
    [InlineData("2.3", "10.1.2.3", false)]
    [InlineData("10.1.2.3", "10.1.2.3", true)]
    [InlineData("fd00::/8", "[fd12::1]", true)]
    [InlineData("127.0.0.0/8", "localhost", false)]
    public void Matches_hosts_against_the_NO_PROXY_list_as_curl_does(string noProxy, string host, bool isDirect)
    {
        var rules = new ProxyRules(new WebProxy("http://ada:secret@proxy:3128"), noProxy);

        Assert.Equal(
            isDirect ? null : "proxy:3128",
            ProxyRules.GetProxyAddress(rules, new Uri($"http://{host}:8080/"))
        );
    }
}
