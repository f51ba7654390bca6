using Dcron.Application.Alerts;
using Dcron.Core.Channels;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Api.Tests;

/// <summary>These tests send no notifications. Every credential contains "hush", which must not appear in any
/// response.</summary>
public sealed class ChannelsApiSpec : ApiSpec
{
    private const string Url = "https://a.example.org/hush";
    private const string Mail = """
        {"type": "email", "to": ["a@example.org"], "smtp": {"host": "a.example.org", "from": "d@example.org", "user": "hush-u", "password": "hush-p"}}
        """;

    private FakeChannels Channels => Host.Services.GetRequiredService<FakeChannels>();

    private AlertSettings Effective => Channels.Directory.EffectiveSettings;

    [Fact]
    public async Task A_managed_channel_is_equivalent_to_the_same_channel_in_a_file()
    {
        const string Defaults = "dcron.alerts { per-hour = 7, repeat = 2h, timezone = Asia/Tokyo }\n";
        Channels.Reload(Defaults);
        await PutAsync(
            "a",
            $$$"""
            {"type": "http", "url": "{{{Url}}}", "headers": ["Content-Type: hush"], "secret": "hush", "method": "PUT", "body": "hush\n{{ .Title }}",
             "jobs": ["pay*", "b"], "labels": ["a=b"], "exceptLabels": ["c=d"], "owners": ["ada"], "kinds": ["failed"], "quietHours": "22:00-07:00",
             "group": false, "maxSize": "2kB"}
            """
        );
        using var loading = new TestConfigLoader()
            .WithConfig("single.conf")
            .WithFile(
                "a.conf",
                Defaults
                    + $$$"""
                    dcron.alerts.channels.a { type = http, url = "{{{Url}}}", headers = ["Content-Type: hush"], secret = hush, method = PUT
                      max-size = 2kB, jobs = ["pay*", b], labels = ["a=b"], except-labels = ["c=d"], owners = [ada], kinds = [failed], quiet-hours = "22:00-07:00"
                      group = off, body = "hush\n{{ .Title }}" }
                    """
            );

        Assert.Equal(DescribeChannel(loading.Load().Alerts), DescribeChannel(Effective));
        Assert.Equal(
            (7, TimeSpan.FromHours(2)),
            (Effective.Policy.FindChannel("a")!.MaxMessagesPerHour, Effective.Policy.FindChannel("a")!.ReminderInterval)
        );

        static string DescribeChannel(AlertSettings all)
        {
            var route = all.Policy.FindChannel("a")!;
            var to = all.HttpTargetsByChannel["a"];
            return $"{route.DescribeFilters()} {route.GroupsAlerts} {route.MaxMessagesPerHour} {route.ReminderInterval} {all.TimeZonesByChannel["a"].Id} {to.Url} {to.Method} {to.SigningSecret} {to.MaxBodyBytes} "
                + $"{to.Headers.Single()} {to.BodyTemplate!.Render(name => name)}";
        }
    }

    [Theory]
    [InlineData("""{"url": "hush"}""", "type")]
    [InlineData("""{"type": "pigeon", "url": "hush"}""", "type")]
    [InlineData(
        """{"type": "slack", "url": "example.org/hush", "to": ["a@example.org"], "repeat": "5s"}""",
        "repeat to url"
    )]
    [InlineData(
        """{"type": "slack", "url": ["hush"], "lables": [], "group": "hush", "secret": "hush\n"}""",
        "group lables secret url"
    )]
    [InlineData(
        """{"type": "http", "url": "https://example.org/hush", "headers": ["hush"], "body": "{{ .Titel hush", "perHour": 0}""",
        "body headers perHour"
    )]
    [InlineData("""{"type": "http", "url": "https://example.org/hush", "headers": ["host : hush"]}""", "headers")]
    [InlineData(
        """{"type": "teams", "url": "https://example.org", "kinds": ["faild"], "quietHours": "22-7", "maxSize": "1"}""",
        "kinds maxSize quietHours"
    )]
    [InlineData("""{"type": "email", "to": ["ops"]}""", "smtp.from smtp.host to")]
    [InlineData(
        """{"type": "email", "to": ["owner"], "smtp": {"host": "a b", "from": "a@example.org", "password": "hush"}}""",
        "smtp.host smtp.user"
    )]
    [InlineData("""{"type": "email", "to": ["owner"], "smtp": {"caFile": "ca.pem"}}""", "smtp.caFile")]
    [InlineData(
        """{"type": "slack", "url": "https://example.org", "labels": ["a=1,b=2"], "exceptLabels": ["a=1,b=2"]}""",
        "exceptLabels labels"
    )]
    [InlineData(
        """{"type": "slack", "url": "https://example.org", "labels": ["a=1", "a=2"], "exceptLabels": ["a=1", "a=2", "b=1,2"]}""",
        "labels"
    )]
    [InlineData("""{"type": "http", "url": "https://example.org", "body": "{\"hush\": {{ .Title }} }"}""", "body")]
    public async Task Names_every_invalid_field_without_revealing_credentials(string document, string fields) =>
        Assert.Equal(fields, InvalidFields(await PutAsync("a", document)));

