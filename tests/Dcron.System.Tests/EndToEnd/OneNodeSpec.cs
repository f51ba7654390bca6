using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Tests the commands of the real <c>dcron</c> against a real <c>dcrond</c>.</summary>
public sealed class OneNodeSpec : IClassFixture<OneNode>
{
    private const string ManualSchedule = "@manually";

    private readonly OneNode node;

    public OneNodeSpec(OneNode node)
    {
        this.node = node;
        node.StartsCliProcess = true;
    }

    [Fact]
    public async Task Runs_jobs_applied_from_YAML_and_JSON_files()
    {
        var file = Path.Combine(node.Directory, "yaml-runs");
        var yaml = Path.Combine(node.Directory, "jobs.yaml");
        await File.WriteAllTextAsync(
            yaml,
            $$"""
            name: from-yaml
            schedule: "@every 1s"
            work: { kind: shell, command: "echo yaml >> {{file}}" }
            ---
            name: from-yaml-2
            schedule: "{{ManualSchedule}}"
            work: { kind: noop }
            """
        );
        var json = Path.Combine(node.Directory, "job.json");
        await File.WriteAllTextAsync(
            json,
            $$$"""{"name": "from-json", "schedule": "* * * * * *", "work": {"kind": "shell", "command": "echo json >> {{{file}}}"}}"""
        );

        Assert.Equal(
            ["created from-yaml", "created from-yaml-2"],
            (await node.DcronAsync("job", "apply", "-f", yaml)).OutLines
        );
        Assert.Equal(["created from-json"], (await node.DcronAsync("job", "apply", "-f", json)).OutLines);

        await node.UntilAsync("both jobs have run", () =>
            File.Exists(file) && File.ReadAllLines(file).Distinct().Order().SequenceEqual(["json", "yaml"])
        );
        Assert.Equal(["unchanged from-json"], (await node.DcronAsync("job", "apply", "-f", json)).OutLines);
        foreach (var name in new[] { "from-yaml", "from-yaml-2", "from-json" })
            Assert.Equal([$"deleted {name}"], (await node.DcronAsync("job", "delete", name)).OutLines);
        Assert.Equal(1, (await node.TryDcronAsync("job", "show", "from-json")).ExitCode);
    }

    [Fact]
    public async Task Lists_shows_pauses_and_resumes_a_job_and_prints_its_next_due_times()
    {
        await PutJobAsync(
            "yearly",
            new
            {
                schedule = "0 12 24 12 *",
                timezone = "Europe/Berlin",
                work = new { kind = "noop" },
            }
        );

        var row = Assert.Single((await node.DcronAsync("job", "list")).OutLines, l =>
            l.StartsWith("yearly ", StringComparison.Ordinal)
        );
        Assert.Matches(@"^yearly +0 12 24 12 \* +Europe/Berlin +active +\d{4}-12-24T11:00:00Z +-$", row);
        Assert.Contains("timezone", (await node.DcronAsync("job", "show", "yearly")).Out);
        var next = (await node.DcronAsync("job", "next", "yearly", "--count", "3")).OutLines;
        Assert.Equal(3, next.Length);
        Assert.All(next, due => Assert.EndsWith("-12-24T11:00:00Z", due));

        Assert.Equal(
            ["paused yearly"],
            (await node.DcronAsync("job", "pause", "yearly", "--reason", "too far off")).OutLines
        );
        var paused = (await node.DcronAsync("job", "show", "yearly", "-o", "json")).Json;
        Assert.Equal(
            ("paused", "too far off"),
            (GetString(paused, "state"), GetString(paused.GetProperty("paused"), "reason"))
        );
        Assert.Equal(["resumed yearly"], (await node.DcronAsync("job", "resume", "yearly")).OutLines);
        Assert.Equal(
            JsonValueKind.Null,
            (await node.DcronAsync("job", "show", "yearly", "-o", "json")).Json.GetProperty("paused").ValueKind
        );
    }

