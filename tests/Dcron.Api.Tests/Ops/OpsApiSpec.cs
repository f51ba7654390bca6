using Dcron.Actors.Protocol;
using Dcron.Api.Ops;
using Dcron.Application.Events;
using Dcron.Core.Primitives;
using Dcron.Core.Updates;
using Microsoft.Extensions.DependencyInjection;
using Serilog;

namespace Dcron.Api.Tests.Ops;

public sealed class OpsApiSpec : ApiSpec
{
    [Fact]
    public async Task Lists_the_command_groups_with_their_commands_and_arguments()
    {
        var palettes = (await Host.GetAsync("/api/ops")).Json.GetProperty("items").EnumerateArray().ToList();

        Assert.Equal(["cluster", "dcron", "actor", "log"], palettes.Select(p => p.GetProperty("name").GetString()));
        var pause = palettes[1]
            .GetProperty("commands")
            .EnumerateArray()
            .Single(c => c.GetProperty("name").GetString() == "pause");
        Assert.Equal(
            """[{"name":"job","switch":"-j","description":"job name","required":true},{"name":"reason","switch":"-r","description":"reason for the pause","required":false}]""",
            pause.GetProperty("arguments").GetRawText()
        );
    }

    [Fact]
    public async Task A_command_without_output_leaves_no_registration_on_the_node_lifetime()
    {
        using var stopping = new CancellationTokenSource();
        var commandToken = CancellationToken.None;
        var command = new OpsCommand("silent", "", [], (_, cancel) =>
        {
            commandToken = cancel;
            var lines = System.Threading.Channels.Channel.CreateUnbounded<string>();
            lines.Writer.Complete();
            return lines.Reader.ReadAllAsync(cancel);
        });

        await OpsOutputStream.StartCommandAsync(
            command,
            new(new Dictionary<string, string>()),
            default,
            stopping.Token
        );
        await stopping.CancelAsync();

        Assert.Equal((true, false), (commandToken.CanBeCanceled, commandToken.IsCancellationRequested));
    }

    [Theory]
    [InlineData("dcron pause -j nightly -r 'the disk is full'")]
    [InlineData("dcron pause nightly \"the disk is full\"")]
    [InlineData("dcron pause --reason 'the disk is full' -J nightly")]
    public async Task Accepts_named_and_positional_arguments(string line)
    {
        await Host.PutJobAsync("nightly", """{"schedule":"@daily","work":{"kind":"noop"}}""");

        Assert.Equal("paused nightly\n", await RunAsync(line));

        var pause = (await Host.GetAsync("/api/jobs/nightly")).Json.GetProperty("paused");
        Assert.Equal(
            ("the disk is full", "ops"),
            (pause.GetProperty("reason").GetString(), pause.GetProperty("by").GetString())
        );
    }

    [Fact]
    public async Task Returns_human_readable_text()
    {
        await Host.PutJobAsync("nightly", """{"schedule":"0 3 * * *","work":{"kind":"noop"}}""");

        Assert.Equal(
            "JOB      SCHEDULE   STATE   NEXT DUE\nnightly  0 3 * * *  active  2026-11-25T03:00:00Z\n",
            await RunAsync("dcron jobs")
        );
        Assert.Equal("a\n", await RunAsync("dcron leader"));
        Assert.StartsWith(
            "a (127.0.0.1:4053) is the active scheduler in term 7, since 2026-11-24T07:00:00Z\n1 of 2 nodes are up",
            await RunAsync("cluster status")
        );
        Assert.Contains("b     127.0.0.1:4054  unreachable  scheduler", await RunAsync("cluster show"));
        Assert.StartsWith("nightly.", await RunAsync("dcron run nightly"));
        Assert.Contains("  dcron pause -j JOB [-r REASON]  ", await RunAsync("help dcron"));
    }

