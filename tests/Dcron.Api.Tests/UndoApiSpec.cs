using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Contracts.Client;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;

namespace Dcron.Api.Tests;

/// <summary>Undo of changes that were not made through <c>/api/changes</c>. JSON is written with single quotes
/// here.</summary>
public sealed class UndoApiSpec : ApiSpec
{
    private const string NoopJobFields = "'schedule': '@daily', 'work': {'kind': 'noop'}";
    private const string DkronJobFields =
        "'schedule': '@hourly', 'executor': 'shell', 'executor_config': {'command': 'x'}";

    [Theory]
    [InlineData("Create new", "PUT /api/jobs/new", "{" + NoopJobFields + "}")]
    [InlineData("Edit j", "PUT /api/jobs/j", "{" + NoopJobFields + "}")]
    [InlineData("Delete j", "DELETE /api/jobs/j", null)]
    [InlineData("Delete held", "DELETE /api/jobs/held", null)]
    [InlineData("Restore gone", "POST /api/jobs/gone/restore", null)]
    [InlineData("Pause j", "POST /api/jobs/j/pause", "{'reason': 'x'}")]
    [InlineData("Pause held", "POST /api/jobs/held/pause", "{'reason': 'another'}")]
    [InlineData("Resume held", "POST /api/jobs/held/resume", null)]
    [InlineData(
        "Change 2 jobs",
        "POST /api/jobs:apply",
        "[{'name': 'j', " + NoopJobFields + "}, {'name': 'new', " + NoopJobFields + "}]"
    )]
    [InlineData(
        "Change 2 jobs",
        "POST /api/jobs:apply?paused=true",
        "[{'name': 'j', " + NoopJobFields + "}, {'name': 'new', " + NoopJobFields + "}]"
    )]
    [InlineData(
        "Change 2 items",
        "POST /api/jobs:apply",
        "[{'calendar': {'name': 'd', 'dates': ['2030-01-01']}}, {'name': 'j', 'calendars': ['d'], "
            + NoopJobFields
            + "}]"
    )]
    [InlineData("Save calendar c", "PUT /api/calendars/c", "{'dates': ['2031-01-01']}")]
    [InlineData("Delete calendar c", "DELETE /api/calendars/c", null)]
    [InlineData("Pause all jobs with label team=web", "POST /api/pauses", "{'label': 'team=web'}")]
    [InlineData("Drain node a", "POST /api/nodes/a/drain", "{}")]
    [InlineData("Create new", "POST /v1/jobs", "{'name': 'new', 'disabled': true, " + DkronJobFields + "}")]
    [InlineData("Change held", "POST /v1/jobs", "{'name': 'held', " + DkronJobFields + "}")]
    [InlineData("Resume held", "POST /v1/jobs/held/toggle", null)]
    [InlineData("Delete j", "DELETE /v1/jobs/j", null)]
    public async Task A_request_is_recorded_as_one_change_whose_undo_restores_the_previous_state(
        string title,
        string request,
        string? body
    )
    {
        await SendAsync("PUT /api/calendars/c", "{'dates': ['2030-01-01']}");
        foreach (var name in new[] { "j", "held", "gone" })
            await Host.PutJobAsync(name, Backup);
        await SendAsync("POST /api/jobs/held/pause", "{'reason': 'dangerous'}");
        await SendAsync("DELETE /api/jobs/gone");
        var before = SnapshotState();

        await SendAsync(request, body);
        Assert.NotEqual(before, SnapshotState());

        var preview = await SendAsync("POST /api/changes/latest/undo?dryRun=true");
        Assert.Equal(
            ($"Undo: {title}", "[]"),
            (preview.GetProperty("title").GetString(), preview.GetProperty("leftOut").GetRawText())
        );
        Assert.Equal("undone", (await SendAsync("POST /api/changes/latest/undo")).GetProperty("state").GetString());
        Assert.Equal(before, SnapshotState());
    }

    [Fact]
    public async Task Repeated_undo_reverts_every_change_and_skips_no_op_requests()
    {
        (string, string?)[] requests =
        [
            ("PUT /api/jobs/j", Backup),
            ("POST /api/changes", "{'action': 'edit', 'all': true, 'set': {'minute': 5}}"),
            ("POST /api/jobs/j/pause", "{}"),
            ("POST /api/jobs/j/resume", null),
            ("PUT /api/jobs/j", "{" + NoopJobFields + "}"),
            ("DELETE /api/jobs/j", null),
            ("PUT /api/jobs/j", Backup),
        ];
        var states = new Stack<string>();
        foreach (var (request, body) in requests)
        {
            states.Push(SnapshotState());
            await SendAsync(request, body);
        }

        await SendAsync("PUT /api/jobs/j", Backup);
        Client.Reply = new JobReply.Refused("no");
        Assert.Equal(409, (await SendUncheckedAsync("PUT /api/jobs/j", "{" + NoopJobFields + "}")).Status);
        Client.Reply = null;

        foreach (var state in states)
        {
            var undo = await RunCliAsync("change undo --yes");
            Assert.True(undo.ExitCode == 0, undo.Out + undo.Error);
            Assert.Equal(state, SnapshotState());
        }

        Assert.Contains("You have no change to undo", (await RunCliAsync("change undo --yes")).Error);
    }

