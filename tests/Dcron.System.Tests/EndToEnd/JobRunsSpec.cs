using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Tests the environment and the results of real jobs on one real node.</summary>
[Collection(OneNodeCollection.Name)]
public sealed class JobRunsSpec(OneNode node)
{
    private const string ManualSchedule = "@manually";

    [Fact]
    public async Task A_job_gets_its_identity_in_environment_variables()
    {
        await node.Process.PutJobAsync("who", ShellJob("env | grep ^DCRON_"));

        var execution = await node.RunJobAsync("who");

        var seen = GetOutput(execution)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(l => l.Split('=', 2))
            .ToDictionary(p => p[0], p => p[1]);
        Assert.Equal(
            new Dictionary<string, string>
            {
                ["DCRON_JOB"] = "who",
                ["DCRON_EXECUTION_ID"] = execution.GetProperty("id").GetString()!,
                ["DCRON_ATTEMPT"] = "1",
                ["DCRON_DUE_TIME"] = execution.GetProperty("due").GetString()!,
                ["DCRON_TRIGGER"] = "manual",
                ["DCRON_NODE"] = OneNode.Name,
            },
            seen
        );
    }

    [Fact]
    public async Task A_scheduled_job_gets_its_due_time_and_never_starts_early()
    {
        var file = Path.Combine(node.Directory, "scheduled");
        await node.Process.PutJobAsync(
            "scheduled",
            ShellJob($"echo $DCRON_TRIGGER $DCRON_DUE_TIME $(date +%s.%N) >> {file}", "* * * * * *")
        );
        List<string[]> lines = [];
        // A slow run may write its line after the next one, so wait until there is no gap.
        await node.UntilAsync("five runs, each due a second after the one before", () =>
        {
            if (!File.Exists(file))
                return false;
            lines = [.. File.ReadAllLines(file).Select(l => l.Split(' '))];
            var dues = lines.Select(l => DateTimeOffset.Parse(l[1])).Order().ToList();
            return dues.Count >= 5
                && dues.SequenceEqual(Enumerable.Range(0, dues.Count).Select(i => dues[0].AddSeconds(i)));
        });
        await node.DcronAsync("job", "delete", "scheduled");

        Assert.All(lines, l => Assert.Equal("schedule", l[0]));
        Assert.All(lines, l =>
            Assert.True(
                DateTimeOffset.Parse(l[1]).ToUnixTimeSeconds() <= double.Parse(l[2]),
                $"{l[2]} is before {l[1]}"
            )
        );
    }

    [Fact]
    public async Task A_failing_job_is_retried_until_an_attempt_succeeds()
    {
        await node.Process.PutJobAsync(
            "third-time-lucky",
            new
            {
                schedule = ManualSchedule,
                work = new
                {
                    kind = "shell",
                    command = "echo attempt $DCRON_ATTEMPT; test $DCRON_ATTEMPT -eq 3 || exit 9",
                },
                retry = new
                {
                    attempts = 5,
                    delay = "1s",
                    backoff = 1,
                },
            }
        );

        var execution = await node.RunJobAsync("third-time-lucky");

        Assert.Equal("Succeeded", execution.GetProperty("outcome").GetString());
        var attempts = execution.GetProperty("attempts").EnumerateArray().ToList();
        Assert.Equal(
            [(1, "Failed", 9), (2, "Failed", 9), (3, "Succeeded", 0)],
            attempts.Select(a =>
                (GetInt32(a, "number"), a.GetProperty("outcome").GetString()!, GetInt32(a, "exitCode"))
            )
        );
        Assert.Equal(
            ["attempt 1\n", "attempt 2\n", "attempt 3\n"],
            attempts.Select(a => a.GetProperty("output").GetString()!)
        );
        var starts = attempts.Select(a => a.GetProperty("startedAt").GetDateTimeOffset()).ToList();
        Assert.All(starts.Zip(starts.Skip(1), (one, next) => next - one), pause =>
            Assert.True(pause >= TimeSpan.FromSeconds(1), $"{pause}")
        );
    }

    [Fact]
    public async Task An_execution_fails_when_its_last_attempt_fails()
    {
        await node.Process.PutJobAsync(
            "hopeless",
            new
            {
                schedule = ManualSchedule,
                work = new { kind = "shell", arguments = new[] { "sh", "-c", "exit 4" } },
                retry = new { attempts = 2, delay = "1s" },
            }
        );

        var execution = await node.RunJobAsync("hopeless");

        Assert.Equal(
            ("Failed", "exit code 4"),
            (execution.GetProperty("outcome").GetString(), execution.GetProperty("reason").GetString())
        );
        Assert.Equal(2, execution.GetProperty("attempts").GetArrayLength());
    }

