using System.Text;
using Dcron.Core.Alerts;
using static Dcron.Fixtures.TestChannel;

namespace Dcron.Application.Tests.Alerts;

public sealed class HttpDeliverySpec : IDisposable
{
    private readonly ScriptedServer server = new();

    public void Dispose() => server.Dispose();

    [Theory]
    [InlineData("30", 30)]
    [InlineData("Tue, 24 Nov 2026 07:02:00 GMT", 120)]
    [InlineData("soon", null)]
    public async Task Parses_Retry_After_as_seconds_or_as_a_date(string header, int? seconds)
    {
        server.ServeHttp(_ => ($"429 Slow\r\nRetry-After: {header}", ""));

        Assert.Equal(seconds, (int?)(await SendAsync("type = webhook", Failed)).RetryAfter?.TotalSeconds);
    }

    [Theory]
    [InlineData("channel_is_archived", "rejected with HTTP 410 channel_is_archived")]
    [InlineData("hush_hush", "rejected with HTTP 410; check")]
    public async Task Shows_the_Slack_error_code_but_not_an_echoed_secret(string body, string detail)
    {
        server.ServeHttp(_ => ("410 Gone", body));

        Assert.StartsWith(detail, (await SendAsync("type = slack", Failed)).Detail);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(413)]
    public async Task A_rejected_body_is_sent_once_more_without_output(int status)
    {
        server.ServeHttp(body => (body.Contains("disk full") ? $"{status} No" : "200 OK", ""));

        Assert.Equal(
            $"HTTP 200 (sent without output after HTTP {status})",
            (await SendAsync("type = webhook", Failed)).Detail
        );
        Assert.Equal(2, server.Received.Count);
    }

    [Theory]
    [InlineData("type = teams", 20_000, "語END")]
    [InlineData("type = slack", 4000, "語END")]
    [InlineData("type = http, body = \"{{ .Text }}\", max-size = 2kB", 2000, "code 5")]
    [InlineData("type = webhook, max-size = 1000", 1000, "\"omitted\":3")]
    public async Task Truncates_a_request_body_to_the_channels_size_limit(string keys, int limit, string kept)
    {
        server.ServeHttp(_ => ("200 OK", ""));

        await SendAsync(keys, [.. Failures(6).Select(alert => alert with { Output = new string('語', 1497) + "END" })]);

        Assert.InRange(Encoding.UTF8.GetByteCount(Assert.Single(server.Received)), 1, limit);
        Assert.Contains(kept, server.Received.Single());
    }

    [Fact]
    public async Task Truncation_keeps_the_highest_impact_alert_and_times_use_the_channel_zone()
    {
        server.ServeHttp(_ => ("200 OK", ""));

        await SendAsync(
            "type = slack, timezone = Europe/Berlin",
            [.. Failures(7), Failed with { Downstream = ["report"] }]
        );

        Assert.Contains(@"Time: Tue 24 Nov 08:00:00 Europe/Berlin\nDownstream: report", server.Received.Single());
        Assert.Contains("failed: job5, job6", server.Received.Single());
    }

    private async Task<DeliveryResult> SendAsync(string keys, params Alert[] alerts)
    {
        using var channel = new TestChannel(
            $"dcron.alerts.channels.c {{ url = \"http://127.0.0.1:{server.Port}/hush_hush\", {keys} }}"
        );
        return await channel.SendAsync(alerts);
    }
}