    [Theory]
    [InlineData("dcron pausse nightly", "'dcron' has no command 'pausse'; did you mean 'pause'?")]
    [InlineData("clutser show", "Unknown command group 'clutser'; did you mean 'cluster'?")]
    [InlineData("dcron", "'dcron' requires a command: jobs, run, pause, resume, why, leader, drain, undrain.")]
    [InlineData("dcron pause", "Missing argument 'job'. Usage: dcron pause -j JOB [-r REASON]")]
    [InlineData("dcron pause a -x b", "Unknown option -x. Usage: dcron pause -j JOB [-r REASON]")]
    [InlineData("dcron pause a -j b", "Option -j is given twice. Usage: dcron pause -j JOB [-r REASON]")]
    [InlineData("dcron pause a b c", "Unexpected argument 'c'. Usage: dcron pause -j JOB [-r REASON]")]
    [InlineData("dcron run A", "'A' is not a valid job name: it must be")]
    [InlineData("dcron run gone", "Job 'gone' does not exist.")]
    [InlineData("dcron why gone", "Job 'gone' does not exist.")]
    [InlineData("dcron jobs | grep x", "Unexpected '|'")]
    [InlineData("dcron run 'x", "Cannot parse the command")]
    [InlineData("log peek -n many", "lines must be a number from 1 to 1000, not 'many'.")]
    [InlineData("actor hierarchy", "This process has no actor system.")]
    [InlineData("cluster join h:1", "This process has no actor system.")]
    [InlineData("cluster leave gone", "Node 'gone' is not in the cluster")]
    [InlineData("cluster down a", "'a' is still reachable. Downing a node stops it immediately")]
    [InlineData("dcron drain b", "Node 'b' cannot be drained because it does not have the executor role.")]
    public async Task Explains_why_a_command_line_is_rejected(string line, string why)
    {
        Assert.StartsWith(why, (await SendAsync(line)).AssertProblem(409, "ops-refused"));
    }

    [Fact]
    public async Task Drains_and_undrains_a_node()
    {
        Assert.Equal(
            "drained a; run 'cluster show' to see its remaining attempts\n",
            await RunAsync("dcron drain a -r 'a new disk'")
        );
        Assert.StartsWith("undrained a", await RunAsync("dcron undrain a"));
        await Host.PutJobAsync("nightly", """{"schedule":"@daily","work":{"kind":"noop"}}""");
        Assert.EndsWith(
            "\nNo other node can run nightly: it will not run until a is undrained.\n",
            await RunAsync("dcron drain a")
        );
        Assert.StartsWith("undrained a", await RunAsync("dcron undrain a"));
        Assert.Equal("a was not drained\n", await RunAsync("dcron undrain a"));
    }

    [Fact]
    public async Task Undraining_an_unknown_node_succeeds() =>
        Assert.Equal("gone was not drained\n", await RunAsync("dcron undrain gone"));

    [Fact]
    public async Task Returns_an_error_response_for_an_unavailable_scheduler_or_a_missing_command()
    {
        Client.Fault = new SchedulerUnavailableException("No scheduler answered.");

        (await SendAsync("dcron jobs")).AssertProblem(503, "scheduler-unavailable");
        Assert.Equal(
            "is missing (for example: cluster show)",
            (await Host.SendAsync(HttpMethod.Post, "/api/ops", "{}")).AssertField("line")
        );
    }

    [Fact]
    public async Task Shows_the_log_with_passwords_masked()
    {
        using var log = new LoggerConfiguration()
            .WriteTo.Sink(Host.Services.GetRequiredService<LogRing>())
            .CreateLogger();
        log.Information("listening at {Address}", "http://127.0.0.1:8080");
        log.Warning("cannot reach {Store}", "postgres://dcron:hunter2@db with Password=hunter2;Host=db");

        var lines = (await RunAsync("log peek 2")).Split('\n');

        Assert.EndsWith("Z INF listening at http://127.0.0.1:8080", lines[0]);
        Assert.EndsWith("Z WRN cannot reach postgres://dcron:***@db with Password=***;Host=db", lines[1]);
    }

    [Fact]
    public async Task Cluster_tail_streams_cluster_events()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/ops")
        {
            Content = ApiHost.Json("""{"line":"cluster tail"}"""u8.ToArray()),
        };
        using var response = await Host.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());

        Host.Services.GetRequiredService<UpdateRing>()
            .Add(
                new UpdateBatch([
                    new Update.TermBegan(FakeClient.Now, 8, "b"),
                    new Update.DueTimesSkipped(FakeClient.Now, JobId.Parse("x"), FakeClient.Now, ""),
                    new Update.NodeGone(FakeClient.Now, "a", "h:1"),
                ])
            );

        Assert.Equal("2026-11-24T07:00:00.000Z term 8 began on node b", await lines.ReadLineAsync());
        Assert.Equal("2026-11-24T07:00:00.000Z node a (h:1) left the cluster", await lines.ReadLineAsync());
    }

    private async Task<string> RunAsync(string line)
    {
        var answer = await SendAsync(line);
        Assert.True(answer.Status == 200, answer.Text);
        Assert.Equal("text/plain; charset=utf-8", answer.ContentType);
        return answer.Text;
    }

    private Task<BufferedResponse> SendAsync(string line) =>
        Host.SendAsync(
            HttpMethod.Post,
            "/api/ops",
            $$"""{"line":{{System.Text.Json.JsonSerializer.Serialize(line)}}}"""
        );
}