    [Fact]
    public async Task Explains_why_a_job_did_or_did_not_run()
    {
        await PutJobAsync("ticks", new { schedule = "* * * * * *", work = new { kind = "noop" } });
        await PutJobAsync(
            "gpu",
            new
            {
                schedule = "0 3 * * *",
                work = new { kind = "noop" },
                target = new { tags = new { gpu = "yes" } },
            }
        );
        await node.UntilAsync("a due time is recorded", async () =>
            (await node.DcronAsync("job", "why", "ticks")).OutLines.Any(l =>
                l.Contains(" Succeeded ", StringComparison.Ordinal)
            )
        );

        var lines = (await node.DcronAsync("job", "why", "ticks")).OutLines;
        Assert.Contains("Nothing is blocking this job.", lines);
        Assert.Contains(lines, l =>
            l.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                is [_, "Succeeded", OneNode.Name, var late, OneNode.Name, "-"]
            && late.EndsWith('s')
        );
        Assert.Contains(
            "  No node can run the job: no node has the tag gpu=yes.",
            (await node.DcronAsync("job", "why", "gpu")).OutLines
        );
        await node.DcronAsync("job", "pause", "ticks", "--reason", "too loud", "--by", "ada");
        Assert.Contains((await node.DcronAsync("job", "why", "ticks")).OutLines, l =>
            l.Contains("by ada (too loud). To resume it, run 'dcron job resume ticks'.", StringComparison.Ordinal)
        );
        Assert.Contains(
            "The job did not exist",
            (await node.DcronAsync("job", "why", "gpu", "2020-01-01T00:00:00Z")).Out
        );
        foreach (var name in new[] { "ticks", "gpu" })
            await node.DcronAsync("job", "delete", name);
    }

    [Fact]
    public async Task A_finished_run_shows_its_overridden_arguments_and_environment()
    {
        await PutJobAsync(
            "level",
            new { schedule = ManualSchedule, work = new { kind = "shell", command = "echo $LEVEL $1" } }
        );
        var id = (await node.DcronAsync("job", "run", "level", "--env", "LEVEL=debug", "--", "--full")).Out.Trim();
        await node.WaitForResultAsync(id);

        var shown = (await node.DcronAsync("execution", "show", id)).Out;

        Assert.Matches(@"(?m)^outcome +Succeeded$", shown);
        Assert.Contains("debug", shown);
        Assert.Contains("--full", shown);
    }

    [Fact]
    public async Task A_manual_run_is_in_the_history_with_its_output()
    {
        await PutJobAsync(
            "greet",
            new { schedule = ManualSchedule, work = new { kind = "shell", command = "echo hello; echo trouble >&2" } }
        );

        var id = GetString(await node.RunJobAsync("greet"), "id");

        var shown = (await node.DcronAsync("execution", "show", id)).Out;
        Assert.Matches(@"(?m)^outcome +Succeeded$", shown);
        Assert.Matches($@"(?m)^{OneNode.Name} +1 +Succeeded ", shown);
        Assert.Matches(@"(?i)Exit +CPU +Memory.*\n.*s +0 +[\d.]+s", shown);
        Assert.Equal(["hello", "trouble"], (await node.DcronAsync("execution", "output", id)).OutLines.Order());
        var history = (await node.DcronAsync("job", "history", "greet")).OutLines;
        Assert.Matches($@"^{id} +Succeeded +{OneNode.Name} +1 ", Assert.Single(history[1..]));
        Assert.Equal(
            0,
            (await node.DcronAsync("execution", "show", id, "-o", "json"))
                .Json.GetProperty("attempts")[0]
                .GetProperty("exitCode")
                .GetInt32()
        );
    }

    [Fact]
    public async Task Node_list_and_cluster_show_print_the_node_and_the_active_scheduler()
    {
        var nodes = (await node.DcronAsync("node", "list", "-o", "json")).Json;
        Assert.Equal(
            (OneNode.Name, "up"),
            (GetString(Assert.Single(nodes.EnumerateArray()), "name"), GetString(nodes[0], "status"))
        );
        Assert.Matches(
            $@"(?m)^{OneNode.Name} +127\.0\.0\.1:{node.Process.Port} +up +api,executor,scheduler ",
            (await node.DcronAsync("node", "list")).Out
        );

        var cluster = (await node.DcronAsync("cluster", "show", "-o", "json")).Json;
        Assert.Equal(
            (OneNode.Name, 1),
            (
                GetString(cluster.GetProperty("scheduler"), "node"),
                cluster.GetProperty("scheduler").GetProperty("term").GetInt64()
            )
        );
        Assert.Matches($@"(?m)^scheduler +{OneNode.Name} ", (await node.DcronAsync("cluster", "show")).Out);
    }

    [Theory]
    [InlineData("job list")]
    [InlineData("job show shape")]
    [InlineData("job next shape")]
    [InlineData("job history shape")]
    [InlineData("job run shape")]
    [InlineData("job pause shape")]
    [InlineData("job resume shape")]
    [InlineData("node list")]
    [InlineData("cluster show")]
    [InlineData("crontab export")]
    public async Task Commands_support_JSON_output(string call)
    {
        await PutJobAsync("shape", new { schedule = "@yearly", work = new { kind = "noop" } });

        var run = await node.DcronAsync([.. call.Split(' '), "--output", "json"]);

        Assert.True(run.Json.ValueKind is JsonValueKind.Object or JsonValueKind.Array);
    }

