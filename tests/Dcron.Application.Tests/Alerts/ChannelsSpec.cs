using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Dcron.Application.Alerts.Channels;
using Dcron.Core.Alerts;
using Dcron.Core.Primitives;

namespace Dcron.Application.Tests.Alerts;

/// <summary>End-to-end tests from channel settings to the messages that a loopback server receives.</summary>
public sealed class ChannelsSpec : IDisposable
{
    private const string Output = "psql: \"vat_rate\" <b>fehlt</b> für ``` <!channel>\n.\n{{ .Id }}";
    private const string Link = "https://example.org/cron/executions/load.20261124T020000Z";

    private static readonly Alert Failed = new(AlertKind.Failed, "load", FakeClient.Now, "exit code 3")
    {
        Execution = "load.20261124T020000Z",
        Output = Output,
        Downstream = ["report"],
    };

    private readonly WebhookReceiver receiver = new();

    private string Body => Assert.Single(receiver.Received).TrimStart();

    public void Dispose() => receiver.Dispose();

    [Fact]
    public async Task A_webhook_receives_JSON_signed_together_with_its_timestamp()
    {
        await PostAsync("type = webhook, secret = hush, headers = [\"Authorization: Bearer x\"]");

        var alert = JsonNode.Parse(Body)!["alerts"]![0]!;
        var headers = receiver.Headers;
        Assert.Equal(
            ["failed", "load", "exit code 3", Output, Link],
            "kind job cause output link".Split(' ').Select(name => $"{alert[name]}")
        );
        var signature = HMACSHA256.HashData("hush"u8, Encoding.UTF8.GetBytes($"{headers["X-Dcron-Timestamp"]}.{Body}"));
        Assert.Equal("sha256=" + Convert.ToHexStringLower(signature), headers["X-Dcron-Signature"]);
        Assert.Equal(
            ("d1", "application/json", "Bearer x"),
            (headers["X-Dcron-Delivery"], headers["Content-Type"], headers["Authorization"])
        );
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(20, false)]
    public void A_message_includes_the_description_and_never_truncates_the_runbook_link(int maxFact, bool hasRunbook)
    {
        var alert = Failed with { Description = "Loads orders", Runbook = "https://wiki.example.org/load" };

        var text = new Notification(
            new AlertMessage(new Delivery("d1", "hook", "", FakeClient.Now), [alert]),
            "prod",
            null
        )
        {
            MaxFieldLength = maxFact,
        }.PlainTextBody;

        Assert.Contains("Description: Loads orders", text);
        Assert.Equal((hasRunbook, hasRunbook), (text.Contains("Runbook"), text.Contains(alert.Runbook)));
    }

    [Fact]
    public void A_webhook_body_keeps_its_members_and_their_order()
    {
        var message = new AlertMessage(
            new Delivery("d1", "hook", "", FakeClient.Now) { Title = "it's <größer>", Omitted = 2 },
            [Failed with { Output = "é" }]
        );

        Assert.Equal(
            """
            {"id":"d1","cluster":"prod","kind":"failed","title":"it's <größer>","alerts":[{"kind":"failed","was":[],"at":"2026-11-24T07:00:00Z",
            "title":"load failed","cause":"exit code 3","job":"load","node":null,"executionId":"load.20261124T020000Z","output":"é","downstream":["report"],
            "labels":{},"owner":{"name":"","email":""},"link":null}],"omitted":2}
            """.ReplaceLineEndings(""),
            Encoding.UTF8.GetString(JsonPayloads.RenderWebhook(new Notification(message, "prod", PublicUrl: null)))
        );
    }

    [Fact]
    public async Task Slack_messages_escape_mentions_in_job_output()
    {
        await PostAsync("type = slack");

        var text = $"{JsonNode.Parse(Body)!["text"]}";
        Assert.StartsWith($"*<{Link}|load failed>* (prod)\nCause: exit code 3", text);
        Assert.Contains("für ''' &lt;!channel&gt;", text);
    }

    [Fact]
    public async Task A_Teams_card_stays_within_the_size_limit_for_many_alerts()
    {
        await PostAsync(
            "type = teams",
            [
                .. Enumerable
                    .Range(0, 1000)
                    .Select(i => Failed with { Cause = $"code {i}", Output = new string('x', 1500) }),
            ]
        );

        var card = JsonNode.Parse(Body)!["attachments"]![0]!["content"]!;
        Assert.Equal(
            ("AdaptiveCard", "load failed (prod)"),
            ($"{card["type"]}", $"{card["body"]![0]!["inlines"]![0]!["text"]}")
        );
        Assert.Contains("And 994 more", Body);
        Assert.InRange(Body.Length, 1, 28_000);
    }

    [Fact]
    public async Task Template_values_are_escaped_for_the_content_type()
    {
        await PostAsync("""type = http, method = PUT, body = "[\"{{ .Action }} {{ .Output }}\"]" """);
        Assert.Equal("trigger " + Output, $"{JsonNode.Parse(Body)![0]}");

        receiver.Received.Clear();
        await PostAsync(
            """type = http, body = "t={{ .Title }}", headers = "content-type: application/x-www-form-urlencoded" """
        );
        Assert.Equal("t=load%20failed", Body);
    }

    [Theory]
    [InlineData(204, DeliveryState.Delivered)]
    [InlineData(302, DeliveryState.Failed)]
    [InlineData(404, DeliveryState.Failed)]
    [InlineData(429, DeliveryState.Sending)]
    [InlineData(503, DeliveryState.Sending)]
    public async Task The_HTTP_status_determines_whether_delivery_is_retried(int status, DeliveryState state)
    {
        receiver.StatusCodes.Enqueue(status);

        Assert.Equal(state, (await PostAsync("type = webhook")).State);
    }

    [Fact]
    public async Task Sends_mail_with_STARTTLS_and_a_password_or_reports_the_failure()
    {
        await using var server = new MailServer();
        (string Settings, DeliveryState State, string Says)[] rows =
        [
            ("", DeliveryState.Delivered, "accepted by the mail server, rejected for gone@example.org"),
            ("email.to = [\"gone@example.org\"]", DeliveryState.Failed, "550"),
            ("smtp.password = hush", DeliveryState.Sending, "SMTP authentication failed"),
            ("smtp.ca-file = \"\"", DeliveryState.Sending, "certificate is not trusted"),
            ("smtp.security = none", DeliveryState.Sending, "smtp.security"),
        ];
        foreach (var (settings, state, says) in rows)
        {
            var receipt = await SendAsync(
                [Failed],
                server.Settings,
                """dcron.alerts.email.to = ["gone@example.org", "ops@example.org"]""",
                $"dcron.alerts {{ {settings} }}"
            );
            Assert.Contains(says, receipt.Detail);
            Assert.Equal(state, receipt.State);
        }

        var mail = await server.WaitForMailAsync("ops@example.org", "Downstream: report");
        Assert.Equal(("[prod] load failed", "d1@example.org"), (mail.Subject, mail.MessageId));
        Assert.Contains("<b>fehlt</b> für", mail.TextBody);
        Assert.Contains("&lt;b&gt;fehlt", mail.HtmlBody);
        Assert.Contains($"href=\"{Link}\"", mail.HtmlBody);
    }

    private Task<DeliveryResult> PostAsync(string keys, Alert[]? alerts = null) =>
        SendAsync(alerts ?? [Failed], $"dcron.alerts.channels.c {{ url = \"{receiver.Address}hush\", {keys} }}");

    private static async Task<DeliveryResult> SendAsync(Alert[] alerts, params string[] files)
    {
        using var channel = new TestChannel(files);
        return await channel.SendAsync(alerts);
    }
}
