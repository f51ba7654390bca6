using System.Collections;
using Dcron.Node;

namespace Dcron.Application.Tests.Alerts;

/// <summary>These tests only read the alert settings. They send no notifications.</summary>
public sealed class AlertSettingsSpec : IDisposable
{
    private readonly TestConfigLoader loading = new TestConfigLoader().WithConfig("single.conf");

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Loads_the_documented_examples_without_printing_their_secrets()
    {
        string[] pages = ["docs/guides/notification-channels.md", "docs/guides/alerts.md"];
        foreach (
            var (i, block) in pages
                .SelectMany(page => Page.Load(page).Blocks)
                .Where(block => block.Language == "hocon")
                .Index()
        )
            loading.WithFile($"{i}.conf", block.Text);

        var config = loading.Load();

        Assert.Equal(
            ["webhook", "slack", "email", "billing", "pager", "morning"],
            config.Alerts.Policy.Channels.Select(channel => channel.Name)
        );
        Assert.Equal(
            "all alerts; with team=billing; quiet hours 22:00-07:00 Europe/Berlin",
            config.Alerts.Policy.FindChannel("billing")!.DescribeFilters()
        );
        Assert.DoesNotContain("SECRET", config.MaskedHocon, StringComparison.Ordinal);
    }

    [Fact]
    public void Reports_every_invalid_setting_without_revealing_secrets()
    {
        var problems = loading
            .WithFile(
                "a.conf",
                """
                dcron.alerts {
                  webhook.secret = hush
                  slack.url = "example.org/hush"
                  teams.url = ["hush"]
                  heartbeat.every = 0
                  channels.a { type = pigeon }
                  channels.b { type = email, to = [ops], kinds = [faild], labels = [team], quiet-hours = "22-7", timezone = Mars, lables = [] }
                  channels.c { type = http, url = "https://example.org/hush", headers = [hush], body = "{{ .Titel hush", jobs = [Big], per-hour = 0 }
                  letters.b { at = "07:00" }
                  letters.d { at = "@manually", to = [owner], window = soon }
                }
                """
            )
            .Problems();

        string[] keys =
        [
            "webhook.url",
            "slack.url",
            "teams.url",
            "heartbeat.every",
            "channels.a.type",
            "smtp.host",
            "smtp.from",
            "letters.b",
            .. "to kinds labels quiet-hours timezone lables".Split(' ').Select(key => "channels.b." + key),
            .. "headers body jobs per-hour".Split(' ').Select(key => "channels.c." + key),
            "letters.d.at",
            "letters.d.to",
            "letters.d.window",
        ];
        Assert.Equal(
            keys.Order(),
            problems.Select(line => line.Split(':')[0]["dcron.alerts.".Length..]).Distinct().Order()
        );
        Assert.DoesNotContain(problems, line => line.Contains("hush"));
    }

    [Theory]
    [InlineData("", "", 0)]
    [InlineData("repeat = 4h", "", 240)]
    [InlineData("repeat = 4h", "repeat = 1m", 1)]
    [InlineData("repeat = 4h", "repeat = off", 0)]
    [InlineData("", "repeat = 90 minutes", 90)]
    public void A_channel_sends_reminders_at_its_own_interval_or_the_default(string all, string own, int minutes)
    {
        loading.WithFile(
            "a.conf",
            $"dcron.alerts {{ {all}\n channels.a {{ type = slack, url = \"https://example.org\"\n {own} }} }}"
        );

        Assert.Equal(TimeSpan.FromMinutes(minutes), loading.Load().Alerts.Policy.FindChannel("a")!.ReminderInterval);
    }

    [Theory]
    [InlineData("", "Europe/Berlin")]
    [InlineData("timezone = Asia/Tokyo", "Asia/Tokyo")]
    public void An_email_shows_times_in_its_channels_zone_or_the_default(string own, string zone)
    {
        loading.WithFile(
            "a.conf",
            $$"""
            dcron.alerts.timezone = Europe/Berlin
            dcron.alerts.smtp { host = "127.0.0.1", from = "dcron@example.org" }
            dcron.alerts.channels.a { type = email, to = ["ops@example.org"]
              {{own}} }
            """
        );

        Assert.Equal(zone, loading.Load().Alerts.TimeZonesByChannel["a"].Id);
    }

    [Theory]
    [InlineData("repeat", "59s")]
    [InlineData("repeat", "on")]
    [InlineData("channels.a.repeat", "8d")]
    [InlineData("channels.a.repeat", "9999999d")]
    [InlineData("channels.a.repeat", "99999999999d")]
    public void Refuses_a_reminder_interval_outside_its_range(string key, string value)
    {
        loading.WithFile(
            "a.conf",
            $"dcron.alerts {{ channels.a {{ type = slack, url = \"https://example.org\" }}\n {key} = {value} }}"
        );

        Assert.Matches($"^dcron.alerts.{key}: .*from 1m to 7d, or off", Assert.Single(loading.Problems()));
    }

    [Fact]
    public async Task Accepts_the_Dkron_webhook_command_line_options()
    {
        string[] args =
        [
            "--webhook-url",
            "https://example.org/end",
            "--webhook-payload",
            "key\n{{ .JobName }}\n{{ .Success }}",
            "--webhook-headers",
            "X-A: b, \"c\"",
            "--pre-webhook-endpoint=https://example.org/start",
            "--pre-webhook-payload",
            "{\"job\": \"{{ .JobName }}\"}",
        ];

        var (before, after) = loading
            .Set((await NodeCommandLine.RunAsync(args, new Hashtable(), new(), TimeProvider.System)).SettingOverrides)
            .Load()
            .Webhooks;

        Assert.Equal(
            ("/start", "{\"job\": \"JobName\"}"),
            (before!.Url.AbsolutePath, before.PayloadTemplate.Render(name => name))
        );
        Assert.Equal(
            ("/end", "key\nJobName\nSuccess"),
            (after!.Url.AbsolutePath, after.PayloadTemplate.Render(name => name))
        );
        Assert.Equal(("X-A", "b, \"c\""), Assert.Single(after.Headers));
    }
}
