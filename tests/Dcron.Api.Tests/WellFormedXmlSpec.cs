using System.Xml.Linq;
using Dcron.Application.Webhooks;

namespace Dcron.Api.Tests;

public sealed class WellFormedXmlSpec : ApiSpec
{
    [Theory]
    [InlineData(0xFFFE)]
    [InlineData(0xFFFF)]
    public async Task A_badge_replaces_characters_that_are_invalid_in_XML(int character)
    {
        var badge = await Host.Http.GetStringAsync(
            "/api/badge?label=" + Uri.EscapeDataString($"team=a{(char)character}")
        );

        Assert.Contains("team=a\uFFFD", XDocument.Parse(badge).Root!.Value);
    }

    [Theory]
    [InlineData(0xFFFE)]
    [InlineData(0xD800)]
    [InlineData(0x1B)]
    [InlineData(0)]
    public void A_template_replaces_characters_that_are_invalid_in_XML(int character)
    {
        var body = DkronTemplate.Parse("<a>{{ .Output }}</a>").Render(_ => $"<é\U0001F600{(char)character}", "html");

        Assert.Equal("<é\U0001F600\uFFFD", XDocument.Parse(body).Root!.Value);
    }
}
