using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;
using Microsoft.Data.Sqlite;

namespace Dcron.SystemTests.Audit;

/// <summary>Tests what a real node records in its audit log, and that it never leaks secrets.</summary>
public sealed class AuditAndSecretsSpec(AuditedNode node) : IClassFixture<AuditedNode>
{
    private TestNode Process => node.One.Process;

    [Fact]
    public async Task A_secret_reaches_its_job_and_is_found_nowhere_else()
    {
        var got = Path.Combine(node.One.Directory, "got");
        string[] arguments =
        [
            "sh",
            "-c",
            $"echo $DB $0 $(cat) | tee {got}; printf $DB | base64; env; exit 3",
            "${secret:api-key}",
        ];
        await Process.PutJobAsync(
            "dump",
            new
            {
                schedule = "@manually",
                labels = new { team = "db" },
                retry = new { attempts = 2, delay = "1s" },
                work = new
                {
                    kind = "shell",
                    arguments,
                    environment = new Dictionary<string, string> { ["DB"] = "${secret:db}" },
                    stdin = "${secret:db}",
                },
                copyOutput = new object[]
                {
                    new { to = "log" },
                    new { to = "file", folder = Path.Combine(node.DataDirectory, "copies") },
                },
            }
        );
        var id = await node.DcronAsync(node.AdminToken, "job", "run", "dump");
        await node.One.WaitForResultAsync(id);
        await node.One.UntilAsync("history and log have the output", () =>
            ReadDataFiles("history.db*").Contains("*** ***") && Process.Log.Contains("*** ***")
        );

        var places = new Dictionary<string, string> { ["data folder"] = ReadDataFiles("*"), ["log"] = Process.Log };
        string[] paths =
        [
            "/api/jobs",
            "/api/jobs/dump",
            "/api/jobs/dump/why",
            "/api/jobs:export?full=true",
            "/api/executions",
            $"/api/executions/{id}",
            "/api/nodes/only",
            $"/api/executions/{id}/output",
            "/api/audit:export",
            "/v1/jobs",
            "/v1/jobs/dump/executions",
            "/metrics",
        ];
        foreach (var path in paths)
            places[path] = await Process.Http.GetStringAsync(path, TestContext.Current.CancellationToken);

        Assert.Equal(
            $"{AuditedNode.FileSecret} {AuditedNode.EnvironmentSecret} {AuditedNode.FileSecret}\n",
            File.ReadAllText(got)
        );
        string[] secrets =
        [
            AuditedNode.FileSecret,
            AuditedNode.EnvironmentSecret,
            Convert.ToBase64String(Encoding.UTF8.GetBytes(AuditedNode.FileSecret)),
            node.AdminToken,
        ];
        Assert.Empty(
            from place in places
            from secret in secrets.Append("DCRON_SECRET_")
            where place.Value.Contains(secret)
            select (place.Key, secret)
        );
        // Positive control: the searched text contains the secret references and masked values.
        Assert.All(
            [ReadDataFiles("journal.db*"), ReadDataFiles("audit.db*"), places["/api/jobs:export?full=true"]],
            text => Assert.Contains("${secret:api-key}", text)
        );
        Assert.All([ReadDataFiles("*.log"), places[$"/api/executions/{id}/output"]], text =>
            Assert.Contains("*** *** ***\n***\n", text)
        );
        Assert.All([places["/api/jobs"], places["/api/jobs/dump"]], text =>
            Assert.Contains("can read ${secret:api-key} with ps", text)
        );
    }

