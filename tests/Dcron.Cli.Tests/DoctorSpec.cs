using System.Text.Json;
using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Storage.EtcdMembers;

namespace Dcron.Cli.Tests;

public sealed class DoctorSpec
{
    private static readonly string Own = typeof(DoctorSpec).Assembly.GetName().Version!.ToString(fieldCount: 3);

    private const string Healthy = """{"status":"ok","checks":{"cluster":{"status":"ok","detail":"2 of 2 nodes are up"},"scheduler":{"status":"ok","detail":"a schedules, term 7"}}}""";

    [Fact]
    public async Task Finds_nothing_wrong_with_a_healthy_cluster()
    {
        var run = await RunAsync(200, Healthy, Node("a", Own), """{"name":"j"}""");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.DoesNotMatch("warning|fail", run.Out);
        Assert.Matches("targets +ok +every job has a matching node", run.Out);
    }

    [Theory]
    [InlineData("", "warning +there is no notification channel, so nobody is notified.*dcron channel set")]
    [InlineData("""{"name":"morning","type":"letter","status":"ok"}""", "warning +there is no notification channel")]
    [InlineData("""{"name":"a","status":"ok","latestDelivery":{"state":"delivered"}}""", "ok +1 notification channel")]
    [InlineData("""{"name":"a","status":"failing","problem":"of HTTP 404"}""", "warning +a is failing, because of HTTP 404. Correct")]
    [InlineData("""{"name":"a","status":"broken","problem":"its key is missing"}""", "warning +a cannot send: its key is missing")]
    public async Task Reports_on_notification_channels_without_failing(string channels, string expected)
    {
        var run = await RunAsync(200, Healthy, Node("a", Own), "", channels: channels);

        Assert.Equal(0, run.ExitCode);
        Assert.Matches("channels +" + expected, run.Out);
    }

    [Fact]
    public async Task Omits_the_channels_of_an_earlier_release()
    {
        var run = await RunAsync(200, Healthy, Node("a", Own), "", channels: null);

        Assert.Equal(0, run.ExitCode);
        Assert.DoesNotContain("channel", run.Out);
    }