    [Fact]
    public async Task Exits_with_1_if_rejected_2_on_usage_errors_and_3_if_unreachable()
    {
        var refused = await node.TryDcronAsync("job", "show", "there-is-none");
        Assert.Equal(
            (1, "", "dcron: Job 'there-is-none' does not exist (404)"),
            (refused.ExitCode, refused.Out, Assert.Single(refused.ErrorLines))
        );

        var invalid = await node.DcronWithInputAsync(
            "name: bad\nschedule: every tuesday\nwork: { kind: shell, comand: x }\ncolour: red\n",
            "job",
            "apply",
            "-f",
            "-"
        );
        Assert.Equal(1, invalid.ExitCode);
        Assert.All(new[] { "schedule", "work.comand", "colour" }, field =>
            Assert.Contains(invalid.ErrorLines, l => l.Contains(field, StringComparison.Ordinal))
        );
        Assert.Equal(1, (await node.TryDcronAsync("job", "show", "bad")).ExitCode);

        var wrong = await node.TryDcronAsync("job", "lits");
        Assert.Equal(2, wrong.ExitCode);
        Assert.Contains("lits", Assert.Single(wrong.ErrorLines));

        var unreached = await node.TryDcronAsync("job", "list", "--endpoint", $"http://127.0.0.1:1");
        Assert.Equal(3, unreached.ExitCode);
        Assert.Contains("cannot be reached", Assert.Single(unreached.ErrorLines));
    }

    [Fact]
    public async Task Creates_and_runs_a_job_and_prints_its_logs()
    {
        await node.DcronAsync("job", "create", "welcome", "--schedule", ManualSchedule, "--", "echo", "hello");

        Assert.Contains("hello", (await node.DcronAsync("run", "welcome", "--dry-run")).Out);
        Assert.Empty((await node.DcronAsync("job", "history", "welcome", "-o", "name")).Out);
        Assert.StartsWith("welcome.", (await node.DcronAsync("run", "welcome", "--wait", "--", "world")).Out);
        Assert.Equal("hello world\n", (await node.DcronAsync("logs", "welcome")).Out);
        Assert.Contains("1 of 1 up", (await node.DcronAsync("status")).Out);
        await node.DcronAsync("job", "rm", "welcome");
    }

    [Fact]
    public async Task A_run_that_succeeds_on_a_retry_exits_with_0()
    {
        await node.DcronAsync(
            "job",
            "create",
            "flaky",
            "--schedule",
            ManualSchedule,
            "--retries",
            "1",
            "--retry-delay",
            "1s",
            "--",
            "test $DCRON_ATTEMPT = $1"
        );

        Assert.Equal(0, (await node.TryDcronAsync("run", "flaky", "--wait", "--", "2")).ExitCode);
        Assert.Equal(1, (await node.TryDcronAsync("run", "flaky", "--wait", "--", "3")).ExitCode);
        await node.DcronAsync("job", "rm", "flaky");
    }

    [Fact]
    public async Task The_run_command_keeps_waiting_for_the_result_across_a_node_restart()
    {
        await using var own = await OneNode.StartInProcessAsync();
        await own.DcronAsync(
            "job",
            "create",
            "late",
            "--schedule",
            ManualSchedule,
            "--retries",
            "1",
            "--retry-delay",
            "5s",
            "--",
            "test $DCRON_ATTEMPT = 2"
        );
        var waiting = own.TryDcronAsync("run", "late", "--wait");
        await own.UntilAsync("the first attempt has failed", async () =>
            (await own.DcronAsync("job", "history", "late")).Out.Contains("Failed", StringComparison.Ordinal)
        );

        await own.Process.TerminateAsync();
        own.Process.Restart();

        var run = await waiting;
        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains("attempt 2: Succeeded", run.Error);
    }

    [Fact]
    public async Task Killing_a_job_ends_a_waiting_run_command_and_the_log_stream()
    {
        await node.DcronAsync("job", "create", "hung", "--schedule", ManualSchedule, "--", "echo started; sleep 600");
        var waiting = node.TryDcronAsync("run", "hung", "--wait");
        var following = node.DcronAsync("logs", "hung", "-f");
        await node.UntilAsync("its output is readable", async () =>
            (await node.DcronAsync("logs", "hung")).Out == "started\n"
        );

        Assert.Equal("killing 1 execution of hung\n", (await node.DcronAsync("job", "kill", "hung", "--yes")).Out);

        Assert.Equal(1, (await waiting).ExitCode);
        Assert.StartsWith("started\n", (await following).Out);
        await node.DcronAsync("job", "rm", "hung");
    }