    [Theory]
    [InlineData("Action", "", false)]
    [InlineData("Action", ", \"group\": true", true)]
    [InlineData("Text", "", true)]
    public async Task A_channel_whose_template_resolves_incidents_does_not_group_alerts_by_default(
        string value,
        string more,
        bool groups
    )
    {
        await PutAsync("a", $$$"""{"type": "http", "url": "{{{Url}}}", "body": "\"{{ .{{{value}}} }}\""{{{more}}} }""");

        Assert.Equal(groups, Effective.Policy.FindChannel("a")!.GroupsAlerts);
    }

    [Fact]
    public async Task Keeps_an_omitted_credential_and_removes_an_empty_one()
    {
        Assert.Equal(
            201,
            (
                await PutAsync(
                    "a",
                    $$"""{"type": "webhook", "url": "{{Url}}", "secret": "hush", "headers": ["X-A: hush"]}"""
                )
            ).Status
        );

        var updated = await PutAsync("a", """{"type": "webhook", "labels": ["a=b"], "headers": []}""");

        Assert.Equal(
            """["secret","url"]""",
            updated.Json.GetProperty("channel").GetProperty("credentials").GetRawText()
        );
        Assert.Equal(
            (Url, "hush", 0),
            (
                Effective.HttpTargetsByChannel["a"].Url.ToString(),
                Effective.HttpTargetsByChannel["a"].SigningSecret,
                Effective.HttpTargetsByChannel["a"].Headers.Length
            )
        );
        var repeated = await PutAsync("a", $$"""{"type": "webhook", "labels": ["a=b"], "url": "{{Url}}"}""");
        Assert.Equal("none", repeated.Json.GetProperty("change").GetString());
    }

    [Fact]
    public async Task Sends_no_stored_credential_to_another_destination()
    {
        await PutAsync(
            "a",
            $$"""{"type": "http", "url": "{{Url}}", "secret": "hush", "headers": ["X-A: hush"], "body": "\"hush\""}"""
        );
        await PutAsync("m", Mail);

        Assert.Equal(
            "body headers secret",
            InvalidFields(await PutAsync("a", """{"type": "http", "url": "https://b.example.org/"}"""))
        );
        Assert.Equal(
            "smtp.password smtp.user",
            InvalidFields(
                await PutAsync(
                    "m",
                    """
                    {"type": "email", "to": ["a@example.org"], "smtp": {"host": "b.example.org", "from": "d@example.org"}}
                    """
                )
            )
        );
        Assert.Equal(
            ("a.example.org", "a.example.org"),
            (Effective.HttpTargetsByChannel["a"].Url.Host, Effective.MailServers["m"].Host)
        );
    }

    [Fact]
    public async Task An_email_channel_uses_the_default_server_or_its_own_but_never_a_mix()
    {
        Channels.Reload(
            """dcron.alerts.smtp { host = file.example.org, from = "f@example.org", user = f, password = hush-f, helo-name = cron.example.org }"""
        );

        await PutAsync("a", """{"type": "email", "to": ["owner"]}""");
        await PutAsync(
            "b",
            """{"type": "email", "to": ["owner"], "smtp": {"host": "b.example.org", "from": "b@example.org"}}"""
        );

        var shared = Effective.MailServers["a"];
        var own = Effective.MailServers["b"];
        Assert.Equal(("file.example.org", "hush-f"), (shared.Host, shared.Password));
        Assert.Equal(("b.example.org", "", "", "cron.example.org"), (own.Host, own.User, own.Password, own.HeloName));
        Channels.Reload("");
        Assert.Equal(("broken", "ok"), (await GetStatusAsync("a"), await GetStatusAsync("b")));
    }

    [Fact]
    public async Task The_URL_allow_list_applies_when_a_channel_is_saved_and_after_a_reload()
    {
        await PutAsync("m", Mail);

        Channels.Reload("""dcron.executor.allow.urls = ["https://a.example.org/*", "smtp://a.example.org:587"]""");

        Assert.Equal(
            "url",
            InvalidFields(await PutAsync("a", """{"type": "slack", "url": "https://b.example.org/hush"}"""))
        );
        Assert.Equal(
            "smtp.host",
            InvalidFields(await PutAsync("b", Mail.Replace("\"a.example.org", "\"b.example.org")))
        );
        Assert.Equal(201, (await PutAsync("a", $$"""{"type": "slack", "url": "{{Url}}"}""")).Status);
        Assert.Equal(("broken", "ok"), (await GetStatusAsync("ops"), await GetStatusAsync("m")));
    }