    [Fact]
    public async Task Streams_the_output_of_a_running_job()
    {
        var go = Path.Combine(node.Directory, "go");
        await node.Process.PutJobAsync(
            "talks",
            ShellJob($"echo first; until test -e {go}; do sleep 0.1; done; echo last")
        );
        var id = (await node.DcronAsync("job", "run", "talks")).Out.Trim();

        using var response = await node.Process.Http.GetAsync(
            $"/api/executions/{id}/output?follow=true",
            HttpCompletionOption.ResponseHeadersRead
        );
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        Assert.Equal("first", await reader.ReadLineAsync());
        await File.WriteAllTextAsync(go, "");

        Assert.Equal("last\n", await reader.ReadToEndAsync());
        await node.WaitForResultAsync(id);
        Assert.Equal("first\nlast\n", await node.Process.Http.GetStringAsync($"/api/executions/{id}/output"));
    }

    [Fact]
    public async Task A_timeout_kills_the_whole_process_group_even_if_SIGTERM_is_ignored()
    {
        var pids = Path.Combine(node.Directory, "pids");
        var deaf = $"sh -c 'trap \"\" TERM; echo $$ >> {pids}; while :; do sleep 1; done' &";
        await node.Process.PutJobAsync(
            "overlong",
            new
            {
                schedule = ManualSchedule,
                work = new
                {
                    kind = "shell",
                    command = $"{deaf} echo $$ >> {pids}; sleep 600 & echo $! >> {pids}; wait",
                },
                timeout = "3s",
                killGrace = "1s",
            }
        );

        var execution = await node.RunJobAsync("overlong");

        Assert.Equal("TimedOut", execution.GetProperty("outcome").GetString());
        var started = await File.ReadAllLinesAsync(pids);
        Assert.Equal(3, started.Length);
        await node.UntilAsync("nothing of the job lives", () => !started.Any(IsAlive));
    }

    [Fact]
    public async Task A_job_does_not_run_after_the_pause_command_returns()
    {
        var witness = Path.Combine(node.Directory, "witness");
        var subject = Path.Combine(node.Directory, "subject");
        await node.Process.PutJobAsync("witness", ShellJob($"echo x >> {witness}", "* * * * * *"));
        await node.Process.PutJobAsync("subject", ShellJob($"echo x >> {subject}", "* * * * * *"));
        await node.UntilAsync("the job runs", () => CountLines(subject) >= 2);

        await node.DcronAsync("job", "pause", "subject");
        await node.UntilAsync("what had started has ended", async () =>
            (await node.Process.GetAsync("/api/jobs/subject/executions"))
                .GetProperty("items")
                .EnumerateArray()
                .All(e => e.GetProperty("outcome").ValueKind == JsonValueKind.String)
        );
        var written = CountLines(subject);
        var seen = CountLines(witness);
        await node.UntilAsync("the other job has gone on", () => CountLines(witness) >= seen + 4);

        Assert.Equal(written, CountLines(subject));
        await node.DcronAsync("job", "resume", "subject");
        await node.UntilAsync("the job runs again", () => CountLines(subject) > written);
        await node.DcronAsync("job", "delete", "subject");
        await node.DcronAsync("job", "delete", "witness");
    }

    [Fact]
    public async Task An_HTTP_job_sends_its_request_and_checks_the_response()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.EndsWith("/good", StringComparison.Ordinal) ? (200, "all well") : (503, "not today")
        );
        await node.Process.PutJobAsync(
            "call",
            new
            {
                schedule = ManualSchedule,
                work = new
                {
                    kind = "http",
                    url = server.Url + "/good",
                    method = "POST",
                    body = "ping",
                    expectedBody = "well$",
                },
            }
        );
        await node.Process.PutJobAsync(
            "call-in-vain",
            new { schedule = ManualSchedule, work = new { kind = "http", url = server.Url + "/bad" } }
        );

        var good = await node.RunJobAsync("call");
        var bad = await node.RunJobAsync("call-in-vain");

        Assert.Equal(
            ("Succeeded", "Failed"),
            (good.GetProperty("outcome").GetString(), bad.GetProperty("outcome").GetString())
        );
        Assert.Contains("503", bad.GetProperty("reason").GetString());
        Assert.Contains("all well", GetOutput(good));
        Assert.Equal([("POST /good", "ping"), ("GET /bad", "")], server.Requests);
    }

    private static object ShellJob(string command, string schedule = ManualSchedule) =>
        new { schedule, work = new { kind = "shell", command } };

    private static string GetOutput(JsonElement execution) =>
        execution.GetProperty("attempts")[0].GetProperty("output").GetString()!;

    private static int GetInt32(JsonElement element, string property) => element.GetProperty(property).GetInt32();

    private static int CountLines(string file) => File.Exists(file) ? File.ReadAllLines(file).Length : 0;

    // A zombie counts as dead, because reaping it is not the job's responsibility.
    private static bool IsAlive(string pid)
    {
        try
        {
            return !File.ReadAllText($"/proc/{pid}/stat").Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }
}
