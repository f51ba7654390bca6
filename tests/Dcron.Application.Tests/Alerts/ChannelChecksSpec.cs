using Dcron.Application.Alerts.Managed;
using Dcron.Application.Health;
using Dcron.Core.Findings;

namespace Dcron.Application.Tests.Alerts;

public sealed class ChannelChecksSpec
{
    [Theory]
    [InlineData("letter", ChannelStatus.Ok, Severity.Advice, "there is no notification channel")]
    [InlineData("slack", ChannelStatus.Ok, Severity.Ok, "1 notification channel")]
    [InlineData("slack", ChannelStatus.Failing, Severity.Warning, "a is failing, because of HTTP 404")]
    [InlineData("slack", ChannelStatus.Broken, Severity.Warning, "a cannot send: ")]
    public void Reports_a_finding_for_a_channel_that_cannot_send_notifications(
        string type,
        ChannelStatus status,
        Severity severity,
        string cause
    )
    {
        var finding = Assert.Single(
            JobChecks.CheckChannels([new ChannelInfo("a", type, "", null, status, "of HTTP 404")])
        );

        Assert.Equal(severity, finding.Severity);
        Assert.StartsWith(cause, finding.Cause, StringComparison.Ordinal);
    }
}