    [Theory]
    [InlineData("one", "/api/executions/ID/output", "job.delete-output")]
    [InlineData("all", null, "job.delete-output")]
    [InlineData("history", "/v1/jobs/JOB/executions", "job.delete-history")]
    public async Task A_password_printed_by_a_job_can_be_deleted_from_every_stored_copy_of_the_output(
        string name,
        string? route,
        string action
    )
    {
        var job = $"leak-{name}";
        var password = $"printed-{name}-4711";
        var backup = Path.Combine(node.One.Directory, $"{name}.json");
        using var hook = new WebhookReceiver();
        for (var i = 0; i < 100; i++)
            hook.StatusCodes.Enqueue(503);
        await node.DcronAsync(
            node.AdminToken,
            "channel",
            "set",
            job,
            "type=webhook",
            $"url={hook.Address}",
            $"jobs={job}"
        );
        var command = $"echo error: printed-{name}-$((4710+1)); exit 1";
        await Process.PutJobAsync(job, new { schedule = "@manually", work = new { kind = "shell", command } });
        var id = await node.DcronAsync(node.AdminToken, "job", "run", job);
        string[] paths =
        [
            $"/api/executions/{id}/output",
            $"/api/executions/{id}",
            "/api/alerts",
            $"/api/executions?job={job}",
            "/api/night?when=12h",
            $"/v1/jobs/{job}/executions",
            "/api/findings",
            $"/api/jobs/{job}/why",
            $"/api/jobs/{job}",
            "/api/alerts/deliveries",
            "/api/audit",
        ];
        await node.One.UntilAsync("a notification is pending", () => hook.StatusCodes.Count < 100);
        await Until.SeenAsync("the copies exist", FindAsync, found =>
            found.IsSupersetOf([paths[0], paths[2], paths[4], paths[5], "backup"])
        );

        if (route is null)
            await node.DcronAsync(node.AdminToken, "execution", "delete-output", "--job", job, "--yes");
        else
            Assert.Equal(
                200,
                await node.SendAsync(node.AdminToken, "DELETE", route.Replace("ID", id).Replace("JOB", job))
            );
        hook.StatusCodes.Clear();

        Assert.Empty(await FindAsync());
        await node.One.UntilAsync("the notification is sent", () => !hook.Received.IsEmpty);
        Assert.DoesNotContain(password, Assert.Single(hook.Received));
        Assert.Equal(
            "Done",
            JoinProperties(Assert.Single(await node.GetAuditEntriesAsync("--action", action, "--job", job)), "outcome")
        );

        async Task<HashSet<string>> FindAsync()
        {
            File.Delete(backup);
            await node.DcronAsync(node.AdminToken, "backup", "create", backup);
            var places = new Dictionary<string, string> { ["backup"] = BackupText.ReadPages(backup) };
            foreach (var path in paths)
                places[path] = await (await Process.Http.GetAsync(path)).Content.ReadAsStringAsync();
            return [.. places.Where(place => place.Value.Contains(password)).Select(place => place.Key)];
        }
    }

    // Without a notification, the alert is the last journal entry before the deletion.
    [Fact]
    public async Task Deleting_output_removes_the_journal_entry_of_the_latest_alert()
    {
        var work = new { kind = "shell", command = "echo error: latest-$((4710+1)); exit 1" };
        await Process.PutJobAsync("leak-latest", new { schedule = "@manually", work });
        await node.DcronAsync(node.AdminToken, "job", "run", "leak-latest");
        await Until.SeenAsync(
            "the alert is journaled",
            () => CountJournalCopiesAsync("latest-4711"),
            count => count > 0
        );

        await QueryJournalAsync(
            "CREATE TRIGGER keep BEFORE DELETE ON journal BEGIN SELECT RAISE(ABORT, 'denied'); END"
        );
        var refused = await Process.Http.DeleteAsync("/api/jobs/leak-latest/output");
        await QueryJournalAsync("DROP TRIGGER keep");
        Assert.Contains("stays in the store", await refused.Content.ReadAsStringAsync());
        await node.DcronAsync(node.AdminToken, "execution", "delete-output", "--job", "leak-latest", "--yes");

        Assert.Equal(0, await CountJournalCopiesAsync("latest-4711"));
    }

    [Theory]
    [InlineData("edited")]
    [InlineData("deleted")]
    public async Task A_typed_password_can_be_redacted_and_only_an_administrator_changes_the_audit_log(string how)
    {
        var (job, password) = ($"typed-{how}", $"Quince-{how}");
        await Process.PutJobAsync(
            job,
            new { schedule = "@daily", work = new { kind = "shell", command = $"true {password}" } }
        );
        var id = await node.DcronAsync(node.AdminToken, "run", job, "--env", $"LOGIN={password}", "--", password);
        await node.One.WaitForResultAsync(id);
        if (how == "edited")
            await Process.PutJobAsync(
                job,
                new { schedule = "@daily", work = new { kind = "shell", command = "true" } }
            );
        else
            await node.DcronAsync(node.AdminToken, "job", "delete", job, "--yes");
        var editor = await node.DcronAsync(node.AdminToken, "token", "create", job, "--role", "editor");
        string[] paths =
        [
            "/api/audit",
            $"/api/executions/{id}",
            how == "edited" ? $"/api/jobs/{job}/revisions" : "/api/jobs:deleted",
        ];
        Assert.Equal(paths, await FindAsync());
        Assert.NotEqual(0, await CountJournalCopiesAsync(password));

        Assert.Equal(200, await node.SendAsync(editor, "POST", $"/api/jobs/{job}/redact"));
        Assert.Equal(paths[..1], await FindAsync());
        Assert.Equal(0, await CountJournalCopiesAsync(password));
        await node.DcronAsync(node.AdminToken, "job", "redact", job, "--yes");

        Assert.Empty(await FindAsync());
        var run = Assert.Single(await node.GetAuditEntriesAsync("--action", "job.run", "--job", job));
        Assert.Matches($"^variables LOGIN; arguments .*; {id}; redacted by admin", JoinProperties(run, "detail"));

        async Task<string[]> FindAsync()
        {
            var pages = await Task.WhenAll(paths.Select(path => Process.Http.GetStringAsync(path)));
            return [.. paths.Where((_, i) => pages[i].Contains(password))];
        }
    }