    [Fact]
    public async Task Says_what_is_odd_and_what_to_do_without_failing()
    {
        var nodes = string.Join(',',
            Node("a", "0.1.0"),
            Node("b", "0.2.0", status: "unreachable"),
            Node("c", "0.2.0", warning: "its clock is 900 ms ahead of the scheduler node's"));

        var run = await RunAsync(200, Healthy, nodes, """{"name":"j","target":{"tags":{"gpu":"a100","dc":"eu"}}},{"name":"k","target":{"tags":{"dc":"eu"}}}""");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"nodes +warning +b cannot be reached\. Restart", run.Out);
        Assert.Matches(@"clocks +warning +c is off by 900ms\. Synchronize the clocks with NTP", run.Out);
        Assert.Matches(@"versions +warning +0\.1\.0 on a; 0\.2\.0 on b, c\.", run.Out);
        Assert.Matches(@"targets +warning +no node has the tags required by j \(gpu=a100 dc=eu\)\. If a node with these tags is down, start it", run.Out);
    }

    [Fact]
    public async Task Names_the_jobs_that_have_a_warning_about_their_schedule()
    {
        const string Jobs = """{"name":"late","warnings":["schedule: 2026-01-05T00:00:00Z has passed"]},{"name":"other","warnings":["work: unsafe"]}""";

        var run = await RunAsync(200, Healthy, Node("a", Own), Jobs);

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"schedules +warning +these jobs may not run when intended: late\. Run 'dcron job list'", run.Out);
    }

    [Fact]
    public async Task Recommends_adoption_only_for_the_nodes_that_report_that_they_could_use_it()
    {
        var able = Node("b", Own).Replace("\"status\"", "\"couldAdopt\":true,\"status\"", StringComparison.Ordinal);

        var run = await RunAsync(200, Healthy, $"{Node("a", Own)},{able}", "");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"adoption +warning +running commands on b lose .* dcron\.executor\.orphans = adopt", run.Out);
    }

    [Fact]
    public async Task Warns_of_a_node_whose_shim_does_not_work()
    {
        var broken = Node("b", Own).Replace("\"status\"", "\"problems\":{\"shim\":\"Cannot start the shim.\"},\"status\"", StringComparison.Ordinal);

        var run = await RunAsync(200, Healthy, $"{Node("a", Own)},{broken}", "");

        Assert.Matches(@"(?s)shim +warning +the shim that runs the commands has a problem on b.*On b: Cannot start the shim\.", run.Out);
    }

    [Fact]
    public async Task Names_all_nodes_whose_reload_failed_and_the_first_cause_that_is_known()
    {
        var run = await RunAsync(200, Healthy, $"{Node("a", Own)},{Rejecting("b", "")},{Rejecting("c", "dcron.http.prot: unknown setting")}", "");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"(?s)reload +warning +the reloaded configuration is not in effect on b, c.*On c: dcron\.http\.prot: unknown setting", run.Out);
        Assert.DoesNotContain("shim", run.Out, StringComparison.Ordinal);

        static string Rejecting(string name, string cause) =>
            Node(name, Own).Replace("\"status\"", $"\"problems\":{{\"reload\":\"{cause}\"}},\"status\"", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Advises_nodes_whose_jobs_inherit_the_whole_environment()
    {
        var open = Node("b", Own).Replace("\"status\"", "\"inheritsAllVariables\":true,\"status\"", StringComparison.Ordinal);

        var run = await RunAsync(200, Healthy, $"{Node("a", Own)},{open}", "");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"environment +warning +jobs on b inherit .* dcron\.executor\.inherit-environment", run.Out);
    }

    [Fact]
    public async Task Names_jobs_that_run_after_others_which_do_not_exist()
    {
        const string jobs = """{"name":"load","after":{"jobs":["extract"]}},{"name":"report","after":{"jobs":["load","gone"],"join":"any"}}""";

        Assert.Matches(
            @"parents +warning +these jobs depend on jobs that do not exist: load \(after extract\), report \(after gone\)\. Create",
            (await RunAsync(200, Healthy, Node("a", Own), jobs)).Out);
        Assert.Matches("parents +ok", (await RunAsync(200, Healthy, Node("a", Own), jobs + """,{"name":"extract"},{"name":"gone"}""")).Out);
    }

    [Fact]
    public async Task Names_jobs_whose_only_nodes_are_out_of_work()
    {
        var drained = Node("b", Own).Replace("\"dc\":\"eu\"", "\"gpu\":\"a100\"", StringComparison.Ordinal).Replace("\"status\"", "\"drained\":{\"at\":\"2026-11-24T07:00:00Z\"},\"status\"", StringComparison.Ordinal);

        var run = await RunAsync(200, Healthy, $"{Node("a", Own)},{drained}", """{"name":"j","target":{"tags":{"gpu":"a100"}}}""");

        Assert.Matches(@"targets +warning +j: no node can run it now: b is drained\.", run.Out);
    }

    [Fact]
    public async Task Does_not_wait_for_the_clock_of_a_single_node_to_be_measured() =>
        Assert.Matches("clocks +ok ", (await RunAsync(200, Healthy, Node("a", Own, offset: "null"), "")).Out);

    [Fact]
    public async Task Does_not_call_clocks_fine_that_were_not_measured()
    {
        var nodes = string.Join(',', Node("a", Own), Node("b", Own, offset: "null"), Node("c", Own, roles: "\"api\"", offset: "null"));

        Assert.Matches(@"clocks +warning +not measured on b\. ", (await RunAsync(200, Healthy, nodes, "")).Out);
    }

    [Fact]
    public async Task Ends_with_1_when_a_check_fails()
    {
        const string health = """{"status":"failed","checks":{"cluster":{"status":"ok","detail":"fine"},"scheduler":{"status":"failed","detail":"No answer within 2 s"},"journal":{"status":"failed","detail":"No answer within 2 s"},"settings":{"status":"warning","detail":"they differ"}}}""";

        var run = await RunAsync(503, health, Node("a", Own, roles: "\"api\""), "");

        Assert.Equal((1, "dcron: 3 checks failed\n"), (run.ExitCode, run.Error));
        Assert.Matches(@"scheduler +fail +No answer within 2 s\. Start a node with the scheduler role", run.Out);
        Assert.Matches(@"settings +warning +they differ\. Use the same values", run.Out);
        Assert.Matches(@"nodes +fail +no node has the executor role", run.Out);
    }

    [Fact]
    public async Task Tells_of_a_store_and_a_history_in_trouble()
    {
        const string bad = """{"store":{"status":"warning","detail":"etcd is 95 % full"},"history":{"status":"warning","detail":"12 records were refused"},""";

        var run = await RunAsync(200, Healthy.Replace("{\"cluster\"", bad + "\"cluster\"", StringComparison.Ordinal), Node("a", Own), "");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"store +warning +etcd is 95 % full\. See docs/operate/etcd\.md", run.Out);
        Assert.Matches(@"history +warning +12 records were refused\. Jobs still run, but their history may be incomplete", run.Out);
    }

    [Fact]
    public async Task Fails_for_a_stall_and_names_it_first_even_if_jobs_cannot_be_listed()
    {
        const string cluster = """{"stalls":[{"node":"a","cause":"slots-full","detail":"2 of 2 in use","jobs":["x","y"],"remedy":"Kill them."}]}""";

        var run = await RunAsync(200, Healthy, Node("a", Own), jobs: null, cluster);

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith("Cause      Node a is stalled (slots-full): 2 of 2 in use. Jobs: x, y\nNext step  Kill them.\n\nCHECK", run.Out);
        Assert.Matches(@"\nwork +fail +Node a is stalled.*\njobs +fail ", run.Out);
    }

    [Fact]
    public async Task Warns_of_each_awaited_node()
    {
        const string cluster = """
            {"stalls":[],"awaited":[{"node":"b","until":"2026-11-24T07:01:00Z","attempts":5},{"node":"c","until":"2026-11-24T07:02:00Z","attempts":1}]}
            """;

        var run = await RunAsync(200, Healthy, Node("a", Own), "", cluster);

        Assert.Equal(0, run.ExitCode);
        Assert.Matches("awaited +warning +b is away, and 5 attempts are awaited until 2026-11-24T07:01:00Z.*down b' only if the machine is dead", run.Out);
        Assert.Matches("awaited +warning +c is away, and 1 attempt is awaited until 2026-11-24T07:02:00Z", run.Out);
    }

    [Fact]
    public async Task Does_not_call_work_fine_where_stalls_are_not_detected() =>
        Assert.Matches("work +warning +stalls are not detected", (await RunAsync(200, Healthy, Node("a", Own), "", cluster: "{}")).Out);

    [Theory]
    [InlineData("backup restore", 1)]
    [InlineData("ada", 0)]
    public async Task Fails_for_an_unfinished_restore_but_not_for_another_pause(string by, int exitCode)
    {
        var cluster = $$"""{"stalls":[],"pauses":[{"label":null,"by":"{{by}}","reason":"the restore of backup 1a2b is not finished"}]}""";

        var run = await RunAsync(200, Healthy, Node("a", Own), "", cluster);

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Equal(exitCode == 1, run.Out.StartsWith("Cause      Jobs may be missing, and all are paused: the restore of", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Names_a_store_without_quorum_as_the_cause_of_all_else()
    {
        var store = StoreReport.WithoutMajority(new Remembered(["a", "b", "c"], 3, null)).Over(new EtcdHealth(EtcdCondition.Unhealthy, "Endpoint errors.", []));
        var silent = new { status = "failed", detail = "No scheduler answered." };
        var checks = new
        {
            cluster = new { status = "ok", detail = "1 of 3 nodes are up" },
            scheduler = silent,
            journal = silent,
            store = new { status = "warning", detail = store.Description, critical = store.Condition == EtcdCondition.Unhealthy },
        };
        var nodes = string.Join(',', Node("a", Own), Node("b", Own, status: "unreachable"), Node("c", Own, status: "unreachable"));

        var run = await RunAsync(503, JsonSerializer.Serialize(new { status = "failed", checks }), nodes, "");

        Assert.StartsWith("Cause      The store has no quorum: it needs 2 of a, b, c\nNext step  Start dcrond on these nodes", run.Out);
        Assert.Matches(@"cluster +warning +1 of 3(?s:.*)store +fail ", run.Out);
        Assert.DoesNotMatch(@"\.\.|etcd\.md|by itself|Endpoint errors", run.Out);
    }

    [Fact]
    public async Task Looks_no_further_when_nobody_answers()
    {
        var run = await CliRun.OfAsync(["doctor", "-o", "json", "--endpoint", "http://127.0.0.1:1"]);

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith("""[{"check":"endpoint","status":"fail","finding":"http://127.0.0.1:1 cannot be reached: the connection was refused.""", run.Out);
    }

    private static string Node(string name, string version, string status = "up", string roles = "\"executor\",\"scheduler\"", string warning = "", string offset = "\"900ms\"") =>
        $$"""{"name":"{{name}}","roles":[{{roles}}],"tags":{"dc":"eu"},"status":"{{status}}","version":"{{version}}","clockOffset":{{offset}},"warning":"{{warning}}"}""";

    private static async Task<CliRun> RunAsync(int status, string health, string nodes, string? jobs, string cluster = """{"stalls":[]}""",
        string? channels = """{"name":"ops","type":"slack","status":"ok"}""")
    {
        await using var server = await FakeServer.StartAsync(request => request.Split('?')[0] switch
        {
            "GET /health/ready" => (status, health),
            "GET /api/nodes" => (200, $$"""{"items":[{{nodes}}],"next":null}"""),
            "GET /api/cluster" => (200, cluster),
            "GET /api/channels" => channels is null ? (404, """{"title":"Path not found"}""") : (200, $$"""{"items":[{{channels}}],"next":null}"""),
            _ when jobs is null => (500, """{"title":"Internal error"}"""),
            _ => (200, $$"""{"items":[{{jobs}}],"next":null}"""),
        });
        return await server.RunAsync("doctor");
    }
}
