using Dcron.Core.Primitives;
using Npgsql;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A PostgreSQL store that is older, damaged, copied or empty. It is one test, because each accident needs a
/// node that has run before.</summary>
public sealed class StoreAccidentsSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private readonly TestMachine production = new("production"),
        staging = new("staging");
    private readonly WebhookReceiver webhook = new();
    private string database = "";

    private string[] InitOptions =>
        [
            "--store",
            "postgresql",
            .. new[]
            {
                $"dcron.postgresql.connection-string={database}",
                "dcron.scheduler.arm-ahead=1s",
                "dcron.alerts.group-wait=0s",
                "dcron.alerts.outage-grace=2s",
            }.SelectMany(setting => (string[])["--set", setting]),
        ];

    [Fact]
    public async Task Each_accident_is_reported_and_nothing_runs_twice()
    {
        database = await postgres.CreateDatabaseAsync();
        AssertSucceeded(await production.InitAsync(InitOptions));
        await production.StartAsync();
        await DcronAsync($"alert channel set ops type=webhook url={webhook.Address}");
        await DcronAsync("job apply -f -", """{"name": "idle", "schedule": "@yearly", "work": {"kind": "noop"}}""");

        await CheckLostPauseOnIdleNodeAsync();
        await CheckRestoreUnderStoppedNodeAsync();
        await CheckDamagedSnapshotsAsync();
        await CheckSecondClusterAsync();
        await CheckEmptiedStoreAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await production.DisposeAsync();
        await staging.DisposeAsync();
        webhook.Dispose();
    }

    private async Task CheckLostPauseOnIdleNodeAsync()
    {
        await production.UntilAsync("forbids gaps", async () =>
            await QueryAsync("SELECT 1 FROM pg_trigger WHERE tgname = 'dcron_no_gap'") is 1
        );
        var gap = await Assert.ThrowsAsync<PostgresException>(() =>
            QueryAsync("INSERT INTO journal (persistence_id, sequence_number) VALUES ('partition-0', 999)")
        );
        Assert.Contains("previous journal entry is missing", gap.Message);

        await DcronAsync(
            "job apply -f -",
            """{"name": "next", "after": {"jobs": ["idle"]}, "work": {"kind": "noop"}}"""
        );
        var rollBack = await PrepareRollbackAsync();
        await DcronAsync("job run idle");
        await DcronAsync("job pause idle");
        await DcronAsync("cluster pause --reason test");
        await DcronAsync("cluster resume");
        await QueryAsync(rollBack);

        await UntilNotifiedAsync("pause idle");
        Assert.Equal("", await DcronAsync("job list --state paused -o name"));
        var accepted = await DcronAsync("store accept");
        Assert.Contains("may have run: idle, next. Lost changes: manual run of idle, pause idle", accepted);
        Assert.DoesNotMatch("(pause|resume) next", accepted);
        await DcronAsync("job delete next --yes");
        Assert.Equal("the store has no open incident\n", await DcronAsync("store accept"));
    }

    private async Task CheckRestoreUnderStoppedNodeAsync()
    {
        var runs = new RunFile(Path.Combine(production.Home, "runs"));
        var work =
            $$"""{"kind": "shell", "command": "echo $DCRON_DUE_TIME $DCRON_EXECUTION_ID 1 n >> '{{runs.Path}}'"}""";
        await DcronAsync(
            "job apply -f -",
            $$"""
            [{"name": "payroll", "schedule": "* * * * * *", "misfire": {"policy": "all"}, "work": {{work}} },
             {"name": "transfer", "after": {"jobs": ["payroll"]}, "work": {{work}} }]
            """
        );
        var rollBack = await PrepareRollbackAsync();
        await UntilMoreRunsAsync();
        await production.StopAsync();
        await QueryAsync(rollBack);
        await production.StartAsync();

        Assert.Matches(
            "may have run: (payroll, transfer|transfer, payroll)",
            await UntilNotifiedAsync("transfer", "missing window")
        );
        await UntilMoreRunsAsync();
        Assert.Distinct(runs.Read().Select(run => run.Execution));
        await DcronAsync("store accept");

        Task UntilMoreRunsAsync()
        {
            var wanted = runs.Read().Count + 6;
            return production.UntilAsync("runs the jobs", () => Task.FromResult(runs.Read().Count >= wanted));
        }
    }

    private async Task CheckDamagedSnapshotsAsync()
    {
        await production.StopAsync();
        await QueryAsync(
            """
            UPDATE snapshot SET snapshot = '\xffffff'
            WHERE (persistence_id, sequence_number) IN (SELECT persistence_id, max(sequence_number) FROM snapshot GROUP BY 1);
            DELETE FROM snapshot WHERE persistence_id = 'partition-0';
            DELETE FROM journal WHERE persistence_id = 'partition-0' AND sequence_number = 1;
            DROP FUNCTION dcron_no_gap CASCADE;
            CREATE FUNCTION dcron_no_gap() RETURNS integer LANGUAGE sql AS 'SELECT 1'
            """
        );
        await production.StartAsync();

        await UntilShownAsync(production, "doctor", "snapshot of the stream 'access' was damaged");
        await UntilShownAsync(production, "doctor", "'partition-0' lacks its first entries");
        await UntilShownAsync(production, "doctor", "Cannot create the journal's trigger");
        Assert.Equal("idle\npayroll\ntransfer\n", await DcronAsync("job list -o name"));
        Assert.DoesNotContain("was rolled back. At-most-once", production.Log);
    }

    private async Task CheckSecondClusterAsync()
    {
        var refused = await staging.InitAsync(InitOptions);
        Assert.Equal((int)NodeExitCode.StoreUnavailable, refused.ExitCode);
        Assert.Contains("dcrond join", refused.Error);
        Assert.Contains("production is running", (await staging.InitAsync([.. InitOptions, "--adopt-store"])).Error);
        string[] mark = ["store", "mark-restored", "--data-dir", production.Data];
        Assert.StartsWith("production is running", AssertSucceeded(await production.DcrondAsync(mark)));

        await production.StopAsync();
        AssertSucceeded(await staging.InitAsync([.. InitOptions, "--adopt-store"]));
        await staging.StartAsync();
        await UntilShownAsync(staging, "cluster show", "the store was adopted");
        AssertSucceeded(await staging.DcronAsync("alert silence delete adopted"));
        await staging.StopAsync();

        Assert.StartsWith("The mark applies from the next start", AssertSucceeded(await production.DcrondAsync(mark)));
        await using var locked = new InProcessNode(await production.LoadAsync());
        Assert.Equal((int)NodeExitCode.StoreUnavailable, (await locked.WaitForExitAsync()).ExitCode);
        Assert.Contains("belongs to another cluster", locked.CombinedOutput);
    }

    private async Task CheckEmptiedStoreAsync()
    {
        await QueryAsync("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        await production.StartAsync();

        await UntilNotifiedAsync("store-trouble", "earlier jobs are gone");
    }

    private async Task<string> PrepareRollbackAsync() =>
        $"DELETE FROM journal WHERE starts_with(persistence_id, 'partition-') AND ordering > {await QueryAsync("SELECT max(ordering) FROM journal")}";

    private async Task<string> UntilNotifiedAsync(params string[] texts)
    {
        bool Matches(string body) => texts.All(text => body.Contains(text, StringComparison.Ordinal));
        await production.UntilAsync($"notifies of '{texts[0]}'", () => Task.FromResult(webhook.Received.Any(Matches)));
        return webhook.Received.First(Matches);
    }

    private static Task UntilShownAsync(TestMachine machine, string command, string text) =>
        machine.UntilAsync($"shows '{text}'", async () =>
            (await machine.DcronAsync(command)).Out.Contains(text, StringComparison.Ordinal)
        );

    private async Task<string> DcronAsync(string line, string input = "") =>
        AssertSucceeded(await production.DcronAsync(line, input));

    private async Task<object?> QueryAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(database);
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