    private async Task<long> CountJournalCopiesAsync(string text) =>
        (long)
            (
                await QueryJournalAsync(
                    $"SELECT count(*) FROM (SELECT message FROM journal UNION ALL SELECT snapshot FROM snapshot) WHERE instr(message, CAST('{text}' AS BLOB))"
                )
            )!;

    private async Task<object?> QueryJournalAsync(string sql)
    {
        await using var journal = new SqliteConnection($"Data Source={node.DataDirectory}/journal.db;Pooling=False");
        await journal.OpenAsync();
        await using var command = new SqliteCommand(sql, journal);
        return await command.ExecuteScalarAsync();
    }

    [Theory]
    [InlineData("127.0.0.1", false)]
    [InlineData("127.0.0.2", true)]
    public async Task Jobs_and_channels_honor_no_proxy_and_failures_name_the_proxy(string host, bool usesProxy)
    {
        using var receiver = new WebhookReceiver();
        var name = $"proxy-{host[^1]}";
        var url = $"{receiver.Address}".Replace("127.0.0.1", host, StringComparison.Ordinal);
        await Process.PutJobAsync(name, new { schedule = "@manually", work = new { kind = "http", url } });
        await node.DcronAsync(node.AdminToken, "channel", "set", name, "type=webhook", $"url={url}", "jobs=none");

        var ended = await node.One.WaitForResultAsync(await node.DcronAsync(node.AdminToken, "job", "run", name));
        var tested = await CliRun.RunAsync(
            ["channel", "test", name],
            "",
            $"{Process.Http.BaseAddress}",
            CliRun.WithVariables(("DCRON_TOKEN", node.AdminToken))
        );

        Assert.Equal(usesProxy ? 0 : 2, receiver.Received.Count);
        Assert.All([ended.GetRawText(), tested.Out + tested.Error], text =>
            Assert.Equal(usesProxy, text.Contains($"the proxy {node.Proxy}"))
        );
    }

    [Fact]
    public void Only_the_account_of_the_node_can_read_its_databases()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix permissions");
        var files = new DirectoryInfo(node.DataDirectory).GetFiles("*.db*");

