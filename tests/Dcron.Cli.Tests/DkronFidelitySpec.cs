using System.Text.Json;
using System.Text.RegularExpressions;

namespace Dcron.Cli.Tests;

/// <summary>Migrates jobs as Dkron 4.0.9 lists them with <c>dcron migrate dkron</c>, and reads them back through the
/// Dkron API.</summary>
public sealed partial class DkronFidelitySpec
{
    private const string DkronJobs = """
        [{"id":"backup-db","name":"backup-db","displayname":"Backup of the database","timezone":"Europe/Madrid","schedule":"0 15 3 * * *","owner":"Ops","owner_email":"ops@example.com","success_count":412,"error_count":3,"last_success":"2025-12-19T02:15:01.204811789Z","last_error":"2025-11-02T02:15:09.31Z","disabled":false,"tags":{"my_role":"db:1"},"metadata":{"team":"data"},"retries":2,"dependent_jobs":["verify-backup","report"],"parent_job":"","processors":{"files":{"forward":"true","log_dir":"/var/log/backups"}},"concurrency":"forbid","executor":"shell","executor_config":{"command":"/opt/backup.sh --full","cwd":"/srv","env":"A=1,B=2","shell":"true","timeout":"1h30m"},"status":"partially_failed","next":"2025-12-20T02:15:00Z","ephemeral":false,"starts_at":null,"expires_at":null},
        {"id":"every-minute","name":"every-minute","displayname":"","timezone":"","schedule":"@every 1m30s","owner":"","owner_email":"","success_count":0,"error_count":0,"last_success":null,"last_error":null,"disabled":true,"tags":null,"metadata":null,"retries":0,"dependent_jobs":null,"parent_job":"","processors":{},"concurrency":"allow","executor":"http","executor_config":{"body":"{\"a\":1}","debug":"true","expectBody":"ok","expectCode":"200,204","headers":"[\"Content-Type: application/json\",\"X-Time: 10:30\"]","method":"POST","timeout":"10","url":"https://example.org/hook?a=b\u0026c=\u003cd\u003e"},"status":"","next":"2025-12-20T02:16:30Z","ephemeral":false,"starts_at":"2026-01-01T00:00:00Z","expires_at":"2036-01-01T00:00:00Z"},
        {"id":"once","name":"once","displayname":"","timezone":"","schedule":"@at 2036-02-01T10:00:00+06:00","owner":"","owner_email":"","success_count":0,"error_count":0,"last_success":null,"last_error":null,"disabled":false,"tags":{"dc":"dc1:1","server":"true"},"metadata":null,"retries":0,"dependent_jobs":null,"parent_job":"","processors":{},"concurrency":"allow","executor":"kafka","executor_config":{"brokerAddress":"kafka:9092","message":"","topic":"t"},"status":"","next":"2036-02-01T10:00:00+06:00","ephemeral":true,"starts_at":null,"expires_at":null},
        {"id":"report","name":"report","displayname":"","timezone":"","schedule":"0 0 ~ 13 * FRI","owner":"","owner_email":"","success_count":9,"error_count":0,"last_success":"2025-12-19T02:20:00Z","last_error":null,"disabled":false,"tags":null,"metadata":null,"retries":0,"dependent_jobs":null,"parent_job":"backup-db","processors":{"slack":{"channel":"#ops","team":"x"}},"concurrency":"","executor":"shell","executor_config":{"command":"report --since 'last friday'"},"status":"success","next":"0001-01-01T00:00:00Z","ephemeral":false,"starts_at":null,"expires_at":null},
        {"id":"verify-backup","name":"verify-backup","displayname":"","timezone":"","schedule":"","owner":"","owner_email":"","success_count":409,"error_count":0,"last_success":"2025-12-19T02:17:12.5Z","last_error":null,"disabled":false,"tags":null,"metadata":null,"retries":0,"dependent_jobs":null,"parent_job":"backup-db","processors":{},"concurrency":"allow","executor":"shell","executor_config":{"command":"verify","mem_limit":"512MB","mem_limit_kb":""},"status":"success","next":"0001-01-01T00:00:00Z","ephemeral":false,"starts_at":null,"expires_at":null}]
        """;

    [Fact]
    public async Task Every_field_of_a_migrated_job_reads_back_unchanged()
    {
        await using var dcron = await ApiHost.StartAsync();
        await using var dkron = await FakeServer.StartAsync(_ => (200, DkronJobs));

        var run = await CliRun.RunAsync([
            "migrate",
            "dkron",
            "--from",
            dkron.Url,
            "--endpoint",
            dcron.Http.BaseAddress!.ToString(),
        ]);
        var copied = (await dcron.GetAsync("/v1/jobs")).Json;

        Assert.Equal((0, "5 of 5 jobs copied\n"), (run.ExitCode, run.Out));
        foreach (var (before, after) in JsonElement.Parse(DkronJobs).EnumerateArray().Zip(copied.EnumerateArray()))
        {
            // The "next" field is not compared, because Dcron recalculates the next due time.
            foreach (var field in before.EnumerateObject().Where(field => field.Name != "next"))
                Assert.Equal(
                    $"{field.Name} {ExtraFractionDigits().Replace(field.Value.GetRawText(), "")}",
                    $"{field.Name} {after.GetProperty(field.Name).GetRawText()}"
                );
        }
    }

    [Fact]
    public async Task Reports_each_behaviour_difference_once_with_the_affected_jobs()
    {
        await using var dcron = await ApiHost.StartAsync();
        await using var dkron = await FakeServer.StartAsync(_ => (200, DkronJobs));

        var run = await CliRun.RunAsync([
            "migrate",
            "dkron",
            "--from",
            dkron.Url,
            "--endpoint",
            dcron.Http.BaseAddress!.ToString(),
            "--dry-run",
        ]);

        foreach (
            var (about, jobs) in new[]
            {
                ("target: the job has no tags", "(every-minute, report, verify-backup)"),
                ("retries: the delay", "(backup-db)"),
                ("schedule: @every is aligned", "(every-minute)"),
                ("dependent jobs run in parallel", "(report, verify-backup)"),
                ("schedule: when daylight saving time", "(backup-db)"),
                ("concurrency: forbid also applies", "(backup-db)"),
                ("executor 'kafka' is not built into", "(once)"),
                ("processor slack", "(report)"),
            }
        )
            Assert.EndsWith(
                jobs,
                Assert.Single(run.ErrorLines, line => line.Contains(about, StringComparison.Ordinal)),
                StringComparison.Ordinal
            );
    }

    // Dkron timestamps have nine fractional digits, but .NET keeps only seven.
    [GeneratedRegex(@"(?<=\.\d{7})\d{2}(?=Z)", RegexOptions.None, 1000)]
    private static partial Regex ExtraFractionDigits();
}
