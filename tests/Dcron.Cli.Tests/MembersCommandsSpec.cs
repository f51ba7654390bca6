namespace Dcron.Cli.Tests;

/// <summary>Commands that inspect nodes, drain them and change cluster membership.</summary>
public sealed class MembersCommandsSpec
{
    private const string DrainedResponse =
        """{"node":"n1","change":"created","running":0,"queued":0,"armed":0,"empty":true}""";

    [Fact]
    public async Task Shows_a_node_with_its_attempts()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                """
                {"name":"n1","address":"h:1","roles":["executor"],"tags":{"dc":"eu"},"status":"up","armed":1,"running":1,"queued":0,"maxRunning":8,"version":"0.1.0",
                 "drained":{"at":"2026-11-24T07:00:00Z","reason":"a new disk","by":"ada"},
                 "attempts":[{"executionId":"backup.20261124T020000Z","job":"backup","attempt":1,"state":"running","startAt":"2026-11-24T02:00:00Z","startedAt":"2026-11-24T02:00:00.002Z"}]}
                """
            )
        );

        var run = await server.RunAsync("node", "show", "n1");

        Assert.Equal("GET /api/nodes/n1", Assert.Single(server.Requests).Request);
        Assert.Matches("drained +since 2026-11-24T07:00:00Z by ada: a new disk\n", run.Out);
        Assert.Matches("holds +1 running \\(limit 8\\), 0 queued, 1 armed\n", run.Out);
        Assert.Matches(@"backup\.20261124T020000Z +1 +running", run.Out);
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(1500, "Showing the first 1 of 1501 attempts.")]
    public async Task Says_when_a_node_has_more_attempts_than_are_listed(int queued, string note)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""
                {"name":"n1","address":"h:1","roles":["executor"],"tags":{},"status":"up","armed":0,"running":1,"queued":{{queued}},"maxRunning":1,
                 "attempts":[{"executionId":"backup.20261124T020000Z","job":"backup","attempt":1,"state":"running","startAt":"2026-11-24T02:00:00Z"}]}
                """
            )
        );

        Assert.Equal(note, (await server.RunAsync("node", "show", "n1")).Error.Trim());
    }

    [Theory]
    [InlineData(3, 0, "3 running (limit 200 commands and 2000 requests)")]
    [InlineData(900, 897, "900 running (3 of 200 command slots and 897 of 2000 request slots)")]
    [InlineData(5, 897, "5 running (0 of 200 command slots and 5 of 2000 request slots)")]
    public async Task Shows_command_slots_and_request_slots_separately(int running, int requests, string load)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""
                {"name":"n1","address":"h:1","roles":["executor"],"tags":{},"status":"up","armed":1,"running":{{running}},"queued":0,"maxRunning":200,
                 "maxRequests":2000,"runningRequests":{{requests}},"attempts":[]}
                """
            )
        );

        Assert.Contains(load, (await server.RunAsync("node", "show", "n1")).Out);
    }

    [Fact]
    public async Task Status_shows_the_last_downed_nodes_with_the_deciding_node_and_reason()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                """
                {"scheduler":{"node":"a","term":7,"since":"2026-11-24T07:00:00Z"},"members":[],"membership":{"number":3,"schedulers":["a"],"changes":[
                 {"number":2,"at":"2026-11-24T06:00:00Z","change":"joined","nodes":["c"],"by":"a","reason":""},
                 {"number":3,"at":"2026-11-24T07:00:00Z","change":"taken-out","nodes":["b","c"],"by":"a","reason":"it has crashed"}]}}
                """
            )
        );

        var run = await server.RunAsync("cluster", "status");

        Assert.Matches("taken out +b, c by a at 2026-11-24T07:00:00Z: it has crashed\n", run.Out);
    }

    [Theory]
    [InlineData(
        "drain n1 --reason disk --by ada",
        "POST /api/nodes/n1/drain",
        """{"reason":"disk","by":"ada"}""",
        "drained n1; no attempts remain\n"
    )]
    [InlineData("drain n1 --wait 10m", "POST /api/nodes/n1/drain?wait=10m", "", "drained n1; no attempts remain\n")]
    [InlineData("undrain n1", "POST /api/nodes/n1/undrain", "", "undrained n1\n")]
    public async Task Drains_and_undrains_a_node(string call, string request, string body, string output)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, DrainedResponse));

        var run = await server.RunAsync(["node", .. call.Split(' ')]);

        Assert.Equal((request, body), Assert.Single(server.Requests));
        Assert.Equal((0, output), (run.ExitCode, run.Out));
    }

    [Fact]
    public async Task Drain_names_the_jobs_that_no_other_node_can_run()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, DrainedResponse.Replace("}", ""","tiedJobs":["a","b","c","d","e","f"]}""", StringComparison.Ordinal))
        );

        var run = await server.RunAsync("node", "drain", "n1");

        Assert.Equal(
            (0, "No other node can run a, b, c, d, e and 1 more: they will not run until n1 is undrained.\n"),
            (run.ExitCode, run.Error)
        );
    }

    [Fact]
    public async Task Drain_exits_with_1_when_attempts_remain_after_the_wait()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, """{"node":"n1","running":2,"queued":0,"armed":0,"empty":false}""")
        );

        var run = await server.RunAsync("node", "drain", "n1", "--wait", "1s");

        Assert.Equal((1, "drained n1; 2 running, 0 queued and 0 armed attempts remain\n"), (run.ExitCode, run.Out));
    }

    [Theory]
    [InlineData(
        "leave n3 --reason old --by ada",
        "POST /api/cluster/leave",
        """{"node":"n3","reason":"old","by":"ada"}""",
        "n3 is leaving\n"
    )]
    [InlineData(
        "down n3 --force",
        "POST /api/cluster/down?force=true",
        """{"node":"n3"}""",
        "n3 is marked as down. Unless its machine is dead, commands may still be running on it, and their jobs can now start elsewhere.\n"
    )]
    [InlineData("down-unreachable --yes", "POST /api/cluster/down-unreachable", "", "marked as down: n3, n4\n")]
    [InlineData(
        "handover",
        "POST /api/cluster/handover",
        "",
        "a is handing over, ending term 7. Run 'dcron cluster status' to see the new scheduler.\n"
    )]
    public async Task Leave_down_and_handover_each_send_one_request(
        string call,
        string request,
        string body,
        string said
    )
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (202, """{"nodes":["n3","n4"],"from":"a","term":7}""")
        );

        var run = await server.RunAsync(["cluster", .. call.Split(' ')]);

        Assert.Equal((request, body), Assert.Single(server.Requests));
        Assert.Equal((0, said), (run.ExitCode, run.Out));
    }

    [Fact]
    public async Task Down_prompts_on_a_terminal_and_down_unreachable_requires_yes_in_scripts()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        var person = await server.RunAsync("n\n", ["cluster", "down", "n3"], terminal =>
            terminal with
            {
                CanPrompt = true,
            }
        );
        var script = await server.RunAsync("cluster", "down-unreachable");

        Assert.Equal((1, 2, 0), (person.ExitCode, script.ExitCode, server.Requests.Count));
        Assert.StartsWith("Unless its machine is dead, commands may still be running on n3", person.Error);
        Assert.Contains("Mark n3 as down? [y/N]", person.Error);
    }

    [Fact]
    public async Task Warns_of_running_commands_before_it_downs_all_unreachable_nodes()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        var person = await server.RunAsync("n\n", ["cluster", "down-unreachable"], terminal =>
            terminal with
            {
                CanPrompt = true,
            }
        );

        Assert.Empty(server.Requests);
        Assert.StartsWith("Unless their machines are dead, commands may still be running", person.Error);
    }

    [Fact]
    public async Task Rewrites_the_force_hint_of_the_server_as_a_command_line_option()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (409, """{"detail":"It answers. To do it all the same, add ?force=true."}""")
        );

        Assert.Equal(
            "dcron: It answers. To do it all the same, add --force (409)\n",
            (await server.RunAsync("cluster", "down", "n3")).Error
        );
    }

    [Fact]
    public async Task Status_summarizes_the_cluster_and_its_anomalies()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                """
                {"scheduler":{"node":"a","address":"h:1","term":7,"since":"2026-11-24T07:00:00Z"},"partitions":8,"pauses":[],
                 "members":[{"name":"a","status":"up"},{"name":"b","status":"unreachable","drained":{"at":"2026-11-24T07:00:00Z"}}],
                 "terms":[{"term":6,"node":"b","since":"2026-11-24T07:00:00Z"},{"term":7,"node":"a","since":"2026-11-24T07:00:00Z"}],
                 "journals":[{"id":"partition-0","lastWrite":"3ms"},{"id":"partition-1","lastWrite":"17ms"},{"id":"partition-2"}],
                 "seen":[{"by":"a","members":{"a":"up","b":"unreachable"}},{"by":"b","members":null}]}
                """
            )
        );

        var run = await server.RunAsync("cluster", "status");

        Assert.Equal(
            """
            scheduler  a, term 7 since 2026-11-24T07:00:00Z
            before     b (term 6)
            nodes      1 of 2 up
            away       b is unreachable
            drained    b
            journal    write latency up to 17ms
            disagree   a sees b as unreachable
                       b is not responding

            """,
            run.Out
        );
    }

    [Fact]
    public async Task Lists_executions_of_all_jobs_filtered_by_node_and_outcome()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                """
                {"items":[{"id":"a.20261124T070000Z","outcome":"Failed","reason":"","attempts":[
                  {"node":"n1","number":1,"state":"ended","startedAt":"2026-11-24T07:00:00Z","finishedAt":"2026-11-24T07:00:01Z","outcome":"Failed","reason":"exit code 1"},
                  {"node":"n2","number":2,"state":"ended","startedAt":"2026-11-24T07:00:10Z","finishedAt":"2026-11-24T07:00:12Z","outcome":"Failed","reason":"exit code 2"}]},
                  {"id":"b.20261124T070000Z","outcome":null,"reason":"","attempts":[{"node":"n1","number":1,"state":"armed"}]}],"next":null}
                """
            )
        );

        var run = await server.RunAsync(
            "execution",
            "list",
            "--outcome",
            "Failed",
            "--outcome",
            "Lost",
            "--node",
            "n1",
            "-n",
            "7"
        );

        Assert.Equal(
            "GET /api/executions?node=n1&outcome=Failed&outcome=Lost&limit=7",
            Assert.Single(server.Requests).Request
        );
        Assert.Matches(@"a\.20261124T070000Z +Failed +n1,n2 +2 +2026-11-24T07:00:10Z +2s +exit code 2\n", run.Out);
        Assert.Matches(@"b\.20261124T070000Z +armed +n1 +1 +- +- +-\n", run.Out);
    }
}