    [Fact]
    public async Task A_channel_in_a_file_is_read_only_and_overrides_a_managed_one()
    {
        Assert.Contains("configuration file", (await PutAsync("webhook", Mail)).AssertProblem(409, "cluster-refused"));
        (await Host.SendAsync(HttpMethod.Delete, "/api/channels/webhook")).AssertProblem(409, "cluster-refused");
        (await Host.SendAsync(HttpMethod.Delete, "/api/channels/none")).AssertProblem(404, "channel-not-found");

        Channels.Reload("""dcron.alerts.channels.ops { type = teams, url = "https://file.example.org" }""");

        Assert.Equal(
            ("overridden", "teams"),
            (await GetStatusAsync("ops"), Assert.Single(Effective.Policy.Channels).Type)
        );
        Assert.Equal(200, (await Host.SendAsync(HttpMethod.Delete, "/api/channels/ops")).Status);
    }

    [Fact]
    public async Task A_channel_without_its_encryption_key_keeps_its_routing_but_needs_all_credentials_again()
    {
        var foreign = new ManagedChannel("a", ChannelField.EmptyValues.Add("type", "webhook").Add("jobs", "pay"));
        Channels.Apply(
            new ChannelCommand.Restore([
                ChannelKey
                    .Create()
                    .EncryptCredentials(foreign, ChannelField.EmptyValues.Add("url", Url).Add("secret", "hush")),
            ])
        );

        Assert.Equal("broken", await GetStatusAsync("a"));
        Assert.Equal("pay", Assert.Single(Effective.Policy.FindChannel("a")!.JobNamePatterns));
        Assert.Equal("secret", InvalidFields(await PutAsync("a", $$"""{"type": "webhook", "url": "{{Url}}"}""")));
        await PutAsync("a", $$"""{"type": "webhook", "url": "{{Url}}", "secret": ""}""");
        Assert.Equal("ok", await GetStatusAsync("a"));
    }

    [Fact]
    public async Task The_CLI_changes_only_the_given_settings()
    {
        Assert.Equal(
            "created a\n",
            (
                await RunCliAsync(
                    "set a type=http jobs=x jobs=y method=PUT per-hour=5 group=off --from-file url=-",
                    Url + "\n"
                )
            ).Out
        );
        Assert.Equal("updated a\n", (await RunCliAsync("set a type=slack labels=team=web per-hour=")).Out);
        Assert.Equal("unchanged a\n", (await RunCliAsync("set a jobs=x jobs=y")).Out);

        Assert.Matches(
            "(?s)Settings +group=off\\s+jobs=x\\s+jobs=y\\s+labels=team=web\nCredentials +url",
            (await RunCliAsync("show a")).Out
        );
        Assert.Equal(Url, Effective.HttpTargetsByChannel["a"].Url.ToString());
        Assert.Matches("(?s)a +slack +managed +ok.*webhook +webhook +file +ok", (await RunCliAsync("list")).Out);
        Assert.Equal(
            (0, 1),
            ((await RunCliAsync("test webhook")).ExitCode, (await RunCliAsync("test broken")).ExitCode)
        );
        Assert.Equal("deleted a\n", (await RunCliAsync("delete a")).Out);
    }

    [Theory]
    [InlineData("set a https://example.org/hush", "KEY=VALUE")]
    [InlineData("set a https://example.org/hush?a=b", "Unknown key.")]
    [InlineData("set url=https://example.org/hush", "channel's name")]
    [InlineData("set a url=hush url=hush", "twice")]
    [InlineData("set opz repeat=1h", "There is no managed channel 'opz'")]
    [InlineData("set ops kinds=failed,overdue", "Repeat kinds= for each value")]
    [InlineData("set ops jobs=mistyped", "Nothing matches job 'mistyped'")]
    [InlineData("set a --ask url", "--from-file url=FILE")]
    public async Task The_CLI_points_out_a_mistake_without_quoting_a_credential(string line, string says) =>
        Assert.Contains(says, (await RunCliAsync(line)).Error);

    private static string InvalidFields(BufferedResponse answer)
    {
        answer.AssertProblem(400, "invalid-document");
        return string.Join(
            ' ',
            answer.Json.GetProperty("errors").EnumerateObject().Select(error => error.Name).Order()
        );
    }

    private async Task<BufferedResponse> PutAsync(string name, string document)
    {
        var answer = await Host.SendAsync(HttpMethod.Put, $"/api/channels/{name}", document);
        Assert.DoesNotContain("hush", answer.Text);
        return answer;
    }

    private async Task<string?> GetStatusAsync(string name)
    {
        Assert.DoesNotContain("hush", (await Host.GetAsync("/api/channels")).Text);
        return (await Host.GetAsync($"/api/channels/{name}")).Json.GetProperty("status").GetString();
    }

    private async Task<CliRun> RunCliAsync(string line, string input = "")
    {
        var run = await CliRun.RunAsync(["channel", .. line.Split(' ')], input, Host.Http.BaseAddress!.ToString());
        Assert.DoesNotContain("hush", run.Out + run.Error);
        return run;
    }
}
