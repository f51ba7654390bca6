using System.Net;
using System.Text;
using Dcron.Application.Alerts.Channels;
using Dcron.Core.Alerts;
using static Dcron.Fixtures.TestChannel;

namespace Dcron.Application.Tests.Alerts;

public sealed class MailDeliverySpec : IDisposable
{
    private const string DeferredRecipient = "Late <late@example.org>";

    private readonly ScriptedServer smtp = new(),
        issuer = new();

    private string OAuthSettings =>
        $$"""smtp { user = u, oauth { token-url = "http://127.0.0.1:{{issuer.Port}}/", client-id = c, client-secret = hush, scope = s } }""";

    public void Dispose()
    {
        smtp.Dispose();
        issuer.Dispose();
    }

    [Theory]
    [InlineData("ops", DeliveryState.Delivered, DeferredRecipient)]
    [InlineData("gone", DeliveryState.Sending, "")]
    public async Task A_deferred_recipient_does_not_block_the_others(string other, DeliveryState state, string deferred)
    {
        smtp.ServeSmtp(line =>
            line.Contains("<late@") ? "450 4.1.2 Domain not found"
            : line.Contains("<gone@") ? "550 unknown"
            : null
        );
        using var channel = CreateChannel($"email.to = [\"{DeferredRecipient}\", \"{other}@example.org\"]");

        var receipt = await channel.SendAsync(Failed);

        Assert.Equal((state, deferred), (receipt.State, string.Concat(receipt.DeferredRecipients)));
        Assert.Contains("deferred for late@example.org (450 4.1.2 Domain not found)", receipt.Detail);
    }

