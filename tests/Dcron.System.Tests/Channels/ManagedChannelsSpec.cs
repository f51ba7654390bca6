using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;
using Dcron.Testing.Processes;
using Npgsql;

namespace Dcron.SystemTests.Channels;

/// <summary>Managed channels on real nodes. Every credential contains "hush".</summary>
public sealed class ManagedChannelsSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private static readonly string[] FastSettings =
    [
        "dcron.alerts.group-wait=0",
        "dcron.alerts.per-hour=3600",
        "dcron.scheduler.partitions=2",
        "dcron.audit.mode=on",
    ];

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-managed-").FullName;
    private readonly WebhookReceiver hook = new();
    private readonly List<IAsyncDisposable> started = [];

    [Fact]
    public async Task A_channel_survives_a_crash_and_a_restore_without_exposing_its_credentials()
    {
        await using var mail = new MailServer();
        var first = StartNode(TestNode.AsProcess, "first", mail);
        var second = StartNode(InProcessNode.FromCommand, "second", mail);
        await first.UntilReadyAsync();
        Assert.Contains("there is no notification channel", await DcronAsync(first.Http, "doctor"));
        await DcronAsync(
            first.Http,
            $"channel set hook type=webhook url={hook.Address}hush-url secret=hush-secret headers=X-From:hush-header"
        );
        await DcronAsync(
            first.Http,
            $"channel set mail type=email to=ops@example.org smtp.host=127.0.0.1 smtp.port={mail.Port} smtp.from=own@example.org "
                + $"smtp.user=dcron smtp.password={MailServer.Password}"
        );

        await first.KillAsync();
        first.Restart();
        await first.UntilReadyAsync();
        await RunFailingJobAsync(first.Http, "payroll");

        await UntilReceivedAsync("payroll failed");
        Assert.StartsWith("hush-header ", hook.Received.First());
        Assert.Equal("own@example.org", $"{(await mail.WaitForMailAsync("ops@example.org", "payroll failed")).From}");
        var backup = Path.Combine(folder, "backup.json");
        Assert.Contains("2 channels", await DcronAsync(first.Http, $"backup create {backup}"));
        var audit = await first.Http.GetStringAsync("/api/audit");
        Assert.Contains("type = webhook; url entered; headers entered; secret entered", audit);
        Assert.DoesNotContain(
            "hush",
            audit + await first.Http.GetStringAsync("/api/channels") + await first.Http.GetStringAsync("/api/alerts")
        );
        await first.KillAsync();
        AssertNoPlaintextCredentials(Path.Combine(folder, "first"), backup, first.Log);

        await second.UntilReadyAsync();
        Assert.Contains(
            "lacks the key of their credentials: hook, mail.",
            await DcronAsync(second.Http, $"backup restore {backup}")
        );
        Assert.Matches(
            "channels +warning +hook cannot send: the key of its credentials",
            await DcronAsync(second.Http, "doctor")
        );
        await RunFailingJobAsync(second.Http, "invoices");
        await Until.TrueAsync("the delivery is listed", async () =>
            (await DcronAsync(second.Http, "alert deliveries")).Contains("the channel is broken")
        );
        var key = Assert.Single(Directory.GetFiles(Path.Combine(folder, "first", "channel-keys")));
        File.Copy(
            key,
            Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "second", "channel-keys")).FullName, "old.key")
        );
        await UntilReceivedAsync("invoices failed");
    }

    [Fact]
    public async Task Nodes_that_join_later_notify_a_channel_after_failover_and_with_store_or_scheduler_down()
    {
        var database = await postgres.CreateDatabaseAsync();
        var seed = FreePorts.Next();
        var first = await JoinAsync("n1", database);
        await DcronAsync(first.Http, $"channel set hook type=webhook url={hook.Address}hush");
        var second = await JoinAsync("n2", database, $"akka.remote.dot-netty.tcp.port={seed}");
        var api = await JoinAsync(
            "n3",
            database,
            "akka.cluster.roles=[api]",
            $"akka.cluster.seed-nodes=[\"akka.tcp://dcron@127.0.0.1:{seed}\"]"
        );
        // The command returns only after all nodes have the change. The credential must survive this update, although
        // it comes from a node that did not encrypt the credential.
        Assert.Equal(
            "updated hook\n",
            await DcronAsync(api.Http, "channel set hook kinds=failed kinds=store-trouble kinds=no-scheduler")
        );
        for (var i = 0; i < 1000; i++)
            hook.StatusCodes.Enqueue(503);
        await RunFailingJobAsync(api.Http, "payroll");
        await Until.TrueAsync("the delivery is retried", async () =>
            (await DcronAsync(api.Http, "channel show hook")).Contains("sending: HTTP 503")
        );

        await first.Process.TerminateAsync();
        hook.StatusCodes.Clear();
        await UntilReceivedAsync("payroll failed");

        await using var server = NpgsqlDataSource.Create((await postgres.GetServerAsync()).ConnectionString());
        var name = new NpgsqlConnectionStringBuilder(database).Database;
        await SqlAsync($"ALTER DATABASE {name} ALLOW_CONNECTIONS false");
        await SqlAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{name}'");
        await UntilReceivedAsync("The store is unhealthy");
        await SqlAsync($"ALTER DATABASE {name} ALLOW_CONNECTIONS true");
        await UntilReceivedAsync("The store recovered");

        await second.Process.TerminateAsync();
        await UntilReceivedAsync("node n3 cannot reach an active scheduler");

        async Task SqlAsync(string text)
        {
            await using var command = server.CreateCommand(text);
            await command.ExecuteNonQueryAsync();
        }
    }

    [Fact]
    public async Task With_certificates_the_channel_key_reaches_API_nodes_but_not_executors()
    {
        TestMachine first = new("first"),
            api = new("api"),
            worker = new("worker");
        started.AddRange([worker, api, first]);
        TestMachine.AssertSucceeded(await first.InitAsync());
        await first.StartAsync();
        foreach (var (machine, role) in new[] { (api, "api"), (worker, "executor") })
        {
            TestMachine.AssertSucceeded(
                await machine.JoinAsync(
                    first.Address,
                    await first.InviteAsync($"--roles {role}"),
                    "--set",
                    "dcron.node.connection=member"
                )
            );
            await machine.StartAsync();
        }

        await first.UntilAsync("lists all nodes", async () =>
            (await first.JsonAsync("node list")).GetArrayLength() == 3
        );
        TestMachine.AssertSucceeded(await first.DcronAsync($"channel set hook type=webhook url={hook.Address}hush"));

        await api.UntilAsync("has the key", () =>
            Task.FromResult(Directory.Exists(Path.Combine(api.Data, "channel-keys")))
        );
        Assert.False(Directory.Exists(Path.Combine(worker.Data, "channel-keys")));
        Assert.Equal("admin", (await first.JsonAsync("channel show hook")).GetProperty("updatedBy").GetString());
        // Standard error must be empty, because it would name any node that has not confirmed the change.
        Assert.Equal(new CliRun(0, "updated hook\n", ""), await first.DcronAsync("channel set hook repeat=1h"));
    }

    [Fact]
    public async Task A_cluster_that_allows_rollback_rejects_managed_channels_but_lists_configured_ones()
    {
        await using var node = await OneNode.StartInProcessAsync([
            .. FastSettings,
            "dcron.cluster.keep-way-back=on",
            $"dcron.alerts.webhook.url={hook.Address}",
        ]);

        using var answer = await node.Http.PutAsJsonAsync(
            "/api/channels/a",
            new { type = "slack", url = hook.Address }
        );

        Assert.Contains(
            "needs storage format 3. That format is held back by only",
            await answer.Content.ReadAsStringAsync()
        );
        Assert.Equal("webhook\n", await DcronAsync(node.Http, "channel list -o name"));
        Assert.StartsWith("delivered", await DcronAsync(node.Http, "channel test webhook"));
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(started.Select(node => node.DisposeAsync().AsTask()));
        hook.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private static void AssertNoPlaintextCredentials(string data, string backup, string log)
    {
        var key = File.ReadAllText(Assert.Single(Directory.GetFiles(Path.Combine(data, "channel-keys")))).Trim();
        var files = string.Concat(Directory.GetFiles(data).Select(file => File.ReadAllText(file, Encoding.Latin1)));
        var pages = BackupText.ReadPages(backup);

        // Positive control: the search finds a setting that is not a credential.
        Assert.Contains("own@example.org", File.ReadAllText(Path.Combine(data, "journal.db-wal"), Encoding.Latin1));
        Assert.Contains("own@example.org", pages);
        Assert.All(new[] { files, pages, log }, text => Assert.False(text.Contains("hush-") || text.Contains(key)));
    }

    private static async Task<string> DcronAsync(HttpClient node, string line)
    {
        var run = await CliRun.RunAsync(line.Split(' '), endpointVariable: node.BaseAddress!.ToString());
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        return run.Out;
    }

    private static async Task RunFailingJobAsync(HttpClient node, string job)
    {
        var document = new { schedule = "@manually", work = new { kind = "shell", command = "exit 3" } };
        (await node.PutAsJsonAsync($"/api/jobs/{job}", document)).EnsureSuccessStatusCode();
        (await node.PostAsync($"/api/jobs/{job}/run", null)).EnsureSuccessStatusCode();
    }

    private Task UntilReceivedAsync(string text) =>
        Until.TrueAsync(
            $"the receiver has '{text}'",
            () => hook.Received.Any(body => body.Contains(text)),
            () => string.Join('\n', hook.Received)
        );

    private TestNode StartNode(Func<Command, INodeRun> launch, string name, MailServer mail)
    {
        var ports = FreePorts.Next(2);
        string[] settings = [.. FastSettings, $"dcron.alerts.smtp.ca-file={JsonSerializer.Serialize(mail.CaFile)}"];
        var node = TestNode.Start(
            launch,
            name,
            ports[0],
            ports[1],
            Path.Combine(folder, name),
            settings,
            TestNode.ConfigPath("single.conf")
        );
        started.Add(node);
        return node;
    }

    private async Task<OneNode> JoinAsync(string name, string database, params string[] more)
    {
        string[] settings =
        [
            $"dcron.node.name={name}",
            $"dcron.postgresql.connection-string={JsonSerializer.Serialize(database)}",
            OneNode.DefaultTimeoutSetting,
        ];
        var node = new OneNode([.. FastSettings, .. settings, "dcron.alerts.outage-grace=4s", .. more])
        {
            IsInProcess = true,
            ConfigFile = "postgresql.conf",
        };
        started.Add(node);
        await node.InitializeAsync();
        return node;
    }
}
