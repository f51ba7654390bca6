using System.Globalization;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>Moves one cluster from SQLite to etcd and then to PostgreSQL, with the backup commands.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class BackupSpec : IDisposable
{
    // Enough jobs for more than one backup page per partition.
    private const int IdleJobCount = 1200;

    private static readonly string[] ComparedPaths =
    [
        "/api/jobs:export?full=true",
        "/api/jobs/broken/revisions",
        "/api/jobs:deleted",
    ];

    private readonly Scratch files = new();
    private readonly Ticks ticks = new();

    [Fact]
    public async Task Restores_a_backup_to_other_store_types_and_runs_missed_due_times_only_on_request()
    {
        var today = await Machine.GetCurrentReleaseAsync();
        var backup = files.PathOf("backup.json");
        await using Store sqlite = await Store.StartAsync(Store.Sqlite),
            etcd = await Store.StartAsync(Store.Etcd);
        await using var postgres = await Store.StartAsync(Store.PostgreSql);
        await using Machine first = new("first", sqlite),
            second = new("second", etcd),
            third = new("third", postgres);

        await StartAsync(first, today);
        var token = await PopulateAsync(first);
        var before = await GetStateAsync(first);
        const string all = "1203 jobs, 1 deleted job, 1 calendar, 1 pause, 1 token, 1 firing alert";
        Assert.Contains($"saved {all} in", await first.DcronOutputAsync("backup", "create", backup));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(backup));
        Assert.Contains("already exists", (await first.DcronAsync("backup", "create", backup)).Errors);
        Assert.Contains(
            "The cluster is not empty: it has the job 'broken'",
            (await first.DcronAsync("backup", "restore", backup)).Errors
        );
        // The cluster runs more due times, which the backup does not contain.
        await ticks.UntilNextRunAsync("follower", first);
        await first.StopAsync();

        await StartAsync(second, today);
        await AssertNothingChangesAsync(second, backup);
        var restoredFrom = Ticks.Now;
        Assert.Contains($"restored {all}", await second.DcronOutputAsync("backup", "restore", backup));
        await ticks.UntilNextRunAsync("follower", second);
        Assert.All(ticks.ReadDueTimes(null, second), due => Assert.True(due > restoredFrom));
        Assert.Equal(before, await GetStateAsync(second));
        Assert.Contains("backup.restore", await second.DcronOutputAsync("audit"));

        await second.DcronOutputAsync("cluster", "pause", "--reason", "it moves");
        await second.DcronOutputAsync("node", "drain", "second");
        await second.DcronOutputAsync("backup", "create", backup, "--force");
        var savedBy = Ticks.Now;
        await second.StopAsync();

        await StartAsync(third, today);
        await SimulateInterruptedRestoreAsync(third, backup);
        Assert.Contains("Repeat that restore", (await third.DcronAsync("backup", "restore", backup)).Errors);
        Assert.Contains("1 drained node", await third.DcronOutputAsync("backup", "restore", backup, "--catch-up"));
        await third.StopAsync();

        // Restart to recover from the journal, and authenticate with the first cluster's token.
        await StartAsync(third, today, "dcron.auth.mode=required");
        third.Token = token;
        Assert.Contains(
            "1203 jobs, 1 deleted job, 1 calendar, 2 pauses, 1 drained node, 1 token",
            await third.DcronOutputAsync("backup", "create", backup, "--force")
        );
        Assert.Contains("it moves", await third.DcronOutputAsync("cluster", "show"));
        Assert.Empty(ticks.ReadDueTimes(null, third));
        var resumedFrom = Ticks.Now;
        await third.DcronOutputAsync("cluster", "resume");
        await ticks.AssertRanEverySecondAsync("tick", savedBy + 1, resumedFrom);
        await ticks.AssertRanEverySecondAsync("follower", resumedFrom - 1, resumedFrom);
        Assert.Equal([backup], Directory.GetFiles(files.Folder, "backup*"));
    }

    public void Dispose()
    {
        files.Dispose();
        ticks.Dispose();
    }

    // Alerts are only evaluated if a channel exists. This channel points at the node itself, which rejects them.
    private static async Task StartAsync(Machine machine, string release, params string[] settings)
    {
        await machine.StartAsync(
            release,
            [$"dcron.alerts.webhook.url={machine.Api.Url}/api/none", "dcron.audit.mode=on", .. settings]
        );
        await machine.Api.UntilReadyAsync();
    }

    private static async Task<string[]> GetStateAsync(Machine on) =>
        [
            .. await Task.WhenAll(ComparedPaths.Select(path => on.SendAsync(HttpMethod.Get, path))),
            (await on.Api.GetAsync("/api/jobs/broken")).ToJsonString(),
            (await on.Api.GetAsync("/api/alerts/status"))["open"]!.ToJsonString(),
            (await on.Api.GetAsync("/api/pauses"))["items"]!.AsArray().Single()!["reason"]!.ToString(),
        ];

    // Creates the state that a restore leaves if it is interrupted after its first writes.
    private static async Task SimulateInterruptedRestoreAsync(Machine on, string backup)
    {
        var head = JsonNode.Parse(File.ReadAllText(backup))!;
        var made = ((DateTimeOffset)head["createdAt"]!).ToString("s", CultureInfo.InvariantCulture);
        var reason =
            $"the restore of backup {head["sha256"]!.ToString()[..12]} of {made}Z, with catch-up, is not finished";
        await on.SendAsync(
            HttpMethod.Post,
            "/api/cluster/pause",
            $$"""{"by": "backup restore", "reason": "{{reason}}"}"""
        );
        await on.SendAsync(
            HttpMethod.Put,
            "/api/jobs/idle-0",
            """{"schedule": "@manually", "work": {"kind": "noop"}}"""
        );
    }

    private async Task AssertNothingChangesAsync(Machine on, string backup)
    {
        File.WriteAllBytes(files.PathOf("cut"), File.ReadAllBytes(backup)[..^100]);
        var refused = await on.DcronAsync("backup", "restore", files.PathOf("cut"));
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("The backup is truncated", refused.Errors);
        var dryRun = await on.DcronAsync("backup", "restore", backup, "--dry-run");
        Assert.Equal(0, dryRun.ExitCode);
        Assert.StartsWith("would restore", dryRun.Output);
        Assert.Contains("would be recorded as skipped", dryRun.Output + dryRun.Errors);
        foreach (var list in (string[])["jobs", "calendars", "pauses", "tokens"])
            Assert.Empty((await on.Api.GetAsync($"/api/{list}"))["items"]!.AsArray());
    }

    /// <returns>An administrator's token.</returns>
    private async Task<string> PopulateAsync(Machine on)
    {
        await on.SendAsync(HttpMethod.Put, "/api/calendars/holidays", """{"dates": ["12-25"]}""");
        var idle = Enumerable
            .Range(0, IdleJobCount + 1)
            .Select(i =>
                $$$"""{"name": "idle-{{{i}}}", "labels": {"n": "{{{i}}}"}, "schedule": "0 0 29 2 *", "calendars": ["holidays"], "work": {"kind": "noop"}}"""
            );
        await on.SendAsync(HttpMethod.Post, "/api/jobs:apply", $"[{string.Join(',', idle)}]");
        await on.SendAsync(HttpMethod.Delete, $"/api/jobs/idle-{IdleJobCount}");
        await on.SendAsync(HttpMethod.Post, "/api/pauses", """{"label": "n=7", "reason": "unlucky"}""");
        foreach (var command in (string[])["exit 2", "exit 3"])
            await on.SendAsync(
                HttpMethod.Put,
                "/api/jobs/broken",
                $$$"""{"schedule": "@manually", "work": {"kind": "shell", "command": "{{{command}}}"}}"""
            );
        await on.SendAsync(HttpMethod.Post, "/api/jobs/broken/run");
        await Until.SeenAsync(
            "an open alert",
            () => on.Api.GetAsync("/api/alerts/status"),
            status => status["open"]!.AsArray().Count == 1
        );
        await on.SendAsync(HttpMethod.Post, "/api/jobs/broken/pause", """{"reason": "until it is mended"}""");
        await ticks.PutJobAsync(on, "tick", Ticks.EachSecond);
        await ticks.PutJobAsync(on, "follower", """{"after": {"jobs": ["tick"]}}""");
        await ticks.UntilNextRunAsync("follower", on);
        return JsonNode.Parse(
            await on.SendAsync(HttpMethod.Post, "/api/tokens", """{"name": "deploy", "role": "administrator"}""")
        )!["token"]!.ToString();
    }
}