    [Fact]
    public async Task Run_with_follow_streams_the_output_and_its_exit_code_reflects_the_outcome()
    {
        await PutJobAsync(
            "count",
            new { schedule = ManualSchedule, work = new { kind = "shell", command = "echo one; echo two; exit $1" } }
        );

        var good = await node.TryDcronAsync("job", "run", "count", "--follow", "--", "0");
        var bad = await node.TryDcronAsync("job", "run", "count", "--follow", "--", "3");

        Assert.Equal((0, "one\ntwo\n"), (good.ExitCode, good.Out));
        Assert.Equal((1, "one\ntwo\n"), (bad.ExitCode, bad.Out));
        Assert.Contains("Failed (exit code 3)", bad.Error);
        await node.DcronAsync("job", "delete", "count");
    }

    [Fact]
    public async Task Import_with_prune_restores_exported_jobs_and_deletes_others()
    {
        foreach (var name in new[] { "move-1", "move-2" })
            await PutJobAsync(
                name,
                new
                {
                    schedule = "0 3 * * *",
                    labels = new { owner = "movers" },
                    work = new { kind = "noop" },
                }
            );
        var file = Path.Combine(node.Directory, "exported.yaml");
        await File.WriteAllTextAsync(file, (await node.DcronAsync("export", "--owner", "movers", "-o", "yaml")).Out);
        await node.DcronAsync("job", "delete", "move-1");
        await PutJobAsync(
            "move-3",
            new
            {
                schedule = "0 4 * * *",
                labels = new { owner = "movers" },
                work = new { kind = "noop" },
            }
        );

        string[] import = ["import", file, "--owner", "movers", "--prune"];
        Assert.Equal(2, (await node.TryDcronAsync(import)).ExitCode);
        Assert.Equal(
            ["created move-1", "deleted move-3", "would be: 1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused"],
            (await node.DcronAsync([.. import, "--dry-run"])).OutLines
        );
        Assert.Equal(
            ["1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused"],
            (await node.DcronAsync([.. import, "--yes"])).OutLines
        );

        Assert.Equal(
            ["move-1", "move-2"],
            (await node.DcronAsync("job", "list", "-o", "name")).OutLines.Where(name =>
                name.StartsWith("move-", StringComparison.Ordinal)
            )
        );
        await node.DcronAsync("job", "delete", "move-1", "move-2");
    }

    [Fact]
    public async Task Drains_and_undrains_a_node()
    {
        Assert.StartsWith(
            $"drained {OneNode.Name}",
            (await node.DcronAsync("node", "drain", OneNode.Name, "--wait", "60s", "--reason", "a new disk")).Out
        );
        Assert.Contains("a new disk", (await node.DcronAsync("node", "show", OneNode.Name)).Out);
        Assert.Equal([$"undrained {OneNode.Name}"], (await node.DcronAsync("node", "undrain", OneNode.Name)).OutLines);
        Assert.Equal(1, (await node.TryDcronAsync("cluster", "handover")).ExitCode);
    }

    [Fact]
    public Task Doctor_flags_a_node_without_an_allowlist_of_inherited_variables() =>
        node.UntilAsync("doctor names the node", async () =>
            (await node.DcronAsync("doctor")).OutLines.Any(line =>
                line.Contains($"jobs on {OneNode.Name} inherit", StringComparison.Ordinal)
            )
        );

    [Fact]
    public async Task Doctor_reports_no_failure_and_pbm_shows_the_scheduler_the_actors_and_the_log()
    {
        Assert.DoesNotContain((await node.DcronAsync("doctor")).OutLines, line =>
            line.Contains(" fail ", StringComparison.Ordinal)
        );
        Assert.Equal([OneNode.Name], (await node.DcronAsync("pbm", "dcron", "leader")).OutLines);
        Assert.Contains((await node.DcronAsync("pbm", "actor", "hierarchy")).OutLines, line =>
            line.EndsWith("actor [SchedulerActor]", StringComparison.Ordinal)
        );
        Assert.Contains((await node.DcronAsync("pbm", "log", "peek", "-n", "1000")).OutLines, line =>
            line.Contains("INF dcron is ready", StringComparison.Ordinal)
        );
    }

    private Task PutJobAsync(string name, object document) => node.Process.PutJobAsync(name, document);

    private static string GetString(JsonElement element, string property) => element.GetProperty(property).GetString()!;
}
