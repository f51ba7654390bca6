using System.Text.Json;

namespace Dcron.Cli.Tests;

public sealed class RunVerbSpec
{
    private const string Id = "backup.20261124T070000Z.m1";
    private const string Started = $$"""{"executionId":"{{Id}}"}""";
    private const string NoScheduler = """{"detail":"No active scheduler."}""";

    private const string Job = """
        {"name":"backup","schedule":"@manually","overlap":"skip","inputs":[{"name":"pin","kind":"secret"}],
         "work":{"kind":"shell","command":"backup.sh"},"open":[{"id":"backup.1","due":"DUE"}]}
        """;

    [Theory]
    [InlineData("backup")]
    [InlineData("backup --force --by ada --key k --in-place-of backup.20261124T030000Z")]
    [InlineData("backup --env A=b --input day=1 --input-file pin=- -- --dry-run x -- -y")]
    public async Task Sends_the_same_request_as_job_run(string call)
    {
        await using var server = await FakeServer.StartAsync(_ => (202, Started));

        var run = await server.RunAsync("1234", ["run", .. call.Split(' ')]);
        var released = await server.RunAsync("1234", ["job", "run", .. call.Split(' ')]);

        Assert.Equal(new CliRun(0, Id + "\n", ""), run);
        Assert.Equal(released, run);
        Assert.Equal(2, server.Requests.Count);
        Assert.Single(server.Requests.Distinct());
    }

    [Theory]
    [InlineData("run backup --dryrun", "Unknown option '--dryrun'. Did you mean '--dry-run'?")]
    [InlineData("run backup --contxt staging", "Unknown option '--contxt'. Did you mean '--context'?")]
    [InlineData("run --bogus backup", "Unknown option '--bogus'")]
    [InlineData("run backup -x", "Unknown option '-x'")]
    [InlineData("run backup -dry-run", "Unexpected argument '-dry-run'")]
    [InlineData("run backup other", "Unexpected argument 'other'")]
    [InlineData("run backup other -- x", "Unexpected argument 'other'")]
    [InlineData("run backup --env A=b C=d", "Unexpected argument 'C=...'")]
    [InlineData("run backup --key --dry-run", "Option '--key' requires a value")]
    [InlineData("run backup --dry-run=maybe", "--help")]
    [InlineData("run", "--help")]
    public async Task Rejects_unknown_options_and_arguments_and_sends_nothing(string call, string error)
    {
        await using var server = await FakeServer.StartAsync(_ => (202, Started));

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(error, run.Error);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("Succeeded", 0)]
    [InlineData("Failed", 1)]
    [InlineData("TimedOut", 1)]
    [InlineData("Cancelled", 1)]
    [InlineData("Skipped", 1)]
    [InlineData("Lost", 1)]
    public async Task Waits_for_the_final_outcome_when_the_first_attempt_fails(string outcome, int exitCode)
    {
        var answers = new Queue<(int, string)>([(202, Started), (200, Execution(null)), (200, Execution(outcome))]);
        await using var server = await FakeServer.StartAsync(_ => answers.Dequeue());

        var run = await server.RunAsync("", ["run", "backup", "--wait"], terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

        Assert.Equal((exitCode, Id + "\n"), (run.ExitCode, run.Out));
        Assert.Empty(answers);
    }

    [Theory]
    [InlineData("exit code 3", "exit code 3", true, true)]
    [InlineData("another cause", "exit code 3", true, true)]
    [InlineData("not allowed on node n1: a rule", "not allowed on node n1: a rule", true, false)]
    [InlineData("not started: a cause", "not started: a cause", true, false)]
    [InlineData("a cause", "a cause", false, false)]
    public async Task Prints_a_reason_once_and_suggests_logs_only_if_an_attempt_ran(
        string reason,
        string attemptReason,
        bool hasStartTime,
        bool suggestsLogs
    )
    {
        var attempt = new
        {
            node = "n1",
            number = 1,
            outcome = "Failed",
            reason = attemptReason,
            startedAt = hasStartTime ? "2026-11-24T07:00:00Z" : null,
        };
        var execution = JsonSerializer.Serialize(
            new
            {
                id = Id,
                outcome = "Failed",
                reason,
                attempts = new[] { attempt },
            }
        );
        await using var server = await FakeServer.StartAsync(request =>
            request[0] == 'P' ? (202, Started) : (200, execution)
        );

        var run = await server.RunAsync("run", "backup", "--wait");

        Assert.Single(run.ErrorLines, line => line.Contains(reason, StringComparison.Ordinal));
        Assert.Equal((1, suggestsLogs), (run.ExitCode, run.Error.Contains("dcron logs", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Retries_the_request_with_the_same_idempotency_key_during_a_failover()
    {
        var answers = new Queue<(int, string)>([
            (503, NoScheduler),
            (202, Started),
            (503, NoScheduler),
            (404, "{}"),
            (200, Execution("Succeeded")),
        ]);
        var keys = new List<string>();
        FakeServer? self = null;
        await using var server = self = await FakeServer.StartAsync(request =>
        {
            if (request.StartsWith("POST", StringComparison.Ordinal))
                keys.Add(self!.Headers["Idempotency-Key"]);
            return answers.Dequeue();
        });

        var run = await server.RunAsync("", ["run", "backup", "--wait", "-o", "json"], terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

        Assert.Equal((0, "Succeeded"), (run.ExitCode, JsonElement.Parse(run.Out).GetProperty("outcome").GetString()));
        Assert.Equal([keys[0], keys[0]], keys);
    }

    [Theory]
    [InlineData("--input pin=s3cret --wait -- --full", "2026-11-25", 0, "nothing was started")]
    [InlineData("", "2026-11-25", 1, "input 'pin'")]
    [InlineData("--input pin=s3cret --input pinn=1", "2026-11-25", 1, "'pinn'")]
    [InlineData("--input pin=s3cret --in-place-of nonsense", "2026-11-25", 1, "inPlaceOf")]
    [InlineData("--input pin=s3cret", "2026-11-24", 1, "overlap policy is skip")]
    [InlineData("--input pin=s3cret --force", "2026-11-24", 0, "nothing was started")]
    public async Task A_dry_run_only_reads_the_job(string options, string unfinishedDue, int exitCode, string note)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, Job.Replace("DUE", unfinishedDue + "T00:00:00Z", StringComparison.Ordinal))
        );

        var run = await server.RunAsync([
            "run",
            "backup",
            "--dry-run",
            .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        ]);

        Assert.Contains(note, run.Error);
        Assert.Equal(
            (exitCode, exitCode == 0),
            (run.ExitCode, run.Out.Contains("backup.sh", StringComparison.Ordinal))
        );
        Assert.DoesNotContain("s3cret", run.Out + run.Error);
        Assert.Equal("GET /api/jobs/backup", Assert.Single(server.Requests).Request);
    }

    private static string Execution(string? outcome) =>
        $$"""{"id":"{{Id}}","outcome":{{JsonSerializer.Serialize(outcome)}},"attempts":[{"node":"n1","number":1,"state":"ended","outcome":"Failed"}]}""";
}
