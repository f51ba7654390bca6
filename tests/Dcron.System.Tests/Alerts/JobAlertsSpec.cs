using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Alerts;

/// <summary>Real jobs on a real node, and the alerts that its webhook receives.</summary>
public sealed class JobAlertsSpec : IAsyncDisposable
{
    private readonly WebhookReceiver hook = new();
    private readonly string marker = Path.GetTempFileName();
    private readonly OneNode node;

    public JobAlertsSpec() =>
        node = new OneNode($"dcron.alerts.webhook.url={hook.Address}", "dcron.alerts.group-wait=0")
        {
            IsInProcess = true,
        };

    private string HangingCommand => $"while [ -e {marker} ]; do sleep 0.2; done";

    [Fact]
    public async Task Alerts_state_the_cause_of_a_hang_an_exception_and_a_missed_deadline()
    {
        const string Zone = "Asia/Tokyo";
        const string Trace = "echo 'java.io.IOException: broken pipe'; seq -f '  at A.b(A.java:%g)' 50; exit 1";
        await node.InitializeAsync();
        await PutJobAsync(
            "hung",
            new
            {
                schedule = "@every 1s",
                overlap = "skip",
                work = Shell(HangingCommand),
            }
        );
        await PutJobAsync("trace", new { schedule = "@manually", work = Shell(Trace) });
        (await node.Http.PostAsync("/api/jobs/trace/run", null)).EnsureSuccessStatusCode();

        Assert.Equal("exit code 1: java.io.IOException: broken pipe", await WaitForAlertCauseAsync("trace", "failed"));
        Assert.StartsWith("3 or more runs in a row were skipped", await WaitForAlertCauseAsync("hung", "skipped"));
        Assert.Contains("2 of 2 failing", await node.Http.GetStringAsync("/api/badge"));

        // Deadlines have a resolution of one minute.
        var deadline = TimeZoneInfo.ConvertTimeBySystemTimeZoneId(TimeProvider.System.GetUtcNow().AddSeconds(80), Zone);
        await PutJobAsync(
            "head",
            new
            {
                schedule = "* * * * * *",
                timezone = Zone,
                overlap = "skip",
                work = Shell(HangingCommand),
            }
        );
        await PutJobAsync(
            "tail",
            new
            {
                after = new { jobs = "head".Split() },
                expect = new { doneBy = $"{deadline:HH:mm}" },
                work = Shell("true"),
            }
        );
        Assert.Contains($"{deadline:HH:mm} {Zone}", await WaitForAlertCauseAsync("tail", "overdue"));
    }

    [Fact]
    public async Task An_auto_pause_alert_fires_until_resume_and_a_restored_job_alerts_again()
    {
        await node.InitializeAsync();
        await PutJobAsync(
            "guarded",
            new
            {
                schedule = "@manually",
                pauseAfterFailures = 1,
                work = Shell($"test ! -e {marker}"),
            }
        );
        await DcronAsync("run guarded");
        Assert.StartsWith("failure guard: execution guarded.", await WaitForAlertCauseAsync("guarded", "paused"));

        File.Delete(marker);
        await DcronAsync("run guarded --wait");
        await UntilFiringAsync("paused");
        Assert.Matches("status +degraded", await DcronAsync("status"));
        Assert.Matches("firing +paused since .*: failure guard", await DcronAsync("job show guarded"));
        await DcronAsync("job resume guarded");
        await WaitForAlertCauseAsync("guarded", "recovered");
        Assert.Contains(
            "guarded was resumed",
            Assert.Single(hook.Received, body => body.Contains("recovered", StringComparison.Ordinal))
        );

        await PutJobAsync("guarded", new { schedule = "@manually", work = Shell("false") });
        await DcronAsync("run guarded");
        await UntilFiringAsync("failed");
        await DcronAsync("job delete guarded --yes");
        await UntilFiringAsync("");
        await DcronAsync("change undo --yes");
        await UntilFiringAsync("failed");
    }

