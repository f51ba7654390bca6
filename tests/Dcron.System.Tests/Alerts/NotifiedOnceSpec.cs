using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.SystemTests.EndToEnd;
using Npgsql;

namespace Dcron.SystemTests.Alerts;

/// <summary>Takes three nodes with one webhook through an outage, a failover and a restart. Apart from the webhook,
/// their settings only shorten waits.</summary>
public sealed class NotifiedOnceSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private readonly WebhookReceiver hook = new();
    private readonly WebhookReceiver heartbeat = new();
    private readonly List<OneNode> nodes = [];

    private IEnumerable<JsonNode> Alerts =>
        hook.Received.SelectMany(body => JsonNode.Parse(body)!["alerts"]!.AsArray()).OfType<JsonNode>();

    private IEnumerable<string> Titles => Alerts.Select(alert => $"{alert["title"]}");

    private HttpClient Http => nodes[2].Http;

    [Fact]
    public async Task Notifies_once_of_each_incident_and_its_recovery()
    {
        var database = await postgres.CreateDatabaseAsync();
        for (var i = 1; i <= 3; i++)
            await StartNodeAsync($"n{i}", database);

        hook.StatusCodes.Enqueue(503);
        await RunPayrollJobAsync("echo no such table; exit 3");
        await UntilDeliveredAsync("payroll failed");
        Assert.Equal("no such table", $"{Alerts.First(alert => $"{alert["job"]}" == "payroll")["output"]}");
        Assert.Matches("dcron_alerts_tries_total{[^}]*result=\"retry\"", await Http.GetStringAsync("/metrics"));

        await SimulateOutageAsync(new NpgsqlConnectionStringBuilder(database).Database!);

        await nodes[0].Process.TerminateAsync();
        await UntilDeliveredAsync("Node n1 is down");
        await RunPayrollJobAsync("echo no such table; exit 3");

        // Keep the recovery notification pending until the whole cluster stops.
        for (var i = 0; i < 1000; i++)
            hook.StatusCodes.Enqueue(503);
        await RunPayrollJobAsync("true");
        await nodes[1].Process.TerminateAsync();
        await nodes[2].Process.RestartAsync();
        hook.StatusCodes.Clear();
        await UntilDeliveredAsync("payroll recovered");

        Assert.Equal(
            ["payroll failed", "payroll recovered"],
            Titles.Where(title => title.StartsWith("payroll", StringComparison.Ordinal))
        );
        Assert.Single(Titles, "Node n1 is down");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        hook.Dispose();
        heartbeat.Dispose();
    }

    private async Task SimulateOutageAsync(string database)
    {
        await using var server = NpgsqlDataSource.Create((await postgres.GetServerAsync()).ConnectionString());
        await SqlAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS false");
        await SqlAsync($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{database}'");
        await UntilAsync("the store is missed", () => Task.FromResult(Titles.Contains("The store is unhealthy")));
        heartbeat.Received.Clear();
        InProcessNode.KillScheduler(nodes[0].Process);
        await UntilAsync("the scheduler is missed", () =>
            Task.FromResult(Titles.Contains("No scheduler is responding"))
        );
        Assert.Empty(heartbeat.Received);

        await SqlAsync($"ALTER DATABASE {database} ALLOW_CONNECTIONS true");
        foreach (
            var title in new[]
            {
                "The store recovered",
                "The scheduler recovered",
                "The store is unhealthy",
                "No scheduler is responding",
            }
        )
        {
            await UntilDeliveredAsync(title);
            Assert.Single(Titles, title);
        }

        await UntilAsync("the heart beats again", () => Task.FromResult(!heartbeat.Received.IsEmpty));

        async Task SqlAsync(string text)
        {
            await using var command = server.CreateCommand(text);
            await command.ExecuteNonQueryAsync();
        }
    }

    private ValueTask StartNodeAsync(string name, string database)
    {
        string[] settings =
        [
            $"dcron.node.name={name}",
            $"dcron.postgresql.connection-string={JsonSerializer.Serialize(database)}",
            "dcron.scheduler.partitions=2",
            "dcron.scheduler.no-node-grace=1m",
            $"dcron.alerts.webhook.url={hook.Address}",
            $"dcron.alerts.heartbeat.url={heartbeat.Address}",
            "dcron.alerts.heartbeat.every=2s",
            "dcron.alerts.group-wait=0",
            "dcron.alerts.outage-grace=4s",
            "dcron.alerts.node-grace=2s",
            "dcron.alerts.per-hour=3600",
            OneNode.DefaultTimeoutSetting,
        ];
        nodes.Add(new OneNode(settings) { IsInProcess = true, ConfigFile = "postgresql.conf" });
        return nodes[^1].InitializeAsync();
    }

    private async Task RunPayrollJobAsync(string command)
    {
        (
            await Http.PutAsJsonAsync(
                "/api/jobs/payroll",
                new { schedule = "@manually", work = new { kind = "shell", command } }
            )
        ).EnsureSuccessStatusCode();
        (await Http.PostAsync("/api/jobs/payroll/run", null)).EnsureSuccessStatusCode();
        await UntilAsync("it has ended", async () =>
            (await Http.GetFromJsonAsync<JsonNode>("/api/jobs/payroll"))!["open"]!.AsArray().Count == 0
        );
    }

    private Task UntilDeliveredAsync(string title) =>
        UntilAsync($"'{title}' is shown as delivered", async () =>
            (await Http.GetFromJsonAsync<JsonNode>("/api/alerts"))!["items"]!
                .AsArray()
                .Any(alert =>
                    $"{alert!["title"]}" == title
                    && alert["deliveries"]!.AsArray().Any(one => $"{one!["state"]}" == "delivered")
                )
        );

    private Task UntilAsync(string phase, Func<Task<bool>> condition) =>
        Until.TrueAsync(phase, condition, () => string.Join('\n', hook.Received));
}
