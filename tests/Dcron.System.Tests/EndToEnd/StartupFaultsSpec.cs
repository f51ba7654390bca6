using System.Collections;
using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dcron.Node;
using Dcron.Node.Configuration;
using Microsoft.Data.Sqlite;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Faults that a node finds at startup. After each, a cluster job, a per-node line and a <c>once</c> line
/// either run every due time once, or all views show the problem and an alert names its cause. It is one test, because
/// each fault needs a node that has run before.</summary>
public sealed class StartupFaultsSpec : IAsyncDisposable
{
    private const string ClusterJob = "cluster",
        PerNodeLine = "plain",
        OnceLine = "once";

    private static readonly string[] AllJobs = [ClusterJob, PerNodeLine, OnceLine];

    private readonly TestConfigLoader loading = new TestConfigLoader()
        .WithConfig("single.conf")
        .WithFile("own.conf", "");
    private readonly WebhookReceiver webhook = new();
    private readonly int[] ports = FreePorts.Next(2);
    private readonly HttpClient http = new();
    private readonly List<string> alerts = [];
    private InProcessNode? node;

    private string DataDirectory => $"{loading.Folder}/data";

    private string Endpoint => $"http://127.0.0.1:{ports[0]}";

    [Fact]
    public async Task After_a_startup_fault_jobs_run_exactly_once_or_the_fault_is_reported_until_repaired()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "crontabs are not watched on Windows");
        await SetUpAsync();

        await CheckHostNameChangeAsync();
        await CheckSettingTypoAsync();
        await CheckMissingCertificateAsync();
        await CheckCorruptHistoryAsync();
        await CheckCorruptJournalAsync();
        await CheckDamagedStreamAsync();
        await CheckLostSettingAndJournalAsync();
        await CheckOutageWithoutCrontabsAsync();

        Assert.All(AllJobs, job => Assert.Distinct(ReadRuns(job)));
        Assert.Single(ReadRuns("boot"));
    }

    public async ValueTask DisposeAsync()
    {
        if (node is not null)
            await node.DisposeAsync();
        http.Dispose();
        webhook.Dispose();
        loading.Dispose();
    }

    private async Task SetUpAsync()
    {
        var user = Environment.UserName;
        loading.Host = new HostIdentity("old", "machine");
        loading.Write(
            "cron.d/app",
            $"""
            MAILTO=""
            # dcron: name=plain
            @every 2s {user} {RecordRunCommand(PerNodeLine)}
            # dcron: once name=once
            @every 2s {user} {RecordRunCommand(OnceLine)}
            # dcron: name=guarded
            @every 2s {user} test -x /nonexistent && /nonexistent
            # dcron: name=held
            @yearly {user} true
            # dcron: name=boot
            @reboot {user} {RecordRunCommand("boot")}

            """
        );
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode($"{loading.Folder}/cron.d/app", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        loading.Set(
            $"dcron.data-dir={DataDirectory}",
            $"dcron.http.port={ports[0]}",
            $"akka.remote.dot-netty.tcp.port={ports[1]}",
            TestNode.ToleratesPauses,
            $"dcron.crontabs.system={loading.Folder}/cron.d",
            "dcron.scheduler.partitions=1",
            "dcron.scheduler.stall-after=5m"
        );
        Configure("dcron.node.drain-timeout = 30m");
        await RestartAsync();
        await UntilAsync("the node is ready", async () =>
            (await http.GetAsync($"{Endpoint}/health/ready")).IsSuccessStatusCode
        );
        var job = new { schedule = "@every 2s", work = new { kind = "shell", command = RecordRunCommand(ClusterJob) } };
        (await http.PutAsJsonAsync($"{Endpoint}/api/jobs/{ClusterJob}", job)).EnsureSuccessStatusCode();
        await UntilConsecutiveRunsAsync(AllJobs);
    }

    private async Task CheckHostNameChangeAsync()
    {
        // The crontab line marked "once" has run, so the scheduler already knows the jobs of the crontab file.
        var jobs = TestMachine.AssertSucceeded(await DcronAsync("job list -o name"));
        var held = jobs.Split().Single(name => name.StartsWith("held", StringComparison.Ordinal));
        TestMachine.AssertSucceeded(await DcronAsync($"job pause {held}"));

        await CheckSlowShutdownAsync();
        await RestartAsync(() => loading.Host = new HostIdentity("new", "machine"));

        await AssertHealthyAsync();
        Assert.Equal(jobs + "slow\n", TestMachine.AssertSucceeded(await DcronAsync("job list -o name")));
        Assert.NotNull(JsonNode.Parse(await http.GetStringAsync($"{Endpoint}/api/jobs/{held}"))!["paused"]);
    }

    private async Task CheckSlowShutdownAsync()
    {
        var command =
            $"{RecordRunCommand("slow")}; until [ -e {loading.Folder}/gate ] || [ ! -d {loading.Folder} ]; do sleep 0.2; done";
        var job = new { schedule = "@manually", work = new { kind = "shell", command } };
        (await http.PutAsJsonAsync($"{Endpoint}/api/jobs/slow", job)).EnsureSuccessStatusCode();
        TestMachine.AssertSucceeded(await DcronAsync("job run slow"));
        await UntilAsync("the slow job runs", () => Task.FromResult(ReadRuns("slow").Count > 0));

        var stopping = node!.StopAsync();
        await UntilConsecutiveRunsAsync(PerNodeLine);
        loading.Write("gate", "");
        await stopping;
        Configure("");
    }

    private async Task CheckSettingTypoAsync()
    {
        await RestartAsync(() => Configure("dcron.alerts.slak.url = x"));

        await AssertReportedAsync("no-scheduler", "dcron.alerts.slak.url", HttpStatusCode.ServiceUnavailable);
        await UntilConsecutiveRunsAsync(PerNodeLine);
        Assert.Contains("dcron.alerts.slak.url", (await DcronAsync("job list")).Error, StringComparison.Ordinal);

        Configure("");
        node!.Reload();
        await AssertResolvedAsync("no-scheduler", "slak");
    }

    private async Task CheckMissingCertificateAsync()
    {
        await RestartAsync(() => Configure($"dcron.http.tls.certificate = \"{loading.Folder}/gone.pem\""));

        await UntilAlertAsync("no-scheduler", "gone.pem is missing");
        await UntilConsecutiveRunsAsync(PerNodeLine);
        // TLS is configured, so the node does not fall back to plain HTTP.
        Assert.Equal((1, 3), ((await DcronAsync("doctor")).ExitCode, (await DcronAsync("status")).ExitCode));

        await CheckStopDuringFailingJoinAsync(loading.Load, "gone.pem is missing");
        await CheckStopDuringFailingJoinAsync(() => throw new IOException("Stale file handle"), "Stale file handle");

        await RestartAsync(() => Configure(""));
        await AssertResolvedAsync("no-scheduler", "gone.pem");
    }

    private async Task CheckStopDuringFailingJoinAsync(Func<NodeConfig> load, string cause)
    {
        await StopAsync();
        // A node on fallback settings begins each join attempt by reading its configuration.
        node = new InProcessNode(loading.LoadOrFallBack(), () =>
        {
            SpinWait.SpinUntil(() => Volatile.Read(ref node) is not null);
            _ = node!.StopAsync();
            return load();
        });

        Assert.True((await node.WaitForExitAsync()).ExitCode == 0, node.CombinedOutput);
        Assert.Matches($"cannot join its cluster: .*{cause}", node.CombinedOutput);
        Assert.DoesNotContain("Trying to join again", node.CombinedOutput, StringComparison.Ordinal);
    }

    private async Task CheckCorruptHistoryAsync()
    {
        await RestartAsync(() => CorruptFile("history.db"));

        await AssertReportedAsync("store-trouble", "dcrond store reset-history", HttpStatusCode.OK);
        await UntilConsecutiveRunsAsync(AllJobs);
        Assert.Equal(73, await RunStoreCommandAsync("reset-history"));

        await StopAsync();
        Assert.Equal(0, await RunStoreCommandAsync("reset-history"));
        await RestartAsync();
        await AssertResolvedAsync("store-trouble", "history.db");
    }

    private async Task CheckCorruptJournalAsync()
    {
        await RestartAsync(() =>
        {
            File.Copy($"{DataDirectory}/journal.db", $"{loading.Folder}/backup.db");
            CorruptFile("journal.db");
        });

        await AssertReportedAsync("store-trouble", "journal.db is corrupt", HttpStatusCode.ServiceUnavailable);
        await UntilConsecutiveRunsAsync(PerNodeLine);

        await StopAsync();
        File.Move($"{loading.Folder}/backup.db", $"{DataDirectory}/journal.db", overwrite: true);
        Assert.Equal(0, await RunStoreCommandAsync("mark-restored"));
        await RestartAsync();
        await AssertResolvedAsync("store-trouble", "journal.db");
    }

    private async Task CheckDamagedStreamAsync()
    {
        const string last = "ordering = (SELECT max(ordering) FROM journal WHERE persistence_id = 'alerts')";
        await RestartAsync(() => EditJournal($"UPDATE journal SET message = x'ffffff' WHERE {last}"));
        await UntilAlertAsync("store-trouble", "journal stream");
        Assert.Matches(
            "state +fail +Cannot read the journal stream 'alerts'.*reset-alerts",
            (await DcronAsync("doctor")).Out
        );
        await UntilConsecutiveRunsAsync(AllJobs);

        Assert.Equal(0, await RunStoreCommandAsync("reset-alerts"));
        await AssertResolvedAsync("store-trouble", "journal stream");

        void EditJournal(string sql)
        {
            using var journal = new SqliteConnection($"Data Source={DataDirectory}/journal.db;Pooling=False");
            journal.Open();
            using var command = new SqliteCommand(sql, journal);
            Assert.Equal(1, command.ExecuteNonQuery());
        }
    }

    private async Task CheckOutageWithoutCrontabsAsync()
    {
        await RestartAsync(() => CorruptFile("journal.db"));
        await AssertReportedAsync("store-trouble", "journal.db is corrupt", HttpStatusCode.ServiceUnavailable);
        Assert.Equal(73, (await node!.WaitForExitAsync()).ExitCode);
    }

    private async Task CheckLostSettingAndJournalAsync()
    {
        await RestartAsync(() => loading.Set("dcron.crontabs.system="));
        await UntilAsync("the log warns", () =>
            Task.FromResult(node!.CombinedOutput.Contains("has stopped watching crontabs", StringComparison.Ordinal))
        );
        await UntilConsecutiveRunsAsync(ClusterJob);

        File.Delete($"{DataDirectory}/journal.db");

        await UntilAlertAsync("store-trouble", "dcron export");
        await RestartAsync();
        await UntilAsync("status names the loss", async () =>
            (await DcronAsync("status")).Out.Contains("earlier jobs are gone", StringComparison.Ordinal)
        );
        Assert.DoesNotContain(webhook.Received, body => body.Contains("recovered", StringComparison.Ordinal));
        Assert.Equal(0, (await DcronAsync("store accept")).ExitCode);
        await UntilAlertAsync("recovered", "store-trouble");

        // A node of an earlier release has left no witness.
        await RestartAsync(() =>
            Array.ForEach([$"{DataDirectory}/journal.db", .. Directory.GetFiles(DataDirectory, "*.store")], File.Delete)
        );
        alerts.Clear();
        await UntilAlertAsync("store-trouble", "journal.db.lost");
        File.Delete($"{DataDirectory}/journal.db.lost");
        await UntilAlertAsync("recovered", "store-trouble");
    }

    private async Task AssertReportedAsync(string alert, string cause, HttpStatusCode readiness)
    {
        await UntilAlertAsync(alert, cause);
        foreach (var view in (string[])["doctor", "status"])
            await UntilAsync($"{view} names the cause", async () =>
                (await DcronAsync(view)).Out.Contains(cause, StringComparison.Ordinal)
            );
        await UntilAsync("readiness names the cause", async () =>
        {
            using var ready = await http.GetAsync($"{Endpoint}/health/ready");
            return ready.StatusCode == readiness
                && (await ready.Content.ReadAsStringAsync()).Contains(cause, StringComparison.Ordinal);
        });
        (await http.GetAsync($"{Endpoint}/health/live")).EnsureSuccessStatusCode();
    }

    private async Task AssertResolvedAsync(string alert, string cause)
    {
        await UntilAlertAsync("recovered", alert);
        await AssertHealthyAsync();
        Assert.Single(GetAlertsOfKind(alert), one => one.Contains(cause, StringComparison.Ordinal));
        alerts.Clear();
    }

    private async Task AssertHealthyAsync()
    {
        await UntilConsecutiveRunsAsync(AllJobs);
        await Until.SeenAsync(
            "no finding is left",
            async () => (await DcronAsync("status -o name")).Out,
            status => status == "healthy\n"
        );
    }

    /// <summary>Waits until two consecutive due times of each job have run, both of them after this call.</summary>
    private Task UntilConsecutiveRunsAsync(params string[] jobs)
    {
        var now = TimeProvider.System.GetUtcNow();
        return UntilAsync($"{string.Join(", ", jobs)} run", () =>
            Task.FromResult(
                jobs.Select(ReadRuns).All(runs => runs.Exists(due => due > now && runs.Contains(due.AddSeconds(2))))
            )
        );
    }

    // Ignores duplicates, because a notification that a shutdown interrupted is resent with the same alerts.
    private Task UntilAlertAsync(string kind, string text) => UntilAsync($"a {kind} alert has '{text}'", () =>
        {
            while (webhook.Received.TryDequeue(out var body))
                alerts.AddRange(
                    JsonNode.Parse(body)!["alerts"]!
                        .AsArray()
                        .Select(alert => alert!.ToJsonString())
                        .Except(alerts)
                        .ToList()
                );
            return Task.FromResult(GetAlertsOfKind(kind).Any(one => one.Contains(text, StringComparison.Ordinal)));
        });

    private IEnumerable<string> GetAlertsOfKind(string kind) =>
        alerts.Where(one => one.Contains($"\"kind\":\"{kind}\"", StringComparison.Ordinal));

    private void Configure(string more) =>
        loading.Write(
            "own.conf",
            $$"""
            dcron.alerts { outage-grace = 2s, group-wait = 0s }
            dcron.alerts.channels.ops { type = webhook, url = "{{webhook.Address}}", kinds = [no-scheduler, store-trouble] }
            {{more}}
            """
        );

    private void CorruptFile(string file) =>
        File.WriteAllBytes($"{DataDirectory}/{file}", File.ReadAllBytes($"{DataDirectory}/{file}")[..5000]);

    private async Task StopAsync()
    {
        if (node is null)
            return;
        Assert.True((await node.StopAsync()).ExitCode == 0, node.CombinedOutput);
        await node.DisposeAsync();
        node = null;
        // A real process would close these connections on exit.
        foreach (var file in (string[])["journal.db", "history.db"])
            SqliteConnection.ClearPool(new SqliteConnection($"Data Source={DataDirectory}/{file}"));
    }

    private async Task RestartAsync(Action? accident = null)
    {
        await StopAsync();
        accident?.Invoke();
        node = new InProcessNode(loading.LoadOrFallBack(), loading.Load);
    }

    private async Task<int> RunStoreCommandAsync(string verb)
    {
        var console = new InvocationConfiguration
        {
            Output = TextWriter.Null,
            Error = TextWriter.Null,
            ProcessTerminationTimeout = null,
        };
        string[] arguments = ["store", verb, "--data-dir", DataDirectory, "--set", $"dcron.node.name=old-{ports[1]}"];
        return (int)
            (await NodeCommandLine.RunAsync(arguments, new Hashtable(), console, TimeProvider.System)).ExitCode!;
    }

    private string RecordRunCommand(string job) => $"echo $DCRON_DUE_TIME >>{loading.Folder}/{job}.runs";

    private List<DateTimeOffset> ReadRuns(string job) =>
        $"{loading.Folder}/{job}.runs" is var file && File.Exists(file)
            ? [.. File.ReadAllLines(file).Select(due => DateTimeOffset.Parse(due, CultureInfo.InvariantCulture))]
            : [];

    private Task<CliRun> DcronAsync(string line) =>
        CliRun.RunAsync(line.Split(' '), endpointVariable: Endpoint, change: terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

    private Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Until.TrueAsync(what, condition, () => $"{string.Join('\n', alerts)}\n{node?.CombinedOutput}");
}