    [Fact]
    public async Task The_preview_names_a_conflict_and_the_undo_keeps_only_later_edits()
    {
        foreach (var name in new[] { "j", "k" })
            await Host.PutJobAsync(name, Backup);
        var id = (await RunCliAsync("change edit --all --set-tag dc=moon --set-timeout 1m --yes -o name")).Out.Trim();
        await SendAsync(
            "PUT /api/jobs/j",
            Backup.Insert(1, "'target': {'tags': {'dc': 'moon'}}, 'timeout': '1m', 'description': 'later', ")
        );
        await SendAsync("PUT /api/jobs/k", Backup.Insert(1, "'target': {'tags': {'dc': 'moon'}}, 'timeout': '2m', "));
        var before = SnapshotState();

        Assert.Contains(
            "Not changed: k: a later edit of timeout is kept; other fields are reverted",
            (await RunCliAsync($"change undo {id} --dry-run")).Out
        );
        Assert.Equal("j\nk\n", (await RunCliAsync($"change undo {id} --dry-run -o name")).Out);
        Assert.Equal(before, SnapshotState());

        var undo = await RunCliAsync($"change undo {id} --yes");
        Assert.Equal((1, "partly undone: Edit tags, timeout of 2 jobs\n"), (undo.ExitCode, undo.Out));
        Assert.Equal(
            [("later", null, 0), ("", TimeSpan.FromMinutes(2), 0)],
            Client.Projection.Current.Jobs.Select(job =>
                (job.Definition.Description, job.Definition.Timeout, job.Definition.Target.Tags.Count)
            )
        );
    }

    [Fact]
    public async Task A_CLI_command_that_affects_many_jobs_is_undone_as_one_change()
    {
        await RunCliAsync(
            "job apply -f -",
            $"[{string.Join(',', Enumerable.Range(0, 40).Select(i => $"{{'name': 'j{i}', {NoopJobFields}}}"))}]".Replace(
                '\'',
                '"'
            )
        );
        await RunCliAsync("job delete j1 j2 --yes");

        Assert.Equal("undone: Delete 2 jobs\n", (await RunCliAsync("change undo --yes")).Out);
        Assert.Equal("undone: Create 40 jobs\n", (await RunCliAsync("change undo --yes")).Out);
        Assert.Empty(Client.Projection.Current.Jobs);
    }

    [Fact]
    public async Task Refuses_to_undo_the_latest_change_when_it_was_not_recorded()
    {
        await Host.PutJobAsync("j", Backup);
        var id = (await RunCliAsync("change list -o name")).Out.Trim();
        Client.Changes.IsSupported = false;
        await Host.PutJobAsync("k", Backup);
        Assert.Equal(503, (await SendUncheckedAsync("POST /api/changes/latest/undo")).Status);

        Client.Changes.IsSupported = true;
        await Until.TrueAsync("the gap is recorded", async () =>
        {
            Client.Tokens.Clock.Advance(TimeSpan.FromSeconds(1));
            return (await RunCliAsync("change undo --dry-run")).Error.Contains(
                $"Your last recorded change is 'Create j'. To undo it, run 'dcron bulk undo {id}'"
            );
        });

        (await SendUncheckedAsync("POST /api/changes/latest/undo")).AssertProblem(409, "refused");
        Assert.Equal("undone: Create j\n", (await RunCliAsync($"change undo {id} --yes")).Out);
    }

    [Fact]
    public void Parallel_requests_of_one_CLI_command_share_one_API_client()
    {
        const int Threads = 4;
        using var together = new Barrier(Threads);
        var connections = 0;
        using var session = new Session(null!, OutputForm.Table, () =>
        {
            Interlocked.Increment(ref connections);
            Thread.SpinWait(1_000_000);
            return new DcronApiClient(Host.Http.BaseAddress!);
        });
        var threads = Enumerable.Range(0, Threads).Select(_ => new Thread(Connect)).ToList();

        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());

        Assert.Equal(1, connections);

        void Connect()
        {
            together.SignalAndWait();
            GC.KeepAlive(session.Api);
        }
    }

    private Task<CliRun> RunCliAsync(string line, string input = "") =>
        CliRun.RunAsync(line.Split(' '), input, Host.Http.BaseAddress!.ToString());

    private string SnapshotState() =>
        string.Join(
            '\n',
            (IEnumerable<object?>)
                [
                    .. Client.Projection.Current.Jobs.Select(job =>
                        $"{JobDocument.ToJson(job.Definition)} {job.Pause}"
                    ),
                    .. Client.Calendars.Values.Select(CalendarDocument.ToJson).Order(),
                    Client.Pauses.Count,
                    Client.Nodes[0].Drain,
                ]
        );

    private async Task<JsonElement> SendAsync(string request, string? body = null)
    {
        var answer = await SendUncheckedAsync(request, body);
        Assert.True(answer.Status < 300, answer.Text);
        return answer.Json;
    }

    private Task<BufferedResponse> SendUncheckedAsync(string request, string? body = null) =>
        Host.SendAsync(HttpMethod.Parse(request.Split(' ')[0]), request.Split(' ')[1], body?.Replace('\'', '"'));
}