    [Theory]
    [InlineData("email.to += \"jörg@example.org\"", DeliveryState.Delivered, 2, "accepted by the mail server")]
    [InlineData("email.to += \"ops@bücher.example\"", DeliveryState.Delivered, 2, "accepted by the mail server")]
    [InlineData("email.to += \"pasted\u200b@example.org\"", DeliveryState.Delivered, 1, "skipped 1 invalid address")]
    [InlineData(
        "email.to = [\"a\u200b@example.org\", \"b\u200b@example.org\"]",
        DeliveryState.Failed,
        0,
        "skipped 2 invalid addresses"
    )]
    [InlineData("smtp.from = \"d\u200b@example.org\"", DeliveryState.Sending, 0, "check dcron.alerts.smtp.from")]
    public async Task A_malformed_international_address_is_reported_and_blocks_no_other_recipient(
        string setting,
        DeliveryState state,
        int recipients,
        string detail
    )
    {
        smtp.ServeSmtp(line =>
            line.StartsWith("EHLO", StringComparison.Ordinal) ? "250-test\r\n250-8BITMIME\r\n250 SMTPUTF8" : null
        );
        using var channel = CreateChannel(setting);

        var receipt = await channel.SendAsync(Failed);

        Assert.Contains(detail, receipt.Detail);
        Assert.Equal(state, receipt.State);
        Assert.Equal(recipients, smtp.Received.Count(line => line.StartsWith("RCPT", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("jörg@example.org", "250 test", "To: ops@example.org", "rejected for jörg@example.org (553 no)")]
    [InlineData("ops@bücher.example", "250 test", "To: ops@xn--bcher-kva.example, ops@example.org", "accepted")]
    [InlineData("a\u200b@example.org", "250 SMTPUTF8", "To: ops@example.org", "skipped 1 invalid address")]
    public async Task An_international_address_does_not_make_a_strict_server_refuse_the_email(
        string address,
        string extension,
        string header,
        string detail
    )
    {
        smtp.ServeSmtp(line =>
            line.StartsWith("EHLO", StringComparison.Ordinal) ? $"250-test\r\n250-8BITMIME\r\n{extension}"
            : !Ascii.IsValid(line) ? "553 no"
            : line == "." && !Ascii.IsValid(string.Concat(smtp.MailLines)) ? "554 8-bit data"
            : null
        );
        using var channel = CreateChannel($"email.to = [\"{address}\", \"ops@example.org\"]");

        var receipt = await channel.SendAsync(Failed);

        Assert.Contains(detail, receipt.Detail);
        Assert.Equal(DeliveryState.Delivered, receipt.State);
        Assert.Contains(header, smtp.MailLines);
    }

    [Theory]
    [InlineData("534 5.7.9 Application-specific password required")]
    [InlineData("535 5.7.139 SmtpClientAuthentication is disabled")]
    [InlineData("550 5.7.30 Basic authentication is not supported")]
    public async Task A_refused_login_shows_the_reply_without_credentials(string reply)
    {
        smtp.ServeSmtp(line => line.StartsWith("AUTH", StringComparison.Ordinal) ? $"{reply}: {line} hush" : null);
        using var channel = CreateChannel("smtp { user = u, password = hush }");

        Assert.Equal(
            $"SMTP authentication failed: {reply}: AUTH PLAIN *** ***",
            (await channel.SendAsync(Failed)).Detail
        );
    }

    [Theory]
    [InlineData(".", 599, "accepted by the mail server")]
    [InlineData(".", 600, "did not confirm the message within 10 minutes")]
    [InlineData("RCPT", 30, "did not accept the message within 30 s")]
    public async Task Only_the_final_SMTP_confirmation_has_a_ten_minute_timeout(
        string command,
        int seconds,
        string detail
    )
    {
        TestChannel? current = null;
        smtp.ServeSmtp(line =>
        {
            if (!line.StartsWith(command, StringComparison.Ordinal))
                return null;
            current!.Clock.Advance(TimeSpan.FromSeconds(seconds));
            return seconds == 599 ? null : "";
        });
        using var channel = current = CreateChannel("");

        Assert.Contains(detail, (await channel.SendAsync(Failed)).Detail);
    }

    [Theory]
    [InlineData("", "vm", "::ffff:10.0.0.1", "[10.0.0.1]")]
    [InlineData("", "localhost.localdomain", "fe80::1%2", "[IPv6:fe80::1]")]
    [InlineData("", "vm.example.org", "10.0.0.1", "vm.example.org")]
    [InlineData("10.0.0.2", "vm.example.org", "10.0.0.1", "[10.0.0.2]")]
    public void EHLO_uses_a_fully_qualified_name_or_an_address_literal(
        string configured,
        string host,
        string local,
        string expected
    ) => Assert.Equal(expected, MailSender.GetHeloName(configured, host, IPAddress.Parse(local)));

    [Fact]
    public async Task An_OAuth_token_is_cached_until_it_expires_or_is_refused()
    {
        var refuse = false;
        issuer.ServeHttp(_ =>
            ("200 OK", $$"""{"access_token": "hush{{issuer.Received.Count}}", "expires_in": 3600}""")
        );
        smtp.ServeSmtp(line =>
            refuse && line.StartsWith("AUTH", StringComparison.Ordinal)
                ? $"535 5.7.3 Refused hush{issuer.Received.Count}"
                : null
        );
        using var channel = CreateChannel(OAuthSettings);

        Assert.Equal(DeliveryState.Delivered, (await channel.SendAsync(Failed)).State);
        await channel.SendAsync(Failed);
        channel.Clock.Advance(TimeSpan.FromMinutes(59));
        refuse = true;
        Assert.Equal("SMTP authentication failed: 535 5.7.3 Refused ***", (await channel.SendAsync(Failed)).Detail);
        await channel.SendAsync(Failed);

        Assert.Equal("grant_type=client_credentials&client_id=c&client_secret=hush&scope=s", issuer.Received.First());
        Assert.Equal(
            "1123".Select(n =>
                "AUTH XOAUTH2 "
                + Convert.ToBase64String(Encoding.ASCII.GetBytes($"user=u\u0001auth=Bearer hush{n}\u0001\u0001"))
            ),
            smtp.Received.Where(line => line.StartsWith("AUTH", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task A_refused_OAuth_client_shows_only_error_codes_and_its_secret_is_not_printed()
    {
        issuer.ServeHttp(_ =>
            ("401 No", """{"error": "invalid_client", "error_description": "hush", "error_codes": [7000215]}""")
        );
        smtp.ServeSmtp(_ => null);
        using var channel = CreateChannel(OAuthSettings);
        using var loading = new TestConfigLoader()
            .WithConfig("single.conf")
            .WithFile("a.conf", $"dcron.alerts {{ {OAuthSettings} }}");

        Assert.Contains("HTTP 401 invalid_client (AADSTS7000215)", (await channel.SendAsync(Failed)).Detail);
        Assert.DoesNotContain("hush", loading.Load().MaskedHocon);
    }

    private TestChannel CreateChannel(string keys) =>
        new(
            $$"""dcron.alerts { smtp { host = "127.0.0.1", port = {{smtp.Port}}, security = none, from = "d@example.org" }, email.to = ["ops@example.org"] }""",
            $"dcron.alerts {{ {keys} }}"
        );
}