        Assert.Superset(
            new HashSet<string> { "audit.db", "history.db", "journal.db" },
            files.Select(file => file.Name).ToHashSet()
        );
        Assert.DoesNotContain(files, file => file.UnixFileMode != (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task A_forbidden_work_kind_fails_without_retry_even_for_an_administrator()
    {
        await Process.PutJobAsync(
            "forbidden",
            new
            {
                schedule = "@manually",
                retry = new { attempts = 3 },
                work = new { kind = "noop" },
            }
        );

        var ended = await node.One.WaitForResultAsync(
            await node.DcronAsync(node.AdminToken, "job", "run", "forbidden")
        );

        Assert.Equal(
            "Failed not allowed on node only: dcron.executor.allow.kinds does not allow work of kind 'noop'",
            JoinProperties(Assert.Single(ended.GetProperty("attempts").EnumerateArray()), "outcome", "reason")
        );
    }

    [Fact]
    public async Task The_audit_log_records_caller_action_and_interface_and_is_filtered_by_permission()
    {
        await Process.PutJobAsync("site", SiteJob("other", "typed-in-0"));
        await Process.PutJobAsync("site", SiteJob("web", "typed-in-0"));
        var web = await node.DcronAsync(
            node.AdminToken,
            "token",
            "create",
            "web",
            "--role",
            "editor",
            "--label",
            "team=web"
        );
        foreach (var value in (string[])["typed-in-1", "typed-in-2", "typed-in-2"])
            await node.SendAsync(web, "PUT", "/api/jobs/site", SiteJob("web", value));
        await node.DcronAsync(web, "job", "pause", "site", "--reason", "=1+1, \"really\"");
        Assert.Equal(403, await node.SendAsync(web, "PUT", "/api/jobs/site", SiteJob("db", "")));
        Assert.Equal(403, await node.SendAsync(web, "GET", "/api/audit"));
        Assert.Equal(401, await node.SendAsync("nonsense", "GET", "/api/queue"));
        var own = await node.DcronAsync(web, "audit", "--job", "site");
        Assert.Equal(200, await node.SendAsync(web, "POST", "/v1/jobs/site/toggle"));

        var all = await node.GetAuditEntriesAsync("--who", "web");
        Assert.Equal(
            [
                "api job.put job/site Done",
                "api job.put job/site Done",
                "api job.pause job/site Done",
                "api job.put job/site Denied",
                "api request GET /api/audit Denied",
            ],
            all[..5].Select(entry => JoinProperties(entry, "door", "action", "thing", "outcome"))
        );
        Assert.Equal("dkron job.resume Done", JoinProperties(Assert.Single(all[5..]), "door", "action", "outcome"));
        Assert.Equal(
            "token 127.0.0.1 only changes work.stdin",
            JoinProperties(all[1], "kind", "address", "node", "detail")
        );
        Assert.Equal(
            JoinProperties(all[0], "revisionAfter", "after"),
            JoinProperties(all[1], "revisionBefore", "before")
        );
        Assert.DoesNotContain("typed-in", ReadDataFiles("audit.db*"));
        Assert.Contains(
            $"({JoinProperties(all[0], "token")}): editor",
            JoinProperties(
                Assert.Single(await node.GetAuditEntriesAsync("--action", "token", "--thing", "token/web")),
                "detail"
            )
        );
        Assert.Equal(
            "anonymous Denied",
            JoinProperties(
                Assert.Single(await node.GetAuditEntriesAsync("--thing", "GET /api/queue")),
                "kind",
                "outcome"
            )
        );
        Assert.Equal(3, own.Split('\n').Count(line => line.Contains("job/site")));
        Assert.DoesNotContain("127.0.0.1", own);
        Assert.Contains(
            ",\"'=1+1, \"\"really\"\"\",",
            await node.DcronAsync(node.AdminToken, "audit", "--job", "site", "--export", "csv")
        );

        var first = await Process.GetAsync($"/api/audit?who=web&limit={all.Count - 1}");
        var rest = await Process.GetAsync("/api/audit?who=web&cursor=" + JoinProperties(first, "next"));
        Assert.Equal(
            JoinProperties(all[0], "id"),
            JoinProperties(Assert.Single(rest.GetProperty("items").EnumerateArray()), "id")
        );
    }

    [Fact]
    public async Task Audits_changes_to_calendars_pauses_and_nodes()
    {
        await node.SendAsync(node.AdminToken, "PUT", "/api/calendars/off", new { dates = (string[])["2030-01-01"] });
        await node.SendAsync(node.AdminToken, "DELETE", "/api/calendars/off");
        await node.SendAsync(node.AdminToken, "POST", "/api/cluster/pause", new { reason = "a move" });
        await node.SendAsync(node.AdminToken, "POST", "/api/cluster/resume");
        await node.SendAsync(node.AdminToken, "POST", "/api/nodes/only/undrain");

        var last = (await node.GetAuditEntriesAsync())[^5..];
        Assert.Equal(
            [
                "calendar.put Done ",
                "calendar.delete Done ",
                "pause.set Done a move",
                "pause.lift Done ",
                "node.undrain Unchanged ",
            ],
            last.Select(entry => JoinProperties(entry, "action", "outcome", "detail"))
        );
        Assert.Contains("2030-01-01", JoinProperties(last[1], "before"));
    }

    private static object SiteJob(string team, string stdin) =>
        new
        {
            schedule = "@manually",
            labels = new { team },
            work = new
            {
                kind = "shell",
                command = "true",
                stdin,
            },
        };

    private static string JoinProperties(JsonElement entry, params string[] members) =>
        string.Join(' ', members.Select(entry.GetProperty));

    // Uses cat, because the node locks some of these files against other .NET programs.
    private string ReadDataFiles(string pattern)
    {
        var files = Directory
            .GetFiles(node.DataDirectory, pattern, SearchOption.AllDirectories)
            .Except([Path.Combine(node.DataDirectory, "secrets", "db")]);
        var start = new ProcessStartInfo("cat", ["/dev/null", .. files])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var cat = System.Diagnostics.Process.Start(start)!;
        return cat.StandardOutput.ReadToEnd();
    }
}