    [Fact]
    public async Task The_pager_of_the_manual_gets_valid_events_and_a_rejected_one_after_its_recovery()
    {
        await node.InitializeAsync();
        using var pager = new WebhookReceiver();
        var blocks = Page.Load("docs/guides/notification-channels.md")
            .Blocks.SkipWhile(block => block.Language != "json")
            .ToList();
        await File.WriteAllTextAsync(marker, blocks[0].Text);
        var words = blocks[1]
            .Text.Split('\n')[0]
            .Split(' ')
            .Skip(1)
            .Select(word =>
                word.Split('=')[0] switch
                {
                    "url" => $"url={pager.Address}",
                    "body" => $"body={marker}",
                    _ => word,
                }
            );
        await DcronAsync(string.Join(' ', words));
        pager.StatusCodes.Enqueue(422);
        await PutJobAsync("broken", new { schedule = "@manually", work = Shell("false") });
        await DcronAsync("run broken");

        await Until.TrueAsync("the pager fails", async () =>
            (await DcronAsync("status")).Contains("pager is failing", StringComparison.Ordinal)
        );
        foreach (var command in new[] { "channel list", "alert status" })
            Assert.Contains("rejected with HTTP 422; check the channel's body", await DcronAsync(command));

        await DcronAsync("alert test pager --job broken");
        await Until.TrueAsync("it is sent again", () => Task.FromResult(pager.Received.Count == 2));
        Assert.Matches("pager +http +managed +ok", await DcronAsync("channel list"));

        await PutJobAsync("broken", new { schedule = "@manually", work = Shell("true") });
        await DcronAsync("run broken");
        await Until.TrueAsync("it is resolved", () => Task.FromResult(pager.Received.Count == 3));
        var events = pager.Received.Select(body => JsonNode.Parse(body)!).ToList();
        Assert.Equal(
            ["KEY trigger dcron/dcron:test", "KEY trigger dcron/broken", "KEY resolve dcron/broken"],
            events.Select(sent => $"{sent["routing_key"]} {sent["event_action"]} {sent["dedup_key"]}")
        );
        foreach (var required in (string[])["summary", "source", "severity"])
            Assert.All(events, sent => Assert.InRange($"{sent["payload"]![required]}".Length, 1, 1024));
    }

    [Fact]
    public async Task Creating_a_silence_warns_about_filters_that_match_nothing()
    {
        await node.InitializeAsync();
        await PutJobAsync(
            "backup-db",
            new
            {
                schedule = "@manually",
                labels = new { team = "db" },
                work = Shell("true"),
            }
        );

        Assert.DoesNotContain("Nothing matches", await SilenceAsync("backup-* *-db --label team=db"));
        Assert.DoesNotContain("Nothing matches", await SilenceAsync("--node *"));
        Assert.Matches(
            "(?s)matches job 'backup'.*matches label 'team=web'",
            await SilenceAsync("backup --label team=web")
        );
        Assert.Contains("matches node 'nowhere'", await SilenceAsync("--node nowhere"));
        Assert.Contains(
            "--for",
            (await CliRun.RunAsync(["silence", "create", "a", "--for", "soon"], "", $"{node.Http.BaseAddress}")).Error
        );

        Task<string> SilenceAsync(string filters) => DcronAsync($"silence create {filters} --for 1h");
    }

    public async ValueTask DisposeAsync()
    {
        File.Delete(marker);
        await node.DisposeAsync();
        hook.Dispose();
    }

    private static object Shell(string command) => new { kind = "shell", command };

    private async Task PutJobAsync(string name, object job) =>
        (await node.Http.PutAsJsonAsync($"/api/jobs/{name}", job)).EnsureSuccessStatusCode();

    private async Task<string> DcronAsync(string line)
    {
        var run = await CliRun.RunAsync(line.Split(' '), "", $"{node.Http.BaseAddress}", change: terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );
        Assert.True(run.ExitCode == 0, $"{line}: {run.Out}{run.Error}");
        return run.Out + run.Error;
    }

    private Task UntilFiringAsync(string kinds) =>
        Until.TrueAsync($"'{kinds}' fires", async () =>
            string.Join(
                ' ',
                JsonNode.Parse(await node.Http.GetStringAsync("/api/alerts/status"))!["open"]!
                    .AsArray()
                    .Select(alert => alert!["kind"])
            ) == kinds
        );

    private async Task<string> WaitForAlertCauseAsync(string job, string kind)
    {
        await Until.TrueAsync(
            $"{job} is {kind}",
            () => Task.FromResult(Find() is not null),
            () => string.Join('\n', hook.Received)
        );
        return $"{Find()!["cause"]}";

        JsonNode? Find() =>
            hook
                .Received.SelectMany(body => JsonNode.Parse(body)!["alerts"]!.AsArray())
                .FirstOrDefault(alert => $"{alert!["job"]}" == job && $"{alert["kind"]}" == kind);
    }
}
